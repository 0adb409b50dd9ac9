"""Tests that a move to another array and a move to another cluster share one estimate."""

from dataclasses import replace

import pytest

from planner.engine.analysis.placement.model import vm_instances
from planner.engine.change_plan import change_plan
from planner.engine.change_plan.schedule.durations import unattended_minutes
from planner.engine.core.paths import change_part, with_value
from planner.engine.designer.changes.change_request import ChangeRequest, apply_request
from planner.engine.documents.build_progress import DONE, Attempt, step_progress
from planner.engine.documents.change_steps import task_steps
from planner.engine.schema import VmSource
from tests.change_plan.replacements import ANSWERS
from tests.change_plan.schedule.dated_work import batches_of, new_array
from tests.support.running import running_cluster

NOON = "2026-03-02T12:00:00"
MOSTLY_EMPTY = {"Data1": "5 TiB, 4 TiB free", "Data2": "5 TiB, 4 TiB free"}


def copy_hours(plan):
    return sum(unattended_minutes(task.work, task.after) for task in change_plan(plan).tasks) / 60


@pytest.mark.slow
@pytest.mark.parametrize(
    ("answers", "hours"),
    [
        ({}, 26.0),
        ({"nics": "4 x 25"}, 11.2),
        ({"volumes": MOSTLY_EMPTY}, 6.7),
        ({"rate": 2000}, 4.3),
    ],
    ids=["gigabit", "fast links", "used space", "measured rate"],
)
def test_same_data_takes_as_long_with_and_without_new_servers(answers, hours):
    assert copy_hours(new_array(**answers)) == pytest.approx(hours, abs=0.05)
    assert copy_hours(new_array("servers", **answers)) == pytest.approx(hours, abs=0.05)


@pytest.mark.parametrize("parts", [{"array"}, {"array", "servers"}])
@pytest.mark.parametrize(("kind", "hours"), [("dynamic", 6.5), ("fixed", 26.0)])
def test_imported_vm_copies_only_its_used_space_unless_its_disk_is_fixed(parts, kind, hours):
    today = running_cluster(**ANSWERS | {"vms": "App: 16 x 2/4/500", "nics": "4 x 1"})
    vms = tuple(replace(vm, source=VmSource(used_gib=125)) for vm in today.vms)
    today = with_value(replace(today, vms=vms), "vms/*/disks/*/kind", kind)

    plan = apply_request(today, ChangeRequest(frozenset(parts)))

    assert copy_hours(plan) == pytest.approx(hours, abs=0.05)


def test_storage_move_is_never_faster_than_its_link():
    tasks = change_plan(new_array()).tasks

    minutes = sum(task.minutes for task in tasks if task.kind == "move_storage")

    assert minutes * 60 > 16 * 500 * 2**30 * 8 / 10**9


def test_long_move_is_divided_and_retires_the_old_volumes_last():
    plan = new_array()

    batches = batches_of(plan)

    assert max(task.minutes for task in batches) <= 8 * 60
    assert not any(task.needs_window for task in batches)
    moved_vms = [move.vm for task in batches for move in task.work.moves]
    assert sorted(moved_vms) == sorted(vm_instances(plan))
    assert [task for task in batches if task.work.new_volumes] == batches[:1]
    assert [task for task in batches if task.work.retired_volumes] == batches[-1:]
    assert [task.work for task in batches_of(new_array(rate=2000))] == [
        task.work for task in batches
    ]


@pytest.mark.parametrize(
    ("path", "values"),
    [("vms/SQL", {"shares_disks": True}), ("vms/SQL/disks/Disk 1", {"format": "pass_through"})],
)
def test_vm_that_needs_downtime_moves_in_a_last_batch_of_its_own(path, values):
    vms = "App: 6 x 2/4/500, SQL: 1 x 2/4/100"
    today = running_cluster(**ANSWERS | {"vms": vms, "nics": "4 x 1"})
    today = change_part(today, path, **values)

    batches = batches_of(apply_request(today, ChangeRequest(frozenset({"array"}))))

    moved_vms = [move.vm for task in batches for move in task.work.moves]
    assert sorted(moved_vms) == sorted(vm_instances(today))
    assert [move.vm for move in batches[-1].work.moves] == ["SQL"]
    assert [task.needs_window for task in batches] == [False, False, True]


def test_progress_of_an_undivided_move_counts_for_its_batches():
    short_move = new_array(vms="App: 16 x 2/4/50")
    (whole,) = batches_of(short_move)
    plan = new_array()
    attempts = [
        Attempt(step.number, step.title, "", node, NOON, NOON, DONE, "", "", step.key)
        for step in task_steps(short_move, whole)
        for node in step.nodes or ("",)
    ]

    groups = step_progress(plan, attempts)

    done = [number for number, group in enumerate(groups, 1) if group.done == len(group.tasks)]
    assert len(done) > 1
    assert done == [task.number for task in batches_of(plan)]
