"""Places the parts of a cluster in rows: nodes, switches, storage, and what the sites share.

Sites are side by side, or one below the other on a phone. The drawing has a standard width, and
grows beyond it only if a row would not fit otherwise.
"""

import math
from collections.abc import Sequence
from dataclasses import dataclass

from planner.diagrams.cluster.labels import BADGE, LABEL, fit
from planner.diagrams.cluster.model import CLIENT_NETWORK, Cluster, Part, Site, Store
from planner.diagrams.cluster.node_shapes import (
    MIN_PITCH,
    node_port_shapes,
    node_shape,
    node_style,
    port_slots,
)
from planner.diagrams.cluster.options import DrawingOptions
from planner.diagrams.cluster.part_shapes import (
    StoreShape,
    min_store_width,
    pill_height,
    pill_label,
    pill_shape,
    switch_label,
    switch_shape,
)
from planner.diagrams.cluster.routing import DOWN, LANE, UP, Places, Plug, Router
from planner.diagrams.cluster.rows import Slot, arrange, least_width
from planner.diagrams.cluster.shapes import Group, Rect, Shape
from planner.diagrams.cluster.symbols import TARGET, badge, mark


@dataclass(frozen=True, slots=True)
class Format:
    """The measurements of the wide or the narrow drawing.

    ``upper_gap`` and ``lower_gap`` are the heights that the cables above and below the switches get.
    """

    width: float
    margin: float
    columns: int
    node: Slot
    switch: Slot
    switch_gaps: Slot
    upper_gap: float
    lower_gap: float


WIDE = Format(760, 14, 4, Slot(140, 212), Slot(64, 230), Slot(14, 40), 136, 84)
NARROW = Format(352, 4, 2, Slot(102, 180), Slot(48, 150), Slot(8, 30), 96, 66)
NODE_GAP, SITE_GAP, SITE_PADDING, ROW_GAP = 14, 12, 10, 14
BOTTOM_GAPS = Slot(10, 36)


def format_of(options: DrawingOptions) -> Format:
    return NARROW if options.narrow else WIDE


