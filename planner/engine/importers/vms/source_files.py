"""Finds the tables in the sheets of a file, and detects their format from their headers."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from pathlib import PurePosixPath
from typing import Any, NamedTuple, Protocol

from planner.engine.importers.column_headers import MAX_HEADER_ROW, join_second_row, read_headers
from planner.engine.importers.columns import ColumnIndex, Row, SourceTable, text_at, texts_of
from planner.engine.importers.import_report import ImportRemark
from planner.engine.importers.list_rows import title_note
from planner.engine.importers.vms import hypervtoolsx, live_optics, plain_list, rvtools
from planner.engine.importers.vms.column_meanings import (
    AssignedColumn,
    assigned_by_index,
)
from planner.engine.importers.vms.list_columns import ListColumns
from planner.engine.importers.vms.list_layout import ListLayout
from planner.engine.importers.vms.no_list import (
    NUMBER,
    explain_missing_list,
    likely_header_row,
    missing_columns,
)
from planner.engine.importers.vms.sheet_roles import SheetUse
from planner.engine.importers.vms.workbook import (
    Sheet,
    plain_sheet_name,
)


class Format(Protocol):
    """The interface of a module that reads one tool's VM export format.

    ``MAIN`` is the type of the table that lists VMs, and ``PARTS`` are the other table types.
    """

    MAIN: str
    PARTS: frozenset[str]

    def sheets(self, names: frozenset[str]) -> frozenset[str]:
        """Return the sheets to read from a workbook, or an empty set if none is recognized."""

    def kind_of(self, columns: ColumnIndex) -> str:
        """Identify a table by its columns, and return its type, or "" for another tool's table."""

    def inventory(self, tables: Mapping[str, Sequence[SourceTable]]) -> dict[str, Any]:
        """Convert the tables to the JSON form of ``importers.vms.inventory.Inventory``."""


# The first format that recognizes a table's headers is used.
FORMATS: tuple[Format, ...] = (hypervtoolsx, rvtools, plain_list)
DETAIL_SHEETS = rvtools.SHEETS | hypervtoolsx.SHEETS | live_optics.SHEETS

TYPE_LINE = "#TYPE "  # Windows PowerShell writes this line above the headers of a .csv file


VM_NAMES = ("vm", "vmname", "guestvmname", "name")  # possible headers of the VM name column


class RecognizedTable(NamedTuple):
    """A recognized table with its format and type, and the rows above its headers."""

    reader: Format
    kind: str
    table: SourceTable
    titles: Sequence[Row]


@dataclass
class SourceFile:
    """What was found in an uploaded file.

    ``names`` holds the names of all its sheets, and ``unknown`` the sheets that were searched in
    vain. ``notes`` are about rows that were skipped above a VM list. ``label`` tells the file
    from the others in its upload, and ``fault`` says why it could not be opened.
    """

    assigned: Sequence[AssignedColumn]
    delimiter: str = ""
    recognized: list[RecognizedTable] = field(default_factory=list)
    names: Sequence[str] = ()
    unknown: list[Sheet] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    is_nutanix: bool = False
    path: PurePosixPath = field(default_factory=PurePosixPath)
    is_archived: bool = False
    label: str = ""
    fault: str = ""
    row_count: int = 0

    @cached_property
    def uses(self) -> dict[str, SheetUse]:
        """Return the use of each sheet by its name. Other files have one, without a name."""
        return {name: SheetUse() for name in self.names or [""]}

    def use_of(self, sheet: Sheet) -> SheetUse:
        return self.uses[sheet.name if self.names else ""]

    @property
    def reader(self) -> Format | None:
        """Return the format of the first table that lists VMs, or None if there is none."""
        return next(
            (match.reader for match in self.recognized if match.kind == match.reader.MAIN), None
        )

    def table(self, sheet: Sheet, headers: Row, first: int) -> SourceTable:
        """Return the table whose data starts at the index ``first`` of a sheet's rows."""
        number = sheet.first + first
        rows = sheet.rows[first:]
        hidden = sum(number <= row < number + len(rows) for row in sheet.hidden)
        use = self.use_of(sheet)
        return SourceTable(
            headers, rows, number, sheet.name, hidden, self.delimiter, self.assigned, use
        )

    def add(self, sheet: Sheet, formats: Sequence[Format] = ()) -> None:
        """Search a sheet for a table. If ``formats`` are given, it must have one of them."""
        self.row_count += len(sheet.rows)
        self.use_of(sheet).is_hidden = sheet.is_hidden
        match = _find_table(sheet, self)
        if match is None or (formats and match.reader not in formats):
            self.unknown.append(sheet)
            return
        if match.kind == plain_list.MAIN and sheet.merged:
            match = match._replace(table=_with_merged_cells(match.table, sheet))
        self.recognized.append(match)
        name = sheet.name if len(self.names) > 1 else ""
        for number, cells in enumerate(map(texts_of, match.titles), sheet.first):
            if any(cells) and not cells[0].startswith(TYPE_LINE):
                self.notes.append(str(ImportRemark(title_note(cells), number, name)))


