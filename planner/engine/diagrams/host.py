"""Lays out the host networking diagram.

From left to right, it shows networks, virtual switches, teams, ports and physical switches. Each
port's cable leads to a box that names the switch or other device at its far end.

Each box is a "block". A "branch" is a set of blocks that are connected to each other, such as a
team with its ports and networks. The branches are drawn one below the other.
"""

import math
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Literal

from planner.engine.core.hardware.similar_nodes import NodeGroup
from planner.engine.core.plan import Plan
from planner.engine.diagrams.host_blocks import (
    EDGE,
    HEAD,
    LINE,
    NETWORK,
    PAD,
    PORT,
    SWITCH,
    TEAM,
    Branch,
    HostBlock,
    block_heights,
    connected_branches,
)
from planner.engine.diagrams.host_data import (
    NO_SWITCH_TEXT,
    CableEnd,
    HostNetworking,
    host_alt_text,
    host_networking,
)
from planner.engine.diagrams.legend import WORDS, LegendItem, families_in, legend
from planner.engine.diagrams.shapes import Box, Diagram, Label, Line, ShapeGroup, common_family
from planner.engine.diagrams.text import NAME, NOTE, SMALL, clean_text, width_of, wrap_text

MARGIN = 12
GAP = 7  # between boxes of a column
BRANCH_GAP = 12  # between branches
CABLE_LENGTH = 22  # from a port to the box at the far end of its cable
MIN_END_WIDTH, MAX_END_WIDTH = 76, 124  # of that box
TOP = 34  # below the column headings
TRUNK_PITCH = 6  # between vertical lines of one gap
STRIPE_WIDTH = 4  # width of the color stripe at the left edge of a network
# Each of these has one entry per column.
HEADINGS = ("Host networks", "Virtual switch", "Team", "Ports")
KINDS: tuple[Literal["network", "switch-or-team", "port"], ...] = (
    "network",
    "switch-or-team",
    "switch-or-team",
    "port",
)
FILLS: tuple[Literal["node", "plate"], ...] = ("node", "plate", "plate", "node")


@dataclass(frozen=True, slots=True)
class HostFrame:
    """The x positions of the host diagram's columns and cable ends, and its total width."""

    column_xs: dict[int, int]  # only for the columns that have blocks
    ends_x: int
    width: int


@dataclass(frozen=True, slots=True)
class PlacedBlock:
    block: HostBlock
    x: int
    y: int

    @property
    def middle(self) -> float:
        """Return the y coordinate of the box's center, where connector lines attach."""
        return self.y + self.block.height / 2

    @property
    def right(self) -> int:
        return self.x + self.block.width


@dataclass(frozen=True, slots=True)
class LineGroup:
    """Connector lines in the host diagram that share one vertical segment, called their trunk.

    They lead from several boxes to one box, or from one box to several.
    """

    column: int  # column of the targets
    sources: tuple[HostBlock, ...]
    targets: tuple[HostBlock, ...]


def host_diagram(
    plan: Plan,
    nodes: NodeGroup,
    *,
    no_switch_text: str = NO_SWITCH_TEXT,
    cluster_legend: str = WORDS["cluster"],
) -> Diagram | None:
    """Draw the networking of identical nodes, or return None if they have no ports or networks.

    ``no_switch_text`` labels the far end of a port without a switch, and ``cluster_legend``
    explains the color of cluster traffic.
    """
    host = host_networking(plan, nodes, no_switch_text)
    branches = connected_branches(host)
    if not branches:
        return None
    line_groups = [_line_groups(branch) for branch in branches]
    frame = _frame(host, branches, line_groups)
    placed: dict[str, PlacedBlock] = {}
    top = float(TOP)
    for branch in branches:
        top = _place_branch(branch, frame, top, placed) + BRANCH_GAP
    groups = (
        _column_headings(host, frame),
        ShapeGroup("links", "Connections", lines=tuple(_links(line_groups, frame, placed))),
        *(_draw_cable(placed[port.key], port.end, frame) for port in host.ports),
        *(_draw_block(placed_block) for placed_block in placed.values()),
    )
    bottom = round(top - BRANCH_GAP + 12)
    key, bottom = _traffic_legend(branches, frame, bottom, cluster_legend)
    title = clean_text(f"Host networking for {nodes.who}")
    description = clean_text(host_alt_text(host, nodes))
    return Diagram(frame.width, bottom + 6, title, description, (*groups, key))


