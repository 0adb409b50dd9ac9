"""Data classes for the content of a VM export, independent of the tool that wrote it.

Values use the plan's terms and units. Missing values are None or empty.
"""

from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from typing import Literal

from planner.engine.importers.import_report import ImportRemark, ImportReport, UsedColumn
from planner.engine.importers.vms.column_meanings import (
    ListPreview,
)
from planner.engine.importers.vms.sheet_roles import SheetPreview

PLAIN_LIST = "A list"  # the source of an inventory that no known tool wrote


@dataclass(frozen=True, slots=True)
class SourceDisk:
    """A virtual disk in a VM export. ``name`` is "" if the export has none.

    ``datastore`` is where the disk is now, and ``volume`` is the plan volume that a list assigns it
    to. ``raw`` marks a pass-through LUN, which has no file to convert. ``shared`` identifies the
    file of a disk that several VMs use, as in a guest cluster.
    """

    name: str
    size_gib: float | None = None
    kind: Literal["fixed", "dynamic"] | None = None
    format: Literal["vhdx", "vhd", "pass_through"] | None = None
    raw: bool = False
    datastore: str = ""
    volume: str = ""
    shared: str = ""
    file: str = field(default="", compare=False)  # what ``shared`` would be, if the list has paths


@dataclass(frozen=True, slots=True)
class SourceNic:
    """A virtual NIC in a VM export. ``network`` is its current port group."""

    name: str
    network: str = ""
    vlan: int | None = None
    address: str = ""
    virtual_switch: str = ""


# Properties of a VM that matter for its migration. ``vm_moves.obstacles`` says what to do.
Trait = Literal[
    "consolidation_needed",
    "efi_with_32_bits",
    "fault_tolerance",
    "host_device",
    "ide_disk",
    "independent_disk",
    "large_partition",
    "no_change_tracking",
    "not_connected",
    "physical",
    "physical_raw_disk",
    "secure_boot",
    "shared_disk",
    "snapshots",
    "static_mac",
    "tools_not_running",
    "virtual_raw_disk",
    "vsan",
]


@dataclass(frozen=True, slots=True)
class SourceUse:
    """The measured utilization of a VM or host.

    The ``peak_`` fields are maximums, and ``cpu_95_percent``, ``memory_95_gib`` and ``iops_95`` are
    95th percentiles. The other fields are averages or single samples.
    """

    cpu_percent: float | None = None
    memory_gib: float | None = None
    iops: float | None = None
    peak_cpu_percent: float | None = None
    peak_memory_gib: float | None = None
    peak_iops: float | None = None
    iops_95: float | None = None
    cpu_95_percent: float | None = None
    memory_95_gib: float | None = None


@dataclass(frozen=True, slots=True)
class SourceHost:
    """An existing host in a VM export. ``cores`` is the total across all its processors."""

    name: str
    cluster: str = ""
    vendor: str = ""
    model: str = ""
    processor: str = ""
    sockets: int | None = None
    cores: int | None = None
    ghz: float | None = None
    memory_gib: float | None = None
    vms: int | None = None
    use: SourceUse = SourceUse()


@dataclass(frozen=True, slots=True)
class SourceDatastore:
    """An existing datastore in a VM export. ``hosts`` is the number of hosts that use it."""

    name: str
    type: str = ""
    capacity_gib: float | None = None
    used_gib: float | None = None
    hosts: int | None = None


@dataclass(frozen=True, slots=True)
class SourceCluster:
    """An existing cluster in a VM export.

    ``failures`` is the number of host failures that its admission control tolerates.
    """

    name: str
    failures: int | None = None


@dataclass(frozen=True, slots=True)
class SourceVm:
    """One VM row in an export.

    ``row`` is the row number, where the header row is 1. ``key`` is the VM's permanent ID, or "" if
    only its name identifies it. ``power`` is "on", "off", "suspended" or "".

    ``together_gib`` is the total disk size if individual disks are not listed, and ``used_gib`` is
    the used disk space. ``remarks`` describe values that were changed on import. ``left_out`` is
    the reason that the row is not a VM, for example because it holds totals. ``set_aside`` is the
    reason that it is probably not a further VM, which the user can overrule.

    ``group`` is the VM's application or folder, and ``site`` is its datacenter. ``apart`` lists
    those of its ``rules`` that are anti-affinity rules. ``disk_rows`` are the numbers of the
    further rows that list its disks. ``unread_sizes`` holds the vCPU and memory cells that could
    not be read, and ``doubts`` the remarks about a size that is probably wrong.
    ``attached_files`` are the shared disks that count with another VM, and are not in ``disks``.
    """

    row: int
    name: str
    key: str = ""
    cluster: str = ""
    power: str = ""
    template: bool = False
    placeholder: bool = False
    count: int = 1
    vcpus: int | None = None
    memory_gib: float | None = None
    generation: Literal[1, 2] | None = None
    priority: Literal["high", "medium", "low", "no_auto_start"] | None = None
    anti_affinity: str = ""
    guest_os: str = ""
    rules: tuple[str, ...] = ()
    disks: tuple[SourceDisk, ...] = ()
    together_gib: float | None = None
    nics: tuple[SourceNic, ...] = ()
    remarks: tuple[str, ...] = ()
    left_out: str = ""
    used_gib: float | None = None
    use: SourceUse | None = None
    traits: tuple[Trait, ...] = ()
    group: str = ""
    apart: tuple[str, ...] = ()
    site: str = ""
    disk_rows: tuple[int, ...] = ()
    unread_sizes: tuple[str, ...] = ()
    doubts: tuple[str, ...] = ()
    set_aside: str = ""
    host: str = ""
    configuration_version: float | None = None
    attached_files: tuple[str, ...] = ()

    @property
    def shared_files(self) -> tuple[str, ...]:
        return tuple(disk.shared for disk in self.disks if disk.shared)

    @property
    def ties(self) -> tuple[str, ...]:
        """Return a key for each shared disk and affinity rule that binds the VM to others."""
        disks = [f"disk {file}" for file in (*self.shared_files, *self.attached_files)]
        rules = [f"rule {rule}" for rule in self.rules if rule not in self.apart]
        return tuple(dict.fromkeys(disks + rules))

    @property
    def disk_gib(self) -> float:
        """Return the total size of the VM's disks in GiB, or 0 if it is unknown."""
        return sum(disk.size_gib or 0 for disk in self.disks) or self.together_gib or 0


