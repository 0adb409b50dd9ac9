"""Parses pasted spreadsheet text into grid rows, matching headers and converting units."""

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from planner.core.amounts import (
    ESTIMATE,
    NO_ANSWER,
    NOT_APPLICABLE,
    NOTHING,
    UNKNOWN,
    AmbiguousError,
    AmountReader,
    Values,
    unambiguous_text,
)
from planner.core.units import conversion_factor
from planner.importers.column_headers import ColumnHeader, join_second_row, read_headers, split_unit
from planner.importers.columns import SourceTable
from planner.importers.dates import day_comes_first, read_date
from planner.importers.import_report import (
    ImportRemark,
    ImportReport,
    column_report,
)
from planner.importers.left_out import reasons_left_out
from planner.importers.list_rows import (
    estimate_note,
    looks_like_headers,
    quote_row,
    row_label,
    title_note,
    unit_notes,
)
from planner.importers.text_tables import parse_pasted_cells
from planner.importers.vms import platform_values
from planner.importers.vms.column_meanings import DISK_COUNT, SIZES, TOGETHER
from planner.importers.vms.list_columns import ListColumns
from planner.schema import Requirement, Vm
from planner.web.grid.list_spec import ListSpec

OWNER = "owner"
ENOUGH_HEADS = 3  # a row with this many known headers is a header row
LAST_HEAD = 5  # number of leading rows that are searched for the headers
MAX_INVALID = 5  # messages about invalid cells; saving marks all of these cells

Texts = list[str]


@dataclass(slots=True)
class PastedRows:
    """Rows pasted from a spreadsheet, each as a dict that maps field keys to input text.

    ``said`` holds messages for the user about values that were changed or skipped, and
    ``invalid`` about those that stay in their cells for the user to correct.
    """

    rows: list[dict[str, str]] = field(default_factory=list)
    has_headers: bool = False
    said: Texts = field(default_factory=list)
    invalid: Texts = field(default_factory=list)
    columns: ImportReport = field(default_factory=ImportReport)

    def report(self, more: Sequence[str] = ()) -> ImportReport:
        """Return the report on the pasted text, with ``more`` remarks added."""
        remarks = [*dict.fromkeys([*self.said, *more]), *self.invalid[:MAX_INVALID]]
        if (hidden_count := len(self.invalid) - MAX_INVALID) > 0:
            remarks.append(
                f"{hidden_count} similar message{' is' if hidden_count == 1 else 's are'} not "
                "shown."
            )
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
    labels = _labels(spec)
    titles, cells = _cells(text, spec, labels)
    pasted = PastedRows(said=[*map(title_note, titles)])
    if not cells:
        return pasted
    width = max(map(len, cells))
    cells = [[*row, *[""] * (width - len(row))] for row in cells]
    both = join_second_row(spec.kind.__name__, *cells[:2]) if len(cells) > 2 else None
    cells = [both, *cells[2:]] if both else cells
    headers = _match_headers(cells, spec, labels)
    pasted.has_headers = _is_header_row(headers, cells[1:], spec)
    original = headers
    if pasted.has_headers and spec.kind is Vm:
        headers, cells = _with_vcpus(headers, cells, pasted.said)
    first, names = (
        cells[0],
        next((index for index, header in enumerate(headers) if header.key == "name"), None),
    )
    if pasted.has_headers:
        cells = cells[1:]
        combined = {
            index
            for index, header in enumerate(headers)
            if original[index].text and not header.text
        }
        headers = _validate_headers(headers, field_of, pasted.said)
        meanings = {
            index: labels.get(header.key, header.text)
            for index, header in enumerate(headers)
            if header.key
        }
        meanings |= dict.fromkeys(combined, "Sockets")
        pasted.columns = column_report([first, *cells], meanings)
    else:
        order = list(labels)
        keys = order[order.index(start) if start in order else 0 :]
        if width > len(keys):
            pasted.said.append(
                f"Only the first {len(keys)} of {width} columns were pasted because the table has "
                "no more columns."
            )
        headers = [ColumnHeader(labels[key], key) for key in keys[:width]]
    columns = [
        (
            header.key,
            list(
                _convert_column([row[index] for row in cells], header, field_of(header.key), pasted)
            ),
        )
        for index, header in enumerate(headers)
        if header.key
    ]
    reasons = reasons_left_out(cells, first, names)
    for index, texts_of_row in enumerate(cells):
        name = row_label(texts_of_row, names)
        if pasted.has_headers and (reason := reasons[index]):
            pasted.said.append(f"“{name}” was skipped because it is a {reason.casefold()}.")
            continue
        row: dict[str, str] = {}
        for key, texts in columns:
            row[key] = "; ".join(filter(None, [row.get(key, ""), texts[index]]))
        if pasted.has_headers and not row.get("name", name):
            pasted.said.append(
                f"The row {quote_row(texts_of_row)} was skipped because it has no name."
            )
            continue
        if pasted.rows and not row.get(OWNER, OWNER):  # cells of one owner may be merged
            row[OWNER] = pasted.rows[-1][OWNER]
        pasted.rows.append(row)
    return pasted


