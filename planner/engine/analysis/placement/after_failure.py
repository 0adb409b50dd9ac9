"""Places VMs again after nodes fail or lose the storage or networks that the VMs need.

Nodes are identified by their index, and a set of nodes is a bitmask. A *tied* VM runs on its own
node or not at all.
"""

from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from planner.engine.analysis.placement.input_order import in_placement_order
from planner.engine.analysis.placement.model import (
    NodeRoom,
    Placement,
    VmInstance,
    VmKind,
    all_nodes_mask,
    bitmask,
    node_rooms,
    node_rooms_with_growth,
    node_rooms_without_ratio,
    set_bits,
    vm_instances,
)
from planner.engine.analysis.placement.node_capacity import NodeCapacity
from planner.engine.analysis.placement.placement import (
    FoundNodes,
    RunningVms,
    find_nodes,
    place_all,
    place_all_with_growth,
    vm_names,
)
from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan
from planner.engine.core.workload.vms import is_average_vm
from planner.engine.schema import Vm

Allowed = Callable[[Vm, str], bool]
Needs = tuple[object, ...]


def place_after_failure(
    plan: Plan,
    up: Collection[str],
    *,
    allowed: Allowed | None = None,
    before: Placement | None = None,
    growth: bool = False,
    barred: Collection[tuple[str, str]] = (),
) -> Placement:
    """Return the VM placement when only the nodes in ``up`` (casefolded names) are running.

    VMs from the other nodes restart in the free capacity. The rest stay where they are unless they
    must make room.

    ``allowed`` returns whether a node (casefolded name) still provides a VM's storage and networks,
    and is called once for all VMs with the same needs. ``before`` is the previous placement and
    defaults to that of ``place_all``. With ``growth``, the planned growth is reserved for every VM,
    and the vCPU-to-core ratio is a limit. Otherwise, VMs exceed it rather than stay offline.
    ``barred`` lists the (source, target) pairs of node names between which no VM may move.
    """
    ordered = in_placement_order(plan)
    initial = place_all_with_growth(ordered) if growth else place_all(ordered)
    if initial.undecided:
        return initial
    previous = before or initial

    up_mask = bitmask(
        index for index, node in enumerate(ordered.nodes) if node.name.casefold() in up
    )
    vms = vm_instances(ordered)
    if allowed is not None:
        vms = vms | dict(_restrict_vms(plan, up_mask, allowed))
    if barred:
        vms = _without_barred_moves(ordered, vms, previous, barred)

    intact = _initial_occupancy_with_growth(ordered) if growth else initial_occupancy(ordered)
    failure = _Failure(
        before=previous,
        up_mask=up_mask,
        vms=vms,
        restricts_vms=allowed is not None or bool(barred),
        initial_hosts=intact.hosts,
    )
    if not growth:
        return _fail_over_preferring_ratio(ordered, failure)
    placement = _fail_over(ordered, failure, _occupancy_with_growth(ordered, previous))
    if placement.not_placed and _has_room_for_totals(ordered, up_mask):
        return place_after_failure(plan, up, allowed=allowed, before=before, barred=barred)
    return placement


def _has_room_for_totals(plan: Plan, up_mask: int) -> bool:
    """Return whether a workload that was entered as totals fits after growth.

    Its VMs are only averages, so the way in which they would pack proves nothing.
    """
    if not all(map(is_average_vm, plan.vms)):
        return False
    rooms = [node_rooms_with_growth(plan)[index] for index in set_bits(up_mask)]
    kinds = [vm.kind for vm in vm_instances(plan).values()]
    has_memory = sum(kind.memory for kind in kinds) <= sum(room.memory for room in rooms)
    return has_memory and sum(kind.vcpus for kind in kinds) <= sum(room.vcpus for room in rooms)


class _Failure(NamedTuple):
    """The conditions under which VMs are placed again."""

    before: Placement
    up_mask: int  # the nodes that are still up
    vms: Mapping[str, VmInstance]  # all VMs, each restricted to the nodes that may host it
    restricts_vms: bool  # whether a VM may have to leave a node that is up
    initial_hosts: Mapping[str, int]  # where the VMs run when nothing has failed


