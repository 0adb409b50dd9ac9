"""Groups the tables of an upload into exports, each of which is read as a whole."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import Any, NamedTuple

from planner.engine import sandbox
from planner.engine.core.text.formatting import join_names
from planner.engine.importers import error_messages
from planner.engine.importers.columns import SourceTable, text_at
from planner.engine.importers.left_out import IS_NAMELESS, hidden_rows_note
from planner.engine.importers.vms import plain_list, rvtools
from planner.engine.importers.vms.no_list import (
    UnreadListError,
    explain_missing_list,
)
from planner.engine.importers.vms.sheet_roles import EXPORT_ROLES, LIST_ROLES, SheetUse
from planner.engine.importers.vms.source_files import VM_NAMES, Format, SourceFile, possible_lists

NUTANIX = "Nutanix Collector"
NUTANIX_NOTE = (
    "Only the vmList sheet was read, so the import has no hosts, individual disks or utilization."
)

Tables = dict[str, list[SourceTable]]


class Export(NamedTuple):
    """The tables of one VM export: a tool's list with its details, or all plain lists."""

    reader: Format
    tables: Tables
    files: list[SourceFile]  # those that list VMs

    @property
    def is_plain(self) -> bool:
        if self.reader is not plain_list or self.files[0].is_nutanix:
            return False
        return not plain_list.is_from_live_optics(self.tables[plain_list.MAIN])

    @property
    def label(self) -> str:
        return join_names(file.label for file in self.files)

    @property
    def sheets(self) -> list[SheetUse]:
        return [table.use for table in self.tables[self.reader.MAIN]]

    def inventory(self) -> dict[str, Any]:
        """Return the export's content, or raise ``sandbox.Refusal`` if it has no VMs."""
        lists = [table.sheet for table in self.tables[self.reader.MAIN]]
        if len(lists) > 1 and self.reader is rvtools:
            raise sandbox.Refusal(error_messages.TWO_LISTS.format(sheets=" and ".join(lists)))
        for sheet in self.sheets if self.reader is plain_list else self.sheets[:1]:
            sheet.choices = LIST_ROLES if self.is_plain else EXPORT_ROLES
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
        notes = [hidden_rows_note(table.sheet, table.hidden) for table in hidden]
        for file in self.files:
            prefix = f"{file.label}: " if len(self.files) > 1 else ""
            notes += [prefix + note for note in file.notes]
        if self.files[0].is_nutanix:
            inventory |= {"source": NUTANIX, "by_hand": False}
            notes.append(NUTANIX_NOTE)
        used_sheets = {table.use for tables in self.tables.values() for table in tables}
        for file in self.files:
            inventory["ignored"] += [
                f"{name} sheet" for name in file.names if file.uses[name] not in used_sheets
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
    """Return each tool's export, followed by one that has all plain lists as its sheets."""
    exports: list[Export] = []
    plain_exports: list[Export] = []
    for file in files:
        if reader := file.reader:
            export = Export(reader, defaultdict(list), [file])
            for match in file.recognized:
                if match.reader is reader:
                    export.tables[match.kind].append(match.table)
            (plain_exports if export.is_plain else exports).append(export)
    if plain_exports:
        exports.append(_as_one_workbook(plain_exports))
    if not exports:
        raise _no_list_error(files)
    for file in files:
        if file.reader is None:
            _add_details(file, exports)
    return exports


def _as_one_workbook(exports: Sequence[Export]) -> Export:
    tables: Tables = defaultdict(list)
    for export in exports:
        for kind, own_tables in export.tables.items():
            tables[kind] += own_tables
    name_counts = Counter(table.sheet for table in tables[plain_list.MAIN])
    tables[plain_list.MAIN] = [
        replace(table, sheet=table.use.name) if name_counts[table.sheet] > 1 else table
        for table in tables[plain_list.MAIN]
    ]
    return Export(plain_list, tables, [file for export in exports for file in export.files])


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
    faults = (f"{file.label}: {file.fault}" for file in files if file.fault)
    return sandbox.Refusal(cause or next(faults, error_messages.NO_VMS))


def _add_details(file: SourceFile, exports: Sequence[Export]) -> None:
    """Assign each of a file's tables, such as a list of disks, to the export it belongs to."""
    for match in file.recognized:
        candidates = [export for export in exports if match.kind in export.reader.PARTS]
        if not candidates and match.kind in ("vdisk", "vnetwork") and not file.is_archived:
            raise sandbox.Refusal(error_messages.DETAILS_WITHOUT_VMS.format(what="disks or NICs"))
        neighbors = [
            export for export in candidates if export.files[0].path.parent == file.path.parent
        ]
        for export in _owners(match.table, match.kind, neighbors or candidates):
            export.tables[match.kind].append(match.table)


def _owners(table: SourceTable, kind: str, exports: Sequence[Export]) -> Sequence[Export]:
    """Return the export that shares the most VM names with a table, or all if none shares any."""
    if len(exports) < 2:
        return exports
    names = _vm_names([table])

    def fit(export: Export) -> tuple[int, bool]:
        return len(names & _vm_names(export.tables[export.reader.MAIN])), kind not in export.tables

    best_export = max(exports, key=fit)
    shared_count, _ = fit(best_export)
    return [best_export] if shared_count else exports


def _vm_names(tables: Iterable[SourceTable]) -> set[str]:
    names: set[str] = set()
    for table in tables:
        index = table.columns.find(*VM_NAMES)
        names.update(text_at(row, index).casefold() for row in table.rows)
    return names - {""}
