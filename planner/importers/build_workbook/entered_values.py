"""Finds the values that were entered in a build workbook, by comparing it with the plan."""

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from planner.core.labels import choices
from planner.core.paths import Position, owner_class
from planner.core.plan import Plan
from planner.importers.build_workbook.about_sheet import ABOUT, stated_label_pattern
from planner.importers.build_workbook.layout import Cell, SheetLayout, comparable_text, next_row_key
from planner.importers.build_workbook.plan_fields import Values, convert, value_at
from planner.importers.build_workbook.upload import NotABuildWorkbookError, UploadedSheet
from planner.importers.column_headers import plain_header
from planner.importers.import_report import (
    ImportReport,
    column_letters,
    column_report,
    join_reports,
)

MAX_HEADER_ROW = 10  # the header row must be within this many rows of the top
# Placeholders that users type to mean "no value".
PLACEHOLDERS = frozenset({"", "-", "\u2013", "\u2014", "?", "n/a", "tbd", "none"})
NO_MATCHING_SHEET = (
    "None of the sheets in this file match the build workbook. Keep the original column headers, "
    "such as “Node” and “Serial number” on the Nodes sheet."
)
KEPT_ON_SITE = (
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
    is_older_format = stated_label_pattern(sheets) is None
    reading = _Reading(plan, {layout.name: layout for layout in before or layouts}, is_older_format)
    unread = [
        sheet.name for sheet in sheets if sheet.name != ABOUT and not reading.read(sheet, layouts)
    ]
    if not reading.reports:
        raise NotABuildWorkbookError(NO_MATCHING_SHEET)
    reading.reports.append(ImportReport(ignored=tuple(f"Entire {name} sheet" for name in unread)))
    values = tuple((place, value) for place, (value, _) in reading.values.items())
    return EnteredValues(values, tuple(reading.notes), join_reports(reading.reports))


@dataclass(slots=True)
class _Reading:
    plan: Plan
    before: Mapping[str, SheetLayout]
    is_older_format: bool
    values: dict[Position, tuple[Any, str]] = field(default_factory=dict)
    notes: list[Note] = field(default_factory=list)
    reports: list[ImportReport] = field(default_factory=list)

    def read(self, sheet: UploadedSheet, layouts: Sequence[SheetLayout]) -> bool:
        """Collect the changed values in an uploaded sheet, and return whether it was recognized.

        A sheet is recognized if its headers match one of the ``layouts``.
        """
        match = _match_layout(sheet, layouts)
        if match is None:
            return False
        layout, header_row, index_by_header = match
        report = column_report(
            sheet.rows[header_row:], {index: header for header, index in index_by_header.items()}
        )
        ignored = tuple(f"{header} on the {sheet.name} sheet" for header in report.ignored)
        self.reports.append(replace(report, ignored=ignored))
        rows = layout.by_key()
        old = self.before[layout.name].by_key()
        seen: Counter[tuple[str, ...]] = Counter()
        for number, row in enumerate(sheet.rows[header_row + 1 :], header_row + 2):
            cells = {
                header: row[index] for header, index in index_by_header.items() if index < len(row)
            }
            names = [cells.get(header, "") for header in layout.headers[: layout.keys]]
            if not any(names):
                self._report_unnamed_row(sheet, number, row)
                continue
            key = next_row_key(tuple(map(comparable_text, names)), seen)
            if key not in rows:
                key = key[0], 1  # a user duplicated the row
            without_port = (*key[0][:-1], ""), 1
            if key not in rows and any(cell.noted for cell in rows.get(without_port, ())):
                key = without_port
            if key not in rows:
                row_name = " ".join(filter(None, names))
                index = index_by_header[layout.headers[0]]
                self._add_note(sheet, number, index, f"“{row_name}” was not found in the plan.")
                continue
            if any(cell.noted for cell in rows[key]):
                self._report_workbook_only_row(sheet, number, layout, index_by_header, cells)
                continue
            original_row = old.get(key, rows[key])
            for header, current_cell, original_cell in zip(
                layout.headers, rows[key], original_row, strict=True
            ):
                text = (
                    ""
                    if self.is_older_format and header in layout.reworded
                    else cells.get(header, "")
                )
                generated_values = (
                    original_cell.value,
                    current_cell.value,
                    original_cell.earlier,
                    "",
                )
                if comparable_text(text) not in map(comparable_text, generated_values):
                    self._read_cell(
                        sheet,
                        number,
                        index_by_header[header],
                        header,
                        text,
                        current_cell,
                        original_cell,
                    )
        return True

    def _report_unnamed_row(self, sheet: UploadedSheet, number: int, row: Sequence[str]) -> None:
        """Add a note if a row has values but its key columns are empty."""
        filled_columns = [index for index, text in enumerate(row) if text]
        if filled_columns:
            self._add_note(
                sheet,
                number,
                filled_columns[0],
                "This row was skipped because the columns that identify it are empty.",
            )

    def _report_workbook_only_row(
        self,
        sheet: UploadedSheet,
        number: int,
        layout: SheetLayout,
        index_by_header: Mapping[str, int],
        cells: Mapping[str, str],
    ) -> None:
        """Tell the user, once per row, that their input in a row cannot be stored in the plan.

        ``number`` is the row number. ``index_by_header`` maps each header to its column index, and
        ``cells`` maps each header to the row's text.
        """
        for index, header in enumerate(layout.headers):
            text = cells.get(header, "")
            generated_texts = {
                comparable_text(row[index].value)
                for row in layout.rows
                if any(cell.noted for cell in row)
            }
            if comparable_text(text) not in generated_texts | PLACEHOLDERS:
                self._add_note(
                    sheet, number, index_by_header[header], f"{header} “{text}” {KEPT_ON_SITE}"
                )
                return

    def _read_cell(
        self,
        sheet: UploadedSheet,
        row: int,
        column: int,
        header: str,
        text: str,
        current_cell: Cell,
        original_cell: Cell,
    ) -> None:
        if text.strip().casefold() in PLACEHOLDERS:
            return
        if current_cell.place is None:
            self._add_note(
                sheet,
                row,
                column,
                f"{header} “{text}” cannot be imported from the workbook. Change this value "
                "directly in the plan.",
            )
            return
        try:
            value = convert(self.plan, current_cell.place, text)
        except ValueError as error:
            self._add_note(sheet, row, column, f"{header} “{text}” {error}.")
            return
        # Compare converted values, so that 3.0 equals a suggested 3, and Grey a suggested Gray.
        label = choices(
            owner_class(Plan, current_cell.place).__name__, str(current_cell.place[-1])
        ).get(value, value)
        if value == value_at(self.plan, current_cell.place) or {value, label} & {
            current_cell.value,
            original_cell.value,
        }:
            return
        if (
            comparable_text(current_cell.value) != comparable_text(original_cell.value)
            and not current_cell.proposed
        ):
            change = f"changed to “{current_cell.value}”" if current_cell.value else "cleared"
            message = (
                f"{header} “{text}” was skipped because this value was {change} in the plan after "
                "the workbook was created."
            )
            self._add_note(sheet, row, column, message)
            return
        first_value, first_location = self.values.get(current_cell.place, (value, ""))
        if first_value != value:
            self._add_note(
                sheet,
                row,
                column,
                f"{header} “{text}” was skipped because it conflicts with “{first_value}” in "
                f"{first_location}, which is imported instead.",
            )
            return
        self.values.setdefault(
            current_cell.place,
            (value, f"cell {column_letters(column)}{row} on the {sheet.name} sheet"),
        )

    def _add_note(self, sheet: UploadedSheet, row: int, column: int, message: str) -> None:
        self.notes.append(Note(sheet.name, f"{column_letters(column)}{row}", message))


def _match_layout(
    sheet: UploadedSheet, layouts: Sequence[SheetLayout]
) -> tuple[SheetLayout, int, dict[str, int]] | None:
    """Find the layout whose headers best match an uploaded sheet.

    Return the layout, the index of the header row and the column indexes by header, or None if
    no layout matches.
    """
    best: tuple[int, SheetLayout, int, dict[str, int]] | None = None
    for header_row, row in enumerate(sheet.rows[:MAX_HEADER_ROW]):
        index_by_header = {
            plain_header(text): index for index, text in reversed(list(enumerate(row))) if text
        }
        for layout in layouts:
            columns = {
                header: index_by_header[plain_header(header)]
                for header in layout.headers
                if plain_header(header) in index_by_header
            }
            has_key_columns = all(header in columns for header in layout.headers[: layout.keys])
            if (
                has_key_columns
                and len(columns) > layout.keys
                and (best is None or len(columns) > best[0])
            ):
                best = len(columns), layout, header_row, columns
    return best[1:] if best else None
