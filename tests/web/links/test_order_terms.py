"""Tests that a team's terms reach the client, and that the client's order is recorded in full."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.proposal.english.words import amount
from planner.engine.documents.proposal.preparation import prepare
from planner.engine.offers.prices import total
from planner.engine.offers.schema import Price
from planner.models import ClientReply
from planner.services.links import sharing
from planner.services.offers.option_prices import option_prices
from planner.services.offers.storing import current_offer, read_offer
from planner.services.plans.saving import create_plan
from tests.documents.proposal.reading import Html
from tests.support.builders import example
from tests.support.offers import offer_for
from tests.support.pages import form_data
from tests.support.released_proposals import release_offer, store_release

pytestmark = pytest.mark.django_db

PLANS = dict.fromkeys("AB", example("iscsi-2node-2025"))
ORDER = {"reply": "accepted", "is_order": "on", "name": "Jane Doe", "role": "CFO"}
TRAINING = Price(
    group="services", name="Training", unit_price_cents=150_000, quantity={"B": 1}, optional=True
)


@pytest.fixture
def rows(team, alice):
    return {key: create_plan(team=team, plan=plan, by=alice) for key, plan in PLANS.items()}


@pytest.fixture
def address(rows, alice):
    options = {"label": "Client", "days": 30, "shows": "proposal", "follows_releases": True}
    return f"/s/{sharing.create_link(row=rows['A'], by=alice, **options)[1]}/"


def submit(web, url, **sent):
    return web.post(url, form_data(web.get(url)) | sent, follow=True)


def test_team_terms_become_defaults_that_each_proposal_can_change(team, alice, rows, sign_in):
    web, texts = sign_in(alice), reverse("team-texts", args=[team.pk])
    assert "Liability: {limit} is not a valid" in submit(web, texts, liability="{limit}").text
    submit(web, texts, law="German law applies.", liability="{provider} is liable for intent.")
    submit(web, reverse("team-company", args=[team.pk]), payment_days="14")
    url = f"/plans/{rows['A'].code}/proposal/"
    web.post(f"{url}new/")

    submit(web, url, governing_law="", support="By phone.", client_address="Mill Lane 3\r\nKiel")

    offer = read_offer(current_offer(rows["A"]))
    assert (offer.payment_days, offer.liability) == (14, "{provider} is liable for intent.")
    assert (offer.support, offer.governing_law) == ("By phone.", None)
    assert offer.client.address == "Mill Lane 3\nKiel"
    assert form_data(web.get(texts))["law"] == ["German law applies."]


def test_acceptance_records_optional_items_and_purchase_order_number(client, alice, rows, address):
    release_offer(rows, PLANS, alice, prices=(*offer_for(PLANS).prices, TRAINING))
    order = ORDER | {"optional_items": "0", "purchase_order": "No"}

    refused = client.post(address, order | {"option": "A"})
    page = client.post(address, order | {"option": "B"}, follow=True)

    assert "Training is not available with option A." in refused.text
    assert ClientReply.objects.get().purchase_order == "No"
    lines = ClientReply.objects.get().text.splitlines()
    assert lines == [
        "Purchase order number: No",
        "Optional item ordered: Training (EUR 1,500.00, excluding VAT)",
    ]
    assert "Purchase order number: No" in page.text
    assert "Optional item: Training (EUR 1,500" in page.text
    assert "assumptions that you did not confirm" not in page.text


def test_proposal_sent_without_work_or_scope_notes_keeps_its_total_and_scope(
    client, alice, rows, address
):
    info = DocumentInfo(made_on="2026-12-22")
    current = prepare(offer_for(PLANS), PLANS, info).proposal.offer
    phases = tuple(replace(each, days={}) for each in current.phases)
    options = tuple(replace(each, plan=str(rows[each.key].code)) for each in current.options)
    sent = replace(current, options=options, phases=phases, exclusions=(), payment_days=None)
    store_release(rows, sent, alice)

    text = Html(client.get(address).text).text

    assert option_prices(rows["A"], alice)[1]["A"].cents == total(sent, "A")
    assert f"EUR {amount(total(sent, 'A'))}" in text
    assert [e for e in ("not priced", "Cables and optical", "Invoices are") if e in text] == []
