"""Finds the header and data rows in a manually maintained list, and reports what was not used."""

import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence

from planner.engine.core.text.amounts import AmountReader, unambiguous_text
from planner.engine.core.text.formatting import and_list
from planner.engine.importers.column_headers import MAX_HEADER_ROW, ColumnHeader, plain_header
from planner.engine.importers.columns import text_at
from planner.engine.importers.import_report import (
    ImportRemark,
    ImportReport,
    column_report,
)
from planner.engine.importers.known_headers import COMMON_HEADERS
from planner.engine.importers.left_out import hidden_rows_note, reasons_left_out
from planner.engine.importers.text_tables import unescape_formula
from planner.engine.importers.vms.workbook import Sheet

LONGEST_QUOTE = 120  # characters of a row that a remark repeats
COMMON = frozenset(map(plain_header, COMMON_HEADERS.split(",")))


class ListRows:
    """A spreadsheet list split into a header row and data rows.

    The header row is the one with the most recognized column names, so it may be below a title.
    Iterating over ``entries`` collects remarks about the skipped rows in ``left_out``.
    """

    def __init__(self, sheet: Sheet, count_known: Callable[[Sequence[str]], int]) -> None:
        self.sheet = sheet
        texts = [[unescape_formula(str(cell).strip()) for cell in row] for row in sheet.rows]
        known_counts = [count_known(row) for row in texts[:MAX_HEADER_ROW]] or [0]
        header_index = known_counts.index(max(known_counts))
        self.titles = texts[:header_index]
        self.headers: Sequence[str] = texts[header_index] if texts else []
        self.rows = texts[header_index + 1 :]
        self.first = sheet.first + header_index + 1
        self.left_out: list[ImportRemark] = []

    def entries(self, name_index: int | None) -> Iterator[tuple[int, Sequence[str]]]:
        """Yield the row number and cells of each data row, skipping totals and the like.

        ``name_index`` is the index of the name column.
        """
        reasons = reasons_left_out(self.rows, self.headers, name_index)
        for number, (row, reason) in enumerate(zip(self.rows, reasons, strict=True), self.first):
            if not any(row):
                continue
            if reason:
                label = row_label(row, name_index)
                text = f"“{label}” is a {reason.casefold()}. This row was skipped."
                self.left_out.append(ImportRemark(text, number))
            else:
                yield number, row

    def cells(self, index: int | None) -> list[str]:
        return [] if index is None else [row[index] for row in self.rows if index < len(row)]

    def report(
        self,
        meanings: Mapping[int, str],
        remarks: Iterable[ImportRemark] = (),
        sheets: Iterable[Sheet] = (),
    ) -> ImportReport:
        """Return the report of an import. Call this after reading all ``entries``.

        ``meanings`` says what each used column was read as, by index, and all other columns are
        listed as ignored. ``remarks`` are the reader's own, and ``sheets`` are all in the file.
        """
        skipped = (*self.left_out, *self._layout_remarks(), *other_sheets(self.sheet, sheets))
        all_remarks = sorted(dict.fromkeys((*remarks, *skipped)), key=lambda remark: remark.row)
        return column_report([self.headers, *self.rows], meanings, all_remarks)

    def _layout_remarks(self) -> Iterator[ImportRemark]:
        for number, row in enumerate(self.titles, self.sheet.first):
            if any(row):
                yield ImportRemark(title_note(row), number)
        last = self.first + len(self.rows)
        if hidden := sum(self.first <= number < last for number in self.sheet.hidden):
            yield ImportRemark(hidden_rows_note(self.sheet.name, hidden))


def other_sheets(read: Sheet, sheets: Iterable[Sheet]) -> Iterator[ImportRemark]:
    """Yield a remark if a workbook has data on other sheets than the one that was ``read``."""
    others = [
        f"“{sheet.name}”" for sheet in sheets if sheet is not read and any(map(any, sheet.rows))
    ]
    if others:
        yield ImportRemark(f"Only the “{read.name}” sheet was read, and not {and_list(others)}.")


def looks_like_headers(headers: Sequence[ColumnHeader]) -> bool:
    """Return whether a row such as "ID, Requirement, Priority" holds headers rather than values.

    It does if it has no digits and at least half of it is made of known or common headers.
    """
    filled_headers = [header for header in headers if header.text]
    known_count = sum(
        bool(header.key) or plain_header(header.text) in COMMON or header.text == "#"
        for header in filled_headers
    )
    has_digits = any(re.search("[0-9]", header.text) for header in filled_headers)
    return known_count >= max(2, len(filled_headers) / 2) and not has_digits


def row_label(row: Sequence[str], name_index: int | None) -> str:
    """Return the name of a skipped row, or its first text if it has no name or only a number."""
    name = text_at(row, name_index)
    return name if name and not name[0].isdigit() else next(filter(None, row), "")


def quote_row(row: Iterable[str]) -> str:
    """Return the start of a row's text on one line and in quotation marks."""
    text = " ".join("; ".join(filter(None, row)).split())
    return f"“{text[:LONGEST_QUOTE]}{'…' if len(text) > LONGEST_QUOTE else ''}”"


def title_note(row: Iterable[str]) -> str:
    return f"{quote_row(row)} was skipped because it is above the header row."


def estimate_note(text: str, header: str, values: Iterable[float], unit: str) -> str:
    """Return a note, without a period, on how a cell such as "900+" was read."""
    amounts = f"{'; '.join(map(unambiguous_text, values))} {unit}".rstrip()
    return f"“{text}” in the “{header}” column is not exact, and was interpreted as {amounts}"


def unit_notes(header: ColumnHeader, reader: AmountReader) -> Iterator[str]:
    """Yield a note if the ``reader`` that was fitted to a column had to guess an unusual unit."""
    if not header.unit and reader.header_unit not in ("", reader.unit):
        yield (
            f"The “{header.text}” column does not specify a unit, so its values were interpreted "
            f"as {reader.header_unit}."
        )
