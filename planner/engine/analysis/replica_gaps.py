"""Finds what a plan must say about a replica before a client can be told to rely on it.

The failure analysis takes for granted that a replica is large enough and connected to the nodes.
"""

from collections.abc import Collection, Iterator

from planner.engine.analysis.capacity.array_space import volumes_by_array
from planner.engine.analysis.connections.storage_paths import array_cables
from planner.engine.analysis.failures import FailureResult
from planner.engine.analysis.failures.replicas import serving_arrays, storage_replica_of
from planner.engine.analysis.plan_field import PlanField
from planner.engine.core.hardware.hosted_arrays import is_hosted
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.schema import StorageArray


def takeover_gaps(plan: Plan, failure: FailureResult) -> tuple[PlanField, ...]:
    """Return the missing values of the replicas that take over by themselves in a failure."""
    if failure.outage:
        return ()
    taken_over = [
        name
        for name in failure.broken.arrays
        if len(serving_arrays(plan, name)) > 1 or storage_replica_of(plan, name)
    ]
    return replica_gaps(plan, taken_over)


def replica_gaps(plan: Plan, sources: Collection[str]) -> tuple[PlanField, ...]:
    """Return the missing values of the replicas of ``sources``, which are casefolded names."""
    gaps: list[PlanField] = []
    for name, array in plan.array_by_name.items():
        replica = plan.array_by_name.get((array.replicates_to or "").casefold())
        if replica and name in sources and volumes_by_array(plan)[name]:
            gaps += _missing_values(plan, replica)
    return tuple(gaps)


def _missing_values(plan: Plan, replica: StorageArray) -> Iterator[PlanField]:
    subject = path("storage", "arrays", replica.name)
    if not replica.ports:
        yield subject, "ports"
    elif not _is_cabled(plan, replica):
        for port in replica.ports:
            yield path("storage", "arrays", replica.name, "ports", port.name), "switch"
    if replica.usable_gib is None:
        yield subject, "usable_gib"


def _is_cabled(plan: Plan, array: StorageArray) -> bool:
    if is_hosted(plan, array) or any(port.switch for port in array.ports):
        return True
    return any(cable.end and cable.end.array is array for cable in array_cables(plan).values())
