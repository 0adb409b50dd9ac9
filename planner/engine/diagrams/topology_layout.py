"""Lays out a topology diagram: a row of devices per site, with switch lines above and below.

A switch's horizontal line is called a rail. The "gutter" on the left holds the rails' names, and
each device in a row is a "column".
"""

import math
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, replace

from planner.engine.core.grouping import by_key
from planner.engine.diagrams.legend import LegendItem, families_in, legend
from planner.engine.diagrams.shapes import Box, Diagram, Label, Line, ShapeGroup, visible_labels
from planner.engine.diagrams.text import NAME, NOTE, ON_DARK, clean_text, truncate_text, width_of
from planner.engine.diagrams.topology import Rail, RailLink, Topology
from planner.engine.diagrams.topology_boxes import (
    EDGE,
    GAP,
    LINE,
    PAD,
    ROW,
    MeasuredBox,
    RowHeights,
    draw_box,
    measure_box,
)

MARGIN = 12
WIDTH = 790  # target width of a full row
MIN_GUTTER, MAX_GUTTER = 60, 280  # width for the names of the rails
RAIL_PITCH = 34  # between rails
SWITCH_HEIGHT = 30  # height of the box at the start of a rail
RAIL_GAP = 24  # from the innermost rail to the boxes
ARRAY_GAP = 34  # between nodes and arrays
ROW_GAP = 26  # between rows of boxes
HEADING_HEIGHT = 26  # height of a site's name
RAIL_OVERHANG = 6  # length of a rail beyond the last box
UPLINK_LENGTH = 14  # length of the line from the brackets to the label of an uplink
POOL_GAP = 14  # from the nodes to the pool below them


@dataclass(frozen=True, slots=True)
class TopologyRow:
    """One row of devices in a topology diagram, with the switch lines above and below it.

    ``site`` is the site name to print as a heading. It is set only for the first row of each site.
    """

    site: str
    columns: tuple[MeasuredBox, ...]
    above: tuple[Rail, ...]
    below: tuple[Rail, ...]

    @property
    def rails(self) -> tuple[Rail, ...]:
        return (*self.above, *self.below)


def draw_topology(topology: Topology, title: str, description: str) -> Diagram:
    gutter = _gutter(topology.rails)
    first_x = MARGIN + gutter + 26
    rows = list(_rows(topology, WIDTH - MARGIN - first_x - _uplinks_width(topology.rails)))
    groups: list[ShapeGroup] = []
    top = right_edge = MARGIN
    for row in rows:
        row_groups, row_right, bottom = _draw_row(row, topology, first_x, top)
        groups += row_groups
        right_edge = max(right_edge, row_right)
        top = bottom + ROW_GAP
    width = max(right_edge + MARGIN, 440)
    items = list(_legend_items(topology, rows))
    key, bottom = legend(items, top=top - ROW_GAP + 10, left=MARGIN, width=width - MARGIN)
    groups.append(key)
    return Diagram(width, bottom + 4, clean_text(title), clean_text(description), tuple(groups))


def _gutter(rails: Iterable[Rail]) -> int:
    widths = [width_of(clean_text(rail.name), NAME) for rail in rails]
    widths += [width_of(clean_text(rail.note), NOTE) for rail in rails]
    return math.ceil(max(MIN_GUTTER, min(MAX_GUTTER, max(widths, default=0))))


def _rows(topology: Topology, max_width: int) -> Iterator[TopologyRow]:
    """Yield one row of devices per site, or several if they are wider than ``max_width``."""
    boxes_by_site = by_key((box.device.site, box) for box in _measure_devices(topology))
    for site, site_boxes in boxes_by_site.items():
        for index, boxes in enumerate(_split_into_rows(site_boxes, max_width)):
            rail_keys = {port.rail for box in boxes for port in box.device.ports}
            above = tuple(rail for rail in topology.above if rail.key in rail_keys)
            below = tuple(rail for rail in topology.below if rail.key in rail_keys)
            yield TopologyRow(site if index == 0 else "", tuple(boxes), above, below)


def _measure_devices(topology: Topology) -> list[MeasuredBox]:
    """Measure each device, and make all nodes as wide as the widest one."""
    boxes = [measure_box(device, topology) for device in topology.devices]
    node_width = max((box.width for box in boxes if box.device.kind == "node"), default=0)
    return [_widen(box, node_width) if box.device.kind == "node" else box for box in boxes]


def _widen(column: MeasuredBox, width: int) -> MeasuredBox:
    """Return the box widened to ``width``, giving the extra space to its last port group."""
    other_widths = column.widths[:-1]
    return MeasuredBox(column.device, column.sides, (*other_widths, width - sum(other_widths)))


