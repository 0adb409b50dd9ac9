"""Create the volumes of a generated plan, and distribute the VMs across them."""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from math import ceil
from typing import Literal, NamedTuple

from planner.core.plan import Plan, at_least
from planner.core.vms import split_by_volume
from planner.schema import CapacityPolicy, Vm, Volume
from planner.sizing.answers import Answers

BLOCK_STORAGE = ("iscsi", "fibre_channel", "sas")
MAX_VOLUMES_AT_FIRST = 4  # on an array; Storage Spaces Direct gets one volume per node
LARGEST_VOLUME_GIB = 10 * 1024  # S2D-19; larger volumes are slow to back up and check
SIZE_STEP_GIB = 64
SIMILAR_SIZE = 1.25  # volumes up to this multiple of the target load get the same size
MAX_FREE_PERCENT = 90  # a plan accepts 100, for which no volume is large enough

Place = tuple[tuple[str | None, ...], tuple[str, ...]]  # the volume of each disk, and more volumes


class OwnVolumes(NamedTuple):
    """The shared volumes of a plan and the places of its VMs, which a derivation is to keep.

    ``sizes`` holds each volume's name and GiB. The volumes keep these sizes unless ``may_grow``.
    """

    sizes: tuple[tuple[str, float], ...]
    places: tuple[tuple[str, Place], ...]
    may_grow: bool = False

    @classmethod
    def of(cls, plan: Plan) -> "OwnVolumes":
        return cls(
            tuple((e.name, e.size_gib or 0) for e in plan.storage.volumes if e.purpose == "csv"),
            tuple(
                (vm.name, (tuple(e.volume for e in vm.disks), vm.more_volumes)) for vm in plan.vms
            ),
        )


def make_volumes(
    answers: Answers, vms: tuple[Vm, ...], policy: CapacityPolicy
) -> tuple[tuple[Volume, ...], tuple[Vm, ...]]:
    """Create volumes of similar size, distribute the VMs across them, and return (volumes, VMs).

    The rows keep their names, counts and order.
    """
    number = _number_of_volumes(answers, needed_gib(answers, vms, policy))
    loads = {f"CSV{1 + n:02}": 0.0 for n in range(min(number, sum(vm.count for vm in vms)))}
    placed = place_vms(answers, vms, loads)
    sizes = _sizes_for(loads, policy)
    return tuple(_volume(answers, n, *each) for n, each in enumerate(sizes.items())), placed


def keep_volumes(
    answers: Answers, vms: tuple[Vm, ...], policy: CapacityPolicy, own: OwnVolumes
) -> tuple[tuple[Volume, ...], tuple[Vm, ...]]:
    """Return the ``own`` volumes and the VMs in their places. New VMs go where there is room."""
    places = dict(own.places)
    known = {
        vm.name: _at(vm, places[vm.name])
        for vm in vms
        if vm.name in places and len(places[vm.name][0]) == len(vm.disks)
    }
    loads = volume_loads(answers, known.values(), (name for name, _ in own.sizes))
    new = iter(place_vms(answers, [vm for vm in vms if vm.name not in known], loads))
    needed = _sizes_for(loads, policy) if own.may_grow else {}
    volumes = (
        _volume(answers, index, name, max(size_gib, needed.get(name, 0)))
        for index, (name, size_gib) in enumerate(own.sizes)
    )
    return tuple(volumes), tuple(known.get(vm.name) or next(new) for vm in vms)


def volume_loads(answers: Answers, vms: Iterable[Vm], names: Iterable[str]) -> dict[str, float]:
    """Return the GiB that the VMs take on each of the volumes with these names."""
    loads = dict.fromkeys(names, 0.0)
    for part in (part for vm in vms for part in split_by_volume(vm)):
        for index, disk in enumerate(part.disks):
            if disk.volume in loads:
                state_gib = 0 if index else _saved_state_gib(answers, part)
                loads[disk.volume] += part.count * ((disk.size_gib or 0) + state_gib)
    return loads


