"""Groups the tables of an upload into exports, each of which is read as a whole."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from typing import Any, NamedTuple

from planner import sandbox
from planner.core.formatting import join_names
from planner.importers import error_messages
from planner.importers.columns import SourceTable, text_at
from planner.importers.left_out import IS_NAMELESS, hidden_rows_note
from planner.importers.vms import plain_list, rvtools
from planner.importers.vms.no_list import (
    UnreadListError,
    explain_missing_list,
)
from planner.importers.vms.sheet_roles import SheetUse
from planner.importers.vms.source_files import VM_NAMES, Format, SourceFile, possible_lists

NUTANIX = "Nutanix Collector"
NUTANIX_NOTE = (
    "Only the vmList sheet was read, so the import has no hosts, individual disks or utilization."
)

Tables = dict[str, list[SourceTable]]


class Export(NamedTuple):
    """The tables of one VM export: a file that lists VMs, plus its related files."""

    reader: Format
    tables: Tables
    file: SourceFile

    @property
    def sheets(self) -> list[SheetUse]:
        return [table.use for table in self.tables[self.reader.MAIN]]

    def inventory(self) -> dict[str, Any]:
        """Return the export's content, or raise ``sandbox.Refusal`` if it has no VMs."""
        lists = [table.sheet for table in self.tables[self.reader.MAIN]]
        if len(lists) > 1 and self.reader is rvtools:
            raise sandbox.Refusal(error_messages.TWO_LISTS.format(sheets=" and ".join(lists)))
        inventory = self.reader.inventory(self.tables)
        if self.reader is not plain_list:  # A tool's export is selected as a whole.
            inventory["machines"] = self.sheets[0].select(inventory["machines"])
        has_vms = any(not vm.get("left_out") for vm in inventory["machines"])
        if not has_vms and any(sheet.role == "skipped" for sheet in self.sheets):
            previews = inventory.get("lists", [])  # These hold the columns that the user assigned.
            return {"source": inventory["source"], "machines": [], "lists": previews}
        if not inventory["machines"]:
            raise sandbox.Refusal(error_messages.NO_ROWS)
        if all(vm.get("left_out") == IS_NAMELESS for vm in inventory["machines"]):
            raise UnreadListError(self.tables[self.reader.MAIN][0], error_messages.EMPTY_NAMES)
        _note_repeated_names(inventory)
        hidden = [table for table in self.tables[self.reader.MAIN] if table.hidden]
        notes = [
            *(hidden_rows_note(table.sheet, table.hidden) for table in hidden),
            *self.file.notes,
        ]
        if self.file.is_nutanix:
            inventory |= {"source": NUTANIX, "by_hand": False}
            notes.append(NUTANIX_NOTE)
        used_sheets = {table.sheet for tables in self.tables.values() for table in tables}
        inventory["ignored"] += [
            f"{name} sheet" for name in self.file.names if name not in used_sheets
        ]
        return {**inventory, "notes": [*notes, *inventory["notes"]]}


def _note_repeated_names(inventory: dict[str, Any]) -> None:
    """Point out the VMs that have the same name and no ID to prove that they are different."""
    vms = [vm for vm in inventory["machines"] if not (vm.get("left_out") or vm.get("set_aside"))]
    counts = Counter((vm["name"].casefold(), vm.get("key")) for vm in vms)
    repeated = [vm for vm in vms if counts[vm["name"].casefold(), vm.get("key")] > 1]
    for vm in repeated:
        remark = f"Another row is also named {vm['name']}, and was read as a separate VM"
        vm["remarks"] = [*vm.get("remarks", ()), remark]
    if names := [*dict.fromkeys(vm["name"] for vm in repeated)]:
        inventory["notes"].append(
            f"Rows with the same name were read as separate VMs: {join_names(names)}. If they are "
            "the disks of one VM, enter the VM's name, vCPUs and memory only in its first row."
        )


def group_into_exports(files: Sequence[SourceFile]) -> list[Export]:
    """Return an export for each file that lists VMs, with the tables of its related files."""
    exports = []
    details: Tables = defaultdict(list)
    for file in files:
        reader = file.reader
        if reader is None:
            for match in file.recognized:
                details[match.kind].append(match.table)
            continue
        tables: Tables = defaultdict(list)
        for match in file.recognized:
            if match.reader is reader:
                tables[match.kind].append(match.table)
        exports.append(Export(reader, tables, file))
    if not exports:
        raise _no_list_error(files)
    _add_details(details, exports)
    return exports


def _no_list_error(files: Sequence[SourceFile]) -> Exception:
    """Return the error for files without a VM list, which offers their longest table if it can."""
    for file in files:
        if file.recognized:
            match = file.recognized[0]
            if match.kind == "vvhd":
                return UnreadListError(match.table)
            return UnreadListError(
                match.table, error_messages.DETAILS_WITHOUT_VMS.format(what="disks or NICs")
            )
    tables = [table for file in files for table in possible_lists(file)]
    if tables:
        return UnreadListError(max(tables, key=lambda table: len(table.rows)))
    cause = explain_missing_list(sheet for file in files for sheet in file.unknown)
    return sandbox.Refusal(cause or error_messages.NO_VMS)


def _add_details(details: Tables, exports: Sequence[Export]) -> None:
    """Assign each detail table, such as a list of disks or NICs, to the export it belongs to.

    That is the export with which the table shares the most VM names. A table that mentions no known
    VM is added to every export of its format.
    """
    for kind, tables in details.items():
        candidates = [export for export in exports if kind in export.reader.PARTS]
        if not candidates:
            raise sandbox.Refusal(error_messages.DETAILS_WITHOUT_VMS.format(what="disks or NICs"))
        names = [_vm_names(export.tables[export.reader.MAIN]) for export in candidates]
        for table in tables:
            shared_counts = [len(vm_names & _vm_names([table])) for vm_names in names]
            best_export = candidates[shared_counts.index(max(shared_counts))]
            owners = [best_export] if any(shared_counts) else candidates
            for export in owners:
                export.tables[kind].append(table)


def _vm_names(tables: Iterable[SourceTable]) -> set[str]:
    names: set[str] = set()
    for table in tables:
        index = table.columns.find(*VM_NAMES)
        names.update(text_at(row, index).casefold() for row in table.rows)
    return names - {""}
