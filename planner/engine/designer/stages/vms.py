"""The example VMs, and the settings of each VM that follow from the Windows Server version."""

from dataclasses import replace
from functools import lru_cache, partial

from planner.engine.core.editing.assumptions import is_assumed, without_stale_assumptions
from planner.engine.core.editing.renaming import without_broken_references
from planner.engine.core.paths import Names, map_parts
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.labels import version_name
from planner.engine.core.workload.guest_os import parse_guest_os
from planner.engine.designer.changes.running_cluster import is_recorded
from planner.engine.designer.edit import Edit, Values
from planner.engine.designer.stage import stage
from planner.engine.rules.checks.vms.vms import is_too_old_for_generation_2
from planner.engine.schema import Vm, VmDisk, VmNic


def vm_row(*, name: str = "", count: int, vcpus: int, memory_gib: float, disk_gib: float) -> Vm:
    """Return a row of identical VMs, each with one disk and one NIC."""
    disks = (VmDisk(name="Disk 1", size_gib=disk_gib),)
    nics = (VmNic(name="NIC 1"),)
    return Vm(name=name, count=count, vcpus=vcpus, memory_gib=memory_gib, disks=disks, nics=nics)


def example_vms(version: str) -> tuple[Vm, ...]:
    vcpus = 4 if version == "2008r2" else 8  # that version allows no more
    return (
        vm_row(name="Small", count=30, vcpus=2, memory_gib=8, disk_gib=100),
        vm_row(name="Medium", count=6, vcpus=4, memory_gib=16, disk_gib=200),
        vm_row(name="Large", count=2, vcpus=vcpus, memory_gib=8 * vcpus, disk_gib=500),
    )


def placeholders(plan: Plan) -> list[str]:
    """Return the names of the example VMs whose sizes nobody has changed or confirmed."""
    examples = {(vm.name, vm.count) for vm in example_vms(plan.windows_server)}
    return [
        vm.name
        for vm in plan.vms
        if (vm.name, vm.count) in examples and _has_assumed_sizes(vm, plan)
    ]


def _has_assumed_sizes(vm: Vm, plan: Plan) -> bool:
    names = ("vms", vm.name)
    if not all(is_assumed(plan, *names, field) for field in ("count", "vcpus", "memory_gib")):
        return False
    return all(is_assumed(plan, *names, "disks", disk.name, "size_gib") for disk in vm.disks)


def without_placeholders(plan: Plan) -> Plan:
    if not (names := placeholders(plan)):
        return plan
    vms = tuple(vm for vm in plan.vms if vm.name not in names)
    return without_stale_assumptions(without_broken_references(replace(plan, vms=vms), plan))


def completes_vms(plan: Plan, edit: Edit) -> bool:
    """Return whether new VMs get suggestions. Those of a recorded cluster have real settings."""
    can_host_vms = plan.nodes and any(volume.purpose == "csv" for volume in plan.storage.volumes)
    return edit.is_first_design or (bool(can_host_vms) and not is_recorded(plan, edit))


def is_new_vm(vm: Vm, edit: Edit) -> bool:
    return edit.is_first_design or edit.is_new("vms", vm.name)


@stage(reads=["windows_server"])
def resize_example_vms(plan: Plan, edit: Edit) -> Plan:
    example_names = placeholders(plan)
    sizes_by_name = {
        vm.name: {"vcpus": vm.vcpus, "memory_gib": vm.memory_gib}
        for vm in example_vms(plan.windows_server)
        if vm.name in example_names
    }
    return edit.suggest(plan, "vms/*", lambda vm: sizes_by_name.get(vm.name, {}))


@stage(reads=["windows_server", "vms/*/guest_os", "vms/*/disks/*/format"], fills=["vms"])
def suggest_vm_settings(plan: Plan, edit: Edit) -> Plan:
    """Complete new VMs. A setting follows the version only if it was the usual one before."""
    if not completes_vms(plan, edit):
        return plan

    def complete(names: Names, vm: Vm) -> Vm:
        is_new = is_new_vm(vm, edit)
        suggest = partial(edit.suggest_for, fill_empty=is_new)
        disks = tuple(
            suggest((*names, "disks", disk.name), disk, _disk_values(disk, plan, edit))
            for disk in vm.disks
        )
        nics = tuple(
            suggest((*names, "nics", nic.name), nic, {"sr_iov": bool(nic.sr_iov)})
            for nic in vm.nics
        )
        values = edit.writable_values(names, vm, _vm_values(vm, plan, edit), fill_empty=is_new)
        if not values and (disks, nics) == (vm.disks, vm.nics):
            return vm
        return replace(vm, disks=disks, nics=nics, **values)

    return map_parts(plan, "vms/*", complete)


def _vm_values(vm: Vm, plan: Plan, edit: Edit) -> Values:
    guest_os = vm.guest_os or version_name(plan.windows_server)
    values: dict[str, object] = {
        "guest_os": guest_os,
        "priority": vm.priority or "medium",
        "virtual_fibre_channel": bool(vm.virtual_fibre_channel or vm.hbas),
    }
    if vm.generation is None or vm.generation == _former_usual_generation(vm, guest_os, edit):
        values["generation"] = _usual_generation(plan.windows_server, guest_os)
    return values


def _former_usual_generation(vm: Vm, guest_os: str, edit: Edit) -> int:
    former_vm = edit.former("vms", vm.name) or vm
    return _usual_generation(edit.before.windows_server, former_vm.guest_os or guest_os)


def _disk_values(disk: VmDisk, plan: Plan, edit: Edit) -> Values:
    if disk.format not in (None, _usual_disk_format(edit.before)):
        return {}
    return {"format": _usual_disk_format(plan), "kind": disk.kind or "fixed"}


def _usual_disk_format(plan: Plan) -> str:
    return "vhdx" if at_least(plan.windows_server, "2012") else "vhd"


@lru_cache
def _usual_generation(version: str, guest_os: str) -> int:
    is_old = is_too_old_for_generation_2(parse_guest_os(guest_os))
    return 1 if is_old or not at_least(version, "2012r2") else 2


STAGES = (resize_example_vms, suggest_vm_settings)
