"""Filtered and grouped lists of a plan's VMs for the rules, each computed once per plan.

A rule about a rare feature uses one of these lists instead of scanning thousands of VMs. All lists
are in plan order.
"""

import re
from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from string import ascii_uppercase

from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.workload.applications import vms_by_application
from planner.engine.core.workload.guest_os import GuestOs, parse_guest_os
from planner.engine.schema import Vm, VmDisk, VmNic

MIN_VM_VERSION = 8.0  # on Windows Server 2022 or later (fact VM-06)
VHD_SET = re.compile(r"vhdx?[-_ ]?set|\.vhds\b|shared[-_ ]?(?:vhd|csv)", re.IGNORECASE)
Disk = tuple[Vm, VmDisk]
Port = tuple[Vm, VmNic]

MAX_VHD_GIB = 2040.0  # LIM-13
# Names for the VM rows that the wizard generates when the user enters only totals
AVERAGE_VM_NAMES = tuple(f"Workload-{letter}" for letter in ascii_uppercase)
FORMER_AVERAGE_VM_NAMES = tuple(f"Size-{letter}" for letter in ascii_uppercase)


@dataclass(frozen=True, slots=True)
class VmLoad:
    """The totals of VMs, vCPUs, memory and virtual NICs, counting unset values as zero."""

    vms: int
    vcpus: int
    memory_gib: float
    nics: int


def is_average_vm(vm: Vm) -> bool:
    return vm.name in AVERAGE_VM_NAMES or vm.name in FORMER_AVERAGE_VM_NAMES


def _group_by_keys[Part, Key](parts: Sequence[Part], keys: list[Key]) -> dict[Key, list[Part]]:
    distinct = set(keys)
    if len(distinct) == 1:  # fast path: usually all VMs have the same key
        return {distinct.pop(): list(parts)}
    groups: defaultdict[Key, list[Part]] = defaultdict(list)
    for key, part in zip(keys, parts, strict=True):
        groups[key].append(part)
    return dict(groups)


def _casefold_all(names: Sequence[str | None]) -> list[str | None]:
    """Case-fold a sequence of names, computing each distinct spelling only once."""
    folded = {name: name and name.casefold() for name in set(names)}
    return [folded[name] for name in names]


def group_by_vm[Part](pairs: Iterable[tuple[Vm, Part]]) -> list[tuple[Vm, list[Part]]]:
    groups: dict[str, tuple[Vm, list[Part]]] = {}
    for vm, part in pairs:
        _, vm_parts = groups.setdefault(vm.name, (vm, []))
        vm_parts.append(part)
    return list(groups.values())


def additional_volumes(vm: Vm) -> tuple[str, ...]:
    """Return the entries of ``more_volumes`` that can take VMs of the row.

    A volume that a disk already names gets no second turn. A row with a pass-through disk is not
    spread, because that disk is the volume itself.
    """
    if not vm.more_volumes or not vm.disks:
        return ()
    if any(disk.format == "pass_through" for disk in vm.disks):
        return ()
    disk_volumes = {disk.volume for disk in vm.disks}
    return tuple(name for name in dict.fromkeys(vm.more_volumes) if name not in disk_volumes)


def split_by_volume(vm: Vm) -> tuple[Vm, ...]:
    """Split a VM row into parts of the same name, whose disks state where they really are.

    The first VM is stored as its disks say. The next ones take the additional volumes in turn, each
    with all of its disks, and then the cycle repeats. The VM with the zero-based index ``i``
    therefore belongs to ``parts[i % len(parts)]``.
    """
    if not vm.more_volumes:
        return (vm,)
    layouts = [vm.disks]
    for volume in additional_volumes(vm)[: vm.count - 1]:
        layouts.append(tuple([replace(disk, volume=volume) for disk in vm.disks]))
    vms_per_layout, remainder = divmod(vm.count, len(layouts))
    parts = []
    for index, disks in enumerate(layouts):
        count = vms_per_layout + 1 if index < remainder else vms_per_layout
        parts.append(replace(vm, count=count, disks=disks, more_volumes=()))
    return tuple(parts)


