"""Decides which rows of a VM list are VMs, which are their further disks, and which are neither.

A list may give each disk a row of its own, on which the VM's name is repeated or left empty.
"""

import math
import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import NamedTuple

from planner.engine.importers.column_headers import plain_header
from planner.engine.importers.columns import Row, text_at, texts_of
from planner.engine.importers.left_out import (
    IS_NAMELESS,
    IS_ONLY_A_NAME,
    IS_TOTAL,
    MAY_BE_TOTAL,
    TOTALS,
    has_only_a_name,
)
from planner.engine.importers.vms.column_meanings import (
    DISK_NAMES,
    SIZES,
    TOGETHER,
)
from planner.engine.importers.vms.list_columns import ListColumns
from planner.engine.importers.vms.list_disks import has_vm_totals, is_empty_drive
from planner.engine.importers.vms.list_layout import DISK_FILE

IS_EMPTY_DRIVE = "Drive without a virtual disk"
IS_REPEATED_DISK = "Duplicate of an earlier row for this disk"
DISK_PATH = re.compile(rf"(?=.*[\\/]){DISK_FILE.pattern}")
# An empty cell, or dashes and quotation marks that mean "same as above".
DITTO = re.compile(r"[-\"'\u2013\u2014\u201d\u3003]*")
# The fields in which the rows of one VM agree, unless they are empty.
VM_FIELDS = (
    "count",
    "vcpus",
    "sockets",
    "memory_gib",
    "guest_os",
    "generation",
    "power",
    "running",
    "template",
    "cluster",
    "datacenter",
    "application",
    "instance_uuid",
    "mob_id",
    "nics.address",
)
# The plain headers of columns that are not imported, but tell VMs of the same name apart.
HOST_OR_ID = re.compile(
    r"(?:vm|esxi?|hyperv|hv|owner|physical|current|cluster|parent)?"
    r"(?:host|node|server|computer|hypervisor|esxi?|vcenter|knoten|hote|noud|serveur"
    r"|site|branch|standort|filiale|tenant|customer|client|kunde)(?:name|server|ip)?|vm(?:uu)?id"
)


class ListRow(NamedTuple):
    """A row with its number, and the values that show what it belongs to, in lowercase."""

    number: int
    cells: Row
    name: str
    vm_values: tuple[str, ...]  # for the VM_FIELDS and HOST_OR_ID columns that the list has
    disk_name: str
    disk_gib: float | None


@dataclass(slots=True)
class RowGroup:
    """The rows of one VM, or a row that is ``left_out`` for that reason.

    ``is_certain`` is false if the rows could also be different VMs.
    """

    rows: list[ListRow]
    left_out: str = ""
    is_certain: bool = True
    disk_names: set[str] = field(default_factory=set)

    def add(self, row: ListRow) -> None:
        self.rows.append(row)
        self.disk_names.add(row.disk_name)

    @property
    def may_end_in_subtotal(self) -> bool:
        """Return whether the last disk has no name and is as large as the others together."""
        *others, last = self.rows
        sizes = [row.disk_gib for row in others if row.disk_gib]
        return len(sizes) > 1 and not (last.name or last.disk_name) and last.disk_gib == sum(sizes)

    def agrees_with(self, row: ListRow) -> bool:
        pairs = zip(self.rows[0].vm_values, row.vm_values, strict=True)
        return all(value in ("", first_value) for first_value, value in pairs)


def group_rows(columns: ListColumns) -> list[RowGroup]:
    """Return groups that contain each row of a list once, apart from empty rows."""
    rows = list(_read_rows(columns))
    grouping = _Grouping(columns, rows)
    for row in rows:
        grouping.add_row(row)
    return grouping.groups


def _read_rows(columns: ListColumns) -> Iterator[ListRow]:
    keys = [key for key in VM_FIELDS if columns.places[key]]
    host_columns = columns.places["host"] + [
        index
        for index in columns.places[""]
        if HOST_OR_ID.fullmatch(plain_header(columns.headers[index].text))
    ]
    hosts = [""] * len(host_columns)
    for number, cells in enumerate(columns.rows, columns.first):
        for position, index in enumerate(host_columns):  # A host may head a block of rows.
            hosts[position] = _folded(text_at(cells, index)) or hosts[position]
        texts = (columns.text(cells, key) for key in ("name", DISK_NAMES, *keys))
        name, disk_name, *values = map(_folded, texts)
        if name or any(texts_of(cells)):
            size = columns.total(cells, SIZES, []) or columns.total(cells, TOGETHER, [])
            yield ListRow(number, cells, name, (*values, *hosts), disk_name, size)


def _folded(text: str) -> str:
    return "" if DITTO.fullmatch(text) else text.casefold()


def _repeats_vm_with_other_size(rows: list[ListRow]) -> bool:
    """Return whether two rows have the same name and VM values, but different disk sizes."""
    sizes_by_vm: dict[tuple[str, ...], set[float | None]] = {}
    for row in rows:
        if row.name:
            sizes_by_vm.setdefault((row.name, *row.vm_values), set()).add(row.disk_gib)
    return any(len(sizes) > 1 for sizes in sizes_by_vm.values())


