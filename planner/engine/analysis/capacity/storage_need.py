"""Calculates how large the storage must be if each volume is sized for its VMs and reserves."""

from math import ceil

from planner.engine.analysis.capacity.array_space import array_spaces, volumes_by_array
from planner.engine.analysis.capacity.volume_space import unplaced_spaces, volume_spaces
from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan
from planner.engine.schema import StorageArray


def needed_volume_sizes(plan: Plan, *, with_growth: bool = True) -> dict[str, int]:
    """Return the GiB that each volume needs, by name. The result is empty if that is not known."""
    spaces = volume_spaces(plan)
    usable_share = 1 - plan.capacity.volume_free_percent / 100
    if usable_share <= 0 or unplaced_spaces(plan) or any(space.undecided for space in spaces):
        return {}
    sizes = {}
    for space in spaces:
        if space.taken_gib or space.volume.purpose == "csv":
            files_gib = space.taken_gib + (space.growth_gib if with_growth else 0)
            sizes[space.volume.name] = ceil(round(files_gib / usable_share, 6))
    return sizes


def interim_sizes(plan: Plan) -> dict[str, int]:
    """Return the smaller size with which a CSV can start, until there is room to extend it."""
    needed_gib = needed_volume_sizes(plan, with_growth=False)
    sizes = {}
    for volume in plan.storage.volumes:
        if volume.purpose == "csv" and needed_gib.get(volume.name):
            sizes[volume.name] = needed_gib[volume.name]
    return sizes


def shares_datastores(plan: Plan, array: StorageArray) -> bool:
    """Return whether the VMs leave VMware for an array that seems to hold them today."""
    if not (plan.is_vmware_migration and array.owned) or array.free_gib is None:
        return False
    return (array.usable_gib or 0) - array.free_gib >= _disks_gib(plan)


def _disks_gib(plan: Plan) -> float:
    return sum(vm.count * (disk.size_gib or 0) for vm in plan.vms for disk in vm.disks)


@once_per_plan
def sizes_after_retirement(plan: Plan) -> dict[str, int]:
    """Return the GiB to which volumes can grow for their reserves once the datastores are gone."""
    sizes: dict[str, int] = {}
    for array in plan.storage.arrays:
        if not shares_datastores(plan, array):
            continue
        needed = needed_volume_sizes(plan)
        volumes = volumes_by_array(plan)[array.name.casefold()]
        short = [
            volume for volume in volumes if needed.get(volume.name, 0) > (volume.size_gib or 0)
        ]
        added_gib = sum(needed[volume.name] - (volume.size_gib or 0) for volume in short)
        if added_gib <= _disks_gib(plan):
            sizes |= {volume.name: needed[volume.name] for volume in short}
    return sizes


def needed_array_gib(plan: Plan, array: StorageArray) -> int | None:
    """Return the usable capacity that an array needs, or None if that is not known."""
    space = next(space for space in array_spaces(plan) if space.array == array)
    sizes = needed_volume_sizes(plan)
    if not sizes or space.spare_gib is None:
        return None
    volumes_gib = sum(
        sizes.get(volume.name, volume.size_gib or 0)
        * (1 + (volume.snapshot_reserve_percent or 0) / 100)
        for volume in volumes_by_array(plan)[array.name.casefold()]
    )
    return ceil(round(volumes_gib + (space.copies_gib or 0) + space.others_gib, 6))


def is_too_small(plan: Plan, array: StorageArray) -> bool:
    """Return whether no choice of volume sizes lets an array hold its VMs and their reserves."""
    return (needed_array_gib(plan, array) or 0) > (array.usable_gib or 0)
