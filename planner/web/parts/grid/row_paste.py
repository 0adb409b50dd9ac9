"""Merges pasted or uploaded spreadsheet rows into a ``RowGrid``'s POST data without saving."""

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any, cast

from django import forms
from django.core.files.uploadedfile import UploadedFile
from django.http import QueryDict

from planner.engine import sandbox
from planner.engine.core.text.amounts import NO_ANSWER, decimal_separator
from planner.engine.core.text.formatting import pluralize
from planner.engine.core.text.money import split_currency, with_decimal_sign, without_currency
from planner.engine.importers.column_headers import (
    MAX_HEADER_ROW,
    NO,
    YES,
    ColumnHeader,
    matching_option,
    plain_header,
    read_headers,
)
from planner.engine.importers.dates import day_comes_first, read_date
from planner.engine.importers.import_report import ImportRemark, ImportReport
from planner.engine.importers.list_rows import (
    ListRows,
    looks_like_headers,
    other_sheets,
    quote_row,
)
from planner.engine.importers.sheets import read_tables
from planner.engine.importers.text_tables import parse_pasted_cells, unescape_formula
from planner.engine.importers.vms.workbook import Sheet
from planner.engine.schema.fields import one_line
from planner.services.uploads import log_refused
from planner.web.parts.forms.part_form import row_count
from planner.web.parts.grid.grid import MAX_ROWS
from planner.web.parts.grid.row_form import RowForm, is_empty

MAX_BYTES = 2 * 1024 * 1024  # maximum size of an uploaded list
CHECKED = YES | {"on"}


def read_uploaded_sheets(file: UploadedFile[Any]) -> list[Sheet]:
    """Raise ``ValueError`` with a message for the user if a file is too large or unreadable."""
    if (file.size or 0) > MAX_BYTES:
        raise ValueError("The file is larger than the 2 MiB limit. Select a smaller file.")
    try:
        return read_tables(file.read())
    except sandbox.ChildError as error:
        raise ValueError(str(error)) from None


def _read_sheets(file: UploadedFile[Any], form: type[RowForm]) -> list[Sheet]:
    """Return the sheets of an uploaded file, first the one with most headers that ``form`` knows.

    The longest sheet wins a tie.
    """
    return sorted(
        read_uploaded_sheets(file) or [Sheet("", (), 1, ())],
        key=lambda sheet: (_most_known_headers(sheet.rows, form), len(sheet.rows)),
        reverse=True,
    )


def paste_into_row_grid(
    data: QueryDict, name: str, form: type[RowForm], file: UploadedFile[Any] | None = None
) -> tuple[QueryDict, str, ImportReport]:
    """Return the POST data with uploaded or pasted rows filled in, the outcome and a report.

    If there is a header row, it identifies the columns. Each row then replaces the existing row
    with the same keys, or is appended if there is none. Without headers, the values start at the
    cell that the text was pasted into, or else in the first column.
    """
    new_data = data.copy()
    try:
        text = data.get(f"{name}-text", "")
        sheets = _read_sheets(file, form) if file else [_parse_pasted_text(text, form)]
    except ValueError as error:
        if file is None:
            return new_data, f"The pasted text {error}.", ImportReport()
        log_refused(name, file.size or 0)
        return new_data, str(error), ImportReport()
    new_data[f"{name}-text"] = ""

    writer = _RowWriter(new_data, name, form)
    columns, rows, report = _read_rows(sheets, form)
    count = writer.merge_by_key(columns, rows) if columns else writer.write_by_position(rows)
    outcome = f"{pluralize(count, 'row was', 'rows were')} added. Review the changes, then save."
    paste_remarks = map(ImportRemark, dict.fromkeys(writer.remarks))
    return new_data, outcome, replace(report, remarks=(*report.remarks, *paste_remarks))


