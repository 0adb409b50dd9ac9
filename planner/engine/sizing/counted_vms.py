"""Determines which VMs in an export need capacity on the new servers, and why others do not."""

from dataclasses import dataclass

from planner.engine.analysis.capacity.licenses import needs_rights
from planner.engine.core.text.formatting import and_list
from planner.engine.core.workload.appliance_names import WITH_VMWARE, is_appliance, may_be_appliance
from planner.engine.core.workload.guest_os import is_desktop
from planner.engine.importers.vms.inventory import Inventory, SourceVm
from planner.engine.importers.vms.scenario import scenario_after_import
from planner.engine.importers.vms.selection import ImportChoices, exclusion_check
from planner.engine.importers.vms.shared_disks import holders_among, without_disks_of_others
from planner.engine.sizing.node_count import Workload
from planner.engine.sizing.vms import WITHOUT_OFF

EVERY_STATE = ImportChoices()


@dataclass(frozen=True, slots=True)
class LeftOutVm:
    """An export row that is excluded from sizing, with the reason."""

    row: int
    name: str
    why: str


@dataclass(frozen=True, slots=True)
class CountedVms:
    """The VMs of an export that count toward sizing.

    ``vms`` holds their rows. ``off`` is the workload that is excluded only because it is powered
    off. ``vmware_own`` names counted VMs that may be VMware appliances.

    ``windows_guests`` counts VMs with Windows Server, and ``desktops`` those with Windows 11 or
    earlier. VMs without a guest OS (``unknown_guests``) are licensed like Windows Server, to be on
    the safe side.
    """

    work: Workload
    off: Workload
    windows_guests: int
    unknown_guests: int
    left_out: tuple[LeftOutVm, ...]
    vmware_own: tuple[str, ...] = ()
    desktops: int = 0
    vms: tuple[SourceVm, ...] = ()

    @property
    def with_off(self) -> Workload:
        return self.work + self.off


def count_vms(inventory: Inventory, *, include_off: bool = False) -> CountedVms:
    """Return the VMs in an export that the new servers must run, with their total workload.

    Running and suspended VMs are included, and powered-off VMs only with ``include_off``. The
    result also lists the excluded rows with their reasons.
    """
    exclusion_reason = exclusion_check(EVERY_STATE if include_off else WITHOUT_OFF)
    reason_apart_from_power = exclusion_check(EVERY_STATE)
    counted_vms: list[SourceVm] = []
    powered_off: list[SourceVm] = []
    left_out = []
    leaves_vmware = scenario_after_import(None, inventory) == "vmware_migration"
    for vm in inventory.machines:
        is_retired = leaves_vmware and is_appliance(vm.name, vm.guest_os)
        own_reason = WITH_VMWARE if is_retired else _missing_size_reason(vm)
        reason = exclusion_reason(vm) or own_reason
        if not reason:
            counted_vms.append(vm)
            continue
        left_out.append(LeftOutVm(vm.row, vm.name, reason))
        other_reason = reason_apart_from_power(vm) or own_reason
        if not other_reason:
            powered_off.append(vm)
    holders = holders_among(counted_vms)
    return CountedVms(
        work=Workload.of_vms(counted_vms),
        off=Workload.of_vms(powered_off),
        windows_guests=sum(vm.count for vm in counted_vms if needs_rights(vm.guest_os)),
        unknown_guests=sum(vm.count for vm in counted_vms if not vm.guest_os),
        left_out=tuple(left_out),
        vmware_own=tuple(vm.name for vm in counted_vms if may_be_appliance(vm.name, vm.guest_os)),
        desktops=sum(vm.count for vm in counted_vms if is_desktop(vm.guest_os)),
        vms=tuple(without_disks_of_others(vm, holders) for vm in counted_vms),
    )


def _missing_size_reason(vm: SourceVm) -> str:
    """Return a message if a VM's vCPUs or memory are missing from the export, or else ""."""
    sizes = {"vCPUs": vm.vcpus, "memory": vm.memory_gib}
    missing = [label for label, value in sizes.items() if not value]
    if not missing:
        return ""
    unread_texts = and_list(f'"{text}"' for text in vm.unread_sizes)
    in_file = f" ({unread_texts} in the file)" if unread_texts else ""
    return f"No valid value for {and_list(missing)}{in_file}. Correct the file to include this VM"
