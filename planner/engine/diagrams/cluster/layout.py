"""Places the parts of a cluster in rows: nodes, switches, storage, and what the sites share.

A "server" is one node, or a stack that stands for several. A "store" is an array or the pool, and a
"pill" is a rounded box, such as the witness. A "corridor" is a gap in the row of switches through
which direct cables reach an array. A "pin" is the number of a finding.
"""

import math
from collections.abc import Sequence
from itertools import pairwise

from planner.engine.core.paths import first_field
from planner.engine.diagrams.cluster.labels import BADGE, LABEL, fit
from planner.engine.diagrams.cluster.model import (
    CLIENT_NETWORK,
    Cable,
    Cluster,
    Part,
    Server,
    Site,
    Store,
    ports_of,
)
from planner.engine.diagrams.cluster.node_shapes import (
    NodeStyle,
    badge_text,
    node_port_shapes,
    node_shape,
    node_style,
)
from planner.engine.diagrams.cluster.options import DrawingOptions
from planner.engine.diagrams.cluster.part_shapes import (
    StoreShape,
    pill_height,
    pill_shape,
    site_header_height,
    site_shapes,
    switch_shapes,
)
from planner.engine.diagrams.cluster.pins import Anchor, pin_shapes
from planner.engine.diagrams.cluster.routing import (
    DOWN,
    LANE,
    UP,
    PlacedSwitch,
    Places,
    Plug,
    Router,
)
from planner.engine.diagrams.cluster.shapes import Group, Path, Rect, Shape, short
from planner.engine.diagrams.cluster.symbols import badge
from planner.engine.diagrams.cluster.widths import (
    BOTTOM_GAPS,
    NODE_GAPS,
    WIDE,
    Slot,
    Span,
    Widths,
    arrange,
    box_slot,
    least_width,
)

ROW_GAP = 14
BADGE_HEIGHT = 16  # kept free above the nodes
POOL_LINE_GAP = 18
MESH_CABLE_HEIGHT = 5  # added for each direct cable between two nodes
GAP_SCALE_IN_SITES = 0.74  # rows are closer together if sites are side by side
# Wide gaps push an array to the right, where its direct cables pass the row of switches.
CORRIDOR_GAPS = Slot(BOTTOM_GAPS.least, 200)
Band = Sequence[tuple[int, Site]]  # sites that are side by side, with their indexes


