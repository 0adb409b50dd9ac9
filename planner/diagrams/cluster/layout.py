"""Places the parts of a cluster in rows: nodes, switches, storage, and what the sites share."""

import math
from collections.abc import Iterator, Sequence
from itertools import pairwise

from planner.diagrams.cluster.labels import BADGE, LABEL, fit
from planner.diagrams.cluster.model import (
    CLIENT_NETWORK,
    Cable,
    Cluster,
    Part,
    Site,
    Store,
    ports_of,
)
from planner.diagrams.cluster.node_shapes import (
    badge_text,
    node_port_shapes,
    node_shape,
    node_style,
)
from planner.diagrams.cluster.options import DrawingOptions
from planner.diagrams.cluster.part_shapes import (
    StoreShape,
    pill_height,
    pill_shape,
    site_header_height,
    site_shapes,
    switch_shapes,
)
from planner.diagrams.cluster.pins import Anchor, pin_shapes
from planner.diagrams.cluster.routing import DOWN, LANE, UP, Places, Plug, Router
from planner.diagrams.cluster.shapes import Group, Path, Rect, Shape, short
from planner.diagrams.cluster.symbols import badge
from planner.diagrams.cluster.widths import (
    BOTTOM_GAPS,
    NODE_GAPS,
    Slot,
    Span,
    Widths,
    arrange,
    box_slot,
    least_width,
)

ROW_GAP, BADGE_ROOM, WITHOUT_CABLES = 14, 16, 42
POOL_LINE_GAP = 18
MESH_ROOM = 5  # for each cable between two nodes, some of which share a lane
TIGHTER_IN_SITES = 0.74
TOWARD_CORRIDOR = Slot(BOTTOM_GAPS.least, 200)  # gaps that move an array below its direct cables
Band = Sequence[tuple[int, Site]]  # sites that are side by side, with their indexes


