"""A CSV on an array gets another format by moving its running VMs to a new LUN."""

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.core.running.baseline import with_baseline
from tests.change_plan.invariants import assert_sound
from tests.change_plan.second_opinion import objections
from tests.change_plan.storage_changes import two_csvs
from tests.documents.change_steps.reading import actions, steps_of, text_of


def moves(plan):
    return [task for task in change_plan(plan).tasks if task.kind == "move_storage"]


@pytest.mark.parametrize(
    "old_format", [{"file_system": "refs"}, {"partition_style": "mbr"}, {"allocation_unit_kib": 8}]
)
def test_luns_are_replaced_one_at_a_time_while_the_vms_run(old_format):
    plan = with_baseline(two_csvs(), two_csvs(**old_format))
    change = change_plan(plan)
    moved = [move.vm for task in moves(plan) for move in task.work.moves]

    assert [task.kind for task in change.tasks[1:-1]] == ["move_storage"] * 2
    assert len(moved) == len(set(moved)) == 16
    assert (change.downtime, objections(change)) == ("none", [])
    assert "lun-space:SAN01" in [check.key for check in change.confirmations]
    assert_sound(plan)


def test_steps_never_name_the_old_lun_for_formatting_and_delete_it_last():
    plan = with_baseline(two_csvs(), two_csvs(file_system="refs"))
    steps = steps_of(plan, "move_storage")
    formatting = steps[actions(steps).index("format-disks")]
    (old,) = moves(plan)[0].work.retired_volumes

    assert "-FileSystem NTFS" in text_of([formatting])
    assert f"LUN {old.lun_id}" not in repr(formatting.body)
    assert actions(steps)[:2] == ["rename-old-disks", "present-luns"]
    assert actions(steps)[-2:] == ["remove-volumes", "delete-lun"]


@pytest.mark.parametrize(
    ("free_gib", "size_gib", "downtimes"),
    [
        (2000, 2000, ["none", "none"]),
        (1999, 2000, ["unknown", "unknown"]),
        (2500, 2400, ["none", "unknown"]),
    ],
)
def test_each_new_lun_must_fit_beside_the_old_one(free_gib, size_gib, downtimes):
    today = two_csvs(free_gib, file_system="refs")

    plan = with_baseline(two_csvs(free_gib, size_gib=size_gib), today)

    assert [task.downtime for task in moves(plan)] == downtimes
