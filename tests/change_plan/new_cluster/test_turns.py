"""Kept hosts and waves take turns, so that the VMs always fit and no rollback is cut short."""

import datetime
from dataclasses import replace
from functools import cache

import pytest

from planner import cli
from planner.engine import plan_json
from planner.engine.analysis.placement.model import PARTS_OF_A_GIB, node_rooms
from planner.engine.change_plan import ProjectDates, change_plan, dated_tasks
from planner.engine.change_plan.edits.editing import ForbiddenMoveError, move_task
from planner.engine.change_plan.new_cluster.wave_editing import WaveEditError, with_vms_moved
from planner.engine.change_plan.overview import change_overview
from planner.engine.change_plan.schedule.deadlines import missed_deadlines
from planner.engine.core.text.formatting import gib
from planner.engine.schema import OwnTask, OwnWork, TaskEdit, Vm, VmDisk, VmSource
from tests.support.kept_hosts import (
    HOST,
    one_kept_host,
    three_esxi_hosts,
    with_older_guests,
    with_whole_rollback_period,
)

DATES = ProjectDates(datetime.date(2040, 3, 5))
FULL = "40 x 2/16/50"  # These need two of the three ESXi hosts.
one_host = cache(one_kept_host)
esxi = cache(three_esxi_hosts)


def standalone(*differences, **answers):
    hosts = [HOST | {"name": f"HOST{index}"} | own for index, own in enumerate(differences, 1)]
    return one_kept_host(hosts=hosts, **answers)


def vm(name, memory_gib, host=None, size_gib=20, **values):
    disks = (VmDisk(name="System", size_gib=size_gib),)
    return Vm(name=name, memory_gib=memory_gib, disks=disks, source=VmSource(host=host), **values)


def kinds_from_build(plan):
    kinds = [task.kind for task in change_plan(plan).tasks]
    return kinds[kinds.index("build_cluster") + 1 :]


def reuses(change):
    return [task for task in change.tasks if task.kind == "add_node"]


def assumptions(plan):
    return {point.key for point in change_plan(plan).confirmations}


def moved(plan, key, *, is_earlier=True):
    return move_task(plan, change_plan(plan).find(key), is_earlier=is_earlier)


def test_single_host_joins_a_week_after_its_last_vm_has_left():
    plan = with_whole_rollback_period(with_older_guests(one_host()))
    change = dated_tasks(plan, DATES)
    (reuse,) = reuses(change)
    first_cluster = change.find("build_cluster").work.cluster

    assert kinds_from_build(plan)[-3:] == ["move_vms", "add_node", "validate"]
    assert (len(first_cluster.nodes), first_cluster.quorum.witness.type) == (1, "none")
    assert reuse.work.sets_witness
    assert 7 < (reuse.starts_on - change.waves[-1].starts_on).days <= 10
    assert change.point_of_no_return is reuse
    assert change.rollback_until == reuse.starts_on
    period = change.periods_without_failover[-1]
    assert (period.side, period.tasks, len(period.vms)) == ("cluster", (*change.waves, reuse), 12)


@pytest.mark.parametrize("is_on", [True, False])
def test_compatibility_mode_restarts_each_vm_before_the_pilot(is_on):
    settings = replace(one_host().live_migration, processor_compatibility=is_on)
    change = change_plan(replace(with_older_guests(one_host()), live_migration=settings))
    task = change.tasks[change.waves[0].number - 2]
    assert (len(task.stopped_vms), task.downtime_minutes) == ((12, 5) if is_on else (0, 0))
    assert bool(change.processor_caveat) != is_on


def test_second_esxi_host_joins_before_the_pilot_if_one_can_run_all_vms():
    change = change_plan(esxi())
    assert kinds_from_build(esxi())[:3] == ["add_node", "validate", "move_vms"]
    assert [period.side for period in change.periods_without_failover] == ["existing"]
    assert [task.work.rollback_days for task in reuses(change)] == [0, 7]
    assert {"vm-locations", "vcenter-memory"} <= assumptions(esxi())


def test_two_new_servers_keep_failover_and_let_rollback_periods_overlap():
    change = dated_tasks(esxi(vms=FULL, nodes=5), DATES)
    _, second, third = reuses(change)

    assert not change.periods_without_failover
    assert change.point_of_no_return is second
    assert [change.rollback_end(change.waves[index]) for index in (0, -1)] == [second, third]
    assert all((change.rollback_deadline(wave) - wave.starts_on).days > 7 for wave in change.waves)
    assert (second.starts_on - change.waves[-1].starts_on).days <= 7


