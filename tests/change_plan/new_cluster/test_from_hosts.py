"""The tasks and methods of a migration from VMware or from standalone hosts."""

from dataclasses import replace

import pytest

import clusterwright
from planner.engine.change_plan import change_plan
from planner.engine.change_plan.guesses import open_guesses
from planner.engine.core.paths import map_parts
from planner.engine.offers.clusters import plan_of_clusters
from planner.engine.schema import OldHost, Processor, VmDisk
from tests.change_plan.migrations import (
    XEON,
    migration,
    servers,
    vm,
    warnings,
    wave_with,
    waves,
    with_work,
)

HOST = OldHost(name="OLD1", windows_server="2022", processor=Processor(model=XEON), in_domain=True)


def from_hyper_v(*hosts, vms=None, **choices):
    return migration(vms, "hyper_v_migration", hosts=hosts, **choices)


def open_points(plan):
    return {point.key for point in change_plan(plan).confirmations}


def test_standalone_hosts_get_live_waves_between_the_build_and_the_retirement():
    plan = from_hyper_v(HOST)
    assert [task.key for task in change_plan(plan).tasks] == [
        "prepare",
        "install_switches",
        "install_array.array-1",
        "build_cluster",
        "move_vms.pilot",
        "move_vms.wave-2",
        "move_vms.wave-3",
        "retire_cluster",
    ]
    assert [(len(wave.vms), wave.downtime_minutes) for wave in waves(plan)] == [
        (1, 0),
        (15, 0),
        (14, 0),
    ]
    assert change_plan(plan).downtime == "none"
    assert not open_guesses(plan)


@pytest.mark.parametrize(
    ("answer", "cause", "keeps_source"),
    [
        ({}, None, False),
        ({"windows_server": "2012r2"}, "version", True),
        ({"in_domain": False}, "domain", True),
        ({"processor": Processor(model="EPYC 7313")}, "vendor", False),
    ],
)
def test_each_host_decides_how_its_vms_move_and_return(answer, cause, keeps_source):
    vms = [vm("WEB", host="OLD1"), vm("ERP", host="old2"), vm("ANYWHERE")]
    plan = from_hyper_v(HOST, replace(HOST, name="OLD2", **answer), vms=vms)
    assert [wave_with(plan, row.name).cause for row in vms] == [None, cause, cause]
    task = change_plan(plan).find(wave_with(plan, "ERP").key)
    assert ("start the source VMs" in task.way_back) == keeps_source
    assert task.needs_window == bool(cause)


@pytest.mark.parametrize(
    ("field", "point"),
    [
        ("windows_server", "host-versions"),
        ("in_domain", "host-domain"),
        ("processor", "processors"),
    ],
)
def test_missing_answer_about_a_host_is_an_assumption(field, point):
    plan = from_hyper_v(replace(HOST, **{field: None}))
    assert change_plan(plan).downtime == "unknown"
    assert point in open_points(plan) - open_points(from_hyper_v(HOST))


@pytest.mark.parametrize(
    ("method", "minutes"),
    [("backup", (0, 450, 0)), ("instant_recovery", (0, 60, 420)), ("wac", (420, 60, 0))],
)
def test_method_decides_when_the_data_is_copied(method, minutes):
    (wave,) = waves(with_work(migration([vm("FILES", 2000)], method=method), copy_gb_per_hour=330))
    assert (
        wave.advance_copy_minutes,
        wave.downtime_minutes,
        wave.background_copy_minutes,
    ) == minutes
    assert wave.attended_minutes == 80


@pytest.mark.parametrize(
    ("method", "facts", "expected"),
    [
        ("wac", {"guest_os": "Windows Server 2008 R2"}, "backup"),
        ("wac", {"guest_os": "Windows Server 2012"}, "backup"),
        ("wac", {"guest_os": "Windows Server 2012 R2"}, "wac"),
        ("wac", {"guest_os": "Windows 8.1"}, "backup"),
        ("wac", {"guest_os": "FreeBSD 13"}, "starwind"),
        ("wac", {"traits": ("vsan",)}, "backup"),
        ("scvmm", {"traits": ("vsan", "from_a_later_version")}, "backup"),
        ("scvmm", {"traits": ("physical",)}, "backup"),
        ("instant_recovery", {"guest_os": "OpenBSD"}, "starwind"),
        ("instant_recovery", {"traits": ("vsan",)}, "instant_recovery"),
        ("instant_recovery", {"traits": ("physical_raw_disk",)}, "backup"),
    ],
)
def test_vm_beyond_the_limits_of_a_method_is_named_and_timed_offline(method, facts, expected):
    wave = wave_with(migration([vm("WIKI"), vm("FILES", 2000, **facts)], method=method), "FILES")
    falls_back = expected != method
    assert wave.methods == (expected,)
    assert (wave.downtime_minutes > 400) == falls_back
    assert any("FILES" in remark for remark in wave.remarks) == falls_back


