"""Decides how wide the drawing, its sites and the boxes in each row are.

The drawing has a standard width, and grows beyond it only if a row would not fit otherwise.
"""

import math
from collections.abc import Sequence
from dataclasses import dataclass
from typing import NamedTuple

from planner.engine.analysis.connections.direct_cables import direct_partners
from planner.engine.core.hardware.host_ports import physical_port, ports
from planner.engine.core.plan import Plan
from planner.engine.diagrams.cluster.model import CLIENT_NETWORK, Cluster, Part, Site, Store
from planner.engine.diagrams.cluster.node_shapes import PORTS_PADDING, port_slots
from planner.engine.diagrams.cluster.options import DrawingOptions
from planner.engine.diagrams.cluster.part_shapes import min_store_width, pill_label
from planner.engine.diagrams.cluster.routing import GUTTER_LANE
from planner.engine.diagrams.cluster.servers import site_count
from planner.engine.diagrams.cluster.symbols import TOUCH_TARGET


class Slot(NamedTuple):
    """The least and the greatest width of a box or a gap."""

    least: float
    most: float


class Span(NamedTuple):
    x: float
    width: float

    @property
    def right(self) -> float:
        return self.x + self.width


@dataclass(frozen=True, slots=True)
class Format:
    """The measurements of the wide, the narrow or the compact drawing.

    ``upper_gap`` and ``lower_gap`` are the heights for the cables above and below the switches.
    """

    width: float
    margin: float
    columns: int
    node: Slot
    switch: Slot
    switch_gaps: Slot
    upper_gap: float
    lower_gap: float
    min_gap: float = 42  # between two rows, even without cables
    switch_height: float = 34
    pill_height: float = 46
    extra_for_sites: float = 80  # added to the width if sites are side by side


WIDE = Format(
    width=760,
    margin=14,
    columns=4,
    node=Slot(140, 212),
    switch=Slot(64, 230),
    switch_gaps=Slot(14, 40),
    upper_gap=136,
    lower_gap=84,
)
NARROW = Format(
    width=352,
    margin=4,
    columns=2,
    node=Slot(102, 180),
    switch=Slot(48, 150),
    switch_gaps=Slot(8, 30),
    upper_gap=96,
    lower_gap=70,
)
COMPACT = Format(
    width=420,
    margin=2,
    columns=3,
    node=Slot(128, 170),
    switch=Slot(64, 150),
    switch_gaps=Slot(12, 36),
    upper_gap=42,
    lower_gap=28,
    min_gap=28,
    switch_height=26,
    pill_height=28,
    extra_for_sites=460,
)
NODE_GAPS, SITE_GAPS, BOTTOM_GAPS = Slot(14, 18), Slot(14, 14), Slot(10, 36)
MIN_PITCH, MARK_PITCH = 11, 17  # between the ports of a node


def format_of(options: DrawingOptions) -> Format:
    if options.compact:
        return COMPACT
    return NARROW if options.narrow else WIDE


def columns_for(plan: Plan, options: DrawingOptions) -> int:
    """Return how many nodes fit side by side in the drawing."""
    is_wide = options.compact and site_count(plan) > 1
    drawing_format = WIDE if is_wide else format_of(options)
    port_counts = [len(set(map(physical_port, ports(node)))) for node in plan.nodes]
    node_width = _ports_width(max(port_counts, default=0), options, MIN_PITCH)
    gap = NODE_GAPS.least
    max_columns = int(
        (drawing_format.width - 2 * drawing_format.margin + gap) // (node_width + gap)
    )
    preferred_columns = len(plan.nodes) if _avoids_stack(plan, options) else drawing_format.columns
    columns = max(1, min(preferred_columns, max_columns))
    if options.narrow:  # each site has a row of its own
        return columns * max(1, site_count(plan))
    return columns


def _ports_width(count: int, options: DrawingOptions, pitch: float) -> float:
    """Return the width of a node's row of ports. Ports that are links are further apart."""
    return count * (TOUCH_TARGET if options.links else pitch) + PORTS_PADDING


def _avoids_stack(plan: Plan, options: DrawingOptions) -> bool:
    """Return whether showing every node is worth one more column than usual."""
    if site_count(plan) > 1:
        return False
    if len(plan.nodes) == 3:  # a stack would hide the effect of a failure, or direct cables
        return bool(options.failure or options.links or direct_partners(plan))
    return len(plan.nodes) == 5 and format_of(options) is WIDE


def least_width(slots: Sequence[Slot], gaps: Slot) -> float:
    return sum(slot.least for slot in slots) + gaps.least * max(0, len(slots) - 1)


def arrange(slots: Sequence[Slot], row: Span, gaps: Slot) -> list[Span]:
    """Center boxes in a row. The boxes and the gaps all grow by the same share of their range."""
    gap_count = max(0, len(slots) - 1)
    spare = row.width - least_width(slots, gaps)
    max_box_growth = sum(max(0, slot.most - slot.least) for slot in slots)
    max_growth = max_box_growth + gap_count * (gaps.most - gaps.least)
    share = max(0, min(1, spare / max_growth)) if max_growth else 0
    widths = [slot.least + share * max(0, slot.most - slot.least) for slot in slots]
    gap = gaps.least + share * (gaps.most - gaps.least)
    x = row.x + (row.width - sum(widths) - gap_count * gap) / 2
    spans = []
    for width in widths:
        spans.append(Span(x, width))
        x += width + gap
    return spans