def test_vmware_is_needed_until_the_last_host_is_rebuilt():
    plan = replace(esxi(), migration=replace(esxi().migration, vmware_ends_on="2040-03-06"))
    change = dated_tasks(plan, DATES)
    assert missed_deadlines(plan, change)[0].needed_until == reuses(change)[-1].ends_on


def test_vcenter_outlasts_the_waves_and_only_it_is_deleted():
    vms = (vm("vCenter", 21, "ESX1"), vm("Veeam", 16, "ESX2"), vm("DNSX01", 4), vm("ERP", 32))
    change = change_plan(replace(esxi(), vms=vms))
    assert "Veeam" in change.vm_moves[-1].vms
    assert change.waves[-1].sides.existing.vms == change.last_host_task.retired_vms == ("vCenter",)
    assert "vCenter" not in change.stopped_vms


def test_standalone_waves_empty_the_kept_host_first():
    vms = [vm(f"VM{index}", 8, f"HOST{index % 2 + 1}") for index in range(8)]
    plan = replace(standalone({"becomes_node": False}, {}), vms=tuple(vms))
    change = change_plan(plan)
    (reuse,) = reuses(change)

    assert sorted(reuse.sides.cluster.vms) == ["VM1", "VM3", "VM5", "VM7"]
    assert change.rollback_end(change.waves[-1]).work.hosts == ("HOST1",)
    assert "vm-locations" not in assumptions(plan)


@pytest.mark.parametrize(
    ("in_domain", "downtime"), [(True, "none"), (False, "some"), (None, "unknown")]
)
def test_move_between_standalone_hosts_takes_time_and_may_stop_vms(in_domain, downtime):
    task = change_plan(standalone({}, {"in_domain": in_domain})).find("empty_host.host-1")
    assert (task.downtime, task.needs_window) == (downtime, downtime == "some")
    assert task.minutes - task.attended_minutes >= 150
    assert task.needs_delivery


def test_host_whose_vms_can_keep_running_is_emptied_first():
    assert change_plan(standalone({"windows_server": "2022"}, {})).find("empty_host.host-2")


def test_large_vms_go_ahead_if_small_ones_would_block_them():
    large = [vm(f"Big{letter}", 200, size_gib=900) for letter in "AB"]
    plan = replace(esxi(), vms=(*large, *(vm(f"VM{index}", 20) for index in range(10))))
    assert not change_plan(plan).is_blocked


def test_ordered_memory_does_not_count_on_an_existing_host():
    nodes = tuple(replace(node, owned_memory_gib=64) for node in esxi().nodes)
    assert "No host can be emptied" in change_plan(replace(esxi(), nodes=nodes)).obstacles[0]


def test_unknown_memory_is_asked_for():
    plan = replace(standalone({"server": "2 x Xeon Silver 4310"}), vms=(vm("ERP", None),))
    (question,) = change_plan(plan).obstacles
    assert "memory of HOST1" in question
    assert "memory of ERP" in question


@pytest.mark.slow
@pytest.mark.parametrize(
    ("remedy", "answers"),
    [
        (f"add 1 new server with {gib(384)}", {"nodes": 4}),
        (f"to {gib(768)} of memory beforehand", {"server": "2 x Xeon Silver 4314, 768 GB"}),
        ("shut down 4 VMs", {"vms": "42 x 2/16/50"}),
    ],
)
def test_remedy_for_full_hosts_works(remedy, answers):
    assert remedy in change_plan(esxi(vms="46 x 2/16/50")).obstacles[0]
    assert change_plan(esxi(**{"vms": "46 x 2/16/50"} | answers)).tasks


def test_remedy_for_a_small_new_server_works():
    (obstacle,) = change_plan(one_host(server="2 x Xeon Silver 4510, 64 GB")).obstacles
    assert f"plan {gib(192)} of memory for HV01" in obstacle
    assert change_plan(one_host(server="2 x Xeon Silver 4510, 192 GB")).tasks


@pytest.mark.slow
@pytest.mark.parametrize(
    ("key", "reason"),
    [
        ("add_node.host-3", "ESX3 would be erased while it still runs"),
        ("move_vms.wave-4", "HV01 would lack the memory"),
        ("move_vms.wave-2", "pilot"),
        ("build_cluster", "The build erases that host"),
        ("validate", "a node has joined"),
    ],
)
def test_unsafe_order_is_refused(key, reason):
    with pytest.raises(ForbiddenMoveError, match=reason):
        moved(esxi(vms=FULL), key)