def possible_lists(file: SourceFile) -> Iterator[SourceTable]:
    """Yield the unrecognized tables that could be VM lists once a user assigns their columns."""
    for sheet in file.unknown:
        if explain_missing_list([sheet]):
            continue
        likely_index = likely_header_row(sheet)
        if likely_index is None:
            continue
        for header_index, headers, data_index in _header_rows(sheet):
            if header_index <= likely_index < data_index:
                yield file.table(sheet, headers, data_index)


def _header_rows(sheet: Sheet) -> Iterator[tuple[int, Row, int]]:
    """Yield each place where a table could start: its index, headers and first row of data."""
    rows = sheet.rows
    for index, headers in enumerate(rows[:MAX_HEADER_ROW]):
        first = index + 1
        below = texts_of(rows[first]) if first < len(rows) else []
        if merged_headers := join_second_row("Vm", texts_of(headers), below):
            if [*filter(None, merged_headers)] == [*filter(None, below)]:
                continue  # this row adds nothing to the headers below it, so it is a title
            headers = merged_headers
            first = index + 2
        yield index, headers, first


def _find_table(sheet: Sheet, file: SourceFile) -> RecognizedTable | None:
    """Return the table in a sheet, or None if its headers are neither recognized nor assigned."""
    for header_index, headers, data_index in _header_rows(sheet):
        titles = sheet.rows[:header_index]
        texts = texts_of(headers)
        table_type = None if _is_data(texts) else _identify(ColumnIndex(headers), sheet.name)
        if _is_assignable(table_type, sheet) and assigned_by_index(texts, file.assigned):
            # Columns that the user assigned make it a plain list, whatever was detected.
            table = file.table(sheet, headers, data_index)
            if not missing_columns(ListColumns(table).preview()):
                return RecognizedTable(plain_list, plain_list.MAIN, table, titles)
        elif table_type:
            reader, kind = table_type
            return RecognizedTable(reader, kind, file.table(sheet, headers, data_index), titles)
    return None


def _is_data(texts: Sequence[str]) -> bool:
    """Return whether a row such as "vm1, 4, Disk 1" only resembles headers."""
    names = (header.text for header in read_headers(texts, "Vm") if header.key == "name")
    return any(map(NUMBER.fullmatch, texts)) and any(name[-1].isdigit() for name in names)


def _is_assignable(table_type: tuple[Format, str] | None, sheet: Sheet) -> bool:
    """Return whether a table's columns can be assigned, unlike those in a tool's workbook."""
    if table_type is None:
        return True
    _, kind = table_type
    return kind == plain_list.MAIN or plain_sheet_name(sheet.name) not in DETAIL_SHEETS


def _with_merged_cells(table: SourceTable, sheet: Sheet) -> SourceTable:
    """Return a VM list in which a merged cell applies to every VM that it spans."""
    name_index = ListLayout(table).places["name"][0]
    rows = [list(row) for row in table.rows]
    offset = table.first - sheet.first
    for sheet_top, sheet_bottom, column in sheet.merged:
        top = sheet_top - offset
        bottom = sheet_bottom - offset
        if 0 <= top < len(rows) and 0 <= column < len(table.headers):
            for row in rows[top + 1 : bottom + 1]:
                if text_at(row, name_index):
                    row[column] = rows[top][column]
    return replace(table, rows=rows)


def _identify(columns: ColumnIndex, sheet: str) -> tuple[Format, str] | None:
    """Return the format and type of the table with these columns, or None if it is unknown."""
    for reader in FORMATS:
        if kind := reader.kind_of(columns):
            has_tool_sheet_name = plain_sheet_name(sheet) in DETAIL_SHEETS
            if not has_tool_sheet_name and _is_plain_list(columns, reader, kind):
                return plain_list, plain_list.MAIN
            return reader, kind
    return None


def _is_plain_list(columns: ColumnIndex, tool: Format, kind: str) -> bool:
    """Return whether a VM list only shares columns, such as "Snapshot", with a tool's sheet."""
    if kind == "vvhd":  # Get-VHD, whose output is a list once the VMs' names are added
        is_named = columns.any(*VM_NAMES) and plain_list.kind_of(columns) == plain_list.MAIN
        return is_named or plain_list.is_complete(columns)
    if kind == rvtools.MAIN:  # vInfo has no column for a single disk
        has_disk_column = columns.any("disk", "diskname", "diskgb", "diskgib", "disksizegb")
        has_vinfo_column = columns.any("vmid", "provisionedmib", "provisionedmb")
        if has_vinfo_column or not has_disk_column:
            return False
    elif kind == tool.MAIN:
        return False
    return columns.any(*rvtools.NAME) and plain_list.is_complete(columns)
