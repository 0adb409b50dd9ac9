"""Draws groups of servers with arrows between them, such as existing hosts and their cluster."""

import math
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from planner.engine.core.text.formatting import join_names, pluralize
from planner.engine.diagrams.cluster.drawing import Drawing
from planner.engine.diagrams.cluster.key import KeyEntry
from planner.engine.diagrams.cluster.labels import Block, fit
from planner.engine.diagrams.cluster.model import Server
from planner.engine.diagrams.cluster.node_shapes import NodeStyle, node_shape, node_style
from planner.engine.diagrams.cluster.old_hosts import MAX_NAMED_HOSTS, fold_servers
from planner.engine.diagrams.cluster.options import DrawingOptions
from planner.engine.diagrams.cluster.pins import Anchor, pin_shapes
from planner.engine.diagrams.cluster.shapes import Path, Shape, short
from planner.engine.diagrams.cluster.widths import NARROW, format_of
from planner.engine.diagrams.text import Face, clean_text

HEADING = Face("d-label", 15, strong=True)
STATUS = Face("d-note", 13.5)
MAX_COLUMNS = 6  # of all panels together, in the wide drawing
MAX_NARROW_COLUMNS = 3  # of a panel that has a row of its own
MARGIN, SERVER_GAP, ARROW_GAP = 10, 10, 40
CAPTION_GAP = 20  # It leaves space for the badge of a stack.


class Panel(NamedTuple):
    """At least one server, below a heading and a status. ``noun`` names those in a stack."""

    heading: str
    status: str
    servers: Sequence[Server]
    noun: str = "host"


def draw_panels(
    title: str, panels: Sequence[Panel], options: DrawingOptions, key: tuple[KeyEntry, ...] = ()
) -> Drawing:
    """Draw the panels side by side or, if a phone is too narrow for that, one below the other."""
    drawing_format = format_of(options)
    width = drawing_format.width
    if options.narrow and sum(len(panel.servers) for panel in panels) > NARROW.columns:
        rows = [_folded([panel], MAX_NARROW_COLUMNS) for panel in panels]
    else:
        rows = [_folded(panels, MAX_COLUMNS)]
    server_width = min(drawing_format.node.most, *(_server_width(row, width) for row in rows))
    servers = [server for row in rows for panel in row for server in panel.servers]
    canvas = _Canvas(width, node_style(servers, server_width, compact=False))
    for row in rows:
        canvas.add_row(row)
    return Drawing(
        width=round(width),
        height=math.ceil(canvas.bottom + MARGIN),
        title=clean_text(title),
        description=clean_text(" ".join(map(_describe, panels))),
        shapes=(*canvas.shapes, *pin_shapes(options.pins, canvas.anchors, width)),
        key=key,
        options=options,
        has_nodes=True,
    )


def _folded(panels: Sequence[Panel], max_columns: int) -> list[Panel]:
    """Stack the last servers of the widest panels until the row fits."""
    columns = [min(len(panel.servers), max_columns) for panel in panels]
    while sum(columns) > max_columns:
        columns[columns.index(max(columns))] -= 1
    return [
        panel._replace(servers=fold_servers(panel.servers, count, panel.noun))
        for panel, count in zip(panels, columns, strict=True)
    ]


def _row_width(row: Sequence[Panel], server_width: float) -> float:
    count = sum(len(panel.servers) for panel in row)
    return count * server_width + (count - len(row)) * SERVER_GAP + (len(row) - 1) * ARROW_GAP


def _server_width(row: Sequence[Panel], width: float) -> float:
    gaps = 2 * MARGIN + _row_width(row, server_width=0)
    return (width - gaps) / sum(len(panel.servers) for panel in row)


def _describe(panel: Panel) -> str:
    loads = (f"{server.title} ({pluralize(len(server.vms), 'VM')})" for server in panel.servers)
    return f"{panel.heading}: {join_names(loads, MAX_NAMED_HOSTS)}. {panel.status}."


class _Canvas:
    """Collects centered rows of panels, from the top down."""

    def __init__(self, width: float, style: NodeStyle) -> None:
        self.width = width
        self.style = style
        self.bottom: float = MARGIN
        self.shapes: list[Shape] = []
        self.anchors: dict[str, Anchor] = {}

    def add_row(self, row: Sequence[Panel]) -> None:
        if self.shapes:
            self.shapes.append(_arrow_down(self.width / 2, self.bottom + ARROW_GAP / 2))
            self.bottom += ARROW_GAP
        captions = list(self._captions(row))
        top = self.bottom + max(caption.height for caption in captions) + CAPTION_GAP
        left = (self.width - _row_width(row, self.style.width)) / 2
        for panel, caption in zip(row, captions, strict=True):
            if panel is not row[0]:
                self.shapes.append(_arrow_right(left - ARROW_GAP / 2, top + self.style.height / 2))
            width = _row_width([panel], self.style.width)
            self.shapes += caption.at(left + width / 2, self.bottom + caption.height / 2, "middle")
            self._add_servers(panel, left, top)
            left += width + ARROW_GAP
        self.bottom = top + self.style.height

    def _captions(self, row: Sequence[Panel]) -> Iterator[Block]:
        for panel in row:
            width = _row_width([panel], self.style.width) + 2 * MARGIN if row[1:] else self.width
            yield fit(panel.heading, HEADING, width) + fit(panel.status, STATUS, width)

    def _add_servers(self, panel: Panel, left: float, top: float) -> None:
        for column, server in enumerate(panel.servers):
            x = left + column * (self.style.width + SERVER_GAP)
            self.shapes.append(node_shape(server, x, top, self.style, panel.noun))
            for part in filter(None, (server.id, *server.behind)):
                self.anchors[part] = Anchor(server.id, x + 3, top + 2)


def _arrow_right(x: float, y: float) -> Path:
    return Path(f"M{short(x - 8)} {short(y)}h16m-5-5l5 5l-5 5", "d-shared-link")


def _arrow_down(x: float, y: float) -> Path:
    return Path(f"M{short(x)} {short(y - 8)}v16m-5-5l5 5l5-5", "d-shared-link")
