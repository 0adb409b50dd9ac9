"""A client who allows no work on running systems outside the maintenance window."""

import re
from dataclasses import replace
from datetime import UTC, date, datetime

import pytest

import clusterwright
from planner.engine.change_plan import change_plan, dated_tasks
from planner.engine.documents.proposal.languages import LANGUAGES
from planner.engine.documents.proposal.proposal import complete_offer
from planner.engine.offers.prices import total
from planner.engine.offers.schema import Offer
from planner.engine.schema import OwnTask, TaskEdit
from planner.engine.vmware.task_calendar import task_calendar
from tests.change_plan.own_work import with_work
from tests.change_plan.replacements import replacement
from tests.change_plan.schedule.dated_work import MARCH, SATURDAYS, memory_upgrade, migration

ONLY_SATURDAYS = replace(SATURDAYS, holds_all_work=True)


@pytest.mark.parametrize(
    ("window", "days"), [(SATURDAYS, [1, 13, 13, 15]), (ONLY_SATURDAYS, [6, 13, 13, 13])]
)
def test_harmless_tasks_take_a_window_only_on_request(window, days):
    change = dated_tasks(with_work(memory_upgrade(), window=window), MARCH)

    calendar = task_calendar(change, "plan", datetime(2027, 1, 1, tzinfo=UTC)).decode()

    assert [task.starts_on.day for task in change.tasks] == days
    assert [int(day) for day in re.findall(r"DTSTART\D+202703(\d\d)", calendar)] == days


@pytest.mark.parametrize(("window_of", "window_count"), [(None, 2), ("next", 1)])
def test_preparation_shares_the_next_window_only_on_request(window_of, window_count):
    edit = TaskEdit(name="prepare", window_of=window_of)

    change = change_plan(with_work(memory_upgrade(), window=ONLY_SATURDAYS, edits=(edit,)))

    assert len(change.timetable.periods) == len(change.timetable.windows) == window_count


def test_each_window_is_billed_once_at_the_weekend_rate():
    labeling = OwnTask(name="Label the cables", after="prepare", minutes=130, downtime="none")
    window = replace(ONLY_SATURDAYS, hours=12)
    plan = with_work(memory_upgrade(), window=window, additions=(labeling,))
    offer = Offer(prices=(), day_rate_cents=1000, after_hours_rate_cents=1600)

    offer = complete_offer(offer, {"A": plan}, date(2026, 12, 28), LANGUAGES["en"].texts)

    assert [phase.days.get("A", 0) for phase in offer.phases] == [0.5, 0, 1, 0.5]
    assert total(offer, "A") == 1.5 * 1600 + 0.5 * 1000


def test_new_cluster_is_still_built_during_business_hours():
    change = dated_tasks(migration(window=ONLY_SATURDAYS), MARCH)

    outside = {task.kind for task in change.tasks if task.window is None}

    assert outside == {"install_switches", "install_array", "build_cluster"}


def test_waves_of_running_vms_are_sized_for_the_window():
    answers = {"scenario": "hyper_v_migration", "nodes": 2, "vms": "App: 12 x 2/8/400"}
    plan = with_work(
        clusterwright.quick_start(answers), window=ONLY_SATURDAYS, copy_gb_per_hour=300
    )

    change = change_plan(plan)

    assert not change.stops_vms
    assert max(wave.minutes for wave in change.waves) <= 6 * 60


@pytest.mark.parametrize(("minutes", "fits"), [(360, True), (361, False)])
def test_task_that_cannot_be_rolled_back_may_fill_its_window(minutes, fits):
    edits = (TaskEdit(name="retire_cluster", minutes=minutes),)
    window = replace(ONLY_SATURDAYS, hours=6)

    change = change_plan(with_work(replacement("array"), window=window, edits=edits))

    assert change.timetable.period_of(change.tasks[-1].number).is_overfull is not fits
    assert len(change.timetable.warnings) == (0 if fits else 1)
    assert all("A window of 7" in warning for warning in change.timetable.warnings)
