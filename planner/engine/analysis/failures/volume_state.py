"""Determines which volumes stay online after components fail, and which nodes reach them."""

from collections.abc import Set
from dataclasses import dataclass

from planner.engine.analysis.failures.cluster_state import ClusterState, witness_disk
from planner.engine.analysis.failures.pool_copies import PoolDamage
from planner.engine.analysis.failures.replicas import serving_arrays, storage_replica_of
from planner.engine.core.plan import Plan
from planner.engine.schema import Volume


@dataclass(frozen=True, slots=True)
class VolumeState:
    """The availability of volumes after a failure. Names are casefolded.

    ``lost`` volumes are offline. ``indirect_by_node`` maps each node to the volumes that it has no
    direct path to. ``copied`` volumes are online on another array, where Storage Replica keeps a
    copy. ``reopened`` file shares lost their open files when another server took them over.
    """

    lost: frozenset[str]
    indirect_by_node: dict[str, frozenset[str]]
    copied: frozenset[str] = frozenset()
    reopened: frozenset[str] = frozenset()

    @property
    def interrupted(self) -> frozenset[str]:
        """Return the volumes that are online again, but whose VMs had to restart."""
        return self.copied | self.reopened


def volume_state(plan: Plan, state: ClusterState) -> VolumeState:
    """Return which volumes are offline, lack a direct path from a node, or run on a replica.

    ``state`` is the state of the cluster after a failure.
    """
    pool = PoolDamage(plan, state.remaining, state.broken.drives)
    offline: set[str] = set()
    copied: set[str] = set()
    indirect_by_node: dict[str, set[str]] = {name: set() for name in state.powered}
    access_cache: dict[object, tuple[frozenset[str], bool]] = {}
    failed_witness = _active_witness_disk(plan) if state.broken.witness else None
    for volume in plan.storage.volumes:
        key = volume.name.casefold()
        if plan.storage_of(volume) == "storage_spaces_direct" and volume.array is None:
            if not pool.is_online(volume):
                offline.add(key)
        elif volume is failed_witness:
            offline.add(key)
        elif array := array_of_volume(plan, volume):
            # Access depends only on the values in this key, so many volumes share one result.
            access_key = (array, volume.presented_to, volume.purpose == "witness")
            if access_key not in access_cache:
                access_cache[access_key] = _direct_access(plan, state, volume, array)
            direct_nodes, is_copy = access_cache[access_key]
            if state.remaining.isdisjoint(direct_nodes):
                offline.add(key)
            elif is_copy:
                copied.add(key)
            for name in indirect_by_node.keys() - direct_nodes:
                indirect_by_node[name].add(key)
    return VolumeState(
        frozenset(offline),
        {name: frozenset(volumes) for name, volumes in indirect_by_node.items()},
        frozenset(copied),
        _reopened_shares(plan, state) - offline,
    )


def _reopened_shares(plan: Plan, state: ClusterState) -> frozenset[str]:
    """Return the shares that are not continuously available, on a file server that lost a node."""
    servers = {array for array, _ in state.broken.controllers}
    if not servers:
        return frozenset()
    return frozenset(
        volume.name.casefold()
        for volume in plan.volumes_on("smb")
        if not volume.continuously_available and array_of_volume(plan, volume) in servers
    )


def _direct_access(
    plan: Plan, state: ClusterState, volume: Volume, array: str
) -> tuple[frozenset[str], bool]:
    """Return the nodes with a path to a volume on ``array``, and whether they use its copy.

    If an active-active pair presents the original to only some nodes, the others use the replica.
    Storage Replica brings the copy of a data volume online if no running node reaches the original.
    """
    arrays = serving_arrays(plan, array)
    if volume.presented_to:
        presented_to = {name.casefold() for name in volume.presented_to}
        nodes = _nodes_reaching(state, {array}) & presented_to
        nodes |= _nodes_reaching(state, arrays - {array}) - presented_to
    else:
        nodes = _nodes_reaching(state, arrays)

    replica = None if volume.purpose == "witness" else storage_replica_of(plan, array)
    if replica and state.remaining.isdisjoint(nodes):
        replica_nodes = _nodes_reaching(state, {replica})
        if state.remaining & replica_nodes:
            return replica_nodes, True
    return nodes, False


def _nodes_reaching(state: ClusterState, arrays: Set[str]) -> frozenset[str]:
    """Return the nodes that have a path to any of these arrays."""
    return frozenset(
        [node for node, view in state.views.items() if not view.arrays.isdisjoint(arrays)]
    )


def newly_lost_volumes(
    plan: Plan, state: ClusterState, after: VolumeState, before: VolumeState
) -> frozenset[str]:
    """Return the casefolded names of the volumes that a failure takes offline.

    Volumes on a failed array are always included, unless a replica takes over.
    """
    on_failed_arrays = set()
    if state.broken.arrays:
        for volume in plan.storage.volumes:
            array = array_of_volume(plan, volume)
            if array and serving_arrays(plan, array) <= state.broken.arrays:
                on_failed_arrays.add(volume.name.casefold())
    return (after.lost - before.lost) | (on_failed_arrays - after.copied)


def _active_witness_disk(plan: Plan) -> Volume | None:
    return witness_disk(plan) if plan.quorum.witness.type in ("disk", "disk_only") else None


def array_of_volume(plan: Plan, volume: Volume) -> str | None:
    """Return the casefolded name of a volume's array, defaulting to the plan's only array.

    Return None for volumes in the Storage Spaces Direct pool.
    """
    if volume.array is not None:
        return volume.array.casefold()
    if plan.storage_of(volume) == "storage_spaces_direct":
        return None
    return plan.storage.arrays[0].name.casefold() if len(plan.storage.arrays) == 1 else None
