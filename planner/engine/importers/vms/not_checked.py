"""Lists the migration checks that could not run because a VM export lacks sheets or columns."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from planner.engine.core.grouping import by_key
from planner.engine.core.text.formatting import and_list
from planner.engine.importers.vms.inventory import Inventory, SourceVm, Trait

RVTOOLS = "RVTools"


class _Source(NamedTuple):
    """Where an RVTools export has the data for a check."""

    sheet: str
    column: str  # "" if every row counts
    description: str


TRAITS: dict[Trait, _Source] = {
    "snapshots": _Source("vSnapshot", "", "snapshots"),
    "tools_not_running": _Source("vTools", "", "VMware Tools status"),
    "large_partition": _Source("vPartition", "", "partitions larger than 2 TiB"),
    "vsan": _Source("vDatastore", "", "disks on vSAN"),
    "host_device": _Source("vUSB", "", "attached host devices"),
    "static_mac": _Source("vNetwork", "Type", "static MAC addresses"),
    "physical_raw_disk": _Source("vDisk", "Raw Comp. Mode", "raw disks"),
    "virtual_raw_disk": _Source("vDisk", "Raw Comp. Mode", "raw disks"),
    "shared_disk": _Source("vDisk", "Sharing mode", "shared disks"),
    "independent_disk": _Source("vDisk", "Disk Mode", "independent disks"),
    "ide_disk": _Source("vDisk", "Controller", "IDE disks"),
    "secure_boot": _Source("vInfo", "EFI Secure boot", "Secure Boot"),
    "consolidation_needed": _Source(
        "vInfo", "Consolidation Needed", "disks that need consolidation"
    ),
    "no_change_tracking": _Source("vInfo", "CBT", "changed block tracking"),
    "fault_tolerance": _Source("vInfo", "FT State", "Fault Tolerance"),
    "not_connected": _Source("vInfo", "Connection state", "disconnected VMs"),
}
GUEST_OS = _Source("vInfo", "OS according to the VMware Tools", "guest OS")
GENERATION = _Source("vInfo", "Firmware", "firmware type (BIOS or UEFI)")
DISKS = _Source("vDisk", "Capacity MiB", "individual disks")
VLANS = _Source("vPort and dvPort", "", "VLANs")
HOSTS = _Source("vHost", "", "existing hosts and their billable VMware cores")
ALL_SOURCES = (*TRAITS.values(), GUEST_OS, GENERATION, DISKS, VLANS, HOSTS)


@dataclass(frozen=True, slots=True)
class NotChecked:
    """A check that could not run, with the sheet, column or type of export that it needs."""

    what: str
    needs: str

    def __str__(self) -> str:
        return f"{self.what}: requires {self.needs}"


def not_checked(inventory: Inventory) -> tuple[NotChecked, ...]:
    """Return the migration checks that cannot run because the export has no data for them."""
    vms = [
        vm
        for vm in inventory.machines
        if not (vm.left_out or vm.set_aside or vm.template or "physical" in vm.traits)
    ]
    if not vms:
        return ()
    if RVTOOLS in inventory.source:
        checks = _group_by_sheet([*_missing_in_rvtools(inventory, vms)])
    else:
        checks = _missing_in_list(inventory, vms)
    return (*checks, *_missing_utilization(inventory, vms))


def _missing_in_rvtools(inventory: Inventory, vms: Sequence[SourceVm]) -> Iterator[_Source]:
    yield from (TRAITS[trait] for trait in inventory.unknown_traits if trait in TRAITS)
    if not any(vm.guest_os for vm in vms):
        yield GUEST_OS
    if not any(vm.generation for vm in vms):
        yield GENERATION
    if any(vm.together_gib for vm in vms):
        yield DISKS
    if not any(nic.vlan is not None for vm in vms for nic in vm.nics):
        yield VLANS
    if not inventory.hosts:
        yield HOSTS


def _group_by_sheet(missing: Sequence[_Source]) -> Iterator[NotChecked]:
    """Yield a ``NotChecked`` entry for each RVTools sheet that is missing or incomplete.

    For an incomplete sheet, the entry also names the missing columns.
    """
    for sheet, sources in by_key((source.sheet, source) for source in missing).items():
        is_absent = {*sources} == {source for source in ALL_SOURCES if source.sheet == sheet}
        columns = "" if is_absent else ", ".join(dict.fromkeys(source.column for source in sources))
        description = and_list(dict.fromkeys(source.description for source in sources))
        yield NotChecked(description, f"{sheet} ({columns})" if columns else sheet)


def _missing_in_list(inventory: Inventory, vms: Sequence[SourceVm]) -> Iterator[NotChecked]:
    if not any(vm.guest_os for vm in vms):
        yield NotChecked("guest OS", "“Guest OS” column")
    if inventory.source != "HyperVToolsX":
        hosts = "" if inventory.hosts else ", existing hosts"
        yield NotChecked(f"snapshots, raw disks, VLANs{hosts}", RVTOOLS)


def _missing_utilization(inventory: Inventory, vms: Sequence[SourceVm]) -> Iterator[NotChecked]:
    """Yield a ``NotChecked`` entry if the export has no utilization history for any VM.

    RVTools never provides such a history, because its figures are a snapshot.
    """
    if not any(vm.use for vm in vms):
        is_live_optics = inventory.source == "Live Optics"
        needs = (
            "VM Performance sheet"
            if is_live_optics
            else "Live Optics export or Azure Migrate .csv file"
        )
        yield NotChecked("utilization history", needs)
