"""Checks whether all VMs can restart, at today's load, for each set of nodes that may fail.

Nodes with the same capacity and the same types of VMs are treated as identical, so even 64 nodes
produce only a few cases.
"""

from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import chain, combinations_with_replacement
from math import comb, prod
from typing import NamedTuple

from planner.engine.analysis.placement.after_failure import (
    initial_occupancy,
    initial_occupancy_without_ratio,
    place_after_failure,
)
from planner.engine.analysis.placement.feasibility import fits_in_any_order
from planner.engine.analysis.placement.model import (
    NodeRoom,
    VmKind,
    all_nodes_mask,
    missing_fields,
    node_rooms,
    owner_sets_by_node,
    vm_instances,
)
from planner.engine.analysis.placement.node_capacity import NodeCapacity
from planner.engine.analysis.placement.placement import place_all
from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan

VmSizes = tuple[tuple[int, int, int], ...]  # memory, vCPUs, number of VMs
MAX_PLACED_VMS = 4000  # over all pairs of nodes whose loss leaves VMs off
MIN_SHORTAGES = 2  # such pairs, however many VMs there are


@dataclass(frozen=True, slots=True)
class FailureScenario:
    """A set of nodes that fail together, representing ``sets`` equivalent sets of nodes.

    ``not_placed`` and ``proven`` come from the placement after the failure.
    """

    lost: tuple[str, ...]
    sets: int
    not_placed: tuple[str, ...] = ()
    proven: bool = True


@dataclass(frozen=True, slots=True)
class _IdenticalNodes:
    """A group of nodes whose failure leaves the same VMs to restart.

    ``is_unconstrained`` is true if those VMs may run on any other node. ``largest`` is the most
    that one of them needs of each resource, and ``total`` is what all VMs of one node need.
    """

    nodes: tuple[int, ...]
    vm_sizes: VmSizes
    is_unconstrained: bool
    largest: NodeRoom
    total: NodeRoom


class _Loss(NamedTuple):
    """Failed nodes with their groups, which stand for ``sets`` equivalent sets of nodes."""

    groups: tuple[_IdenticalNodes, ...]
    nodes: tuple[int, ...]
    sets: int


def failure_scenarios(plan: Plan, failures: int) -> Iterator[FailureScenario]:
    """Yield each distinct scenario of ``failures`` failed nodes, or none if sizes are missing."""
    if missing_fields(plan):
        return
    if not failures:
        yield FailureScenario((), 1, place_all(plan).not_placed, place_all(plan).proven)
        return
    for loss in _losses(plan, failures):
        yield _scenario(plan, loss)


