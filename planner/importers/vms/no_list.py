"""Explains why a file in which no VMs were found is not a usable VM list."""

import re
from collections.abc import Iterable, Sequence

from planner.core.formatting import and_list
from planner.importers import error_messages
from planner.importers.column_headers import read_headers
from planner.importers.columns import ColumnIndex, SourceTable, texts_of
from planner.importers.vms.column_meanings import (
    SIZE_KEYS,
    ListPreview,
)
from planner.importers.vms.list_columns import ListColumns
from planner.importers.vms.workbook import Sheet

LAST_HEAD = 10  # the header row must be within this many rows of the top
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
    if next((row[0] for row in rows if any(row)), "{").startswith(MARKUP):
        return None
    worded = [
        index for index, row in enumerate(rows[:LAST_HEAD]) if not any(map(NUMBER.fullmatch, row))
    ]
    index = max(worded, key=lambda row_index: sum(map(bool, rows[row_index])), default=None)
    if index is None or _keys(rows[index]) & {"name", *SIZE_KEYS}:
        return index
    has_numbers = any(NUMBER.fullmatch(text) for row in rows[index + 1 :] for text in row)
    return index if has_numbers and sum(map(bool, rows[index])) > 1 else None


def _cause(sheet: Sheet) -> str:
    rows = [texts_of(row) for row in sheet.rows[:ROWS_SEARCHED]]
    filled_rows = [row for row in rows if any(row)]
    if not filled_rows or filled_rows[0][0].startswith(MARKUP):
        return ""
    keys = [set() if any(map(NUMBER.fullmatch, row)) else _keys(row) for row in rows]
    index = max(
        range(len(rows)),
        key=lambda row_index: (bool(keys[row_index] & SIZE_KEYS), len(keys[row_index])),
    )
    best, headers = keys[index], rows[index]
    if "name" in best and best & SIZE_KEYS and index >= LAST_HEAD:
        return error_messages.LOW_HEADERS.format(row=sheet.first + index, most=LAST_HEAD)
    if ColumnIndex(headers).has("vm", "powerstate", "template"):
        return error_messages.OTHER_RVTOOLS_SHEET
    if len(best) < 2 and _is_console_output(filled_rows):
        return error_messages.CONSOLE_OUTPUT
    first_column = _keys([next(filter(None, row)) for row in filled_rows])
    if len(best) < 2 and "name" in first_column and first_column & SIZE_KEYS:
        return error_messages.TRANSPOSED
    return error_messages.NO_HEADERS if sum(map(str.isdecimal, filled_rows[0])) > 1 else ""


def _quote(headers: Sequence[str]) -> str:
    quotes = [f"“{text[:40]}”" for text in headers if text]
    remainder = ["others"] if len(quotes) > HEADERS_QUOTED else []
    return and_list([*quotes[:HEADERS_QUOTED], *remainder])


def _keys(texts: Sequence[str]) -> set[str]:
    return {header.key for header in read_headers(texts, "Vm")} - {""}


def _is_console_output(rows: Sequence[Sequence[str]]) -> bool:
    """Return whether the first cells of the rows are lines that a command printed for reading."""
    lines = [row[0] for row in rows[:LAST_HEAD]]
    words = (_keys(line.split()) for line in lines)
    return any(map(CONSOLE_LINE.fullmatch, lines)) or any(
        "name" in keys and keys & SIZE_KEYS for keys in words
    )