@dataclass(frozen=True, slots=True)
class Occupancy:
    """A placement of VMs on nodes, together with each node's remaining capacity.

    ``on_node`` lists the VMs on each node, and ``load`` counts them by ``VmKind``. ``off`` lists
    the VMs that are not running.
    """

    capacity: NodeCapacity
    hosts: dict[str, int]
    on_node: list[list[str]]
    load: list[Counter[VmKind]]
    off: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class _Aftermath:
    """The VMs right after a failure, split into those that keep running and those that stop.

    ``restart`` VMs need a new node. ``stuck`` and ``gone`` VMs are tied to a node that is down, and
    only the ``stuck`` ones are highly available and should restart.
    """

    running: RunningVms
    restart: list[VmInstance]
    stuck: list[VmInstance]
    gone: list[VmInstance]


@once_per_plan
def initial_occupancy(plan: Plan) -> Occupancy:
    """Return the placement and the remaining capacity when all nodes are up."""
    return _build_occupancy(plan, place_all(plan), node_rooms(plan))


@once_per_plan
def _initial_occupancy_with_growth(plan: Plan) -> Occupancy:
    return _build_occupancy(plan, place_all_with_growth(plan), node_rooms_with_growth(plan))


@once_per_plan
def initial_occupancy_without_ratio(plan: Plan) -> Occupancy:
    return _build_occupancy(plan, place_all(plan), node_rooms_without_ratio(plan))


def _occupancy(plan: Plan, placement: Placement) -> Occupancy:
    """Return a placement's occupancy, from the cache if it is the initial placement."""
    if placement is place_all(plan):
        return initial_occupancy(plan)
    return _build_occupancy(plan, placement, node_rooms(plan))


def _occupancy_with_growth(plan: Plan, placement: Placement) -> Occupancy:
    if placement is place_all_with_growth(plan):
        return _initial_occupancy_with_growth(plan)
    return _build_occupancy(plan, placement, node_rooms_with_growth(plan))


def _occupancy_without_ratio(plan: Plan, placement: Placement) -> Occupancy:
    if placement is place_all(plan):
        return initial_occupancy_without_ratio(plan)
    return _build_occupancy(plan, placement, node_rooms_without_ratio(plan))


def _build_occupancy(plan: Plan, placement: Placement, rooms: Sequence[NodeRoom]) -> Occupancy:
    numbers = {node.name: index for index, node in enumerate(plan.nodes)}
    all_vms = vm_instances(plan)
    capacity = NodeCapacity(rooms, up=all_nodes_mask(plan))
    hosts = {name: numbers[host] for name, host in placement.hosts.items()}
    on_node: list[list[str]] = [[] for _ in plan.nodes]
    for name, node in hosts.items():
        on_node[node].append(name)
    load = [Counter([all_vms[name].kind for name in names]) for names in on_node]
    for node, kinds in enumerate(load):
        for kind, count in kinds.items():
            capacity.put(kind, node, count)
    return Occupancy(capacity, hosts, on_node, load, (*placement.not_placed, *placement.gone))


def _fail_over_preferring_ratio(plan: Plan, failure: _Failure) -> Placement:
    """Keep to the vCPU-to-core ratio if all VMs then fit. Otherwise, place them without it."""
    occupancy = _occupancy(plan, failure.before)
    has_ratio = node_rooms_without_ratio(plan) != node_rooms(plan)
    if not has_ratio:
        return _fail_over(plan, failure, occupancy)
    was_within_ratio = min(occupancy.capacity.vcpus) >= 0
    if was_within_ratio:
        placement = _fail_over(plan, failure, occupancy, all_or_none=True)
        if not placement.not_placed:
            return placement
    return _fail_over(plan, failure, _occupancy_without_ratio(plan, failure.before))


def _fail_over(
    plan: Plan, failure: _Failure, occupancy: Occupancy, *, all_or_none: bool = False
) -> Placement:
    aftermath = _apply_failure(occupancy, failure)
    found_nodes = find_nodes(
        plan, aftermath.running, aftermath.restart, failure.vms, all_or_none=all_or_none
    )
    return _updated_placement(plan, failure.before, aftermath, found_nodes)


def _apply_failure(occupancy: Occupancy, failure: _Failure) -> _Aftermath:
    """Remove the nodes that are down, and stop the VMs that cannot stay."""
    capacity = occupancy.capacity.copy()
    stopped_names = list(occupancy.off)
    for node, names in enumerate(occupancy.on_node):
        node_bit = 1 << node
        if not failure.up_mask & node_bit:
            capacity.close(node)
            stopped_names += names
        elif failure.restricts_vms:
            for name in names:
                kind = failure.vms[name].kind
                if not kind.nodes & node_bit:
                    capacity.remove(kind, node)
                    stopped_names.append(name)
    stopped_vms = [failure.vms[name] for name in stopped_names]
    return _classify_stopped_vms(
        RunningVms(capacity, occupancy.hosts, stopped_vms), failure.up_mask, failure.initial_hosts
    )


