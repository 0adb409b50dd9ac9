"""Helpers that find table columns by header, in any spelling, and read typed cell values."""

import math
import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any
from unicodedata import is_normalized

from planner.engine.core.text.amounts import possible_values, unambiguous_text
from planner.engine.core.text.formatting import plain_text
from planner.engine.importers.vms.column_meanings import (
    AssignedColumn,
)
from planner.engine.importers.vms.sheet_roles import SheetUse
from planner.engine.schema.fields import one_line

Row = Sequence[Any]

# Headers in the RVTools database start with the sheet name, so "vInfoCPUs" means "CPUs".
# Some also use other words, which are mapped to the usual ones here.
PREFIXES: dict[str, dict[str, str]] = {
    "vinfo": {},
    "vdisk": {"capacity": "capacitymib"},
    "vnetwork": {},
    "dvport": {},
    "vport": {},
    "vcluster": {},
    "vpartition": {},
    "vtools": {},
    "vusb": {},
    "vsnapshot": {"sizetotal": "sizemibtotal", "sizevmsn": "sizemibvmsn"},
    "vhost": {
        "name": "host",
        "cpumhz": "speed",
        "numcpu": "#cpu",
        "numcpucores": "#cores",
        "memorysize": "#memory",
        "overallcpuusage": "cpuusage%",
        "overallmemoryusage": "memoryusage%",
        "vms": "#vms",
    },
    "vdatastore": {
        "capacity": "capacitymib",
        "inuse": "inusemib",
        "numberofhosts": "#hosts",
        "siocflag": "siocenabled",
    },
}
TRUE = frozenset({"true", "yes", "1", "1.0", "x", "wahr", "vrai", "ja", "oui"})
LONGEST = 1000  # maximum characters kept per cell
LARGEST = 2**50

_NOT_PLAIN = re.compile(r"[^a-z0-9#%]+")


def compact_header(header: Any) -> str:
    """Normalize a header by removing case, spaces and punctuation.

    For example, ``Capacity MiB`` becomes ``capacitymib``.
    """
    return _NOT_PLAIN.sub("", str(header).casefold())


class ColumnIndex:
    """Looks up a table's column indexes by header, as normalized by ``compact_header``.

    ``used_indexes`` collects the indexes that ``find`` has returned, which are the columns in use.
    """

    def __init__(self, headers: Iterable[Any]) -> None:
        self.headers = ["" if header is None else str(header) for header in headers]
        keys = [compact_header(header) for header in self.headers]
        for prefix, usual_headers in PREFIXES.items():
            prefixed_count = sum(key.startswith(prefix) for key in keys)
            if prefixed_count > len(keys) / 2:
                keys = [key.removeprefix(prefix) for key in keys]
                keys = [usual_headers.get(key, key) for key in keys]
                break
        self.used_indexes: set[int] = set()
        self.index_by_header: dict[str, int] = {}
        for index, key in enumerate(keys):
            if key:
                self.index_by_header.setdefault(key, index)

    def find(self, *headers: str) -> int | None:
        """Return the index of the column with one of ``headers``, or None if there is none.

        The headers are tried in the order given.
        """
        for header in headers:
            if header in self.index_by_header:
                self.used_indexes.add(self.index_by_header[header])
                return self.index_by_header[header]
        return None

    def any(self, *headers: str) -> bool:
        return any(header in self.index_by_header for header in headers)

    def has(self, *headers: str) -> bool:
        return all(header in self.index_by_header for header in headers)


@dataclass(frozen=True)
class SourceTable:
    """The header row and data rows of a table in an imported file.

    ``first`` is the sheet row number of the first data row, and ``sheet`` is the sheet's name.
    ``hidden`` is the number of rows that a filter hides. ``delimiter`` is the column separator if
    the source is a text file. ``assigned`` holds the meanings that a user gave to columns.
    """

    headers: Row
    rows: Sequence[Row]
    first: int = 2
    sheet: str = ""
    hidden: int = 0
    delimiter: str = ""
    assigned: Sequence[AssignedColumn] = ()
    use: SheetUse = field(default_factory=SheetUse, compare=False)

    @cached_property
    def columns(self) -> ColumnIndex:
        return ColumnIndex(self.headers)


def text_at(row: Row, index: int | None) -> str:
    """Return a cell's text as a single line, or "" if the cell is missing."""
    if index is None or index >= len(row):
        return ""
    value = row[index]
    if value.__class__ is str:
        is_short = len(value) <= LONGEST and "  " not in value
        is_plain = value.isascii() or is_normalized("NFC", value)
        if is_short and is_plain and value.isprintable():  # fast path for most cells
            return value.strip()
        return short_line(value)
    if value.__class__ is float and abs(value) < LARGEST:
        return plain_text(value)
    return short_line(plain_text(value))


def texts_of(row: Row) -> list[str]:
    return [text_at(row, index) for index in range(len(row))]


def short_line(text: str) -> str:
    return one_line(text[: 4 * LONGEST])[:LONGEST]


def bool_at(row: Row, index: int | None) -> bool | None:
    """Return a cell's Boolean value, or None if the cell is empty."""
    text = text_at(row, index).casefold()
    return None if not text else text in TRUE


def int_at(row: Row, index: int | None) -> int | None:
    """Return a cell's value rounded up to an integer, or None unless it is a number >= 0.

    In text, an ambiguous comma or period is read as a thousands separator, because counts and sizes
    rarely have decimals. Both ``16,384`` and ``16.384`` therefore mean 16384.
    """
    if index is None or index >= len(row):
        return None
    value = row[index]
    if value.__class__ is not float:
        values = possible_values(str(value).rstrip().removesuffix("%"))
        if not values:
            return None
        value = values[0]
    return math.ceil(value) if 0 <= value < LARGEST else None


def amount_at(row: Row, index: int) -> str:
    """Return the text of a cell that holds one or more amounts, preserving its line breaks.

    A numeric cell is formatted so that its decimal separator cannot be mistaken for a thousands
    separator.
    """
    value = row[index] if index < len(row) else None
    if isinstance(value, int | float) and not isinstance(value, bool):
        return unambiguous_text(value) if 0 <= value < LARGEST else str(value)
    return "" if value is None else str(value)[:LONGEST].strip()