def place_vms(answers: Answers, vms: Sequence[Vm], loads: dict[str, float]) -> tuple[Vm, ...]:
    """Distribute VMs across the volumes in ``loads``, largest first, and update the loads."""
    sizes = [_size_gib(answers, vm) for vm in vms]
    added_gib = sum(vm.count * size for vm, size in zip(vms, sizes, strict=True))
    share_gib = (sum(loads.values()) + added_gib) / len(loads)
    placed = list(vms)
    for row in sorted(range(len(vms)), key=sizes.__getitem__, reverse=True):
        vm = vms[row]
        first, *more = chosen = _choose_volumes(loads, vm.count, sizes[row], share_gib)
        each, rest = divmod(vm.count, len(chosen))
        for turn, name in enumerate(chosen):
            loads[name] += (each + (turn < rest)) * sizes[row]
        placed[row] = _at(vm, ((first,) * len(vm.disks), tuple(more) if vm.disks else ()))
    return tuple(placed)


def _at(vm: Vm, place: Place) -> Vm:
    volumes, more = place
    disks = tuple(replace(disk, volume=e) for disk, e in zip(vm.disks, volumes, strict=True))
    return replace(vm, disks=disks, more_volumes=more)


def _sizes_for(loads: dict[str, float], policy: CapacityPolicy) -> dict[str, int]:
    """Return the size in GiB for each volume. Volumes with similar loads get the same size."""
    share_gib = sum(loads.values()) / len(loads)
    usual_gib = max(load for load in loads.values() if load <= share_gib * SIMILAR_SIZE)
    room = volume_room(policy)
    return {
        name: max(1, ceil(max(load, usual_gib) * room / SIZE_STEP_GIB)) * SIZE_STEP_GIB
        for name, load in loads.items()
    }


def needed_gib(answers: Answers, vms: Iterable[Vm], policy: CapacityPolicy) -> float:
    """Return the total size of the volumes that the VMs need, with growth and free space."""
    return sum(vm.count * _size_gib(answers, vm) for vm in vms) * volume_room(policy)


def volume_room(policy: CapacityPolicy) -> float:
    """Return the ratio of volume size to virtual disk size, allowing for growth and free space."""
    free_percent = min(policy.volume_free_percent, MAX_FREE_PERCENT)
    return (1 + policy.growth.disks / 100) / (1 - free_percent / 100)


def _size_gib(answers: Answers, vm: Vm) -> float:
    return sum(disk.size_gib or 0 for disk in vm.disks) + _saved_state_gib(answers, vm)


def _saved_state_gib(answers: Answers, vm: Vm) -> float:
    """Return the size of the file that older versions reserve for a VM's memory (VM-14)."""
    return 0 if at_least(answers.windows_server, "2016") else vm.memory_gib or 0


def _number_of_volumes(answers: Answers, total_gib: float) -> int:
    """Return the number of volumes to create: one per node, or more for a lot of data.

    On an array, the starting number is at most ``MAX_VOLUMES_AT_FIRST``. A multiple of the starting
    number is used if the volumes would otherwise exceed ``LARGEST_VOLUME_GIB``.
    """
    is_local = answers.storage == "storage_spaces_direct"
    step = answers.nodes if is_local else min(answers.nodes, MAX_VOLUMES_AT_FIRST)
    return step * max(1, ceil(total_gib / step / LARGEST_VOLUME_GIB))


def _choose_volumes(
    loads: dict[str, float], count: int, size_gib: float, share_gib: float
) -> list[str]:
    """Return the names of the volumes to spread ``count`` identical VMs across, emptiest first.

    The VMs use as many volumes as possible. A fuller volume is left out if its part of them would
    take it further from the even load, ``share_gib``, than it already is.
    """
    chosen = sorted(loads, key=loads.__getitem__)[:count]
    while loads[chosen[-1]] > loads[chosen[0]]:
        if loads[chosen[-1]] + count // len(chosen) * size_gib / 2 <= share_gib:
            break
        chosen.pop()
    return chosen


def _volume(answers: Answers, index: int, name: str, size_gib: float) -> Volume:
    is_local = answers.storage == "storage_spaces_direct"
    is_share = answers.storage == "smb"
    is_lun = answers.storage in BLOCK_STORAGE
    return Volume(
        name=name,
        size_gib=size_gib,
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
