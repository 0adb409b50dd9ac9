"""Tests the tasks that replace a cluster with a new one beside it."""

from dataclasses import replace
from functools import cache

import pytest

import clusterwright
from planner.engine.analysis.placement.model import vm_instances
from planner.engine.change_plan import change_plan
from planner.engine.change_plan.edits.editing import ForbiddenMoveError, move_task
from planner.engine.change_plan.effects.states import edited
from planner.engine.change_plan.new_cluster.states import clusters_after
from planner.engine.change_plan.new_cluster.volumes import ReusedVolumes
from planner.engine.change_plan.new_cluster.waves import migration_waves
from planner.engine.change_plan.schedule.waits import planned_trials
from planner.engine.core.paths import with_value
from planner.engine.core.workload.vms import total_load
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.offers.bill_of_materials import bill_of_materials
from planner.engine.schema import MaintenanceWindow, OwnWork
from tests.change_plan.new_cluster.moves import (
    MODEL,
    VMS,
    checked,
    in_both,
    in_today,
    old_cluster,
    replaced,
    with_new_array,
)
from tests.change_plan.second_opinion import objections


@cache
def on_kept_array(free_gib, file_system="ntfs"):
    today = with_value(old_cluster(), "storage/arrays/*/free_gib", free_gib)
    for name in ("CSV01", "CSV02"):
        today = edited(today, {("storage", "volumes", name, "file_system"): file_system})
    return replaced(today)


def test_tasks_lead_from_the_equipment_to_the_retirement():
    change = checked(replaced(old_cluster(), "array", "switches"))
    retirement = change.tasks[-1].work

    assert [task.kind for task in change.tasks] == [
        *("prepare", "install_switches", "install_array", "build_cluster"),
        *("move_vms", "move_vms", "move_vms", "retire_cluster"),
    ]
    assert (change.downtime, change.window_tasks) == ("none", ())
    assert [(trial.task_number, trial.business_days) for trial in planned_trials(change)] == [
        (6, 1),
        (8, 10),
    ]
    assert (len(retirement.nodes), len(retirement.arrays), len(retirement.switches)) == (2, 1, 2)


def test_each_vm_runs_on_one_of_the_clusters():
    change = checked(with_new_array())

    loads = [
        tuple(cluster and total_load(cluster).vms for cluster in clusters_after(change, task))
        for task in change.tasks
    ]

    assert loads == [(27, None), (27, None), (27, 0), (26, 1), (13, 14), (0, 27), (None, 27)]


def test_kept_switches_and_old_cables_stay_as_they_are():
    *tasks, retirement = checked(with_new_array()).tasks

    for task in tasks:
        assert task.after.switches == old_cluster().switches
        assert task.after.storage.arrays == old_cluster().storage.arrays
    assert retirement.work.switches == ()


def test_new_array_adds_its_installation_and_the_erasure_of_the_old_one():
    assert checked(with_new_array()).minutes - checked(on_kept_array(7000)).minutes == 240 + 60


@pytest.mark.parametrize("version", ["2012r2", "2016"])
def test_domain_controllers_follow_the_pilot_in_different_waves(version):
    waves = checked(with_new_array(version)).waves

    counts = [sum(vm.startswith("Logon") for vm in wave.work.vms) for wave in waves]

    assert counts[:3] == [0, 1, 1]


def test_vm_with_a_host_device_stops_alone():
    today = edited(old_cluster(), {("vms", "Files", "local_device"): "USB dongle"})

    change = checked(replaced(today, "array"))

    assert (change.downtime, change.stopped_vms) == ("some", ("Files",))
    assert [task.work.vms for task in change.window_tasks] == [("Files",)]


@pytest.mark.parametrize(
    ("old", "new", "downtime", "is_assumed"),
    [
        ("Xeon Silver 4214", "Xeon Gold 6526Y", "none", False),
        ("Xeon Gold 6526Y", "Xeon Silver 4214", "all", False),
        ("Xeon Silver 4214", None, "none", True),
        (None, None, "none", True),
        (None, "Xeon Gold 6526Y", "unknown", True),
    ],
)
def test_processors_decide_whether_the_vms_keep_running(old, new, downtime, is_assumed):
    plan = with_value(in_today(with_new_array(), MODEL, old), MODEL, new)
    change = checked(plan)

    assert change.downtime == downtime
    assert ("processors" in [check.key for check in change.confirmations]) is is_assumed
    assert any("no older" in line.remark for line in bill_of_materials(plan)) is is_assumed