def columns_for(options: DrawingOptions, ports: int, sites: int) -> int:
    """Return how many nodes fit in the drawing if each has this many ``ports``."""
    form = format_of(options)
    node_width = ports * (TARGET if options.links else MIN_PITCH) + 4
    fitting = int((form.width - 2 * form.margin + NODE_GAP) // (node_width + NODE_GAP))
    columns = max(1, min(form.columns, fitting))
    return columns * max(1, sites) if options.narrow else columns


class Layout:
    """The size and the shapes of a cluster's drawing."""

    def __init__(self, cluster: Cluster, options: DrawingOptions) -> None:
        self.cluster, self.options, self.form = cluster, options, format_of(options)
        self._places = Places()
        self._frames: list[Shape] = []
        self._nodes: list[Shape] = []
        self._network: list[Shape] = []
        self._storage: list[Shape] = []
        self._framed = cluster.sites[0].part is not None
        self._padding = (6 if options.narrow else SITE_PADDING) if self._framed else 0
        self._shared = cluster.shared
        self._beside_arrays: tuple[Store | Part, ...] = ()
        if not self._framed:
            beside = [e for e in cluster.shared if isinstance(e, Store) or not options.narrow]
            self._beside_arrays = tuple(beside)
            self._shared = tuple(each for each in cluster.shared if each not in beside)
        self._columns, self.width = self._share_width()
        self.height = math.ceil(self._place_rows() + self.form.margin)

    def shapes(self) -> tuple[Shape, ...]:
        """Return the shapes in painting order, with those of later wizard steps faded."""
        router, upto = Router(self.cluster.cables, self._places), self.options.upto
        network = Group([*router.shapes(), *self._network, *router.sockets])
        storage = Group(self._storage)
        return (
            *self._frames,
            Group(network.shapes, "is-later") if upto else network,
            Group(storage.shapes, "is-later") if upto == "nodes" else storage,
            *self._nodes,
        )

    def _node_slot(self) -> Slot:
        pitch = TARGET if self.options.links else 17 if self.options.marks else MIN_PITCH
        ports = max(map(port_slots, self.cluster.servers), default=0) * pitch + 4
        return Slot(max(self.form.node.least, ports), max(self.form.node.most, ports))

    def _switch_slots(self, site: Site) -> list[Slot]:
        """Return a slot for each switch, and a last one for direct cables that pass them."""
        slots = [self.form.switch] * len(site.switches)
        on_nodes = {port.id for server in site.servers for port in server.ports}
        on_arrays = {port.id for store in self.cluster.stores for port in store.ports}
        direct = sum(c.a in on_nodes and c.b in on_arrays for c in self.cluster.cables)
        return [*slots, Slot(direct * 7, direct * 40)] if direct and slots else slots

    def _bottom_row(self, site: Site) -> list[Store | Part]:
        return [*filter(None, [site.client_network]), *site.stores, *self._beside_arrays]

    def _slot(self, item: Store | Part) -> Slot:
        if isinstance(item, Store):
            return Slot(min_store_width(item), 340)
        natural = pill_label(item, 240).width + 36
        return Slot(100 if item.id == CLIENT_NETWORK else 112, max(140, natural))

    def _least_width(self, site: Site) -> float:
        rows = (
            least_width([self._node_slot()] * len(site.servers), NODE_GAP),
            least_width(self._switch_slots(site), self.form.switch_gaps.least),
            least_width([self._slot(e) for e in self._bottom_row(site)], BOTTOM_GAPS.least),
        )
        return max(120, *rows) + 2 * self._padding + self._stack_overhang(site)

    def _stack_overhang(self, site: Site) -> float:
        """Return the room that the sheets behind a stack in the last column need."""
        is_stack = bool(site.servers) and site.servers[-1].count > 1
        return 6 if is_stack and self.options.narrow else 0

    def _share_width(self) -> tuple[list[tuple[float, float]], int]:
        """Return the (x, width) of each site, and the width of the drawing."""
        form, least = self.form, [self._least_width(site) for site in self.cluster.sites]
        inner = form.width - 2 * form.margin
        if not self.options.narrow:
            slots = [Slot(each, each + inner) for each in least]
            inner = max(inner + 60 * self._framed, least_width(slots, SITE_GAP))
            columns = arrange(slots, form.margin, inner, Slot(SITE_GAP, SITE_GAP))
            return columns, math.ceil(inner + 2 * form.margin)
        gutter = self._cables_between_sites() * LANE
        width = max(inner - gutter, *least)
        self._places.gutter = form.margin + width + LANE
        return [(form.margin, width)] * len(least), math.ceil(width + gutter + 2 * form.margin)

    def _cables_between_sites(self) -> int:
        sites = {
            each.id: index
            for index, site in enumerate(self.cluster.sites)
            for each in (
                *site.switches,
                *(p for e in (*site.servers, *site.stores) for p in e.ports),
            )
        }
        return sum(sites[c.a] != sites[c.b] for c in self.cluster.cables if c.b and c.b in sites)

    def _place_rows(self) -> float:
        """Place everything from top to bottom, and return where it ends."""
        y, notice = self.form.margin, self.cluster.notice
        if notice:
            height = fit(notice, BADGE, self.width - 40).height + 6
            self._nodes += badge(
                self.width / 2, y + height / 2, notice, "is-failed", self.width - 20
            )
            y += height + 8
        indexes = list(range(len(self.cluster.sites)))
        for band in [[index] for index in indexes] if self.options.narrow else [indexes]:
            y = self._place_sites(band, y) + ROW_GAP
        slots = [self._slot(item) for item in self._shared]
        inner = self.width - 2 * self.form.margin
        fits = least_width(slots, BOTTOM_GAPS.least) <= inner * (0.8 if self.options.narrow else 1)
        for row in [self._shared] if fits else [[item] for item in self._shared]:
            if row:
                y = self._place_boxes(row, None, (self.form.margin, inner), y) + ROW_GAP
        return y - ROW_GAP

    def _inner(self, index: int) -> tuple[float, float]:
        x, width = self._columns[index]
        return x + self._padding, width - 2 * self._padding

    def _place_sites(self, band: Sequence[int], top: float) -> float:
        """Place sites side by side, with their rows at the same height."""
        sites = [(index, self.cluster.sites[index]) for index in band]
        titles = [fit(s.part.title, LABEL, self._inner(i)[1] - 20) for i, s in sites if s.part]
        header = max((max(TARGET, title.height + 11) for title in titles), default=0)
        has_badges = any(server.count > 1 or server.state for server in self.cluster.servers)
        y = self._place_nodes(sites, top + header + (16 if has_badges else 0))
        has_cables = bool(self.cluster.cables)
        tight = 0.74 if self._framed else 1
        if any(site.switches for _, site in sites):
            y = self._place_switches(sites, y + (self.form.upper_gap * tight if has_cables else 36))
            y += self.form.lower_gap if self._has_lower_cables() else 30
        else:
            y += self.form.upper_gap if has_cables else 36
        y = max(self._place_boxes(self._bottom_row(s), i, self._inner(i), y) for i, s in sites)
        y += self._padding
        for (index, site), title in zip(sites, titles, strict=False):
            if site.part:
                x, width = self._columns[index]
                style = "d-site is-failed" if site.part.state else "d-site"
                label = [
                    Rect(x + 3, top + 2, title.width + 16, header - 2, "d-target", 6),
                    *title.at(x + 11, top + header / 2 + 1),
                    *mark(x + width - 14, top + 14, site.part.state),
                ]
                self._frames.append(Rect(x, top, width, y - top, style, 10))
                self._frames.append(Group(label, part=site.part.id, component=site.part.component))
        return y

    def _has_lower_cables(self) -> bool:
        on_nodes = {port.id for server in self.cluster.servers for port in server.ports}
        return any(cable.a not in on_nodes for cable in self.cluster.cables) or any(
            store.ports for store in self.cluster.stores
        )

    def _place_nodes(self, sites: Sequence[tuple[int, Site]], y: float) -> float:
        if not self.cluster.servers:
            box = Rect(self.width / 2 - 100, y, 200, 90, "d-missing", 6)
            label = fit("No nodes yet", LABEL, box.width).at(box.center, y + 45, "middle")
            self._nodes += [box, *label]
            return box.bottom
        rooms = [
            (self._inner(index)[1] - self._stack_overhang(site) + NODE_GAP) / len(site.servers)
            for index, site in sites
            if site.servers
        ]
        if not rooms:
            return y
        width = min(self._node_slot().most, min(rooms) - NODE_GAP)
        style = node_style([server for _, site in sites for server in site.servers], width)
        for index, site in sites:
            left, room = self._inner(index)
            slots, gaps = [Slot(width, width)] * len(site.servers), Slot(NODE_GAP, NODE_GAP + 4)
            boxes = arrange(slots, left, room - self._stack_overhang(site), gaps)
            for server, (x, _) in zip(site.servers, boxes, strict=True):
                outline = Rect(x, y, width, style.height)
                ports, places = node_port_shapes(
                    server, outline, selectable=bool(self.options.links)
                )
                self._nodes += [node_shape(server, x, y, style), *ports]
                for port, place in places.items():
                    self._places.ports[port] = Plug(place, outline.bottom + 6, DOWN, index)
        return y + style.height

    def _place_switches(self, sites: Sequence[tuple[int, Site]], y: float) -> float:
        rows = [
            (
                index,
                site,
                arrange(self._switch_slots(site), *self._inner(index), self.form.switch_gaps),
            )
            for index, site in sites
        ]
        labels = (
            switch_label(part, width)
            for _, site, row in rows
            for part, (_, width) in zip(site.switches, row, strict=False)
        )
        height = max(34, *(label.height + 10 for label in labels))
        for index, site, row in rows:
            boxes = [Rect(x, y, width, height) for x, width in row]
            if len(boxes) > len(site.switches):
                self._places.corridors[index] = boxes.pop()
            for part, box in zip(site.switches, boxes, strict=True):
                self._places.switches[part.id] = box, index
                self._network.append(switch_shape(part, box))
        return y + height

    def _place_boxes(
        self, items: Sequence[Store | Part], site: int | None, span: tuple[float, float], y: float
    ) -> float:
        """Place a row of arrays and pills, with the pills centered on the tallest box."""
        row = list(
            zip(items, arrange([self._slot(e) for e in items], *span, BOTTOM_GAPS), strict=True)
        )
        stores = [(StoreShape(e, width), x) for e, (x, width) in row if isinstance(e, Store)]
        pills = [
            (e, x, width, pill_height(e, width)) for e, (x, width) in row if isinstance(e, Part)
        ]
        height = max([0, *(store.height for store, _ in stores), *(pill[3] for pill in pills)])
        for store, x in stores:
            self._storage += store.shapes(x, y)
            for port, place in store.port_places(x).items():
                self._places.ports[port] = Plug(place, y - 6, UP, site or 0)
        for part, x, width, own in pills:
            box = Rect(x, y + (height - own) / 2, width, own)
            is_network = part.id == CLIENT_NETWORK
            (self._network if is_network else self._storage).append(pill_shape(part, box))
            if is_network:
                self._places.clients[site or 0] = box
        return y + height
