"""Tests for the proposal editor's steps, wording and buttons, and for the accepted order."""

from dataclasses import replace

import pytest
from lxml import html

from planner.engine.offers.clauses import Clause
from planner.engine.offers.phases import MIGRATION
from planner.engine.offers.placeholders import standard_fields
from planner.engine.offers.tailoring import NEW_VMS
from planner.services.offers.drafts import draft
from planner.services.offers.options import add_option
from planner.services.offers.storing import current_offer, save_offer
from planner.services.plans.saving import save_plan
from tests.documents.proposal.reading import Html
from tests.support.pages import form_data, texts
from tests.support.projects import accept, plans_of, release
from tests.web.proposal.pricing import offer_of, price_proposal, totals

pytestmark = pytest.mark.django_db
MIGRATION_TEXTS = {each.value for each in NEW_VMS}


@pytest.fixture
def web(sign_in, alice, proposal_url):
    """A signed-in client whose plan has a proposal for EUR 296,680."""
    client = sign_in(alice)
    price_proposal(client, proposal_url)
    return client


def texts_of(offer):
    return {text for _, text in standard_fields(offer)}


def test_price_table_has_headers_units_and_discount(web, proposal_url):
    sent = form_data(web.get(proposal_url)) | {"discount_percent": "10"}

    page = web.post(proposal_url, sent, follow=True)

    text = Html(page.text).text
    for expected in ("Quantity", "Use hours", "per server", "6 servers", "12 packs"):
        assert expected in text
    assert "\u221229,668" in text
    assert totals(page) == ["267,012"]


def test_save_returns_to_its_tab_in_the_option_that_was_open(web, row, alice):
    url = f"/plans/{add_option(row=row, by=alice).code}/proposal/"
    page = web.get(f"{url}text/")

    saved = web.post(f"{url}text/", form_data(page) | {"payment_days": "14"})

    assert page.context["steps"].current.url == page.context["action"] == f"{url}text/"
    assert f"/plans/{row.code}/proposal/" not in page.text.partition("<main")[2]
    assert (saved.url, offer_of(row).payment_days) == (f"{url}text/", 14)


def test_review_and_send_saves_first_unless_input_is_invalid(web, row, proposal_url):
    sent = form_data(web.get(proposal_url)) | {"then": "send", "title": "New title"}

    refused = web.post(proposal_url, sent | {"discount_percent": "120"})
    saved = web.post(proposal_url, sent)

    assert refused.context["errors"][0][0] == "id_discount_percent"
    assert (saved.url, offer_of(row).title) == (f"{proposal_url}send/", "New title")


def test_add_option_saves_first(web, row, proposal_url):
    sent = form_data(web.get(proposal_url)) | {"then": "add-option", "days-2-A": "7"}

    web.post(proposal_url, sent, follow=True)

    assert offer_of(row).phases[2].days == {"A": 7, "B": 7}


def test_editor_shows_printed_wording_and_saves_nothing_unchanged(web, row, proposal_url):
    version = current_offer(row).version
    page = web.get(proposal_url)

    web.post(proposal_url, form_data(page))

    text = Html(page.text.partition("<iframe")[0]).text
    stored = MIGRATION_TEXTS & texts_of(offer_of(row))
    assert stored
    for each in stored:
        assert each not in text
        assert NEW_VMS[Clause(each)].value in text
    assert current_offer(row).version == version


def test_edited_texts_still_follow_the_project_into_a_migration(web, row, proposal_url, alice):
    before = texts_of(offer_of(row))
    sent = form_data(web.get(proposal_url))
    for name in ("provider_duties", "client_duties", "assumptions", "exclusions"):
        sent[name] = f"{sent[name][0]}\nParking is free."

    web.post(proposal_url, sent | {"phases-3-name": "VM migration", "migrates": "on"})

    printed = texts_of(draft(row, offer_of(row), alice).prepared.proposal.offer)
    assert texts_of(offer_of(row)) == before | {"Parking is free."}
    assert MIGRATION_TEXTS & printed


