"""Measures and draws one device in a topology diagram, with its ports and nameplate.

A "drop" is the vertical line from a port to its rail. No drop crosses a label. The drop to the
outermost rail is the leftmost and ends deepest in the box, which keeps the space to the right of
every port and every dot free.

A "rail" is the horizontal line of a switch. A dot shows where a drop meets it, and a "mark" is the
text beside that dot, such as an IP address.
"""

import math
from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from planner.engine.core.grouping import by_key
from planner.engine.diagrams.shapes import Box, Dot, Label, Line, ShapeGroup
from planner.engine.diagrams.text import (
    ADDRESS,
    NAME,
    NOTE,
    SMALL,
    Face,
    clean_text,
    truncate_text,
    width_of,
    wrap_text,
)
from planner.engine.diagrams.topology import PortGroup, RailPort, Topology, TopologyBox

GAP = 16  # between boxes
PAD = 10  # from the edge of a box to its first drop
PITCH = 8  # between drops
ROW = 14  # between ports
LINE = 14  # between lines of a plate
EDGE = 7
PORT_SIZE = 5
CARD_OFFSET = 4  # offset of the cards behind a box of several nodes
MAX_LABEL_WIDTH = 130  # for the name of a port, and for the label of its connection
MAX_NAME_WIDTH = 200  # for the name on a plate
MAX_NOTE_WIDTH = 128  # width at which the notes on a plate wrap


@dataclass(frozen=True, slots=True)
class BoxSide:
    """The ports along the top or bottom edge of a node or array controller in the diagram.

    They are ordered by the switch line (rail) that they connect to, farthest from the box first.
    """

    ports: tuple[RailPort, ...]
    is_top: bool

    def offset(self, index: int) -> int:
        """Return the x offset of port ``index`` from the left edge of its node or controller."""
        return PAD + PITCH * index

    @property
    def marks(self) -> tuple[tuple[int, str], ...]:
        """Return a (port index, label) pair for each switch line with labeled connections.

        The label joins the ``mark`` texts of all ports on that line. The index is that of the last
        such port.
        """
        last_index = {port.rail: index for index, port in enumerate(self.ports)}
        by_rail = by_key((port.rail, clean_text(port.mark)) for port in self.ports if port.mark)
        return tuple((last_index[rail], _join_marks(texts)) for rail, texts in by_rail.items())

    def width(self, overhang: int) -> float:
        """Return the width needed for the port names and the connection labels.

        The connection labels may extend ``overhang`` pixels past the group's edge.
        """
        widths = [0.0]
        for index, port in enumerate(self.ports):
            name = min(MAX_LABEL_WIDTH, width_of(clean_text(port.name), SMALL))
            widths.append(self.offset(index) + 7 + name + 5)
        for index, mark in self.marks:
            mark_width = min(MAX_LABEL_WIDTH, width_of(mark, ADDRESS))
            widths.append(self.offset(index) + 5 + mark_width + 6 - overhang)
        return max(widths)


def _join_marks(marks: list[str]) -> str:
    """Return the labels of several cables as one, or their number if that would be too wide."""
    text = ", ".join(marks)
    if len(marks) == 1 or width_of(text, ADDRESS) <= MAX_LABEL_WIDTH:
        return text
    return f"{len(marks)} cables"


@dataclass(frozen=True, slots=True)
class MeasuredBox:
    """A node or array in a topology diagram that is measured but not yet positioned.

    For each group of ports, such as an array controller, ``sides`` holds the (top, bottom) ports
    and ``widths`` holds the width.
    """

    device: TopologyBox
    sides: tuple[tuple[BoxSide, BoxSide], ...]
    widths: tuple[int, ...]

    @property
    def width(self) -> int:
        return sum(self.widths)

    @property
    def top_rows(self) -> int:
        """Return the number of rows that the ports above the nameplate need."""
        return max((len(top.ports) for top, _ in self.sides), default=0)

    @property
    def bottom_rows(self) -> int:
        return max((len(bottom.ports) for _, bottom in self.sides), default=0)

    @property
    def has_names(self) -> bool:
        """Return whether any of the port groups has a name, such as a controller's."""
        return any(port_group.name for port_group in self.device.port_groups)

    @property
    def lines(self) -> int:
        return len(self.plate) + self.has_names

    @property
    def plate(self) -> tuple[tuple[str, Face], ...]:
        """Return the nameplate's lines of text with their fonts: the name, then the notes."""
        text_width = self.width - 2 * EDGE
        lines = [(truncate_text(clean_text(self.device.name), NAME, text_width), NAME)]
        for note in self.device.notes:
            lines += [(line, NOTE) for line in wrap_text(clean_text(note), NOTE, text_width)]
        return tuple((text, face) for text, face in lines if text)


@dataclass(frozen=True, slots=True)
class RowHeights:
    """The y coordinates that all devices in one row of a topology diagram share.

    ``rails`` has one for each switch line, by key. A box reaches from ``top`` to ``bottom``, with
    its ports above and below the nameplate.
    """

    rails: Mapping[str, int]
    top: int
    plate_top: int
    plate_bottom: int
    bottom: int


def measure_box(device: TopologyBox, topology: Topology) -> MeasuredBox:
    """Fit each port group to its labels, then widen them equally until the nameplate fits."""
    sides = []
    widths = []
    for number, port_group in enumerate(device.port_groups, start=1):
        top, bottom = _sides(port_group, topology)
        sides.append((top, bottom))
        is_last = number == len(device.port_groups)
        overhang = GAP if is_last else 0
        width = max(top.width(overhang), bottom.width(overhang), _name_width(port_group))
        widths.append(math.ceil(width))
    missing_width = max(0, _plate_width(device) - sum(widths))
    extra_width = math.ceil(missing_width / len(widths))
    return MeasuredBox(device, tuple(sides), tuple(width + extra_width for width in widths))