def volumes_of(vm: Vm) -> tuple[str, ...]:
    """Return the names of the volumes that store the disks of any VM in the row."""
    disk_volumes = dict.fromkeys(disk.volume for disk in vm.disks if disk.volume)
    return (*disk_volumes, *additional_volumes(vm)[: vm.count - 1])


@once_per_plan
def spread_rows(plan: Plan) -> dict[str, tuple[Vm, ...]]:
    """Return ``split_by_volume`` for each row that has additional volumes, keyed by its name."""
    return {vm.name: split_by_volume(vm) for vm in plan.vms if vm.more_volumes}


@once_per_plan
def stored_vms(plan: Plan) -> tuple[Vm, ...]:
    """Return the VM rows, with each row that spans several volumes replaced by its parts.

    Use this instead of ``plan.vms`` wherever the volume of a disk matters.
    """
    spread = spread_rows(plan)
    if not spread:
        return plan.vms
    return tuple([part for vm in plan.vms for part in spread.get(vm.name, (vm,))])


@once_per_plan
def clustered_vms(plan: Plan) -> tuple[Vm, ...]:
    """Return the highly available VMs, which restart on another node after a failure."""
    return tuple([vm for vm in plan.vms if vm.highly_available])


@once_per_plan
def total_load(plan: Plan) -> VmLoad:
    clustered = clustered_vms(plan)
    return clustered_load(plan) if len(clustered) == len(plan.vms) else _load(plan.vms)


@once_per_plan
def clustered_load(plan: Plan) -> VmLoad:
    """Return the resource totals of the highly available VMs."""
    return _load(clustered_vms(plan))


def _load(vms: tuple[Vm, ...]) -> VmLoad:
    return VmLoad(
        sum([vm.count for vm in vms]),
        sum([vm.count * (vm.vcpus or 0) for vm in vms]),
        sum([vm.count * (vm.memory_gib or 0) for vm in vms], 0.0),
        sum([vm.count * len(vm.nics) for vm in vms]),
    )


@once_per_plan
def vm_by_name(plan: Plan) -> dict[str, Vm]:
    return {vm.name.casefold(): vm for vm in plan.vms}


@once_per_plan
def vms_of_generation_1(plan: Plan) -> list[Vm]:
    return [vm for vm in plan.vms if vm.generation == 1]


@once_per_plan
def vms_by_guest(plan: Plan) -> dict[str | None, list[Vm]]:
    """Group the VMs by guest OS as entered, under None if it is not set."""
    return _group_by_keys(plan.vms, [vm.guest_os for vm in plan.vms])


@once_per_plan
def vms_by_guest_system(plan: Plan) -> list[tuple[GuestOs, str, list[Vm]]]:
    """Return a ``(parsed OS, entered text, VMs)`` tuple for each guest OS in the plan."""
    return [(parse_guest_os(text), text, vms) for text, vms in vms_by_guest(plan).items() if text]


@once_per_plan
def vms_by_owners(plan: Plan) -> dict[tuple[str, ...], list[Vm]]:
    """Group the VMs by their possible owners. An empty tuple means every node."""
    return _group_by_keys(plan.vms, [vm.owners for vm in plan.vms])


@once_per_plan
def vms_by_roles(plan: Plan) -> dict[tuple[str, ...], list[Vm]]:
    return _group_by_keys(plan.vms, [vm.roles for vm in plan.vms])


@once_per_plan
def domain_controllers(plan: Plan) -> list[Vm]:
    return vms_by_application(plan).get("domain_controller", [])


@once_per_plan
def vms_with_dynamic_memory(plan: Plan) -> list[Vm]:
    return [vm for vm in plan.vms if vm.dynamic_memory is not None]


@once_per_plan
def vms_with_fibre_channel(plan: Plan) -> list[Vm]:
    """Return the VMs that use virtual Fibre Channel, even if no virtual HBAs are planned."""
    return [vm for vm in plan.vms if vm.hbas or vm.virtual_fibre_channel]


