"""Prepares a change for a correction of Today that replaces guessed volumes with the real ones."""

from dataclasses import replace
from itertools import cycle

from planner.engine.core.editing.renaming import rename_all_references
from planner.engine.core.paths import Names, map_parts
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import guessed_volumes
from planner.engine.schema import Vm, Volume

DROPPED_EXTENSION = (
    "This option extends volumes that were only guessed, and the update removes that work. Check "
    "its recommended changes for the real volumes."
)


def without_void_extensions(baseline: Plan, today: Plan, planned: Plan) -> Plan:
    """Take back the extension of each guessed volume that is absent or already that large."""
    corrected_names = guessed_volumes(baseline) - guessed_volumes(today)

    def take_back(_: Names, volume: Volume) -> Volume:
        if volume.name not in corrected_names:
            return volume
        real = today.volume_by_name.get(volume.name.casefold())
        if real and (real.size_gib or 0) < (volume.size_gib or 0):
            return volume
        return replace(volume, size_gib=baseline.volume_by_name[volume.name.casefold()].size_gib)

    return map_parts(planned, "storage/volumes/*", take_back)


def with_added_vms_moved(baseline: Plan, today: Plan, planned: Plan) -> Plan:
    """Move the VMs that only the change has off the guessed volumes that do not exist."""
    real_names = [volume.name for volume in today.storage.volumes if volume.purpose == "csv"]
    absent_names = sorted(
        name for name in guessed_volumes(baseline) if name.casefold() not in today.volume_by_name
    )
    successors = dict(zip(absent_names, cycle(real_names)))
    if not successors:
        return planned
    moved_vms = rename_all_references(planned, "volumes", successors).vms
    running_vms = {vm.name: vm for vm in baseline.vms}
    vms = []
    for vm, moved_vm in zip(planned.vms, moved_vms, strict=True):
        running_vm = running_vms.get(vm.name)
        follows_today = running_vm is not None and _placement(running_vm) == _placement(vm)
        vms.append(vm if follows_today or vm == moved_vm else _without_repeats(moved_vm))
    return replace(planned, vms=tuple(vms))


def _placement(vm: Vm) -> list[str | None]:
    return [*(disk.volume for disk in vm.disks), *vm.more_volumes]


def _without_repeats(vm: Vm) -> Vm:
    own_names = {disk.volume for disk in vm.disks}
    more_volumes = dict.fromkeys(name for name in vm.more_volumes if name not in own_names)
    return replace(vm, more_volumes=tuple(more_volumes))