def _classify_stopped_vms(
    running: RunningVms, up_mask: int, initial_hosts: Mapping[str, int]
) -> _Aftermath:
    """Decide which stopped VMs can restart. A tied VM can do so only on its initial host."""
    aftermath = _Aftermath(running, restart=[], stuck=[], gone=[])
    for instance in running.off:
        if not instance.tied or instance.name not in initial_hosts:
            aftermath.restart.append(instance)
            continue
        host_bit = 1 << initial_hosts[instance.name]
        usable_nodes = up_mask & instance.kind.nodes
        if host_bit & usable_nodes:
            aftermath.restart.append(_restricted_to(instance, host_bit))
        elif instance.vm.highly_available:
            aftermath.stuck.append(instance)
        else:
            aftermath.gone.append(instance)
    return aftermath


def _restricted_to(vm: VmInstance, nodes: int) -> VmInstance:
    """Return a copy of a VM that may not run outside the bitmask ``nodes``."""
    return vm._replace(kind=vm.kind._replace(nodes=vm.kind.nodes & nodes))


def _restrict_vms(plan: Plan, up_mask: int, allowed: Allowed) -> Iterator[tuple[str, VmInstance]]:
    """Yield (name, restricted copy) for each VM that some remaining nodes can no longer host.

    ``up_mask`` holds the nodes that are up, in placement order. The copy may run only on the nodes
    that, according to the function ``allowed``, still provide the VM's storage and networks.
    ``allowed`` receives the VM objects of ``plan`` itself, so it may look them up by identity.
    """
    ordered = in_placement_order(plan)
    instances = vm_instances(ordered)
    nodes = [
        (1 << index, node.name.casefold())
        for index, node in enumerate(ordered.nodes)
        if up_mask >> index & 1
    ]
    for identical in _vms_by_needs(plan).values():
        allowed_nodes = sum([bit for bit, name in nodes if allowed(identical[0].vm, name)])
        if allowed_nodes != up_mask:
            for instance in identical:
                yield instance.name, _restricted_to(instances[instance.name], allowed_nodes)


def _without_barred_moves(
    plan: Plan,
    vms: Mapping[str, VmInstance],
    before: Placement,
    barred: Collection[tuple[str, str]],
) -> dict[str, VmInstance]:
    """Return the VMs, each restricted to the nodes that it may move to from its present host."""
    bits = {node.name: 1 << index for index, node in enumerate(plan.nodes)}
    barred_from: defaultdict[str, int] = defaultdict(int)
    for source, target in barred:
        barred_from[source] |= bits[target]
    restricted = dict(vms)
    for name, host in before.hosts.items():
        restricted[name] = _restricted_to(vms[name], ~barred_from[host])
    return restricted


@once_per_plan
def _vms_by_needs(plan: Plan) -> dict[Needs, list[VmInstance]]:
    """Group the VMs by the volumes, virtual switches and virtual SANs that they need."""
    vms: defaultdict[Needs, list[VmInstance]] = defaultdict(list)
    for vm in vm_instances(plan).values():
        vms[_needs(vm.vm)].append(vm)
    return dict(vms)


def _needs(vm: Vm) -> Needs:
    return (
        frozenset([disk.volume for disk in vm.disks]),
        frozenset([(nic.virtual_switch, nic.vlan) for nic in vm.nics]),
        frozenset([hba.virtual_san for hba in vm.hbas]),
        vm.dedicated_nic,
        vm.has_virtual_hba,
    )


def _updated_placement(
    plan: Plan, before: Placement, aftermath: _Aftermath, nodes: FoundNodes
) -> Placement:
    hosts = dict(before.hosts)
    moved: list[str] = []
    for name, node in nodes.changes.items():
        if node is None:
            hosts.pop(name, None)
            continue
        new_host = plan.nodes[node].name
        if name in hosts and hosts[name] != new_host:
            moved.append(name)
        hosts[name] = new_host
    stuck = bool(aftermath.stuck)
    return Placement(
        hosts,
        not_placed=vm_names([*nodes.unplaced, *aftermath.stuck]),
        moved=tuple(moved),
        proven=nodes.certain or stuck,
        limiting=nodes.limiting or ("local_device" if stuck else None),
        gone=vm_names(aftermath.gone),
    )
