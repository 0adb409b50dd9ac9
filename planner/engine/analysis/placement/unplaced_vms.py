"""Detects VMs that fit in the cluster's total capacity but not on any single node."""

from collections import Counter
from collections.abc import Mapping, Sequence
from itertools import islice

from planner.engine.analysis.capacity.memory import memory_after_failures
from planner.engine.analysis.placement.feasibility import fits_in_any_order, reason_against
from planner.engine.analysis.placement.model import (
    PARTS_OF_A_GIB,
    NodeRoom,
    VmKind,
    all_nodes_mask,
    bitmask,
    missing_fields,
    node_rooms_with_growth,
    node_rooms_without_ratio,
    vm_kinds,
)
from planner.engine.analysis.placement.node_capacity import NodeCapacity
from planner.engine.analysis.placement.packing import pack_vms
from planner.engine.analysis.placement.worst_failures import worst_node_sets
from planner.engine.core.plan import Plan
from planner.engine.core.workload.host_devices import is_tied, vms_with_gpu
from planner.engine.core.workload.vms import (
    clustered_load,
    total_load,
    vms_by_owners,
    vms_with_own_nic,
)

MAX_SETS = 20
MAX_SEARCHED = 200  # maximum kinds times nodes that a search can usually cover
STEPS = 1000
REASONS = ("memory", "vcpus", "vms_per_host", "anti_affinity", "dedicated_nic", "owners")


def reason_for_unplaced(plan: Plan, failures: int) -> str | None:
    """Return the proven reason why a VM fits on no node although the totals fit, or None.

    The result is None if all VMs may find a node, if a total is already exceeded, or if a size or a
    node's NICs are missing.

    With ``failures`` nodes down, only the VMs that restart count, with growth and the plan's vCPU
    limit. With all nodes up, all VMs count as they are. VMs that would not fit even on an empty
    node are ignored, because other rules report them.
    """
    if failures >= len(plan.nodes):
        return None
    rooms = node_rooms_with_growth(plan) if failures else node_rooms_without_ratio(plan)
    if _exceeds_a_total(_total_demand(plan, failures), rooms, failures):
        return None
    if _is_unconstrained(plan) and _fits_by_estimate(plan, rooms, failures):
        return None
    if _lacks_values(plan):
        return None

    demand: Counter[VmKind] = Counter()
    for vm, kind in zip(plan.vms, vm_kinds(plan), strict=True):
        if not failures or (vm.highly_available and not is_tied(plan, vm)):
            demand[kind] += vm.count
    reasons = set()
    for failed_nodes in islice(worst_node_sets(plan, rooms, failures, tied={}), MAX_SETS):
        up = all_nodes_mask(plan) & ~bitmask(failed_nodes)
        reasons.add(_proven_shortage(NodeCapacity(rooms, up=up), demand))
    return next((reason for reason in REASONS if reason in reasons), None)


def _exceeds_a_total(demand: NodeRoom, rooms: Sequence[NodeRoom], failures: int) -> bool:
    """Return whether any resource runs out when the nodes that have the most of it fail."""
    for resource, needed in enumerate(demand):
        largest_first = sorted((room[resource] for room in rooms), reverse=True)
        if needed > sum(largest_first[failures:]):
            return True
    return False


def certainly_fits(plan: Plan, failures: int) -> bool:
    """Return whether a quick estimate proves that all VMs fit, with growth, after any failures."""
    if not _is_unconstrained(plan):
        return False
    are_all_clustered = clustered_load(plan) == total_load(plan)
    return are_all_clustered and _fits_by_estimate(plan, node_rooms_with_growth(plan), failures)


def certainly_lacks_room(plan: Plan, failures: int) -> bool:
    """Return whether the VMs' totals, with growth, exceed the nodes left by some failure."""
    if _lacks_values(plan) or memory_after_failures(plan).undecided:
        return False
    return _exceeds_a_total(_total_demand(plan, failures), node_rooms_with_growth(plan), failures)


def _is_unconstrained(plan: Plan) -> bool:
    """Return whether every VM may run on every node, alongside any other VM."""
    enforced = plan.cluster.properties.enforced_anti_affinity
    needs_no_devices = not vms_with_own_nic(plan) and not vms_with_gpu(plan)
    restricts_owners = any(owners != () for owners in vms_by_owners(plan))
    return needs_no_devices and not enforced and not restricts_owners


def _lacks_values(plan: Plan) -> bool:
    """Return whether a size or dedicated NIC that affects VM placement is missing."""
    return bool(
        missing_fields(plan)
        or (vms_with_own_nic(plan) and not all(node.nics for node in plan.nodes))
    )


def _total_demand(plan: Plan, failures: int) -> NodeRoom:
    """Return the total memory, vCPUs and count of the VMs that have to run."""
    needed = clustered_load(plan) if failures else total_load(plan)
    return NodeRoom(round(needed.memory_gib * PARTS_OF_A_GIB), needed.vcpus, needed.vms)


def _fits_by_estimate(plan: Plan, rooms: Sequence[NodeRoom], failures: int) -> bool:
    """Return whether a quick estimate proves that all VMs fit with ``failures`` nodes down.

    ``rooms`` holds each node's capacity for VMs.
    """
    memory_gib = max([vm.memory_gib or 0 for vm in plan.vms], default=0)
    vcpus = max([vm.vcpus or 0 for vm in plan.vms], default=0)
    return fits_in_any_order(
        min_free=NodeRoom(
            memory=min(room.memory for room in rooms),
            vcpus=min(room.vcpus for room in rooms),
            vms=min(room.vms for room in rooms),
        ),
        nodes=len(rooms) - failures,
        largest=NodeRoom(round(memory_gib * PARTS_OF_A_GIB), vcpus, 1),
        total=_total_demand(plan, failures),
    )


def _proven_shortage(capacity: NodeCapacity, demand: Mapping[VmKind, int]) -> str | None:
    """Return the constraint that provably leaves a VM without a node, or None.

    ``demand`` counts the VMs by ``VmKind``. VMs that are too large for any node are ignored. The
    result is also None if the VMs exceed the total capacity.
    """
    nodes = capacity.open_nodes()
    placeable = {
        kind: count
        for kind, count in demand.items()
        if any(capacity.takes(kind, node) for node in nodes)
    }
    if not _sums_fit(capacity, placeable, nodes):
        return None
    reason = reason_against(capacity, placeable)
    if reason is not None or len(placeable) * len(nodes) > MAX_SEARCHED:
        return reason
    packing = pack_vms(capacity, placeable, STEPS)
    return "memory" if packing.certain and packing.contents is None else None


def _sums_fit(capacity: NodeCapacity, demand: Mapping[VmKind, int], nodes: Sequence[int]) -> bool:
    memory = sum([kind.memory * count for kind, count in demand.items()])
    vcpus = sum([kind.vcpus * count for kind, count in demand.items()])
    return (
        memory <= sum([capacity.memory[node] for node in nodes])
        and vcpus <= sum([capacity.vcpus[node] for node in nodes])
        and sum(demand.values()) <= sum([capacity.vms[node] for node in nodes])
    )