@dataclass(frozen=True, slots=True)
class SourceRule:
    """An affinity rule in a VM export. ``apart`` is true for anti-affinity, None if unknown."""

    name: str
    apart: bool | None = None


@dataclass(frozen=True, slots=True)
class Inventory:
    """The complete content of a VM export.

    ``notes`` describe what the file as a whole lacks. ``by_hand`` marks a manually written list,
    whose values take precedence over the plan's. ``unknown_traits`` are the migration-related VM
    properties, such as using vSAN, that the export has no data on. ``measured`` says when
    utilization was measured, or is "" if the export does not say. ``used`` and ``ignored`` are the
    file's columns, and ``lists`` has those that a user can assign.
    """

    source: str
    machines: tuple[SourceVm, ...] = ()
    rules: tuple[SourceRule, ...] = ()
    notes: tuple[str, ...] = ()
    by_hand: bool = False
    hosts: tuple[SourceHost, ...] = ()
    clusters: tuple[SourceCluster, ...] = ()
    datastores: tuple[SourceDatastore, ...] = ()
    unknown_traits: tuple[Trait, ...] = ()
    measured: str = ""
    used: tuple[UsedColumn, ...] = ()
    ignored: tuple[str, ...] = ()
    lists: tuple[ListPreview, ...] = ()
    utilization_notes: tuple[str, ...] = ()  # those of ``notes`` that are about percentages
    size_warnings: tuple[str, ...] = ()  # those of ``notes`` that cast doubt on the totals
    sheets: tuple[SheetPreview, ...] = ()  # every sheet and file, if there are several
    sheet_warnings: tuple[str, ...] = ()  # those of ``notes`` about unread or conflicting lists

    @property
    def vm_count(self) -> int:
        return sum(vm.count for vm in self.machines if not (vm.left_out or vm.set_aside))

    @property
    def selectable_sheets(self) -> tuple[SheetPreview, ...]:
        """Return the sheets whose role can be changed. An upload's only list must hold its VMs."""
        sheets = tuple(sheet for sheet in self.sheets if sheet.choices)
        return sheets if len(sheets) > 1 else ()

    @property
    def warnings(self) -> tuple[str, ...]:
        return (*self.sheet_warnings, *self.size_warnings)

    @property
    def other_notes(self) -> tuple[str, ...]:
        """Return the notes for output that already has the warnings beside its totals."""
        return tuple(note for note in self.notes if note not in self.warnings)

    @property
    def column_report(self) -> ImportReport:
        return ImportReport(self.used, self.ignored)

    @property
    def file_report(self) -> ImportReport:
        """Return the columns and the notes, for output that shows each row with its remarks."""
        return ImportReport(self.used, self.ignored, tuple(map(ImportRemark, self.notes)))

    @property
    def report(self) -> ImportReport:
        """Return the columns, the notes and the remarks about single rows."""
        report = self.file_report
        row_remarks = (remark for vm in self.machines for remark in _row_remarks(vm))
        return replace(report, remarks=(*report.remarks, *row_remarks))


def _row_remarks(vm: SourceVm) -> Iterator[ImportRemark]:
    if vm.left_out:
        yield ImportRemark(f"“{vm.name}” was skipped: {vm.left_out}.", vm.row)
    else:
        yield from (ImportRemark(f"{vm.name}: {text}.", vm.row) for text in vm.remarks)


def with_separating_rules(inventory: Inventory) -> Inventory:
    """Return the inventory with each VM's anti-affinity rules listed in its ``apart`` field.

    A VM's row only names its rules. Their types come from the inventory's list of rules.
    """
    separating_rules = {rule.name for rule in inventory.rules if rule.apart}
    if not separating_rules:
        return inventory
    machines = (
        replace(vm, apart=tuple(rule for rule in vm.rules if rule in separating_rules))
        if vm.rules
        else vm
        for vm in inventory.machines
    )
    return replace(inventory, machines=tuple(machines))
