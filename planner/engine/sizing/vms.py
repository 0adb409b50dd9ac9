"""Takes the VMs to size a cluster for from an export, and reports what they lack."""

from collections.abc import Iterable, Iterator

from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names, pluralize
from planner.engine.importers.vms.inventory import Inventory, SourceVm
from planner.engine.importers.vms.merge import merge_inventory
from planner.engine.importers.vms.selection import POWER, RUNNING, ImportChoices, exclusion_check
from planner.engine.schema import Vm
from planner.engine.schema.fields import Version

POWERED_OFF = POWER["off"].capitalize()  # the reason for skipping such a VM
WITHOUT_OFF = ImportChoices(power=RUNNING)


def imported_plan(inventory: Inventory, version: Version) -> Plan:
    """Return a plan that has only an export's hosts, and its VMs that are not powered off.

    ``version`` is the Windows Server version of the new hosts.
    """
    empty = Plan(title="Export", environment="lab", windows_server=version)
    choices = ImportChoices(power=RUNNING, one_disk=True)
    return merge_inventory(empty, inventory, choices).plan


def count_powered_off(inventory: Inventory) -> int | None:
    """Return how many VMs an import skips only because they are powered off, or None for none."""
    exclusion_reason = exclusion_check(WITHOUT_OFF)
    return sum(vm.count for vm in inventory.machines if exclusion_reason(vm) == POWERED_OFF) or None


def powered_off_note(count: int | None) -> str:
    """Return a message about the powered-off VMs that an import skips, or "" if there are none."""
    if not count:
        return ""
    return f"The sizing excludes {pluralize(count, 'powered-off VM')}."


def is_sized(vm: Vm | SourceVm) -> bool:
    """Return whether the VM's vCPUs and memory are known, so that nodes can be sized for it."""
    return bool(vm.vcpus and vm.memory_gib)


def unset_sizes(vms: Iterable[Vm]) -> str:
    """Return a message that lists the sizes missing from exported VMs, or "" if there are none."""
    unset = []
    for vm in vms:
        if missing := join_names(_missing_sizes(vm)):
            unset.append(f"{missing} for {vm.name}")
    if not unset:
        return ""
    return (
        f"The inventory file is missing these values: {join_names(unset)}. Enter them in the "
        "plan's VM list."
    )


def _missing_sizes(vm: Vm) -> Iterator[str]:
    if not vm.vcpus:
        yield "vCPUs"
    if not vm.memory_gib:
        yield "memory"
    if lacks_disk_size(vm):
        yield "disk size"


def lacks_disk_size(vm: Vm) -> bool:
    return not vm.disks or not all(disk.size_gib for disk in vm.disks)
