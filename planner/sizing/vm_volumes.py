"""Distributes VMs across volumes, so that the loads are even and similar VMs are kept apart."""

from collections import defaultdict
from collections.abc import Collection, Hashable, Iterable, Sequence
from dataclasses import replace
from string import digits

from planner.analysis.capacity.saved_state import saved_state_gib
from planner.core.vms import split_by_volume
from planner.schema import Vm

SIMILAR_LOAD = 1.25  # up to this multiple of the even load, a volume still counts as evenly loaded

# The volume of each of a VM's disks, and its additional volumes.
VmVolumes = tuple[tuple[str | None, ...], tuple[str, ...]]


def stored_gib(vm: Vm) -> float:
    """Return the space that one VM of the row takes for its disks and its saved-state file."""
    return sum(disk.size_gib or 0 for disk in vm.disks) + saved_state_gib(vm) if vm.disks else 0


def volume_loads(vms: Iterable[Vm], names: Iterable[str]) -> dict[str, float]:
    """Return the GiB that the VMs take on each of the volumes with these names."""
    loads = dict.fromkeys(names, 0.0)
    for part in (part for vm in vms for part in split_by_volume(vm)):
        for index, disk in enumerate(part.disks):
            if disk.volume in loads:
                state_gib = 0 if index else saved_state_gib(part)
                loads[disk.volume] += part.count * ((disk.size_gib or 0) + state_gib)
    return loads


def place_vms(vms: Sequence[Vm], loads: dict[str, float]) -> tuple[Vm, ...]:
    """Distribute VMs across the volumes in ``loads``, largest first, and update the loads."""
    sizes = [stored_gib(vm) for vm in vms]
    added_gib = sum(vm.count * size for vm, size in zip(vms, sizes, strict=True))
    share_gib = (sum(loads.values()) + added_gib) / len(loads)
    limit_gib = SIMILAR_LOAD * max(share_gib, *loads.values(), *sizes)
    used: defaultdict[Hashable, set[str]] = defaultdict(set)
    placed = list(vms)
    for row in sorted(range(len(vms)), key=sizes.__getitem__, reverse=True):
        vm, size_gib = vms[row], sizes[row]
        of_similar = used[_similarity(vm, size_gib)]
        if vm.count == 1:
            chosen = [_choose_volume(loads, limit_gib - size_gib, of_similar)]
        else:
            chosen = _choose_volumes(loads, vm.count, size_gib, share_gib, limit_gib)
        of_similar.update(chosen)
        each, rest = divmod(vm.count, len(chosen))
        for turn, name in enumerate(chosen):
            loads[name] += (each + (turn < rest)) * size_gib
        first, *more = chosen
        placed[row] = at_place(vm, ((first,) * len(vm.disks), tuple(more) if vm.disks else ()))
    return tuple(placed)


def at_place(vm: Vm, place: VmVolumes) -> Vm:
    volumes, more = place
    disks = tuple(replace(disk, volume=e) for disk, e in zip(vm.disks, volumes, strict=True))
    return replace(vm, disks=disks, more_volumes=more)


def _similarity(vm: Vm, size_gib: float) -> Hashable:
    """Return a key that similar VMs share: the name of a series such as DC01, or else the size."""
    series = vm.name.rstrip(digits)
    return series.casefold() if series != vm.name else (vm.vcpus, vm.memory_gib, size_gib)


def _choose_volume(loads: dict[str, float], max_load_gib: float, avoided: Collection[str]) -> str:
    """Return the emptiest volume, outside ``avoided`` if one there is not too full for the VM."""
    if 0 < len(avoided) < len(loads):
        other = min((name for name in loads if name not in avoided), key=loads.__getitem__)
        if loads[other] <= max_load_gib:
            return other
    return min(loads, key=loads.__getitem__)


def _choose_volumes(
    loads: dict[str, float], count: int, size_gib: float, share_gib: float, limit_gib: float
) -> list[str]:
    """Return the names of the volumes to spread ``count`` identical VMs across, emptiest first.

    The VMs use as many volumes as possible. A fuller volume is left out if its part of them would
    take it further from the even load, ``share_gib``, than it already is. It may fill up to
    ``limit_gib`` if it takes only one VM, or if the VMs would otherwise all be on one volume.
    """
    chosen = sorted(loads, key=loads.__getitem__)[:count]
    while (load_gib := loads[chosen[-1]]) > loads[chosen[0]]:
        each = count // len(chosen)
        if load_gib + each * size_gib / 2 <= share_gib:
            break
        if (each == 1 or len(chosen) == 2) and load_gib + each * size_gib <= limit_gib:
            break
        chosen.pop()
    return chosen
