"""Exports diagrams to draw.io as labeled boxes with lines that stay attached to them.

A file has one page per diagram, in the editor's uncompressed ``mxGraphModel`` format. Text from a
plan is escaped twice, because it is stored as HTML inside an XML attribute.
"""

from __future__ import annotations

import base64
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from html import escape
from xml.etree import ElementTree  # it only writes here

from planner.engine.diagrams.cluster import Drawing, standalone_svg
from planner.engine.diagrams.shapes import Box, Diagram, Dot, Label, Line, ShapeGroup
from planner.engine.diagrams.svg import COLORS, DASHED, EDGE, EDGES, INK, WHITE

NEAR = 1.5  # pixels between the end of a line and the edge that it touches
THIN = 8  # lines attach anywhere on shapes up to this size, such as ports
INDENT = 16  # text indented further than this is exported as a separate shape
NO_FRAME = "strokeColor=none;fillColor=none"
DOT = 6  # diameter in pixels
TEXT_TOP = 5  # pixels that draw.io keeps free above a text at the top of its shape

Point = tuple[float, float]


@dataclass(frozen=True, slots=True)
class Anchor:
    """The ID and bounding box of a draw.io shape that lines can be attached to."""

    id: str
    x: float
    y: float
    width: float
    height: float

    def touches(self, point: Point) -> bool:
        """Return whether a point is on the shape's edge, or anywhere on a thin shape."""
        x, y = point
        if not (
            self.x - NEAR <= x <= self.x + self.width + NEAR
            and self.y - NEAR <= y <= self.y + self.height + NEAR
        ):
            return False
        right, bottom = self.x + self.width, self.y + self.height
        distances = (abs(x - self.x), abs(x - right), abs(y - self.y), abs(y - bottom))
        is_thin = min(self.width, self.height) <= THIN
        return is_thin or min(distances) <= NEAR

    def relative_position(self, point: Point) -> Point:
        """Return a point's position as fractions of the shape's width and height."""
        return (
            (point[0] - self.x) / self.width if self.width else 0.5,
            (point[1] - self.y) / self.height if self.height else 0.5,
        )


@dataclass(slots=True)
class _Page:
    root: ElementTree.Element
    anchors: list[Anchor] = field(default_factory=list)
    count: int = 1

    def cell(self, **attributes: str) -> ElementTree.Element:
        self.count += 1
        defaults = {"id": f"c{self.count}", "parent": "1"}
        return ElementTree.SubElement(self.root, "mxCell", {**defaults, **attributes})

    def vertex(
        self, frame: tuple[float, float, float, float], style: str, value: str = ""
    ) -> Anchor:
        cell = self.cell(value=value, style=style, vertex="1")
        x, y, width, height = frame
        _geometry(cell, x=x, y=y, width=width, height=height)
        return Anchor(cell.attrib["id"], x, y, width, height)


def drawio_file(diagrams: Iterable[tuple[str, Diagram | Drawing]]) -> bytes:
    """Return a draw.io file with one page for each ``(title, diagram)`` pair."""
    file = ElementTree.Element("mxfile", host="Clusterwright")
    for number, (title, diagram) in enumerate(diagrams, start=1):
        page = ElementTree.SubElement(file, "diagram", id=f"page-{number}", name=title)
        size = {"pageWidth": str(diagram.width), "pageHeight": str(diagram.height)}
        model = ElementTree.SubElement(page, "mxGraphModel", {"grid": "1", "page": "1", **size})
        root = ElementTree.SubElement(model, "root")
        ElementTree.SubElement(root, "mxCell", id="0")
        ElementTree.SubElement(root, "mxCell", {"id": "1", "parent": "0"})
        if isinstance(diagram, Drawing):
            _place_image(_Page(root), diagram)
        else:
            _draw(_Page(root), diagram)
    text: bytes = ElementTree.tostring(file, encoding="utf-8", xml_declaration=True)
    return text


def _place_image(page: _Page, drawing: Drawing) -> None:
    """Add the cluster drawing as one vector image. The other pages have its parts as shapes."""
    svg = base64.b64encode(standalone_svg(drawing, key=False).encode()).decode()
    # A semicolon would end the style's value, so draw.io omits ";base64" from the URL.
    style = f"shape=image;aspect=fixed;image=data:image/svg+xml,{svg}"
    page.vertex((0, 0, drawing.width, drawing.height), style)