class Layout:
    """The size and the shapes of a cluster's drawing.

    The constructor places the rows from top to bottom. Each step takes the y coordinate to start
    at, adds its shapes to a layer, and returns the y coordinate at which it ended. ``shapes`` then
    routes the cables between the recorded positions.
    """

    def __init__(self, cluster: Cluster, options: DrawingOptions) -> None:
        self._cluster = cluster
        self._options = options
        self._widths = Widths(cluster, options)
        self._format = self._widths.format

        # The layers of shapes
        self._frames: list[Shape] = []
        self._nodes: list[Shape] = []
        self._network: list[Shape] = []
        self._storage: list[Shape] = []

        # The positions that cables, lines and pins attach to
        self._places = Places(gutter=self._widths.gutter)
        self._chassis: list[Rect] = []
        self._outlines: dict[str, Rect] = {}
        self._boxes: dict[Store | Part, Rect] = {}
        self._pool: Rect | None = None  # only if nothing is to the right of it

        self.width = self._widths.total
        self.height = math.ceil(self._place_rows() - ROW_GAP + self._format.margin)

    def shapes(self) -> tuple[Shape, ...]:
        """Return the shapes in painting and tab order, with those of later wizard steps faded."""
        router = Router(self._cluster.cables, self._places)
        network_style = "is-later" if self._options.upto else ""
        storage_style = "is-later" if self._options.upto == "nodes" else ""

        def is_direct_storage(cable: Cable) -> bool:
            return cable.role == "storage" and cable.b in self._places.ports

        shapes = [
            *self._frames,
            Group(self._pool_line(), storage_style),
            Group(router.shapes(lambda cable: not is_direct_storage(cable)), network_style),
            Group(router.shapes(is_direct_storage), storage_style),
            *self._nodes,
            Group([*self._network, *router.sockets], network_style),
            Group([*self._witness_line(), *self._storage], storage_style),
        ]
        if self._options.pins:
            anchors = self._box_anchors() | self._node_anchors()
            shapes += pin_shapes(self._options.pins, anchors, self.width)
        return tuple(shapes)

    def _box_anchors(self) -> dict[str, Anchor]:
        """Return the corner for the pin of each part below the nodes, by path."""
        anchors = {}
        for group in (*self._network, *self._storage):
            if not isinstance(group, Group) or not group.part:
                continue
            box = group.shapes[0]
            if not isinstance(box, Rect):
                continue
            if group.part in self._places.switches:  # few cables arrive at the bottom right
                anchors[group.part] = Anchor(group.part, box.right - 8, box.bottom)
            else:
                anchors[group.part] = Anchor(group.part, box.x, box.y - 2)
        if self._cluster.stores:
            first_store = self._cluster.stores[0]
            box = self._boxes[first_store]
            anchors["storage"] = Anchor(first_store.part.id, box.x, box.y - 2)
        return anchors

    def _node_anchors(self) -> dict[str, Anchor]:
        """Return the place for the pin of each node and each of its ports, by path.

        The nodes inside a stack use the places of the node in front.
        """
        anchors = {}
        for server in self._cluster.servers:
            outline = self._outlines[server.id]
            for node_id in (server.id, *server.behind):
                anchors[node_id] = Anchor(server.id, outline.x + 3, outline.y + 2)
                for port in server.ports:
                    plug = self._places.ports[port.id]
                    port_id = node_id + port.id.removeprefix(server.id)
                    anchors[port_id] = Anchor(f"{server.id}/ports", plug.x, plug.y + 14)
        return anchors

    def _witness_line(self) -> list[Shape]:
        """Join a remote witness to the client's network, which is beside or above it."""
        part = self._cluster.remote_witness
        if part is None or part not in self._boxes:
            return []
        box = self._boxes[part]
        client = self._places.clients[0]
        if not self._options.narrow:
            line = f"M{short(box.right)} {short(box.y + box.height / 2)}H{short(client.x)}"
        else:
            line = f"M{short(client.center)} {short(client.bottom)}V{short(box.y)}"
        return [Path(line, "d-site-link is-down" if part.state else "d-site-link")]

    def _pool_line(self) -> list[Shape]:
        """Join the pool to the nodes that hold its drives, passing to the right of the cables."""
        pool = self._pool
        nodes = self._chassis
        if pool is None or not nodes or self._widths.framed or self._options.narrow:
            return []
        obstacles = (pool, *nodes, *(switch.box for switch in self._places.switches.values()))
        x = min(self.width - 2, max(box.right for box in obstacles) + POOL_LINE_GAP)
        start = f"M{short(nodes[0].right)} {short(nodes[0].y + nodes[0].height / 2)}"
        line = f"{start}H{short(x)}V{short(pool.y + pool.height / 2)}H{short(pool.right)}"
        return [Path(line, "d-pool-link")]

    def _place_rows(self) -> float:
        # If parts can be selected, the notice comes last, so that they stay put when it appears.
        is_notice_last = bool(self._options.links)
        y = self._format.margin
        if not is_notice_last:
            y = self._place_notice(y)
        sites = list(enumerate(self._cluster.sites))
        if self._options.narrow:
            for site in sites:
                y = self._place_sites([site], y)
        else:
            y = self._place_sites(sites, y)
        y = self._place_shared(y)
        if is_notice_last:
            y = self._place_notice(y)
        return y

    def _place_notice(self, y: float) -> float:
        notice = self._cluster.notice
        max_width = self._widths.whole.width
        if not notice:
            return y
        height = fit(notice, BADGE, max_width - 20).height + 6
        style = "is-failed" if self._cluster.is_placed else ""
        self._nodes += badge(self.width / 2, y + height / 2, notice, style, max_width)
        return y + height + ROW_GAP

    def _place_sites(self, band: Band, top: float) -> float:
        """Place sites side by side, with their rows at the same height."""
        widths = self._widths
        frames = [(site.part, widths.sites[index]) for index, site in band if site.part]
        gap_scale = GAP_SCALE_IN_SITES if frames and self._format is WIDE else 1

        y = top + max((site_header_height(part, span.width) for part, span in frames), default=0)
        if self._options.links or any(map(badge_text, self._cluster.servers)):
            y += BADGE_HEIGHT
        y = self._place_nodes(band, y)
        y += self._gap_below_nodes(gap_scale)
        y += MESH_CABLE_HEIGHT * self._count_cables_between_nodes(band)
        if any(site.switches for _, site in band):
            y = self._place_switches(band, y)
            y += self._gap_below_switches(gap_scale)

        bottom = y
        for index, site in band:
            row_bottom = self._place_boxes(widths.bottom_row(site), widths.inside(index), y, index)
            bottom = max(bottom, row_bottom)
        bottom += widths.padding
        for part, span in frames:
            self._frames += site_shapes(part, Rect(span.x, top, span.width, bottom - top))
        return bottom + ROW_GAP

    def _gap_below_nodes(self, scale: float) -> float:
        if any(cable.b for cable in self._cluster.cables):
            return self._format.upper_gap * scale
        return ROW_GAP if self._options.focus == "nodes" else self._format.min_gap

    def _count_cables_between_nodes(self, band: Band) -> int:
        node_ports = {port.id for _, site in band for port in ports_of(site.servers, ())}
        return sum(cable.b in node_ports for cable in self._cluster.cables)

    def _gap_below_switches(self, scale: float) -> float:
        """Return the height for the lower cables, with a lane for each link that passes there."""
        gap = self._format.min_gap + LANE * _count_long_switch_links(self._cluster)
        has_array_ports = any(store.ports for store in self._cluster.stores)
        has_uplinks = any(site.client_network for site in self._cluster.sites)
        if has_array_ports or has_uplinks:
            return max(self._format.lower_gap * scale, gap)
        return gap

    def _place_nodes(self, band: Band, y: float) -> float:
        """Place the nodes of all sites in a band, as wide as the most crowded site allows."""
        if not self._cluster.servers:
            box = Rect(self.width / 2 - 100, y, 200, 90, "d-missing", 6)
            self._nodes += [box, *fit("No nodes yet", LABEL, 200).at(box.center, y + 45, "middle")]
            return box.bottom
        sites = [(index, site) for index, site in band if site.servers]
        if not sites:
            return y

        width = self._widths.node_slot().most
        for index, site in sites:
            pitch = (self._widths.for_nodes(index).width + NODE_GAPS.least) / len(site.servers)
            width = min(width, pitch - NODE_GAPS.least)
        servers = [server for _, site in sites for server in site.servers]
        style = node_style(servers, width, compact=self._options.compact)

        for index, site in sites:
            slots = [Slot(width, width)] * len(site.servers)
            spans = arrange(slots, self._widths.for_nodes(index), NODE_GAPS)
            for server, span in zip(site.servers, spans, strict=True):
                self._add_node(server, span.x, y, style, index)
        return y + style.height

    def _add_node(self, server: Server, x: float, y: float, style: NodeStyle, site: int) -> None:
        outline = Rect(x, y, style.width, style.height)
        ports, x_by_port = node_port_shapes(server, outline, selectable=bool(self._options.links))
        self._nodes += [node_shape(server, x, y, style, self._options.node_noun), *ports]
        self._outlines[server.id] = outline
        self._chassis.append(Rect(x, y + style.tray_height, style.width, style.chassis_height))
        for port_id, port_x in x_by_port.items():
            self._places.ports[port_id] = Plug(port_x, outline.bottom + 6, DOWN, site)

    def _place_switches(self, band: Band, y: float) -> float:
        switches: list[tuple[Part, Rect, int]] = []
        corridors: dict[int, Span] = {}
        for index, site in band:
            slots = self._widths.switch_slots(site)
            row = arrange(slots, self._widths.inside(index), self._format.switch_gaps)
            if len(row) > len(site.switches):  # the extra slot is for direct cables
                corridors[index] = row.pop()
            for part, (x, width) in zip(site.switches, row, strict=True):
                switches.append((part, Rect(x, y, width, 0), index))
        boxes = [(part, box) for part, box, _ in switches]
        shapes, height = switch_shapes(boxes, self._format.switch_height)
        self._network += shapes
        for part, box, index in switches:
            self._places.switches[part.id] = PlacedSwitch(Rect(box.x, y, box.width, height), index)
        for index, (x, width) in corridors.items():
            self._places.corridors[index] = Rect(x, y, width, height)
        return y + height

    def _place_shared(self, y: float) -> float:
        """Place what the sites share, in as few rows as it fits in comfortably."""
        boxes = list(self._widths.shared)
        whole = self._widths.whole
        bottom = self._place_around_site_link(boxes, y)
        if bottom is not None:
            return bottom + ROW_GAP

        witness = self._cluster.remote_witness
        if witness and witness in boxes:
            client = self._places.clients[0]
            width = max(client.width, box_slot(witness).least)
            below_client = Span(max(whole.x, client.center - width / 2), width)
            y = self._place_boxes([witness], below_client, y) + ROW_GAP
            boxes.remove(witness)

        while boxes:  # Each row takes as many boxes as fit, but at least one.
            count = len(boxes)
            while count > 1 and not _fits(boxes[:count], whole):
                count -= 1
            y = self._place_boxes(boxes[:count], whole, y) + ROW_GAP
            del boxes[:count]
        return y

    def _place_around_site_link(self, boxes: Sequence[Store | Part], y: float) -> float | None:
        """Center the link between two sites below them, with the other boxes on either side.

        Place nothing and return None unless there are two sites and one link, and all boxes fit.
        """
        parts = [box for box in boxes if isinstance(box, Part)]
        links = [part for part in parts if first_field(part.id) == "site_links"]
        if self._options.narrow or len(self._widths.sites) != 2 or len(links) != 1:
            return None
        link = links[0]
        other_boxes = [box for box in boxes if box is not link]
        left_boxes, right_boxes = other_boxes[:-1], other_boxes[-1:]

        left_site, right_site = self._widths.sites
        center = (left_site.right + right_site.x) / 2
        link_width = box_slot(link).most
        clearance = link_width / 2 + BOTTOM_GAPS.most / 2
        left_span = Span(left_site.x, center - clearance - left_site.x)
        right_span = Span(center + clearance, right_site.right - center - clearance)
        if not (_fits(left_boxes, left_span) and _fits(right_boxes, right_span)):
            return None

        sites_bottom = y - ROW_GAP
        legs = [f"M{short(x)} {short(sites_bottom)}v{ROW_GAP}" for x in (center - 30, center + 30)]
        style = "d-site-link is-down" if link.state else "d-site-link"
        self._storage.append(Path("".join(legs), style))
        bottom = max(
            self._place_boxes(left_boxes, left_span, y),
            self._place_boxes([link], Span(center - link_width / 2, link_width), y),
            self._place_boxes(right_boxes, right_span, y),
        )
        shared_boxes = [box for box in other_boxes if isinstance(box, Store) or not box.is_local]
        for lane, box in enumerate(shared_boxes, start=1):
            bottom += LANE + 2
            self._join_to_sites(box, self._boxes[link], sites_bottom, bottom, lane)
        return bottom

    def _join_to_sites(
        self, part: Store | Part, link: Rect, top: float, bottom: float, lane: int
    ) -> None:
        """Join a box to the site above it, and to the other site by passing below their link."""
        box = self._boxes[part]
        gap = 5 + 4 * lane
        x = link.right + gap if box.x < link.x else link.x - gap
        near = f"M{short(box.center)} {short(box.y)}V{short(top)}"
        far = f"M{short(box.center)} {short(box.bottom)}V{short(bottom)}H{short(x)}V{short(top)}"
        style = "d-shared-link" + (" is-down" if isinstance(part, Part) and part.state else "")
        self._frames += [Path(far, "d-casing"), Path(far, style), Path(near, style)]

    def _place_boxes(
        self, boxes: Sequence[Store | Part], row: Span, y: float, site: int = 0
    ) -> float:
        """Place a row of stores and pills (rounded boxes), centering the pills vertically."""
        has_corridor = site in self._places.corridors
        gaps = CORRIDOR_GAPS if has_corridor and len(boxes) < 3 else BOTTOM_GAPS
        spans = arrange([box_slot(box) for box in boxes], row, gaps)
        row_height = 0.0
        pills = []
        for box, span in zip(boxes, spans, strict=True):
            if isinstance(box, Store):
                outline = self._add_store(box, span, y, site)
                if box.kind == "pool" and box is boxes[-1]:
                    self._pool = outline
            else:
                height = max(self._format.pill_height, pill_height(box, span.width))
                outline = Rect(span.x, y, span.width, height)
                pills.append((box, outline))
            row_height = max(row_height, outline.height)
        for part, outline in pills:
            self._add_pill(part, outline._replace(y=y + (row_height - outline.height) / 2), site)
        return y + row_height

    def _add_store(self, store: Store, span: Span, y: float, site: int) -> Rect:
        """Draw an array or the pool, and return its outline."""
        shape = StoreShape(store, span.width)
        self._storage += shape.shapes(span.x, y)
        for port_id, port_x in shape.port_places(span.x).items():
            self._places.ports[port_id] = Plug(port_x, y - 6, UP, site)
        outline = Rect(span.x, y, span.width, shape.height)
        self._boxes[store] = outline
        return outline

    def _add_pill(self, part: Part, outline: Rect, site: int) -> None:
        self._boxes[part] = outline
        if part.id == CLIENT_NETWORK:
            self._places.clients[site] = outline
            self._network.append(pill_shape(part, outline))
        else:
            self._storage.append(pill_shape(part, outline))


def _count_long_switch_links(cluster: Cluster) -> int:
    """Count the cables between switches that are not next to each other."""
    switch_ids: set[str] = set()
    neighbors = []
    for site in cluster.sites:
        switch_ids.update(switch.id for switch in site.switches)
        neighbors += [{first.id, second.id} for first, second in pairwise(site.switches)]
    cable_ends = [{cable.a, cable.b} for cable in cluster.cables]
    return sum(ends <= switch_ids and ends not in neighbors for ends in cable_ends)


def _fits(boxes: Sequence[Store | Part], row: Span) -> bool:
    """Return whether the boxes fit in a row with a quarter more than their least widths."""
    return least_width([box_slot(box) for box in boxes], BOTTOM_GAPS) * 1.25 <= row.width
