"""Rules about the space that virtual disks need on volumes and arrays."""

from collections.abc import Iterator
from heapq import nlargest

from planner.engine.analysis.capacity.array_space import (
    added_gib,
    array_spaces,
    available_gib,
    volumes_by_array,
)
from planner.engine.analysis.capacity.storage_need import sizes_after_retirement
from planner.engine.analysis.capacity.usable_storage import usable_storage_gib
from planner.engine.analysis.capacity.volume_space import (
    NEARLY_FULL_PERCENT,
    VolumeSpace,
    fixed_gib_by_volume,
    unplaced_spaces,
    volume_spaces,
)
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import (
    guessed_topics,
    guessed_volumes,
    without_leftover_volumes,
)
from planner.engine.core.text.formatting import format_rounded, join_names, storage_size
from planner.engine.core.workload.vms import Disk, disks_by_volume
from planner.engine.rules.base import Level, Problem, Unknown, array_subject, rule, volume_subject
from planner.engine.rules.facts import source
from planner.engine.rules.queries.storage import BLOCK, uses_block_storage
from planner.engine.schema import StorageArray, Vm, VmDisk

MAX_LISTED_DISKS = 3


@rule(
    Level.BLOCKER,
    title="Fixed-size disks exceed the volume capacity",
    why=(
        "A fixed-size virtual disk allocates all of its space when it is created, so disk "
        "creation will fail once the volume is full."
    ),
    remedy=(
        "Increase the volume size, move some virtual disks to another volume or use dynamically "
        "expanding disks."
    ),
    source=source("DERIVED"),
    facts=("VM-13",),
)
def fixed_disks_beyond_volume(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each volume that is smaller than the fixed-size virtual disks on it.

    Other rules report open questions for missing sizes and disk types.
    """
    for space in volume_spaces(plan):
        volume = space.volume
        total = fixed_gib_by_volume(plan).get(volume.name.casefold(), 0)
        if volume.size_gib is not None and _lacks_room_for_fixed_disks(plan, space):
            disks = disks_by_volume(plan)[volume.name.casefold()]
            largest = nlargest(MAX_LISTED_DISKS, filter(_is_fixed_file, disks), _total_gib)
            largest_disks = join_names(
                f"{disk.name} on {vm.name} ({_format_size(vm, disk)} GiB)" for vm, disk in largest
            )
            message = (
                f"{volume.name} is {format_rounded(volume.size_gib)} GiB, but its fixed-size "
                f"virtual disks need {format_rounded(total)} GiB. The largest "
                f"{'disk is' if len(largest) == 1 else 'disks are'} {largest_disks}."
            )
            yield Problem(volume_subject(volume), message)


def _lacks_room_for_fixed_disks(plan: Plan, space: VolumeSpace) -> bool:
    """Return whether the fixed-size disks are certain not to fit, whatever is guessed."""
    key, size_gib = space.volume.name.casefold(), space.volume.size_gib or 0
    if min(fixed_gib_by_volume(plan).get(key, 0), space.taken_gib) <= size_gib:
        return False
    if not plan.is_existing:
        return True
    certain_gib = sum(
        _total_gib((vm, disk))
        for vm, disk in filter(_is_fixed_file, disks_by_volume(plan)[key])
        if not is_assumed(plan, "vms", vm.name, "disks", disk.name, "kind")
    )
    return certain_gib > size_gib and space.volume.name not in guessed_volumes(plan)


def _is_fixed_file(vm_and_disk: Disk) -> bool:
    _, disk = vm_and_disk
    return disk.kind == "fixed" and disk.format != "pass_through"


def _total_gib(vm_and_disk: Disk) -> float:
    vm, disk = vm_and_disk
    return vm.count * (disk.size_gib or 0)


def _format_size(vm: Vm, disk: VmDisk) -> str:
    size = format_rounded(disk.size_gib or 0)
    return size if vm.count == 1 else f"{vm.count:,} x {size}"


@rule(
    Level.RISK,
    title="Volume too small for its VMs",
    why=(
        "If a volume runs out of space, VMs whose disks need to expand are paused, and a VM that "
        "cannot reserve its saved-state file does not start."
    ),
    remedy="Increase the volume size, or move some VMs to another volume.",
    source=source("PRACTICE"),
    source_note=(
        "Virtual disks count at their full size. With the automatic stop action Save, which is the "
        "default, a running VM also reserves a file as large as its memory."
    ),
    facts=("VM-13", "VM-14"),
)
def volume_overfull(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each volume that virtual disks and saved states can outgrow, or that has no size.

    Another rule covers volumes that are too small for their fixed disks alone.
    """
    for space in volume_spaces(plan):
        volume = space.volume
        if volume.size_gib is None:
            yield Unknown(volume_subject(volume), "size_gib")
            continue
        is_overfull = space.taken_gib - 1e-6 > volume.size_gib  # allows for rounding errors
        if not is_overfull or _lacks_room_for_fixed_disks(plan, space):
            continue
        if _may_be_large_enough(plan, space):
            yield Unknown(volume_subject(volume), "size_gib", is_assumed=True)
        elif volume.name in guessed_volumes(plan):
            message = (
                f"The VMs need up to {storage_size(_total_taken_gib(plan))}, but the storage has "
                f"only {storage_size(usable_storage_gib(plan) or 0)}."
            )
            yield Problem(volume_subject(volume), message)
        else:
            message = (
                f"{volume.name} is {format_rounded(volume.size_gib)} GiB, but its VMs need up to "
                f"{format_rounded(space.taken_gib)} GiB{_breakdown(space)}."
            )
            yield Problem(volume_subject(volume), message)


def _may_be_large_enough(plan: Plan, space: VolumeSpace) -> bool:
    """Return whether a volume's size is a guess, and the storage could hold all VMs."""
    if space.volume.name not in guessed_volumes(plan):
        return False
    usable_gib = usable_storage_gib(plan)
    if usable_gib is None or guessed_topics(plan) & {"capacity", "drives"}:
        return True
    return _total_taken_gib(plan) <= usable_gib


def _total_taken_gib(plan: Plan) -> float:
    return sum(space.taken_gib for space in volume_spaces(plan))


def _breakdown(space: VolumeSpace, growth_gib: float = 0) -> str:
    """Return what a volume's total consists of, in parentheses, or "" if it is only disks."""
    if not space.state_gib and not growth_gib:
        return ""
    sizes = {
        "its files" if space.is_measured else "virtual disks": space.disks_gib,
        "saved-state files": space.state_gib,
        "growth": growth_gib,
    }
    parts = [f"{format_rounded(size)} GiB for {label}" for label, size in sizes.items() if size]
    return f" ({join_names(parts)})"


@rule(
    Level.RISK,
    title="Not enough space for unassigned virtual disks",
    why=(
        "The planned volumes do not have enough space for all of the virtual disks that still need "
        "to be assigned."
    ),
    remedy="Add volumes or increase their size, and then assign each virtual disk to a volume.",
    source=source("DERIVED"),
    facts=("VM-13", "VM-14"),
)
def no_room_for_unplaced_disks(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a problem if the volumes lack space for the virtual disks that have no volume yet.

    The disks' current size is compared with the combined free space of all volumes. Other rules
    report open questions for missing volumes and sizes.
    """
    spaces = unplaced_spaces(plan)
    if len(spaces) < 2:  # Every disk has a volume, or some volume has no size.
        return
    unplaced, total = spaces
    # ``total`` treats all volumes as one, and counts the unassigned disks as already stored on it.
    free_gib = (total.volume.size_gib or 0) - total.taken_gib + unplaced.taken_gib
    if unplaced.taken_gib > free_gib:
        files = f"Virtual disks totaling {format_rounded(unplaced.disks_gib)} GiB"
        if unplaced.state_gib:
            files += f" and saved-state files totaling {format_rounded(unplaced.state_gib)} GiB"
        message = (
            f"{files} are not yet assigned to a volume, but only "
            f"{format_rounded(max(0, free_gib))} GiB is free across all volumes."
        )
        yield Problem("storage/volumes", message)


@rule(
    Level.RISK,
    title="Not enough array space for snapshots",
    why=(
        "When snapshot space runs out, an array may delete snapshots, refuse new ones or take the "
        "volumes offline."
    ),
    remedy="Reduce the volume sizes or the snapshot reserve, or add capacity to the array.",
    source=source("PRACTICE"),
    applies=uses_block_storage,
)
def no_room_for_snapshots(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each array that has space for its volumes but not for their snapshot reserve.

    Other rules cover a missing capacity and volumes that do not fit even without the reserve.
    """
    by_array = volumes_by_array(without_leftover_volumes(plan))
    for array in plan.arrays_of(*BLOCK):
        volumes = [
            volume for volume in by_array[array.name.casefold()] if volume.size_gib is not None
        ]
        total = sum(volume.size_gib or 0 for volume in volumes)
        if array.usable_gib is None or total > array.usable_gib:
            continue
        for volume in volumes:
            if volume.snapshot_reserve_percent is None:
                yield Unknown(volume_subject(volume), "snapshot_reserve_percent")
        reserve = sum(
            (volume.size_gib or 0) * (volume.snapshot_reserve_percent or 0) / 100
            for volume in volumes
        )
        if total + reserve > array.usable_gib + 1e-6:
            message = (
                f"The volumes on {array.name} need {format_rounded(total)} GiB plus "
                f"{format_rounded(reserve)} GiB for snapshots, but the array has only "
                f"{format_rounded(array.usable_gib)} GiB."
            )
            yield Problem(array_subject(array), message)


@rule(
    Level.ADVICE,
    title="Volume has less free space than planned",
    why="Checkpoints, backups and future growth need space beyond what the VMs use today.",
    remedy=(
        "Increase the volume size, which may require more storage capacity, or agree on smaller "
        "reserves."
    ),
    source=source("DERIVED"),
    facts=("VM-13", "VM-14"),
)
def volume_without_reserve(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each volume that fits its VMs now but has too little space in reserve.

    The reserve is for planned growth and headroom.
    """
    free_percent = plan.capacity.volume_free_percent
    for space in volume_spaces(plan):
        volume = space.volume
        used_gib = space.taken_gib
        if (
            space.spare_gib is None
            or space.spare_gib >= 0
            or not used_gib
            or _is_nearly_full(space)
        ):
            continue
        if used_gib > (volume.size_gib or 0) and not _may_be_large_enough(plan, space):
            continue  # ``volume_overfull`` reports this.
        if volume.name in guessed_volumes(plan):
            message = "The VMs may outgrow the volumes, whose sizes have not been entered."
            yield Problem(volume_subject(volume), message)
        elif later_gib := sizes_after_retirement(plan).get(volume.name):
            message = (
                f"{volume.name} has its full reserve only once the datastores are deleted and it "
                f"is extended to {format_rounded(later_gib)} GiB."
            )
            yield Problem(volume_subject(volume), message)
        else:
            message = (
                f"{volume.name} needs to store {format_rounded(used_gib + space.growth_gib)} "
                f"GiB{_breakdown(space, space.growth_gib)}, but it can hold only "
                f"{format_rounded(max(0, space.room_gib or 0))} GiB if "
                f"{format_rounded(free_percent)}% is kept free."
            )
            yield Problem(volume_subject(volume), message)


@rule(
    Level.RISK,
    title="Volume is nearly full",
    why="When a volume fills up, the VMs with dynamically expanding disks or checkpoints pause.",
    remedy="Extend the volume, or move some VMs to another volume.",
    source=source("PRACTICE"),
    facts=("VM-13",),
    applies=lambda plan: any(space.is_measured for space in volume_spaces(plan)),
)
def volume_nearly_full(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each volume whose used space is known, and is at least 90% of its size."""
    full_today = nearly_full_volumes(plan.baseline or plan)
    percent_today = {space.volume.name: _percent_full(space) for space in full_today}
    for space in nearly_full_volumes(plan):
        verb = "is" if percent_today.get(space.volume.name) == _percent_full(space) else "will be"
        message = f"{space.volume.name} {verb} {_percent_full(space)}% full."
        yield Problem(volume_subject(space.volume), message)


def nearly_full_volumes(plan: Plan) -> list[VolumeSpace]:
    return [space for space in volume_spaces(plan) if _is_nearly_full(space)]


def _is_nearly_full(space: VolumeSpace) -> bool:
    is_in_reserve = (space.room_gib or 0) < space.taken_gib <= (space.volume.size_gib or 0)
    return space.is_measured and is_in_reserve and _percent_full(space) >= NEARLY_FULL_PERCENT


def _percent_full(space: VolumeSpace) -> int:
    return round(100 * space.taken_gib / (space.volume.size_gib or 1))


def _has_free_space_to_check(plan: Plan, array: StorageArray) -> bool:
    """Return whether the free space is known, or the VMs to migrate may still fill the array."""
    is_migration = plan.scenario in ("vmware_migration", "hyper_v_migration")
    return bool(is_migration and array.owned) or available_gib(plan, array) is not None


@rule(
    Level.RISK,
    title="Not enough free space on the array",
    why="The data that is on the array today keeps its space while the new volumes are filled.",
    remedy=(
        "Add capacity to the array, or free up space. If no existing host becomes a node, you can "
        "also start with smaller volumes and extend them as the old data is deleted."
    ),
    source=source("DERIVED"),
    applies=lambda plan: any(
        _has_free_space_to_check(plan, array) for array in plan.storage.arrays
    ),
)
def array_lacks_free_space(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each of the client's arrays that has less free space than the plan adds to it."""
    for space in array_spaces(plan):
        array = space.array
        if not _has_free_space_to_check(plan, array):
            continue
        free_gib = available_gib(plan, array)
        needed_gib = added_gib(plan, space)
        if free_gib is None:
            yield Unknown(array_subject(array), "free_gib")
        elif needed_gib > free_gib:
            message = (
                f"The planned volumes need {'another ' if plan.is_existing else ''}"
                f"{storage_size(needed_gib)} on {array.name}, which is "
                f"{storage_size(needed_gib - free_gib)} more than it has free."
            )
            yield Problem(array_subject(array), message)
