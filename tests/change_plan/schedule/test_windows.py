"""Grouping and dating tasks in the client's maintenance windows."""

import json
from dataclasses import replace
from datetime import date

import pytest

from planner.engine import plan_json
from planner.engine.change_plan import change_plan
from planner.engine.change_plan.schedule.waits import planned_trials
from planner.engine.designer.changes.planned_changes import upgrade_windows
from planner.engine.schema import OwnTask, TaskEdit
from tests.change_plan.own_work import with_work
from tests.change_plan.running_clusters import more_memory, sound
from tests.change_plan.schedule.dated_work import SUNDAYS

WEEKENDS = replace(SUNDAYS, days=("saturday", "sunday"))


def two_visits(first_minutes, second_minutes, window=SUNDAYS, **work):
    edits = (
        TaskEdit(name="visit_node.node-1", minutes=first_minutes),
        TaskEdit(name="visit_node.node-2", minutes=second_minutes),
    )
    return change_plan(with_work(more_memory(sound()), window=window, edits=edits, **work))


def days_in_march(change):
    return [task.window and task.window.day for task in change.tasks]


def test_a_quarter_of_each_window_stays_free():
    assert days_in_march(two_visits(90, 90)) == [None, 7, 7, None]
    assert days_in_march(two_visits(90, 91)) == [None, 7, 14, None]
    assert two_visits(90, 90).tasks[1].as_json()["window"] == "2027-03-07"


@pytest.mark.parametrize(
    ("minutes", "warning"),
    [(181, "A window of 5"), (241, "Task 2 will not fit"), (241, "a rollback, a window of 6")],
)
def test_long_task_is_flagged_and_never_split(minutes, warning):
    change = two_visits(minutes, 30)

    assert [period.minutes for period in change.timetable.windows] == [minutes, 30]
    assert [warning in each for each in change.timetable.warnings] == [True]


@pytest.mark.parametrize(
    ("minutes", "days"), [(15, [6, 6, 6]), (120, [6, None, 13]), (6 * 360, [6, None, 20])]
)
def test_harmless_task_joins_a_window_or_gets_its_business_days(minutes, days):
    own = OwnTask(name="Check", after="visit_node.node-1", minutes=minutes, downtime="none")

    assert days_in_march(two_visits(60, 60, WEEKENDS, additions=(own,)))[1:4] == days


def test_windows_without_an_earliest_date_are_numbered():
    change = two_visits(120, 120, replace(SUNDAYS, first_day=None))

    assert days_in_march(change) == [None] * 4
    assert change.timetable.windows[1].title == "Maintenance window 2"


def test_trial_keeps_its_business_days():
    plan = with_work(upgrade_windows(sound()), window=replace(SUNDAYS, hours=24))
    (trial,) = planned_trials(change_plan(plan))
    final = change_plan(plan).tasks[trial.task_number - 1]

    change = change_plan(with_work(plan, edits=(TaskEdit(name=final.key, downtime="all"),)))

    assert [period.day.day for period in change.timetable.windows] == [7, 14]
    assert change.find(final.key).window == date(2027, 3, 14)


@pytest.mark.parametrize(("nodes", "warning_count"), [(4, 0), (5, 1)])
def test_mixed_versions_for_more_than_four_weeks_get_a_warning(nodes, warning_count):
    plan = with_work(upgrade_windows(sound(nodes)), window=replace(SUNDAYS, hours=6))

    warnings = change_plan(plan).timetable.warnings

    assert ["mixed-OS" in warning for warning in warnings] == [True] * warning_count


@pytest.mark.parametrize(
    ("field", "value"), [("days", []), ("hours", 0), ("hours", 169), ("first_day", "9999-12-31")]
)
def test_file_with_an_impossible_window_is_refused_with_its_place(field, value):
    document = json.loads(plan_json.dumps(with_work(sound(), window=SUNDAYS)))
    document["work"]["window"][field] = value

    with pytest.raises(plan_json.InvalidPlanError, match=f"work.window.{field}"):
        plan_json.loads(json.dumps(document))
