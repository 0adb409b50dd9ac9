"""The placement algorithm, which finds a node for each VM with all nodes up or after failures."""

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from planner.engine.analysis.placement.assignment import (
    Assignment,
    Residents,
    demand_of,
    most_important_first,
)
from planner.engine.analysis.placement.feasibility import reason_against
from planner.engine.analysis.placement.input_order import in_placement_order
from planner.engine.analysis.placement.model import (
    NodeRoom,
    Placement,
    VmInstance,
    VmKind,
    all_nodes_mask,
    exclusive_resource,
    missing_fields,
    node_rooms,
    node_rooms_with_growth,
    node_rooms_without_ratio,
    vm_instances,
)
from planner.engine.analysis.placement.node_capacity import NodeCapacity
from planner.engine.analysis.placement.packing import Packing, pack_vms
from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan

STEPS = 40_000  # search limit; takes a few tenths of a second
REPACK_SIZES = (2, 4, 8, 16)  # numbers of nodes to repack before repacking all of them
HIGHEST_FIRST = (3, 2, 1, 0)  # the values of ``VmInstance.priority``
MAX_DISPLACING_VMS = 50  # maximum number of VMs for which others are moved aside
MAX_SEARCHED_VMS = 1000  # maximum number of VMs for which to search for the best ones to stop


@dataclass(frozen=True, slots=True)
class FoundNodes:
    """The result of a search for nodes to run VMs on.

    ``changes`` maps each VM whose host changed to its new node index, or to None if it has no node.
    ``unplaced`` lists the VMs that fit nowhere, and ``limiting`` says why. ``certain`` is true if
    it is proven that no placement could run them all.
    """

    changes: dict[str, int | None]
    unplaced: tuple[VmInstance, ...] = ()
    certain: bool = True
    limiting: str | None = None


@dataclass(frozen=True, slots=True)
class RunningVms:
    """The node index of each running VM and the nodes' free capacity.

    The VMs in ``off`` are not running, even if they appear in ``hosts``.
    """

    capacity: NodeCapacity
    hosts: Mapping[str, int]
    off: Sequence[VmInstance] = ()

    def to_assignment(self, plan: Plan) -> Assignment:
        """Return a mutable ``Assignment`` in which VMs can be moved without changing this one."""
        return Assignment(self.capacity.copy(), self.hosts, _anti_affinity_groups(plan), self.off)


@once_per_plan
def _anti_affinity_groups(plan: Plan) -> dict[str, list[str]]:
    """Map each anti-affinity group to the names of its VMs."""
    groups: defaultdict[str, list[str]] = defaultdict(list)
    for vm in vm_instances(plan).values():
        if vm.group is not None:
            groups[vm.group].append(vm.name)
    return dict(groups)


@once_per_plan
def place_all(plan: Plan) -> Placement:
    """Place every VM with all nodes up, exceeding the vCPU-to-core ratio only if necessary."""
    plan = in_placement_order(plan)
    placement = _place_within_ratio(plan)
    unlimited = node_rooms_without_ratio(plan)
    is_held_back = placement.not_placed and unlimited != node_rooms(plan)
    return _place_without_ratio(plan) if is_held_back else placement


@once_per_plan
def place_all_with_growth(plan: Plan) -> Placement:
    """Place every VM with all nodes up, reserving each VM's planned growth."""
    plan = in_placement_order(plan)
    return _place_with_growth(plan) if any(plan.capacity.growth) else _place_within_ratio(plan)


@once_per_plan
def _place_with_growth(plan: Plan) -> Placement:
    return _place_on_empty_nodes(plan, node_rooms_with_growth(plan))


@once_per_plan
def _place_without_ratio(plan: Plan) -> Placement:
    return _place_on_empty_nodes(plan, node_rooms_without_ratio(plan))


@once_per_plan
def _place_within_ratio(plan: Plan) -> Placement:
    return _place_on_empty_nodes(plan, node_rooms(plan))


def _place_on_empty_nodes(plan: Plan, rooms: Sequence[NodeRoom]) -> Placement:
    if missing_fields(plan):
        return Placement({}, undecided=missing_fields(plan))
    all_vms = vm_instances(plan)
    capacity = NodeCapacity(rooms, up=all_nodes_mask(plan))
    nodes = find_nodes(plan, RunningVms(capacity, {}), list(all_vms.values()), all_vms)
    names = [node.name for node in plan.nodes]
    hosts = {name: names[node] for name, node in nodes.changes.items() if node is not None}
    return Placement(
        hosts, not_placed=vm_names(nodes.unplaced), proven=nodes.certain, limiting=nodes.limiting
    )


