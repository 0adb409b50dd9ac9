"""Details leave an accepted order alone, and a revision keeps the dates that the client has."""

from dataclasses import replace
from random import Random

import pytest

from clusterwright import quick_start
from planner.engine.core.paths import with_value
from planner.engine.documents.deal.price_lines import suggested_lines
from planner.engine.offers import offer_json
from planner.engine.schema import TaskEdit
from planner.services.offers.differences import differences
from planner.services.plans.today import create_project
from planner.services.projects.design_changes import changed_designs
from tests.change_plan.own_work import with_work
from tests.change_plan.schedule.dated_work import SATURDAYS, migration
from tests.second_week.projects import from_vmware, memory_upgrade, replacement
from tests.services.started_work import on
from tests.support.details import ANSWERS, DETAILS, enter, option_b, second_cluster, single
from tests.support.generated import count_cases
from tests.support.orders import WEEK, Order
from tests.support.pages import form_data
from tests.support.projects import reloaded, save
from tests.web.proposal.dates import tasks
from tests.web.proposal.pricing import offer_of

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("stub_proposal_pdf")]

LATE = "2027-06-04"


@pytest.fixture(autouse=True)
def _january():
    with on("2027-01-04"):
        yield


def order_stands(order):
    """Return whether Order offers the new dates, and check that Send agrees."""
    send = order.get("plan-proposal-send").context
    assert send["has_unsent_dates"] == (order.unsent_dates is not None)
    if not send["has_unsent_dates"]:
        assert send["differences"]
        return False
    assert "corrections" not in send or send["corrections"].items == ()
    return True


@pytest.mark.parametrize("seed", range(count_cases(18, sample=3)))
def test_details_need_no_new_order(team, alice, seed):
    random = Random(seed)  # noqa: S311
    plan = quick_start(ANSWERS | {"scenario": ("new_cluster", "hyper_v_migration")[seed % 2]})
    order = Order((single, option_b, second_cluster)[seed % 3](team, alice, plan), alice).accept()

    for path in ("nodes/*/model", *random.sample(sorted(DETAILS), 3)):
        enter(order.row, alice, path, DETAILS[path])
        if random.random() < 0.3:
            order.enter()
    assert differences(order.version, alice) == ()
    assert not list(changed_designs([order.first.project]))
    order.revise(delivery_on=LATE)
    assert order_stands(order)

    enter(order.row, alice, "nodes/*/memory_gib", 1024)
    assert not order_stands(order)


@pytest.mark.everyday
def test_naming_the_new_cluster_of_a_replacement_needs_no_new_order(team, alice):
    order = Order(create_project(team=team, plan=replacement(), by=alice), alice).accept()

    enter(order.row, alice, "cluster/name", "PROD-CL")
    order.revise(delivery_on=LATE)

    assert order_stands(order)


def test_another_model_or_a_longer_outage_needs_a_new_order(team, alice):
    plan = with_value(migration(window=SATURDAYS), "nodes/*/model", "Fabrikam R2")
    order = Order(single(team, alice, plan), alice).accept()
    order.revise(delivery_on=LATE)

    for edited, stands in (
        (with_value(plan, "nodes/*/model", "Fabrikam R3"), False),
        (with_work(plan, edits=(TaskEdit(name="move_vms.wave-2", minutes=600),)), False),
        (plan, True),
    ):
        save(order.row, alice, lambda _, edited=edited: edited)
        assert order_stands(order) == stands


@pytest.mark.parametrize(
    ("path", "value"),
    [
        ("migration/method", "wac"),
        ("migration/rollback_days", 1),
        ("nodes/*/windows_server", "2022"),
    ],
)
def test_another_method_rollback_period_or_version_differs_from_the_order(team, alice, path, value):
    order = Order(single(team, alice, from_vmware()), alice).accept()

    enter(order.row, alice, path, value)

    assert differences(order.version, alice)


@pytest.mark.parametrize("are_cables_sold", [True, False])
def test_more_cables_need_a_new_order_only_if_cables_were_sold(team, alice, are_cables_sold):
    plan = quick_start(ANSWERS)
    order = Order(single(team, alice, plan), alice)
    if are_cables_sold:
        offer = offer_of(order.row)
        (cables,) = suggested_lines(offer, {"A": plan})
        order.revise(prices=(*offer.prices, replace(cables, unit_price_cents=4000)))
    order.accept().revise(delivery_on=LATE)

    enter(order.row, alice, "switches/*/uplink_cables", 2)

    assert order_stands(order) != are_cables_sold