@pytest.mark.parametrize("hours", [3, 5, 12])
def test_waves_that_stop_vms_leave_a_quarter_of_the_window_free(hours):
    window = MaintenanceWindow(days=("sunday",), starts="08:00", hours=hours)

    change = checked(replace(with_new_array("2012r2"), work=OwnWork(window=window)))

    assert (change.downtime, len(change.stopped_vms)) == ("all", 27)
    assert 30 * hours <= max(wave.minutes for wave in change.waves) <= 45 * hours


def test_hundreds_of_vms_that_each_exceed_the_window_do_not_get_a_wave_each():
    plan = in_both(with_new_array("2012r2"), "vms/*/count", 200)
    plan = replace(plan, work=OwnWork(copy_gb_per_hour=1))

    waves = migration_waves(plan.baseline, plan, ReusedVolumes())

    assert len(waves) < 25
    assert sorted(name for wave in waves for name in wave.vms) == sorted(vm_instances(plan))


@pytest.mark.parametrize(("gbps", "rate"), [(1, 330), (10, 770), (None, 330)])
def test_copy_rate_follows_the_old_links(gbps, rate):
    plan = in_today(with_new_array(), "nodes/*/nics/*/speed_gbps", gbps)

    assert {wave.work.gb_per_hour for wave in change_plan(plan).waves} == {rate}


def test_measured_rate_changes_durations_but_keeps_the_live_waves():
    estimated = checked(with_new_array()).waves
    measured = checked(replace(with_new_array(), work=OwnWork(copy_gb_per_hour=50))).waves

    assert [(wave.key, wave.work.vms) for wave in measured] == [
        (wave.key, wave.work.vms) for wave in estimated
    ]
    assert measured[0].minutes == 180  # 107 GB take 129 minutes, and the checks another 35.


def test_only_the_used_space_is_copied():
    plan = with_new_array()
    for name in ("CSV01", "CSV02"):
        plan = edited(plan, {("baseline", "storage", "volumes", name, "used_gib"): 400})

    assert sum(wave.work.data_gib for wave in change_plan(plan).waves) == pytest.approx(800)


def test_waves_can_trade_places_after_the_pilot():
    plan = with_new_array()
    pilot, second, third = checked(plan).waves

    moved = checked(move_task(plan, third, is_earlier=True))

    assert [wave.work for wave in moved.waves] == [pilot.work, third.work, second.work]
    with pytest.raises(ForbiddenMoveError, match="The pilot"):
        move_task(plan, second, is_earlier=True)


def test_kept_array_with_room_needs_no_downtime():
    change = checked(on_kept_array(7000))

    assert (change.downtime, change.shortfalls) == ("none", ())
    assert change.tasks[-1].work.volumes == old_cluster().storage.volumes


def test_full_array_hands_over_one_volume_at_a_time():
    change = checked(on_kept_array(100))
    waves = [task.as_json()["wave"] for task in change.waves]
    created_or_deleted = (
        *change.tasks[1].work.cluster.storage.volumes,
        *change.tasks[-1].work.volumes,
    )

    assert sorted(wave["handed_over_volumes"] for wave in waves) == [["CSV01"], ["CSV02"]]
    assert [wave["copied_gib"] for wave in waves] == [0, 0]
    assert (len(change.stopped_vms), change.shortfalls) == (27, ())
    assert {volume.name for volume in created_or_deleted}.isdisjoint({"CSV01", "CSV02"})


def test_temporary_volume_is_not_offered_as_a_way_to_save_space():
    (shortfall,) = change_plan(on_kept_array(50)).shortfalls

    assert "expanded or replaced" in shortfall


def test_volumes_that_a_vm_may_span_are_handed_over_together():
    plan = edited(on_kept_array(50), {("baseline", "vms", "Files", "disks"): ()})

    (wave,) = change_plan(plan).waves

    assert (len(wave.work.volumes), wave.downtime) == (2, "all")