def vm_names(vms: Iterable[VmInstance]) -> tuple[str, ...]:
    """Return the names of the VMs, sorted with the lowest priority first."""
    return tuple(vm.name for vm in sorted(vms, key=lambda vm: (vm.priority, vm.order)))


def find_nodes(
    plan: Plan,
    running: RunningVms,
    restart: Sequence[VmInstance],
    all_vms: Mapping[str, VmInstance],
    *,
    all_or_none: bool = False,
) -> FoundNodes:
    """Find a node for each VM in ``restart``, alongside the ``running`` VMs.

    Try the free capacity first, then moving a few running VMs, and then repacking all VMs. If they
    still do not fit, leave the least important ones off. A caller that only wants a complete
    placement can skip that slow choice with ``all_or_none``.
    """
    assignment = running.to_assignment(plan)
    unplaced = assignment.spread(restart)
    if not unplaced:
        return FoundNodes(assignment.changes)

    movable, vacated = _vacate_nodes(running, all_vms)
    movable += restart
    limiting = reason_against(vacated, demand_of(movable))
    if limiting is not None and all_or_none:
        return FoundNodes({}, tuple(unplaced), limiting=limiting)
    if limiting is not None:
        is_proven_impossible = True
    else:
        if _make_room_for_all(assignment, unplaced, movable):
            return FoundNodes(assignment.changes)
        packing = _repack(assignment, vacated, movable)
        if packing.contents is not None:
            return FoundNodes(assignment.changes)
        is_proven_impossible = packing.certain

    assignment, unplaced = _place_by_importance(plan, running, restart, movable)
    if not unplaced:
        return FoundNodes(assignment.changes)
    if limiting == "owners" and not any(instance.vm.owners for instance in unplaced):
        limiting = None  # a failure or a device confines these VMs to nodes that are full
    limiting = limiting or _find_limiting_constraint(assignment.capacity, unplaced[0])
    return FoundNodes(assignment.changes, tuple(unplaced), is_proven_impossible, limiting)


def _vacate_nodes(
    running: RunningVms, all_vms: Mapping[str, VmInstance]
) -> tuple[list[VmInstance], NodeCapacity]:
    """Return the running VMs that may move, and the capacity that would be free without them."""
    stopped_names = {vm.name for vm in running.off}
    movable = []
    vacated = running.capacity.copy()
    for name, node in running.hosts.items():
        vm = all_vms[name]
        if name not in stopped_names and not vm.tied:
            movable.append(vm)
            vacated.remove(vm.kind, node)
    return movable, vacated


def _make_room_for_all(
    assignment: Assignment, unplaced: list[VmInstance], others: list[VmInstance]
) -> bool:
    """Try to place each VM in ``unplaced`` by moving a few ``others``; return whether all fit.

    ``assignment`` is modified in place.
    """
    if len(unplaced) > MAX_DISPLACING_VMS:
        return False
    residents = Residents(assignment, others)
    return all(assignment.place_by_moving(vm, residents) for vm in unplaced)


def _repack(
    assignment: Assignment, vacated: NodeCapacity, movable: Sequence[VmInstance]
) -> Packing:
    """Try to fit the unplaced VMs by repacking them together with already placed VMs.

    Repack the few emptiest nodes first, then more, and finally all nodes, so that most VMs stay
    where they are. ``vacated`` is the capacity that would be free without the ``movable`` VMs.
    Return the last packing tried, and apply it to ``assignment`` if it succeeded.
    """
    nodes = assignment.capacity.open_nodes()
    nodes.sort(key=lambda node: -assignment.capacity.memory[node])
    node_counts = [count for count in REPACK_SIZES if count < len(nodes)]
    for count in (*node_counts, len(nodes)):
        capacity = vacated.copy()
        for node in nodes[count:]:
            capacity.close(node)
        hosts = {None, *nodes[:count]}  # None is the host of the unplaced VMs
        repacked_vms = [vm for vm in movable if assignment.host(vm.name) in hosts]
        packing = pack_vms(capacity, demand_of(repacked_vms), STEPS)
        if packing.contents is not None:
            assignment.settle(packing.contents, repacked_vms)
            break
    return packing


