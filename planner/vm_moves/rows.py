"""Describes a plan's VMs as the rows of an export, from which issues and groups are derived."""

from planner.analysis.waves import DOMAIN_CONTROLLERS, is_domain_controller
from planner.importers.vms.inventory import SourceDisk, SourceVm
from planner.schema import Vm
from planner.sizing.counted_vms import VMWARE_OWN


def is_vmware_own(vm: SourceVm) -> bool:
    """Return whether a VM's name suggests a VMware appliance, such as vCenter."""
    return VMWARE_OWN.search(vm.name) is not None


def implied_rules(vm: Vm) -> tuple[str, ...]:
    """Keep domain controllers apart, even if no anti-affinity rule says so."""
    return (DOMAIN_CONTROLLERS,) if is_domain_controller(vm.name, vm.roles) else ()


def entered_row(vm: Vm) -> SourceVm:
    """Convert a manually entered VM to an export row."""
    return SourceVm(
        row=0,
        name=vm.name,
        count=vm.count,
        vcpus=vm.vcpus,
        memory_gib=vm.memory_gib,
        guest_os=vm.guest_os or "",
        anti_affinity=vm.anti_affinity or "",
        apart=implied_rules(vm),
        disks=tuple(SourceDisk(disk.name, disk.size_gib) for disk in vm.disks),
    )


def used_gib(vm: SourceVm) -> float:
    """Return a VM's disk space to migrate: the used space if known, or else the disk sizes."""
    return vm.disk_gib if vm.used_gib is None else vm.used_gib
