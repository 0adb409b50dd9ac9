"""Capacity headroom for the proposal, limited to the states in which the cluster keeps running."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from enum import IntEnum

from planner.engine.analysis.capacity.array_space import array_spaces, volumes_by_array
from planner.engine.analysis.capacity.nodes_down import loses_pool_volumes
from planner.engine.analysis.capacity.processors import processors_with_nodes_down
from planner.engine.analysis.capacity.storage_pool import pool_space
from planner.engine.analysis.capacity.volume_space import (
    VolumeSpace,
    unplaced_spaces,
    volume_spaces,
)
from planner.engine.analysis.failures.impact import no_vm_can_run
from planner.engine.analysis.placement.placement import place_all
from planner.engine.analysis.placement.site_loss import worst_site_loss
from planner.engine.analysis.placement.tolerance import placement_tolerance
from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import (
    SERVER_SIZES,
    guessed_topics,
)
from planner.engine.documents.proposal.failures import (
    failure_in_maintenance,
    server_outcome,
    site_failure,
    without_ratio,
)

MAX_DOWN = 2  # one server under maintenance and one that has failed


class Shortage(IntEnum):
    """What the storage is known to be too small for. A larger value is worse."""

    NONE = 0
    FREE_SPACE = 1
    GROWTH = 2
    TODAY = 3


@dataclass(frozen=True, slots=True)
class Usage:
    """The share of a resource that the VMs need today and after the planned growth."""

    today: float
    grown: float

    @property
    def percent(self) -> int:
        return round(100 * self.grown)


@dataclass(frozen=True, slots=True)
class ClusterLoad:
    """The load on the remaining servers while ``down`` servers are unavailable.

    ``cpu`` is None if the plan sets no limit for vCPUs. ``left_out`` counts the VMs that do not fit
    after the planned growth. ``offline`` counts those that users cannot reach at today's load,
    for any reason. ``is_only_slower`` means that nothing but the limit for vCPUs is exceeded.
    Hyper-V does not enforce that limit, so all VMs still run.
    """

    down: int
    memory: Usage
    cpu: Usage | None
    left_out: int
    offline: int
    is_only_slower: bool = False

    @property
    def runs_all_vms(self) -> bool:
        return not (self.left_out or self.offline)

    @property
    def is_enough_today(self) -> bool:
        """Return whether today's VMs all run within the limits, whatever happens after growth."""
        return not self.offline and all(
            usage.today <= 1 for usage in (self.memory, self.cpu) if usage
        )


def cluster_loads(plan: Plan, max_down: int = MAX_DOWN) -> tuple[ClusterLoad, ...]:
    """Return the load with all servers up, after a failure, and after one during maintenance.

    The result ends before the first state that the cluster is not known to survive, and is empty
    if sizes are missing or guessed. The last state is by far the slowest to calculate.
    """
    loads = _usual_loads(plan)
    if max_down < MAX_DOWN or len(loads) < MAX_DOWN:
        return loads[: max_down + 1]
    return (*loads, *_maintenance_loads(plan))


@once_per_plan
def _usual_loads(plan: Plan) -> tuple[ClusterLoad, ...]:
    return () if guessed_topics(plan) & SERVER_SIZES else tuple(_loads(plan, range(MAX_DOWN)))


@once_per_plan
def _maintenance_loads(plan: Plan) -> tuple[ClusterLoad, ...]:
    return tuple(_loads(plan, [MAX_DOWN]))


def _loads(plan: Plan, down_counts: Iterable[int]) -> Iterator[ClusterLoad]:
    without_vcpu_limit = without_ratio(plan)
    for down in down_counts:
        if down >= len(plan.nodes):
            return
        tolerance = placement_tolerance(plan, down)
        memory = _usage(tolerance.vms_gib, tolerance.needed_gib, tolerance.available_gib)
        if memory is None or no_vm_can_run(plan) or loses_pool_volumes(plan, down):
            return
        if not down:
            offline = len(place_all(plan).not_placed)
        else:
            outcome = failure_in_maintenance(plan) if down > 1 else server_outcome(plan)
            if not outcome.is_survived:
                return
            offline = outcome.stopped + outcome.cut_off
        vcpus = processors_with_nodes_down(plan, down)
        cpu = _usage(vcpus.vcpus, vcpus.needed, vcpus.room)
        left_out = len(tolerance.placement.not_placed)
        is_only_slower = False
        if left_out and cpu and not offline:
            is_only_slower = bool(placement_tolerance(without_vcpu_limit, down).fits)
        yield ClusterLoad(down, memory, cpu, left_out, offline, is_only_slower)


def load_after_site_loss(plan: Plan) -> ClusterLoad | None:
    """Return the load after the worst loss of a site, if the cluster survives losing any site."""
    loss = worst_site_loss(plan)
    outcome = site_failure(plan)
    if loss is None or outcome is None or not outcome.is_survived:
        return None
    memory = _usage(loss.today.memory_gib, loss.grown.memory_gib, loss.available_gib)
    cpu = _usage(loss.today.vcpus, loss.grown.vcpus, loss.max_vcpus)
    offline = outcome.stopped + outcome.cut_off
    if memory is None:
        return None
    is_slower = not offline and site_lacks_only_cpu(plan)
    return ClusterLoad(len(loss.nodes), memory, cpu, len(loss.grown.left_out), offline, is_slower)


def site_lacks_only_cpu(plan: Plan) -> bool:
    """Return whether the loss of a site exceeds the limit for vCPUs, but no other capacity."""
    return not _fits_after_site_loss(plan) and _fits_after_site_loss(without_ratio(plan))


def _fits_after_site_loss(plan: Plan) -> bool:
    loss = worst_site_loss(plan)
    return loss is None or loss.fits


@once_per_plan
def storage_shortage(plan: Plan) -> Shortage:
    """Return the worst shortage of space on any volume, array or storage pool."""
    pool = pool_space(plan)
    if pool and not pool.undecided and pool.taken_gib > pool.raw_gib:
        return Shortage.TODAY
    volumes = volumes_by_array(plan)
    for space in array_spaces(plan):
        array = space.array
        if array.usable_gib:
            allocated_gib = sum(volume.size_gib or 0 for volume in volumes[array.name.casefold()])
            if allocated_gib + space.others_gib > array.usable_gib:
                return Shortage.TODAY
    # ``unplaced_spaces`` lists the disks that have no volume, and then the total of all disks and
    # volumes. Only that total shows whether they fit.
    overall_total = unplaced_spaces(plan)[1:]
    spaces = (*volume_spaces(plan), *overall_total)
    return max(map(_shortage, spaces), default=Shortage.NONE)


def _shortage(space: VolumeSpace) -> Shortage:
    if space.spare_gib is None or space.spare_gib >= 0:
        return Shortage.NONE
    free_gib = round((space.volume.size_gib or 0) - space.taken_gib, 6)
    if free_gib < 0:
        return Shortage.TODAY
    return Shortage.GROWTH if free_gib < space.growth_gib else Shortage.FREE_SPACE


def _usage(today: float | None, grown: float | None, available: float | None) -> Usage | None:
    if today is None or grown is None or not available:
        return None
    return Usage(today / available, grown / available)
