"""Draws sites, switches, arrays, the storage pool, and the parts outside the cluster."""

from collections.abc import Sequence
from dataclasses import dataclass
from itertools import accumulate

from planner.engine.diagrams.cluster.labels import LABEL, NAME, NOTE, SPEC, Block, fit
from planner.engine.diagrams.cluster.model import Part, Store
from planner.engine.diagrams.cluster.shapes import Group, Rect, Shape, spread
from planner.engine.diagrams.cluster.symbols import TOUCH_TARGET, light, mark, port_shape
from planner.engine.diagrams.text import SEPARATOR, Face

PADDING, GAP = 10, 6
VOLUME_PADDING = 6
FULL_SWITCH_WIDTH = 104  # a smaller switch has no status light


def _style(name: str, part: Part) -> str:
    if part.state:
        return f"{name} is-{part.state}"
    return f"{name} is-new" if part.is_new and name == "d-chassis" else name


def _group(part: Part, shapes: Sequence[Shape]) -> Group:
    return Group(shapes, part=part.id, component=part.component)


def site_header_height(site: Part, width: float) -> float:
    return max(TOUCH_TARGET + 2, fit(site.title, LABEL, width - 44).height + 12)


def site_shapes(site: Part, frame: Rect) -> list[Shape]:
    """Return the frame around a site, and its name, which is the part that can be selected."""
    title = fit(site.title, LABEL, frame.width - 44)
    header = site_header_height(site, frame.width)
    name: list[Shape] = [
        Rect(frame.x + 4, frame.y + 2, title.width + 16, header - 2, "d-target", 6),
        *title.at(frame.x + 12, frame.y + header / 2 + 1),
    ]
    failed = mark(frame.right - 15, frame.y + 15, site.state)
    return [frame.styled(_style("d-site", site), 10), _group(site, name), *failed]


def switch_shapes(
    switches: Sequence[tuple[Part, Rect]], min_height: float
) -> tuple[list[Shape], float]:
    """Return a row of switches with names of one size, and the height that they all get."""
    face = _smallest_name_face(switches)
    labels = []
    for part, box in switches:
        text_width = _switch_text_width(box)
        labels.append(fit(part.title, face, text_width) + fit(part.note, SPEC, text_width))
    height = max(min_height, *(label.height + 12 for label in labels))
    shapes: list[Shape] = []
    for (part, box), label in zip(switches, labels, strict=True):
        shapes.append(_switch_shape(part, Rect(box.x, box.y, box.width, height), label))
    return shapes, height


def _smallest_name_face(switches: Sequence[tuple[Part, Rect]]) -> Face:
    faces = []
    for part, box in switches:
        name = fit(part.title, NAME, _switch_text_width(box))
        faces += [face for _, face in name.lines]
    return min(faces, key=lambda face: face.size, default=NAME)


def _switch_text_width(box: Rect) -> float:
    return box.width - (36 if box.width >= FULL_SWITCH_WIDTH else 8)


def _switch_shape(part: Part, box: Rect, label: Block) -> Group:
    middle = box.y + box.height / 2
    chassis = box.styled(_style("d-chassis", part), 5)
    if box.width < FULL_SWITCH_WIDTH:
        return _group(part, [chassis, *label.at(box.center, middle, "middle")])
    status = mark(box.right - 13, middle, part.state) or [light(box.right - 12, middle)]
    return _group(part, [chassis, *label.at(box.x + 11, middle), *status])


def _label(part: Part, text_width: float) -> Block:
    return fit(part.title, LABEL, text_width) + fit(part.note, NOTE, text_width)


def pill_label(part: Part, width: float) -> Block:
    return _label(part, width - 18)


def pill_height(part: Part, width: float) -> float:
    return pill_label(part, width).height + 16


def pill_shape(part: Part, box: Rect) -> Group:
    """Return a rounded box for something outside the cluster, such as the client's network."""
    label = pill_label(part, box.width).at(box.center, box.y + box.height / 2, "middle")
    outline = box.styled(
        _style("d-outside", part), min(23, box.height / 2) if box.height < 50 else 14
    )
    return _group(part, [outline, *label, *mark(box.right - 10, box.y + 1, part.state)])


@dataclass(frozen=True, slots=True)
class _Row:
    """Labeled boxes, side by side in an array or the pool."""

    cells: Sequence[tuple[Part | None, Block]]
    widths: Sequence[float]
    height: float

    def boxes(self, store: Rect, y: float) -> list[Rect]:
        starts = accumulate((width + GAP for width in self.widths), initial=store.x + PADDING)
        return [
            Rect(x, y, width, self.height) for x, width in zip(starts, self.widths, strict=False)
        ]

    @property
    def height_with_gap(self) -> float:
        return self.height + GAP if self.height else 0


def _cell_width(width: float, count: int) -> float:
    return (width - 2 * PADDING + GAP) / max(1, count) - GAP