class _RowWriter:
    """Writes rows into the POST data of the grid ``name``, and returns how many fit."""

    def __init__(self, data: QueryDict, name: str, form: type[RowForm]) -> None:
        self.data = data
        self.name = name
        self.form = form
        self.fields = form().fields
        self.posted_count = row_count(data, name, MAX_ROWS)
        self.index_by_key: dict[tuple[str, ...], int] = {}  # the rows that can be replaced
        self.remarks: list[str] = []

    def merge_by_key(self, columns: list[str], rows: list[list[str]]) -> int:
        if self.form.keys:
            for index in range(self.posted_count):
                key = _posted_row_key(self.data, f"{self.name}-{index}", self.form)
                self.index_by_key[key] = index
        return self._write_rows(columns, rows, self.posted_count)

    def write_by_position(self, rows: list[list[str]]) -> int:
        columns = list(self.fields)
        cell_pattern = rf"{self.name}-(?P<row>[0-9]{{1,4}})-(?P<column>.+)"
        start_cell = re.fullmatch(cell_pattern, self.data.get(f"{self.name}-at", ""))
        if start_cell is None:
            return self._write_rows(columns, rows, self.posted_count)
        if start_cell["column"] in columns:
            columns = columns[columns.index(start_cell["column"]) :]
        return self._write_rows(columns, rows, int(start_cell["row"]))

    def _write_rows(self, columns: list[str], rows: list[list[str]], next_index: int) -> int:
        """Write each row over the one with its key, if any, and the rest from ``next_index`` on."""
        if next_index == self.posted_count and self._ends_with_blank_row():
            next_index -= 1
        decimal_signs = {}
        for position, key in enumerate(columns):
            if key in self.form.amounts:
                texts = (row[position] for row in rows if position < len(row))
                decimal_signs[key] = decimal_separator(map(without_currency, texts))
        count = 0
        for row in rows:
            extra_cells = row[len(columns) :]
            if any(extra_cells):
                self.remarks.append(
                    f"{quote_row(extra_cells)} was skipped because the table has no more columns."
                )
            cells = {key: text for key, text in zip(columns, row, strict=False) if key}
            for key, sign in decimal_signs.items():
                if key in cells:
                    cells[key] = self._read_amount(cells[key], sign)
            index = self.index_by_key.get(_row_key(cells, self.form)) if self.index_by_key else None
            if index is None:
                if next_index >= MAX_ROWS:
                    self.remarks.append(
                        f"Only {count} of {len(rows)} rows were added because the table is full."
                    )
                    break
                index = next_index
                next_index += 1
            self._write_cells(index, cells)
            count += 1
        self.data[f"{self.name}-total"] = str(max(self.posted_count, next_index))
        return count

    def _read_amount(self, text: str, decimal_sign: str) -> str:
        """Apply the column's decimal sign, with a remark if that changes what the text means."""
        amount = with_decimal_sign(text, decimal_sign)
        if amount != text:
            name = "comma" if decimal_sign == "," else "point"
            self.remarks.append(
                f"“{text}” was read as {amount}, because its column has a decimal {name}. Correct "
                "it if it means thousands."
            )
        return amount

    def _ends_with_blank_row(self) -> bool:
        last_prefix = f"{self.name}-{self.posted_count - 1}"
        return self.posted_count > 0 and is_empty(self.form(self.data, prefix=last_prefix))

    def _write_cells(self, index: int, cells: dict[str, str]) -> None:
        if index >= self.posted_count:
            defaults = {key: _default_text(field) for key, field in self.fields.items()}
            cells = defaults | cells
        for key, text in cells.items():
            _set_posted_value(self.data, f"{self.name}-{index}-{key}", self.fields[key], text)
            self.remarks += _invalid_value_remarks(self.fields[key], text)


def _invalid_value_remarks(field: forms.Field, text: str) -> list[str]:
    """Return a message if a drop-down or checkbox cannot show the text of a cell."""
    if not text or NO_ANSWER.fullmatch(text):
        return []
    if isinstance(field, forms.BooleanField) and text.casefold() not in CHECKED | NO:
        return [f"“{text}” was interpreted as “No” for “{field.label}”."]
    if isinstance(field, forms.ChoiceField) and not field.valid_value(_as_posted(field, text)):
        return [f"“{text}” is not a valid choice for “{field.label}”. Select one before you save."]
    return []


def _default_text(field: forms.Field) -> str:
    return "on" if field.initial is True else str(field.initial or "")


def _posted_row_key(data: QueryDict, prefix: str, form: type[RowForm]) -> tuple[str, ...]:
    return _row_key({name: data.get(f"{prefix}-{name}", "") for name in form.keys}, form)


def _row_key(cells: Mapping[str, str], form: type[RowForm]) -> tuple[str, ...]:
    """Return the key used to match a pasted row to an existing row of the grid.

    It consists of the row's values in the identifying fields (``form.keys``). Spaces in text are
    ignored, and choices are compared by value rather than by label.
    """
    fields = form().fields
    values = (
        _as_posted(fields[key], cells.get(key) or _default_text(fields[key])) for key in form.keys
    )
    return tuple(plain_header(text) for text in values)


def _parse_pasted_text(text: str, form: type[RowForm]) -> Sheet:
    """Parse pasted text as tab-separated cells, or as CSV if that reveals known headers."""
    if "\t" not in text:
        for delimiter in ";,|":
            rows = parse_pasted_cells(text, delimiter)
            if _most_known_headers(rows, form) > 1:
                return Sheet("", rows, 1, ())
    return Sheet("", parse_pasted_cells(text), 1, ())


def _most_known_headers(rows: Sequence[Sequence[str]], form: type[RowForm]) -> int:
    """Count the known headers in whichever of the leading rows has the most."""
    return max((_count_known_headers(row, form) for row in rows[:MAX_HEADER_ROW]), default=0)


