"""Recognizes the header row of pasted text and matches its columns to a grid's fields.

A ``ColumnHeader``'s key names the field that its column fills. A column without a key is ignored.
"""

import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from typing import Any

from planner.engine.core.text.units import conversion_factor
from planner.engine.importers.column_headers import ColumnHeader, read_headers
from planner.engine.importers.columns import SourceTable
from planner.engine.importers.list_rows import (
    looks_like_headers,
    quote_row,
)
from planner.engine.importers.vms.column_meanings import DISK_COUNT, SIZES, TOGETHER
from planner.engine.importers.vms.list_columns import ListColumns
from planner.engine.schema import Requirement, Vm
from planner.web.parts.grid.list_spec import ListSpec

OWNER = "owner"  # the key of the column that names the node or array in a nested list
MIN_KNOWN_HEADERS = 3  # a row with this many known headers is a header row
# ``read_headers`` does not treat these as units, so it matches them as part of the label.
UNITS_IN_LABEL = frozenset({"U", "hours"})
Texts = list[str]


def column_labels(spec: ListSpec) -> dict[str, str]:
    """Return the labels that pasted headers are matched with, by field and in column order."""
    labels = {OWNER: spec.owner} if spec.nested_list else {}
    for column in spec.columns:
        if spec.unit(column) in UNITS_IN_LABEL:
            labels[column.key] = spec.column_header(column)
        else:
            labels[column.key] = spec.label(column)
    return labels


def match_headers(
    rows: Sequence[Texts], spec: ListSpec, labels: Mapping[str, str]
) -> list[ColumnHeader]:
    """Return a ``ColumnHeader`` for each cell of the first pasted row, matched to a grid field."""
    headers = read_headers(rows[0], spec.kind.__name__, labels)
    if not any(header.key == "name" for header in headers):
        for index, header in enumerate(headers):
            if header.text.casefold() == "name":
                headers[index] = replace(header, key="name")
    return _match_disk_headers(headers, rows) if spec.kind is Vm else headers


def _match_disk_headers(headers: list[ColumnHeader], rows: Sequence[Texts]) -> list[ColumnHeader]:
    """Ignore a column that counts disks. Without single sizes, read the total as one disk."""
    headers = list(headers)
    for index in ListColumns(SourceTable(rows[0], rows[1:])).places[DISK_COUNT]:
        headers[index] = replace(headers[index], key="")
    if any(header.key == SIZES for header in headers):
        return headers
    return [replace(header, key=SIZES) if header.key == TOGETHER else header for header in headers]


def with_vcpus(
    headers: list[ColumnHeader], rows: list[Texts], remarks: Texts
) -> tuple[list[ColumnHeader], list[Texts], int | None]:
    """Return the pasted headers and rows, with the vCPUs counted as a VM import counts them.

    The third result is the index of the column of sockets that was multiplied into the vCPUs, if
    any. Messages about the conversion are appended to ``remarks``.
    """
    columns = ListColumns(SourceTable([header.text for header in headers], rows))
    if not columns.places["vcpus"]:
        return headers, rows, None
    vcpu_column = columns.places["vcpus"][0]
    socket_column = next(iter(columns.places["sockets"]), None)

    # Only the column that the VM importer would pick supplies the vCPUs.
    headers = [replace(header, key="") if header.key == "vcpus" else header for header in headers]
    headers[vcpu_column] = replace(headers[vcpu_column], key="vcpus")
    if socket_column is not None:
        headers[socket_column] = ColumnHeader("")
        rows = [list(row) for row in rows]
        for row in rows:
            problems: Texts = []
            row[vcpu_column] = str(columns.vcpus(row, problems) or row[vcpu_column])
            name = columns.text(row, "name") or quote_row(row)
            remarks.extend(f"{name}: {problem}." for problem in problems)
    remarks.extend(columns.notes_about("vcpus"))
    return headers, rows, socket_column


def is_header_row(headers: Sequence[ColumnHeader], below: Sequence[Texts], spec: ListSpec) -> bool:
    """Return whether the first pasted row holds headers rather than values.

    It does if enough of its cells are known headers, or if it has text above a numeric column.
    """
    texts = [header.text for header in headers if header.text]
    known_count = sum(bool(header.key) for header in headers)
    name = next((header.text for header in headers if header.key == "name"), "")
    if known_count == 1 and name[-1:].isdigit():  # "Server1" and "Requirement 1" are values
        return False
    most_are_known = known_count > len(texts) / 2
    if known_count >= MIN_KNOWN_HEADERS or most_are_known or looks_like_headers(headers):
        return True
    if name and spec.kind is Requirement:  # no requirement consists of a word such as "Description"
        return True
    if any(map(_is_number, texts)):
        return False
    return any(
        header.text and _is_numeric_column(below, index) for index, header in enumerate(headers)
    )


def _is_numeric_column(rows: Sequence[Texts], index: int) -> bool:
    texts = [row[index] for row in rows if row[index]]
    return bool(texts) and all(map(_is_number, texts))


def _is_number(text: str) -> bool:
    """Return whether the text is a number, which may have separators and a unit: "1,024 MB"."""
    return re.match(r"[0-9]+([.,' ][0-9]+)*\s*[^\W\d_]*$", text) is not None


def without_unusable_columns(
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
        used_keys = {earlier_header.key for earlier_header in checked_headers}
        is_repeated = header.key in used_keys and header.key != SIZES  # each disk can have a column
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
