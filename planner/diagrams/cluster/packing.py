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
    rest, left = dict(enumerate(sizes)), 0.0
    while rest:
        filled = _fill_rows(rest, rows, 1 - left)
        lengths = [sum(rest[index] for index in row) for row in filled]
        fits = max(lengths) <= 1 - left + ROUNDING
        largest = max(rest, key=lambda index: rest[index])
        column = rest[largest] / rows
        if fits or (column < least_column and all(filled) and rest[largest] <= 1 - left):
            for row, indexes in enumerate(filled):
                start, scale = left, 1 if fits else sum(lengths) / rows / lengths[row]
                for index in indexes:
                    places[index] = PackedRect(row, start, rest[index] * scale)
                    start += places[index].length
            break
        places[largest] = PackedRect(0, left, column, rows)
        left += column
        del rest[largest]
    return [places[index] for index in range(len(sizes))]


def _fill_rows(sizes: Mapping[int, float], rows: int, room: float) -> list[list[int]]:
    """Put each tile in the first row that has room for it, or else in the emptiest row."""
    filled: list[list[int]] = [[] for _ in range(rows)]
    used = [0.0] * rows
    for index, size in sizes.items():
        fitting = (row for row in range(rows) if used[row] + size <= room + ROUNDING)
        row = next(fitting, used.index(min(used)))
        filled[row].append(index)
        used[row] += size
    return filled
