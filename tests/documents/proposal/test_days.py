"""The same work costs the same days: attended time, with at least half a day for each visit."""

from dataclasses import replace
from datetime import date

import pytest

import clusterwright
from planner.engine.change_plan import change_plan
from planner.engine.documents.proposal.change_days import suggested_days
from planner.engine.documents.proposal.languages import LANGUAGES
from planner.engine.documents.proposal.proposal import complete_offer
from planner.engine.offers import offer_json
from planner.engine.offers.clusters import plan_of_clusters
from planner.engine.offers.phases import CHANGE_PHASES, MIGRATION
from planner.engine.offers.prices import total
from planner.engine.offers.schema import Offer, Option
from planner.engine.schema import MaintenanceWindow, OwnWork, TaskEdit
from planner.services.offers.quantities import with_change, with_option
from tests.change_plan.running_clusters import more_memory_despite
from tests.support.faults import NODE_DOWN

PREPARATION, _, IMPLEMENTATION, _ = CHANGE_PHASES
TODAY = date(2026, 12, 28)


def in_windows(day="saturday", starts="20:00", hours=2):
    """Return a change with two tasks that each fill a short window, and a validation."""
    window = MaintenanceWindow(days=(day,), starts=starts, hours=hours)
    return replace(more_memory_despite(), work=OwnWork(window=window))


@pytest.mark.parametrize(("hours", "days"), [(2, 1.5), (8, 1)])
def test_each_visit_costs_at_least_half_a_day(hours, days):
    assert suggested_days(IMPLEMENTATION, in_windows(hours=hours)) == days


def test_days_of_several_clusters_add_up():
    plan = plan_of_clusters({"Office": in_windows(hours=2), "Plant": in_windows(hours=8)})

    assert suggested_days(IMPLEMENTATION, plan) == 1.5 + 1


@pytest.mark.parametrize(("done_by", "days"), [(None, 1), ("The vendor", 0.5)])
def test_repair_is_billed_with_the_preparation_unless_others_do_it(done_by, days):
    edit = TaskEdit(name="repair.node_down", done_by=done_by)
    plan = replace(more_memory_despite(NODE_DOWN), work=OwnWork(edits=(edit,)))

    assert suggested_days(PREPARATION, plan) == days


@pytest.mark.parametrize(
    ("day", "starts", "rate", "cents"),
    [
        ("saturday", "10:00", None, 2500),
        ("saturday", "10:00", 1600, 3100),
        ("tuesday", "17:00", 1600, 3100),
        ("tuesday", "10:00", 1600, 2500),
    ],
)
def test_second_rate_applies_only_to_nights_and_weekends(day, starts, rate, cents):
    offer = Offer(prices=(), day_rate_cents=1000, after_hours_rate_cents=rate)

    offer = complete_offer(offer, {"A": in_windows(day, starts)}, TODAY, LANGUAGES["en"].texts)

    stored = offer_json.dumps(offer)
    assert total(offer_json.loads(stored), "A") == cents
    assert ("after_hours" in stored) == bool(rate)


@pytest.mark.parametrize(("first_day", "days"), [("2027-06-07", 0), ("2027-06-08", 0.5)])
def test_daytime_window_costs_the_second_rate_when_it_falls_on_a_weekend(first_day, days):
    window = MaintenanceWindow(
        days=("monday", "tuesday", "saturday"), starts="10:00", hours=2, first_day=first_day
    )
    plan = replace(more_memory_despite(), work=OwnWork(window=window))
    offer = Offer(prices=(), day_rate_cents=1000, after_hours_rate_cents=1600)

    offer = complete_offer(offer, {"A": plan}, TODAY, LANGUAGES["en"].texts)

    assert offer.phases[-2].after_hours_days == {"A": days}


@pytest.mark.parametrize(
    ("days", "entered", "cents"), [(4, None, 4600), (4, {"A": 0}, 4000), (0.5, None, 800)]
)
def test_entered_days_stay_and_limit_those_at_the_second_rate(days, entered, cents):
    phase = replace(IMPLEMENTATION, days={"A": days}, after_hours_days=entered)
    offer = Offer(prices=(), phases=(phase,), day_rate_cents=1000, after_hours_rate_cents=1600)

    offer = complete_offer(offer, {"A": in_windows()}, TODAY, LANGUAGES["en"].texts)

    assert total(offer, "A") == cents


@pytest.mark.slow
def test_waves_cost_the_same_in_a_replacement_and_a_migration_however_long_they_copy():
    days, minutes = [], []
    for size_gib in (150, 1200):
        answers = {"nodes": 2, "vms": f"16 x 2/8/{size_gib}"}
        running = {"scenario": "existing_cluster", "windows_server": "2019", "nics": "4 x 1"}
        today = clusterwright.quick_start(answers | running)
        replacement = clusterwright.changes(
            today, replace=["servers", "array"], windows_server="2025"
        ).plan
        migration = clusterwright.quick_start(answers | {"scenario": "hyper_v_migration"})
        for phase, plan in ((IMPLEMENTATION, replacement), (MIGRATION, migration)):
            tasks = change_plan(plan).tasks
            others = [task.key for task in tasks if task.kind != "move_vms"]
            edits = tuple(TaskEdit(name=key, done_by="The client") for key in others)
            days.append(suggested_days(phase, replace(plan, work=OwnWork(edits=edits))))
        minutes.append(change_plan(replacement).minutes)

    assert days == [1] * 4
    assert minutes[1] > 2 * minutes[0]


def test_days_at_the_second_rate_are_copied_to_a_new_option_only_with_the_days():
    phase = replace(IMPLEMENTATION, days={"A": 4}, after_hours_days={"A": 3})
    offer = Offer(options=(Option(key="A"),), phases=(phase,))

    (copied,) = with_option(offer, Option(key="B")).phases
    (calculated,) = with_change(offer, Option(key="B"), in_windows()).phases

    assert copied.after_hours_days == {"A": 3, "B": 3}
    assert calculated.after_hours_days == {"A": 3}