def _split_into_rows(columns: list[MeasuredBox], max_width: int) -> Iterator[list[MeasuredBox]]:
    """Split devices into rows with about the same number of nodes.

    The arrays join the last row if two nodes fit beside them. Otherwise, they get their own rows.
    """
    nodes = [column for column in columns if column.device.kind == "node"]
    arrays = [column for column in columns if column.device.kind == "array"]
    if not nodes:
        yield from _fill_rows(arrays, max_width)
        return

    pitch = nodes[0].width + GAP  # All nodes are equally wide.
    arrays_width = 0
    if arrays:
        arrays_width = sum(column.width + GAP for column in arrays) + ARRAY_GAP - GAP
    row_capacity = max(1, (max_width + GAP) // pitch)
    last_row_capacity = (max_width - arrays_width) // pitch
    if last_row_capacity < min(len(nodes), 2):
        yield from _fill_rows(nodes, max_width)
        yield from _fill_rows(arrays, max_width)
        return

    if len(nodes) > last_row_capacity:
        # Add as few rows as possible. The last row gets an even share of the nodes if that fits
        # beside the arrays, and the rows above it divide the rest.
        upper_rows = math.ceil((len(nodes) - last_row_capacity) / row_capacity)
        nodes_in_last_row = min(last_row_capacity, len(nodes) // (upper_rows + 1))
        nodes_per_row = math.ceil((len(nodes) - nodes_in_last_row) / upper_rows)
        for _ in range(upper_rows):
            yield nodes[:nodes_per_row]
            nodes = nodes[nodes_per_row:]
    yield [*nodes, *arrays]


def _fill_rows(columns: list[MeasuredBox], max_width: int) -> Iterator[list[MeasuredBox]]:
    row: list[MeasuredBox] = []
    for column in columns:
        if row and sum(box.width + GAP for box in row) + column.width > max_width:
            yield row
            row = []
        row.append(column)
    if row:
        yield row


def _draw_row(
    row: TopologyRow, topology: Topology, left: int, top: int
) -> tuple[list[ShapeGroup], int, int]:
    """Draw one row of nodes and arrays together with its switch lines.

    Return (shape groups, x of the right edge, y of the bottom edge).
    """
    heights = _row_heights(row, top + (HEADING_HEIGHT if row.site else 0))
    rail_ends = dict.fromkeys(heights.rails, left)
    boxes: list[ShapeGroup] = []
    x = left
    previous_kind = ""
    for column in row.columns:
        if previous_kind == "node" and column.device.kind == "array":
            x += ARRAY_GAP - GAP
        boxes += draw_box(column, x, heights)
        for port in column.device.ports:
            rail_ends[port.rail] = x + column.width + RAIL_OVERHANG
        x += column.width + GAP
        previous_kind = column.device.kind

    rails = [
        _draw_rail(rail, heights.rails[rail.key], left, rail_ends[rail.key]) for rail in row.rails
    ]
    links, right_edge = _draw_links(
        topology.links, heights.rails, rail_ends, x - GAP + RAIL_OVERHANG
    )
    links += _draw_uplinks(row.rails, heights.rails, rail_ends, right_edge)
    right_edge += _uplinks_width(row.rails)
    heading = _draw_site_heading(row.site, top, right_edge)

    pool = list(_draw_pool(row, topology.pool_texts, left, heights))
    bottom = heights.bottom
    if pool:
        bottom += POOL_GAP + LINE * len(topology.pool_texts) + 8
    for rail_y in heights.rails.values():
        bottom = max(bottom, rail_y + 14)
    return [*heading, *rails, *links, *boxes, *pool], right_edge, bottom


def _draw_site_heading(name: str, top: int, right_edge: int) -> Iterator[ShapeGroup]:
    """Draw a site's name, followed by a hairline to the right edge of its row."""
    text = truncate_text(clean_text(name), NAME, WIDTH / 2)
    if text:
        start = round(MARGIN + width_of(text, NAME) + 10)
        hairline = Line(start, top + 6.5, right_edge, top + 6.5, "hair", "other")
        lines = (hairline,) if start < right_edge else ()
        yield ShapeGroup("legend", text, lines=lines, labels=(Label(MARGIN, top + 10, text, NAME),))


def _row_heights(row: TopologyRow, top: int) -> RowHeights:
    rails = {rail.key: top + 14 + RAIL_PITCH * index for index, rail in enumerate(row.above)}
    box_top = max(rails.values()) + RAIL_GAP if rails else top
    plate_top = box_top + _port_area_height(column.top_rows for column in row.columns)
    plate_lines = max((column.lines for column in row.columns), default=1)
    plate_bottom = plate_top + LINE * plate_lines + 9
    bottom = plate_bottom + _port_area_height(column.bottom_rows for column in row.columns)
    for index, rail in enumerate(row.below):
        rails[rail.key] = bottom + RAIL_GAP + RAIL_PITCH * index
    return RowHeights(rails, box_top, plate_top, plate_bottom, bottom)


def _port_area_height(row_counts: Iterable[int]) -> int:
    rows = max(row_counts, default=0)
    return rows * ROW + 6 if rows else 0


def _draw_rail(rail: Rail, y: int, left: int, right: int) -> ShapeGroup:
    max_width = left - MARGIN - 26
    name = truncate_text(clean_text(rail.name), NAME, max_width)
    note = truncate_text(clean_text(rail.note), NOTE, max_width)
    name_y = y - 3 if note else y + 4
    labels = visible_labels(Label(MARGIN, name_y, name, NAME), Label(MARGIN, y + 11, note, NOTE))
    boxes: tuple[Box, ...] = ()
    if not rail.dashed:  # a switch, and not a set of direct cables
        boxes = (
            Box(MARGIN - 6, y - SWITCH_HEIGHT // 2, left - MARGIN - 8, SWITCH_HEIGHT, "switch"),
        )
        labels = tuple(replace(label, face=replace(label.face, name=ON_DARK)) for label in labels)
    line = Line(left - 14, y, right, y, "bus", rail.family, rail.dashed)
    title = clean_text(", ".join(filter(None, (rail.name, rail.note))))
    return ShapeGroup("bus", title, boxes, (line,), labels=labels)


def _draw_links(
    links: tuple[RailLink, ...], rails: Mapping[str, int], ends: dict[str, int], right_edge: int
) -> tuple[list[ShapeGroup], int]:
    """Draw the links between a row's switches as brackets on the right, shortest innermost.

    ``rails`` and ``ends`` map each switch line's key to its y coordinate and to the x coordinate of
    its right end. Return (shape groups, x of the row's new right edge).
    """
    row_links = [link for link in links if all(end in rails for end in link.ends)]
    row_links.sort(key=lambda link: abs(rails[link.ends[0]] - rails[link.ends[1]]))
    groups = []
    for link in row_links:
        right_edge += 9
        high, low = sorted(link.ends, key=lambda end: rails[end])
        lines = (
            Line(ends[high], rails[high], right_edge, rails[high], "drop", "other"),
            Line(right_edge, rails[high], right_edge, rails[low], "drop", "other"),
            Line(ends[low], rails[low], right_edge, rails[low], "drop", "other"),
        )
        title = "Stacked" if link.stack else "Connected"
        groups.append(ShapeGroup("links", title, lines=lines))
    return groups, right_edge


def _uplink_text(rail: Rail) -> str:
    return "Uplink" if rail.uplinks == 1 else f"{rail.uplinks} uplinks"


def _uplinks_width(rails: Iterable[Rail]) -> int:
    """Return the width that the uplinks of these switch lines need to the right of a row."""
    widths = (
        width_of(_uplink_text(rail), NOTE) + UPLINK_LENGTH + 5 for rail in rails if rail.uplinks
    )
    return math.ceil(max(widths, default=0))


def _draw_uplinks(
    rails: Iterable[Rail], heights: Mapping[str, int], ends: Mapping[str, int], right_edge: int
) -> Iterator[ShapeGroup]:
    """Draw each uplink as a line from the end of its switch line to a label beyond the brackets."""
    for rail in rails:
        if rail.uplinks:
            x, y = right_edge + UPLINK_LENGTH, heights[rail.key]
            yield ShapeGroup(
                "links",
                clean_text(f"Uplink of {rail.name}"),
                lines=(Line(ends[rail.key], y, x, y, "drop", "other"),),
                labels=(Label(x + 5, y + 3.5, _uplink_text(rail), NOTE),),
            )


def _draw_pool(
    row: TopologyRow, texts: tuple[str, ...], left: int, heights: RowHeights
) -> Iterator[ShapeGroup]:
    """Draw the storage pool as a box below the nodes of a diagram row.

    ``texts`` are the box's lines of text. Nothing is drawn if there are no texts or no nodes.
    """
    nodes = [column for column in row.columns if column.device.kind == "node"]
    if not texts or not nodes:
        return
    top = heights.bottom + POOL_GAP
    width = sum(column.width + GAP for column in nodes) - GAP
    lines = []
    x = left
    for column in nodes:
        lines.append(Line(x + PAD, heights.bottom, x + PAD, top, "drop", "storage"))
        x += column.width + GAP
    labels = []
    for index, text in enumerate(texts):
        face = NOTE if index else NAME
        fitted_text = truncate_text(clean_text(text), face, width - 2 * EDGE)
        if fitted_text:
            labels.append(Label(left + EDGE, top + 15 + LINE * index, fitted_text, face))
    box = Box(left, top, width, LINE * len(texts) + 8, "array")
    yield ShapeGroup(
        "array", clean_text(", ".join(texts)), (box,), tuple(lines), labels=tuple(labels)
    )


def _legend_items(topology: Topology, rows: list[TopologyRow]) -> Iterator[LegendItem]:
    ports = [port for device in topology.devices for port in device.ports]
    yield from families_in({port.family for port in ports})
    if any(port.mark for port in ports):
        yield LegendItem(topology.dot_legend, "other", "dot")
    if topology.links:
        yield LegendItem(_links_legend(topology.links))
    if any(rail.uplinks for rail in topology.rails):
        yield LegendItem("Uplink: cable to the client's network")
    rail_keys = [rail.key for row in rows for rail in row.rails]
    if len(set(rail_keys)) < len(rail_keys):
        yield LegendItem("A switch can appear in more than one row")


def _links_legend(links: tuple[RailLink, ...]) -> str:
    kind = "stacked" if all(link.stack for link in links) else "interconnected"
    text = f"Bracket on the right: {kind} switches"
    cables = links[0].cables
    if cables > 1 and all(link.cables == cables for link in links):
        text += f", {cables} cables"
    return text
