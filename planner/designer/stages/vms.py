"""The example VMs, and the settings of each VM that follow from the Windows Server version."""

from dataclasses import replace
from functools import lru_cache, partial

from planner.core.assumptions import confirm, is_assumed
from planner.core.guest_os import parse_guest_os
from planner.core.labels import version_name
from planner.core.paths import Names, map_parts
from planner.core.plan import Plan, at_least
from planner.core.renaming import without_broken_references
from planner.designer.edit import Edit, Values, stage
from planner.rules.checks.vms.vms import is_too_old_for_generation_2
from planner.schema import Vm, VmDisk, VmNic


def vm_row(*, name: str = "", count: int, vcpus: int, memory_gib: float, disk_gib: float) -> Vm:
    """Return a row of identical VMs, each with one disk and one NIC."""
    disks, nics = (VmDisk(name="Disk 1", size_gib=disk_gib),), (VmNic(name="NIC 1"),)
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
        if (vm.name, vm.count) in examples
        and all(is_assumed(plan, "vms", vm.name, e) for e in ("count", "vcpus", "memory_gib"))
        and all(is_assumed(plan, "vms", vm.name, "disks", e.name, "size_gib") for e in vm.disks)
    ]


def without_placeholders(plan: Plan) -> Plan:
    if not (names := placeholders(plan)):
        return plan
    vms = tuple(vm for vm in plan.vms if vm.name not in names)
    return confirm(without_broken_references(replace(plan, vms=vms), plan), ())


def completes_vms(plan: Plan, edit: Edit) -> bool:
    """Return whether new VMs get suggestions. Those of a running cluster have real settings."""
    has_room = plan.nodes and any(each.purpose == "csv" for each in plan.storage.volumes)
    return edit.is_first or (bool(has_room) and not plan.is_existing)


def is_new(vm: Vm, edit: Edit) -> bool:
    return edit.is_first or edit.former("vms", vm.name) is None


@stage("windows_server")
def examples(plan: Plan, edit: Edit) -> Plan:
    names = placeholders(plan)
    usual = (vm for vm in example_vms(plan.windows_server) if vm.name in names)
    sizes = {vm.name: {"vcpus": vm.vcpus, "memory_gib": vm.memory_gib} for vm in usual}
    return edit.suggest(plan, "vms/*", lambda vm: sizes.get(vm.name, {}))


@stage("windows_server vms/*/guest_os vms/*/disks/*/format", writes="vms/")
def vm_settings(plan: Plan, edit: Edit) -> Plan:
    """Complete new VMs. A setting follows the version only if it was the usual one before."""
    version, former_version = plan.windows_server, edit.before.windows_server

    def complete(at: Names, vm: Vm) -> Vm:
        suggested, was = partial(edit.suggested, fill=is_new(vm, edit)), edit.former(*at) or vm
        guest_os = vm.guest_os or version_name(version)
        usual: dict[str, object] = {"guest_os": guest_os, "priority": vm.priority or "medium"}
        usual["virtual_fibre_channel"] = bool(vm.virtual_fibre_channel or vm.hbas)
        if vm.generation in (None, _generation(former_version, was.guest_os or guest_os)):
            usual["generation"] = _generation(version, guest_os)
        disks = (suggested((*at, "disks", e.name), e, of_disk(e)) for e in vm.disks)
        nics = (suggested((*at, "nics", e.name), e, {"sr_iov": bool(e.sr_iov)}) for e in vm.nics)
        new: Vm = replace(suggested(at, vm, usual), disks=tuple(disks), nics=tuple(nics))
        return vm if new == vm else new

    def of_disk(disk: VmDisk) -> Values:
        now, then = ("vhdx" if at_least(e, "2012") else "vhd" for e in (version, former_version))
        return {"format": now, "kind": disk.kind or "fixed"} if disk.format in (None, then) else {}

    return map_parts(plan, "vms/*", complete) if completes_vms(plan, edit) else plan


@lru_cache
def _generation(version: str, guest_os: str) -> int:
    is_old = is_too_old_for_generation_2(parse_guest_os(guest_os))
    return 1 if is_old or not at_least(version, "2012r2") else 2


STAGES = (examples, vm_settings)