@once_per_plan
def vms_with_own_nic(plan: Plan) -> list[Vm]:
    return [vm for vm in plan.vms if vm.dedicated_nic]


@once_per_plan
def dedicated_nics(plan: Plan) -> set[str]:
    """Return the case-folded names of the host NICs that are dedicated to VMs."""
    return {vm.dedicated_nic.casefold() for vm in plan.vms if vm.dedicated_nic}


@once_per_plan
def dependent_vms(plan: Plan) -> list[Vm]:
    return [vm for vm in plan.vms if vm.depends_on]


@once_per_plan
def virtual_disks(plan: Plan) -> list[Disk]:
    return [(vm, disk) for vm in plan.vms for disk in vm.disks]


@once_per_plan
def disks_with_unusual_size(plan: Plan) -> list[Disk]:
    """Return the virtual disks whose size is unset, zero or above the limit of the VHD format."""
    return [
        (vm, disk)
        for vm, disk in virtual_disks(plan)
        if not disk.size_gib or disk.size_gib > MAX_VHD_GIB
    ]


@once_per_plan
def disks_by_format(plan: Plan) -> dict[str | None, list[Disk]]:
    """Group the virtual disks by format, such as VHDX, under None if it is not set."""
    return _group_by_keys(virtual_disks(plan), [disk.format for _, disk in virtual_disks(plan)])


@once_per_plan
def disks_by_kind(plan: Plan) -> dict[str | None, list[Disk]]:
    """Group the virtual disks by type, such as fixed or dynamic, under None if it is not set."""
    return _group_by_keys(virtual_disks(plan), [disk.kind for _, disk in virtual_disks(plan)])


@once_per_plan
def disks_by_volume(plan: Plan) -> dict[str | None, list[Disk]]:
    """Group the virtual disks by case-folded volume name, under None if it is not set.

    The ``count`` of each VM is the number of its row's VMs that are on that volume.
    """
    disks = virtual_disks(plan)
    if spread_rows(plan):
        disks = [(vm, disk) for vm in stored_vms(plan) for disk in vm.disks]
    return _group_by_keys(disks, _casefold_all([disk.volume for _, disk in disks]))


@once_per_plan
def virtual_nics(plan: Plan) -> list[Port]:
    return [(vm, nic) for vm in plan.vms for nic in vm.nics]


@once_per_plan
def virtual_nics_with_address(plan: Plan) -> list[Port]:
    return [(vm, nic) for vm, nic in virtual_nics(plan) if nic.address]


@once_per_plan
def virtual_nics_by_vlan(plan: Plan) -> dict[int | None, list[Port]]:
    return _group_by_keys(virtual_nics(plan), [nic.vlan for _, nic in virtual_nics(plan)])


@once_per_plan
def virtual_nics_by_switch(plan: Plan) -> dict[str | None, list[Port]]:
    """Group the virtual NICs by case-folded virtual switch name, under None if it is not set."""
    return _group_by_keys(
        virtual_nics(plan), _casefold_all([nic.virtual_switch for _, nic in virtual_nics(plan)])
    )


@once_per_plan
def manually_started_vms(plan: Plan) -> tuple[Vm, ...]:
    """Return the clustered VMs that stay off after a failover until someone starts them."""
    if not at_least(plan.oldest_version, "2012"):  # OPS-01
        return ()
    return tuple(vm for vm in clustered_vms(plan) if vm.priority == "no_auto_start")


def has_shared_disk(vm: Vm) -> bool:
    """Return whether a VM shares a virtual disk. Unless the plan says, the disks' names decide."""
    if vm.shares_disks is None:
        return any(VHD_SET.search(disk.name) for disk in vm.disks)
    return vm.shares_disks


def is_outdated(vm: Vm) -> bool:
    return (vm.configuration_version or MIN_VM_VERSION) < MIN_VM_VERSION