def _row(cells: Sequence[tuple[Part | None, Block]], widths: Sequence[float]) -> _Row:
    heights = [max(TOUCH_TARGET - 1, block.height + 8) for part, block in cells if part]
    return _Row(cells, widths, max(heights, default=0))


def _controller_row(store: Store, width: float) -> _Row:
    text_width = _cell_width(width, len(store.controllers))

    def label(part: Part | None) -> Block:
        if part is None:
            return Block()
        title = f"{part.title} failed" if part.state else part.title
        return fit(SEPARATOR.join(filter(None, (title, part.note))), SPEC, text_width - 6)

    cells = [(controller.part, label(controller.part)) for controller in store.controllers]
    return _row(cells, [text_width] * len(cells))


def _volume_row(store: Store, width: float) -> _Row:
    """Return each volume by name if there is room for that, or else their summary."""
    for parts in (store.volumes, store.summary):
        if row := _row_if_it_fits(parts, width):
            return row
    # As a last resort, the summary wraps onto as many lines as it needs.
    cell_width = _cell_width(width, len(store.summary))
    cells = [(part, _label(part, cell_width - VOLUME_PADDING)) for part in store.summary]
    return _row(cells, [cell_width] * len(cells))


def _row_if_it_fits(parts: Sequence[Part], width: float) -> _Row | None:
    """Return a row with up to three lines in each box. Boxes are equally wide if possible."""
    labels = [_label(part, 110) for part in parts]
    min_widths = [label.width + VOLUME_PADDING for label in labels]
    equal_width = _cell_width(width, len(parts))
    spare_per_box = equal_width - sum(min_widths) / max(1, len(parts))
    if spare_per_box < 0 or any(len(label.lines) > 3 for label in labels):
        return None
    if all(min_width <= equal_width for min_width in min_widths):
        widths = [equal_width] * len(parts)
    else:
        widths = [min_width + spare_per_box for min_width in min_widths]
    return _row(list(zip(parts, labels, strict=True)), widths)


class StoreShape:
    """An array or the pool of a given width: controllers, then volumes, then its name."""

    def __init__(self, store: Store, width: float) -> None:
        self.store = store
        self.width = width
        self.controllers = _controller_row(store, width)
        self.volumes = _volume_row(store, width)

        name_face, note_face = (NAME, SPEC) if store.kind == "array" else (LABEL, NOTE)
        text_width = width - 2 * PADDING - 2
        name = fit(store.part.title, name_face, text_width)
        facts = ("New", *store.facts) if store.part.is_new else store.facts
        note = fit(SEPARATOR.join(facts), note_face, text_width)
        if name.width + note.width + 8 <= text_width:
            self.left_text, self.right_text = name, note
        else:  # the note goes below the name
            self.left_text, self.right_text = name + note, Block()

        self.name_height = max(self.left_text.height, self.right_text.height) + 11
        rows_height = self.controllers.height_with_gap + self.volumes.height_with_gap
        self.height = PADDING - 4 + rows_height + self.name_height

    def shapes(self, x: float, y: float) -> list[Shape]:
        store = self.store
        box = Rect(x, y, self.width, self.height)
        style = {"array": "d-chassis", "pool": "d-pool", "missing": "d-missing"}[store.kind]
        middle = box.bottom - self.name_height / 2 - 2
        body = [
            box.styled(_style(style, store.part), 6),
            *self.left_text.at(x + PADDING + 1, middle),
            *self.right_text.at(box.right - PADDING - 1, middle, "end"),
            *(mark(box.right - 5, y, store.part.state) or mark(box.right - 5, y, store.mark)),
        ]
        ports = self.port_places(x)
        return [
            _group(store.part, body),
            *self._cells(self.controllers, box, y + PADDING, "d-bay"),
            *self._cells(
                self.volumes, box, y + PADDING + self.controllers.height_with_gap, "d-volume"
            ),
            *(port_shape(port, ports[port.id], y - 1, self._port_pitch) for port in store.ports),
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
    def _port_pitch(self) -> float:
        max_ports = max((len(controller.ports) for controller in self.store.controllers), default=1)
        return min(30, _cell_width(self.width, len(self.store.controllers)) / max_ports)

    def port_places(self, x: float) -> dict[str, float]:
        """Return the horizontal position of each port by ID, if the array starts at ``x``."""
        boxes = self.controllers.boxes(Rect(x, 0, self.width, 0), 0)
        x_by_port = {}
        for controller, box in zip(self.store.controllers, boxes, strict=True):
            positions = spread(box.center, len(controller.ports), self._port_pitch)
            for port, port_x in zip(controller.ports, positions, strict=True):
                x_by_port[port.id] = port_x
        return x_by_port


def min_store_width(store: Store) -> float:
    per_controller = max([64, *(9 * len(controller.ports) for controller in store.controllers)])
    cells = max(len(store.controllers) * (per_controller + GAP), len(store.summary) * 64)
    return max(150, cells + 2 * PADDING - GAP)
