"""The failure analysis of designs that are common in the field."""

from dataclasses import replace

import pytest

from planner.engine.analysis.failures import components_of
from planner.engine.analysis.placement import place_all
from planner.engine.analysis.placement.tolerance import placement_tolerance
from planner.engine.designer.quick_start import quick_start
from planner.engine.rules.checks.vms.vms import not_highly_available
from planner.engine.schema import ArrayPort, Quorum, Witness
from tests.analysis.failures.designs import (
    CACHE,
    CAPACITY,
    POOL,
    double_failures,
    fail,
    pool,
    single_failures,
    with_arrays,
)
from tests.analysis.sample_clusters import TWO_ROOMS, non_uniform, virtual_san
from tests.rules.sound_designs import PLANS
from tests.support.builders import a_vm, a_vm_nic, a_volume, an_array, example, storage

SWITCHLESS = PLANS["switchless_2022"]
THREE_RACKS = ("A", "B", "C") * 3


def test_active_active_arrays_keep_all_volumes_online_when_a_site_is_lost():
    failure = fail(TWO_ROOMS, "site:Room A")

    assert (failure.label, failure.volumes_lost, failure.vms_not_placed) == ("failover", (), ())
    assert failure.why.startswith("ALT-B continues to serve the volumes of ALT-A.")


def test_active_active_arrays_hide_the_loss_of_one_array_but_not_of_both():
    assert fail(TWO_ROOMS, "array:ALT-A").label == "unnoticed"
    assert fail(TWO_ROOMS, "array:ALT-A,array:ALT-B").label == "outage"


def test_witness_disk_on_active_active_arrays_keeps_its_vote_when_its_site_is_lost():
    witness = a_volume("Q", array="ALT-A", purpose="witness")
    plan = storage(TWO_ROOMS, volumes=(*TWO_ROOMS.storage.volumes, witness))
    plan = replace(plan, quorum=Quorum(witness=Witness(type="disk", volume="Q")))

    assert fail(plan, "site:Room A").label == "failover"
    assert fail(with_arrays(plan, automatic_failover=False), "site:Room A").label == "outage"


def presented_by_room(plan):
    rooms = {array.name: array.site for array in plan.storage.arrays}
    volumes = (
        replace(v, presented_to=tuple(n.name for n in plan.nodes if n.site == rooms[v.array]))
        for v in plan.storage.volumes
    )
    return storage(plan, volumes=tuple(volumes))


@pytest.mark.parametrize("restrict", [non_uniform, presented_by_room])
def test_nodes_with_non_uniform_access_use_redirected_io_when_their_array_fails(restrict):
    plan = restrict(TWO_ROOMS)

    failure = fail(plan, "array:ALT-A")

    assert (failure.label, failure.volumes_lost) == ("degraded", ())
    assert "FHV-A01 to FHV-A04 have no path to the remaining storage" in failure.why
    assert fail(plan, "site:Room A").label == "failover"


def test_double_failures_include_both_active_active_arrays():
    assert double_failures(TWO_ROOMS)["Both arrays"] == "outage"


@pytest.mark.parametrize(("is_continuous", "expected"), [(True, "unnoticed"), (False, "failover")])
def test_file_server_fails_over_unnoticed_only_with_continuous_availability(
    is_continuous, expected
):
    plan = PLANS["file_server_2016"]
    shares = (replace(v, continuously_available=is_continuous) for v in plan.storage.volumes)
    controller = next(part for part in components_of(plan) if part.kind == "controller")

    assert fail(storage(plan, volumes=tuple(shares)), str(controller)).label == expected


@pytest.mark.parametrize("method", ["array", "storage_replica"])
def test_volumes_wait_for_an_administrator_if_failover_is_manual(method):
    plan = with_arrays(TWO_ROOMS, replicated_by=method, automatic_failover=False)

    failure = fail(plan, "array:ALT-A")

    assert failure.label == "degraded"
    assert "failover to the replica on ALT-B is not automatic" in failure.why


def test_storage_replica_restarts_the_vms_whose_volume_fails_over():
    manual = fail(with_arrays(TWO_ROOMS, automatic_failover=False), "array:ALT-A")
    plan = with_arrays(TWO_ROOMS, replicated_by="storage_replica", automatic_failover=None)

    failure = fail(plan, "array:ALT-A")

    assert failure.label == "degraded"  # the nodes beside the failed array cannot reach the copy
    assert set(failure.restarted) == set(manual.vms_not_placed) != set()


def test_losing_a_node_is_a_failover_even_if_the_plan_places_no_vm_on_it():
    plan = replace(POOL, vms=(a_vm(memory_gib=8, vcpus=2),))
    idle = next(n.name for n in plan.nodes if n.name not in place_all(plan).hosts.values())

    assert fail(plan, f"node:{idle}").label == "failover"


