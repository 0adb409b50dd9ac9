"""Determines which volumes stay online after components fail, and which nodes reach them."""

from dataclasses import dataclass

from planner.analysis.failures.cluster_state import ClusterState, witness_disk
from planner.analysis.failures.pool_copies import PoolDamage
from planner.analysis.failures.replicas import serving_arrays, storage_replica_of
from planner.core.plan import Plan
from planner.schema import Volume


@dataclass(frozen=True, slots=True)
class VolumeState:
    """The availability of volumes after a failure. Names are casefolded.

    ``lost`` volumes are offline. ``far`` maps each node to the volumes that it has no direct path
    to. ``copied`` volumes are online on another array, where Storage Replica keeps a copy.
    ``reopened`` file shares lost their open files when another server took them over.
    """

    lost: frozenset[str]
    far: dict[str, frozenset[str]]
    copied: frozenset[str] = frozenset()
    reopened: frozenset[str] = frozenset()

    @property
    def interrupted(self) -> frozenset[str]:
        """Return the volumes that are online again, but whose VMs had to restart."""
        return self.copied | self.reopened


def volume_state(plan: Plan, now: ClusterState) -> VolumeState:
    """Return which volumes are offline, lack a direct path from a node, or run on a replica.

    ``now`` is the state of the cluster after a failure.
    """
    pool = PoolDamage(plan, now.there, now.broken.drives)
    offline: set[str] = set()
    copied: set[str] = set()
    far: dict[str, set[str]] = {name: set() for name in now.powered}
    access: dict[object, tuple[frozenset[str], bool]] = {}
    witness = _disk_in_use(plan) if now.broken.witness else None
    for volume in plan.storage.volumes:
        key = volume.name.casefold()
        if plan.storage_of(volume) == "storage_spaces_direct" and volume.array is None:
            if not pool.is_online(volume):
                offline.add(key)
        elif volume is witness:
            offline.add(key)
        elif array := array_of_volume(plan, volume):
            kind = (array, volume.presented_to, volume.purpose == "witness")
            if kind not in access:
                access[kind] = _direct_access(plan, now, volume, array)
            direct, is_copy = access[kind]
            if now.there.isdisjoint(direct):
                offline.add(key)
            elif is_copy:
                copied.add(key)
            for name in far.keys() - direct:
                far[name].add(key)
    return VolumeState(
        frozenset(offline),
        {name: frozenset(volumes) for name, volumes in far.items()},
        frozenset(copied),
        _reopened_shares(plan, now) - offline,
    )


def _reopened_shares(plan: Plan, state: ClusterState) -> frozenset[str]:
    """Return the shares that are not continuously available, on a file server that lost a node."""
    servers = {array for array, _ in state.broken.controllers}
    return frozenset(
        volume.name.casefold()
        for volume in (plan.volumes_on("smb") if servers else ())
        if not volume.continuously_available and array_of_volume(plan, volume) in servers
    )


def _direct_access(
    plan: Plan, state: ClusterState, volume: Volume, array: str
) -> tuple[frozenset[str], bool]:
    """Return the nodes with a path to a volume on ``array``, and whether they use its copy.

    If an active-active pair presents the original to only some nodes, the others use the replica.
    Storage Replica brings the copy of a data volume online if no running node reaches the original.
    """
    serving = serving_arrays(plan, array)
    presented_to = {name.casefold() for name in volume.presented_to or ()}
    original, others = {array}, serving - {array} if presented_to else serving
    direct = frozenset(
        [
            name
            for name, view in state.views.items()
            if not view.arrays.isdisjoint(original if name in presented_to else others)
        ]
    )
    replica = None if volume.purpose == "witness" else storage_replica_of(plan, array)
    if replica and state.there.isdisjoint(direct):
        near_copy = frozenset(name for name, view in state.views.items() if replica in view.arrays)
        if not state.there.isdisjoint(near_copy):
            return near_copy, True
    return direct, False


def newly_lost_volumes(
    plan: Plan, now: ClusterState, after: VolumeState, before: VolumeState
) -> frozenset[str]:
    """Return the casefolded names of the volumes that a failure takes offline.

    ``before`` is the state of the volumes before the failure, and ``after`` is their state after
    it. Volumes on a failed array are always included, unless a replica takes over.
    """
    on_failed_arrays = (
        volume.name.casefold()
        for volume in (plan.storage.volumes if now.broken.arrays else ())
        if (array := array_of_volume(plan, volume))
        and serving_arrays(plan, array) <= now.broken.arrays
    )
    return (after.lost - before.lost) | (frozenset(on_failed_arrays) - after.copied)


def _disk_in_use(plan: Plan) -> Volume | None:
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
