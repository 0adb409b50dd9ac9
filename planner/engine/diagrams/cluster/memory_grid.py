"""Draws a node's usable memory as a grid, with one tile for each VM, sized by its memory."""

import math
from collections.abc import Iterator, Sequence
from functools import lru_cache
from typing import NamedTuple, get_args

from planner.engine.core.grouping import by_key
from planner.engine.core.text.formatting import gib, pluralize
from planner.engine.core.text.name_ranges import abbreviate_names, natural_sorted
from planner.engine.diagrams.cluster.model import Server, Vm, VmState
from planner.engine.diagrams.cluster.packing import ROUNDING, PackedRect, pack
from planner.engine.diagrams.cluster.shapes import Group, Path, Rect, Shape, short

GAPS = {4: 3.0, 6: 2.0, 8: 1.5}  # between the tiles, by the number of rows
ROW_COUNTS = sorted(GAPS)
PREFERRED_TILE_WIDTH = 8  # widths include the gap
MIN_TILE_WIDTH = 3.5
MAX_TILES = 150  # on one node
MAX_TOOLTIPS = 40  # on a node with more tiles, those of the same size share a tooltip
MAX_NAMES = 3  # in a shared tooltip
STATE_ORDER: tuple[VmState, ...] = get_args(VmState)


class Tile(NamedTuple):
    """One VM, or the block for the VMs of one state that have no tiles of their own."""

    vms: Sequence[Vm]
    style: str = ""

    @property
    def memory_gib(self) -> float:
        return sum(vm.memory_gib for vm in self.vms)


def grid_rows(servers: Sequence[Server], width: float) -> int:
    """Return the number of rows that gives the smallest VM on any node a tile of its own."""
    shares = [
        min(vm.memory_gib for vm in server.vms) / _capacity(server.vms, server.usable_gib)
        for server in servers
        if 0 < len(server.vms) <= MAX_TILES
    ]
    # With twice the rows, a tile of the same area is twice as wide.
    width_in_one_row = min(shares, default=1) * width
    for rows in ROW_COUNTS:
        if width_in_one_row * rows >= PREFERRED_TILE_WIDTH:
            return rows
    return max(ROW_COUNTS)


def _capacity(vms: Sequence[Vm], usable_gib: float) -> float:
    """Return the memory that the grid stands for, which includes VMs that were stopped."""
    return max(usable_gib, sum(vm.memory_gib for vm in vms), ROUNDING)


@lru_cache(maxsize=32)  # Most of the wizard's live updates move no VM.
def memory_grid(vms: tuple[Vm, ...], usable_gib: float, area: Rect, rows: int) -> Sequence[Shape]:
    """Return the tiles and the free cells, filling the rows from the bottom.

    VMs that are too small or too many for tiles of their own share one block.
    """
    gap = GAPS[rows]
    width = area.width + gap
    row_pitch = (area.height + gap) / rows
    gib_per_row = _capacity(vms, usable_gib) / rows

    def to_pixels(place: PackedRect, style: str = "") -> Rect:
        x = area.x + place.start * width
        y = area.y + (rows - place.rows - place.row) * row_pitch
        tile_width = max(2, place.length * width - gap)
        tile_height = place.rows * row_pitch - gap
        return Rect(x, y, tile_width, tile_height, style, radius=min(gap, 2.5))

    min_tile_gib = MIN_TILE_WIDTH / width * gib_per_row
    if len(vms) > MAX_TILES:
        min_tile_gib = math.inf  # No VM gets a tile of its own.
    tiles = list(_tiles(vms, min_tile_gib))
    sizes_in_rows = [tile.memory_gib / gib_per_row for tile in tiles]
    places = pack(sizes_in_rows, rows, least_column=PREFERRED_TILE_WIDTH / width)
    by_state = by_key(
        (tile.vms[0].state, (tile, to_pixels(place, tile.style)))
        for tile, place in zip(tiles, places, strict=True)
    )
    shapes: list[Shape] = []
    for state, placed_tiles in by_state.items():
        tile_shapes = _with_tooltips(placed_tiles, shared=len(tiles) > MAX_TOOLTIPS)
        shapes.append(Group(list(tile_shapes), f"d-vm is-{state}"))
        if state == "down":
            shapes.append(Path("".join(_cross(box) for _, box in placed_tiles), "d-cross"))
    cells = [to_pixels(place) for place in _free_cells(places, rows, round(width / row_pitch))]
    free = "".join(_inset_outline(cell) for cell in cells if cell.width > 3)
    return [Path(free, "d-cell"), *shapes] if free else shapes


def _tiles(vms: Sequence[Vm], min_tile_gib: float) -> Iterator[Tile]:
    """Yield the tiles by state and size. The smallest VMs of each state share one block."""
    ordered = sorted(vms, key=lambda vm: (STATE_ORDER.index(vm.state), -vm.memory_gib))
    for state_vms in by_key((vm.state, vm) for vm in ordered).values():
        yield from (Tile([vm]) for vm in state_vms if vm.memory_gib >= min_tile_gib)
        block = Tile([vm for vm in state_vms if vm.memory_gib < min_tile_gib], "is-many")
        if block.memory_gib:
            yield block


def _with_tooltips(tiles: Sequence[tuple[Tile, Rect]], *, shared: bool) -> Iterator[Shape]:
    """Yield the tiles' boxes with a tooltip each or, if ``shared``, with one for each size."""
    if shared:
        by_size = by_key(((tile.memory_gib, tile.style), (tile, box)) for tile, box in tiles)
        groups = list(by_size.values())
    else:
        groups = [[placed_tile] for placed_tile in tiles]
    for group in groups:
        title = _tooltip([vm for tile, _ in group for vm in tile.vms])
        boxes = [box for _, box in group]
        yield Group(boxes, title=title) if len(boxes) > 1 else boxes[0]._replace(title=title)


def _tooltip(vms: Sequence[Vm]) -> str:
    if len(vms) == 1:
        return f"{vms[0].name}, {gib(vms[0].memory_gib)}"
    names = abbreviate_names(natural_sorted(vm.name for vm in vms), MAX_NAMES)
    sizes = [vm.memory_gib for vm in vms]
    memory = f"{gib(sizes[0])} each" if len(set(sizes)) == 1 else f"{gib(sum(sizes))} in total"
    return f"{pluralize(len(vms), 'VM')} with {memory}: {names}"


def _free_cells(places: Sequence[PackedRect], rows: int, columns: int) -> Iterator[PackedRect]:
    """Divide the space to the right of each row's tiles into cells. The first may be narrower."""
    for row in range(rows):
        used_share = sum(
            place.length for place in places if place.row <= row < place.row + place.rows
        )
        for column in range(int(used_share * columns), columns):
            start = max(used_share, column / columns)
            yield PackedRect(row, start, (column + 1) / columns - start)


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
    x = tile.center - side / 2
    y = tile.y + (tile.height - side) / 2
    size = short(side)
    return f"M{short(x)} {short(y)}l{size} {size}m0-{size}l-{size} {size}"
