"""Random edits of the tasks, followed by a random change of the design."""

from contextlib import suppress
from dataclasses import replace

import pytest

from planner.engine import plan_json
from planner.engine.analysis.spare_lun import ONLY_SPARE_LUN
from planner.engine.change_plan import change_plan
from planner.engine.change_plan.edits.editing import (
    ForbiddenMoveError,
    move_task,
    with_edit,
    with_own_task,
)
from planner.engine.change_plan.edits.unused_edits import stray_edits, stray_tasks
from planner.engine.core.dates.maintenance_window import WEEKDAYS
from planner.engine.core.running.baseline import without_baseline, without_own_work
from planner.engine.core.running.device_ids import with_keys_updated
from planner.engine.designer.questions.question import AnswersError
from planner.engine.documents.work import work_stages
from planner.engine.schema import MaintenanceWindow, OwnTask, TaskEdit
from tests.change_plan.invariants import hardware
from tests.change_plan.own_work import with_work
from tests.change_plan.random_changes import random_change, random_edit
from tests.change_plan.second_opinion import objections
from tests.support.clusters import for_any_cluster, seeded

pytestmark = pytest.mark.slow

DOWNTIMES = ("none", "some", "all")


def change_with_tasks(random):
    while True:
        plan, _ = random_change(random.randrange(10_000))
        if len(change_plan(plan).tasks) > 3:
            return plan


def with_random_work(plan, random):
    work, tasks = plan.work, change_plan(plan).tasks
    for number, task in enumerate(random.sample(tasks, 3)):
        values = {"minutes": random.randint(1, 400), "downtime": random.choice(DOWNTIMES)}
        work = with_edit(work, TaskEdit(name=task.key, note=f"Note {number}", **values))
        after = random.choice(tasks).key
        work = with_own_task(work, OwnTask(name=f"Own {number}", after=after, **values))
    for test in tasks[-1].optional_tests:
        work = with_edit(work, TaskEdit(name=test.key, omitted_because=f"No {test.name}"))
    days = tuple(random.sample(WEEKDAYS, 2))
    window = MaintenanceWindow(days=days, starts="20:00", hours=8, first_day="2027-03-01")
    plan = replace(plan, work=replace(work, window=window))
    for _ in range(8):
        plan = with_random_move(plan, random)
    return plan


def with_random_move(plan, random):
    task = random.choice(change_plan(plan).tasks)
    with suppress(ForbiddenMoveError):
        plan = move_task(plan, task, is_earlier=True)
        assert change_plan(plan).find(task.key).number == task.number - 1
    return plan


def with_other_design(plan, random):
    while True:
        with suppress(AnswersError):
            return with_keys_updated(plan, random_edit(plan, random)[0])


def written_texts(edits, additions):
    edits = [edit for edit in edits if edit != ONLY_SPARE_LUN]  # a default, which nobody wrote
    return {edit.note or edit.omitted_because for edit in edits} | {own.name for own in additions}


def shown_texts(plan):
    change = change_plan(plan)
    return {
        *(task.title if task.is_own else task.note for task in change.tasks),
        *(test.reason for test in change.omissions),
        *written_texts(stray_edits(change, plan.work), stray_tasks(change, plan.work)),
    }


def assert_leads_to_plan(plan):
    change = change_plan(plan)
    tasks, suggested = change.tasks, change_plan(without_own_work(plan)).tasks
    assert len({task.key for task in tasks}) == len(tasks)
    assert {task.key for task in suggested} <= {each.key for each in (*tasks, *change.omissions)}
    assert [task.before for task in tasks] == [plan.baseline, *(task.after for task in tasks[:-1])]
    assert tasks[-1].after == without_baseline(plan)
    if not change.new_cluster:
        assert hardware(change.find("validate").before) == hardware(plan)
    days = [task.window for task in change.window_tasks]
    assert days == sorted(days)
    assert {WEEKDAYS[day.weekday()] for day in days} <= set(plan.work.window.days)


def assert_hides_no_outage(plan):
    simulated = change_plan(with_work(plan, edits=(), additions=()))
    assert objections(simulated) == []
    for task in change_plan(plan).calculated_tasks:
        calculated = simulated.find(task.key)
        assert set(task.stopped_vms) >= set(calculated.stopped_vms)
        if calculated.downtime != "unknown":
            assert DOWNTIMES.index(task.downtime) >= DOWNTIMES.index(calculated.downtime)
        elif task.downtime != "unknown":
            assert task.is_estimate
            assert task.downtime != "none" or not calculated.stopped_vms


@for_any_cluster(150, everyday=1, sample=3)
def test_edits_survive_a_change_of_the_design_and_hide_nothing(seed):
    random = seeded(f"own work {seed}")
    edited = with_random_work(change_with_tasks(random), random)
    texts = written_texts(edited.work.edits, edited.work.additions)

    for plan in (edited, with_other_design(edited, random)):
        work = plan_json.loads(plan_json.dumps(plan)).work
        assert written_texts(work.edits, work.additions) == texts
        assert change_plan(plan).is_blocked or texts <= shown_texts(plan)
        if change_plan(plan).tasks:
            assert_leads_to_plan(plan)
            assert_hides_no_outage(plan)
            steps = {step.title for stage in work_stages(plan) for step in stage.steps}
            assert {own.name for own in work.additions} <= steps
