"""Converts a VM from an imported export into a VM of the plan."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from planner.core.formatting import number
from planner.core.host_ports import vm_switches
from planner.core.plan import Plan
from planner.importers.vms.inventory import SourceVm
from planner.importers.vms.selection import ImportChoices
from planner.schema import Vm, VmDisk, VmNic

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
        switches = [each.name for each in plan.virtual_switches]
        for_vms = vm_switches(plan) or plan.virtual_switches
        return cls(
            volumes={each.name.casefold(): each.name for each in plan.storage.volumes},
            switches={each.casefold(): each for each in switches},
            only_switch=for_vms[0].name if len(for_vms) == 1 else None,
            generations=plan.oldest_version not in WITHOUT_GENERATIONS,
            choices=choices,
        )


def as_vm(vm: SourceVm, name: str, around: PlanContext) -> Vm:
    """Convert a VM from an export to a plan VM called ``name``, leaving missing values unset.

    ``around`` supplies the plan's volumes and virtual switches and the user's import options.
    """
    apart = (each for each in vm.rules if each in around.choices.apart)
    return Vm(
        name=name,
        count=vm.count,
        vcpus=vm.vcpus,
        memory_gib=vm.memory_gib,
        generation=vm.generation if around.generations else None,
        priority=vm.priority,
        anti_affinity=vm.anti_affinity or next(apart, None),
        guest_os=vm.guest_os or None,
        disks=_disks(vm, around),
        nics=tuple(
            VmNic(
                name=nic.name or f"NIC {position}",
                virtual_switch=(
                    around.switches.get(nic.virtual_switch.casefold())
                    if nic.virtual_switch
                    else around.only_switch
                ),
                vlan=nic.vlan,
                address=nic.address or None,
            )
            for position, nic in enumerate(vm.nics, 1)
        ),
    )


def _disks(vm: SourceVm, around: PlanContext) -> tuple[VmDisk, ...]:
    chosen = around.choices.volume
    if vm.together_gib and around.choices.one_disk:
        return tuple(
            VmDisk(
                name=f"Disk {position}",
                size_gib=size_gib,
                volume=chosen,
                format=around.choices.format,
            )
            for position, size_gib in enumerate(_likely_sizes(vm.together_gib), 1)
        )
    return tuple(
        VmDisk(
            name=disk.name or f"Disk {position}",
            size_gib=disk.size_gib,
            kind=disk.kind,
            format=disk.format or (None if disk.raw else around.choices.format),
            volume=(
                around.volumes.get(disk.volume.casefold())
                if disk.volume
                else around.choices.volumes.get(disk.datastore, chosen)
            ),
        )
        for position, disk in enumerate(vm.disks, 1)
    )


def _likely_sizes(together_gib: float) -> tuple[float, ...]:
    """Guess the sizes of a VM's disks from their total size.

    The result is a single disk, or a boot disk and a data disk if the total is too large for a boot
    disk.
    """
    if together_gib <= LARGEST_BOOT_DISK_GIB:
        return (together_gib,)
    return BOOT_DISK_GIB, together_gib - BOOT_DISK_GIB


def open_fields(vm: SourceVm, around: PlanContext) -> Iterator[str]:
    """Yield a message for the user about each value of an imported VM that cannot be set.

    An example is a volume or virtual switch that the target plan, described by ``around``, does not
    have.
    """
    volumes = {each.volume for each in vm.disks if each.volume}
    switches = {each.virtual_switch for each in vm.nics if each.virtual_switch}
    for what, names, known in (
        ("volume", volumes, around.volumes),
        ("virtual switch", switches, around.switches),
    ):
        for name in sorted(names):
            if name.casefold() not in known:
                yield f"The {what} was not set because “{name}” is not in the plan"
    apart = [each for each in vm.rules if each in around.choices.apart]
    if len(apart) > 1 and not vm.anti_affinity:
        yield (
            f"A VM can be in only one anti-affinity group, so it was added to {apart[0]} but not "
            f"to {', '.join(apart[1:])}"
        )
    if vm.together_gib:
        disks = (
            "The disk layout was estimated" if around.choices.one_disk else "No disks were added"
        )
        yield f"{disks} because only the total size ({number(vm.together_gib)} GiB) is known"
