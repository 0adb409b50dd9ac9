"""Tests for the tasks that move VMs off volumes and retire those volumes."""

import re

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.change_plan.schedule.waits import planned_waits
from planner.engine.core.paths import change_part, with_value
from planner.engine.core.running.baseline import start_change
from planner.engine.designer.changes.planned_changes import add_node, replace_array
from planner.engine.documents.change_steps import task_steps
from tests.change_plan.invariants import assert_sound
from tests.change_plan.storage_changes import (
    nested_pool,
    on_array,
    without_disks,
    without_volumes,
)
from tests.documents.change_steps.changes import change

pytestmark = pytest.mark.slow


def without_vms(today):
    return with_value(today, "vms", ())


def with_one_diskless_row(today):
    return change_part(today, "vms/SQL", disks=(), more_volumes=())


def moves(plan):
    return [task for task in change_plan(plan).tasks if task.kind == "move_storage"]


def steps_by_action(plan, task):
    return {step.key.partition(":")[0]: step for step in task_steps(plan, task)}


def names(volumes):
    return [volume.name for volume in volumes]


@pytest.mark.parametrize(
    "forget", [without_volumes, without_disks, without_vms, with_one_diskless_row]
)
def test_vms_of_unknown_location_are_migrated_before_the_volumes_are_removed(forget):
    plan = replace_array(forget(on_array()))

    (task,) = moves(plan)
    steps = steps_by_action(plan, task)
    assert list(steps)[-3:] == ["move-vm-storage", "set-default-folders", "remove-volumes"]
    commands = " ".join(steps["move-vm-storage"].commands)
    assert re.findall(r"CSV\d+", commands) == ["CSV01", "CSV03", "CSV02", "CSV04"]
    assert task.downtime == "unknown"


def test_vms_of_unknown_location_leave_a_retired_file_server():
    plan = replace_array(without_disks(on_array(storage="SMB", witness="cloud")))

    step = steps_by_action(plan, moves(plan)[0])["move-vm-storage"]
    assert "$old = <path of VMStore01>" in "\n".join(step.commands)


def test_vms_of_unknown_location_stop_without_storage_live_migration():
    plan = replace_array(without_disks(on_array(windows_server="2008 R2", teaming=None)))

    (task,) = moves(plan)
    assert task.downtime == "all"
    assert not steps_by_action(plan, task)["move-vm-storage"].commands


def test_disks_without_a_volume_take_as_long_to_copy_as_any_others():
    (task,) = moves(replace_array(without_volumes(on_array())))

    assert task.minutes == moves(replace_array(on_array()))[0].minutes == 270
    assert task.is_duration_known


@pytest.mark.parametrize(
    "forget",
    [without_disks, without_vms, lambda today: with_value(today, "vms/*/disks/*/size_gib", None)],
)
def test_duration_of_a_move_is_unknown_without_the_disk_sizes(forget):
    tasks = change_plan(replace_array(forget(on_array()))).tasks

    assert [task.kind for task in tasks if not task.as_json()["duration_known"]] == ["move_storage"]


@pytest.mark.parametrize("forget", [lambda today: today, without_volumes])
def test_pool_volumes_are_replaced_one_at_a_time(forget):
    plan = add_node(forget(nested_pool()))

    tasks = moves(plan)
    assert [names(task.after.storage.volumes) for task in tasks] == [
        ["CSV02", "CSV03"],
        ["CSV03", "CSV04"],
    ]
    assert [task.minutes for task in tasks] == [150, 150]
    for task in tasks:
        actions = list(steps_by_action(plan, task))
        assert actions[:3] == ["check-pool-space", "create-csvs", "move-vm-storage"]
        assert actions[-2:] == ["remove-volumes", "delete-volumes"]
    assert_sound(plan)


def test_free_space_for_a_three_way_mirror_is_checked_on_each_node():
    plan = add_node(with_value(nested_pool(), "storage/volumes/*/size_gib", 2500))

    check = steps_by_action(plan, moves(plan)[0])["check-pool-space"]
    assert re.search(r"Each node has at least 2,500.GiB free", check.result)


@pytest.mark.parametrize(("size_gib", "downtime"), [(3400, "none"), (6500, "unknown")])
def test_pool_must_hold_one_new_volume_beside_the_old_ones(size_gib, downtime):
    today = change_part(nested_pool(), "storage/volumes/CSV01", size_gib=size_gib)
    today = change_part(today, "storage/volumes/CSV02", size_gib=6800 - size_gib)

    assert change_plan(add_node(today)).downtime == downtime


def test_only_the_first_task_that_needs_new_pool_space_waits_for_rebalancing():
    def waiting(plan):
        work = change_plan(plan)
        return [work.tasks[wait.task_number - 1].title for wait in planned_waits(work)]

    more_drives = change("pool_drives")
    size_gib = more_drives.storage.volumes[0].size_gib + 100
    extended = change_part(more_drives, "storage/volumes/CSV01", size_gib=size_gib)

    assert waiting(add_node(nested_pool())) == ["Move VM storage to CSV03"]
    assert waiting(extended) == ["Extend the volumes"]
    assert waiting(more_drives) == []


def test_configuration_store_is_confirmed_whenever_a_volume_for_vms_goes():
    def is_confirmed(plan):
        return "config-store" in [check.key for check in change_plan(plan).confirmations]

    assert is_confirmed(change("new_array"))
    assert is_confirmed(add_node(nested_pool()))
    assert is_confirmed(
        change_part(
            start_change(nested_pool()), "storage/volumes/CSV01", resiliency="two_way_mirror"
        )
    )
    assert not is_confirmed(change("more_space"))
    assert not is_confirmed(replace_array(on_array(windows_server="2012 R2", teaming=None)))


def test_smaller_size_is_never_applied_to_a_volume():
    size_gib = on_array().storage.volumes[0].size_gib - 1
    plan = change_part(start_change(on_array()), "storage/volumes/CSV01", size_gib=size_gib)

    assert [task.kind for task in change_plan(plan).tasks] == ["prepare", "manual", "validate"]


def test_volume_is_not_retired_while_a_disk_on_it_has_no_destination():
    today = without_volumes(on_array())
    today = with_value(today, "vms/*/disks/*/volume", "CSV01")
    plan = with_value(replace_array(today), "vms/*/disks/*/volume", None)

    assert names(moves(plan)[0].work.retired_volumes) == ["CSV02", "Validation"]


def test_witness_disk_that_holds_a_vm_stays_until_the_vm_has_moved():
    today = without_volumes(on_array())
    plan = replace_array(with_value(today, "vms/*/disks/*/volume", "Witness"))

    assert "Witness" in names(moves(plan)[0].work.retired_volumes)


def test_volume_sizes_need_confirming_only_if_disk_sizes_are_missing():
    def assumptions(today):
        return [check.key for check in change_plan(replace_array(today)).confirmations]

    assert "volume-sizes" in assumptions(without_disks(on_array()))
    assert "volume-sizes" not in assumptions(on_array())