def test_refs_on_a_full_array_needs_space_which_an_expansion_provides():
    plan = on_kept_array(50, "refs")
    usable = "storage/arrays/*/usable_gib"
    as_it_is = change_plan(with_value(plan, usable, old_cluster().storage.arrays[0].usable_gib))
    expanded = checked(with_value(plan, usable, 30_000))

    assert as_it_is.shortfalls
    assert not any(wave.work.volumes for wave in as_it_is.waves)
    assert (expanded.shortfalls, expanded.downtime) == ((), "none")
    assert [task.kind for task in expanded.tasks[1:3]] == ["expand_array", "build_cluster"]


def test_mirror_needs_no_space_for_the_volumes_that_are_handed_over():
    today = change_answers(old_cluster(), answers_of(old_cluster()).given(rooms=("A", "B")))

    change = checked(replaced(with_value(today, "storage/arrays/*/free_gib", 100)))

    assert today.storage.arrays[0].replicates_to
    assert all(wave.work.volumes for wave in change.waves)
    assert change.shortfalls == ()


def test_export_between_domains_halves_the_estimated_rate():
    plan = in_today(with_new_array(), "directory/domain", "former.example")

    assert {(wave.work.cause, wave.work.gb_per_hour) for wave in checked(plan).waves} == {
        ("domain", 385)
    }


def test_planned_domain_controller_comes_before_the_build():
    plan = in_today(with_new_array(), "directory/domain_controllers_outside_cluster", False)

    assert checked(plan).tasks[1].kind == "add_domain_controller"


def test_kept_shares_need_neither_copying_nor_downtime():
    today = old_cluster(storage="SMB, 12 TB", storage_cabling=None)

    change = checked(replaced(with_value(today, "storage/arrays/*/free_gib", 50)))

    assert {(wave.work.keeps_files, wave.work.data_gib) for wave in change.waves} == {(True, 0)}
    assert (change.downtime, change.shortfalls) == ("none", ())


@pytest.mark.parametrize(
    ("field", "value", "downtime"),
    [
        ("storage/mpio/enabled", True, "none"),
        ("storage/mpio/enabled", False, "all"),
        ("storage/arrays/*/ports/*/address", "192.168.14.250", "unknown"),
    ],
)
def test_kept_array_moves_to_new_switches_in_a_window(field, value, downtime):
    change = change_plan(in_today(replaced(old_cluster(), "switches"), field, value))

    assert {(task.kind, task.downtime) for task in change.window_tasks} == {
        ("cable_array", downtime)
    }
    assert change.temporary_vlans
    assert [len({new.switch for _, _, new in task.work.ports}) for task in change.window_tasks] == [
        1,
        1,
    ]
    assert objections(change) == []


def test_cluster_without_a_vm_list_has_one_wave_of_unknown_downtime():
    (wave,) = change_plan(in_both(with_new_array(), "vms", ())).waves

    assert (wave.downtime, wave.is_duration_known) == ("unknown", False)


def test_standalone_hosts_get_waves_too():
    waves = change_plan(
        clusterwright.quick_start({"scenario": "hyper_v_migration", "vms": VMS})
    ).vm_moves

    assert [(wave.is_pilot, len(wave.vms)) for wave in waves] == [
        (True, 1),
        (False, 13),
        (False, 13),
    ]


def faults_with(change, task, **values):
    tasks = [replace(task, **values) if other is task else other for other in change.tasks]
    return {kind for _, (kind, _) in objections(replace(change, tasks=tuple(tasks)))}


@pytest.mark.parametrize("make_plan", [lambda: with_new_array("2012r2"), lambda: on_kept_array(50)])
def test_checker_objects_to_a_hidden_shutdown(make_plan):
    change = checked(make_plan())

    assert faults_with(change, change.waves[0], downtime="none", stopped_vms=()) == {"shutdown"}


def test_checker_objects_to_other_faults_of_a_move():
    change = checked(with_new_array())
    *_, building, pilot, wave, _, retirement = change.tasks
    uncabled = with_value(retirement.after, "storage/arrays/*/ports/*/switch", None)
    on_old_luns = replace(building.work, cluster=building.before)

    assert "needless shutdown" in faults_with(
        change, wave, downtime="some", stopped_vms=wave.work.vms
    )
    assert "wrong VMs" in faults_with(change, wave, work=pilot.work)
    assert "left behind" in faults_with(change, retirement, before=wave.after)
    assert "storage" in faults_with(change, retirement, after=uncabled)
    assert "shared LUN" in faults_with(change, building, work=on_old_luns)
