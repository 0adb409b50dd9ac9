"""A step that a release adds does not reopen work that was finished before it."""

from functools import cache

import pytest
from django.utils import timezone

from clusterwright import quick_start
from planner.engine.change_plan import change_plan
from planner.engine.documents.build_progress import build_state, step_progress
from planner.models import StepRecord
from planner.services.build.build_records import attempts, mark_tasks_complete
from planner.services.build.done_tasks import done_tasks
from planner.services.plans.saving import create_plan
from tests.support.kept_hosts import three_esxi_hosts

pytestmark = pytest.mark.everyday

RELEASING = ("retire-vcenter", "detach-datastores", "unmap-datastores")
SINCE_1_4 = (*RELEASING, "rehearse-instant-recovery", "review-source-vms", "migrate")


@cache
def migration():
    return quick_start({"scenario": "vmware_migration", "vms": "6 x 2/8/100"})


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=migration(), by=alice)


def steps_without(*actions, plan=None):
    tasks = (task for group in step_progress(plan or migration(), ()) for task in group.tasks)
    return [
        (task, place) for task in tasks if task.step.action not in actions for place in task.places
    ]


def tick_in_an_earlier_version(row, steps):
    times = dict.fromkeys(("added_at", "started_at", "ended_at"), timezone.now())
    StepRecord.objects.bulk_create(
        StepRecord(plan=row, plan_version=1, key=task.key, node=place, result="done", **times)
        for task, place in steps
    )


def state_of(row):
    return build_state(step_progress(row.document, attempts(row)))


def is_retired(row):
    return "retire_cluster" in done_tasks(row, row.document, change_plan(row.document))


@pytest.mark.parametrize("added", [RELEASING, SINCE_1_4])
def test_finished_project_stays_finished(row, added):
    tick_in_an_earlier_version(row, steps_without(*added))

    state = state_of(row)

    assert (state.next, state.done) == (None, state.total)
    assert is_retired(row)


def test_finished_task_stays_finished_in_an_open_project(row):
    tick_in_an_earlier_version(row, steps_without(*RELEASING, "hand-over"))

    assert is_retired(row)
    assert state_of(row).next.key == "hand-over"


def test_open_task_gets_the_added_steps(row):
    tick_in_an_earlier_version(row, steps_without(*RELEASING, "decommission-platform"))

    assert state_of(row).next.key == RELEASING[0]


def test_step_that_was_left_out_in_this_version_stays_open(row, alice):
    mark_tasks_complete(row=row, done=steps_without(*RELEASING), by=alice)

    assert state_of(row).next.key == RELEASING[0]
    assert not is_retired(row)


def test_finished_project_with_kept_hosts_stays_finished(team, alice):
    plan = three_esxi_hosts()
    row = create_plan(team=team, plan=plan, by=alice)
    tick_in_an_earlier_version(row, steps_without("rehearse-instant-recovery", plan=plan))

    assert state_of(row).next is None


def test_finished_project_with_a_second_method_stays_finished(team, alice):
    vms = "App: 6 x 2/8/100; VEEAM01: 1 x 4/16/200"
    plan = quick_start({"scenario": "vmware_migration", "vms": vms})
    row = create_plan(team=team, plan=plan, by=alice)
    steps = steps_without(*SINCE_1_4, "convert-vms-with-starwind", plan=plan)
    assert len(steps) < len(steps_without(*SINCE_1_4, plan=plan))

    tick_in_an_earlier_version(row, steps)

    assert state_of(row).next is None
