"""Finds the values that were entered in a build workbook, by comparing it with the plan.

Each cell has three versions. The "original" is what the workbook contained when it was generated,
the "current" is what the plan would generate now, and the "uploaded" one is in the user's file. An
uploaded text that differs from both of the others was typed by a user.
"""

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, NamedTuple

from planner.engine.core.paths import Position, owner_class
from planner.engine.core.plan import Plan
from planner.engine.core.text.labels import choices
from planner.engine.importers.build_workbook.about_sheet import ABOUT, stated_label_pattern
from planner.engine.importers.build_workbook.layout import (
    Cell,
    RowKey,
    SheetLayout,
    comparable_text,
    next_row_key,
)
from planner.engine.importers.build_workbook.plan_fields import Values, convert, value_at
from planner.engine.importers.build_workbook.upload import NotABuildWorkbookError, UploadedSheet
from planner.engine.importers.column_headers import MAX_HEADER_ROW, plain_header
from planner.engine.importers.import_report import (
    ImportReport,
    column_letters,
    column_report,
    join_reports,
)

# Placeholders that users type to mean "no value".
PLACEHOLDERS = frozenset({"", "-", "\u2013", "\u2014", "?", "n/a", "tbd", "none"})
NO_MATCHING_SHEET = (
    "None of the sheets in this file match the build workbook. Keep the original column headers, "
    "such as “Node” and “Serial number” on the Nodes sheet."
)
NO_PLAN_FIELD = (
    "was not imported because the plan has no field for it. Keep the workbook as your record of "
    "this value."
)


@dataclass(frozen=True, slots=True)
class Note:
    """A message that explains why a workbook cell, such as F7, was not imported."""

    sheet: str
    cell: str
    message: str


@dataclass(frozen=True, slots=True)
class EnteredValues:
    """The result of reading a build workbook that engineers have filled in.

    ``values`` holds a (path of the plan field, new value) pair for each change. ``notes`` explain
    why other cells were not imported, and ``report`` lists the columns and the skipped sheets.
    """

    values: Values
    notes: tuple[Note, ...]
    report: ImportReport


def read_entered_values(
    plan: Plan,
    layouts: Sequence[SheetLayout],
    sheets: Sequence[UploadedSheet],
    before: Sequence[SheetLayout] | None = None,
) -> EnteredValues:
    """Return the values that users entered in a build workbook, with notes on skipped cells.

    ``sheets`` are the uploaded sheets. They are compared with ``layouts``, the sheets that the
    plan would produce now, and ``before``, those that it produced when the workbook was generated.
    A value that has changed in the plan since then is not overwritten. Raise
    ``NotABuildWorkbookError`` if no sheet is recognized.
    """
    original_layouts = {layout.name: layout for layout in before or layouts}
    reader = _WorkbookReader(plan, is_older_format=stated_label_pattern(sheets) is None)
    reports = []
    ignored_sheets = []
    for sheet in sheets:
        if sheet.name == ABOUT:
            continue
        table = _match_layout(sheet, layouts)
        if table is None:
            ignored_sheets.append(f"Entire {sheet.name} sheet")
        else:
            reports.append(table.report())
            reader.read_table(table, original_layouts[table.layout.name])
    if not reports:
        raise NotABuildWorkbookError(NO_MATCHING_SHEET)
    reports.append(ImportReport(ignored=tuple(ignored_sheets)))
    return EnteredValues(tuple(reader.values.items()), tuple(reader.notes), join_reports(reports))


class _UploadedCell(NamedTuple):
    sheet: str
    reference: str  # such as F7
    header: str
    text: str


class _Table(NamedTuple):
    """An uploaded sheet with the layout that its headers match."""

    sheet: UploadedSheet
    layout: SheetLayout
    header_index: int
    column_by_header: dict[str, int]

    def report(self) -> ImportReport:
        meanings = {column: header for header, column in self.column_by_header.items()}
        report = column_report(self.sheet.rows[self.header_index :], meanings)
        ignored = tuple(f"{header} on the {self.sheet.name} sheet" for header in report.ignored)
        return replace(report, ignored=ignored)

    def cells(self, number: int, row: Sequence[str]) -> dict[str, _UploadedCell]:
        """Return a row's cells by header, in the order of the layout."""
        cells = {}
        for header, column in self.column_by_header.items():
            text = row[column] if column < len(row) else ""
            cells[header] = _UploadedCell(self.sheet.name, _reference(column, number), header, text)
        return cells