def _cells(text: str, spec: ListSpec, labels: Mapping[str, str]) -> tuple[list[Texts], list[Texts]]:
    """Split tab-separated text, or CSV text with known headers, into rows of cells.

    Return the title rows above the headers, and the other rows.
    """
    for delimiter in "\t" if "\t" in text else ";,|":
        cells = parse_pasted_cells(text, delimiter)
        for index, row in enumerate(cells[:LAST_HEAD]):
            headers = read_headers(row, spec.kind.__name__, labels)
            if sum(bool(header.key) for header in headers) > 1 or looks_like_headers(headers):
                return cells[:index], cells[index:]
            if sum(map(bool, row)) > 1:  # a title row has only one cell
                break
    return [], parse_pasted_cells(text)


def _labels(spec: ListSpec) -> dict[str, str]:
    """Return the grid's headers without units, keyed by field and in column order."""
    labels = {OWNER: spec.owner} if spec.inner else {}
    return labels | {
        column.key: split_unit(spec.column_header(column))[0] for column in spec.columns
    }


def _match_headers(
    cells: Sequence[Texts], spec: ListSpec, labels: Mapping[str, str]
) -> list[ColumnHeader]:
    """Return a ``ColumnHeader`` for each cell of the first pasted row, matched to a grid field.

    ``labels`` maps field keys to the grid's own headers. For VMs, a "Disks" column that holds the
    number of disks is ignored. If no column lists individual disk sizes, the total size is used as
    a single disk.
    """
    headers = read_headers(cells[0], spec.kind.__name__, labels)
    if not any(header.key == "name" for header in headers):
        headers = [
            replace(header, key="name") if header.text.casefold() == "name" else header
            for header in headers
        ]
    if spec.kind is not Vm:
        return headers
    counts = ListColumns(SourceTable(cells[0], cells[1:])).places[DISK_COUNT]
    headers = [
        replace(header, key="") if index in counts else header
        for index, header in enumerate(headers)
    ]
    if any(header.key == SIZES for header in headers):
        return headers
    return [replace(header, key=SIZES) if header.key == TOGETHER else header for header in headers]


def _with_vcpus(
    headers: list[ColumnHeader], cells: list[Texts], remarks: Texts
) -> tuple[list[ColumnHeader], list[Texts]]:
    """Return the pasted headers and rows, with the vCPUs counted as a VM import counts them.

    A column of sockets that is multiplied into the vCPUs gets an empty header. Messages about the
    conversion are appended to ``remarks``.
    """
    columns = ListColumns(SourceTable(cells[0], cells[1:]))
    sockets, vcpus = (columns.places[key][:1] for key in ("sockets", "vcpus"))
    if not vcpus:
        return headers, cells
    rows = [list(row) for row in cells[1:]]
    for row in rows if sockets else ():
        unread: Texts = []
        row[vcpus[0]] = str(columns.vcpus(row, unread) or row[vcpus[0]])
        remarks += (
            f"{columns.text(row, 'name') or quote_row(row)}: {problem}." for problem in unread
        )
    remarks += columns.notes_about("vcpus")
    headers = [replace(header, key="") if header.key == "vcpus" else header for header in headers]
    headers[vcpus[0]] = replace(headers[vcpus[0]], key="vcpus")
    for index in sockets:
        headers[index] = ColumnHeader("")
    return headers, [cells[0], *rows]


def _is_header_row(headers: Sequence[ColumnHeader], below: Sequence[Texts], spec: ListSpec) -> bool:
    """Return whether the first pasted row holds headers rather than values.

    It does if enough of its cells are known headers, or if it has text above a numeric column.
    """
    texts = [header.text for header in headers if header.text]
    known_count = sum(bool(header.key) for header in headers)
    name = next((header.text for header in headers if header.key == "name"), "")
    if known_count == 1 and name[-1:].isdigit():  # "Server1" and "Requirement 1" are values
        return False
    if known_count >= ENOUGH_HEADS or known_count * 2 > len(texts) or looks_like_headers(headers):
        return True
    if name and spec.kind is Requirement:  # no requirement consists of a word such as "Description"
        return True
    if any(map(_is_figure, texts)):
        return False
    columns = (
        [row[index] for row in below if row[index]]
        for index, header in enumerate(headers)
        if header.text
    )
    return any(column and all(map(_is_figure, column)) for column in columns)


