"""Describes the sheets and cells of the build workbook, for both writing and importing it."""

from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import NamedTuple

from planner.engine.core.paths import Position
from planner.engine.core.text.formatting import plain_text
from planner.engine.importers.columns import LONGEST


class Cell(NamedTuple):
    """A cell in the build workbook, the Excel file that engineers fill in on site.

    ``place`` is the path of the plan field that an import sets from this cell. ``proposed`` is true
    if the cell's value is only a suggestion that is not in the plan. ``earlier`` is the value that
    earlier Clusterwright versions suggested. ``noted`` marks a cell that users may fill in but that
    is not imported, because the plan has no field for it.
    """

    value: str | float | None = None
    place: Position | None = None
    proposed: bool = False
    noted: bool = False
    earlier: str = ""


def cells_to_fill(part: object, place: Position, *names: str) -> tuple[Cell, ...]:
    """Return an editable workbook cell for each of the fields ``names`` of ``part``.

    ``part`` is an object in the plan, such as a node, and ``place`` is its path in the plan.
    """
    return tuple(Cell(getattr(part, name), (*place, name)) for name in names)


class RowKey(NamedTuple):
    """The texts in a row's key columns, and which of the rows with these texts it is."""

    names: tuple[str, ...]
    occurrence: int = 1


@dataclass(frozen=True, slots=True, kw_only=True)
class SheetLayout:
    """The definition of one sheet in the build workbook, with its headers and rows.

    ``keys`` is how many leading columns identify a row. ``lists`` maps a column header to the
    values allowed in that column.

    Two fields help to import workbooks from earlier Clusterwright versions. ``unlisted`` holds the
    rows that only those workbooks have, and ``reworded`` names the columns whose text was worded
    differently in them.
    """

    name: str
    headers: tuple[str, ...]
    keys: int = 1
    rows: tuple[tuple[Cell, ...], ...]
    lists: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    unlisted: tuple[tuple[Cell, ...], ...] = ()
    reworded: frozenset[str] = frozenset()

    def by_key(self) -> dict[RowKey, tuple[Cell, ...]]:
        """Return the rows keyed by (values of the identifying columns, occurrence number).

        The number distinguishes rows with the same values, such as a NIC and an HBA that have the
        same name.
        """
        occurrences: Counter[tuple[str, ...]] = Counter()
        rows = (*self.rows, *self.unlisted)
        keys = (tuple(comparable_text(cell.value) for cell in row[: self.keys]) for row in rows)
        return {next_row_key(key, occurrences): row for key, row in zip(keys, rows, strict=True)}


def next_row_key(names: tuple[str, ...], occurrences: Counter[tuple[str, ...]]) -> RowKey:
    occurrences[names] += 1
    return RowKey(names, occurrences[names])


def comparable_text(value: str | float | None) -> str:
    """Normalize a cell value for comparison, since users and programs change spacing and case."""
    return " ".join(plain_text(value)[:LONGEST].split()).casefold()