@dataclass(slots=True)
class _WorkbookReader:
    """Collects the changed ``values``, the cells that are their ``sources``, and ``notes``."""

    plan: Plan
    is_older_format: bool
    values: dict[Position, Any] = field(default_factory=dict)
    sources: dict[Position, _UploadedCell] = field(default_factory=dict)
    notes: list[Note] = field(default_factory=list)

    def read_table(self, table: _Table, original_layout: SheetLayout) -> None:
        layout = table.layout
        current_rows = layout.by_key()
        original_rows = original_layout.by_key()
        occurrences: Counter[tuple[str, ...]] = Counter()
        first_index = table.header_index + 1
        for number, row in enumerate(table.sheet.rows[first_index:], first_index + 1):
            cells = table.cells(number, row)
            names = [cells[header].text for header in layout.headers[: layout.keys]]
            if not any(names):
                self._report_unnamed_row(table.sheet, number, row)
                continue
            uploaded_key = next_row_key(tuple(map(comparable_text, names)), occurrences)
            key = _find_row_key(uploaded_key, current_rows)
            if key is None:
                row_name = " ".join(filter(None, names))
                self._add_note(cells[layout.headers[0]], f"“{row_name}” was not found in the plan.")
            elif _is_workbook_only(current_rows[key]):
                self._report_workbook_only_row(layout, original_layout, cells)
            else:
                current_row = current_rows[key]
                self._read_row(layout, cells, current_row, original_rows.get(key, current_row))

    def _read_row(
        self,
        layout: SheetLayout,
        cells: Mapping[str, _UploadedCell],
        current_row: Sequence[Cell],
        original_row: Sequence[Cell],
    ) -> None:
        """Read the cells whose text was typed by a user rather than generated."""
        for header, current, original in zip(
            layout.headers, current_row, original_row, strict=True
        ):
            is_reworded = self.is_older_format and header in layout.reworded
            if header not in cells or is_reworded:
                continue
            generated_values = (original.value, current.value, original.earlier, "")
            if comparable_text(cells[header].text) not in map(comparable_text, generated_values):
                self._read_cell(cells[header], current, original)

    def _read_cell(self, cell: _UploadedCell, current: Cell, original: Cell) -> None:
        if cell.text.strip().casefold() in PLACEHOLDERS:
            return
        position = current.place
        if position is None:
            self._skip(
                cell,
                "cannot be imported from the workbook. Change this value directly in the plan.",
            )
            return
        try:
            value = convert(self.plan, position, cell.text)
        except ValueError as error:
            self._skip(cell, f"{error}.")
            return

        # Compare converted values, so that 3.0 equals a suggested 3, and Grey a suggested Gray.
        labels = choices(owner_class(Plan, position).__name__, str(position[-1]))
        spellings = {value, labels.get(value, value)}
        is_generated = current.value in spellings or original.value in spellings
        if value == value_at(self.plan, position) or is_generated:
            return
        has_changed_in_plan = comparable_text(current.value) != comparable_text(original.value)
        if has_changed_in_plan and not current.proposed:
            change = f"changed to “{current.value}”" if current.value else "cleared"
            self._skip(
                cell,
                f"was skipped because this value was {change} in the plan after the workbook was "
                "created.",
            )
        elif position not in self.values:
            self.values[position] = value
            self.sources[position] = cell
        elif self.values[position] != value:
            source = self.sources[position]
            self._skip(
                cell,
                f"was skipped because it conflicts with “{self.values[position]}” in cell "
                f"{source.reference} on the {source.sheet} sheet, which is imported instead.",
            )

    def _report_unnamed_row(self, sheet: UploadedSheet, number: int, row: Sequence[str]) -> None:
        """Add a note if a row has values but its key columns are empty."""
        filled_columns = [column for column, text in enumerate(row) if text]
        if filled_columns:
            message = "This row was skipped because the columns that identify it are empty."
            self.notes.append(Note(sheet.name, _reference(filled_columns[0], number), message))

    def _report_workbook_only_row(
        self, layout: SheetLayout, original: SheetLayout, cells: Mapping[str, _UploadedCell]
    ) -> None:
        """Tell the user, once per row, that their input in a row cannot be stored in the plan."""
        similar_rows = [row for row in (*layout.rows, *original.rows) if _is_workbook_only(row)]
        for header, cell in cells.items():
            index = layout.headers.index(header)
            generated_texts = {comparable_text(row[index].value) for row in similar_rows}
            if comparable_text(cell.text) not in generated_texts | PLACEHOLDERS:
                self._skip(cell, NO_PLAN_FIELD)
                return

    def _skip(self, cell: _UploadedCell, reason: str) -> None:
        self._add_note(cell, f"{cell.header} “{cell.text}” {reason}")

    def _add_note(self, cell: _UploadedCell, message: str) -> None:
        self.notes.append(Note(cell.sheet, cell.reference, message))


def _reference(column: int, row_number: int) -> str:
    return f"{column_letters(column)}{row_number}"


def _is_workbook_only(row: Sequence[Cell]) -> bool:
    """Return whether users may fill in a row although the plan has no fields for it."""
    return any(cell.noted for cell in row)


def _find_row_key(key: RowKey, rows: Mapping[RowKey, Sequence[Cell]]) -> RowKey | None:
    """Return the key of the generated row that an uploaded row stands for, or None."""
    if key in rows:
        return key
    first_occurrence = RowKey(key.names)
    if first_occurrence in rows:  # a user duplicated the row
        return first_occurrence
    without_port = RowKey((*key.names[:-1], ""))  # a user may have filled in the last key column
    return without_port if _is_workbook_only(rows.get(without_port, ())) else None


def _match_layout(sheet: UploadedSheet, layouts: Sequence[SheetLayout]) -> _Table | None:
    """Find the layout that shares the most headers with an uploaded sheet, or return None."""
    candidates = []
    for header_index, row in enumerate(sheet.rows[:MAX_HEADER_ROW]):
        column_by_text: dict[str, int] = {}
        for column, text in enumerate(row):
            if text:
                column_by_text.setdefault(plain_header(text), column)
        for layout in layouts:
            columns = {
                header: column_by_text[plain_header(header)]
                for header in layout.headers
                if plain_header(header) in column_by_text
            }
            has_key_columns = all(header in columns for header in layout.headers[: layout.keys])
            if has_key_columns and len(columns) > layout.keys:
                candidates.append(_Table(sheet, layout, header_index, columns))
    return max(candidates, key=lambda table: len(table.column_by_header), default=None)