def _name_width(port_group: PortGroup) -> float:
    if not port_group.name:
        return 3 * PAD
    return min(MAX_NAME_WIDTH, EDGE + width_of(clean_text(port_group.name), NOTE) + 10)


def _plate_width(device: TopologyBox) -> float:
    widths = [min(MAX_NAME_WIDTH, width_of(clean_text(device.name), NAME))]
    widths += [min(MAX_NOTE_WIDTH, width_of(clean_text(note), NOTE)) for note in device.notes]
    return 2 * EDGE + max(widths)


def _sides(port_group: PortGroup, topology: Topology) -> tuple[BoxSide, BoxSide]:
    ports_by_rail = by_key((port.rail, port) for port in port_group.ports)
    top = [port for rail in topology.above for port in ports_by_rail.get(rail.key, [])]
    bottom = [port for rail in reversed(topology.below) for port in ports_by_rail.get(rail.key, [])]
    return BoxSide(tuple(top), is_top=True), BoxSide(tuple(bottom), is_top=False)


def draw_box(box: MeasuredBox, x: int, heights: RowHeights) -> Iterator[ShapeGroup]:
    """Yield the shapes for one node or array in a topology diagram, with its left edge at ``x``.

    The first group holds the box and its labels. The ports and their lines follow.
    """
    device = box.device
    labels = list(_plate(box, x, heights.plate_top))
    drops: list[tuple[Line, Box, Dot]] = []
    group_x = x
    for sides, width in zip(box.sides, box.widths, strict=True):
        is_last = group_x + width == x + box.width
        overhang = GAP if is_last else 0
        for side in sides:
            labels += _port_labels(side, group_x, width, heights)
            labels += _dot_labels(side, group_x, width + overhang, heights)
            for index, port in enumerate(side.ports):
                port_x = group_x + side.offset(index)
                drops.append(_drop(port, port_x, _port_y(side, index, heights), heights))
        group_x += width
    title = clean_text(", ".join(filter(None, (device.name, *device.notes))))
    boxes = tuple(_boxes(box, x, heights))
    dividers = tuple(_dividers(box, x, heights))
    yield ShapeGroup(device.kind, title, boxes, dividers, labels=tuple(labels))
    if drops:
        lines, port_boxes, dots = zip(*drops, strict=True)
        yield ShapeGroup("links", f"Ports on {clean_text(device.name)}", port_boxes, lines, dots)


def _boxes(box: MeasuredBox, x: int, heights: RowHeights) -> Iterator[Box]:
    height = heights.bottom - heights.top
    cards_behind = min(len(box.device.names) - 1, 2)
    for depth in range(cards_behind, 0, -1):
        offset = CARD_OFFSET * depth
        yield Box(x + offset, heights.top + offset, box.width, height, "card")
    yield Box(x, heights.top, box.width, height, box.device.kind)
    yield Box(x, heights.plate_top, box.width, heights.plate_bottom - heights.plate_top, "plate")


def _dividers(box: MeasuredBox, x: int, heights: RowHeights) -> Iterator[Line]:
    """Yield the hairlines that separate the port areas of an array's controllers."""
    start = heights.top if box.top_rows else heights.plate_top
    end = heights.plate_top + (LINE + 4 if box.has_names else 0)
    for width in box.widths[:-1]:
        x += width
        if end > start:
            yield Line(x + 0.5, start, x + 0.5, end, "hair", "other")
        if box.bottom_rows:
            yield Line(x + 0.5, heights.plate_bottom, x + 0.5, heights.bottom, "hair", "other")


def _port_y(side: BoxSide, index: int, heights: RowHeights) -> float:
    """Return the y coordinate of a port. The leftmost port is closest to the nameplate."""
    distance = 10 + ROW * index
    return heights.plate_top - distance if side.is_top else heights.plate_bottom + distance


def _drop(port: RailPort, x: float, y: float, heights: RowHeights) -> tuple[Line, Box, Dot]:
    rail = heights.rails[port.rail]
    return (
        Line(x, rail, x, y, "drop", port.family),
        Box(x - PORT_SIZE / 2, y - PORT_SIZE / 2, PORT_SIZE, PORT_SIZE, "port", port.family),
        Dot(x, rail, port.family),
    )


def _port_labels(side: BoxSide, left: int, width: int, heights: RowHeights) -> Iterator[Label]:
    for index, port in enumerate(side.ports):
        offset = side.offset(index) + 7
        text = truncate_text(clean_text(port.name), SMALL, width - offset - 4)
        if text:
            y = _port_y(side, index, heights) + 3.5
            yield Label(left + offset, y, text, SMALL)


def _dot_labels(side: BoxSide, left: int, width: int, heights: RowHeights) -> Iterator[Label]:
    for index, mark in side.marks:
        offset = side.offset(index) + 5
        text = truncate_text(mark, ADDRESS, width - offset - 5)
        if text:
            y = heights.rails[side.ports[index].rail] + (-4 if side.is_top else 11)
            yield Label(left + offset, y, text, ADDRESS)


def _plate(box: MeasuredBox, x: int, top: int) -> Iterator[Label]:
    y = top + 15
    if box.has_names:
        group_x = x
        for port_group, width in zip(box.device.port_groups, box.widths, strict=True):
            text = truncate_text(clean_text(port_group.name), NOTE, width - EDGE - 3)
            if text:
                yield Label(group_x + EDGE, y, text, NOTE)
            group_x += width
        y += LINE
    for text, face in box.plate:
        yield Label(x + EDGE, y, text, face)
        y += LINE
