"""Renders diagrams as SVG for web pages, PDFs and downloads.

Print colors are written as attributes, because an SVG in a PDF or in its own file has no access to
the page's style sheet. On web pages, ``app.css`` overrides them by class.
"""

from collections.abc import Iterable, Iterator
from functools import cache

from django.template import Context, Engine
from django.utils.safestring import SafeString

from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.diagrams.ethernet import ethernet_diagram
from planner.engine.diagrams.network import network_diagram
from planner.engine.diagrams.quorum import quorum_diagram
from planner.engine.diagrams.rack import rack_diagrams
from planner.engine.diagrams.shapes import Box, Diagram, Dot, Line, ShapeGroup
from planner.engine.diagrams.storage import storage_diagram
from planner.engine.diagrams.text import ON_DARK, Face
from planner.paths import ROOT

TEMPLATES = ROOT / "templates"
KINDS = {
    "network": network_diagram,
    "ethernet": ethernet_diagram,
    "storage": storage_diagram,
    "quorum": quorum_diagram,
}

INK = "#14181b"
SOFT = "#4a555a"
WHITE = "#ffffff"
COLORS: dict[str, str] = {
    "lan": "#0a827c",
    "cluster": "#7557d1",
    "storage": "#b05f00",
    "other": "#434c56",
    "card": "#ffffff",
    "node": "#ffffff",
    "array": "#ffffff",
    "plate": "#f2f5f5",
    "switch": "#27303a",
    "gone": "#ffffff",
    "used": "#084b49",
    "growth": "#84aeac",
    "short": "#b05c00",
    "beyond": "#ffffff",
}
EDGE = "#7b868a"
EDGES = {
    "switch": "#27303a",
    "used": "#084b49",
    "growth": "#084b49",
    "short": "#6b4000",
    "beyond": "#b05c00",
}
DASHED = ("gone", "beyond")
SIZES = ((520, "s"), (820, "m"), (1000, "l"))


@cache
def template_engine() -> Engine:
    """Return the template engine for diagrams, which works without Django settings.

    The PDF processes use it without configuring Django.
    """
    return Engine(dirs=[str(TEMPLATES)], autoescape=True)


def render_diagram(plan: Plan, kind: str = "network", *, prefix: str = "") -> SafeString:
    """Render one of a plan's diagrams as SVG, or return "" if there is nothing to draw.

    ``kind`` is the diagram type, a key of ``KINDS``. ``prefix``, which defaults to ``kind``, is
    prepended to element IDs so that a page can contain several diagrams.
    """
    return diagram_svg(KINDS[kind](plan), prefix=prefix or kind)


def render_rack_diagrams(plan: Plan, *, prefix: str = "racks") -> tuple[SafeString, ...]:
    """Render the rack diagrams as SVG. There are none if no device has a rack unit."""
    return tuple(
        diagram_svg(diagram, prefix=f"{prefix}-{number}")
        for number, diagram in enumerate(rack_diagrams(plan), start=1)
    )


def diagram_svg(diagram: Diagram | None, *, prefix: str) -> SafeString:
    if diagram is None:
        return SafeString("")
    values = _values(diagram, prefix)
    context = Context(values, use_l10n=False, use_tz=False)
    return template_engine().get_template("diagrams/network.svg").render(context)


def _values(diagram: Diagram, prefix: str) -> dict[str, object]:
    size = next((name for max_width, name in SIZES if diagram.width <= max_width), "xl")
    return {
        "width": str(diagram.width),
        "height": str(diagram.height),
        "size": size,
        "prefix": prefix,
        "title": diagram.title,
        "description": diagram.description,
        "groups": [_group(group) for group in diagram.groups],
    }


def _group(group: ShapeGroup) -> dict[str, object]:
    """Return the SVG template context for one diagram element: its boxes, lines, dots and text.

    Shapes of the same style are combined into one SVG path.
    """
    buses = [line for line in group.lines if line.kind == "bus"]
    drops = [line for line in group.lines if line.kind == "drop"]
    hairlines = [line for line in group.lines if line.kind == "hair"]
    ports = [(box.family, _outline(box)) for box in group.boxes if box.kind == "port"]
    solid_dots = [(dot.family, _ring(dot)) for dot in group.dots if not dot.hollow]
    hollow_dots = [(dot.family, _ring(dot)) for dot in group.dots if dot.hollow]
    return {
        "title": group.title,
        "boxes": _boxes(group),
        "buses": _line_paths(line for line in buses if not line.dashed),
        "cables": _line_paths(line for line in buses if line.dashed),
        "hairs": SafeString("".join(map(_stroke, hairlines))),
        "drops": _line_paths(drops),
        "solids": _paths(ports + solid_dots),
        "hollows": _paths(hollow_dots),
        "texts": list(_texts(group)),
    }


def _line_paths(lines: Iterable[Line]) -> list[dict[str, str]]:
    return _paths((line.family, _stroke(line)) for line in lines)


def _boxes(group: ShapeGroup) -> list[dict[str, str]]:
    paths = _paths((box.kind, _outline(box, 0.5)) for box in group.boxes if box.kind != "port")
    for path in paths:
        path["edge"] = EDGES.get(path["kind"], EDGE)
        path["dash"] = "4 3" if path["kind"] in DASHED else ""
    return paths


def _paths(parts: Iterable[tuple[str, str]]) -> list[dict[str, str]]:
    """Combine (style, SVG path data) pairs into one path per style, in order of first use.

    Each path is a dict with the style (``kind``), its color and the joined path data (``d``).
    """
    by_kind = by_key(parts)
    return [
        {"kind": kind, "color": COLORS[kind], "d": SafeString("".join(segments))}
        for kind, segments in by_kind.items()
    ]


def _outline(box: Box, shift: float = 0) -> str:
    """Return SVG path data for a box. A ``shift`` of half a pixel keeps thin outlines crisp."""
    x, y = box.x + shift, box.y + shift
    return f"M{x:g} {y:g}h{box.width:g}v{box.height:g}h-{box.width:g}z"


def _stroke(line: Line) -> str:
    return f"M{line.x1:g} {line.y1:g}L{line.x2:g} {line.y2:g}"


def _ring(dot: Dot) -> str:
    return f"M{dot.x - 3:g} {dot.y:g}a3 3 0 1 0 6 0a3 3 0 1 0-6 0z"


def _texts(group: ShapeGroup) -> Iterator[dict[str, object]]:
    """Yield a group's labels by font style."""
    entries_by_face: dict[Face, list[dict[str, str]]] = {}
    for label in group.labels:
        x, y = SafeString(f"{label.x:g}"), SafeString(f"{label.y:g}")
        entries_by_face.setdefault(label.face, []).append({"x": x, "y": y, "text": label.text})
    for face, entries in entries_by_face.items():
        yield {
            "face": face.name,
            "size": f"{face.size:g}",
            "weight": "600" if face.strong else "400",
            "color": _text_color(face),
            "labels": entries,
        }


def _text_color(face: Face) -> str:
    if face.name == ON_DARK:
        return WHITE
    return INK if face.strong else SOFT
