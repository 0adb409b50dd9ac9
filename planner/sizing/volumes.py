"""Create the volumes of a generated plan, and distribute the VMs across them."""

from dataclasses import replace
from math import ceil
from typing import Literal

from planner.core.plan import at_least
from planner.schema import CapacityPolicy, Vm, Volume
from planner.sizing.answers import Answers

BLOCK_STORAGE = ("iscsi", "fibre_channel", "sas")
MAX_VOLUMES_AT_FIRST = 4  # on an array; Storage Spaces Direct gets one volume per node
LARGEST_VOLUME_GIB = 10 * 1024  # S2D-19; larger volumes are slow to back up and check
SIZE_STEP_GIB = 64
SIMILAR_SIZE = 1.25  # volumes up to this multiple of the target load get the same size


def make_volumes(
    answers: Answers, vms: tuple[Vm, ...], policy: CapacityPolicy
) -> tuple[tuple[Volume, ...], tuple[Vm, ...]]:
    """Create volumes of similar size, distribute the VMs across them, and return (volumes, VMs).

    The rows keep their names, counts and order. The largest VMs are placed first.
    """
    with_memory = not at_least(answers.windows_server, "2016")  # for saved-state files (VM-14)
    room = volume_room(policy)
    needed_gib = sum(vm.count * _size_gib(vm, with_memory) for vm in vms) * room
    number = min(_number_of_volumes(answers, needed_gib), sum(vm.count for vm in vms))
    share_gib = needed_gib / room / number
    loads = [0.0] * number
    sizes = [_size_gib(vm, with_memory) for vm in vms]
    placed = list(vms)
    for row in sorted(range(len(vms)), key=sizes.__getitem__, reverse=True):
        vm = vms[row]
        chosen = _choose_volumes(loads, vm.count, sizes[row], share_gib)
        each, rest = divmod(vm.count, len(chosen))
        for turn, index in enumerate(chosen):
            loads[index] += (each + (turn < rest)) * sizes[row]
        first, *more = map(_volume_name, chosen)
        disks = tuple(replace(disk, volume=first) for disk in vm.disks)
        placed[row] = replace(vm, disks=disks, more_volumes=tuple(more) if disks else ())
    usual_gib = max((load for load in loads if load <= share_gib * SIMILAR_SIZE), default=share_gib)
    volumes = tuple(
        _volume(answers, index, max(load, usual_gib) * room) for index, load in enumerate(loads)
    )
    return volumes, tuple(placed)


def volume_room(policy: CapacityPolicy) -> float:
    """Return the ratio of volume size to virtual disk size, allowing for growth and free space."""
    return (1 + policy.growth.disks / 100) / (1 - policy.volume_free_percent / 100)


def _size_gib(vm: Vm, with_memory: bool) -> float:
    disks_gib = sum(disk.size_gib or 0 for disk in vm.disks)
    return disks_gib + ((vm.memory_gib or 0) if with_memory else 0)


def _number_of_volumes(answers: Answers, needed_gib: float) -> int:
    """Return the number of volumes to create: one per node, or more for a lot of data.

    On an array, the starting number is at most ``MAX_VOLUMES_AT_FIRST``. A multiple of the starting
    number is used if the volumes would otherwise exceed ``LARGEST_VOLUME_GIB``.
    """
    is_local = answers.storage == "storage_spaces_direct"
    step = answers.nodes if is_local else min(answers.nodes, MAX_VOLUMES_AT_FIRST)
    return step * max(1, ceil(needed_gib / step / LARGEST_VOLUME_GIB))


def _volume_name(index: int) -> str:
    return f"CSV{1 + index:02}"


def _choose_volumes(loads: list[float], count: int, size_gib: float, share_gib: float) -> list[int]:
    """Return the indexes of the volumes to spread ``count`` identical VMs across, emptiest first.

    The VMs use as many volumes as possible. A fuller volume is left out if its part of them would
    take it further from the even load, ``share_gib``, than it already is.
    """
    chosen = sorted(range(len(loads)), key=loads.__getitem__)[:count]
    while loads[chosen[-1]] > loads[chosen[0]]:
        if loads[chosen[-1]] + count // len(chosen) * size_gib / 2 <= share_gib:
            break
        chosen.pop()
    return chosen


def _volume(answers: Answers, index: int, size_gib: float) -> Volume:
    is_local = answers.storage == "storage_spaces_direct"
    is_share = answers.storage == "smb"
    is_lun = answers.storage in BLOCK_STORAGE
    return Volume(
        name=_volume_name(index),
        size_gib=max(1, ceil(size_gib / SIZE_STEP_GIB)) * SIZE_STEP_GIB,
        purpose="csv",
        file_system="refs" if is_local else "ntfs",
        partition_style="gpt",
        dynamic_disk=False,
        resiliency=mirror_copies(answers)[1] if is_local else None,
        bitlocker=False,
        lun_id=1 + index if is_lun else None,
        allocation_unit_kib=64 if is_lun else None,
        continuously_available=True if is_share else None,
        full_control=True if is_share else None,
    )


def mirror_copies(answers: Answers) -> tuple[int, Literal["two_way_mirror", "three_way_mirror"]]:
    """Return (number of data copies, mirror type) for Storage Spaces Direct.

    Two nodes get a two-way mirror, and more nodes get a three-way mirror.
    """
    return (2, "two_way_mirror") if answers.nodes == 2 else (3, "three_way_mirror")
