"""Distributes VMs across volumes, so that the loads are even and similar VMs are kept apart."""

from collections import defaultdict
from collections.abc import Collection, Hashable, Iterable, Sequence
from dataclasses import replace
from itertools import filterfalse
from string import digits

from planner.engine.analysis.capacity.saved_state import saved_state_gib
from planner.engine.core.workload.vms import split_by_volume
from planner.engine.schema import Vm

SIMILAR_LOAD = 1.25  # up to this multiple of the even load, a volume still counts as evenly loaded


def stored_gib(vm: Vm) -> float:
    """Return the space that one VM of the row takes for its disks and its saved-state file."""
    if not vm.disks:
        return 0
    return sum(disk.size_gib or 0 for disk in vm.disks) + saved_state_gib(vm)


def volume_loads(vms: Iterable[Vm], names: Iterable[str]) -> dict[str, float]:
    """Return the GiB that the VMs take on each of the volumes with these names."""
    loads = dict.fromkeys(names, 0.0)
    for vm in vms:
        for group in split_by_volume(vm):
            for index, disk in enumerate(group.disks):
                if disk.volume in loads:
                    # The saved state is stored beside the first disk.
                    state_gib = saved_state_gib(group) if index == 0 else 0
                    loads[disk.volume] += group.count * ((disk.size_gib or 0) + state_gib)
    return loads


def place_vms(vms: Sequence[Vm], loads: dict[str, float]) -> tuple[Vm, ...]:
    """Distribute VMs across the volumes in ``loads``, largest first, and update the loads."""
    sizes = [stored_gib(vm) for vm in vms]
    added_gib = sum(vm.count * size for vm, size in zip(vms, sizes, strict=True))
    even_load_gib = (sum(loads.values()) + added_gib) / len(loads)
    limit_gib = SIMILAR_LOAD * max(even_load_gib, *loads.values(), *sizes)

    volumes_by_similarity: defaultdict[Hashable, set[str]] = defaultdict(set)
    placed_vms = list(vms)
    for row in sorted(range(len(vms)), key=sizes.__getitem__, reverse=True):
        vm, size_gib = vms[row], sizes[row]
        volumes_of_similar_vms = volumes_by_similarity[_similarity(vm, size_gib)]
        if vm.count == 1:
            volumes = [_choose_volume(loads, limit_gib - size_gib, volumes_of_similar_vms)]
        else:
            volumes = _choose_volumes(loads, vm.count, size_gib, even_load_gib, limit_gib)
        volumes_of_similar_vms.update(volumes)

        vms_per_volume, remainder = divmod(vm.count, len(volumes))
        for index, name in enumerate(volumes):
            vm_count = vms_per_volume + 1 if index < remainder else vms_per_volume
            loads[name] += vm_count * size_gib
        placed_vms[row] = _on_volumes(vm, *volumes)
    return tuple(placed_vms)


def without_volumes(vm: Vm) -> Vm:
    return _on_volumes(vm, None)


def _on_volumes(vm: Vm, first_volume: str | None, *more_volumes: str) -> Vm:
    disks = tuple(replace(disk, volume=first_volume) for disk in vm.disks)
    return replace(vm, disks=disks, more_volumes=more_volumes if disks else ())


def _similarity(vm: Vm, size_gib: float) -> Hashable:
    """Return a key that similar VMs share: the name of a series such as DC01, or else the size."""
    series = vm.name.rstrip(digits)
    return series.casefold() if series != vm.name else (vm.vcpus, vm.memory_gib, size_gib)


def _choose_volume(loads: dict[str, float], max_load_gib: float, avoided: Collection[str]) -> str:
    """Return the emptiest volume outside ``avoided`` or, if that is too full, the emptiest one."""
    has_other_volumes = len(avoided) < len(loads)
    if avoided and has_other_volumes:
        other = min(filterfalse(avoided.__contains__, loads), key=loads.__getitem__)
        if loads[other] <= max_load_gib:
            return other
    return min(loads, key=loads.__getitem__)


def _choose_volumes(
    loads: dict[str, float], count: int, size_gib: float, even_load_gib: float, limit_gib: float
) -> list[str]:
    """Return the names of the volumes to spread ``count`` identical VMs across, emptiest first.

    The VMs use as many volumes as possible. A fuller volume is left out if its part of them would
    take it further from ``even_load_gib`` than it already is. It may fill up to
    ``limit_gib`` if it takes only one VM, or if the VMs would otherwise all be on one volume.
    """
    volume_names = sorted(loads, key=loads.__getitem__)[:count]
    emptiest_gib = loads[volume_names[0]]
    while (fullest_gib := loads[volume_names[-1]]) > emptiest_gib:
        vms_per_volume = count // len(volume_names)
        added_gib = vms_per_volume * size_gib
        # A volume that is 10 GiB below the even load can take 20 GiB without ending further away.
        nears_even_load = fullest_gib + added_gib / 2 <= even_load_gib
        may_fill_to_limit = vms_per_volume == 1 or len(volume_names) == 2
        if nears_even_load or (may_fill_to_limit and fullest_gib + added_gib <= limit_gib):
            break
        volume_names.pop()
    return volume_names
