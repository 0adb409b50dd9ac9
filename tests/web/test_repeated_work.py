"""A page calculates only what it shows, and that once. ``bench.features`` has the times."""

import cProfile
import pstats
from dataclasses import replace
from functools import partial

import pytest
from django.urls import reverse

from planner.engine.analysis.placement import failure_scenarios
from planner.engine.analysis.placement.after_failure import place_after_failure
from planner.engine.change_plan import change_plan
from planner.engine.change_plan.kept_hosts.search import find_order
from planner.engine.change_plan.new_cluster.waves import migration_waves
from planner.engine.core.paths import with_value
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.build_steps import numbered
from planner.engine.documents.build_steps.model import once
from planner.engine.documents.build_steps.workload.vm_data import vm_groups
from planner.engine.documents.proposal.english.words import money
from planner.engine.documents.proposal.failures import maintenance_outcomes
from planner.engine.documents.proposal.preparation import prepare
from planner.engine.offers.offer_json import InvalidOfferError
from planner.engine.offers.prices import total
from planner.engine.offers.schema import Price
from planner.engine.rules import check
from planner.engine.schema import OwnStep
from planner.models import Offer, Project
from planner.services.background.jobs import register_worker
from planner.services.background.worker import Worker
from planner.services.clients.clients import client_key
from planner.services.documents.exports import leave_out
from planner.services.offers import value
from planner.services.offers.options import save_as_option
from planner.services.offers.storing import current_offer, read_offer
from planner.services.plans.saving import create_plan
from planner.services.projects.stages import enter_stage
from planner.services.projects.status_cache import status_of
from tests.change_plan.new_cluster.moves import with_new_array
from tests.support.jobs import complete_steps, open_page
from tests.support.kept_hosts import three_esxi_hosts
from tests.support.orders import Order
from tests.support.pages import form_data
from tests.support.projects import reloaded, save
from tests.web.design.pages import browser_of, visit

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("stub_proposal_pdf")]

MIGRATION = {"client": "Fabrikam", "scenario": "vmware_migration", "nodes": 4}


def calls(work, *functions):
    """Return how often each function ran, without the calls that a cache answered."""
    profile = cProfile.Profile()
    profile.runcall(work)
    counts = {(file, name): row[1] for (file, _, name), row in pstats.Stats(profile).stats.items()}
    codes = (getattr(function, "__wrapped__", function).__code__ for function in functions)
    return [counts.get((code.co_filename, code.co_name), 0) for code in codes]


@pytest.fixture
def web(alice):
    return browser_of(alice)


@pytest.fixture
def drafted(team, alice, request):
    """A priced migration with two options, which no other test has checked or priced."""
    plan = replace(quick_start(MIGRATION), notes=request.node.name)
    row = create_plan(team=team, plan=plan, by=alice)
    second = change_answers(plan, answers_of(plan).given(storage="fibre_channel"))
    save_as_option(row=row, plan=second, version=1, by=alice, summary="")
    return Order(reloaded(row), alice)


@pytest.fixture
def sold(drafted, alice):
    drafted.accept()
    enter_stage(row=reloaded(drafted.row), stage="ordered", by=alice)
    complete_steps(drafted.row, alice, slice(3))
    drafted.get("plan")
    rename_cluster(drafted)
    return drafted.row


def rename_cluster(order):
    save(order.row, order.user, lambda plan: with_value(plan, "cluster/name", "C2"))


def add_own_step(row, user):
    """The title is unique, so that no other test has written the plan's steps."""
    step = OwnStep(name="label", title=f"Label rack {row.code}", after="check-certifications")
    save(row, user, lambda plan: replace(plan, work=replace(plan.work, steps=(step,))))


def run_idle_tasks():
    while Worker().run_idle_task():
        pass


PROPOSALS_BY_ROUTE = {
    "plan-handover": 0,
    "plan-validation": 0,
    "plan-findings": 0,
    "plan": 0,
    "plan-steps": 0,
    "plan-order": 1,
    "plan-proposal-send": 1,
}


def test_sold_job_plans_no_wave_after_a_new_title(web, sold, alice):
    for route, proposals in PROPOSALS_BY_ROUTE.items():
        save(sold, alice, partial(replace, title=f"For {route}"))

        counts = calls(partial(open_page, web, route, sold), prepare, migration_waves)

        assert counts == [proposals, 0], route


@pytest.mark.parametrize("route", ["plan-handover", "plan-validation"])
def test_stage_needs_no_step_after_a_new_cluster_name(web, sold, route):
    assert calls(lambda: open_page(web, route, sold), once, change_plan) == [0, 0]


def test_new_title_plans_no_wave_of_kept_hosts_or_of_a_replacement():
    for plan in (three_esxi_hosts(), with_new_array()):
        change_plan(replace(plan))  # Another test may have left its tasks on the plan itself.

        counts = calls(
            partial(change_plan, replace(plan, title="New")), find_order, migration_waves
        )

        assert counts == [0, 0]


def test_edit_that_changes_no_vm_counts_the_steps_again_but_plans_no_wave(web, sold, alice):
    before = status_of(reloaded(sold).project).progress[sold.pk]
    register_worker("worker")
    add_own_step(sold, alice)

    assert calls(lambda: open_page(web, "plan-handover", sold), migration_waves) == [0]
    assert status_of(reloaded(sold).project).progress[sold.pk].steps == before.steps + 1