def _draw(page: _Page, diagram: Diagram) -> None:
    """Add a diagram to a page, with all shapes first so that lines can attach to any of them."""
    trunks = _trunks(diagram)
    for group in diagram.groups:
        _draw_shapes(page, group, [line for line in group.lines if line in trunks])

    dots = {(dot.x, dot.y): dot for group in diagram.groups for dot in group.dots}
    connector_ends: set[Point] = set()
    for group in diagram.groups:
        connectors = [line for line in group.lines if line not in trunks]
        for first_line, path in _join_into_paths(connectors):
            _draw_line(page, first_line, path, dots)
            connector_ends.update(path)

    # A connector draws the dots at its ends. The others, such as the legend's, become shapes.
    for point, dot in dots.items():
        if point not in connector_ends:
            _draw_dot(page, dot)


def _trunks(diagram: Diagram) -> list[Line]:
    """Return the lines that others branch off. They are exported as thin shapes to attach to."""
    lines = [line for group in diagram.groups for line in group.lines]
    drops = [line for line in lines if line.kind == "drop"]
    drop_ends = [end for drop in drops for end in _ends(drop)]
    return [
        line
        for line in lines
        if line.kind == "bus" or any(_crosses(line, end) for end in drop_ends)
    ]


def _draw_dot(page: _Page, dot: Dot) -> None:
    color = COLORS[dot.family]
    fill = WHITE if dot.hollow else color
    frame = (dot.x - DOT / 2, dot.y - DOT / 2, DOT, DOT)
    page.vertex(frame, f"ellipse;fillColor={fill};strokeColor={color};html=1")


def _ends(line: Line) -> tuple[Point, Point]:
    return (line.x1, line.y1), (line.x2, line.y2)


def _crosses(line: Line, point: Point) -> bool:
    """Return whether a point lies on a horizontal or vertical line, strictly between its ends."""
    min_x, max_x = sorted((line.x1, line.x2))
    min_y, max_y = sorted((line.y1, line.y2))
    x, y = point
    if min_y == max_y:
        return y == min_y and min_x < x < max_x
    return min_x == max_x == x and min_y < y < max_y


def _draw_shapes(page: _Page, group: ShapeGroup, trunks: Sequence[Line]) -> None:
    """Add a group's boxes, trunks and labels.

    A label becomes the text of the smallest box around it, so small boxes claim their labels first.
    Large boxes are drawn first, so that they do not cover the small ones.
    """
    free_labels = list(group.labels)
    largest_first = sorted(group.boxes, key=lambda box: -box.width * box.height)
    labels_by_box = {}
    for box in reversed(largest_first):
        if box.kind != "port":
            labels_by_box[id(box)] = _claim_labels(box, free_labels)
    for box in largest_first:
        labels = labels_by_box.get(id(box), [])
        page.anchors.append(page.vertex(_frame(box), _style(box, labels), _html(labels)))
    for line in trunks:
        _draw_trunk(page, line)
    for label in free_labels:
        x, top, right, bottom = label.frame
        alignment = "align=left;verticalAlign=middle;spacing=0"
        style = f"text;{NO_FRAME};html=1;{alignment};fontColor={INK}"
        page.vertex((x, top, right - x + 8, bottom - top), style, _html([label]))


def _draw_trunk(page: _Page, line: Line) -> None:
    thickness = 2 if line.kind == "bus" else 1
    color = EDGE if line.kind == "hair" else COLORS[line.family]
    x, y = min(line.x1, line.x2), min(line.y1, line.y2)
    if line.y1 == line.y2:
        y -= thickness / 2
    else:
        x -= thickness / 2
    frame = (x, y, abs(line.x2 - line.x1) or thickness, abs(line.y2 - line.y1) or thickness)
    page.anchors.append(page.vertex(frame, f"fillColor={color};strokeColor=none;html=1"))


def _frame(box: Box) -> tuple[float, float, float, float]:
    return box.x, box.y, box.width, box.height


def _claim_labels(box: Box, free_labels: list[Label]) -> list[Label]:
    """Remove and return the labels in ``free_labels`` that are positioned inside ``box``.

    ``free_labels`` are those that no box has claimed yet. Call this for smaller boxes first, so
    that each label goes to the innermost box.
    """
    labels = [
        label
        for label in free_labels
        if box.x <= label.x <= box.x + INDENT and box.y <= label.y <= box.y + box.height
    ]
    for label in labels:
        free_labels.remove(label)
    return labels


