"""Explains what a failure does to the volumes and the paths to them."""

from collections.abc import Iterator

from planner.analysis.failures.components import nodes_named
from planner.analysis.failures.impact import Impact
from planner.analysis.failures.phrases import by_number, describe_failed_path, names_text
from planner.analysis.failures.pool_copies import PoolDamage, tolerated_failures
from planner.analysis.failures.replicas import serving_arrays, storage_replica_of
from planner.analysis.failures.vm_requirements import intact_cluster
from planner.analysis.failures.volume_state import array_of_volume
from planner.analysis.fault_domains import (
    fault_domains,
    pool_domains,
    why_not_chassis,
    why_not_racks,
)
from planner.analysis.resiliency import FOR_TWO_SERVERS, RACK_LEVEL, RESILIENCY_WORDS
from planner.core.formatting import pluralize
from planner.core.hosted_arrays import hosted_arrays
from planner.schema import StorageArray, Volume


def explain_pool_volumes(after: Impact) -> Iterator[str]:
    """Yield sentences that explain why Storage Spaces Direct volumes are offline."""
    plan = after.plan
    lost = [v for v in plan.storage.volumes if v.name.casefold() in after.data]
    if in_pool := [volume for volume in lost if array_of_volume(plan, volume) is None]:
        yield _explain_offline_pool_volumes(after, in_pool)
        yield from _explain_missing_fault_domains(after)


def explain_array_volumes(after: Impact) -> Iterator[str]:
    """Yield sentences that explain why volumes on arrays are offline or have failed over."""
    plan = after.plan
    lost = [v for v in plan.storage.volumes if v.name.casefold() in after.data]
    cut: dict[str, list[str]] = {}
    nodes = nodes_named(plan, after.now.running)
    for array in plan.storage.arrays:
        names = [v.name for v in lost if array_of_volume(plan, v) == array.name.casefold()]
        if names and serving_arrays(plan, array.name.casefold()) <= after.now.broken.arrays:
            yield _explain_failed_array(after, array, names)
        elif names:
            way = describe_failed_path(after, nodes, "array", array.name.casefold())
            cut.setdefault(way, []).append(array.name)
        elif array.name.casefold() in after.now.broken.arrays or after.left.copied:
            yield from _explain_takeover(after, array)
    for way, arrays in cut.items():
        yield f"{names_text(nodes)} can reach {names_text(arrays)} only through {way}."
    if cut:
        yield from _explain_missing_mpio(after)
    if shares := [v.name for v in plan.storage.volumes if v.name.casefold() in after.left.reopened]:
        yield (
            f"{names_text(shares)} {by_number(shares, 'is', 'are')} not continuously available, so "
            "the VMs that use the failed controller lose their disks and restart."
        )


def _explain_missing_fault_domains(after: Impact) -> Iterator[str]:
    kinds = {part.kind for part in after.parts}
    for kind, name, why_not in (
        ("rack", "racks", why_not_racks),
        ("chassis", "chassis", why_not_chassis),
    ):
        if kind in kinds and not pool_domains(after.plan) and (reason := why_not(after.plan)):
            yield f"The {name} cannot be fault domains, because {reason}."


def _explain_missing_mpio(after: Impact) -> Iterator[str]:
    before = intact_cluster(after.plan).views.values()
    has_spare = any(n > 1 for view in before for (to, _), n in view.ways.items() if to == "array")
    if after.plan.storage.mpio.enabled is False and has_spare and not after.plan.has_storage("smb"):
        yield "Without MPIO, no other path takes over."


def explain_storage_detours(after: Impact) -> Iterator[str]:
    """Yield sentences about storage traffic that takes a detour."""
    if after.far:
        yield _explain_redirected_io(after)
        yield from _explain_missing_mpio(after)
    if after.rerouted:
        yield _explain_lost_storage_network(after)
    for array in after.paused:
        yield (
            f"I/O pauses while the standby controller of {array.name} takes over, so the MPIO and "
            "disk timers must be set as the vendor specifies."
        )


def _explain_failed_array(after: Impact, array: StorageArray, volumes: list[str]) -> str:
    stored = f"{names_text(volumes)} {by_number(volumes, 'is', 'are')} stored"
    if not array.replicates_to:
        return f"{stored} only on {array.name}."
    is_down = array.replicates_to.casefold() in after.now.broken.arrays
    if is_down or storage_replica_of(after.plan, array.name.casefold()):
        replica = f"the replica on {array.replicates_to} is also unavailable"
    elif array.automatic_failover is None:
        replica = f"the plan does not say that {array.replicates_to} takes over automatically"
    else:
        replica = f"failover to the replica on {array.replicates_to} is not automatic"
    return f"{stored} on {array.name}, and {replica}."


