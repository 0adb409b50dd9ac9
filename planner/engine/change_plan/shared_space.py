"""Checks whether an array can hold a new cluster's volumes beside those of the running one."""

import math
from collections.abc import Collection, Iterator
from dataclasses import dataclass, replace

from planner.engine.analysis.capacity.array_space import (
    array_spaces,
    expanded_free_gib,
    is_calculated_minimum,
    space_in_use,
    volumes_by_array,
)
from planner.engine.analysis.capacity.storage_need import interim_sizes
from planner.engine.analysis.failures.volume_state import array_of_volume
from planner.engine.core.paths import with_value
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import gib
from planner.engine.core.text.name_series import next_name
from planner.engine.schema import Volume

TEST_VOLUME_GIB = 64  # for the test VM and its ISO file


@dataclass(frozen=True)
class SharedSpace:
    """The space on an array that both clusters use. ``usable_gib`` is None if it is not known.

    Unless ``has_known_volumes``, ``old_gib`` is a lower bound that counts the VMs' disks.
    An entered ``free_gib`` counts for more than the capacity and the old volumes.
    """

    array: str
    usable_gib: float | None
    old_gib: float
    has_known_volumes: bool
    new_gib: float
    free_gib: float | None

    @property
    def is_known(self) -> bool:
        return self.free_gib is not None or (self.has_known_volumes and self.usable_gib is not None)

    @property
    def missing_gib(self) -> int:
        if self.free_gib is not None:
            return max(0, math.ceil(self.new_gib - self.free_gib))
        if self.usable_gib is None:
            return 0
        return max(0, math.ceil(self.old_gib + self.new_gib - self.usable_gib))


def shortfalls(today: Plan, target: Plan, kept: Collection[Volume]) -> Iterator[str]:
    for space in _shared_spaces(today, target, kept):
        if not space.missing_gib:
            continue
        yield (
            f"{space.array} is at least {gib(space.missing_gib)} short while both clusters run. "
            f"{_describe_use(space)}, and the new volumes need {gib(space.new_gib)}. "
            f"The build cannot start until {space.array} is expanded or replaced."
        )


def _describe_use(space: SharedSpace) -> str:
    if space.free_gib is not None:
        return f"It has {gib(space.free_gib)} free"
    contents = "the existing volumes" if space.has_known_volumes else "today's VMs"
    return f"Of its {gib(space.usable_gib or 0)}, {contents} take {gib(space.old_gib)} at full size"


def with_interim_volumes(today: Plan, target: Plan, kept: Collection[Volume]) -> Plan:
    """Return the new cluster with smaller volumes, if only those fit beside the old ones."""
    if not _missing_gib(today, target, kept):
        return target
    smaller = _with_least_sizes(today, target, kept)
    return target if _missing_gib(today, smaller, kept) else smaller


def short_for_copies(today: Plan, target: Plan, shares: Collection[Volume]) -> list[SharedSpace]:
    """Return the arrays that lack the space for a copy of every VM."""
    spaces = _shared_spaces(today, _with_least_sizes(today, target, shares), shares)
    return [space for space in spaces if space.missing_gib]


def _missing_gib(today: Plan, target: Plan, kept: Collection[Volume]) -> dict[str, int]:
    spaces = _shared_spaces(today, target, kept)
    return {space.array: space.missing_gib for space in spaces if space.missing_gib}


def _with_least_sizes(today: Plan, target: Plan, kept: Collection[Volume]) -> Plan:
    sizes = interim_sizes(target)
    volumes = []
    for volume in target.storage.volumes:
        takes_space = volume not in kept and array_of_volume(target, volume) in today.array_by_name
        if takes_space and sizes.get(volume.name, math.inf) < (volume.size_gib or 0):
            volumes.append(replace(volume, size_gib=sizes[volume.name]))
        else:
            volumes.append(volume)
    return replace(target, storage=replace(target.storage, volumes=tuple(volumes)))


def space_assumptions(today: Plan, target: Plan, kept: Collection[Volume]) -> Iterator[str]:
    for space in _shared_spaces(today, with_interim_volumes(today, target, kept), kept):
        if not space.missing_gib and not (space.is_known and space.new_gib):
            amount = f"at least {gib(space.new_gib)}" if space.new_gib else "enough space"
            yield f"{space.array} has {amount} unallocated for the new volumes."


def temporary_volume(plan: Plan, kept: Collection[Volume]) -> Volume | None:
    """Return a CSV for testing the new cluster, if it has none until a LUN is handed over."""
    volumes = plan.storage.volumes
    luns = [volume for volume in kept if plan.storage_of(volume) != "smb"]
    names = {lun.name for lun in luns}
    if not luns or any(volume.purpose == "csv" and volume.name not in names for volume in volumes):
        return None
    return Volume(
        name=next_name("Temporary0", [volume.name for volume in volumes]),
        purpose="csv",
        array=luns[0].array,
        size_gib=TEST_VOLUME_GIB,
        file_system="ntfs",
        lun_id=max(volume.lun_id or 0 for volume in volumes) + 1,
    )


def _shared_spaces(today: Plan, target: Plan, kept: Collection[Volume]) -> Iterator[SharedSpace]:
    if temporary := temporary_volume(target, kept):
        target = with_value(target, "storage/volumes", (*target.storage.volumes, temporary))
    for space in array_spaces(target):
        array, key = space.array, space.array.name.casefold()
        volumes = volumes_by_array(target)[key]
        new_volumes = [volume for volume in volumes if volume not in kept]
        if key not in today.array_by_name or not (new_volumes or space.copies_gib):
            continue
        planned_gib = (space.volumes_gib or 0) + (space.copies_gib or 0)
        old_gib, has_known_volumes = space_in_use(today, key)
        yield SharedSpace(
            array=array.name,
            usable_gib=None if is_calculated_minimum(target, array) else array.usable_gib,
            old_gib=old_gib,
            has_known_volumes=has_known_volumes,
            new_gib=max(0, planned_gib - _kept_gib(today, key, kept)),
            free_gib=expanded_free_gib(today.array_by_name[key], array),
        )


def _kept_gib(today: Plan, array_key: str, kept: Collection[Volume]) -> float:
    """Return the space that the kept volumes, or their replicas, already have on an array."""
    planned_sizes = {volume.name.casefold(): volume.size_gib or 0 for volume in kept}
    total_gib = 0.0
    for key, array in today.array_by_name.items():
        if array_key in (key, (array.replicates_to or "").casefold()):
            for volume in volumes_by_array(today)[key]:
                planned_gib = planned_sizes.get(volume.name.casefold(), 0)
                total_gib += min(planned_gib, volume.size_gib or planned_gib)
    return total_gib