def test_days_of_work_keep_deployment_from_becoming_migration(web, row, proposal_url, alice):
    offer = offer_of(row)
    phases = (*offer.phases[:3], MIGRATION, *offer.phases[4:])
    save_offer(stored=current_offer(row), offer=replace(offer, phases=phases), version=2, by=alice)

    web.post(proposal_url, form_data(web.get(proposal_url)) | {"days-3-A": "2"})

    assert offer_of(row).phases[3].name == "Deployment"


def test_accepted_order_keeps_its_price_while_design_and_draft_change(
    web, row, proposal_url, alice
):
    add_option(row=row, by=alice)
    option = plans_of(row)["B"]
    plan = option.document
    save_plan(row=option, plan=replace(plan, nodes=plan.nodes[:5]), version=1, by=alice)
    stored, offer = current_offer(row), draft(row, offer_of(row), alice).offer
    save_offer(stored=stored, offer=offer, version=stored.version, by=alice)
    price = totals(web.get(proposal_url))[1]
    accept(release(row, alice), alice, "B: Five servers")
    nodes = tuple(replace(node, memory_gib=1024) for node in plan.nodes)
    save_plan(row=plans_of(row)["B"], plan=replace(plan, nodes=nodes), version=2, by=alice)

    editor = web.get(f"{proposal_url}prices/")
    revised = web.post(proposal_url, form_data(editor) | {"day_rate": "2000"}, follow=True)

    note = "The accepted order remains valid until the client accepts a new version."
    assert note in Html(revised.text).text
    for code in (row.code, option.code):
        text = Html(web.get(f"/plans/{code}/proposal/").text).text
        assert f"accepted option B for EUR {price}" in text
        assert "5 servers" in text
        assert "Jane Doe (CFO)" in text
        assert "Revise the proposal" in text
        assert "Recommended" not in text


def test_all_amounts_have_two_decimals_if_one_has_cents(sign_in, alice, project):
    table = sign_in(alice).get(f"/plans/{project['A'].code}/proposal/").context["table"]

    amounts = [cell.amount for group in table.groups for row in group.rows for cell in row.cells]
    amounts += [text for each in table.totals for text in (each.total, each.vat, each.with_vat)]
    assert all(each[-3] == "." for each in amounts if each not in ("", "Excluded"))


def test_start_before_the_decision_is_explained_once_at_its_field(sign_in, alice, project):
    web, url = sign_in(alice), f"/plans/{project['A'].code}/proposal/dates/"
    sent = form_data(web.get(url)) | {"valid_until": "2099-02-11"}

    early = web.post(url, sent | {"start_on": "2099-01-05"}, follow=True)
    sent = form_data(early) | {"start_on": "2099-03-02"}
    later = web.post(url, sent, follow=True)

    assert texts(early, "//*[@id='calculated-start_on']") == ["5 January 2099"]
    assert early.text.count("has until 11 February 2099 to decide") == 1
    assert not later.context["start_remark"]


def test_tab_button_saves_the_input_and_opens_its_tab_without_javascript(web, row, proposal_url):
    page = web.get(f"{proposal_url}text/")
    buttons = "//nav[@aria-label='Proposal steps']//button[@form='answers'][@name='then']/@value"
    assert html.fromstring(page.text).xpath(buttons) == ["prices", "dates", "text", "send"]

    saved = web.post(f"{proposal_url}text/", form_data(page) | {"title": "New", "then": "dates"})

    assert (saved.url, offer_of(row).title) == (f"{proposal_url}dates/", "New")


def test_editor_says_what_is_printed_for_empty_fields(web, row, alice, proposal_url):
    stored = current_offer(row)
    offer = replace(offer_of(row), goals=(), assumptions=None)
    save_offer(stored=stored, offer=offer, version=stored.version, by=alice)

    page = web.get(f"{proposal_url}text/")

    assert "This proposal has sample assumptions and no objectives." in page.text
    for name in ("title", "subtitle"):
        placeholder = page.context["form"][name].field.widget.attrs["placeholder"]
        assert placeholder in Html(page.context["pages"]).text.replace("\u00a0", " ")


def test_renamed_phase_keeps_its_kinds(web, proposal_url, row):
    sent = form_data(web.get(proposal_url)) | {"phases-4-name": "Acceptance testing"}

    web.post(proposal_url, sent)

    phase = offer_of(row).phases[4]
    assert (phase.name, phase.kinds) == ("Acceptance testing", ())
