"""Checks whether all VMs fit in the worst case of a given number of failed nodes."""

from collections import defaultdict
from dataclasses import dataclass, replace
from itertools import islice

from planner.engine.analysis.capacity.memory import memory_after_failures, node_memory
from planner.engine.analysis.placement.after_failure import place_after_failure
from planner.engine.analysis.placement.cluster_limits import (
    ClusterLimit,
    cluster_limits,
    keep_within_limits,
)
from planner.engine.analysis.placement.model import (
    NO_LIMIT,
    Placement,
    VmKind,
    missing_fields,
    node_rooms_with_growth,
    vm_instances,
)
from planner.engine.analysis.placement.placement import place_all_with_growth
from planner.engine.analysis.placement.worst_failures import worst_node_sets
from planner.engine.core.faults import ArgumentError
from planner.engine.core.plan import Plan

MAX_SETS = 300  # sets of failed nodes to check; equivalent sets count once


@dataclass(frozen=True, slots=True)
class Tolerance:
    """The result for the worst set of ``failures`` failed nodes, including planned growth.

    ``needed_gib`` is the memory of the VMs that must run, and ``available_gib`` is the usable
    memory of the remaining nodes. ``vms_gib`` is the memory of the ``vms`` VMs without growth.
    ``limits`` are the hardware-independent cluster limits of Windows Server.

    ``fits`` is None if values are missing, and ``undecided`` then lists them as (subject, field)
    pairs. ``limiting`` is as in ``Placement``, except that if everything fits, it names the
    resource with the least free capacity.
    """

    failures: int
    lost: tuple[str, ...]
    placement: Placement
    fits: bool | None
    needed_gib: float | None
    available_gib: float | None
    limiting: str | None
    undecided: tuple[tuple[str, str], ...] = ()
    vms: int = 0
    vms_gib: float | None = None
    limits: tuple[ClusterLimit, ...] = ()


def placement_tolerance(plan: Plan, failures: int | None = None) -> Tolerance:
    """Check each set of ``failures`` nodes that could be down together, and return the worst.

    ``failures`` defaults to the number that the plan must tolerate. A set is skipped if it cannot
    be the worst, because one of its nodes has less of every resource than a node that stays up.
    """
    number = plan.capacity.node_failures_to_tolerate if failures is None else failures
    if number < 0:
        raise ArgumentError(
            "failures", f"{number} is not a valid number of nodes. Enter 0 or more."
        )
    missing = (*memory_after_failures(plan).undecided, *missing_fields(plan))
    if missing:
        no_placement = Placement({}, proven=False, undecided=tuple(dict.fromkeys(missing)))
        return Tolerance(
            failures=number,
            lost=(),
            placement=no_placement,
            fits=None,
            needed_gib=None,
            available_gib=None,
            limiting=None,
            undecided=no_placement.undecided,
        )
    sets = worst_node_sets(
        plan, node_rooms_with_growth(plan), min(number, len(plan.nodes)), _tied_vms_by_node(plan)
    )
    tolerances = [
        _check_failure(plan, number, failed_nodes) for failed_nodes in islice(sets, MAX_SETS)
    ]
    worst = max(tolerances, key=_severity)
    if worst.fits and next(sets, None) is not None:  # an unchecked set might not fit
        return replace(worst, placement=replace(worst.placement, proven=False))
    return worst


def _severity(tolerance: Tolerance) -> tuple[int, float]:
    spare = (tolerance.available_gib or 0) - (tolerance.needed_gib or 0)
    return len(tolerance.placement.not_placed), -spare


def _check_failure(plan: Plan, failures: int, failed_nodes: tuple[int, ...]) -> Tolerance:
    nodes = [node for index, node in enumerate(plan.nodes) if index not in failed_nodes]
    placement = place_after_failure(plan, {node.name.casefold() for node in nodes}, growth=True)
    instances = vm_instances(plan)
    vms = [instances[name].vm for name in (*placement.hosts, *placement.not_placed)]
    limits = cluster_limits(plan, vms, len(nodes))
    placement = keep_within_limits(plan, placement, limits)

    vms_gib = sum([vm.memory_gib or 0 for vm in vms])
    needed_gib = vms_gib * (1 + plan.capacity.growth.memory / 100)
    available_gib = sum([node_memory(plan, node).usable_gib or 0 for node in nodes])
    limiting = placement.limiting
    if vms and not placement.not_placed:
        needed_vcpus = sum([vm.vcpus or 0 for vm in vms])
        available_vcpus = _available_vcpus(plan, failed_nodes)
        # This compares the two utilizations without dividing, because a capacity may be zero.
        is_cpu_fuller = needed_vcpus * available_gib > needed_gib * available_vcpus
        limiting = "vcpus" if available_vcpus < NO_LIMIT and is_cpu_fuller else "memory"
    return Tolerance(
        failures=failures,
        lost=tuple(plan.nodes[index].name for index in failed_nodes),
        placement=placement,
        fits=not placement.not_placed,
        needed_gib=round(needed_gib, 6),
        available_gib=round(available_gib, 6),
        limiting=limiting,
        vms=len(vms),
        vms_gib=round(vms_gib, 6),
        limits=limits,
    )


def _available_vcpus(plan: Plan, failed_nodes: tuple[int, ...]) -> int:
    rooms = node_rooms_with_growth(plan)
    return sum(room.vcpus for index, room in enumerate(rooms) if index not in failed_nodes)


def _tied_vms_by_node(plan: Plan) -> dict[int, list[VmKind]]:
    """Map each node index to the kinds of the VMs that can never leave that node."""
    numbers = {node.name: index for index, node in enumerate(plan.nodes)}
    kinds: defaultdict[int, list[VmKind]] = defaultdict(list)
    for name, vm in vm_instances(plan).items():
        if vm.tied and (host := place_all_with_growth(plan).hosts.get(name)):
            kinds[numbers[host]].append(vm.kind)
    return kinds