def test_pilot_can_overtake_the_second_node_and_its_tests():
    plan = moved(esxi(), "move_vms.pilot")
    assert kinds_from_build(plan)[:3] == ["move_vms", "add_node", "validate"]
    assert len(change_plan(plan).periods_without_failover) == 2
    assert moved(plan, "move_vms.pilot", is_earlier=False) == esxi()


def test_vms_change_waves_only_while_both_sides_hold_them():
    plan = esxi(vms=FULL)
    pilot, second, *_, last = change_plan(plan).vm_moves
    assert kinds_from_build(with_vms_moved(plan, {second.vms[0]: pilot.name})) == kinds_from_build(
        plan
    )
    with pytest.raises(WaveEditError, match="cannot be emptied"):
        with_vms_moved(plan, dict.fromkeys(last.vms, second.name))


def test_own_task_has_its_sides_and_the_full_validation_can_be_left_out():
    work = OwnWork(
        additions=(OwnTask(name="Label the rack", after="add_node.host-1"),),
        edits=(TaskEdit(name="full_validation", omitted_because="No outage is possible."),),
    )
    *_, own, tests = change_plan(replace(one_host(), work=work)).tasks
    assert (own.sides.cluster.names, tests.kind) == (("HV01", "HV02"), "validate")


def test_changes_lists_the_hosts_failover_and_rollback(tmp_path, capsys):
    result = change_overview(esxi(), DATES).as_json()
    kept = result["kept_hosts"]
    last_host = result["tasks"][kept["no_return_task"] - 1]
    assert last_host["host"] == {"name": "ESX3", "node": "HV03", "moves": []}
    assert {rollback["until"] for rollback in kept["rollbacks"]} == {last_host["starts_on"]}

    file = tmp_path / "plan.json"
    file.write_text(plan_json.dumps(esxi()))
    assert cli.main(["changes", str(file)]) == 0
    text, change = capsys.readouterr().out, change_plan(esxi())
    assert "Existing hosts: ESX3 (20 VMs)" in text
    assert change.periods_without_failover[0].statement in text
    assert change.no_return_statement in text


def test_arriving_vms_go_to_the_emptiest_node():
    last_wave = change_plan(standalone({}, {}, nodes=3, vms="8 x 2/8/100")).waves[-1]
    assert [len(node.vms) for node in last_wave.sides.cluster.servers] == [4, 4]


def test_failover_tests_need_a_window_once_the_cluster_runs_vms():
    assert change_plan(one_host()).find("validate").needs_window
    assert not change_plan(esxi()).find("validate").needs_window


@pytest.mark.parametrize(("in_domain", "downtime"), [(False, "some"), (None, "unknown")])
def test_wave_follows_the_host_that_its_vm_has_moved_to(in_domain, downtime):
    vms = (vm("Small", 4, "HOST1"), vm("Large", 8, "HOST2", size_gib=500))
    pilot = change_plan(replace(standalone({}, {"in_domain": in_domain}), vms=vms)).waves[0]
    assert (pilot.work.vms, pilot.downtime) == (("Small",), downtime)


def test_each_node_that_joins_running_vms_is_tested_in_a_window():
    change = dated_tasks(esxi(), DATES)
    early, late = (change.tasks[reuse.number] for reuse in reuses(change))

    assert (early.key, early.needs_window) == ("validate", False)
    assert (late.key, late.needs_window) == ("validate.host-3", True)
    assert not any(reuse.needs_window for reuse in reuses(change))
    assert (reuses(change)[-1].minutes, late.minutes) == (300, 210)


@pytest.mark.parametrize(("spare_gib", "is_refused"), [(3, True), (4, False)])
def test_temporary_domain_controller_needs_memory_on_the_first_node(spare_gib, is_refused):
    plan = standalone({"in_domain": False}, domain_controllers="inside")
    room_gib = node_rooms(plan)[0].memory // PARTS_OF_A_GIB
    vms = (vm("DC01", 8, roles=("domain_controller",)), vm("App", room_gib - 8 - spare_gib))

    change = change_plan(replace(plan, vms=vms))

    assert change.is_blocked == is_refused
    assert all("temporary domain controller" in obstacle for obstacle in change.obstacles)