def _explain_takeover(after: Impact, array: StorageArray) -> Iterator[str]:
    """Yield a sentence if the replica of ``array`` now serves some of its volumes."""
    plan, key = after.plan, array.name.casefold()
    own = [each.name for each in plan.storage.volumes if array_of_volume(plan, each) == key]
    if copied := [name for name in own if name.casefold() in after.left.copied]:
        yield (
            f"Storage Replica brings {names_text(copied)} online on {array.replicates_to}, "
            "and the affected VMs restart."
        )
    elif own and key in after.now.broken.arrays and len(serving_arrays(plan, key)) > 1:
        yield f"{array.replicates_to} continues to serve the volumes of {array.name}."


def _explain_lost_storage_network(after: Impact) -> str:
    plan = after.plan
    nodes = names_text(nodes_named(plan, after.rerouted))
    if hosted := hosted_arrays(plan):
        return (
            f"{nodes} can no longer synchronize {names_text(each.name for each in hosted)}, so "
            "only one copy of the data stays current."
        )
    alone = nodes_named(plan, {name for name in after.rerouted if not after.now.views[name].copies})
    if 0 < len(alone) < len(after.rerouted) - 1:
        loses, its = by_number(alone, "loses", "lose"), by_number(alone, "its", "their")
        cause = f"{names_text(alone)} {loses} all storage networks, so {its}"
    else:
        cause = f"{nodes} no longer share a storage network, so their"
    return f"{cause} storage traffic moves to the other cluster networks and may slow down the VMs."


def _explain_offline_pool_volumes(after: Impact, volumes: list[Volume]) -> str:
    """Return a sentence that explains why Storage Spaces Direct volumes are offline."""
    plan = after.plan
    pool = PoolDamage(plan, after.now.there, after.now.broken.drives)
    weakest = min(volumes, key=tolerated_failures)
    names, down = names_text(volume.name for volume in volumes), len(pool.nodes_down)
    offline = f"{names} {by_number(volumes, 'is', 'are')} offline because"
    resiliency = RESILIENCY_WORDS.get(weakest.resiliency or "", "a two-way mirror")
    if pool.drives_down and not pool.has_copy(weakest):
        if weakest.resiliency in FOR_TWO_SERVERS:
            return (
                f"{offline} a nested volume tolerates only one failed capacity drive, and no "
                "failed cache drive, in the node that holds the remaining copies."
            )
        risk = "" if down else " Data may have to be restored from backup."
        return f"{offline} these failures affect more copies than {resiliency} can tolerate.{risk}"
    if not pool.has_quorum(weakest):
        drives = pool.drives_down.total()
        also = f" and {pluralize(drives, 'more drive')}" if drives else ""
        gone = f"{down} of {len(plan.nodes)} nodes{also}"
        return f"{offline} the storage pool loses quorum with {gone} down."
    if weakest.resiliency == RACK_LEVEL and pool_domains(plan):
        return f"{offline} two nodes are down in each rack."
    tolerated, hit = tolerated_failures(weakest), pool.domains_hit
    if (domains := fault_domains(plan)) and pool_domains(plan):
        places = pluralize(
            tolerated, domains.kind, "racks" if domains.kind == "rack" else "chassis"
        )
        return f"{names} can tolerate failures in at most {places}, but {hit} are affected."
    return (
        f"{names} can tolerate the failure of at most {pluralize(tolerated, 'node')}, but {down} "
        f"{'is' if down == 1 else 'are'} down."
    )


def _explain_redirected_io(after: Impact) -> str:
    """Return a sentence that names the nodes that now reach storage through another node."""
    plan = after.plan
    nodes = nodes_named(plan, after.far)
    if after.now.broken.arrays:
        has, its = by_number(nodes, "has", "have"), by_number(nodes, "its", "their")
        return (
            f"{names_text(nodes)} {has} no path to the remaining storage, so {its} I/O is "
            "redirected through another node."
        )
    arrays = {array_of_volume(plan, v) for v in plan.storage.volumes if _is_far(after, v.name)}
    to = names_text(each.name for each in plan.storage.arrays if each.name.casefold() in arrays)
    loses, its = by_number(nodes, "loses", "lose"), by_number(nodes, "its", "their")
    way = describe_failed_path(after, nodes, "array")
    return (
        f"{names_text(nodes)} {loses} all paths to {to} (via {way}), so {its} I/O is redirected "
        "through another node."
    )


def _is_far(after: Impact, volume: str) -> bool:
    return any(volume.casefold() in volumes for volumes in after.far.values())