class _Grouping:
    """Assigns each row, from top to bottom, to an earlier VM or to a new group."""

    def __init__(self, columns: ListColumns, rows: list[ListRow]) -> None:
        self.columns = columns
        self.groups: list[RowGroup] = []
        self.by_name: dict[str, RowGroup] = {}
        self.by_values: dict[tuple[str, ...], RowGroup] = {}
        self.by_number: dict[int, RowGroup] = {}  # the VM that each row belongs to
        self.total_disk_gib = 0.0  # of all VMs so far
        self.has_amounts = any(map(columns.has_amounts, columns.rows))
        self.lists_disks = bool(columns.places[SIZES]) or not has_vm_totals(columns)
        self.last_row_with_size = max((row.number for row in rows if row.disk_gib), default=0)
        self.has_row_per_disk = _repeats_vm_with_other_size(rows)

    def add_row(self, row: ListRow) -> None:
        vm = self._candidate(row)
        if reason := self._reason_left_out(row, vm):
            self.groups.append(RowGroup([row], reason))
            # The next row may still continue this VM.
            if vm and reason in (IS_EMPTY_DRIVE, IS_REPEATED_DISK):
                self.by_number[row.number] = vm
        elif vm and self._is_disk_of(row, vm):
            # A repeated name could be another VM, unless the row follows directly and names a disk.
            names_next_disk = row.disk_name and self.by_number.get(row.number - 1) is vm
            if row.name and not names_next_disk:
                vm.is_certain = False
            self._add_to_vm(row, vm)
        elif row.name:
            self._start_vm(row)
        else:
            self.groups.append(RowGroup([row], IS_NAMELESS))

    def _start_vm(self, row: ListRow) -> None:
        vm = RowGroup([])
        self.by_name[row.name] = vm
        self.by_values[row.name, *row.vm_values] = vm
        self.groups.append(vm)
        self._add_to_vm(row, vm)

    def _add_to_vm(self, row: ListRow, vm: RowGroup) -> None:
        vm.add(row)
        self.by_number[row.number] = vm
        self.total_disk_gib += row.disk_gib or 0

    def _candidate(self, row: ListRow) -> RowGroup | None:
        """Return the earlier VM that a row could continue."""
        if row.name:
            vm = self.by_values.get((row.name, *row.vm_values)) or self.by_name.get(row.name)
        else:
            vm = self.by_number.get(row.number - 1)
            if not self.columns.is_filled(row.cells, "vcpus", "memory_gib"):
                return vm
        return vm if vm and vm.agrees_with(row) else None

    def _reason_left_out(self, row: ListRow, vm: RowGroup | None) -> str:
        if reason := self.columns.left_out[row.number - self.columns.first]:
            return reason
        if self._is_total(row, vm):
            return IS_TOTAL
        if vm and is_empty_drive(self.columns, row.cells) and row.cells != vm.rows[0].cells:
            return IS_EMPTY_DRIVE
        if vm and row.disk_name in vm.disk_names and DISK_PATH.fullmatch(row.disk_name):
            return IS_REPEATED_DISK
        if row.name and self.has_amounts and has_only_a_name(row.cells):
            return IS_ONLY_A_NAME
        return ""

    def _is_total(self, row: ListRow, vm: RowGroup | None) -> bool:
        """Return whether a row adds up the disks of the VM above it, or those of all VMs."""
        if vm and TOTALS.fullmatch(row.disk_name):
            return True
        if row.name:  # such as "web01 total" below web01
            vm_above = self.by_number.get(row.number - 1)
            bare_name = MAY_BE_TOTAL.sub("", row.name).strip()
            says_total = bare_name != row.name
            return says_total and vm_above is not None and bare_name == vm_above.rows[0].name
        if vm is None or row.disk_name or not row.disk_gib:
            return False
        if vm.rows[-1].disk_name:  # This row has only a size, but the disk above it has a name.
            vm_gib = sum(disk_row.disk_gib or 0 for disk_row in vm.rows)
            if math.isclose(row.disk_gib, vm_gib):
                return True
        ends_list = row.number == self.last_row_with_size and len(self.by_name) > 1
        return ends_list and math.isclose(row.disk_gib, self.total_disk_gib, rel_tol=0.001)

    def _is_disk_of(self, row: ListRow, vm: RowGroup) -> bool:
        """Return whether a row is a further disk of ``vm``, the result of ``_candidate``."""
        if row.disk_name and not row.name:
            return True
        if row.disk_name:
            names_several_disks = ";" in row.disk_name or ";" in vm.rows[0].disk_name
            return not names_several_disks and row.disk_name not in vm.disk_names
        if not self.columns.is_filled(row.cells, SIZES, TOGETHER):
            return False
        if not row.name:  # with vCPUs or memory, it is a VM whose name is missing, or a total
            return not self.columns.is_filled(row.cells, "vcpus", "memory_gib")
        # The row agrees with the VM, so it can differ only by empty cells, which a VM would fill.
        if row.vm_values != vm.rows[0].vm_values:
            return True
        return self.lists_disks and self.has_row_per_disk