def test_plans_names_the_stage_without_rules_or_steps_and_leaves_them_to_the_worker(
    web, sold, alice
):
    def stage():
        return visit(web, reverse("plans")).texts("//*[@class='line-state' or @class='line-step']")

    before = stage()
    register_worker("worker")
    add_own_step(sold, alice)

    assert calls(stage, check, once, prepare) == [0, 0, 0]
    assert stage() == ["Building", "Being updated"]
    run_idle_tasks()
    assert stage() == before


def test_repeated_send_compares_nothing_again(web, drafted):
    drafted.publish()
    rename_cluster(drafted)
    open_page(web, "plan-proposal-send", drafted.row)

    assert calls(lambda: open_page(web, "plan-proposal-send", drafted.row), prepare) == [1]


def test_send_still_names_an_edit_after_the_sale(web, drafted):
    drafted.accept()
    assert not open_page(web, "plan-proposal-send", drafted.row).response.context["differences"]

    drafted.revise(discount_percent=5)

    context = open_page(web, "plan-proposal-send", drafted.row).response.context
    assert context["differences"][0] == "pricing"


def test_prices_checks_the_edited_option_once_and_simulates_no_maintenance(web, drafted):
    open_page(web, "plan-proposal-edit-prices", drafted.row)
    rename_cluster(drafted)

    def view():
        open_page(web, "plan-proposal-edit-prices", drafted.row)

    assert calls(view, prepare, check, maintenance_outcomes) == [1, 1, 0]


def test_price_workbook_simulates_no_maintenance(web, drafted):
    def download():
        assert web.get(drafted.url("plan-proposal-prices")).status_code == 200

    assert calls(download, prepare, maintenance_outcomes) == [1, 0]


def test_counting_the_steps_writes_no_script_data_for_the_vms(web, sold, alice):
    add_own_step(sold, alice)

    steps, script_data = calls(lambda: open_page(web, "plan-findings", sold), once, vm_groups)

    assert steps > 0
    assert script_data == 0


def test_large_workload_tries_only_the_tightest_pairs_that_do_not_fit(monkeypatch):
    sizes = "; ".join(f"V{n}: 1 x 2/{8 + n}/50" for n in range(40))
    plan = quick_start({"nodes": 6, "server": "2 x 16 cores, 256 GB", "vms": sizes})
    worst = failure_scenarios.failure_during_maintenance(replace(plan))
    monkeypatch.setattr(failure_scenarios, "MAX_PLACED_VMS", 40)
    found = []

    def find():
        found.append(failure_scenarios.failure_during_maintenance(replace(plan)))

    assert calls(find, place_after_failure) == [failure_scenarios.MIN_SHORTAGES]
    assert worst.not_placed
    assert found[0].not_placed


def test_plans_leaves_an_edited_price_to_the_worker(web, drafted):
    def price():
        return visit(web, reverse("plans")).texts("//td[@class='num']")

    def expected():
        return money(total(read_offer(current_offer(drafted.first)), "A"), None, exact=True)

    (before,) = price()
    register_worker("worker")
    drafted.revise(discount_percent=10)

    assert calls(price, prepare) == [0]
    assert price() == [f"{before} Being updated"]
    run_idle_tasks()
    assert calls(price, prepare) == [0]
    assert price() == [expected()] != [before]


def test_other_pages_never_show_the_outdated_price(web, drafted):
    drafted.publish()
    open_page(web, "plan", drafted.row)
    register_worker("worker")

    drafted.revise(discount_percent=10)

    assert "pricing" in open_page(web, "plan", drafted.row).texts("//h1")[0]


def test_dates_neither_lists_nor_loses_the_own_lines(web, drafted):
    own = [
        Price(
            group="hardware",
            name=f"Part {n}",
            quantity={"A": 2},
            unit_price_cents=60,
            optional=n == 1,
        )
        for n in range(3)
    ]
    drafted.revise(prices=(*read_offer(current_offer(drafted.first)).prices, *own))
    url = drafted.url("plan-proposal-edit-dates")

    page = web.get(url)
    web.post(url, form_data(page) | {"valid_until": "2027-06-30"})

    saved = read_offer(current_offer(drafted.first))
    assert "Part 2" not in page.text
    assert saved.valid_until == "2027-06-30"
    assert [line for line in saved.prices if line.name.startswith("Part ")] == own


def test_edit_while_the_worker_calculates_leaves_no_outdated_value(web, drafted, monkeypatch):
    drafted.publish()
    compare = value.differences

    def compare_and_edit(version, user):
        chapters = compare(version, user)
        monkeypatch.undo()
        leave_out(drafted.first, ["resilience"], [])
        return chapters

    monkeypatch.setattr(value, "differences", compare_and_edit)
    Project.objects.expire_value()

    run_idle_tasks()

    assert "summary" in drafted.get("plan-proposal-send").context["differences"]


def test_unreadable_proposal_does_not_stop_the_worker(drafted, caplog):
    Offer.objects.update(document="{}")
    Project.objects.expire_value()

    run_idle_tasks()

    assert [record.exc_info[0] for record in caplog.records] == [InvalidOfferError]


def test_page_of_a_client_waits_for_the_current_price(web, team, drafted):
    register_worker("worker")

    page = visit(web, reverse("team-client", args=[team.pk, client_key("Fabrikam")]))

    cents = total(read_offer(current_offer(drafted.first)), "A")
    assert page.texts("//td[@class='num']") == [money(cents, None, exact=True)]


def test_print_view_reuses_the_findings_and_the_steps(web, sold):
    def view():
        open_page(web, "plan-documents-print", sold)

    assert calls(view, numbered) == [2]  # with and without dates
    assert calls(view, check, numbered) == [1, 0]  # The advice runs its own check.
