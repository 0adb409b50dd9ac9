"""Tests of how fully VMs can fill a node's memory, and of placement on nearly full clusters."""

from collections import Counter
from itertools import product
from math import ceil
from random import Random

from planner.engine.analysis.placement.feasibility import fullest_sums
from planner.engine.analysis.placement.model import PARTS_OF_A_GIB, NodeRoom, VmKind
from planner.engine.analysis.placement.node_capacity import NodeCapacity
from planner.engine.analysis.placement.packing import pack_vms
from planner.engine.analysis.placement.placement import STEPS
from planner.engine.analysis.placement.tolerance import placement_tolerance
from planner.engine.schema import CapacityPolicy
from tests.sizing.worked_examples import LARGE_WITH_OFF
from tests.support.builders import a_node, a_plan, a_vm


def test_max_memory_that_vms_can_fill_on_each_node_matches_brute_force_search():
    random = Random(7)  # noqa: S311 - sizes, no secrets
    for _ in range(200):
        vms = [(random.randint(0, 30), random.randint(0, 4)) for _ in range(3)]
        rooms = [random.randint(0, 120) for _ in range(3)]
        sums = {
            sum(count * size for count, (size, _) in zip(counts, vms, strict=True))
            for counts in product(*(range(count + 1) for _, count in vms))
        }
        wanted = [max(each for each in sums if each <= room) for room in rooms]
        assert fullest_sums(rooms, vms) == wanted


def test_max_memory_that_vms_can_fill_falls_back_to_node_capacity_if_negative_or_huge():
    assert fullest_sums([-1, 7], [(2, 9)]) == [-1, 6]
    assert fullest_sums([10**9], [(7, 9), (10**8, 1)]) == [10**9]


def test_unusable_leftover_memory_proves_vms_do_not_fit():
    """A node with 409 GiB available can use only 400 GiB if VM sizes are multiples of ten."""
    sizes = {70: 30, 40: 100, 30: 200, 20: 200}
    vms = tuple(a_vm(f"VM{gib}", memory_gib=gib, count=count) for gib, count in sizes.items())
    nodes = (a_node(f"HV{index}", memory_gib=413) for index in range(41))
    plan = a_plan(
        *nodes, vms=vms, windows_server="2016", capacity=CapacityPolicy(host_reserve_gib=4)
    )

    found = placement_tolerance(plan)

    assert (found.needed_gib, found.available_gib) == (16_100, 16_360)
    assert (found.fits, found.placement.proven) == (False, True)


def test_packing_fits_795_vms_on_14_nearly_full_nodes():
    """Each node has 920.6 GiB and 256 vCPUs, and a sixth of each is reserved for growth.

    The VMs fill 98% of the remaining capacity.
    """
    demand = Counter()
    for (vcpus, mib), count in LARGE_WITH_OFF.items():
        memory = ceil(mib / 128) * PARTS_OF_A_GIB // 8
        demand[VmKind(memory, vcpus, nodes=(1 << 14) - 1, exclusive=0)] += count
    room = NodeRoom(round(920.6 * PARTS_OF_A_GIB / 1.2), 213, 1024)

    contents = pack_vms(NodeCapacity([room] * 14, up=(1 << 14) - 1), demand, STEPS).contents

    assert sum((Counter(each) for each in contents), Counter()) == demand
    for each in contents:
        assert sum(kind.memory * count for kind, count in each.items()) <= room.memory
        assert sum(kind.vcpus * count for kind, count in each.items()) <= room.vcpus