@pytest.mark.parametrize(
    ("generation", "count", "is_named"), [(1, 5, True), (1, 4, False), (2, 6, False)]
)
def test_vmm_leaves_the_fifth_disk_of_a_bios_vm_unattached(generation, count, is_named):
    disks = tuple(VmDisk(name=f"Disk {number}", size_gib=20) for number in range(count))
    plan = migration([replace(vm("ERP"), generation=generation, disks=disks)], method="scvmm")
    assert bool(waves(plan)[0].remarks) == is_named


def test_method_that_does_not_suit_the_hosts_or_most_vms_is_pointed_out():
    plan = from_hyper_v(HOST, method="wac")
    assert {wave.method for wave in waves(plan)} == {"hyper_v"}
    assert len(warnings(plan)) == 1
    on_vsan = [vm("ERP", traits=("vsan",)), vm("CRM", traits=("vsan",))]
    assert "2 of the 3 VMs" in warnings(migration([*on_vsan, *servers(1)], method="wac"))[0]
    assert not warnings(migration([*on_vsan, *servers(9)], method="wac"))


@pytest.mark.parametrize("owned", [True, None])
def test_owned_node_must_be_confirmed_as_empty(owned):
    plan = map_parts(migration(), "nodes/*", lambda _, node: replace(node, owned=owned))
    assert ("empty-nodes" in open_points(plan)) == bool(owned)


def test_node_with_the_name_of_a_host_is_not_erased():
    (obstacle,) = change_plan(migration(hosts=(OldHost(name="hv02.example.com"),))).obstacles
    assert "HV02" in obstacle


def test_vms_that_no_wave_moves_are_an_open_point_before_the_hosts_are_erased():
    plan = migration()
    assert open_points(replace(plan, powered_off_vms=3)) - open_points(plan) == {"powered-off-vms"}


def test_imported_vms_get_waves_without_nodes_or_a_migration_scenario():
    plan = replace(migration(servers(3)), nodes=(), scenario=None)
    assert [(len(wave.vms), wave.room_gib) for wave in waves(plan)] == [(1, None), (2, None)]
    assert not change_plan(replace(migration(), scenario=None)).tasks


def test_wave_that_uses_up_the_failover_reserve_says_so():
    plan = migration([replace(row, memory_gib=300) for row in servers(4)], max_vms_per_wave=2)
    first, *_, last = waves(plan)
    assert first.room_gib > 0 > last.room_gib
    assert (len(first.remarks), len(last.remarks)) == (0, 1)


@pytest.mark.parametrize("count", [1, 2])
def test_only_domain_controller_gets_a_temporary_partner(count):
    plan = migration([*servers(3), *(vm(f"DC0{number}") for number in range(count))])
    directory = replace(
        plan.directory, domain_controllers=(), domain_controllers_outside_cluster=False
    )
    change = change_plan(replace(plan, directory=directory))
    assert bool(change.find("add_domain_controller")) == (count == 1)


def test_changes_lists_each_clusters_waves_before_any_host_is_retired():
    clusters = {"North": migration(servers(3)), "South": migration([vm("FW", guest_os="FreeBSD")])}
    tasks = clusterwright.changes(plan_of_clusters(clusters)).as_json()["tasks"]
    kinds = [task["kind"] for task in tasks]
    assert kinds.count("build_cluster") == 2
    assert kinds[-3:] == ["move_vms", "retire_cluster", "retire_cluster"]
    assert len({task["key"] for task in tasks}) == tasks[-1]["number"] == len(tasks)
    assert tasks[-3]["wave"]["vms"] == ["FW"]


def test_unsupported_linux_is_not_the_pilot():
    old_guests = [vm(name, 5, guest_os="Red Hat Enterprise Linux 5") for name in ("Fax", "Scan")]

    pilot, *_ = waves(migration([*old_guests, *servers(8)]))

    assert {"Fax", "Scan"}.isdisjoint(pilot.vms)