def _style(box: Box, inside: Sequence[Label]) -> str:
    if box.kind == "port":
        return f"fillColor={COLORS[box.family]};strokeColor=none;html=1"
    edge = EDGES.get(box.kind, EDGE)
    indent = min((label.x for label in inside), default=box.x) - box.x
    top = min((label.frame[1] for label in inside), default=box.y) - box.y - TEXT_TOP
    return (
        f"fillColor={COLORS[box.kind]};strokeColor={edge};dashed={int(box.kind in DASHED)};html=1;"
        f"whiteSpace=wrap;align=left;verticalAlign=top;spacing=0;spacingTop={top:.0f};"
        f"spacingLeft={indent:.0f};fontColor={WHITE if box.kind == 'switch' else INK}"
    )


def _html(labels: Sequence[Label]) -> str:
    """Render a shape's labels as HTML, one per line."""
    lines = []
    for label in sorted(labels, key=lambda label: (label.y, label.x)):
        text = escape(label.text)
        text = f"<b>{text}</b>" if label.face.strong else text
        lines.append(f'<div style="font-size: {label.face.size:g}px">{text}</div>')
    return "".join(lines)


def _join_into_paths(lines: Sequence[Line]) -> Iterator[tuple[Line, list[Point]]]:
    """Join lines that meet end to end into paths, yielding (first line, all points) per path."""
    unused_lines = list(lines)
    while unused_lines:
        first = unused_lines.pop(0)
        path: list[Point] = [(first.x1, first.y1), (first.x2, first.y2)]
        while (follower := _continuation(path[-1], first, unused_lines)) is not None:
            line, end = follower
            unused_lines.remove(line)
            path.append(end)
        yield first, path


def _continuation(
    point: Point, first: Line, unused_lines: Sequence[Line]
) -> tuple[Line, Point] | None:
    """Return the line that continues a path at ``point``, together with its far end.

    It must look like the path's ``first`` line. Return None if the path ends or forks there.
    """
    continuations = []
    for line in unused_lines:
        if line.kind == first.kind and line.family == first.family:
            start, end = _ends(line)
            if start == point:
                continuations.append((line, end))
            if end == point:
                continuations.append((line, start))
    return continuations[0] if len(continuations) == 1 else None


def _draw_line(page: _Page, line: Line, path: list[Point], dots: dict[Point, Dot]) -> None:
    """Add a connector along ``path`` that looks like ``line``, attached to what its ends touch."""
    color = EDGE if line.kind == "hair" else COLORS[line.family]
    style = f"endArrow=none;html=1;rounded=0;strokeColor={color};dashed={int(line.dashed)}"
    ends = {}
    # draw.io has three words for each end: for the shape, the side of it, and the arrowhead.
    for point, name, side, arrow in (
        (path[0], "source", "exit", "start"),
        (path[-1], "target", "entry", "end"),
    ):
        anchor = _anchor_at(page, point) if line.kind != "hair" else None
        if anchor is not None:
            ends[name] = anchor.id
            x, y = anchor.relative_position(point)
            style += f";{side}X={x:.4g};{side}Y={y:.4g};{side}Dx=0;{side}Dy=0;{side}Perimeter=0"
        dot = dots.get(point)
        if dot is not None:
            style += f";{arrow}Arrow=oval;{arrow}Size={DOT};{arrow}Fill={int(not dot.hollow)}"
    cell = page.cell(style=style, edge="1", **ends)
    geometry = ElementTree.SubElement(cell, "mxGeometry", {"relative": "1", "as": "geometry"})
    for (x, y), name in ((path[0], "sourcePoint"), (path[-1], "targetPoint")):
        ElementTree.SubElement(geometry, "mxPoint", {"x": f"{x:g}", "y": f"{y:g}", "as": name})
    if len(path) > 2:
        corners = ElementTree.SubElement(geometry, "Array", {"as": "points"})
        for x, y in path[1:-1]:
            ElementTree.SubElement(corners, "mxPoint", x=f"{x:g}", y=f"{y:g}")


def _anchor_at(page: _Page, point: Point) -> Anchor | None:
    """Return the smallest shape whose edge touches ``point``, or None."""
    anchors = [anchor for anchor in page.anchors if anchor.touches(point)]
    return min(anchors, key=lambda anchor: anchor.width * anchor.height, default=None)


def _geometry(cell: ElementTree.Element, **frame: float) -> None:
    values = {name: f"{value:g}" for name, value in frame.items()}
    ElementTree.SubElement(cell, "mxGeometry", {**values, "as": "geometry"})