class _Attempt(NamedTuple):
    assignment: Assignment
    unplaced: list[VmInstance]

    def cost(self) -> tuple[list[int], int]:
        """Return the number of unplaced VMs by priority, highest first, and then their memory."""
        priorities = [vm.priority for vm in self.unplaced]
        counts = [priorities.count(priority) for priority in HIGHEST_FIRST]
        return counts, sum([vm.kind.memory for vm in self.unplaced])


def _place_by_importance(
    plan: Plan, running: RunningVms, restart: Sequence[VmInstance], movable: Sequence[VmInstance]
) -> _Attempt:
    """Place the VMs in ``restart`` by priority when they do not all fit.

    Of several strategies, use the one that leaves the fewest VMs off. Then make room for those VMs
    by moving ``movable`` VMs, or by stopping VMs of lower priority.
    """
    attempts = [
        _spread_by_priority(running.to_assignment(plan), restart, small_first=False),
        _spread_by_priority(running.to_assignment(plan), restart, small_first=True),
    ]
    if len(restart) <= MAX_SEARCHED_VMS:
        attempts.append(_without_the_largest(plan, running, restart))
    assignment, unplaced = min(attempts, key=_Attempt.cost)

    residents = Residents(assignment, movable)
    offline_vms: list[VmInstance] = []
    # Until a VM is placed, another one of the same kind and priority would fail too.
    failures: set[tuple[VmKind, int]] = set()
    waiting = most_important_first(unplaced)
    for _ in range(MAX_DISPLACING_VMS):
        if not waiting:
            break
        vm = waiting.pop(0)
        if (vm.kind, vm.priority) in failures:
            offline_vms.append(vm)
            continue
        if assignment.place_by_moving(vm, residents):
            failures.clear()
            continue
        stopped_vms = assignment.place_by_stopping(vm, residents)
        if stopped_vms is None:
            offline_vms.append(vm)
            failures.add((vm.kind, vm.priority))
        else:
            failures.clear()
            waiting = most_important_first(waiting + stopped_vms)  # These may stop others in turn.
    return _Attempt(assignment, offline_vms + waiting)


def _spread_by_priority(
    assignment: Assignment, restart: Sequence[VmInstance], *, small_first: bool
) -> _Attempt:
    unplaced: list[VmInstance] = []
    for priority in HIGHEST_FIRST:
        vms = [vm for vm in restart if vm.priority == priority]
        unplaced += assignment.spread(vms, small_first=small_first)
    return _Attempt(assignment, unplaced)


def _without_the_largest(
    plan: Plan, running: RunningVms, restart: Sequence[VmInstance]
) -> _Attempt:
    """Place the VMs in ``restart``, with a binary search for how many must be left out.

    VMs with the lowest priority are left out first, starting with the largest. They then get
    whatever capacity remains.
    """
    size = running.capacity.relative_size
    vms = sorted(restart, key=lambda vm: (vm.priority, -size(vm.kind), -vm.order))
    low, high = 0, len(vms)
    while low < high:
        middle = (low + high) // 2
        unplaced = running.to_assignment(plan).spread(vms[middle:])
        if unplaced:
            low = middle + 1
        else:
            high = middle
    assignment = running.to_assignment(plan)
    assignment.spread(vms[low:])
    return _spread_by_priority(assignment, vms[:low], small_first=True)


def _find_limiting_constraint(capacity: NodeCapacity, instance: VmInstance) -> str:
    """Return the constraint that prevents a VM from running on any node."""
    kind = instance.kind
    nodes = capacity.possible_hosts(kind)
    if not nodes and instance.vm.dedicated_nic:
        return "dedicated_nic"
    if not nodes:
        return "owners" if instance.vm.owners else "local_device"
    if kind.exclusive and all(capacity.exclusive_in_use[node] & kind.exclusive for node in nodes):
        return exclusive_resource(kind.exclusive)
    if all(capacity.memory[node] < kind.memory for node in nodes):
        return "memory"
    return "vcpus" if any(capacity.vms[node] for node in nodes) else "vms_per_host"
