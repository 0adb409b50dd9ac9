"""Draws switches, arrays, the storage pool, and the parts outside the cluster."""

from collections.abc import Sequence
from dataclasses import dataclass

from planner.diagrams.cluster.labels import LABEL, NAME, NOTE, SPEC, Block, fit
from planner.diagrams.cluster.model import Part, Store
from planner.diagrams.cluster.shapes import Group, Rect, Shape, spread
from planner.diagrams.cluster.symbols import TARGET, light, mark, port_shape

PADDING, GAP = 10, 6
MIN_VOLUME_WIDTH = 54
ROOMY_SWITCH = 104  # a smaller switch has no status light


def _style(name: str, part: Part) -> str:
    return f"{name} is-{part.state}" if part.state else name


def _group(part: Part, shapes: Sequence[Shape]) -> Group:
    return Group(shapes, part=part.id, component=part.component)


def switch_label(part: Part, width: float) -> Block:
    room = width - (34 if width >= ROOMY_SWITCH else 8)
    return fit(part.title, NAME, room) + fit(part.note, SPEC, room)


def switch_shape(part: Part, box: Rect) -> Group:
    middle, label = box.y + box.height / 2, switch_label(part, box.width)
    shapes: list[Shape] = [box.styled(_style("d-chassis", part), 5)]
    if box.width < ROOMY_SWITCH:
        return _group(part, [*shapes, *label.at(box.center, middle, "middle")])
    status = mark(box.right - 13, middle, part.state) or [light(box.right - 12, middle)]
    return _group(part, [*shapes, *label.at(box.x + 11, middle), *status])


def pill_label(part: Part, width: float) -> Block:
    return fit(part.title, LABEL, width - 18) + fit(part.note, NOTE, width - 18)


def pill_height(part: Part, width: float) -> float:
    return max(46, pill_label(part, width).height + 16)


def pill_shape(part: Part, box: Rect) -> Group:
    """Return a rounded box for something outside the cluster, such as the client's network."""
    label = pill_label(part, box.width).at(box.center, box.y + box.height / 2, "middle")
    outline = box.styled(_style("d-outside", part), 23 if box.height < 50 else 14)
    return _group(part, [outline, *label, *mark(box.right - 6, box.y + 4, part.state)])


@dataclass(frozen=True, slots=True)
class _Row:
    """Labeled boxes of equal width, side by side in an array or the pool."""

    cells: Sequence[tuple[Part | None, Block]]
    cell_width: float
    height: float

    def boxes(self, store: Rect, y: float) -> list[Rect]:
        step = self.cell_width + GAP
        return [
            Rect(store.x + PADDING + index * step, y, self.cell_width, self.height)
            for index in range(len(self.cells))
        ]

    @property
    def advance(self) -> float:
        return self.height + GAP if self.height else 0


def _cell_width(width: float, count: int) -> float:
    return (width - 2 * PADDING + GAP) / max(1, count) - GAP


def _row(cells: Sequence[tuple[Part | None, Block]], cell_width: float) -> _Row:
    heights = [max(TARGET - 1, block.height + 8) for part, block in cells if part]
    return _Row(cells, cell_width, max(heights, default=0))


def _controller_row(store: Store, width: float) -> _Row:
    room = _cell_width(width, len(store.controllers))

    def label(part: Part | None) -> Block:
        if part is None:
            return Block()
        return fit(f"{part.title} failed" if part.state else part.title, SPEC, room - 6)

    return _row([(each.part, label(each.part)) for each in store.controllers], room)


def _volume_row(store: Store, width: float) -> _Row:
    """Return each volume by name if there is room for that, or else their summary."""

    def row(parts: Sequence[Part]) -> _Row:
        room = _cell_width(width, len(parts))
        blocks = [fit(p.title, LABEL, room - 6) + fit(p.note, NOTE, room - 6) for p in parts]
        return _row(list(zip(parts, blocks, strict=True)), room)

    if _cell_width(width, len(store.volumes)) >= MIN_VOLUME_WIDTH:
        by_name = row(store.volumes)
        if all(len(block.lines) <= 2 for _, block in by_name.cells):
            return by_name
    return row(store.summary)


class StoreShape:
    """An array or the pool of a given width: controllers, then volumes, then its name."""

    def __init__(self, store: Store, width: float) -> None:
        self.store, self.width = store, width
        self.controllers = _controller_row(store, width)
        self.volumes = _volume_row(store, width)
        name, note = (NAME, SPEC) if store.kind == "array" else (LABEL, NOTE)
        room = width - 2 * PADDING - 2
        self.left, self.right = fit(store.part.title, name, room), fit(store.part.note, note, room)
        if self.left.width + self.right.width + 8 > room:
            self.left, self.right = self.left + self.right, Block()
        self.name_height = self.left.height + 11
        self.height = PADDING - 4 + self.controllers.advance + self.volumes.advance
        self.height += self.name_height

    def shapes(self, x: float, y: float) -> list[Shape]:
        store, box = self.store, Rect(x, y, self.width, self.height)
        style = {"array": "d-chassis", "pool": "d-pool", "missing": "d-missing"}[store.kind]
        middle = box.bottom - self.name_height / 2 - 2
        body = [
            box.styled(_style(style, store.part), 6),
            *self.left.at(x + PADDING + 1, middle),
            *self.right.at(box.right - PADDING - 1, middle, "end"),
            *(mark(box.right - 2, y, store.part.state) or mark(box.right - 2, y, store.mark)),
        ]
        ports = self.port_places(x)
        return [
            _group(store.part, body),
            *self._cells(self.controllers, box, y + PADDING, "d-bay"),
            *self._cells(self.volumes, box, y + PADDING + self.controllers.advance, "d-volume"),
            *(port_shape(port, ports[port.id], y - 1, self._pitch) for port in store.ports),
        ]

    @staticmethod
    def _cells(row: _Row, store: Rect, y: float, style: str) -> list[Shape]:
        shapes: list[Shape] = []
        for (part, block), box in zip(row.cells, row.boxes(store, y), strict=True):
            if part:
                label = block.at(box.center, y + box.height / 2, "middle")
                shapes.append(_group(part, [box.styled(_style(style, part), 4), *label]))
        return shapes

    @property
    def _pitch(self) -> float:
        most = max((len(each.ports) for each in self.store.controllers), default=1)
        return min(30, self.controllers.cell_width / most)

    def port_places(self, x: float) -> dict[str, float]:
        """Return the horizontal position of each port by ID, if the array starts at ``x``."""
        boxes = self.controllers.boxes(Rect(x, 0, self.width, 0), 0)
        return {
            port.id: place
            for controller, box in zip(self.store.controllers, boxes, strict=True)
            for port, place in zip(
                controller.ports,
                spread(box.center, len(controller.ports), self._pitch),
                strict=True,
            )
        }


def min_store_width(store: Store) -> float:
    per_controller = max([64, *(9 * len(each.ports) for each in store.controllers)])
    cells = max(len(store.controllers) * (per_controller + GAP), len(store.summary) * 64)
    return max(150, cells + 2 * PADDING - GAP)
