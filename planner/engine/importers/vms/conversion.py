"""Converts a VM from an imported export into a VM of the plan."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from planner.engine.core.hardware.host_ports import vm_switches
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import number
from planner.engine.importers.vms.inventory import SourceDisk, SourceNic, SourceVm
from planner.engine.importers.vms.selection import ImportChoices
from planner.engine.schema import Vm, VmDisk, VmNic

WITHOUT_GENERATIONS = ("2008r2", "2012")
BOOT_DISK_GIB = 100.0
LARGEST_BOOT_DISK_GIB = 2048  # the limit for generation 1 VMs


@dataclass(frozen=True, slots=True)
class PlanContext:
    """What the import needs to know about the target plan in order to convert VMs.

    ``volumes`` and ``switches`` map casefolded names to the plan's spelling. ``only_switch`` is set
    if the plan has exactly one virtual switch. ``generations`` says whether its Windows Server
    version has VM generations, and ``choices`` holds the user's import options.
    """

    volumes: Mapping[str, str]
    switches: Mapping[str, str]
    only_switch: str | None
    generations: bool
    choices: ImportChoices

    @classmethod
    def of(cls, plan: Plan, choices: ImportChoices) -> PlanContext:
        """Collect the volumes and virtual switches of a plan that imported VMs may use."""
        switches = [switch.name for switch in plan.virtual_switches]
        for_vms = vm_switches(plan) or plan.virtual_switches
        return cls(
            volumes={volume.name.casefold(): volume.name for volume in plan.storage.volumes},
            switches={switch.casefold(): switch for switch in switches},
            only_switch=for_vms[0].name if len(for_vms) == 1 else None,
            generations=plan.oldest_version not in WITHOUT_GENERATIONS,
            choices=choices,
        )


def as_vm(vm: SourceVm, name: str, context: PlanContext) -> Vm:
    """Convert a VM from an export to a plan VM called ``name``, leaving missing values unset.

    ``context`` supplies the plan's volumes and virtual switches and the user's import options.
    """
    separating_rules = (rule for rule in vm.rules if rule in context.choices.apart)
    return Vm(
        name=name,
        count=vm.count,
        vcpus=vm.vcpus,
        memory_gib=vm.memory_gib,
        generation=vm.generation if context.generations else None,
        priority=vm.priority,
        anti_affinity=vm.anti_affinity or next(separating_rules, None),
        guest_os=vm.guest_os or None,
        disks=_disks(vm, context),
        shares_disks=bool(vm.shared_files or vm.attached_files) or None,
        configuration_version=vm.configuration_version,
        nics=tuple(_nic(nic, position, context) for position, nic in enumerate(vm.nics, 1)),
        origin="physical" if "physical" in vm.traits else None,
    )


def _nic(nic: SourceNic, position: int, context: PlanContext) -> VmNic:
    if nic.virtual_switch:
        switch = context.switches.get(nic.virtual_switch.casefold())
    else:
        switch = context.only_switch
    return VmNic(
        name=nic.name or f"NIC {position}",
        virtual_switch=switch,
        vlan=nic.vlan,
        address=nic.address or None,
    )


def _disks(vm: SourceVm, context: PlanContext) -> tuple[VmDisk, ...]:
    choices = context.choices
    if vm.together_gib and choices.one_disk:
        return tuple(
            VmDisk(
                name=f"Disk {position}", size_gib=size, volume=choices.volume, format=choices.format
            )
            for position, size in enumerate(_likely_sizes(vm.together_gib), 1)
        )
    return tuple(_disk(disk, position, context) for position, disk in enumerate(vm.disks, 1))


def _disk(disk: SourceDisk, position: int, context: PlanContext) -> VmDisk:
    if disk.volume:
        volume = context.volumes.get(disk.volume.casefold())
    else:
        volume = context.choices.volumes.get(disk.datastore, context.choices.volume)
    default_format = None if disk.raw else context.choices.format
    return VmDisk(
        name=disk.name or f"Disk {position}",
        size_gib=disk.size_gib,
        kind=disk.kind,
        format=disk.format or default_format,
        volume=volume,
    )


def _likely_sizes(together_gib: float) -> tuple[float, ...]:
    """Guess the sizes of a VM's disks from their total size.

    The result is a single disk, or a boot disk and a data disk if the total is too large for a boot
    disk.
    """
    if together_gib <= LARGEST_BOOT_DISK_GIB:
        return (together_gib,)
    return BOOT_DISK_GIB, together_gib - BOOT_DISK_GIB


def open_fields(vm: SourceVm, context: PlanContext) -> Iterator[str]:
    """Yield a message for the user about each value of an imported VM that cannot be set.

    An example is a volume or virtual switch that the target plan, described by ``context``, does
    not have.
    """
    volumes = {disk.volume for disk in vm.disks if disk.volume}
    switches = {nic.virtual_switch for nic in vm.nics if nic.virtual_switch}
    for noun, names, planned_names in (
        ("volume", volumes, context.volumes),
        ("virtual switch", switches, context.switches),
    ):
        for name in sorted(names):
            if name.casefold() not in planned_names:
                yield f"The {noun} was not set because “{name}” is not in the plan"
    separating_rules = [rule for rule in vm.rules if rule in context.choices.apart]
    if len(separating_rules) > 1 and not vm.anti_affinity:
        yield (
            f"A VM can be in only one anti-affinity group, so it was added to "
            f"{separating_rules[0]} but not to {', '.join(separating_rules[1:])}"
        )
    if vm.together_gib:
        disks = (
            "The disk layout was estimated" if context.choices.one_disk else "No disks were added"
        )
        yield f"{disks} because only the total size ({number(vm.together_gib)} GiB) is known"
