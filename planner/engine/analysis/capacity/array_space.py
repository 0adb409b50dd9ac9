"""Calculates the storage array space used by volumes, replicas and snapshots."""

from dataclasses import dataclass, replace

from planner.engine.analysis.plan_field import PlanField
from planner.engine.core.caching import once_per_plan
from planner.engine.core.editing.assumptions import assumed_places, is_assumed
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.running.added_parts import increase
from planner.engine.core.running.baseline import existing_device, is_client_hardware
from planner.engine.core.running.guessed_hardware import (
    has_guessed_volumes,
    without_leftover_volumes,
)
from planner.engine.core.text.formatting import GIB_PER_TIB, gib_to_tb
from planner.engine.core.workload.vms import disks_by_volume
from planner.engine.schema import StorageArray, Volume

LOG_LUN_GIB = 10  # holds the default Storage Replica log of 8 GB (fact REC-19)


@once_per_plan
def volumes_by_array(plan: Plan) -> dict[str, list[Volume]]:
    """Return the volumes on each array, keyed by casefolded array name.

    A volume that names no array is assigned to the plan's only array, unless the storage type is
    Storage Spaces Direct or is not set.
    """
    arrays = plan.storage.arrays
    volumes: dict[str, list[Volume]] = {array.name.casefold(): [] for array in arrays}
    has_default_array = len(arrays) == 1 and plan.storage.type not in (
        None,
        "storage_spaces_direct",
    )
    default_array = arrays[0].name if has_default_array else None
    for volume in plan.storage.volumes:
        name = volume.array or default_array
        if name is not None and name.casefold() in volumes:
            volumes[name.casefold()].append(volume)
    return volumes


@dataclass(frozen=True, slots=True)
class ArraySpace:
    """Space usage of one storage array in GiB. A figure is None if an input is not set.

    Volumes count at full size even if they are thin provisioned, because they may fill up.
    ``copies_gib`` is used by replicas from other arrays and by Storage Replica logs, and
    ``snapshots_gib`` is the snapshot reserve of the array's own volumes. ``others_gib`` is what
    other systems use on the client's array, as far as its free space shows.
    """

    array: StorageArray
    volumes_gib: float | None
    copies_gib: float | None
    snapshots_gib: float | None
    undecided: tuple[PlanField, ...]
    others_gib: float = 0

    @property
    def assigned_gib(self) -> float:
        """Return the space that this cluster is known to take."""
        return sum(filter(None, (self.volumes_gib, self.copies_gib, self.snapshots_gib)))

    @property
    def spare_gib(self) -> float | None:
        """Return the array's free usable capacity, which is negative for a shortfall."""
        parts = (self.volumes_gib, self.copies_gib, self.snapshots_gib)
        known_parts = [part for part in parts if part is not None]
        if self.array.usable_gib is None or len(known_parts) < len(parts):
            return None
        return round(self.array.usable_gib - sum(known_parts) - self.others_gib, 6)


@once_per_plan
def array_spaces(plan: Plan) -> tuple[ArraySpace, ...]:
    """Return the space usage of each storage array, in plan order."""
    return tuple(
        replace(_array_space(plan, array), others_gib=_others_gib(plan, array))
        for array in plan.storage.arrays
    )


def available_gib(plan: Plan, array: StorageArray) -> float | None:
    """Return the free space of the client's array plus any planned expansion, if it is known."""
    if not is_client_hardware(plan, array):
        return None
    return expanded_free_gib(existing_device(plan, array), array)


def expanded_free_gib(today: StorageArray | None, array: StorageArray) -> float | None:
    """Return an array's free space plus the capacity that it gains over ``today``, if known."""
    free_gib = today.free_gib if today and array.free_gib is None else array.free_gib
    if free_gib is None:
        return None
    usable_today_gib = today.usable_gib if today else array.owned_usable_gib
    return free_gib + increase(usable_today_gib, array.usable_gib)


def unallocated_gib(today: Plan, plan: Plan, array: StorageArray) -> float | None:
    """Return the most that a kept array has left beside the volumes of ``today``, if known."""
    key = array.name.casefold()
    free_gib = expanded_free_gib(today.array_by_name[key], array)
    if free_gib is not None or array.usable_gib is None or is_calculated_minimum(plan, array):
        return free_gib
    used_gib, _ = space_in_use(today, key)
    return array.usable_gib - used_gib


def space_in_use(today: Plan, array_key: str) -> tuple[float, bool]:
    """Return the GiB in use on an array, and whether the size of every volume is known."""
    volumes = volumes_by_array(today)[array_key]
    used_gib, is_known = 0.0, bool(volumes)
    for volume in volumes:
        if volume.size_gib and not is_assumed(today, "storage", "volumes", volume.name, "size_gib"):
            used_gib += volume.size_gib
        else:
            disks = disks_by_volume(today).get(volume.name.casefold(), ())
            used_gib += sum(vm.count * (disk.size_gib or 0) for vm, disk in disks)
            is_known = False
    return used_gib, is_known


