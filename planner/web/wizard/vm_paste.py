"""Reads spreadsheet rows that were pasted into one cell of the wizard's VM table."""

import re
from collections.abc import Mapping
from dataclasses import replace

from planner.core.quantities import Quantity
from planner.web.grid.lists import VMS
from planner.web.grid.pasted_rows import PastedRows, read_pasted

# The grid's key for each of the table's columns, and the reverse.
KEYS = {column: column for column in ("name", "count", "vcpus", "memory_gib")} | {
    "disk_gib": "disks.size_gib"
}
COLUMNS = {key: column for column, key in KEYS.items()}
SPEC = replace(VMS, columns=tuple(column for column in VMS.columns if column.key in COLUMNS))
ROW_END = re.compile(r"([0-9][0-9.,]*(?: ?[MGT]i?B)?+|\D+?\)) (.+)", re.IGNORECASE)


def has_several_cells(text: str) -> bool:
    return bool(re.search(r"[\t\n]", text.strip()))


def read_rows(text: str, start: str, quantities: Mapping[str, Quantity]) -> PastedRows:
    """Return the texts by column, as the grids read them. Without headers, they begin at ``start``.

    The message of a ``ValueError`` completes the sentence "The pasted text …".
    """
    if "\n" not in text:
        text = _with_line_breaks(text, width=len(KEYS) - list(KEYS).index(start))
    fields = {"name": str, **{KEYS[column]: quantity for column, quantity in quantities.items()}}
    pasted = read_pasted(text, SPEC, fields.get, KEYS[start])
    single = {"count": "1"} if pasted.has_headers and pasted.named else {}
    rows = [
        single | {COLUMNS[key]: row[key] for key in COLUMNS if key in row} for row in pasted.rows
    ]
    return replace(pasted, rows=rows)


def _with_line_breaks(text: str, width: int) -> str:
    """Restore the line breaks that a browser without JavaScript has replaced with spaces."""
    cells = text.split("\t")
    for index in range(width - 1, len(cells) - 1, max(1, width - 1)):
        if not (end := ROW_END.fullmatch(cells[index])):
            raise ValueError("does not match the table's columns. Paste rows with the same columns")
        cells[index] = f"{end[1]}\n{end[2]}"
    return "\t".join(cells)