def box_slot(box: Store | Part) -> Slot:
    """Return the slot of an array, the pool, or a part outside the cluster."""
    if isinstance(box, Store):
        is_empty = not box.volumes and not any(controller.part for controller in box.controllers)
        return Slot(min_store_width(box), 230 if is_empty else 350)
    natural = pill_label(box, 240).width + 36
    return Slot(102 if box.id == CLIENT_NETWORK else 112, max(140, natural))


class Widths:
    """The width of a cluster's drawing, and the span of each of its ``sites``.

    Sites are side by side. On a phone, they are one below the other, and the cables between them
    run through a ``gutter`` on the right. ``shared`` holds the boxes that go below all sites.
    """

    def __init__(self, cluster: Cluster, options: DrawingOptions) -> None:
        self.cluster = cluster
        self.options = options
        self.format = format_of(options)
        self.framed = cluster.sites[0].part is not None  # whether each site has a frame
        self.padding = 0
        if self.framed:
            self.padding = 6 if options.narrow else 12
        self.shared = tuple(box for box in cluster.shared if self._goes_below_sites(box))
        self._beside_arrays = [box for box in cluster.shared if not self._goes_below_sites(box)]

        margin = self.format.margin
        standard_width = self.format.width - 2 * margin
        min_site_widths = [self._least_width(site) for site in cluster.sites]
        self.gutter: float | None = None
        if options.narrow:
            gutter_width = self._cables_between_sites() * GUTTER_LANE
            site_width = max(standard_width - gutter_width, *min_site_widths)
            self.whole = Span(margin, site_width + gutter_width)
            self.sites = [Span(margin, site_width)] * len(cluster.sites)
            self.gutter = margin + site_width + GUTTER_LANE
        else:
            slots = [Slot(width, width + standard_width) for width in min_site_widths]
            preferred_width = standard_width + (self.format.extra_for_sites if self.framed else 0)
            self.whole = Span(margin, max(preferred_width, least_width(slots, SITE_GAPS)))
            self.sites = arrange(slots, self.whole, SITE_GAPS)
        self.total = math.ceil(self.whole.width + 2 * margin)

    def _goes_below_sites(self, box: Store | Part) -> bool:
        return self.framed or (self.options.narrow and isinstance(box, Part))

    def inside(self, index: int) -> Span:
        x, width = self.sites[index]
        return Span(x + self.padding, width - 2 * self.padding)

    def for_nodes(self, index: int) -> Span:
        x, width = self.inside(index)
        return Span(x, width - self._stack_overhang(self.cluster.sites[index]))

    def node_slot(self) -> Slot:
        count = max(map(port_slots, self.cluster.servers), default=0)
        ports = _ports_width(count, self.options, MARK_PITCH if self.options.marks else MIN_PITCH)
        return Slot(max(self.format.node.least, ports), max(self.format.node.most, ports))

    def switch_slots(self, site: Site) -> list[Slot]:
        """Return a slot for each switch, and a last one for direct cables that pass them."""
        slots = [self.format.switch] * len(site.switches)
        on_nodes = {port.id for server in site.servers for port in server.ports}
        on_arrays = {port.id for store in self.cluster.stores for port in store.ports}
        direct_cables = sum(
            cable.a in on_nodes and cable.b in on_arrays for cable in self.cluster.cables
        )
        if site.switches and direct_cables:
            slots.append(Slot(direct_cables * 7, direct_cables * 40))
        return slots

    def bottom_row(self, site: Site) -> list[Store | Part]:
        """Return the boxes below the switches, from left to right.

        Directly cabled arrays follow the others, as their cables pass to the right of the switches.
        """
        far_ends = {cable.b for cable in self.cluster.cables}

        def is_cabled_directly(store: Store) -> bool:
            return any(port.id in far_ends for port in store.ports)

        stores = sorted(site.stores, key=is_cabled_directly)
        witness = [box for box in self._beside_arrays if box == self.cluster.remote_witness]
        others = [box for box in self._beside_arrays if box not in witness]
        return [*witness, *filter(None, [site.client_network]), *stores, *others]

    def _least_width(self, site: Site) -> float:
        nodes = least_width([self.node_slot()] * len(site.servers), NODE_GAPS)
        rows = (
            nodes + self._stack_overhang(site),
            least_width(self.switch_slots(site), self.format.switch_gaps),
            least_width([box_slot(box) for box in self.bottom_row(site)], BOTTOM_GAPS),
        )
        return max(120, *rows) + 2 * self.padding

    def _stack_overhang(self, site: Site) -> float:
        """Return how far a stack in the last column would stick out beyond the margin."""
        is_stack = bool(site.servers) and site.servers[-1].count > 1
        return 6 if is_stack and self.format is not WIDE else 0

    def _cables_between_sites(self) -> int:
        sites: dict[str | None, int] = {}
        for index, site in enumerate(self.cluster.sites):
            sites |= {switch.id: index for switch in site.switches}
            sites |= {port.id: index for port in site.ports}
        return sum(
            sites[cable.a] != sites[cable.b] for cable in self.cluster.cables if cable.b in sites
        )
