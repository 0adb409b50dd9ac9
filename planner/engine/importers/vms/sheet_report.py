"""Accounts for every sheet and file of an upload, including those that were not read."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import asdict

from planner.engine.core.text.computer_names import computer_name
from planner.engine.core.text.formatting import join_names
from planner.engine.importers.columns import SourceTable, texts_of
from planner.engine.importers.vms import plain_list
from planner.engine.importers.vms.exports import Export
from planner.engine.importers.vms.host_lists import count_listed_hosts
from planner.engine.importers.vms.list_columns import ListColumns
from planner.engine.importers.vms.no_list import (
    NUMBER,
    ROWS_SEARCHED,
    explain_missing_list,
    missing_columns,
)
from planner.engine.importers.vms.sheet_roles import LIST_ROLES, Document, SheetUse
from planner.engine.importers.vms.source_files import DETAIL_SHEETS, SourceFile, possible_lists
from planner.engine.importers.vms.uploads import RVTOOLS_FILE
from planner.engine.importers.vms.workbook import MAX_SHEETS, Sheet, plain_sheet_name

MAX_NAMES_IN_WARNING = 10
NOT_NEEDED = "Only the required parts of a tool's export are used."
NO_LIST = "No list of VMs was found."
NO_EXPORT = "The columns are those of a tool's export, whose list of VMs is missing or skipped."
TOO_MANY_SHEETS = f"Only the first {MAX_SHEETS} sheets of a workbook are searched."


def describe_sheets(
    inventory: Document, files: Sequence[SourceFile], exports: Sequence[Export]
) -> None:
    """Replace the rows' references to their sheets with a preview of all sheets."""
    for row in inventory["machines"]:
        row.pop("sheet", None)
    sheets = [use for file in files for use in file.uses.values()]
    if len(sheets) < 2:
        return
    for export in exports:
        _mark_details(export)
    vm_hosts = {computer_name(row.get("host") or "") for row in inventory["machines"]}
    for file in files:
        _mark_unread(file)
        for table in _offer_possible_lists(file, vm_hosts):
            if table.use.role not in ("skipped", "hosts"):  # The user can now assign its columns.
                inventory.setdefault("lists", []).append(asdict(ListColumns(table).preview()))
        if file.is_archived and not file.recognized:
            inventory["ignored"].append(f"{file.label} file")
    warnings = [warning for sheet in sheets for warning in sheet.warnings()]
    warnings += _unread_warnings(sheets)
    inventory["sheets"] = [asdict(sheet.preview()) for sheet in sheets]
    inventory["sheet_warnings"] = warnings
    inventory["notes"] += [note for sheet in sheets for note in sheet.notes()] + warnings


def _mark_details(export: Export) -> None:
    is_skipped = all(sheet.role == "skipped" for sheet in export.sheets if sheet.choices)
    for tables in export.tables.values():
        for table in tables:
            use = table.use
            if use.choices or use.detected == "details":  # Exports can share a table of hosts.
                continue
            if is_skipped:
                use.mark_unread(NO_EXPORT)
            else:
                use.detected = "details"
                use.unread_reason = ""
                use.count = len(table.rows)


def _mark_unread(file: SourceFile) -> None:
    """Give a reason to each of a file's sheets that belongs to no export."""
    recognized = {match.table.use for match in file.recognized}
    unknown = {file.use_of(sheet): sheet for sheet in file.unknown}
    for use in file.uses.values():
        if use.choices or use.unread_reason or use.detected == "details":
            continue
        if file.fault:
            use.mark_unread(file.fault, may_hide_vms=True)
        elif use in recognized:
            use.mark_unread(NO_EXPORT, may_hide_vms=not file.reader)
        elif use in unknown and not _is_part_of_export(file, unknown[use]):
            cause = explain_missing_list([unknown[use]])
            use.mark_unread(cause or NO_LIST, may_hide_vms=not file.recognized or bool(cause))
        elif len(recognized) + len(unknown) >= MAX_SHEETS:
            use.mark_unread(TOO_MANY_SHEETS, may_hide_vms=True)
        else:
            use.mark_unread(NOT_NEEDED)


def _is_part_of_export(file: SourceFile, sheet: Sheet) -> bool:
    has_tool_name = RVTOOLS_FILE.fullmatch(file.path.name.casefold()) is not None
    is_tool_workbook = file.reader not in (None, plain_list)
    return has_tool_name or is_tool_workbook or plain_sheet_name(sheet.name) in DETAIL_SHEETS


def _offer_possible_lists(file: SourceFile, vm_hosts: set[str]) -> list[SourceTable]:
    """Let the user select a role for the tables with unknown headers, and return those tables."""
    tables = []
    for table in possible_lists(file):
        use = table.use
        if use.unread_reason != NO_LIST:
            continue
        if cause := missing_columns(ListColumns(table).preview()):
            is_suspect = use.may_hide_vms or bool(use.assigned) or _may_have_sizes(table)
            use.mark_unread(cause, may_hide_vms=is_suspect)
            use.choices = LIST_ROLES
            if host_count := count_listed_hosts(table, vm_hosts):
                use.detected = "hosts"
            if use.role == "hosts":
                use.unread_reason, use.may_hide_vms = "", False
                use.count = host_count or len(table.rows)
            tables.append(table)
    return tables


def _may_have_sizes(table: SourceTable) -> bool:
    """Return whether a row has several numbers, unlike in a list of contacts or VLANs."""
    for row in table.rows[:ROWS_SEARCHED]:
        numbers = [text for text in texts_of(row) if NUMBER.fullmatch(text) and text.count(".") < 3]
        if len(numbers) > 1:
            return True
    return False


def _unread_warnings(sheets: Sequence[SheetUse]) -> Iterator[str]:
    names_by_reason = defaultdict(list)
    for sheet in sheets:
        is_unwanted = sheet.assigned == "skipped" or (sheet.is_hidden and not sheet.assigned)
        if sheet.may_hide_vms and not is_unwanted:
            names_by_reason[sheet.unread_reason].append(f"“{sheet.name}”")
    for reason, names in names_by_reason.items():
        verb = "was" if len(names) == 1 else "were"
        yield f"{join_names(names, MAX_NAMES_IN_WARNING)} {verb} not read. {reason}"
