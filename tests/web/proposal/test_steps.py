"""Tests the proposal's four steps, and the first save that creates the proposal."""

from dataclasses import replace

import pytest
from django.urls import reverse
from django.utils import timezone

from planner.engine.core.paths import map_parts
from planner.engine.designer.quick_start import quick_start
from planner.models import Offer as StoredOffer, Plan as PlanRow
from planner.services.offers.first_offer import create_first_offer
from planner.services.offers.storing import create_offer, current_offer, read_offer
from planner.services.plans.today import become_today
from planner.services.projects.stages import enter_stage
from planner.services.teams.standard_texts import save_texts, texts_digest, texts_of
from tests.support.jobs import complete_steps, job_at, open_page
from tests.support.offers import offer_for
from tests.support.orders import Order
from tests.support.pages import form_data
from tests.support.projects import a_project, a_running_project, current_status, reloaded, save
from tests.web.design.pages import Page, browser_of, press

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("stub_proposal_pdf")]

STEPS = ["Prices", "Dates", "Text and terms", "Send"]
LAWYER = "Have a lawyer review"


@pytest.fixture
def design(team, alice):
    return job_at("design", team, alice, quick_start({"client": "Fabrikam Dental"}))


def submit(page, **values):
    (action,) = page.tree.xpath("//form[@id='answers']/@action")
    return Page(
        page.client, page.client.post(action, form_data(page.response) | values, follow=True)
    )


def select_next(page, **values):
    (button,) = page.tree.xpath("//button[starts-with(normalize-space(), 'Next: ')]")
    return submit(page, **{button.get("name"): button.get("value")}, **values)


def current_step(page):
    (title,) = page.texts("//nav[@aria-label='Proposal steps']//a[@aria-current]/b")
    return title


def ticked_steps(page):
    return page.texts("//nav[@aria-label='Proposal steps']//a[@class='done']/b")


def saved(row):
    return read_offer(current_offer(reloaded(row)))


def test_next_leads_through_the_steps_and_only_saving_creates_the_proposal(web, design):
    for route in ("edit-dates", "edit-text", "send", "costs", "quote"):
        open_page(web, f"plan-proposal-{route}", design)
    page = open_page(web, "plan-proposal", design)
    assert not StoredOffer.objects.exists()

    visited = [current_step(page)]
    for values in ({"currency": "EUR"}, {"start_on": "2031-03-03"}, {"title": "Platform"}):
        page = select_next(page, **values)
        visited.append(current_step(page))

    assert visited == STEPS
    offer = saved(design)
    assert (offer.currency, offer.start_on, offer.title) == ("EUR", "2031-03-03", "Platform")


def test_first_form_with_an_error_keeps_its_values_and_stores_nothing(web, design):
    page = select_next(open_page(web, "plan-proposal", design), day_rate="a lot", title="Mine")

    assert not StoredOffer.objects.exists()
    select_next(page, day_rate="900")
    assert (saved(design).title, saved(design).day_rate_cents) == ("Mine", 90_000)


def test_first_form_does_not_overwrite_a_proposal_from_the_api(web, design, bob):
    first_form = open_page(web, "plan-proposal", design)
    create_offer(row=design, offer=offer_for({"A": design.document}, title="Theirs"), by=bob)
    theirs = saved(design)

    conflict = select_next(first_form, title="Mine")

    assert saved(design) == theirs
    assert form_data(conflict.response)["title"] == ["Mine"]
    assert saved(select_next(conflict).row) == theirs
    submit(conflict, replace="1")
    assert saved(design).title == "Mine"


@pytest.mark.everyday
def test_first_form_does_not_overwrite_a_colleagues_first_form(web, design, bob):
    mine = open_page(web, "plan-proposal", design)
    select_next(open_page(browser_of(bob), "plan-proposal", design), title="Theirs")

    conflict = select_next(mine, reference="Q-7")

    assert (saved(design).title, saved(design).reference) == ("Theirs", None)
    assert form_data(conflict.response)["reference"] == ["Q-7"]


def test_cluster_in_operation_gets_a_change_instead_of_a_first_proposal(web, design, alice):
    earlier_form = open_page(web, "plan-proposal", design)
    complete_steps(design, alice, slice(1))
    enter_stage(row=reloaded(design), stage="operation", by=alice)

    page = open_page(web, "plan-proposal", design)
    refused = select_next(earlier_form, title="Mine")
    for route in ("plan-proposal", "plan-proposal-create"):
        web.post(reverse(route, args=[design.code]))

    assert page.follow("Plan a change").texts("//h1") == ["What should change?"]
    assert not page.tree.xpath("//main//form")
    assert form_data(refused.response)["title"] == ["Mine"]
    assert not StoredOffer.objects.exists()
    assert current_status(design).stage == "operation"


def test_assessment_of_a_cluster_in_operation_is_offered_on_request(web, team, alice):
    plan = replace(quick_start({"scenario": "existing_cluster"}), assumed=())
    (today,) = a_running_project(team, alice, today=plan)

    page = open_page(web, "plan-proposal", today)

    assert "Plan a change" in page.texts("//main//a")
    assert current_step(press(page, "Offer an assessment")) == "Prices"


@pytest.mark.parametrize("stage", ["sent", "accepted", "ordered", "operation"])
def test_walking_through_the_steps_changes_nothing(web, team, alice, stage):
    row = job_at(stage, team, alice)
    status, version = current_status(row), current_offer(row).version

    page = open_page(web, "plan-proposal-edit-prices", row)
    for _ in STEPS[1:]:
        page = select_next(page)

    assert current_step(page) == "Send"
    assert (current_status(row), current_offer(reloaded(row)).version) == (status, version)


