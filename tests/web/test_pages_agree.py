"""Each count is the same on every page, and a heading promises only what its page supports."""

import re
from dataclasses import replace

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.designer.changes.change_request import ChangeRequest, apply_request
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.build_progress import step_progress
from planner.engine.documents.build_steps.handover import rolling_restart
from planner.engine.offers.schedule import calendar
from planner.services.offers.drafts import draft
from planner.services.offers.finished_tasks import finished_tasks
from planner.services.offers.storing import current_offer, read_offer
from planner.services.plans.saving import create_plan
from planner.services.projects.project_schedule import project_schedule
from planner.web.parts.stages.job import Job
from tests.support.jobs import client_link, complete_steps, job_at, main_text, open_link, open_page
from tests.support.orders import Order
from tests.support.printed_jobs import all_steps, migration
from tests.support.projects import a_running_project, reloaded
from tests.support.running import running_cluster
from tests.web.design.pages import browser_of

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("stub_proposal_pdf")]

COUNTING_PAGES = (
    *("plan", "plan-wizard-result", "plan-findings", "plan-questions", "plan-proposal"),
    *("plan-proposal-send", "plan-order"),
)
REAL_NAMES = {"domain": "corp.fabrikam.com, DNS 10.4.0.11", "lan": "10.4.1.0/24, gateway 10.4.1.1"}


@pytest.fixture
def web(alice):
    return browser_of(alice)


def question_counts(web, row):
    counts = {}
    for route in COUNTING_PAGES:
        numbers = re.findall(r"(\d+) (?:open )?questions?\b", open_page(web, route, row).text)
        counts[route] = set(map(int, numbers))
    return counts


@pytest.mark.parametrize("stage", ["design", "sent", "accepted", "ordered"])
def test_every_page_counts_the_questions_that_are_due_next(team, alice, web, stage):
    row = job_at(stage, team, alice, quick_start({"client": "Fabrikam"}))
    Order(row, alice)

    counts = question_counts(web, row)

    due_count = Job(reloaded(row), is_guest=False).due_count
    assert set().union(*counts.values()) == {due_count}
    assert counts["plan-proposal-send"] == counts["plan-questions"] == {due_count}


def test_questions_that_can_wait_are_counted_only_where_they_are_listed(team, alice, web):
    answers = {"vms": "9 x 2/8/80", "growth": "5%", "domain_controllers": "outside"}
    row = create_plan(team=team, plan=quick_start(answers), by=alice)
    waiting = sum(Job(reloaded(row), is_guest=False).questions.values())

    listing = open_page(web, "plan-questions", row)

    assert not set().union(*question_counts(web, row).values())
    assert f"{waiting} can wait" in main_text(listing)
    assert "can wait" not in open_page(web, "plan-findings", row).text


def test_validation_asks_for_its_report_and_says_how_much_is_forecast(team, alice, web):
    row = create_plan(team=team, plan=quick_start({}), by=alice)

    page = open_page(web, "plan-validation", row)

    sizes = page.response.context["sizes"]
    forecast_count = sizes["fail"] + sizes["warn"] + sizes["pass"]
    assert page.texts("//h1") == ["Upload the validation report"]
    assert f"{forecast_count} of the {sizes.total()} tests" in main_text(page)
    assert 0 < forecast_count < sizes.total() / 2
    assert page.texts("//section[@data-match='warn']/h2") == ["Will warn: 1"]


def test_heading_names_the_validation_that_would_stop_the_vms(team, alice, web):
    today = running_cluster()
    plan = apply_request(today, ChangeRequest(frozenset(), add_nodes=1))
    row = a_running_project(team, alice, lambda _: plan, today=today)[1]

    (heading,) = open_page(web, "plan-wizard-result", row).texts("//h1")

    assert change_plan(row.document).omitted_validation
    assert heading.endswith("no VM has to stop unless you validate the disks")


@pytest.mark.parametrize("has_placeholders", [True, False])
def test_verdict_names_the_placeholders_that_are_left(team, alice, web, has_placeholders):
    plan = quick_start({}) if has_placeholders else replace(quick_start(REAL_NAMES), assumed=())
    row = create_plan(team=team, plan=plan, by=alice)

    for route in ("plan-wizard-result", "plan-documents", "plan-documents-print"):
        text = main_text(open_page(web, route, row))
        assert ("can be built as planned" in text) != has_placeholders
        assert ("can be built once the placeholder" in text) == has_placeholders


def test_storage_bar_measures_the_volume_and_marks_what_stays_free(team, alice, web):
    row = create_plan(team=team, plan=quick_start({}), by=alice)

    page = open_page(web, "plan-capacity", row)

    storage = page.response.context["answer"].meters[-1]
    assert storage.shares[1] == "85%"
    assert page.tree.xpath("//*[@class='usage-limit']/@x") == ["85.0%"]
    assert not storage.is_short


def test_storage_bar_is_short_once_it_passes_the_mark(team, alice, web):
    answers = {"vms": "1 x 2/8/900", "growth": "0%", "volumes": {"CSV01": "1000 GiB, 10% free"}}
    row = a_running_project(team, alice, today=running_cluster(**answers))[0]

    storage = open_page(web, "plan-capacity", row).response.context["answer"].meters[-1]

    assert (storage.shares[0], storage.is_short_today) == ("90%", True)


def test_page_of_the_tests_has_the_restarts_that_the_proposal_promises(team, alice, web):
    row = create_plan(team=team, plan=quick_start({}), by=alice)

    for route in ("plan-acceptance-tests", "plan-documents-print"):
        assert rolling_restart(row.document) in main_text(open_page(web, route, row))


@pytest.mark.parametrize(
    ("answers", "is_guess"), [({}, True), ({"domain_controllers": "outside"}, False)]
)
def test_design_decision_says_whether_the_controller_is_assumed(
    team, alice, web, answers, is_guess
):
    row = create_plan(team=team, plan=quick_start(answers), by=alice)

    text = main_text(open_page(web, "plan-documents-print", row))

    assert ("We assume that at least one domain controller" in text) == is_guess


def test_page_for_the_client_gives_the_figures_that_its_caption_explains(team, alice):
    row = job_at("sent", team, alice, quick_start({"client": "Fabrikam"}))

    text = open_link(client_link(row, alice)).text

    assert "The CPU figures" in text
    assert re.search(r"One server down: Memory \d+%, CPU \d+%", text)


def test_schedule_does_not_date_the_handover_with_the_last_task(team, alice, web):
    row = create_plan(team=team, plan=migration("vmware_migration"), by=alice)
    *_, last_of_task, handover = all_steps(row.document)

    page = open_page(web, "plan-documents-print", row)

    (place,) = page.texts("//tr[contains(., 'Retire VMware')]//*[contains(text(), 'Steps ')]")
    assert handover.is_handover
    assert place.endswith(f"{last_of_task.number}, then step {handover.number} at the handover")


def test_preparation_that_is_done_early_moves_neither_the_order_nor_the_delivery(team, alice):
    plan = quick_start({"client": "Fabrikam", "scenario": "vmware_migration"})
    row = job_at("ordered", team, alice, plan)

    def drafted_ends():
        current = reloaded(row)
        offer = draft(current, read_offer(current_offer(current)), alice).prepared.proposal.offer
        return [phase.end for phase in calendar(offer).phases]

    promised = drafted_ends()
    complete_steps(row, alice, slice(len(step_progress(row.document, [])[0].tasks)))

    assert finished_tasks(reloaded(row))[0].key == "prepare"
    assert drafted_ends() == promised
    assert [phase.end for phase in project_schedule(reloaded(row)).phases.phases] == promised