def _line_groups(branch: Branch) -> tuple[LineGroup, ...]:
    """Group the connector lines in one part of the host diagram by shared vertical segment.

    The lines from a virtual switch or NIC team to its ports form one group. All other lines are
    grouped by the box that they lead to.
    """
    groups: dict[tuple[str, str], list[tuple[HostBlock, HostBlock]]] = {}
    for source, target in branch.edges:
        fans_out = target.column == PORT and source.column != NETWORK
        key = ("from", source.key) if fans_out else ("to", target.key)
        groups.setdefault(key, []).append((source, target))
    line_groups = []
    for pairs in groups.values():
        sources = tuple(dict.fromkeys(source for source, _ in pairs))
        targets = tuple(dict.fromkeys(target for _, target in pairs))
        line_groups.append(LineGroup(targets[0].column, sources, targets))
    return tuple(line_groups)


def _frame(
    host: HostNetworking, branches: tuple[Branch, ...], line_groups: list[tuple[LineGroup, ...]]
) -> HostFrame:
    widths = {block.column: block.width for branch in branches for block in branch.blocks}
    trunk_counts = [Counter(group.column for group in groups) for groups in line_groups]
    x = MARGIN
    column_xs: dict[int, int] = {}
    for column in sorted(widths):
        if column_xs:  # the gap holds the trunks of the branch that has the most
            x += 20 + TRUNK_PITCH * max(counts[column] for counts in trunk_counts)
        column_xs[column] = x
        x += widths[column]
    if not host.ports:
        return HostFrame(column_xs, x, x + MARGIN)
    return HostFrame(column_xs, x + CABLE_LENGTH, x + CABLE_LENGTH + _end_width(host) + MARGIN)


def _end_width(host: HostNetworking) -> int:
    texts = [text for port in host.ports for text in (port.end.name, port.end.note)]
    text_width = max(width_of(clean_text(text), NAME) for text in texts)
    return min(MAX_END_WIDTH, max(MIN_END_WIDTH, math.ceil(text_width + 2 * EDGE)))


def _place_branch(
    branch: Branch, frame: HostFrame, top: float, placed: dict[str, PlacedBlock]
) -> float:
    """Add the blocks of a branch to ``placed``, and return the y of its bottom edge.

    The networks and the ports are each stacked, and centered on the height of the branch.
    """

    def place_at(block: HostBlock, y: float) -> None:
        placed[block.key] = PlacedBlock(block, frame.column_xs[block.column], round(y))

    slot_heights = block_heights(branch, GAP)
    networks, ports = branch.column(NETWORK), branch.column(PORT)
    networks_height = sum(slot_heights[block.key] + GAP for block in networks) - GAP
    ports_height = sum(block.height + GAP for block in ports) - GAP
    height = max(networks_height, ports_height, *(block.height for block in branch.blocks))

    y = top + (height - networks_height) / 2
    for block in networks:
        place_at(block, y + (slot_heights[block.key] - block.height) / 2)
        y += slot_heights[block.key] + GAP
    y = top + (height - ports_height) / 2
    for block in ports:
        place_at(block, y)
        y += block.height + GAP
    for block in (*branch.column(SWITCH), *branch.column(TEAM)):
        place_at(block, _center_y(block, branch, placed) - block.height / 2)
    return top + height


def _center_y(block: HostBlock, branch: Branch, placed: dict[str, PlacedBlock]) -> float:
    """Center a virtual switch or team on its networks, or on its ports if it carries none."""
    neighbors = branch.networks_through(block)
    if not neighbors:
        neighbors = tuple(edge.target for edge in branch.edges if edge.source == block)
    first, last = placed[neighbors[0].key], placed[neighbors[-1].key]
    return (first.y + last.y + last.block.height) / 2