def test_walking_through_the_steps_keeps_a_request_for_approval(web, design, alice, bob):
    Order(design, alice)
    send = open_page(web, "plan-proposal-send", design)
    web.post(send.path, form_data(send.response, "request") | {"reviewers": bob.pk})
    answer = open_page(browser_of(bob), "plan-proposal-send", design)
    url = reverse("plan-proposal-send-answer", args=[design.code])
    answer.client.post(url, form_data(answer.response, "answer") | {"answer": "approved"})
    assert current_status(design).approval.state == "approved"

    select_next(open_page(web, "plan-proposal", design))

    assert current_status(design).approval.state == "approved"


def test_send_is_ticked_only_while_the_client_has_the_draft(web, team, alice):
    row = job_at("sent", team, alice)
    prices = open_page(web, "plan-proposal", row)
    assert "Send" in ticked_steps(prices)

    assert "Send" not in ticked_steps(select_next(prices, day_rate="2000"))


def test_step_is_ticked_once_it_has_been_saved(web, design, alice):
    Order(design, alice)
    dates = select_next(open_page(web, "plan-proposal", design))
    assert ticked_steps(open_page(web, "plan-proposal-send", design)) == ["Prices"]

    select_next(dates)

    assert ticked_steps(open_page(web, "plan-proposal-send", design)) == ["Prices", "Dates"]


def test_published_proposal_has_no_step_left_to_save(web, team, alice):
    page = open_page(web, "plan-proposal-send", job_at("sent", team, alice))

    assert ticked_steps(page)[:3] == STEPS[:3]


def test_step_with_something_to_do_is_not_ticked(web, design, alice):
    order = Order(design, alice)
    select_next(open_page(web, "plan-proposal-edit-text", design))
    assert "Text and terms" in ticked_steps(open_page(web, "plan-proposal", design))

    order.revise(exclusions=("Work for {reference}",))

    assert "Text and terms" not in ticked_steps(open_page(web, "plan-proposal", design))


def test_accepted_proposal_opens_on_its_prices_with_unnumbered_phases(web, team, alice):
    page = open_page(web, "plan-proposal", job_at("accepted", team, alice))

    names = page.texts("//table[@aria-label='Accepted order']//th[@scope='row']")
    assert "Build and test" in names
    assert not [name for name in names if name.startswith("Phase")]


@pytest.mark.parametrize(
    ("route", "step"),
    [("quote", "Prices"), ("passages", "Text and terms"), ("costs", "Cost comparison")],
)
def test_side_pages_have_a_heading_and_the_bottom_bar(web, design, alice, route, step):
    create_first_offer(row=design, by=alice)

    page = open_page(web, f"plan-proposal-{route}", design)

    assert current_step(page) == step
    assert page.tree.xpath("//*[contains(@class, 'step')]//h1[@id='heading']")
    assert page.texts("//*[@class='step-nav is-pinned']/*")[0] == "Back"


def test_lawyers_warning_stays_while_a_sample_term_is_printed(web, team, design, alice):
    page = submit(open_page(web, "plan-proposal-edit-text", design), payment_days="14")
    assert LAWYER in page.text

    fields = [name for name in form_data(page.response) if name.startswith("terms-")]
    first, *others = (name for name in fields if name.endswith("-text"))
    page = submit(page, **dict.fromkeys(others, "As agreed."))
    assert LAWYER in page.text
    assert LAWYER not in submit(page, **{first: "As agreed."}).text


def test_team_that_saved_its_texts_gets_no_lawyers_warning(web, team, design, alice):
    texts, _ = texts_of(team)
    save_texts(team=team, texts=texts, seen=texts_digest(texts), by=alice)

    assert LAWYER not in open_page(web, "plan-proposal-edit-text", design).text


def test_first_form_of_a_change_does_not_end_its_operation(web, team, alice):
    today, option = a_running_project(team, alice, lambda plan: plan)
    first_form = open_page(web, "plan-proposal", option)
    become_today(row=option, version=option.version, by=alice)

    select_next(first_form)

    assert not StoredOffer.objects.exists()
    assert current_status(today).stage == "operation"
    assert not open_page(web, "plan-wizard-result", today).tree.xpath(
        "//form[contains(@action, 'proposal')]"
    )


def test_prices_names_an_option_whose_plan_was_deleted(web, team, alice):
    options = a_project(team, alice)
    PlanRow.objects.filter(pk=options["B"].pk).update(deleted_at=timezone.now())

    page = open_page(web, "plan-proposal", options["A"])

    (anchor,) = page.tree.xpath("//*[@id='offer-state']//a[.='Remove option']/@href")
    assert page.tree.xpath(f"//*[@id='{anchor[1:]}']//button[@name='remove-option'][@value='B']")


def test_first_form_comes_back_if_its_server_changed_meanwhile(web, design, alice):
    page = open_page(web, "plan-proposal", design)
    prices = {name: "1111" for name in form_data(page.response) if name.startswith("price-")}
    save(design, alice, lambda plan: map_parts(plan, "nodes/*", with_more_memory))

    returned = select_next(page, **prices)
    assert current_offer(design) is None
    select_next(returned)

    cents = {line.piece.kind: line.unit_price_cents for line in saved(design).prices}
    assert (cents["server"], cents["storage"]) == (None, 111_100)


def with_more_memory(names, node):
    return replace(node, memory_gib=768)
