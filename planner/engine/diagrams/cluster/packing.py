"""Packs tiles into a grid of rows so that each tile is one rectangle."""

from collections.abc import Sequence
from typing import NamedTuple

ROUNDING = 1e-6

Tiles = dict[int, float]  # the size of each tile, by its index in the input


class PackedRect(NamedTuple):
    """A rectangle from ``row`` upward. ``start`` and ``length`` are fractions of a row."""

    row: int
    start: float
    length: float
    rows: int = 1


def pack(sizes: Sequence[float], rows: int, least_column: float) -> list[PackedRect]:
    """Return a place for each size. Sizes are measured in rows, and add up to ``rows`` at most.

    Tiles fill the rows from the bottom. If a row overflows, the largest tile becomes a column of
    full height on the left, and the others are tried again beside it. If that column would be
    narrower than ``least_column``, all rows are scaled to their average length instead.
    """
    places: dict[int, PackedRect] = {}
    unplaced = dict(enumerate(sizes))
    rows_start = 0.0  # the right edge of the columns
    while unplaced:
        row_length = 1 - rows_start
        tiles_by_row = _fill_rows(unplaced, rows, row_length)
        lengths = [sum(tiles.values()) for tiles in tiles_by_row]
        if max(lengths) <= row_length + ROUNDING:
            places |= _place_rows(tiles_by_row, rows_start, scales=[1] * rows)
            break

        largest = max(unplaced, key=lambda index: unplaced[index])
        column_width = unplaced[largest] / rows
        can_scale_rows = all(tiles_by_row) and unplaced[largest] <= row_length
        if column_width < least_column and can_scale_rows:
            average_length = sum(lengths) / rows
            scales = [average_length / length for length in lengths]
            places |= _place_rows(tiles_by_row, rows_start, scales)
            break

        places[largest] = PackedRect(0, rows_start, column_width, rows)
        rows_start += column_width
        del unplaced[largest]
    return [places[index] for index in range(len(sizes))]


def _fill_rows(tiles: Tiles, rows: int, row_length: float) -> list[Tiles]:
    """Put each tile in the first row that has room for it, or else in the emptiest row."""
    tiles_by_row: list[Tiles] = [{} for _ in range(rows)]
    lengths = [0.0] * rows
    for index, size in tiles.items():
        rows_with_room = (
            row for row in range(rows) if lengths[row] + size <= row_length + ROUNDING
        )
        emptiest_row = lengths.index(min(lengths))
        row = next(rows_with_room, emptiest_row)
        tiles_by_row[row][index] = size
        lengths[row] += size
    return tiles_by_row


def _place_rows(
    tiles_by_row: list[Tiles], rows_start: float, scales: Sequence[float]
) -> dict[int, PackedRect]:
    """Line up the tiles of each row, with their lengths multiplied by the row's scale."""
    places = {}
    for row, tiles in enumerate(tiles_by_row):
        start = rows_start
        for index, size in tiles.items():
            length = size * scales[row]
            places[index] = PackedRect(row, start, length)
            start += length
    return places