@pytest.mark.parametrize("job", [single, option_b, second_cluster])
def test_new_version_has_the_dates_that_were_sent(team, alice, job):
    order = Order(job(team, alice, migration(window=SATURDAYS)), alice).accept()
    *build, _ = (task for task in tasks(order) if task.kind != "move_vms")
    key = reloaded(order.row).letter or "A"
    with on(build[-1].ends_on + 9 * WEEK):
        warned = order.get("plan-proposal-edit-dates").text
        order.finish(*(task.key for task in build))
        sent = order.unsent_dates.offer.published.work[key]
        order.send()
        order.revise(discount_percent=2)
        revised = offer_json.loads(order.publish().version.document).published.work[key]

        assert order.version.number == 2
        assert revised.outage_days == sent.outage_days
        assert "has passed. Mark finished work" in warned
        assert differences(order.version, alice) == ()
        assert order.accept().moves == {}


@pytest.mark.parametrize(("day", "is_warned"), [("2027-02-08", False), ("2027-04-12", True)])
def test_revision_warns_of_passed_work_that_stops_no_vm(team, alice, day, is_warned):
    order = Order(create_project(team=team, plan=memory_upgrade(), by=alice), alice).accept()

    with on(day):
        order.revise(discount_percent=2)
        remarks = order.get("plan-proposal-send").context["schedule_remarks"]

    assert any("has passed" in remark for remark in remarks) == is_warned


def test_revision_advises_removing_the_option_that_was_not_built(team, alice):
    order = Order(option_b(team, alice, migration(window=SATURDAYS)), alice).accept()
    *build, _ = (task for task in tasks(order) if task.kind != "move_vms")

    with on(build[-1].ends_on + 6 * WEEK):
        order.finish(*(task.key for task in build))
        order.revise(discount_percent=2)
        remarks = order.get("plan-proposal-send").context["schedule_remarks"]

    (remark,) = (text for text in remarks if "has passed" in text)
    assert remark.startswith("Option A")
    assert "Remove" in remark


def test_revision_counts_the_vmware_renewal_that_late_work_needs(team, alice):
    order = Order(single(team, alice, from_vmware()), alice)
    web, url = order.web, order.url("plan-proposal-costs")
    web.post(
        url,
        form_data(web.get(url)) | {"vmware_total": "41,000", "leave-out": "backup support power"},
    )
    *build, last = (task for task in tasks(order) if task.kind != "move_vms")
    enter(order.row, alice, "migration/vmware_ends_on", str(last.ends_on + WEEK))

    def vmware_cents():
        costs = offer_json.loads(order.version.document).migration.costs
        return [cost.amounts_cents for cost in costs if "VMware" in cost.item]

    order.accept()
    on_time = vmware_cents()
    with on(build[-1].ends_on + 16 * WEEK):
        order.finish(*(task.key for task in build))
        order.revise(discount_percent=2)
        order.publish()

    assert vmware_cents() > on_time


def test_revision_marks_finished_outages_as_done(team, alice):
    order = Order(single(team, alice, migration(window=SATURDAYS)), alice)
    order.revise(confirmed_waves=order.get("plan-proposal-send").context["waves_digest"])
    planned = tasks(order.accept())
    pilot = next(task for task in planned if task.kind == "move_vms")
    with on(pilot.ends_on + WEEK):
        order.finish(*(task.key for task in planned[: pilot.number]))
    with on(pilot.ends_on + WEEK + WEEK / 7):
        order.revise(discount_percent=2)
        work = offer_json.loads(order.publish().version.document).published.work["A"]

    done = [task.when.endswith("(done)") for task in work.tasks]
    assert done == [task.number <= pilot.number for task in planned]
    outages = [period for period in work.overview.periods if period.may_stop_vms]
    assert "(done)" in outages[0].when + outages[0].effect
    assert "(done)" not in outages[-1].when
    assert not work.is_provisional
