"""Finds the header row and the data rows in a manually maintained spreadsheet list."""

from collections.abc import Callable, Iterator, Sequence
from typing import NamedTuple

from planner.importers.left_out import hidden_rows_note, reason_left_out
from planner.importers.text_tables import unescape_formula
from planner.importers.vms.workbook import Sheet

LAST_HEAD = 10  # the header row must be within this many rows of the top


class LeftOut(NamedTuple):
    """A skipped spreadsheet row, with its number, its first non-empty cell and the reason."""

    number: int
    text: str
    why: str


class ListRows:
    """A spreadsheet list split into a header row and data rows.

    The header row is the one with the most recognized column names, so it may be below a title.
    Iterating over ``entries`` collects the skipped rows in ``left_out``.
    """

    def __init__(self, sheet: Sheet, count_known: Callable[[Sequence[str]], int]) -> None:
        self.sheet = sheet
        texts = [[unescape_formula(str(cell).strip()) for cell in row] for row in sheet.rows]
        known = [count_known(row) for row in texts[:LAST_HEAD]] or [0]
        above = known.index(max(known))
        self.headers: Sequence[str] = texts[above] if texts else []
        self.rows = texts[above + 1 :]
        self.first = sheet.first + above + 1
        self.left_out: list[LeftOut] = []

    def entries(self, name_index: int | None) -> Iterator[tuple[int, Sequence[str]]]:
        """Yield the row number and cells of each data row, skipping totals and the like.

        ``name_index`` is the index of the name column.
        """
        for number, row in enumerate(self.rows, self.first):
            if not any(row):
                continue
            if reason := reason_left_out(row, self.headers, name_index):
                self.left_out.append(LeftOut(number, next(filter(None, row)), reason))
            else:
                yield number, row

    def cells(self, index: int | None) -> list[str]:
        return [] if index is None else [row[index] for row in self.rows if index < len(row)]

    @property
    def hidden_note(self) -> str:
        """Return a note about rows that a filter hides, or "" if there are none."""
        last = self.first + len(self.rows)
        hidden = sum(self.first <= number < last for number in self.sheet.hidden)
        return hidden_rows_note(self.sheet.name, hidden) if hidden else ""