def _count_known_headers(row: Sequence[str], form: type[RowForm]) -> int:
    return sum(bool(header.key) for header in _read_headers(row, form))


def _read_headers(texts: Sequence[str], form: type[RowForm]) -> list[ColumnHeader]:
    """Match header texts to the form's fields by label, field name or known synonym."""
    fields = form().fields
    labels = {key: str(field.label) for key, field in fields.items()}
    labels |= {key: label for key, (label, _) in form.labels_and_units.items()}
    headers = read_headers((split_currency(text)[0] for text in texts), form.part, labels)

    # A field that no label matched goes to the first remaining column that has the field's name.
    matched_keys = {header.key for header in headers}
    unmatched_keys = {plain_header(key): key for key in fields if key not in matched_keys}
    columns = []
    for text, header in zip(texts, headers, strict=True):
        key = header.key or unmatched_keys.pop(plain_header(text), "")
        columns.append(ColumnHeader(text, key, header.unit))
    return columns


def _read_rows(
    sheets: Sequence[Sheet], form: type[RowForm]
) -> tuple[list[str], list[list[str]], ImportReport]:
    """Parse the first sheet into (field name per column, data rows, report).

    A column that matches no field of ``form`` has the field name "". The list of field names is
    empty if the sheet has no header row.
    """
    sheet = sheets[0]
    table = ListRows(sheet, lambda row: _count_known_headers(row, form))
    headers = _read_headers(table.headers, form)
    if not _is_header_row(headers):
        return [], _nonempty_rows(sheet), ImportReport(remarks=tuple(other_sheets(sheet, sheets)))

    keys = [header.key for header in headers]
    fields = form().fields
    label_by_column = {index: str(fields[key].label) for index, key in enumerate(keys) if key}
    name_column = min(label_by_column)
    rows = [row for _, row in table.entries(name_column)]
    return keys, _convert_rows(rows, headers, form), table.report(label_by_column, sheets=sheets)


def _is_header_row(headers: Sequence[ColumnHeader]) -> bool:
    known_count = sum(bool(header.key) for header in headers)
    if known_count == 1:
        return len(headers) == 1 or looks_like_headers(headers)
    return known_count > 1


def _nonempty_rows(sheet: Sheet) -> list[list[str]]:
    rows = [[unescape_formula(str(cell).strip()) for cell in row] for row in sheet.rows]
    return [row for row in rows if any(row)]


def _convert_rows(
    rows: Sequence[Sequence[str]], headers: Sequence[ColumnHeader], form: type[RowForm]
) -> list[list[str]]:
    """Convert the cells column by column, and return them as rows with a cell for each header."""
    columns = []
    for index, header in enumerate(headers):
        texts = [row[index] if index < len(row) else "" for row in rows]
        columns.append(_convert_column(texts, header, form))
    return [list(row) for row in zip(*columns, strict=True)]


def _convert_column(texts: Sequence[str], header: ColumnHeader, form: type[RowForm]) -> list[str]:
    """Return a column's cells with the header's unit or currency appended to bare numbers.

    Dates are converted to ISO format.
    """
    if not header.key:
        return list(texts)
    if header.key in form.dates:
        day_first = day_comes_first(texts)
        return [_convert_date(text, day_first=day_first) for text in texts]
    unit = split_currency(header.text)[1] or header.unit
    _, field_unit = form.labels_and_units.get(header.key, ("", ""))
    # There is nothing to add if the header has no unit, or the field's own, as in "GiB" or "G".
    if plain_header(field_unit).startswith(plain_header(unit)):
        return list(texts)
    bare = re.compile(r"[0-9][.,]?[\u2013\u2014-]*$")  # also matches "14.000,-"
    return [f"{text} {unit}" if bare.search(text) else text for text in texts]


def _convert_date(text: str, *, day_first: bool | None) -> str:
    """Return the date in ISO format, or the unchanged text if it is invalid or ambiguous."""
    try:
        return read_date(text, day_first=day_first)
    except ValueError:
        return text


def _as_posted(field: forms.Field, text: str) -> str:
    """Return a cell's text as a browser would post it, mapping a choice label to its value."""
    if not isinstance(field, forms.ChoiceField):
        # A browser would drop the line breaks in a single-line input, and join the words.
        return text if isinstance(field.widget, forms.Textarea) else one_line(text)
    options = {str(key): str(label) for key, label in cast(Iterable[Any], field.choices)}
    return matching_option(text, options) or text


def _set_posted_value(data: QueryDict, name: str, field: forms.Field, text: str) -> None:
    if isinstance(field, forms.BooleanField) and text.casefold() not in CHECKED:
        data.pop(name, None)
    else:
        data[name] = _as_posted(field, text)
