"""Explains what a failure does to the volumes and the paths to them."""

from collections.abc import Iterator

from planner.engine.analysis.failures.components import nodes_named
from planner.engine.analysis.failures.impact import Impact
from planner.engine.analysis.failures.phrases import by_number, describe_failed_path, names_text
from planner.engine.analysis.failures.pool_copies import PoolDamage, tolerated_failures
from planner.engine.analysis.failures.replicas import serving_arrays, storage_replica_of
from planner.engine.analysis.failures.vm_requirements import intact_cluster
from planner.engine.analysis.failures.volume_state import array_of_volume
from planner.engine.analysis.fault_domains import (
    fault_domains,
    pool_domains,
    why_not_chassis,
    why_not_racks,
)
from planner.engine.analysis.resiliency import FOR_TWO_SERVERS, RACK_LEVEL, RESILIENCY_WORDS
from planner.engine.core.hardware.hosted_arrays import hosted_arrays
from planner.engine.core.text.formatting import pluralize
from planner.engine.schema import StorageArray, Volume


def explain_pool_volumes(impact: Impact) -> Iterator[str]:
    """Yield sentences that explain why Storage Spaces Direct volumes are offline."""
    if volumes := _offline_volumes(impact, array=None):
        yield _explain_offline_pool_volumes(impact, volumes)
        yield from _explain_missing_fault_domains(impact)


def explain_array_volumes(impact: Impact) -> Iterator[str]:
    """Yield sentences that explain why volumes on arrays are offline or have failed over."""
    plan = impact.plan
    failed_arrays = impact.state.broken.arrays
    nodes = nodes_named(plan, impact.state.running)
    arrays_by_failed_path: dict[str, list[str]] = {}
    for array in plan.storage.arrays:
        key = array.name.casefold()
        volumes = [volume.name for volume in _offline_volumes(impact, key)]
        if volumes and serving_arrays(plan, key) <= failed_arrays:
            yield _explain_failed_array(impact, array, volumes)
        elif volumes:
            path = describe_failed_path(impact, nodes, "array", key)
            arrays_by_failed_path.setdefault(path, []).append(array.name)
        elif key in failed_arrays or impact.volume_state.copied:
            yield from _explain_takeover(impact, array)

    for path, arrays in arrays_by_failed_path.items():
        yield f"{names_text(nodes)} can reach {names_text(arrays)} only through {path}."
    if arrays_by_failed_path:
        yield from _explain_missing_mpio(impact)
    yield from _explain_reopened_shares(impact)


def _offline_volumes(impact: Impact, array: str | None) -> list[Volume]:
    """Return the data volumes that went offline on an array, or in the pool if it is None."""
    return [
        volume
        for volume in impact.plan.storage.volumes
        if volume.name.casefold() in impact.lost_data_volumes
        and array_of_volume(impact.plan, volume) == array
    ]


def _explain_reopened_shares(impact: Impact) -> Iterator[str]:
    volumes = impact.plan.storage.volumes
    shares = [
        volume.name for volume in volumes if volume.name.casefold() in impact.volume_state.reopened
    ]
    if shares:
        yield (
            f"{names_text(shares)} {by_number(shares, 'is', 'are')} not continuously available, so "
            "the VMs that use the failed controller lose their disks and restart."
        )


def _explain_missing_fault_domains(impact: Impact) -> Iterator[str]:
    if pool_domains(impact.plan):
        return
    kinds = {part.kind for part in impact.parts}
    if "rack" in kinds and (reason := why_not_racks(impact.plan)):
        yield f"The racks cannot be fault domains, because {reason}."
    if "chassis" in kinds and (reason := why_not_chassis(impact.plan)):
        yield f"The chassis cannot be fault domains, because {reason}."


def _explain_missing_mpio(impact: Impact) -> Iterator[str]:
    before = intact_cluster(impact.plan).views.values()
    has_spare = any(
        count > 1
        for view in before
        for (kind, _), count in view.path_counts.items()
        if kind == "array"
    )
    if (
        impact.plan.storage.mpio.enabled is False
        and has_spare
        and not impact.plan.has_storage("smb")
    ):
        yield "Without MPIO, no other path takes over."


def explain_storage_detours(impact: Impact) -> Iterator[str]:
    """Yield sentences about storage traffic that takes a detour."""
    if impact.redirected_csvs:
        yield _explain_redirected_io(impact)
        yield from _explain_missing_mpio(impact)
    if impact.rerouted:
        yield _explain_lost_storage_network(impact)
    for array in impact.paused:
        yield (
            f"I/O pauses while the standby controller of {array.name} takes over, so the MPIO and "
            "disk timers must be set as the vendor specifies."
        )