def _is_figure(text: str) -> bool:
    return re.match(r"[0-9]+([.,' ][0-9]+)*\s*[^\W\d_]*$", text) is not None


def _validate_headers(
    headers: Sequence[ColumnHeader], field_of: Callable[[str], Any], remarks: Texts
) -> list[ColumnHeader]:
    """Return the pasted headers, with the field key cleared for each column that is unusable.

    A column is unusable if the grid has no such field, it repeats an earlier column, or its unit
    cannot be converted. Messages about units are appended to ``remarks``. ``field_of``
    returns the form field for a column key.
    """
    checked_headers: list[ColumnHeader] = []
    for header in headers:
        is_known = header.key == OWNER or field_of(header.key) is not None
        is_repeated = header.key != SIZES and any(
            header.key == column_header.key for column_header in checked_headers
        )
        reader = getattr(field_of(header.key), "amounts", None)
        if not is_known or is_repeated:
            checked_headers.append(ColumnHeader(header.text))
        elif header.unit and reader and conversion_factor(header.unit, reader.unit) is None:
            remarks.append(
                f"The “{header.text}” column was skipped because its unit is {header.unit} "
                f"instead of {reader.unit}."
            )
            checked_headers.append(ColumnHeader(header.text))
        else:
            checked_headers.append(header)
    return checked_headers


def _convert_column(
    cells: Texts, header: ColumnHeader, form_field: Any, pasted: PastedRows
) -> Iterator[str]:
    """Yield the input text for each cell of a pasted column, converting units if needed.

    ``form_field`` is the column's form field, which determines the target unit. Messages about
    guessed or unreadable values are added to ``pasted``.
    """
    remarks = pasted.said
    reader: AmountReader | None = getattr(form_field, "amounts", None)
    remarks += (
        f"“{cell}” in the “{header.text}” column is not a number, so the value was not set."
        for cell in cells
        if reader and (UNKNOWN.fullmatch(cell) or NOT_APPLICABLE.fullmatch(cell))
    )
    empty = NOTHING if reader else NO_ANSWER
    cells = ["" if empty.fullmatch(cell) else cell for cell in cells]
    if header.key.endswith("vlan"):
        tags = ((cell, platform_values.single_vlan(cell)) for cell in cells)
        cells = [cell if tag is None else str(tag) for cell, tag in tags]
    if getattr(getattr(form_field, "widget", None), "input_type", "") == "date":
        cells = list(_convert_dates(cells, header, remarks))
    if reader is None:
        yield from cells
        return
    several = header.key == SIZES
    fitted = reader.fit_to_column(cells, said=header.unit, several=several)
    remarks += unit_notes(header, fitted) if fitted.said != reader.said else ()
    likely: dict[str, str] = {}
    for cell in cells:
        values: Values = ()
        try:
            if cell:
                values = fitted.several(cell) if several else (fitted.one(cell),)
                values = tuple(filter(None, values)) if several else values
        except ValueError as error:
            values = _guess_integer_values(error)
            if not values:
                pasted.invalid.append(f"“{cell}” in the “{header.text}” column {error}.")
                yield f"{cell} {fitted.said}".strip() if cell[-1].isdigit() else cell
                continue
            likely[cell] = _format_values(values)
        if values and ESTIMATE.search(cell):
            remarks.append(f"{estimate_note(cell, header.text, values, fitted.unit)}.")
        yield _format_values(values)
    if likely:
        cell, text = next(iter(likely.items()))
        others = ", and similar values were handled the same way" if len(likely) > 1 else ""
        remarks.append(f"“{cell}” in the “{header.text}” column was interpreted as {text}{others}.")


def _convert_dates(cells: Texts, header: ColumnHeader, remarks: Texts) -> Iterator[str]:
    """Yield a column's dates in ISO format. Invalid and ambiguous ones get a remark instead."""
    day_first = day_comes_first(cells)
    for cell in cells:
        try:
            yield read_date(cell, day_first=day_first) if cell else ""
        except ValueError as error:
            remarks.append(f"“{cell}” in the “{header.text}” column {error}.")
            yield cell


def _guess_integer_values(error: ValueError) -> Values:
    """Return the likely numbers for a cell that failed to parse as ambiguous, such as "1,024".

    The guess comes from ``error`` and is used only if all its numbers are integers, which means
    that the comma or period was a thousands separator. Otherwise return ().
    """
    likely = (error.likely if isinstance(error, AmbiguousError) else None) or ()
    return likely if all(value == int(value) for value in likely) else ()


def _format_values(values: Values) -> str:
    return "; ".join(map(unambiguous_text, values))