class Layout:
    """The size and the shapes of a cluster's drawing."""

    def __init__(self, cluster: Cluster, options: DrawingOptions) -> None:
        self._cluster, self._options = cluster, options
        self._widths = Widths(cluster, options)
        self._form = self._widths.form
        self._places = Places(gutter=self._widths.gutter)
        self._frames: list[Shape] = []
        self._nodes: list[Shape] = []
        self._network: list[Shape] = []
        self._storage: list[Shape] = []
        self._chassis: list[Rect] = []
        self._outlines: dict[str, Rect] = {}
        self._boxes: dict[Store | Part, Rect] = {}
        self._pool: Rect | None = None  # only if nothing is to the right of it
        self.width = self._widths.total
        self.height = math.ceil(self._place_rows() - ROW_GAP + self._form.margin)

    def shapes(self) -> tuple[Shape, ...]:
        """Return the shapes in painting and tab order, with those of later wizard steps faded."""
        router, upto = Router(self._cluster.cables, self._places), self._options.upto
        network_style, pins = "is-later" if upto else "", self._options.pins
        storage_style = "is-later" if upto == "nodes" else ""

        def is_direct(cable: Cable) -> bool:  # and therefore chosen with the storage
            return cable.role == "storage" and cable.b in self._places.ports

        return (
            *self._frames,
            Group(self._pool_line(), storage_style),
            Group(router.shapes(lambda cable: not is_direct(cable)), network_style),
            Group(router.shapes(is_direct), storage_style),
            *self._nodes,
            Group([*self._network, *router.sockets], network_style),
            Group([*self._witness_line(), *self._storage], storage_style),
            *(pin_shapes(pins, dict(self._anchors()), self.width) if pins else ()),
        )

    def _anchors(self) -> Iterator[tuple[str, Anchor]]:
        """Yield the place for each part's pin: one of its corners, or the cable below a port."""
        boxes = (
            (group.part, group.shapes[0])
            for group in (*self._network, *self._storage)
            if isinstance(group, Group) and group.part
        )
        for part, box in boxes:
            if isinstance(box, Rect) and part in self._places.switches:
                yield part, Anchor(part, box.right - 8, box.bottom)  # where few cables arrive
            elif isinstance(box, Rect):
                yield part, Anchor(part, box.x, box.y - 2)
        for store in self._cluster.stores[:1]:
            yield "storage", Anchor(store.part.id, self._boxes[store].x, self._boxes[store].y - 2)
        for server in self._cluster.servers:
            outline = self._outlines[server.id]
            for node in (server.id, *server.behind):
                yield node, Anchor(server.id, outline.x + 3, outline.y + 2)
                for port in server.ports:
                    plug = self._places.ports[port.id]
                    anchor = Anchor(f"{server.id}/ports", plug.x, plug.y + 14)
                    yield node + port.id.removeprefix(server.id), anchor

    def _witness_line(self) -> list[Shape]:
        """Join a remote witness to the client's network, which is beside or above it."""
        part = self._cluster.remote_witness
        if part is None or part not in self._boxes:
            return []
        box, client = self._boxes[part], self._places.clients[0]
        if not self._options.narrow:
            line = f"M{short(box.right)} {short(box.y + box.height / 2)}H{short(client.x)}"
        else:
            line = f"M{short(client.center)} {short(client.bottom)}V{short(box.y)}"
        return [Path(line, "d-site-link is-down" if part.state else "d-site-link")]

    def _pool_line(self) -> list[Shape]:
        """Join the pool to the nodes that hold its drives, passing to the right of the cables."""
        pool, nodes = self._pool, self._chassis
        if pool is None or not nodes or self._widths.framed or self._options.narrow:
            return []
        passed = (pool, *nodes, *(box for box, _ in self._places.switches.values()))
        x = min(self.width - 2, max(box.right for box in passed) + POOL_LINE_GAP)
        start = f"M{short(nodes[0].right)} {short(nodes[0].y + nodes[0].height / 2)}"
        line = f"{start}H{short(x)}V{short(pool.y + pool.height / 2)}H{short(pool.right)}"
        return [Path(line, "d-pool-link")]

    def _place_rows(self) -> float:
        """Place everything from top to bottom. Like each step, return where the next row starts.

        With links, the notice comes last, so that selecting a part does not move it.
        """
        y = self._form.margin if self._options.links else self._place_notice(self._form.margin)
        sites = list(enumerate(self._cluster.sites))
        for band in [[site] for site in sites] if self._options.narrow else [sites]:
            y = self._place_sites(band, y)
        y = self._place_shared(y)
        return self._place_notice(y) if self._options.links else y

    def _place_notice(self, y: float) -> float:
        notice, room = self._cluster.notice, self._widths.whole.width
        if not notice:
            return y
        height = fit(notice, BADGE, room - 20).height + 6
        style = "is-failed" if self._cluster.is_placed else ""
        self._nodes += badge(self.width / 2, y + height / 2, notice, style, room)
        return y + height + ROW_GAP

    def _place_sites(self, band: Band, top: float) -> float:
        """Place sites side by side, with their rows at the same height."""
        widths, cluster = self._widths, self._cluster
        frames = [(site.part, widths.sites[index]) for index, site in band if site.part]
        header = max((site_header_height(part, span.width) for part, span in frames), default=0)
        has_badges = self._options.links or any(map(badge_text, cluster.servers))
        y = self._place_nodes(band, top + header + (BADGE_ROOM if has_badges else 0))
        has_switches = any(site.switches for _, site in band)
        share = TIGHTER_IN_SITES if frames and not self._options.narrow else 1
        gap = ROW_GAP if self._options.focus == "nodes" else WITHOUT_CABLES
        y += self._form.upper_gap * share if any(cable.b for cable in cluster.cables) else gap
        on_nodes = {port.id for _, site in band for port in ports_of(site.servers, ())}
        y += MESH_ROOM * sum(cable.b in on_nodes for cable in cluster.cables)
        if has_switches:
            y = self._place_switches(band, y)
            y += self._gap_below_switches(share)
        y = max(
            self._place_boxes(widths.bottom_row(site), widths.inside(index), y, index)
            for index, site in band
        )
        y += widths.padding
        for part, span in frames:
            self._frames += site_shapes(part, Rect(span.x, top, span.width, y - top))
        return y + ROW_GAP

    def _gap_below_switches(self, share: float) -> float:
        """Return the height for the lower cables, with a lane for each link that passes there."""
        cluster = self._cluster
        rows = [[switch.id for switch in site.switches] for site in cluster.sites]
        switches = {switch for row in rows for switch in row}
        neighbors = [set(pair) for row in rows for pair in pairwise(row)]
        links = [
            {cable.a, cable.b}
            for cable in cluster.cables
            if cable.a in switches and cable.b in switches
        ]
        lanes = sum(link not in neighbors for link in links)
        has_cables = any(store.ports for store in cluster.stores) or any(
            site.client_network for site in cluster.sites
        )
        usual = self._form.lower_gap * share if has_cables else WITHOUT_CABLES
        return max(usual, lanes * LANE + WITHOUT_CABLES)

    def _place_nodes(self, band: Band, y: float) -> float:
        if not self._cluster.servers:
            box = Rect(self.width / 2 - 100, y, 200, 90, "d-missing", 6)
            self._nodes += [box, *fit("No nodes yet", LABEL, 200).at(box.center, y + 45, "middle")]
            return box.bottom
        rows = [
            (index, site.servers, self._widths.for_nodes(index))
            for index, site in band
            if site.servers
        ]
        if not rows:
            return y
        gap, selectable = NODE_GAPS.least, bool(self._options.links)
        rooms = ((row.width + gap) / len(servers) - gap for _, servers, row in rows)
        width = min(self._widths.node_slot().most, *rooms)
        style = node_style([server for _, servers, _ in rows for server in servers], width)
        for index, servers, row in rows:
            spans = arrange([Slot(width, width)] * len(servers), row, NODE_GAPS)
            for server, (x, _) in zip(servers, spans, strict=True):
                outline = self._outlines[server.id] = Rect(x, y, width, style.height)
                ports, places = node_port_shapes(server, outline, selectable=selectable)
                self._nodes += [node_shape(server, x, y, style, self._options.node_noun), *ports]
                self._chassis.append(Rect(x, y + style.tray_height, width, style.chassis_height))
                for port, place in places.items():
                    self._places.ports[port] = Plug(place, outline.bottom + 6, DOWN, index)
        return y + style.height

    def _place_switches(self, band: Band, y: float) -> float:
        switches: list[tuple[Part, Rect, int]] = []
        corridors: dict[int, Span] = {}
        for index, site in band:
            slots = self._widths.switch_slots(site)
            row = arrange(slots, self._widths.inside(index), self._form.switch_gaps)
            if len(row) > len(site.switches):
                corridors[index] = row.pop()
            for part, (x, width) in zip(site.switches, row, strict=True):
                switches.append((part, Rect(x, y, width, 0), index))
        shapes, height = switch_shapes([(part, box) for part, box, _ in switches])
        self._network += shapes
        for part, box, index in switches:
            self._places.switches[part.id] = Rect(box.x, y, box.width, height), index
        for index, (x, width) in corridors.items():
            self._places.corridors[index] = Rect(x, y, width, height)
        return y + height

    def _place_shared(self, y: float) -> float:
        """Place what the sites share, in as few rows as it fits in comfortably."""
        boxes, whole = list(self._widths.shared), self._widths.whole
        if (bottom := self._place_around_site_link(boxes, y)) is not None:
            return bottom + ROW_GAP
        if (witness := self._cluster.remote_witness) in boxes and witness:
            client = self._places.clients[0]
            width = max(client.width, box_slot(witness).least)
            below = Span(max(whole.x, client.center - width / 2), width)
            y = self._place_boxes([witness], below, y) + ROW_GAP
            boxes.remove(witness)
        while boxes:
            counts = range(len(boxes), 1, -1)
            count = next((count for count in counts if _fits(boxes[:count], whole)), 1)
            y = self._place_boxes(boxes[:count], whole, y) + ROW_GAP
            del boxes[:count]
        return y

    def _place_around_site_link(self, boxes: Sequence[Store | Part], y: float) -> float | None:
        """Join two sites by their link, with the other boxes beside it, or else return None."""
        links = [box for box in boxes if isinstance(box, Part) and box.id.startswith("site_links/")]
        if self._options.narrow or len(self._widths.sites) != 2 or len(links) != 1:
            return None
        (link,), (first, second) = links, self._widths.sites
        width, others = box_slot(link).most, [box for box in boxes if box is not link]
        center = (first.x + first.width + second.x) / 2
        reach = width / 2 + BOTTOM_GAPS.most / 2
        left_span = Span(first.x, center - reach - first.x)
        right_span = Span(center + reach, second.x + second.width - center - reach)
        sides = [(others[:-1], left_span), (others[-1:], right_span)]
        if min(left_span.width, right_span.width) < 0 or not all(_fits(*side) for side in sides):
            return None
        legs = (f"M{short(center + offset)} {short(y - ROW_GAP)}v{ROW_GAP}" for offset in (-30, 30))
        self._storage.append(
            Path("".join(legs), "d-site-link is-down" if link.state else "d-site-link")
        )
        sides.insert(1, ([link], Span(center - width / 2, width)))
        bottom = max(self._place_boxes(row, span, y) for row, span in sides)
        shared_boxes = (box for box in others if isinstance(box, Store) or not box.is_local)
        for lane, box in enumerate(shared_boxes, start=1):
            bottom += LANE + 2
            self._join_to_sites(box, self._boxes[link], y - ROW_GAP, bottom, lane)
        return bottom

    def _join_to_sites(
        self, part: Store | Part, link: Rect, top: float, bottom: float, lane: int
    ) -> None:
        """Join a box to the site above it, and to the other site by passing below their link."""
        box, gap = self._boxes[part], 5 + 4 * lane
        x = link.right + gap if box.x < link.x else link.x - gap
        near = f"M{short(box.center)} {short(box.y)}V{short(top)}"
        far = f"M{short(box.center)} {short(box.bottom)}V{short(bottom)}H{short(x)}V{short(top)}"
        style = "d-shared-link" + (" is-down" if isinstance(part, Part) and part.state else "")
        self._frames += [Path(far, "d-casing"), Path(far, style), Path(near, style)]

    def _place_boxes(
        self, boxes: Sequence[Store | Part], span: Span, y: float, site: int = 0
    ) -> float:
        """Place a row of arrays and pills, with the pills centered on the tallest box."""
        gaps = TOWARD_CORRIDOR if site in self._places.corridors and len(boxes) < 3 else BOTTOM_GAPS
        spans = arrange([box_slot(box) for box in boxes], span, gaps)
        row = list(zip(boxes, spans, strict=True))
        stores = [
            (StoreShape(box, place.width), place.x) for box, place in row if isinstance(box, Store)
        ]
        pills = [
            (box, place, pill_height(box, place.width))
            for box, place in row
            if isinstance(box, Part)
        ]
        height = max(
            [0, *(store.height for store, _ in stores), *(box_height for _, _, box_height in pills)]
        )
        for store, x in stores:
            self._storage += store.shapes(x, y)
            self._boxes[store.store] = Rect(x, y, store.width, store.height)
            if store.store.kind == "pool" and store.store is boxes[-1]:
                self._pool = self._boxes[store.store]
            for port, place in store.port_places(x).items():
                self._places.ports[port] = Plug(place, y - 6, UP, site)
        for part, at, box_height in pills:
            box = Rect(at.x, y + (height - box_height) / 2, at.width, box_height)
            if part.id == CLIENT_NETWORK:
                self._places.clients[site] = box
                self._network.append(pill_shape(part, box))
            else:
                self._storage.append(pill_shape(part, box))
            self._boxes[part] = box
        return y + height


def _fits(boxes: Sequence[Store | Part], row: Span) -> bool:
    """Return whether the boxes fit in a row with a quarter more than their least widths."""
    return least_width([box_slot(box) for box in boxes], BOTTOM_GAPS) * 1.25 <= row.width