@once_per_plan
def failure_during_maintenance(plan: Plan) -> FailureScenario | None:
    """Return the worst case of one node failing while another is drained for maintenance.

    Every pair is tried until one does not fit. After that, a large workload tries only the next
    few pairs that leave the least memory, because finding the VMs to stop is slow.

    Return None if sizes are missing, or with two nodes or fewer, because no node would be left.
    """
    if len(plan.nodes) <= 2 or missing_fields(plan):
        return None
    rooms, losses = node_rooms(plan), list(_losses(plan, 2))

    def severity(loss: _Loss) -> tuple[int, int]:
        memory = sum(rooms[node].memory for node in loss.nodes)
        return memory, sum(group.total.vms for group in loss.groups)

    scenarios = {}
    shortages_left = max(MIN_SHORTAGES, MAX_PLACED_VMS // max(1, len(vm_instances(plan))))
    for loss in sorted(losses, key=severity, reverse=True):
        scenarios[loss.nodes] = scenario = _scenario(plan, loss)
        shortages_left -= bool(scenario.not_placed)
        if not shortages_left:
            break
    tried = (scenarios[loss.nodes] for loss in losses if loss.nodes in scenarios)
    return max(tried, key=lambda case: len(case.not_placed))


def _losses(plan: Plan, failures: int) -> Iterator[_Loss]:
    """Pick a group for each failed node: (A, A, B) is any two nodes of group A and any one of B."""
    for groups in combinations_with_replacement(_identical_nodes(plan), failures):
        counts = Counter(groups).items()
        if sets := prod(comb(len(group.nodes), count) for group, count in counts):
            nodes = tuple(node for group, count in counts for node in group.nodes[:count])
            yield _Loss(groups, nodes, sets)


def _scenario(plan: Plan, loss: _Loss) -> FailureScenario:
    """Placing the VMs is slow, so two quicker checks first try to prove that they fit."""
    capacity = initial_occupancy_without_ratio(plan).capacity  # The ratio keeps no VM off.
    names = tuple(plan.nodes[node].name for node in loss.nodes)
    min_free = NodeRoom(min(capacity.memory), min(capacity.vcpus), min(capacity.vms))
    if _fits_by_estimate(min_free, len(plan.nodes) - len(names), loss.groups):
        return FailureScenario(names, loss.sets)
    remaining_nodes = [node for node in range(len(plan.nodes)) if node not in loss.nodes]
    remaining_nodes.sort(key=lambda node: -capacity.memory[node])
    if _fits_in_order(capacity, remaining_nodes, loss.groups):
        return FailureScenario(names, loss.sets)
    up = {node.name.casefold() for node in plan.nodes if node.name not in names}
    placement = place_after_failure(plan, up)
    return FailureScenario(names, loss.sets, placement.not_placed, placement.proven)


@once_per_plan
def _identical_nodes(plan: Plan) -> tuple[_IdenticalNodes, ...]:
    """Group the nodes. One that runs a VM with placement constraints is a group of its own."""
    occupancy = initial_occupancy(plan)
    capacity = occupancy.capacity
    all_nodes = all_nodes_mask(plan)
    constrained_nodes = _nodes_with_tied_vms(plan)
    nodes_by_key: defaultdict[object, list[int]] = defaultdict(list)
    for node, load in enumerate(occupancy.load):
        if any(kind.exclusive or kind.nodes != all_nodes for kind in load):
            constrained_nodes.add(node)
        room = (capacity.memory[node], capacity.vcpus[node], capacity.vms[node])
        key = (room, owner_sets_by_node(plan)[node], frozenset(load.items()))
        nodes_by_key[node if node in constrained_nodes else key].append(node)

    groups = []
    for nodes in nodes_by_key.values():
        example = nodes[0]
        is_unconstrained = example not in constrained_nodes and not occupancy.off
        groups.append(
            _node_group(tuple(nodes), occupancy.load[example], is_unconstrained=is_unconstrained)
        )
    return tuple(groups)


def _node_group(
    nodes: tuple[int, ...], load: Mapping[VmKind, int], *, is_unconstrained: bool
) -> _IdenticalNodes:
    sizes = sorted([(kind.memory, kind.vcpus, count) for kind, count in load.items()], reverse=True)
    return _IdenticalNodes(
        nodes,
        tuple(sizes),
        is_unconstrained,
        largest=NodeRoom(
            max([memory for memory, _, _ in sizes], default=0),
            max([vcpus for _, vcpus, _ in sizes], default=0),
            1,
        ),
        total=NodeRoom(
            sum([memory * count for memory, _, count in sizes]),
            sum([vcpus * count for _, vcpus, count in sizes]),
            sum([count for _, _, count in sizes]),
        ),
    )


def _nodes_with_tied_vms(plan: Plan) -> set[int]:
    """Return the indexes of the nodes that host a VM that is tied to them."""
    hosts = initial_occupancy(plan).hosts
    return {hosts[name] for name, vm in vm_instances(plan).items() if vm.tied and name in hosts}


def _fits_by_estimate(min_free: NodeRoom, nodes: int, lost: Sequence[_IdenticalNodes]) -> bool:
    """Return whether a quick estimate proves that the ``lost`` nodes' VMs fit on the others.

    ``nodes`` is the number of remaining nodes, each of which has at least ``min_free`` capacity
    free.
    """
    if not all(group.is_unconstrained for group in lost):
        return False
    largest = NodeRoom(
        memory=max([group.largest.memory for group in lost]),
        vcpus=max([group.largest.vcpus for group in lost]),
        vms=1,
    )
    total = NodeRoom(
        memory=sum([group.total.memory for group in lost]),
        vcpus=sum([group.total.vcpus for group in lost]),
        vms=sum([group.total.vms for group in lost]),
    )
    return fits_in_any_order(min_free, nodes, largest, total)


def _fits_in_order(
    capacity: NodeCapacity, nodes: Sequence[int], lost: Sequence[_IdenticalNodes]
) -> bool:
    """Return whether the ``lost`` nodes' VMs fit when the remaining ``nodes`` fill up in order.

    This is a fast check. If it returns False, a different order may still place all VMs.
    """
    if not all(group.is_unconstrained for group in lost):
        return False
    memory = [capacity.memory[node] for node in nodes]
    vcpus = [capacity.vcpus[node] for node in nodes]
    vms_left = [capacity.vms[node] for node in nodes]
    start = 0  # each size of VM continues on the node where the previous one ended
    end = len(nodes)
    vm_sizes = sorted(chain.from_iterable([group.vm_sizes for group in lost]), reverse=True)
    for vm_memory, vm_vcpus, unplaced in vm_sizes:
        for index in chain(range(start, end), range(start)):
            free_memory = memory[index]
            slots = vms_left[index]
            if free_memory < vm_memory or vcpus[index] < vm_vcpus:
                continue
            fitting = unplaced if unplaced < slots else slots
            if vm_memory * fitting > free_memory:
                fitting = free_memory // vm_memory
            if vm_vcpus * fitting > vcpus[index]:
                fitting = vcpus[index] // vm_vcpus
            memory[index] = free_memory - vm_memory * fitting
            vcpus[index] -= vm_vcpus * fitting
            vms_left[index] = slots - fitting
            unplaced -= fitting
            if not unplaced:
                start = index
                break
        else:
            return False
    return True
