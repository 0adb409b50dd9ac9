"""Determines which array takes over from another one. Array names are casefolded."""

from planner.engine.analysis.connections.storage_paths import paths
from planner.engine.core.plan import Plan
from planner.engine.schema import Node, StorageArray

SYNCHRONOUS_MS = 5  # Storage Replica needs a shorter round trip to replicate synchronously (HB-10)


def is_replicated_by_array(array: StorageArray) -> bool:
    return bool(array.replicates_to) and array.replicated_by != "storage_replica"


def standby_arrays(plan: Plan) -> frozenset[str]:
    """Return the arrays that present no LUNs until an administrator promotes their replicas."""
    replicas = frozenset(
        (array.replicates_to or "").casefold()
        for array in plan.storage.arrays
        if is_replicated_by_array(array) and array.automatic_failover is False
    )
    in_use = {(volume.array or "").casefold() for volume in plan.storage.volumes}
    if not any(in_use):  # no volume names its array, so any array may hold the originals
        return frozenset()
    return replicas - in_use


def may_fail_over(plan: Plan, array: StorageArray) -> bool:
    """Return whether an array has a replica, but the plan leaves open if it takes over by itself.

    With Storage Replica, that is open only if the sites are too far apart for synchronous
    replication. Otherwise, its failover is taken to be automatic.
    """
    if not array.replicates_to or array.automatic_failover is not None:
        return False
    return is_replicated_by_array(array) or _is_distant(plan, array)


def _is_distant(plan: Plan, array: StorageArray) -> bool:
    replica = plan.array_by_name.get((array.replicates_to or "").casefold())
    sites = {
        (storage_array.site or "").casefold() for storage_array in (array, replica) if storage_array
    }
    return any(
        (link.round_trip_ms or 0) >= SYNCHRONOUS_MS
        for link in plan.site_links
        if {(link.a or "").casefold(), (link.b or "").casefold()} == sites
    )


def uses_only_partner(plan: Plan, node: Node, array: StorageArray) -> bool:
    """Return whether a node is connected to the other array of a replicated pair, but not this one.

    This is how Storage Replica and active-active arrays with non-uniform access are cabled.
    """
    name = array.name.casefold()
    replica = (array.replicates_to or "").casefold()
    partners = (
        other
        for other in plan.storage.arrays
        if other.name.casefold() == replica or (other.replicates_to or "").casefold() == name
    )
    return not paths(plan, node, array) and any(paths(plan, node, other) for other in partners)


def serving_arrays(plan: Plan, array: str) -> frozenset[str]:
    """Return the arrays through which the nodes can use the volumes of ``array``.

    An active-active pair presents each volume from both arrays, so VMs do not notice a takeover.
    """
    source = plan.array_by_name.get(array)
    if source is None or not (source.automatic_failover and is_replicated_by_array(source)):
        return frozenset((array,))
    return frozenset((array, (source.replicates_to or array).casefold()))


def storage_replica_of(plan: Plan, array: str) -> str | None:
    """Return the array that takes over from ``array`` through Storage Replica, or None.

    The cluster brings the copy online, and the VMs restart.
    """
    source = plan.array_by_name.get(array)
    if source is None or source.replicated_by != "storage_replica" or not source.replicates_to:
        return None
    is_automatic = source.automatic_failover
    if is_automatic is None:
        is_automatic = not _is_distant(plan, source)
    return source.replicates_to.casefold() if is_automatic else None
