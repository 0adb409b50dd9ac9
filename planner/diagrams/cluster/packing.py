"""Packs tiles into a grid of rows so that each tile is one rectangle."""

from collections.abc import Mapping, Sequence
from typing import NamedTuple

ROUNDING = 1e-6


class PackedRect(NamedTuple):
    """A rectangle from ``row`` upward. ``start`` and ``length`` are fractions of a row."""

    row: int
    start: float
    length: float
    rows: int = 1


def pack(sizes: Sequence[float], rows: int, least_column: float) -> list[PackedRect]:
    """Return a place for each size. Sizes are measured in rows, and add up to ``rows`` at most.

    Tiles fill the rows from the bottom. Until they all fit, the largest one becomes a column of
    full height on the left. To avoid columns narrower than ``least_column``, the rows of an almost
    full grid are evened out instead, which keeps the total area exact.
    """
    places: dict[int, PackedRect] = {}
    unplaced, rows_start = dict(enumerate(sizes)), 0.0
    while unplaced:
        tiles_by_row = _fill_rows(unplaced, rows, 1 - rows_start)
        lengths = [sum(unplaced[index] for index in row) for row in tiles_by_row]
        fits = max(lengths) <= 1 - rows_start + ROUNDING
        largest = max(unplaced, key=lambda index: unplaced[index])
        column = unplaced[largest] / rows
        if fits or (
            column < least_column and all(tiles_by_row) and unplaced[largest] <= 1 - rows_start
        ):
            for row, indexes in enumerate(tiles_by_row):
                start, scale = rows_start, 1 if fits else sum(lengths) / rows / lengths[row]
                for index in indexes:
                    places[index] = PackedRect(row, start, unplaced[index] * scale)
                    start += places[index].length
            break
        places[largest] = PackedRect(0, rows_start, column, rows)
        rows_start += column
        del unplaced[largest]
    return [places[index] for index in range(len(sizes))]


def _fill_rows(sizes: Mapping[int, float], rows: int, row_length: float) -> list[list[int]]:
    """Put each tile in the first row that has room for it, or else in the emptiest row."""
    tiles_by_row: list[list[int]] = [[] for _ in range(rows)]
    lengths = [0.0] * rows
    for index, size in sizes.items():
        fitting = (row for row in range(rows) if lengths[row] + size <= row_length + ROUNDING)
        row = next(fitting, lengths.index(min(lengths)))
        tiles_by_row[row].append(index)
        lengths[row] += size
    return tiles_by_row
