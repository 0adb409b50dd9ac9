"""Describes a plan's VMs as the rows of an export, from which issues and groups are derived."""

from typing import Any, get_args

from planner.engine.analysis.waves import DOMAIN_CONTROLLERS, is_domain_controller
from planner.engine.core.workload.vm_origins import origin_of
from planner.engine.core.workload.vms import has_shared_disk
from planner.engine.importers.vms.inventory import SourceDisk, SourceNic, SourceVm, Trait
from planner.engine.schema import Vm, VmSource

TRAITS: tuple[Trait, ...] = get_args(Trait)
ANY_SHARED_DISK = "disk"  # ties the VMs for which the plan does not say which disk they share


def implied_rules(vm: Vm) -> tuple[str, ...]:
    """Keep domain controllers apart, even if no anti-affinity rule says so."""
    return (DOMAIN_CONTROLLERS,) if is_domain_controller(vm.name, vm.roles) else ()


def entered_row(vm: Vm) -> SourceVm:
    """Convert a manually entered VM to an export row."""
    return _row(vm, count=vm.count, apart=implied_rules(vm))


def _row(vm: Vm, **values: Any) -> SourceVm:
    return SourceVm(
        row=0,
        name=vm.name,
        vcpus=vm.vcpus,
        memory_gib=vm.memory_gib,
        guest_os=vm.guest_os or "",
        anti_affinity=vm.anti_affinity or "",
        disks=tuple(SourceDisk(disk.name, disk.size_gib) for disk in vm.disks),
        **values,
    )


def used_gib(vm: SourceVm) -> float:
    """Return a VM's disk space to migrate: the used space if known, or else the disk sizes."""
    return vm.disk_gib if vm.used_gib is None else vm.used_gib


def planned_row(vm: Vm) -> SourceVm:
    """Return the row for one of the VMs that ``vm`` stands for, with what its import has stored."""
    source = vm.source or VmSource()
    traits, ties = set(source.traits) - {"physical"}, source.together
    if origin_of(vm) == "physical":
        traits.add("physical")
    if has_shared_disk(vm):
        traits.add("shared_disk")
        ties += () if shared_files(vm) else (ANY_SHARED_DISK,)
    return _row(
        vm,
        count=1,
        power="off" if "powered_off" in traits else "",
        generation=vm.generation,
        used_gib=source.used_gib,
        group=source.folder or "",
        nics=tuple(SourceNic("", network) for network in source.networks),
        traits=tuple(trait for trait in TRAITS if trait in traits),
        rules=ties,
        apart=(*source.apart, *implied_rules(vm)),
    )


def shared_files(vm: Vm) -> tuple[str, ...]:
    """Return the keys of the disks that a VM shares according to its inventory."""
    return tuple(tie for tie in vm.source.together if tie.startswith("disk ")) if vm.source else ()
