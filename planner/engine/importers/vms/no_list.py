"""Explains why a file in which no VMs were found is not a usable VM list."""

import re
from collections.abc import Iterable, Sequence

from planner.engine.core.text.formatting import and_list
from planner.engine.importers import error_messages
from planner.engine.importers.column_headers import MAX_HEADER_ROW, read_headers
from planner.engine.importers.columns import ColumnIndex, SourceTable, texts_of
from planner.engine.importers.vms.column_meanings import (
    SIZE_KEYS,
    ListPreview,
)
from planner.engine.importers.vms.list_columns import ListColumns
from planner.engine.importers.vms.workbook import Sheet

ROWS_SEARCHED = 60
HEADERS_QUOTED = 8
MARKUP = ("{", "[", "<")  # JSON, XML or HTML
NUMBER = re.compile(r"[0-9][0-9., ]*(?:[kmgt]i?[bo]?)?", re.IGNORECASE)
CONSOLE_LINE = re.compile(r"-+(?: +-+)+|\w+ +: .*")  # from Format-Table and Format-List


class UnreadListError(Exception):
    """A table may be a VM list, but a user has to say what its columns mean."""

    def __init__(self, table: SourceTable, cause: str = "") -> None:
        self.preview = ListColumns(table).preview()
        super().__init__(cause or missing_columns(self.preview) or error_messages.NO_VMS)


def missing_columns(preview: ListPreview) -> str:
    """Return a message about the columns that a VM list cannot do without, or "" if it has them."""
    keys = {column.key for column in preview.columns}
    has_sizes = keys & SIZE_KEYS or "cores_per_socket" in keys
    if "name" in keys:
        message = "" if has_sizes else error_messages.NO_SIZES
    else:
        message = error_messages.NO_NAMES if has_sizes else error_messages.UNKNOWN_HEADERS
    return message.format(headers=_quote([column.header for column in preview.columns]))


def explain_missing_list(sheets: Iterable[Sheet]) -> str:
    """Return why assigning columns would not make a VM list of these sheets, or "" if it may."""
    return next(filter(None, map(_cause, sheets)), "")


def likely_header_row(sheet: Sheet) -> int | None:
    """Return the index of the fullest row of words at the top, if a table seems to start there."""
    rows = [texts_of(row) for row in sheet.rows[:ROWS_SEARCHED]]
    if _is_empty_or_markup(rows):
        return None
    candidates = [row for row in rows[:MAX_HEADER_ROW] if not _has_number(row)]
    if not candidates:
        return None
    headers = max(candidates, key=_count_filled)
    index = rows.index(headers)
    if _keys(headers) & {"name", *SIZE_KEYS}:
        return index
    has_numbers_below = any(_has_number(row) for row in rows[index + 1 :])
    return index if has_numbers_below and _count_filled(headers) > 1 else None


def _cause(sheet: Sheet) -> str:
    """Return the error message for a known mistake in a sheet's layout, or ""."""
    rows = [texts_of(row) for row in sheet.rows[:ROWS_SEARCHED]]
    if _is_empty_or_markup(rows):
        return ""
    keys_by_row = [set() if _has_number(row) else _keys(row) for row in rows]
    # The header row is the one that names the most fields, preferably including a size.
    header_keys = max(keys_by_row, key=lambda keys: (bool(keys & SIZE_KEYS), len(keys)))
    header_index = keys_by_row.index(header_keys)
    if _has_name_and_size(header_keys) and header_index >= MAX_HEADER_ROW:
        return error_messages.LOW_HEADERS.format(
            row=sheet.first + header_index, most=MAX_HEADER_ROW
        )
    if ColumnIndex(rows[header_index]).has("vm", "powerstate", "template"):
        return error_messages.OTHER_RVTOOLS_SHEET

    filled_rows = [row for row in rows if any(row)]
    if len(header_keys) < 2:
        if _is_console_output(filled_rows):
            return error_messages.CONSOLE_OUTPUT
        first_column = [next(filter(None, row)) for row in filled_rows]
        if _has_name_and_size(_keys(first_column)):
            return error_messages.TRANSPOSED
    starts_with_data = sum(text.isdecimal() for text in filled_rows[0]) > 1
    return error_messages.NO_HEADERS if starts_with_data else ""


def _is_empty_or_markup(rows: Sequence[Sequence[str]]) -> bool:
    first_row = next((row for row in rows if any(row)), None)
    return first_row is None or first_row[0].startswith(MARKUP)


def _has_number(row: Sequence[str]) -> bool:
    return any(NUMBER.fullmatch(text) for text in row)


def _count_filled(row: Sequence[str]) -> int:
    return sum(1 for text in row if text)


def _has_name_and_size(keys: set[str]) -> bool:
    return "name" in keys and bool(keys & SIZE_KEYS)


def _quote(headers: Sequence[str]) -> str:
    quotes = [f"“{text[:40]}”" for text in headers if text]
    remainder = ["others"] if len(quotes) > HEADERS_QUOTED else []
    return and_list([*quotes[:HEADERS_QUOTED], *remainder])


def _keys(texts: Sequence[str]) -> set[str]:
    return {header.key for header in read_headers(texts, "Vm")} - {""}


def _is_console_output(rows: Sequence[Sequence[str]]) -> bool:
    """Return whether the first cells of the rows are lines that a command printed for reading."""
    lines = [row[0] for row in rows[:MAX_HEADER_ROW]]
    if any(CONSOLE_LINE.fullmatch(line) for line in lines):
        return True
    return any(_has_name_and_size(_keys(line.split())) for line in lines)
