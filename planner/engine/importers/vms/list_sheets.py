"""Combines lists of VMs, hosts and disks according to their roles, so that each VM counts once.

A row that is probably no further VM gets a reason in ``set_aside``. The user can still include it.
"""

import math
from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from planner.engine.core.text.formatting import pluralize
from planner.engine.importers.vms.joining import fill_missing_values, unique_key
from planner.engine.importers.vms.list_columns import ListColumns
from planner.engine.importers.vms.list_disks import with_unique_names
from planner.engine.importers.vms.sheet_roles import VM_ROLES, Document, SheetUse, record_repeat

IDENTIFYING_FIELDS = ("key", "cluster", "site")


@dataclass(eq=False)
class VmList:
    """What was read from one table.

    ``rows`` includes those that are left out or set aside. ``is_used`` is false if the table
    describes neither VMs nor their disks.
    """

    columns: ListColumns
    rows: list[Document]
    grouping_notes: list[str]
    is_used: bool = True

    @property
    def sheet(self) -> str:
        return self.columns.table.sheet

    @property
    def use(self) -> SheetUse:
        return self.columns.table.use

    @property
    def vms(self) -> list[Document]:
        return [row for row in self.rows if not (row["left_out"] or row.get("set_aside"))]

    @property
    def has_vcpus_or_memory(self) -> bool:
        return bool(self.columns.places["vcpus"] or self.columns.places["memory_gib"])


class _CountedVms:
    """The VMs of the sheets that were accepted so far."""

    def __init__(self) -> None:
        self.by_name: defaultdict[str, list[Document]] = defaultdict(list)
        self.by_key: dict[str, Document] = {}

    def add(self, vms: Iterable[Document]) -> None:
        for vm in vms:
            self.by_name[vm["name"].casefold()].append(vm)
            if key := unique_key(vm):
                self.by_key[key] = vm

    def matching(self, row: Document) -> list[Document]:
        """Return the VM with the row's ID, or its namesakes with no other ID, cluster or site."""
        if row["key"] in self.by_key:
            return [self.by_key[row["key"]]]
        stated_fields = [field for field in IDENTIFYING_FIELDS if row[field]]
        return [
            vm
            for vm in self.by_name[row["name"].casefold()]
            if all(vm[field] in ("", row[field]) for field in stated_fields)
        ]


def combine_sheets(vm_lists: Sequence[VmList]) -> list[str]:
    """Change the lists so that each VM counts once, and return notes on what was changed."""
    _detect_roles(vm_lists)
    notes = []
    for vm_list in vm_lists:
        vm_list.rows = vm_list.use.select(vm_list.rows)
        vm_list.is_used = vm_list.use.role not in ("skipped", "hosts")
        if vm_list.use.role == "hosts" and vm_list.vms:
            reason = "Listed as a host" if vm_list.use.assigned else "Probably a host"
            notes.append(_set_aside(vm_list, vm_list.vms, reason))
    if len(vm_lists) == 1 and vm_lists[0].use.role != "disks":
        return notes

    counted = _CountedVms()
    for vm_list in sorted(vm_lists, key=_precedence, reverse=True):
        if vm_list.use.role in VM_ROLES:
            notes += _set_aside_repeats(vm_list, counted)
            counted.add(vm_list.vms)
    for vm_list in vm_lists:
        if vm_list.use.role == "disks":
            notes += _join_disks(vm_list, counted)
    return notes


def _detect_roles(vm_lists: Sequence[VmList]) -> None:
    """Find the lists of disks, and skip hidden lists unless no other one has VMs."""
    candidates = [vm_list for vm_list in vm_lists if vm_list.use.detected != "hosts"]
    sized_lists = [vm_list for vm_list in candidates if vm_list.has_vcpus_or_memory] or candidates
    has_visible_vms = any(vm_list.vms and not vm_list.use.is_hidden for vm_list in sized_lists)
    for vm_list in candidates:
        if vm_list.use.is_hidden and has_visible_vms:
            vm_list.use.detected = "skipped"
        elif vm_list not in sized_lists:
            vm_list.use.detected = "disks"


def _precedence(vm_list: VmList) -> tuple[bool, int]:
    return vm_list.use.assigned == "vms", len(vm_list.vms)


