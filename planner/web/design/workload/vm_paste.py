"""Reads spreadsheet rows that were pasted into one cell of the wizard's VM table."""

import re
from collections.abc import Mapping
from dataclasses import replace

from planner.engine.core.text.quantities import Quantity
from planner.web.parts.grid.lists import VMS
from planner.web.parts.grid.pasted_rows import PastedRows, read_pasted

# The grid's key for each of the table's columns.
GRID_KEYS = {
    "name": "name",
    "count": "count",
    "vcpus": "vcpus",
    "memory_gib": "memory_gib",
    "disk_gib": "disks.size_gib",
}

SPEC = replace(
    VMS, columns=tuple(column for column in VMS.columns if column.key in GRID_KEYS.values())
)
# A row's last cell, such as "80 GB" or "Disk (GiB)", then a space and the next row's first cell.
ROW_END = re.compile(r"([0-9][0-9.,]*(?: ?[MGT]i?B)?+|\D+?\)) (.+)", re.IGNORECASE)


def has_several_cells(text: str) -> bool:
    return bool(re.search(r"[\t\n]", text.strip()))


def read_rows(text: str, start: str, quantities: Mapping[str, Quantity]) -> PastedRows:
    """Return each row's texts by column. Without headers, the rows begin in the column ``start``.

    The message of a ``ValueError`` completes the sentence "The pasted text …".
    """
    if "\n" not in text:
        column_count = len(GRID_KEYS) - list(GRID_KEYS).index(start)
        text = _with_line_breaks(text, column_count)
    fields = {
        "name": str,
        **{GRID_KEYS[column]: quantity for column, quantity in quantities.items()},
    }
    pasted = read_pasted(text, SPEC, fields.get, GRID_KEYS[start])
    lists_single_vms = pasted.has_headers and pasted.named
    rows = []
    for grid_row in pasted.rows:
        row = {column: grid_row[key] for column, key in GRID_KEYS.items() if key in grid_row}
        if lists_single_vms:
            row.setdefault("count", "1")
        rows.append(row)
    return replace(pasted, rows=rows)


def _with_line_breaks(text: str, column_count: int) -> str:
    """Restore the line breaks that a browser without JavaScript has replaced with spaces.

    The last cell of each row has then run together with the first cell of the next. With "|" for a
    tab, two rows of three columns arrive as "2|8|100 4|16|200".
    """
    cells = text.split("\t")
    tabs_per_row = column_count - 1
    joined_cell_indexes = range(tabs_per_row, len(cells) - 1, max(1, tabs_per_row))
    for index in joined_cell_indexes:
        match = ROW_END.fullmatch(cells[index])
        if not match:
            raise ValueError("does not match the table's columns. Paste rows with the same columns")
        last_cell, first_cell = match.groups()
        cells[index] = f"{last_cell}\n{first_cell}"
    return "\t".join(cells)
