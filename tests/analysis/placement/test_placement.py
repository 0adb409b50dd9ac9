"""Tests of VM placement, using examples that are small enough to verify by hand."""

from planner.engine.analysis.placement import place_after_failure, place_all
from planner.engine.schema import CapacityPolicy
from tests.support.builders import a_node, a_plan, a_vm


def two_nodes(*vms, **values):
    """Return a plan with ``vms`` and two 40 GiB nodes that each have 36 GiB for VMs.

    The plan uses Windows Server 2008 R2, so that no memory goes to the CSV cache.
    """
    nodes = (a_node("HV01", memory_gib=40), a_node("HV02", memory_gib=40))
    return a_plan(*nodes, vms=vms, windows_server="2008r2", **values)


def test_initial_placement_spreads_vms_across_nodes():
    plan = two_nodes(a_vm("WEB", count=2, memory_gib=4), a_vm("DB", memory_gib=16))

    found = place_all(plan)

    assert dict(found.hosts) == {"WEB-1": "HV02", "WEB-2": "HV02", "DB": "HV01"}
    assert (found.not_placed, found.proven, found.limiting) == ((), True, None)


def test_only_vms_of_failed_node_move_after_failure():
    plan = two_nodes(a_vm("WEB", count=2, memory_gib=4), a_vm("DB", memory_gib=16))

    found = place_after_failure(plan, {"hv01"})

    assert set(found.hosts.values()) == {"HV01"}
    assert found.moved == ("WEB-1", "WEB-2")


def test_low_priority_vm_is_left_unplaced_when_memory_is_short():
    plan = two_nodes(
        a_vm("DB", memory_gib=30, priority="high"), a_vm("TEST", memory_gib=30, priority="low")
    )

    found = place_after_failure(plan, {"hv01"})

    assert (found.not_placed, found.proven, found.limiting) == (("TEST",), True, "memory")


def test_non_ha_vm_goes_down_with_its_node():
    plan = two_nodes(a_vm("ALONE", memory_gib=4, highly_available=False, owners=("HV02",)))

    found = place_after_failure(plan, {"hv01"})

    assert (found.hosts, found.not_placed, found.gone) == ({}, (), ("ALONE",))


def test_missing_vm_memory_leaves_placement_undecided():
    found = place_all(two_nodes(a_vm("DB")))

    assert (found.hosts, found.undecided) == ({}, (("vms/DB", "memory_gib"),))


def test_failover_moves_only_as_many_other_vms_as_needed():
    """One 4 GiB VM must migrate to make space for the 8 GiB VM of the failed node.

    Each node has 12 GiB for VMs. One runs the 8 GiB VM, and the other two run two 4 GiB VMs each.
    """
    nodes = (a_node(f"HV{index}", memory_gib=16) for index in (1, 2, 3))
    vms = (a_vm("BIG", memory_gib=8), a_vm("APP", count=4, memory_gib=4))
    plan = a_plan(*nodes, vms=vms, windows_server="2016")
    lost = place_all(plan).hosts["BIG"].casefold()

    found = place_after_failure(plan, {"hv1", "hv2", "hv3"} - {lost})

    assert found.not_placed == ()
    assert len(found.moved) == 2
    assert "BIG" in found.moved


def test_placement_search_terminates_on_hard_packing_problem():
    """The VMs come in about 100 sizes, three per node, and leave almost no free capacity."""
    vms = tuple(a_vm(f"VM{index}", memory_gib=10 + index * 7 % 101 / 10) for index in range(180))
    room = sum(vm.memory_gib for vm in vms) / 60 + 0.01
    nodes = (a_node(f"HV{index}", memory_gib=room + 4) for index in range(60))
    policy = CapacityPolicy(host_reserve_gib=4)
    plan = a_plan(*nodes, vms=vms, windows_server="2016", capacity=policy)

    found = place_all(plan)

    assert len(found.hosts) + len(found.not_placed) == 180
