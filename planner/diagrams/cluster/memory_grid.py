"""Draws a node's usable memory as a grid, with a tile for each VM that is as wide as its memory."""

import math
from collections.abc import Iterator, Sequence
from typing import NamedTuple, get_args

from planner.core.grouping import by_key
from planner.diagrams.cluster.model import Server, Vm, VmState
from planner.diagrams.cluster.shapes import Group, Path, Rect, Shape, short

GAPS = {4: 3.0, 6: 2.0, 8: 1.5}  # between the tiles, by the number of rows
COMFORTABLE_TILE = 8  # widths include the gap
MIN_TILE = 3.5
MAX_TILES = 150  # on one node
ORDER: tuple[VmState, ...] = get_args(VmState)
ROUNDING = 1e-6


class Piece(NamedTuple):
    """A stretch of one row. ``start`` and ``length`` are fractions of the row."""

    row: int
    start: float
    length: float


def grid_rows(servers: Sequence[Server], width: float) -> int:
    """Return the number of rows that gives the smallest VM on any node a tile of its own."""
    shares = [
        min(vm.memory_gib for vm in server.vms) / _capacity(server)
        for server in servers
        if 0 < len(server.vms) <= MAX_TILES
    ]
    smallest = min(shares, default=1) * width
    return next((rows for rows in GAPS if smallest * rows >= COMFORTABLE_TILE), max(GAPS))


def _capacity(server: Server) -> float:
    """Return the memory that the grid stands for, which includes VMs that were stopped."""
    return max(server.usable_gib, sum(vm.memory_gib for vm in server.vms), ROUNDING)


def memory_grid(server: Server, area: Rect, rows: int) -> list[Shape]:
    """Return the tiles and the free cells, filling the rows from the bottom.

    VMs that are too small or too many for tiles of their own share one block.
    """
    gap = GAPS[rows]
    width, step = area.width + gap, (area.height + gap) / rows
    per_row = _capacity(server) / rows
    used = [0.0] * rows

    def rect(piece: Piece) -> Rect:
        x, y = area.x + piece.start * width, area.y + (rows - 1 - piece.row) * step
        return Rect(x, y, max(2, piece.length * width - gap), step - gap, radius=min(gap, 2.5))

    shapes: list[Shape] = []
    least = MIN_TILE / width * per_row if len(server.vms) <= MAX_TILES else math.inf
    by_state = by_key((vm.state, vm) for vm in server.vms)
    for state in sorted(by_state, key=ORDER.index):
        tiles = [
            ([rect(piece) for piece in _take(used, memory / per_row)], style)
            for memory, style in _tiles(by_state[state], least)
        ]
        own = [each[0] if len(each) == 1 and not s else Group(each, s) for each, s in tiles]
        shapes.append(Group(own, f"d-vm is-{state}"))
        if state == "down":
            crosses = "".join(_cross(piece) for pieces, _ in tiles for piece in pieces)
            shapes.append(Path(crosses, "d-cross"))
    cells = [rect(piece) for piece in _free_cells(used, round(width / step))]
    free = "".join(_inset_outline(cell) for cell in cells if cell.width > 3)
    return [Path(free, "d-cell"), *shapes] if free else shapes


def _tiles(vms: Sequence[Vm], least: float) -> Iterator[tuple[float, str]]:
    """Yield the memory and style of each tile, with one block for the VMs below ``least`` GiB."""
    sizes = sorted((vm.memory_gib for vm in vms), reverse=True)
    yield from ((size, "") for size in sizes if size >= least)
    if small := sum(size for size in sizes if size < least):
        yield small, "is-many"


def _take(used: list[float], length: float) -> Iterator[Piece]:
    """Reserve ``length`` rows, in one piece if any row has room for it."""
    whole = next((row for row, taken in enumerate(used) if taken + length <= 1 + ROUNDING), None)
    for row in range(len(used)) if whole is None else [whole]:
        part = min(length, 1 - used[row])
        if part > ROUNDING:
            yield Piece(row, used[row], part)
            used[row] += part
            length -= part


def _free_cells(used: Sequence[float], columns: int) -> Iterator[Piece]:
    for row, taken in enumerate(used):
        for column in range(int(taken * columns), columns):
            start = max(taken, column / columns)
            yield Piece(row, start, (column + 1) / columns - start)


def _inset_outline(cell: Rect) -> str:
    """Return a cell's outline, which a stroke with round joins brings to its full size."""
    width = short(cell.width - 3)
    return (
        f"M{short(cell.x + 1.5)} {short(cell.y + 1.5)}h{width}v{short(cell.height - 3)}h-{width}z"
    )


def _cross(tile: Rect) -> str:
    side = min(tile.width - 2, tile.height - 2, 12) / 2
    if side <= 0:
        return ""
    x, y, size = tile.center - side / 2, tile.y + (tile.height - side) / 2, short(side)
    return f"M{short(x)} {short(y)}l{size} {size}m0-{size}l-{size} {size}"
