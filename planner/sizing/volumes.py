"""Create the volumes of a generated plan, and distribute the VMs across them."""

from collections.abc import Iterator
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

    One ``Vm`` entry can stand for several identical VMs but can refer to only one volume. Such an
    entry is split if its VMs are placed on different volumes.
    """
    with_memory = not at_least(answers.windows_server, "2016")  # for saved-state files (VM-14)
    room = volume_room(policy)
    needed_gib = sum(vm.count * _size_gib(vm, with_memory) for vm in vms) * room
    number = min(_number_of_volumes(answers, needed_gib), sum(vm.count for vm in vms))
    share_gib = needed_gib / room / number
    loads = [0.0] * number
    placed: dict[str, list[Vm]] = {vm.name: [] for vm in vms}
    for vm in sorted(vms, key=lambda vm: _size_gib(vm, with_memory), reverse=True):
        size_gib = _size_gib(vm, with_memory)
        left = vm.count
        while left:
            index = loads.index(min(loads))
            fitting = round((share_gib - loads[index]) / size_gib) if size_gib else left
            count = min(left, max(1, fitting))
            loads[index] += count * size_gib
            left -= count
            disks = tuple(replace(disk, volume=_volume_name(index)) for disk in vm.disks)
            placed[vm.name].append(replace(vm, count=count, disks=disks))
    usual_gib = max((load for load in loads if load <= share_gib * SIMILAR_SIZE), default=share_gib)
    volumes = tuple(
        _volume(answers, index, max(load, usual_gib) * room) for index, load in enumerate(loads)
    )
    return volumes, tuple(_with_own_names(placed))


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


def _with_own_names(placed: dict[str, list[Vm]]) -> Iterator[Vm]:
    """Yield the VM rows in order, numbering those that were split across volumes.

    ``placed`` maps each original VM name to the rows that it became. If VM-A became two rows, they
    get unique names such as VM-A1 and VM-A2.
    """
    taken = {name.casefold() for name in placed}
    for name, rows in placed.items():
        number = 0
        for row in rows:
            new = name
            while len(rows) > 1 and new.casefold() in taken:
                number += 1
                new = f"{name}{number}"
            taken.add(new.casefold())
            yield replace(row, name=new)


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