def _links(
    line_groups: list[tuple[LineGroup, ...]], frame: HostFrame, placed: dict[str, PlacedBlock]
) -> Iterator[Line]:
    """Draw the line groups of each branch, with their trunks side by side in each gap."""
    for branch_groups in line_groups:
        trunks_by_column: Counter[int] = Counter()
        lines_by_target: Counter[str] = Counter()
        for group in branch_groups:
            x = frame.column_xs[group.column] - 10 - TRUNK_PITCH * trunks_by_column[group.column]
            yield from _draw_line_group(group, x, lines_by_target, placed)
            trunks_by_column[group.column] += 1
            lines_by_target.update(target.key for target in group.targets)


def _draw_line_group(
    group: LineGroup, x: int, lines_by_target: Counter[str], placed: dict[str, PlacedBlock]
) -> Iterator[Line]:
    """Join the blocks to a trunk at ``x``, entering each target below the lines it already has."""
    family = common_family({source.family for source in group.sources})
    ys = []
    for source in group.sources:
        place = placed[source.key]
        ys.append(place.middle)
        yield Line(place.right, place.middle, x, place.middle, "drop", source.family)
    for target in group.targets:
        place = placed[target.key]
        y = place.middle + TRUNK_PITCH * lines_by_target[target.key]
        if abs(y - ys[0]) <= 1:  # avoid a kink of one pixel
            y = ys[0]
        ys.append(y)
        yield Line(x, y, place.x, y, "drop", family)
    if max(ys) > min(ys):
        yield Line(x, min(ys), x, max(ys), "drop", family)


def _column_headings(host: HostNetworking, frame: HostFrame) -> ShapeGroup:
    y = TOP - 12
    labels = [Label(x, y, HEADINGS[column], NOTE) for column, x in frame.column_xs.items()]
    if host.ports:
        labels.append(Label(frame.ends_x, y, "Cabled to", NOTE))
    return ShapeGroup("legend", "Columns", labels=tuple(labels))


def _draw_cable(port: PlacedBlock, end: CableEnd, frame: HostFrame) -> ShapeGroup:
    """Draw a port's cable, and a box for the switch or other device at its far end."""
    width = frame.width - MARGIN - frame.ends_x
    text_width = width - 2 * EDGE
    is_switch = end.kind == "switch"
    name_face = NAME if is_switch else SMALL
    texts = [(line, name_face) for line in wrap_text(clean_text(end.name), name_face, text_width)]
    texts += [(line, SMALL) for line in wrap_text(clean_text(end.note), SMALL, text_width)]
    texts = texts[:2]  # the box is no higher than that of its port
    height = 2 * PAD + LINE * len(texts)
    top = round(port.middle - height / 2)
    box = Box(frame.ends_x, top, width, height, "plate" if is_switch else "card")
    cable = Line(port.right, port.middle, frame.ends_x, port.middle, "drop", port.block.family)
    labels = tuple(
        Label(frame.ends_x + EDGE, top + PAD + LINE * row - 3, text, face)
        for row, (text, face) in enumerate(texts, start=1)
    )
    return ShapeGroup("bus", clean_text(end.label), boxes=(box,), lines=(cable,), labels=labels)


def _draw_block(place: PlacedBlock) -> ShapeGroup:
    block = place.block
    boxes = [Box(place.x, place.y, block.width, block.height, FILLS[block.column])]
    if block.column == NETWORK:
        boxes.append(Box(place.x, place.y, STRIPE_WIDTH, block.height, "port", block.family))
    labels = []
    y = place.y + PAD
    for text, face in block.texts:
        y += HEAD if face is NAME else LINE
        labels.append(Label(place.x + EDGE, y - 3, text, face))
    kind = KINDS[block.column]
    return ShapeGroup(kind, clean_text(block.title), tuple(boxes), labels=tuple(labels))


def _traffic_legend(
    branches: tuple[Branch, ...], frame: HostFrame, top: int, cluster_legend: str
) -> tuple[ShapeGroup, int]:
    """Draw the legend below the host diagram, and return it with the y of its bottom edge."""
    blocks = [block for branch in branches for block in branch.blocks]
    families = {block.family for block in blocks if block.column == NETWORK} - {"other"}
    items = families_in(families, {**WORDS, "cluster": cluster_legend})
    blocks_with_traffic = [block for block in blocks if block.families]
    if any(block.family == "other" for block in blocks_with_traffic):
        items.append(LegendItem("Mixed or other traffic", "other", "line"))
    return legend(items, top=top, left=MARGIN, width=frame.width - MARGIN)
