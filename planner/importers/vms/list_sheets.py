"""Tells the VM lists in a workbook from sheets of hosts, disks and repeated VMs.

A row that is probably no further VM gets a reason in ``set_aside``. The user can still include it.
"""

import math
import re
from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from planner.core.formatting import pluralize
from planner.importers.column_headers import plain_header
from planner.importers.columns import text_at
from planner.importers.vms.joining import fill_missing_values
from planner.importers.vms.list_columns import ListColumns
from planner.importers.vms.list_disks import with_unique_names
from planner.importers.vms.sheet_roles import Document, SheetUse, record_repeat

# The plain name of a sheet or column of hosts. A sheet such as "Host 1" lists that host's VMs.
HOSTS = re.compile(
    r"(?:physical|hyperv|esxi?|vmware|cluster|owner|vm?)?"
    r"(?:host|node|hypervisor|esxi?|knoten|hote|noud)s?"
    r"(?:servers?|liste?|inventory|info|details|summary)?"
)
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

    def add(self, vms: Iterable[Document]) -> None:
        for vm in vms:
            self.by_name[vm["name"].casefold()].append(vm)

    def matching(self, row: Document) -> list[Document]:
        """Return the VMs that have the row's name, unless their ID, cluster or site differs."""
        stated_fields = [field for field in IDENTIFYING_FIELDS if row[field]]
        return [
            vm
            for vm in self.by_name[row["name"].casefold()]
            if all(vm[field] in ("", row[field]) for field in stated_fields)
        ]


def combine_sheets(vm_lists: Sequence[VmList]) -> list[str]:
    """Change the lists so that each VM counts once, and return notes on what was changed."""
    candidates = [vm_list for vm_list in vm_lists if vm_list.has_vcpus_or_memory]
    notes = []
    host_lists = [
        vm_list for vm_list in candidates if vm_list.vms and _lists_hosts(vm_list, candidates)
    ]
    if host_lists != candidates:
        for host_list in host_lists:
            notes.append(_set_aside(host_list, host_list.vms, "Probably a host"))
            host_list.is_used = False

    _select_sheets(vm_lists, candidates or vm_lists)
    if len(vm_lists) < 2 or not candidates:
        return notes

    counted = _CountedVms()
    for vm_list in sorted(candidates, key=_precedence, reverse=True):
        notes += _set_aside_repeats(vm_list, counted)
        counted.add(vm_list.vms)
    for vm_list in vm_lists:
        if not vm_list.has_vcpus_or_memory:
            notes += _join_disks(vm_list, counted)
    return notes


def _select_sheets(vm_lists: Sequence[VmList], candidates: Sequence[VmList]) -> None:
    """Empty the skipped lists. Hidden ones are skipped at first, unless no other one has VMs."""
    has_visible_vms = any(vm_list.vms and not vm_list.use.is_hidden for vm_list in candidates)
    for vm_list in vm_lists:
        use = vm_list.use
        if not vm_list.vms or not (vm_list in candidates or use.is_hidden):
            continue
        if use.is_hidden and has_visible_vms:
            use.detected = "skipped"
        vm_list.rows = use.select(vm_list.rows)
        vm_list.is_used = bool(vm_list.rows)


def _precedence(vm_list: VmList) -> tuple[bool, int]:
    return vm_list.use.assigned == "vms", len(vm_list.vms)


def _set_aside(vm_list: VmList, rows: Sequence[Document], reason: str) -> str:
    """Give the rows a reason to be skipped, and return a note about them."""
    for row in rows:
        row["set_aside"] = f"{vm_list.sheet} sheet: {reason}"
    verb = "is" if len(rows) == 1 else "are"
    return (
        f"{pluralize(len(rows), 'row')} on the “{vm_list.sheet}” sheet {verb} skipped by default "
        f"({reason[0].lower()}{reason[1:]})."
    )


def _lists_hosts(vm_list: VmList, vm_lists: Sequence[VmList]) -> bool:
    """Return whether a sheet's name says so, or other sheets name most of its rows as hosts."""
    if HOSTS.fullmatch(plain_header(vm_list.sheet)):
        return True
    hosts: set[str] = set()
    for columns in (other.columns for other in vm_lists if other is not vm_list):
        for index in columns.places[""]:
            if HOSTS.fullmatch(plain_header(columns.headers[index].text)):
                hosts.update(_short_name(text_at(row, index)) for row in columns.rows)
    host_count = sum(_short_name(vm["name"]) in hosts for vm in vm_list.vms)
    return host_count > len(vm_list.vms) / 2


def _short_name(name: str) -> str:
    """Return a computer's name without its domain, or an IP address as it is."""
    return re.sub(r"\.[a-z].*", "", name.casefold())


def _set_aside_repeats(vm_list: VmList, counted: _CountedVms) -> list[str]:
    """Set known VMs aside if they make up most of a sheet. Two sites may share a few names."""
    repeats = [row for row in vm_list.vms if counted.matching(row)]
    likely_role = "new_vms" if len(repeats) > len(vm_list.vms) / 2 else "vms"
    if not repeats or (vm_list.use.assigned or likely_role) == "vms":
        return []
    for row in repeats:
        original, *namesakes = counted.matching(row)
        record_repeat(row, [original, *namesakes], is_same_tool=True)
        if not namesakes:
            fill_missing_values(original, row, f"the “{vm_list.sheet}” sheet")
    return [_set_aside(vm_list, repeats, "Already listed on another sheet")]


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
        _add_disks(vm, disk_rows, disk_list.sheet)
    disk_list.rows = other_rows
    disk_list.is_used = bool(rows_by_vm)

    notes = []
    if rows_by_vm:
        vms = pluralize(len(rows_by_vm), "VM")
        notes.append(f"The disks on the “{disk_list.sheet}” sheet were matched to {vms} by name.")
    if disk_list.vms:
        reason = "Only a size, which could not be matched to one VM"
        notes.append(_set_aside(disk_list, disk_list.vms, reason))
    return notes


def _add_disks(vm: Document, rows: Sequence[Document], sheet: str) -> None:
    """Give a VM the disks in these rows, unless its own row states a different total."""
    disks = [disk for row in rows for disk in _disks_of(row)]
    own_gib = _total_gib(_disks_of(vm))
    sheet_gib = _total_gib(disks)
    vm["remarks"] += [f"{remark} (“{sheet}” sheet)" for row in rows for remark in row["remarks"]]
    if own_gib and not math.isclose(own_gib, sheet_gib, rel_tol=0.01):
        vm["remarks"].append(
            f"The disks on the “{sheet}” sheet add up to {sheet_gib:g} GiB, but the VM's own row "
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