@pytest.mark.parametrize(
    ("racks", "resiliency", "lost", "expected"),
    [
        (THREE_RACKS, "three_way_mirror", "rack:A", "failover"),
        (THREE_RACKS, "three_way_mirror", "rack:A,drive:N2/Data", "failover"),
        (THREE_RACKS, "three_way_mirror", "node:N1,node:N2,node:N3", "outage"),
        (("a", "A", "b", "B"), "two_way_mirror", "rack:A", "failover"),
        (("A", "B") * 2, "two_way_mirror", "node:N1,node:N2", "outage"),
        (("A", "B") * 3, "three_way_mirror", "rack:A", "outage"),  # too few racks for three copies
        ((*THREE_RACKS, "B"), "three_way_mirror", "rack:A", "outage"),  # uneven racks
    ],
)
def test_pool_keeps_one_copy_in_each_rack_if_racks_are_its_fault_domains(
    racks, resiliency, lost, expected
):
    assert fail(pool(racks, resiliency), lost).label == expected


def test_result_says_why_racks_are_not_fault_domains():
    why = fail(pool(("A", "B") * 3, "three_way_mirror"), "rack:A").why

    assert why.endswith("because a three-way mirror requires at least 3 fault domains.")


def test_campus_cluster_survives_a_rack_and_then_a_node():
    plan = pool("AABB", "rack_level_nested_mirror", windows_server="2025")

    assert fail(plan, "rack:A,node:N3", in_order=True).label == "failover"
    assert double_failures(plan)["Rack A or B and one additional node"] == "outage"


def test_double_failures_find_the_two_nodes_that_are_in_different_racks():
    plan = pool(("A", "A", "B", "B"), "two_way_mirror")

    assert double_failures(plan)["N1 or N2 and N3 or N4"] == "outage"


@pytest.mark.parametrize(
    ("nodes", "resiliency", "lost", "expected"),
    [
        (2, "two_way_mirror", "drive:N1/Data", "unnoticed"),
        (2, "two_way_mirror", "drive:N1/Data,drive:N1/Cache", "unnoticed"),
        (2, "two_way_mirror", "node:N1,drive:N1/Data", "failover"),
        (2, "two_way_mirror", "node:N1,drive:N2/Data", "outage"),
        (2, "two_way_mirror", "drive:N1/Data,drive:N2/Data", "outage"),
        (2, "nested_two_way_mirror", "node:N1,drive:N2/Data", "failover"),
        (2, "nested_two_way_mirror", "drive:N1/Data,drive:N2/Data", "unnoticed"),
        (2, "nested_mirror_accelerated_parity", "node:N1,drive:N2/Cache", "outage"),
        (3, "three_way_mirror", "node:N1,drive:N2/Data", "failover"),
        (4, "three_way_mirror", "node:N1,node:N2,drive:N3/Data", "outage"),
        (1, "two_way_mirror", "drive:N1/Data", "unnoticed"),
    ],
)
def test_failed_drive_counts_against_the_resiliency(nodes, resiliency, lost, expected):
    plan = pool(("A",) * nodes, resiliency, drives=(CACHE, CAPACITY))

    assert fail(plan, lost).label == expected


def test_node_and_drive_are_a_double_failure_of_a_two_way_mirror_only():
    title = "One node and one drive (Data) on the other node"

    assert double_failures(pool("AA", "two_way_mirror"))[title] == "outage"
    assert title not in double_failures(pool("AA", "nested_two_way_mirror"))


def test_pool_with_one_drive_does_not_survive_it():
    plan = pool("A", "two_way_mirror", drives=(replace(CAPACITY, count=1),))

    assert fail(plan, "drive:N1/Data").label == "outage"


def test_boot_drives_and_drives_outside_a_pool_are_not_components():
    boot = pool("AA", "two_way_mirror", drives=(replace(CAPACITY, name="Boot"),))
    no_pool = storage(pool("AA", None), type="iscsi")

    assert [p for e in (boot, no_pool) for p in components_of(e) if p.kind == "drive"] == []


def directly_cabled(*controllers):
    """Return two nodes with two direct cables each to an array with ports on these controllers."""
    plan = PLANS["direct_fibre_2022"]
    nodes = tuple(
        replace(node, hbas=tuple(replace(hba, switch=None, direct_cable=True) for hba in node.hbas))
        for node in plan.nodes[:2]
    )
    ports = tuple(ArrayPort(name=f"P{n}", controller=each) for n, each in enumerate(controllers))
    return with_arrays(replace(plan, nodes=nodes), ports=ports)


def test_direct_cable_is_one_path():
    plan = directly_cabled(*"AABB")
    node = plan.nodes[0]

    failure = fail(plan, f"hba:{node.name}/{node.hbas[0].name}")

    assert "still has 1 of 2 paths" in failure.why


def test_node_with_both_cables_on_one_controller_loses_its_paths_with_it():
    plan = directly_cabled(*"AAAB")

    assert fail(plan, f"controller:{plan.storage.arrays[0].name}/A").label == "degraded"


