import datetime
from dataclasses import replace

import pytest

from planner.cli.capacity import capacity_lines
from planner.engine.analysis.capacity.nodes_down import capacity_by_nodes_down
from planner.engine.analysis.capacity.volume_space import volume_spaces
from planner.engine.analysis.placement.tolerance import placement_tolerance
from planner.engine.documents.chapters.reasoning.capacity import side_by_side
from planner.engine.documents.proposal.facts import Facts
from planner.engine.rules import check
from planner.engine.schema import CapacityPolicy
from tests.support.builders import a_node, a_plan, a_vm, a_vm_disk, a_volume, example, storage


def cluster(*vms, nodes=3, **policy):
    hosts = (
        a_node(f"HV0{index + 1}", memory_gib=72, sockets=2, cores_per_socket=8)
        for index in range(nodes)
    )
    policy = {"host_reserve_gib": 8, "vcpus_per_core_limit": 4, **policy}
    return a_plan(*hosts, windows_server="2016", vms=vms, capacity=CapacityPolicy(**policy))


def test_capacity_is_computed_for_zero_to_two_nodes_down():
    plan = cluster(a_vm(count=10, memory_gib=8, vcpus=4), growth_percent=25)

    found = capacity_by_nodes_down(plan)

    assert [(each.down, each.tolerated) for each in found] == [(0, True), (1, True), (2, False)]
    assert [each.memory.supply_left_gib for each in found] == [192, 128, 64]
    assert [each.processors.cores_left for each in found] == [48, 32, 16]
    assert [each.processors.needed for each in found] == [50, 50, 50]
    assert [each.fits for each in found] == [True, True, False]
    assert [each.limiting for each in found] == ["memory"] * 3


def test_nodes_down_scenarios_include_tolerated_failure_count_but_never_all_nodes():
    assert [each.down for each in capacity_by_nodes_down(cluster(nodes=2))] == [0, 1]
    assert [
        each.down for each in capacity_by_nodes_down(cluster(nodes=6, node_failures_to_tolerate=4))
    ] == [
        0,
        1,
        2,
        4,
    ]


def test_memory_shortfall_makes_memory_the_limiting_resource_even_if_vcpu_limit_is_unset():
    no_limit = {"vcpus_per_core_limit": None}
    small, large = a_vm(memory_gib=8, vcpus=4), a_vm(memory_gib=200, vcpus=4)

    open_one, short = (capacity_by_nodes_down(cluster(vm, **no_limit))[1] for vm in (small, large))

    assert (open_one.fits, open_one.limiting) == (None, None)
    assert (short.fits, short.limiting) == (False, "memory")
    assert open_one.processors.undecided == (("capacity", "vcpus_per_core_limit"),)


def test_missing_vcpu_count_is_unknown_instead_of_zero():
    found = capacity_by_nodes_down(cluster(a_vm(memory_gib=8)))[1].processors

    assert (found.vcpus, found.needed, found.per_core) == (None, None, None)
    assert found.undecided == (("vms/VM01", "vcpus"),)


def test_volume_space_sums_disks_growth_and_free_reserve():
    disks = (a_vm_disk(size_gib=50, volume="csv01"), a_vm_disk("Disk 2", volume="csv01"))
    plan = cluster(a_vm(count=2, disks=disks), growth_percent=10, volume_free_percent=20)
    witness = a_volume("Witness", size_gib=1, purpose="witness")

    (space,) = volume_spaces(storage(plan, volumes=(a_volume(size_gib=200), witness)))

    assert (space.taken_gib, space.growth_gib, space.free_gib) == (100, 10, 40)
    assert (space.room_gib, space.spare_gib) == (160, 50)
    assert space.undecided == (("vms/VM01/disks/Disk 2", "size_gib"), ("vms/VM01", "memory_gib"))


def test_vcpus_memory_and_disks_use_separate_growth_rates():
    """The growth rates for vCPUs, memory and disks override the plan's general rate of 20%.

    40 vCPUs grow by 50%, 80 GiB of memory by 25%, and 500 GiB of disks by 10%. The
    saved-state files grow with the memory.
    """
    disk = a_vm_disk(size_gib=50, volume="csv01")
    own = {"vcpu_growth_percent": 50, "memory_growth_percent": 25, "disk_growth_percent": 10}
    plan = cluster(a_vm(count=10, memory_gib=8, vcpus=4, disks=(disk,)), growth_percent=20, **own)
    plan = storage(plan, volumes=(a_volume(size_gib=1000),))

    one_down = capacity_by_nodes_down(plan)[1]

    assert (one_down.processors.needed, one_down.memory.demand_gib) == (60, 100)
    assert placement_tolerance(plan).needed_gib == 100
    assert [each.growth_gib for each in volume_spaces(plan)] == [50 + 20]


@pytest.mark.parametrize(("resiliency", "most"), [("two_way_mirror", 1), ("three_way_mirror", 2)])
def test_capacity_promises_no_more_failed_nodes_than_the_pool_tolerates(resiliency, most):
    plan = example("s2d-4node-2022")
    volumes = tuple(replace(each, resiliency=resiliency) for each in plan.storage.volumes)
    plan = storage(plan, volumes=volumes)
    today = datetime.date(2026, 12, 1)

    answer = next(capacity_lines(plan, placement_tolerance(plan, 2)))

    assert Facts(plan, check(plan), today, today).loads[-1].down == most
    assert ("can go offline" in side_by_side(plan).note) == (most == 1)
    assert ("volumes are offline" in answer) == (most == 1)


def test_failure_during_maintenance_says_that_it_leaves_out_growth():
    plan = cluster(a_vm("A", count=4, memory_gib=15, vcpus=1), growth_percent=50)

    first, *_, last = capacity_lines(plan, placement_tolerance(plan, 2))

    assert "cannot run on any node" in first
    assert "in maintenance, today's VMs fit" in last


def test_failure_during_maintenance_mentions_a_pool_that_goes_offline():
    plan = example("s2d-4node-2022")
    plan = replace(plan, nodes=plan.nodes[:3], vms=(a_vm("A", memory_gib=4, vcpus=1),))

    *_, last = capacity_lines(plan, placement_tolerance(plan))

    assert "fit, but there is an outage." in last
