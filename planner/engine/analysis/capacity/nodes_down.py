"""Compares capacity with zero, one and two nodes down, and finds the limiting resource."""

from dataclasses import dataclass

from planner.engine.analysis.capacity.memory import MemorySum, memory_with_nodes_down
from planner.engine.analysis.capacity.processors import ProcessorSum, processors_with_nodes_down
from planner.engine.analysis.capacity.storage_pool import pool_volumes
from planner.engine.analysis.failures.pool_copies import pool_tolerates
from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan

MIN_DOWN = 2  # always shown, whatever the plan tolerates


@dataclass(frozen=True, slots=True)
class NodesDown:
    """The cluster's memory and CPU capacity after its largest nodes fail.

    ``down`` is the number of failed nodes.
    """

    down: int
    tolerated: bool
    memory: MemorySum
    processors: ProcessorSum

    @property
    def fits(self) -> bool | None:
        """Return whether all highly available VMs fit, or None if a value is missing."""
        answers = (_fits(self.memory.demand_gib, self.memory.supply_left_gib), self._vcpus_fit)
        if False in answers:
            return False
        return None if None in answers else True

    @property
    def _vcpus_fit(self) -> bool | None:
        return _fits(self.processors.needed, self.processors.room)

    @property
    def limiting(self) -> str | None:
        """Return the resource with the higher utilization: ``memory`` or ``vcpus``.

        If only one utilization is known, return that resource if it is over capacity. Otherwise, an
        unknown utilization gives None.
        """
        shares = {
            "memory": _utilization(self.memory.demand_gib, self.memory.supply_left_gib),
            "vcpus": _utilization(self.processors.needed, self.processors.room),
        }
        known_shares = {name: share for name, share in shares.items() if share is not None}
        if len(known_shares) == len(shares):
            return max(known_shares, key=lambda name: known_shares[name])
        return next((name for name, share in known_shares.items() if share > 1), None)


@once_per_plan
def capacity_by_nodes_down(plan: Plan) -> tuple[NodesDown, ...]:
    """Return the capacity with zero, one, two and the tolerated number of nodes down.

    Cases that would leave no node running are omitted.
    """
    tolerated = plan.capacity.node_failures_to_tolerate
    down_counts = list(range(MIN_DOWN + 1))
    if tolerated > MIN_DOWN:
        down_counts.append(tolerated)
    return tuple(
        NodesDown(
            down,
            down <= tolerated,
            memory_with_nodes_down(plan, down),
            processors_with_nodes_down(plan, down),
        )
        for down in down_counts
        if down < max(1, len(plan.nodes))
    )


def loses_pool_volumes(plan: Plan, down: int) -> bool:
    """Return whether Storage Spaces Direct volumes can go offline with ``down`` nodes down.

    Nothing is claimed while a volume's resiliency is not set, which is an open question.
    """
    if plan.storage.type != "storage_spaces_direct" or not 0 < down < len(plan.nodes):
        return False
    is_resiliency_known = all(volume.resiliency for volume in pool_volumes(plan))
    return is_resiliency_known and not pool_tolerates(plan, down)


def _fits(needed: float | None, capacity: float | None) -> bool | None:
    return None if needed is None or capacity is None else needed <= capacity + 1e-6


def _utilization(needed: float | None, capacity: float | None) -> float | None:
    if needed is None or capacity is None:
        return None
    if not capacity:
        return float("inf") if needed else 0.0
    return needed / capacity
