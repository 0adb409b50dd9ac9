"""Parses pasted spreadsheet text into grid rows, matching headers and converting units."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from planner.engine.importers.column_headers import ColumnHeader, join_second_row, read_headers
from planner.engine.importers.import_report import (
    ImportRemark,
    ImportReport,
    column_report,
)
from planner.engine.importers.left_out import reasons_left_out
from planner.engine.importers.list_rows import (
    looks_like_headers,
    quote_row,
    row_label,
    title_note,
)
from planner.engine.importers.text_tables import parse_pasted_cells
from planner.engine.schema import Vm
from planner.web.parts.grid.list_spec import ListSpec
from planner.web.parts.grid.pasted_headers import (
    OWNER,
    Texts,
    column_labels,
    is_header_row,
    match_headers,
    with_vcpus,
    without_unusable_columns,
)
from planner.web.parts.grid.pasted_values import ColumnConverter

HEADER_SEARCH_ROWS = 5  # number of leading rows that are searched for the headers
MAX_INVALID = 5  # messages about invalid cells; saving marks all of these cells


@dataclass(slots=True)
class PastedRows:
    """Rows pasted from a spreadsheet, each as a dict that maps field keys to input text.

    ``remarks`` holds messages for the user about values that were changed or skipped, and
    ``invalid`` about those that stay in their cells for the user to correct.
    """

    rows: list[dict[str, str]] = field(default_factory=list)
    has_headers: bool = False
    remarks: Texts = field(default_factory=list)
    invalid: Texts = field(default_factory=list)
    columns: ImportReport = field(default_factory=ImportReport)

    def report(self, more: Sequence[str] = ()) -> ImportReport:
        """Return the report on the pasted text, with ``more`` remarks added."""
        remarks = [*dict.fromkeys([*self.remarks, *more]), *self.invalid[:MAX_INVALID]]
        if (hidden_count := len(self.invalid) - MAX_INVALID) > 0:
            messages_are = "message is" if hidden_count == 1 else "messages are"
            remarks.append(f"{hidden_count} similar {messages_are} not shown.")
        return replace(self.columns, remarks=tuple(map(ImportRemark, remarks)))

    @property
    def named(self) -> bool:
        return any("name" in row for row in self.rows)


def read_pasted(
    text: str, spec: ListSpec, field_of: Callable[[str], Any], start: str = ""
) -> PastedRows:
    """Parse text pasted from a spreadsheet into rows for the grid that ``spec`` describes.

    Text without headers is mapped to the grid's columns in order, beginning with the column
    ``start``. ``field_of`` returns the form field for a column key, or None if the grid has no such
    field. Raise ``ValueError`` if the text is too long. The error message completes the sentence
    "The pasted text …".
    """
    return _PasteReader(spec, field_of).read(text, start)


class _PasteReader:
    """Reads one pasted text, and collects its rows and messages in ``pasted``."""

    def __init__(self, spec: ListSpec, field_of: Callable[[str], Any]) -> None:
        self.spec = spec
        self.field_of = field_of
        self.labels = column_labels(spec)
        self.pasted = PastedRows()

    def read(self, text: str, start_key: str) -> PastedRows:
        title_rows, rows = self._split_into_cells(text)
        self.pasted.remarks.extend(map(title_note, title_rows))
        if not rows:
            return self.pasted
        rows = self._join_header_rows(_pad_rows(rows))
        headers = match_headers(rows, self.spec, self.labels)
        self.pasted.has_headers = is_header_row(headers, rows[1:], self.spec)
        if self.pasted.has_headers:
            self._read_with_headers(headers, rows[1:])
        else:
            self._read_in_grid_order(rows, start_key)
        return self.pasted

    def _split_into_cells(self, text: str) -> tuple[list[Texts], list[Texts]]:
        """Split tab-separated text, or CSV text with known headers, into rows of cells.

        Return the title rows above the headers, and the other rows.
        """
        delimiters = ["\t"] if "\t" in text else [";", ",", "|"]
        for delimiter in delimiters:
            rows = parse_pasted_cells(text, delimiter)
            for index, row in enumerate(rows[:HEADER_SEARCH_ROWS]):
                headers = read_headers(row, self.spec.kind.__name__, self.labels)
                known_headers = [header for header in headers if header.key]
                if len(known_headers) > 1 or looks_like_headers(headers):
                    return rows[:index], rows[index:]
                is_title_row = len([cell for cell in row if cell]) <= 1
                if not is_title_row:
                    break
        return [], parse_pasted_cells(text)

    def _join_header_rows(self, rows: list[Texts]) -> list[Texts]:
        """Merge the first two rows if the second holds units or subheaders."""
        if len(rows) <= 2:
            return rows
        header_row = join_second_row(self.spec.kind.__name__, rows[0], rows[1])
        return [header_row, *rows[2:]] if header_row else rows

    def _read_with_headers(self, headers: list[ColumnHeader], rows: list[Texts]) -> None:
        remarks = self.pasted.remarks
        header_row = [header.text for header in headers]
        socket_column = None
        if self.spec.kind is Vm:
            headers, rows, socket_column = with_vcpus(headers, rows, remarks)
        keys = [header.key for header in headers]
        name_column = keys.index("name") if "name" in keys else None
        headers = without_unusable_columns(headers, self.field_of, remarks)
        meanings = self._column_meanings(headers, socket_column)
        self.pasted.columns = column_report([header_row, *rows], meanings)

        converted_rows = self._convert_rows(headers, rows)
        skip_reasons = reasons_left_out(rows, header_row, name_column)  # such as a row of totals
        for cells, values, reason in zip(rows, converted_rows, skip_reasons, strict=True):
            label = row_label(cells, name_column)
            name = values.get("name", label)  # without a name column, the label stands in
            if reason:
                remarks.append(f"“{label}” was skipped because it is a {reason.casefold()}.")
            elif not name:
                remarks.append(f"The row {quote_row(cells)} was skipped because it has no name.")
            else:
                self._add_row(values)

    def _column_meanings(
        self, headers: list[ColumnHeader], socket_column: int | None
    ) -> dict[int, str]:
        """Return what each column in use was read as, by column index."""
        meanings = {
            index: self.labels.get(header.key, header.text)
            for index, header in enumerate(headers)
            if header.key
        }
        if socket_column is not None:
            meanings[socket_column] = "Sockets"
        return meanings

    def _read_in_grid_order(self, rows: list[Texts], start_key: str) -> None:
        keys = list(self.labels)
        if start_key in keys:
            keys = keys[keys.index(start_key) :]
        width = len(rows[0])
        if width > len(keys):
            self.pasted.remarks.append(
                f"Only the first {len(keys)} of {width} columns were pasted because the table has "
                "no more columns."
            )
        headers = [ColumnHeader(self.labels[key], key) for key in keys[:width]]
        for values in self._convert_rows(headers, rows):
            self._add_row(values)

    def _convert_rows(self, headers: list[ColumnHeader], rows: list[Texts]) -> list[dict[str, str]]:
        """Return the input texts of each row by field key.

        Whole columns are converted at once, because their cells share a unit or a date format.
        Columns for the same field, such as "Disk 1" and "Disk 2", are joined with semicolons.
        """
        converted_rows: list[dict[str, str]] = [{} for _ in rows]
        for index, header in enumerate(headers):
            if not header.key:
                continue
            converter = ColumnConverter(header, self.pasted.remarks, self.pasted.invalid)
            texts = converter.convert([row[index] for row in rows], self.field_of(header.key))
            for values, text in zip(converted_rows, texts, strict=True):
                earlier_text = values.get(header.key, "")
                values[header.key] = "; ".join(filter(None, [earlier_text, text]))
        return converted_rows

    def _add_row(self, values: dict[str, str]) -> None:
        # If a spreadsheet merges the cells of one owner, only the first row has its name.
        if self.pasted.rows and values.get(OWNER) == "":
            values[OWNER] = self.pasted.rows[-1][OWNER]
        self.pasted.rows.append(values)


def _pad_rows(rows: list[Texts]) -> list[Texts]:
    width = max(map(len, rows))
    return [row + [""] * (width - len(row)) for row in rows]