@pytest.mark.parametrize(
    ("lost", "expected"),
    [
        ("node:HV1", "failover"),
        ("node:HV1,controller:SAN01/HV2", "outage"),
        ("nic:HV1/Data", "unnoticed"),
        ("nic:HV2/Data,controller:SAN01/HV1", "degraded"),
        ("nic:HV1/Sync", "degraded"),
    ],
)
def test_virtual_san_runs_on_the_nodes(lost, expected):
    assert fail(virtual_san(), lost).label == expected


def test_storage_vm_fails_with_its_node_without_degrading_the_cluster():
    plan = virtual_san()
    vms = tuple(
        a_vm(f"CVM{n}", memory_gib=4, vcpus=1, highly_available=False, owners=(f"HV{n}",))
        for n in (1, 2)
    )
    ports = tuple(ArrayPort(name=vm.name, controller=vm.name, network="Data") for vm in vms)
    unlisted = with_arrays(plan, ports=ports, runs_on_nodes=True)
    plan = replace(unlisted, vms=(*plan.vms, *vms))

    assert fail(plan, "node:HV1").label == "failover"
    assert fail(plan, "node:HV1,controller:SAN01/CVM2").label == "outage"
    assert list(not_highly_available(plan)) == []
    assert fail(unlisted, "node:HV1").label == "unknown"


def test_ordinary_vm_with_a_local_device_is_not_taken_for_a_storage_vm():
    fax = a_vm(memory_gib=4, vcpus=1, highly_available=False, owners=("HV1",), local_device="ISDN")
    plan = virtual_san()

    assert fail(replace(plan, vms=(*plan.vms, replace(fax, name="FAX"))), "node:HV1").gone == (
        "FAX",
    )


def test_virtual_san_is_not_a_device_with_a_rack_and_power_of_its_own():
    kinds = {part.kind for part in components_of(virtual_san())}

    assert kinds.isdisjoint({"array", "rack", "feed"})
    assert "outage" not in single_failures(virtual_san()).values()
    assert "array" in {p.kind for p in components_of(storage(virtual_san(), arrays=(an_array(),)))}


@pytest.mark.parametrize("vms", [SWITCHLESS.vms, (), (a_vm(memory_gib=4, vcpus=1),)])
def test_losing_every_path_to_the_users_is_an_outage(vms):
    failure = fail(replace(SWITCHLESS, vms=vms), "switch:SW1,switch:SW2")

    assert (failure.label, failure.keeps_quorum) == ("outage", True)
    assert "users cannot reach them without SW1 and SW2" in failure.why


def test_losing_all_direct_storage_cables_is_degraded():
    node = SWITCHLESS.nodes[0]
    first, *others = (f"nic:{node.name}/{nic.name}" for nic in node.nics if not nic.switch)

    failure = fail(SWITCHLESS, ",".join((first, *others)))

    assert fail(SWITCHLESS, first).label == "unnoticed"
    assert failure.label == "degraded"
    assert "storage traffic moves to the other cluster networks" in failure.why


def test_vm_that_cannot_move_keeps_running_when_its_node_loses_the_network():
    node = SWITCHLESS.nodes[0].name
    nic = a_vm_nic(virtual_switch=SWITCHLESS.virtual_switches[0].name)
    vm = a_vm(memory_gib=4, vcpus=1, highly_available=False, owners=(node,), nics=(nic,))

    failure = fail(replace(SWITCHLESS, vms=(vm,)), f"nic:{node}/LAN-1,nic:{node}/LAN-2")

    assert (failure.gone, failure.cut_off) == ((), (vm.name,))


def test_switch_without_an_uplink_depends_on_the_other_one_even_if_no_link_is_listed():
    switches = (
        replace(switch, connected_to=(), uplink_cables=cables)
        for switch, cables in zip(SWITCHLESS.switches, (2, 0), strict=True)
    )
    plan = replace(SWITCHLESS, switches=tuple(switches))

    assert [fail(plan, f"switch:{name}").label for name in ("SW1", "SW2")] == [
        "outage",
        "unnoticed",
    ]


@pytest.mark.parametrize("ratio", [0.1, 1])
def test_vms_restart_beyond_the_planned_vcpu_ratio_which_hyper_v_does_not_enforce(ratio):
    plan = example("iscsi-2node-2025")
    plan = replace(plan, capacity=replace(plan.capacity, vcpus_per_core_limit=ratio))

    failure = fail(plan, "node:HV01")

    assert (failure.label, failure.vms_not_placed) == ("failover", ())
    assert placement_tolerance(plan, 1).limiting == "vcpus"


def test_loss_of_both_switches_is_listed_although_two_cards_leave_the_same_state():
    plan = quick_start({"nodes": 2, "storage": "SAS", "nics": "4 x 10", "vms": "2 x 2/4/100"})

    assert double_failures(plan)["Both Ethernet switches"] == "outage"