def _explain_failed_array(impact: Impact, array: StorageArray, volumes: list[str]) -> str:
    stored = f"{names_text(volumes)} {by_number(volumes, 'is', 'are')} stored"
    if not array.replicates_to:
        return f"{stored} only on {array.name}."
    is_down = array.replicates_to.casefold() in impact.state.broken.arrays
    if is_down or storage_replica_of(impact.plan, array.name.casefold()):
        replica = f"the replica on {array.replicates_to} is also unavailable"
    elif array.automatic_failover is None:
        replica = f"the plan does not say that {array.replicates_to} takes over automatically"
    else:
        replica = f"failover to the replica on {array.replicates_to} is not automatic"
    return f"{stored} on {array.name}, and {replica}."


def _explain_takeover(impact: Impact, array: StorageArray) -> Iterator[str]:
    """Yield a sentence if the replica of ``array`` now serves some of its volumes."""
    plan = impact.plan
    key = array.name.casefold()
    volumes = [
        volume.name for volume in plan.storage.volumes if array_of_volume(plan, volume) == key
    ]
    if copied := [name for name in volumes if name.casefold() in impact.volume_state.copied]:
        yield (
            f"Storage Replica brings {names_text(copied)} online on {array.replicates_to}, "
            "and the affected VMs restart."
        )
    elif volumes and key in impact.state.broken.arrays and len(serving_arrays(plan, key)) > 1:
        yield f"{array.replicates_to} continues to serve the volumes of {array.name}."


def _explain_lost_storage_network(impact: Impact) -> str:
    plan = impact.plan
    nodes = names_text(nodes_named(plan, impact.rerouted))
    if hosted := hosted_arrays(plan):
        return (
            f"{nodes} can no longer synchronize {names_text(array.name for array in hosted)}, so "
            "only one copy of the data stays current."
        )
    isolated_nodes = nodes_named(
        plan, {name for name in impact.rerouted if not impact.state.views[name].storage_segments}
    )
    other_node_count = len(impact.rerouted) - len(isolated_nodes)
    if isolated_nodes and other_node_count >= 2:
        loses = by_number(isolated_nodes, "loses", "lose")
        its = by_number(isolated_nodes, "its", "their")
        cause = f"{names_text(isolated_nodes)} {loses} all storage networks, so {its}"
    else:
        cause = f"{nodes} no longer share a storage network, so their"
    return f"{cause} storage traffic moves to the other cluster networks and may slow down the VMs."


def _explain_offline_pool_volumes(impact: Impact, volumes: list[Volume]) -> str:
    """Return a sentence that explains why Storage Spaces Direct volumes are offline."""
    plan = impact.plan
    pool = PoolDamage(plan, impact.state.remaining, impact.state.broken.drives)
    weakest = min(volumes, key=tolerated_failures)
    names = names_text(volume.name for volume in volumes)
    down = len(pool.nodes_down)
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
        and_drives = f" and {pluralize(drives, 'more drive')}" if drives else ""
        failures = f"{down} of {len(plan.nodes)} nodes{and_drives}"
        return f"{offline} the storage pool loses quorum with {failures} down."
    if weakest.resiliency == RACK_LEVEL and pool_domains(plan):
        return f"{offline} two nodes are down in each rack."
    tolerated = tolerated_failures(weakest)
    damaged = pool.damaged_domains
    if (domains := fault_domains(plan)) and pool_domains(plan):
        places = pluralize(
            tolerated, domains.kind, "racks" if domains.kind == "rack" else "chassis"
        )
        return f"{names} can tolerate failures in at most {places}, but {damaged} are affected."
    return (
        f"{names} can tolerate the failure of at most {pluralize(tolerated, 'node')}, but {down} "
        f"{'is' if down == 1 else 'are'} down."
    )


def _explain_redirected_io(impact: Impact) -> str:
    """Return a sentence that names the nodes that now reach storage through another node."""
    plan = impact.plan
    nodes = nodes_named(plan, impact.redirected_csvs)
    if impact.state.broken.arrays:
        have = by_number(nodes, "has", "have")
        its = by_number(nodes, "its", "their")
        return (
            f"{names_text(nodes)} {have} no path to the remaining storage, so {its} I/O is "
            "redirected through another node."
        )
    arrays = {
        array_of_volume(plan, volume)
        for volume in plan.storage.volumes
        if _is_redirected(impact, volume.name)
    }
    array_names = names_text(
        array.name for array in plan.storage.arrays if array.name.casefold() in arrays
    )
    loses = by_number(nodes, "loses", "lose")
    its = by_number(nodes, "its", "their")
    path = describe_failed_path(impact, nodes, "array")
    return (
        f"{names_text(nodes)} {loses} all paths to {array_names} (via {path}), so {its} I/O is "
        "redirected through another node."
    )


def _is_redirected(impact: Impact, volume: str) -> bool:
    return any(volume.casefold() in volumes for volumes in impact.redirected_csvs.values())
