"""Lays out the chart that shows each VM of the current environment as a small square.

A column of squares is a single thick line, which the style sheet draws with square dashes.
"""

import math
from collections.abc import Iterator
from dataclasses import dataclass

PITCH = 14  # distance from one square to the next
SIDE = 11
ASPECT_RATIO = 1.5  # width-to-height ratio of the chart
MIN_COLUMNS = 24  # keeps the squares small when there are only a few


@dataclass(frozen=True, slots=True)
class Squares:
    """An SVG chart that shows counts as small squares, with one SVG path for each category."""

    width: int
    height: int
    lines: tuple[tuple[str, str], ...]


def squares(count_by_category: dict[str, int]) -> Squares:
    """Lay out an SVG chart of small squares, filling it column by column."""
    total = sum(count_by_category.values())
    max_columns = max(MIN_COLUMNS, math.ceil(math.sqrt(total * ASPECT_RATIO)))
    rows = max(1, math.ceil(total / max_columns))
    columns = max(MIN_COLUMNS, math.ceil(total / rows))
    lines = []
    first = 0
    for category, count in count_by_category.items():
        if count:
            svg_path = "".join(_column_segments(first, first + count, rows))
            lines.append((category, svg_path))
            first += count
    gap = PITCH - SIDE
    return Squares(width=columns * PITCH - gap, height=rows * PITCH - gap, lines=tuple(lines))


def _column_segments(first: int, end: int, rows: int) -> Iterator[str]:
    """Yield a vertical SVG path segment for each chart column that a run of squares occupies.

    Squares are numbered column by column, with ``rows`` squares per column. The run starts at
    number ``first`` and stops before ``end``.
    """
    while first < end:
        column, row = divmod(first, rows)
        number = min(rows - row, end - first)
        yield f"M{column * PITCH + SIDE / 2:g} {row * PITCH}v{number * PITCH}"
        first += number