def assigned_today_gib(plan: Plan, array: StorageArray) -> float:
    """Return the space that the cluster already has on the client's array."""
    if not plan.is_existing:
        return 0
    if plan.baseline and (today := existing_device(plan, array)):
        return _array_space(plan.baseline, today).assigned_gib
    return _array_space(plan, array).assigned_gib


def added_gib(plan: Plan, space: ArraySpace) -> float:
    """Return how much of an array's free space the plan takes."""
    return round(space.assigned_gib - assigned_today_gib(plan, space.array), 6)


def space_limit_gib(plan: Plan, array: StorageArray) -> float | None:
    """Return the most that the cluster can take on an array whose free space is known."""
    free_gib = available_gib(plan, array)
    return None if free_gib is None else free_gib + assigned_today_gib(plan, array)


def _others_gib(plan: Plan, array: StorageArray) -> float:
    limit_gib = space_limit_gib(plan, array)
    return 0 if limit_gib is None else max(0, (array.usable_gib or 0) - limit_gib)


def _array_space(plan: Plan, array: StorageArray) -> ArraySpace:
    volumes = volumes_by_array(plan)
    name = array.name.casefold()
    own_volumes = volumes[name]
    replicated_volumes = [
        volume
        for other in plan.storage.arrays
        if other.replicates_to and other.replicates_to.casefold() == name
        for volume in volumes[other.name.casefold()]
    ]
    undecided = [
        (path("storage", "volumes", volume.name), field)
        for volume in own_volumes
        for field in ("size_gib", "snapshot_reserve_percent")
        if getattr(volume, field) is None
    ]
    if array.usable_gib is None:
        undecided.append((path("storage", "arrays", array.name), "usable_gib"))
    copies_gib = _total_gib(replicated_volumes)
    if copies_gib is not None:
        copies_gib += replica_logs_gib(plan, array)
    return ArraySpace(
        array,
        _total_gib(own_volumes),
        copies_gib,
        _snapshot_reserve_gib(own_volumes),
        tuple(undecided),
    )


def replica_logs_gib(plan: Plan, array: StorageArray) -> int:
    """Return the space for Storage Replica logs. Each data volume needs one on both arrays."""
    data_volumes = 0
    for source in plan.storage.arrays:
        if source.replicated_by != "storage_replica" or not source.replicates_to:
            continue
        if array.name.casefold() in (source.name.casefold(), source.replicates_to.casefold()):
            volumes = volumes_by_array(plan)[source.name.casefold()]
            data_volumes += sum(volume.purpose != "witness" for volume in volumes)
    return LOG_LUN_GIB * data_volumes


def _total_gib(volumes: list[Volume]) -> float | None:
    sizes = [volume.size_gib for volume in volumes if volume.size_gib is not None]
    return sum(sizes) if len(sizes) == len(volumes) else None


def _snapshot_reserve_gib(volumes: list[Volume]) -> float | None:
    snapshots = [
        volume.size_gib * volume.snapshot_reserve_percent / 100
        for volume in volumes
        if volume.size_gib is not None and volume.snapshot_reserve_percent is not None
    ]
    return sum(snapshots) if len(snapshots) == len(volumes) else None


def may_be_rated_in_tib(plan: Plan, array: StorageArray) -> bool:
    """Return whether today's volumes fit on their array only if its "TB" were meant as TiB.

    Many arrays count as Windows does. The volumes exist, so unless they are thin, that is a more
    likely explanation than a shortage.
    """
    today = without_leftover_volumes(plan.baseline or plan)
    old = existing_device(plan, array) if plan.baseline else array
    if not (plan.is_existing and old and array.usable_gib) or has_guessed_volumes(today):
        return False
    if _array_space(plan, array).assigned_gib > assigned_today_gib(plan, array):
        return False
    volumes = volumes_by_array(today)[old.name.casefold()]
    if not all(is_assumed(today, "storage", "volumes", volume.name, "thin") for volume in volumes):
        return False
    taken_gib = _array_space(today, old).assigned_gib
    # Two decimals leave room for the witness beside volumes that fill the array.
    fits_as_tib = round(taken_gib / GIB_PER_TIB, 2) <= round(gib_to_tb(array.usable_gib), 2)
    return taken_gib > array.usable_gib and fits_as_tib


def is_calculated_minimum(plan: Plan, array: StorageArray) -> bool:
    """Return whether an array's capacity was derived from its volumes, not from a product."""
    return path("storage", "arrays", array.name, "usable_gib") in assumed_places(plan)
