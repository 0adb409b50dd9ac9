"""Reports the columns that were read from a tool's export, and the cells that are no numbers.

The readers look up every column through ``SourceTable.columns``, which records the ones they found.
"""

from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import asdict
from typing import Any

from planner.engine.core.text.amounts import NOTHING, UNKNOWN
from planner.engine.core.text.formatting import and_list
from planner.engine.importers.columns import SourceTable, int_at, text_at, texts_of
from planner.engine.importers.import_report import UsedColumn, column_name

CELLS_QUOTED = 20


def report_columns(lists: Sequence[SourceTable], details: Iterable[SourceTable]) -> dict[str, Any]:
    """Return the used and ignored columns in the JSON form of an ``Inventory``.

    The VM ``lists`` are reported column by column. The other sheets, the ``details``, have hundreds
    of columns, so each gets one entry.
    """
    used_names = []
    ignored = []
    for table in lists:
        names, others = _split_headers(table)
        used_names += names
        ignored += others
    for table in details:
        names, others = _split_headers(table)
        if names:
            used_names.append(f"{_title(table)} ({', '.join(names)})")
            if others:
                ignored.append(f"Other columns of the {_title(table)}")
    return {"used": [asdict(UsedColumn(name, name)) for name in used_names], "ignored": ignored}


def _title(table: SourceTable) -> str:
    return f"{table.sheet} sheet" if table.sheet else "related file"


def _split_headers(table: SourceTable) -> tuple[list[str], list[str]]:
    """Return the names of a table's used columns and of its ignored columns."""
    used_indexes = table.columns.used_indexes
    headers = texts_of(table.headers)
    headers += [""] * (max(map(len, table.rows), default=0) - len(headers))
    ignored_names = []
    for index, header in enumerate(headers):
        if index in used_indexes:
            continue
        if header or any(text_at(row, index) for row in table.rows):
            ignored_names.append(column_name(header, index))
    return [headers[index] for index in sorted(used_indexes)], ignored_names


def unreadable_numbers(tables: Iterable[SourceTable], numeric: Collection[str]) -> Iterator[str]:
    """Yield a note for each column that was read as numbers but also has other text.

    ``numeric`` holds the normalized headers of such columns.
    """
    for table in tables:
        for key, index in table.columns.index_by_header.items():
            if key not in numeric or index not in table.columns.used_indexes:
                continue
            header = text_at(table.headers, index)
            cells = list(_quote_unreadable_cells(table, index, header))
            if len(cells) > CELLS_QUOTED:
                cells[CELLS_QUOTED:] = [f"{len(cells) - CELLS_QUOTED:,} more"]
            if cells:
                sheet = f" of the {table.sheet} sheet" if table.sheet else ""
                yield (
                    f"The “{header}” column must contain numbers that are 0 or greater, so "
                    f"{and_list(cells)}{sheet} could not be used."
                )


def _quote_unreadable_cells(table: SourceTable, index: int, header: str) -> Iterator[str]:
    for number, row in enumerate(table.rows, table.first):
        if int_at(row, index) is not None:
            continue
        text = text_at(row, index)
        means_none = NOTHING.fullmatch(text) and not UNKNOWN.fullmatch(text)  # "-", but not "?"
        if text not in ("", header) and not means_none:
            yield f"“{text}” in row {number}"