def _set_aside(vm_list: VmList, rows: Sequence[Document], reason: str) -> str:
    """Give the rows a reason to be skipped, and return a note about them."""
    for row in rows:
        row["set_aside"] = f"{vm_list.use.name}: {reason}"
    verb = "is" if len(rows) == 1 else "are"
    return (
        f"{pluralize(len(rows), 'row')} in “{vm_list.use.name}” {verb} skipped by default "
        f"({reason[0].lower()}{reason[1:]})."
    )


def _set_aside_repeats(vm_list: VmList, counted: _CountedVms) -> list[str]:
    """Set known VMs aside if they make up most of a sheet. Two sites may share a few names."""
    repeats = _find_repeats(vm_list, counted)
    if not vm_list.use.assigned and not _is_same_inventory(len(repeats), vm_list, counted):
        vm_list.use.shared_names = [
            row["name"] for row in repeats if row["key"] not in counted.by_key
        ]
        repeats = [row for row in repeats if row["key"] in counted.by_key]
    if not repeats or vm_list.use.assigned == "vms":
        return []
    for row in repeats:
        original, *namesakes = counted.matching(row)
        record_repeat(row, [original, *namesakes], is_same_tool=True)
        if not namesakes:
            fill_missing_values(original, row, f"“{vm_list.use.name}”")
    return [_set_aside(vm_list, repeats, "Already in another list")]


def _is_same_inventory(repeat_count: int, vm_list: VmList, counted: _CountedVms) -> bool:
    """Return whether the repeats are most of a list, or half of both it and the counted VMs."""
    own_count = len(vm_list.vms)
    counted_total = sum(map(len, counted.by_name.values()))
    return repeat_count > own_count / 2 or repeat_count >= max(own_count, counted_total) / 2


def _find_repeats(vm_list: VmList, counted: _CountedVms) -> list[Document]:
    """Return the rows that repeat a counted VM, each of which accounts for only one row."""
    repeats = []
    matched_ids: set[int] = set()
    for row in vm_list.vms:
        for vm in counted.matching(row):
            if id(vm) not in matched_ids:
                matched_ids.add(id(vm))
                repeats.append(row)
                break
    return repeats


def _join_disks(disk_list: VmList, counted: _CountedVms) -> list[str]:
    """Move the disks on a sheet to the VMs that it names, and set its other rows aside."""
    rows_by_vm: dict[int, tuple[Document, list[Document]]] = {}
    other_rows = []
    for row in disk_list.rows:
        owners = [] if row["left_out"] else counted.matching(row)
        if len(owners) == 1:
            _, disk_rows = rows_by_vm.setdefault(id(owners[0]), (owners[0], []))
            disk_rows.append(row)
        else:
            other_rows.append(row)
    for vm, disk_rows in rows_by_vm.values():
        _add_disks(vm, disk_rows, disk_list.use.name)
    disk_list.rows = other_rows
    disk_list.is_used = bool(rows_by_vm)

    notes = []
    if rows_by_vm:
        vms = pluralize(len(rows_by_vm), "VM")
        notes.append(f"The disks in “{disk_list.use.name}” were matched to {vms} by name.")
    if disk_list.vms:
        reason = "Only a size, which could not be matched to one VM"
        notes.append(_set_aside(disk_list, disk_list.vms, reason))
    return notes


def _add_disks(vm: Document, rows: Sequence[Document], sheet: str) -> None:
    """Give a VM the disks in these rows, unless its own row states a different total."""
    disks = [disk for row in rows for disk in _disks_of(row)]
    own_gib = _total_gib(_disks_of(vm))
    sheet_gib = _total_gib(disks)
    vm["remarks"] += [f"{remark} (in “{sheet}”)" for row in rows for remark in row["remarks"]]
    if own_gib and not math.isclose(own_gib, sheet_gib, rel_tol=0.01):
        vm["remarks"].append(
            f"The disks in “{sheet}” add up to {sheet_gib:g} GiB, but the VM's own row "
            f"has {own_gib:g} GiB, which was used"
        )
        return
    if not own_gib or len(disks) > len(vm.get("disks", ())):
        vm |= {"disks": with_unique_names(disks), "together_gib": None}
    vm["used_gib"] = vm["used_gib"] or sum(row["used_gib"] or 0 for row in rows) or None


def _disks_of(row: Document) -> list[Document]:
    if row.get("together_gib"):
        return [{"name": "", "size_gib": row["together_gib"]}]
    return list(row.get("disks", ()))


def _total_gib(disks: Iterable[Document]) -> float:
    return math.fsum(disk["size_gib"] or 0 for disk in disks)
