"""Routes the cables between the parts that the layout has placed.

Most cables curve from one row to the next. A cable that returns to its own row runs along a
horizontal lane, which it reserves so that no other cable covers it. Switches that are next to each
other are joined by a straight line.
"""

import math
from collections import Counter, defaultdict
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from planner.engine.diagrams.cluster.model import CLIENT_NETWORK, Cable
from planner.engine.diagrams.cluster.shapes import Path, Rect, Shape, short, spread

UP, DOWN = -1, 1
LANE = 8  # between horizontal lanes
FIRST_LANE = 14  # from a plug to the nearest lane
GUTTER_LANE = 5  # between the vertical lanes in the gutter
CORNER_RADIUS = 8
STUB_LENGTH = 16  # of a cable whose far end is not shown
Point = tuple[float, float]


class Plug(NamedTuple):
    """Where a cable leaves a part, and whether it leaves ``UP`` or ``DOWN``."""

    x: float
    y: float
    direction: int
    site: int


class PlacedSwitch(NamedTuple):
    box: Rect
    site: int


@dataclass(slots=True)
class Places:
    """The positions of everything that has cables. Sites are identified by their index.

    A site's ``corridor`` is the gap in its row of switches for direct cables to the arrays.
    ``gutter`` is where cables run from site to site if the sites are one below the other.
    """

    ports: dict[str, Plug] = field(default_factory=dict)
    switches: dict[str, PlacedSwitch] = field(default_factory=dict)
    clients: dict[int, Rect] = field(default_factory=dict)
    corridors: dict[int, Rect] = field(default_factory=dict)
    gutter: float | None = None


class Router:
    """Turns cables into paths, and gives each of them a socket on its switch."""

    def __init__(self, cables: Sequence[Cable], places: Places) -> None:
        self.cables = cables
        self.places = places
        self.sockets: list[Shape] = []

        self._plugs: dict[tuple[int, str], Plug] = {}  # by cable index and part ID
        self._corridor_xs: dict[int, float] = {}  # by cable index
        self._plug_into_switches()
        self._plug_into_clients()
        self._plan_corridors()

        # The reserved x ranges, by the y of a row of plugs and the number of the lane
        self._lanes: defaultdict[tuple[float, int], list[tuple[float, float]]] = defaultdict(list)
        # The y of the lowest cable between nodes, by the y of their ports
        self._mesh_bottoms: dict[float, float] = {}
        self._gutter_cables = 0
        self._parallel_total = Counter((cable.a, cable.b) for cable in cables)
        self._parallel_routed: Counter[tuple[str, str | None]] = Counter()
        self._paths: dict[int, str] = {}
        # Direct cables come first, so that the others can pass below the lanes that they took.
        for index in sorted(range(len(cables)), key=self._routing_order):
            self._paths[index] = self._route(index)

    def shapes(self, wanted: Callable[[Cable], bool]) -> list[Shape]:
        """Return the ``wanted`` cables, each on a casing that keeps crossings readable."""
        indexes = [index for index, cable in enumerate(self.cables) if wanted(cable)]
        shapes: list[Shape] = []
        for index in sorted(indexes, key=self._painting_order):
            cable = self.cables[index]
            path = self._paths[index]
            if cable.down:
                shapes.append(Path(path, "d-cable is-down"))
            elif cable.b is None:
                shapes.append(Path(path, f"d-cable is-{cable.role} is-open"))
            else:
                shapes += [Path(path, "d-casing"), Path(path, f"d-cable is-{cable.role}")]
        return shapes

    def _painting_order(self, index: int) -> tuple[bool, str]:
        """Sort cables that are down first, so that working ones cover them."""
        cable = self.cables[index]
        return not cable.down, cable.role

    def _routing_order(self, index: int) -> tuple[bool, float]:
        """Sort direct cables first, and short ones before long ones, for the nearest lanes."""
        cable = self.cables[index]
        span = abs(self._x(cable.a, cable.b) - self._x(cable.b, cable.a)) if cable.b else 0
        return cable.b not in self.places.ports, span

    def _x(self, end: str, other_end: str) -> float:
        """Return the horizontal position of the part at one ``end`` of a cable."""
        if end == CLIENT_NETWORK:
            return self.places.clients[self._site(other_end)].center
        if end in self.places.ports:
            return self.places.ports[end].x
        return self.places.switches[end].box.center

    def _site(self, end: str) -> int:
        if end in self.places.ports:
            return self.places.ports[end].site
        return self.places.switches[end].site

    def _uses_gutter(self, start: str, end: str) -> bool:
        if self.places.gutter is None or end == CLIENT_NETWORK:
            return False
        return self._site(start) != self._site(end)

    def _are_neighbors(self, first: str, second: str) -> bool:
        """Return whether two parts are switches next to each other at the same site."""
        switches = self.places.switches
        if first not in switches or second not in switches:
            return False
        order = list(switches)
        is_adjacent = abs(order.index(first) - order.index(second)) == 1
        return is_adjacent and switches[first].site == switches[second].site

    def _plug_into_switches(self) -> None:
        """Spread the cables along each side of a switch, in the order of their far ends."""
        sides: defaultdict[tuple[str, int], list[tuple[float, int]]] = defaultdict(list)
        for index, cable in enumerate(self.cables):
            if cable.b is None or self._are_neighbors(cable.a, cable.b):
                continue
            for end, far_end in ((cable.a, cable.b), (cable.b, cable.a)):
                if end in self.places.switches:
                    far_port = self.places.ports.get(far_end)
                    # A socket faces its port. Links and uplinks leave from the bottom.
                    direction = -far_port.direction if far_port else DOWN
                    # The gutter is to the right of everything.
                    far_x = math.inf if self._uses_gutter(end, far_end) else self._x(far_end, end)
                    sides[end, direction].append((far_x, index))
        for (switch_id, direction), cables in sides.items():
            self._add_sockets(switch_id, direction, [index for _, index in sorted(cables)])

    def _add_sockets(self, switch_id: str, direction: int, cable_indexes: list[int]) -> None:
        box, site = self.places.switches[switch_id]
        pitch = min(24, (box.width - 10) / len(cable_indexes))
        width = min(10, pitch - 1)
        edge_y = box.y if direction == UP else box.bottom
        socket_y = edge_y - 3.5 + direction / 2
        positions = spread(box.center, len(cable_indexes), pitch)
        for index, x in zip(cable_indexes, positions, strict=True):
            self._plugs[index, switch_id] = Plug(x, edge_y + 4 * direction, direction, site)
            style = f"d-port is-{self.cables[index].role}"
            self.sockets.append(Rect(x - width / 2, socket_y, width, 7, style, 1.5))

    def _plug_into_clients(self) -> None:
        for site, box in self.places.clients.items():
            uplinks = sorted(
                (self._plugs[index, cable.a].x, index)
                for index, cable in enumerate(self.cables)
                if cable.b == CLIENT_NETWORK and self._site(cable.a) == site
            )
            pitch = min(24, (box.width - 36) / max(1, len(uplinks)))
            for (_, index), x in zip(uplinks, spread(box.center, len(uplinks), pitch), strict=True):
                self._plugs[index, CLIENT_NETWORK] = Plug(x, box.y, UP, site)

    def _plan_corridors(self) -> None:
        """Spread the direct cables from nodes to arrays across each site's corridor."""
        for site, corridor in self.places.corridors.items():
            cables = []
            for index, cable in enumerate(self.cables):
                start = self.places.ports.get(cable.a)
                end = self.places.ports.get(cable.b or "")
                if start and end and start.site == site and start.direction != end.direction:
                    cables.append((start.x, index))
            positions = spread(corridor.center, len(cables), corridor.width / max(1, len(cables)))
            for (_, index), x in zip(sorted(cables), positions, strict=True):
                self._corridor_xs[index] = x

    def _route(self, index: int) -> str:
        """Return the SVG path data for a cable, reserving the lanes that it uses."""
        cable = self.cables[index]
        if cable.b is None:
            plug = self.places.ports[cable.a]
            end_y = plug.y + STUB_LENGTH * plug.direction
            return f"M{short(plug.x)} {short(plug.y)}V{short(end_y)}"
        if self._are_neighbors(cable.a, cable.b):
            return self._between_neighbors(cable.a, cable.b)
        start = self._plugs.get((index, cable.a)) or self.places.ports[cable.a]
        end = self._plugs.get((index, cable.b)) or self.places.ports[cable.b]
        if self._uses_gutter(cable.a, cable.b):
            return self._through_gutter(start, end)
        if start.direction == end.direction:
            return self._within_row(start, end, joins_ports=cable.a in self.places.ports)
        return self._between_rows(start, end, self._corridor_xs.get(index))

    def _within_row(self, start: Plug, end: Plug, *, joins_ports: bool) -> str:
        y = self._reserve_lane(start, end.x)
        if joins_ports:
            y += LANE * start.direction  # to pass the stubs of other ports
            self._mesh_bottoms[start.y] = max(y, self._mesh_bottoms.get(start.y, y))
        return _rounded([(start.x, start.y), (start.x, y), (end.x, y), (end.x, end.y)])

    def _between_rows(self, start: Plug, end: Plug, corridor_x: float | None) -> str:
        x, y = start.x, start.y
        path = f"M{short(x)} {short(y)}"
        if y in self._mesh_bottoms:  # cross the cables between the nodes at a right angle
            y = self._mesh_bottoms[y]
            path += f"V{short(y)}"
        if corridor_x is not None:
            corridor = self.places.corridors[start.site]
            path += _curve((x, y), (corridor_x, corridor.y))
            x, y = corridor_x, corridor.bottom
            path += f"V{short(y)}"
        return path + _curve((x, y), (end.x, end.y))

    def _between_neighbors(self, first: str, second: str) -> str:
        left_box, right_box = sorted(self.places.switches[end].box for end in (first, second))
        count = self._parallel_total[first, second]
        heights = spread(left_box.y + left_box.height / 2, count, min(8, 26 / count))
        y = heights[self._parallel_routed[first, second]]
        self._parallel_routed[first, second] += 1
        return f"M{short(left_box.right)} {short(y)}H{short(right_box.x)}"

    def _through_gutter(self, start: Plug, end: Plug) -> str:
        x = (self.places.gutter or 0) + self._gutter_cables * GUTTER_LANE
        self._gutter_cables += 1
        first = self._reserve_lane(start, x)
        last = self._reserve_lane(end, x)
        return _rounded(
            [
                (start.x, start.y),
                (start.x, first),
                (x, first),
                (x, last),
                (end.x, last),
                (end.x, end.y),
            ]
        )

    def _reserve_lane(self, plug: Plug, to: float) -> float:
        """Reserve the nearest free horizontal lane from a plug to ``to``, and return its height."""
        from_x, to_x = sorted((plug.x, to))
        number = 0
        while any(
            used_from - 4 < to_x and from_x < used_to + 4
            for used_from, used_to in self._lanes[plug.y, number]
        ):
            number += 1
        self._lanes[plug.y, number].append((from_x, to_x))
        return plug.y + (FIRST_LANE + number * LANE) * plug.direction


def _curve(start: Point, end: Point) -> str:
    """Return an S-curve that leaves ``start`` and reaches ``end`` vertically."""
    start_x, start_y = start
    end_x, end_y = end
    middle_y = short((start_y + end_y) / 2)
    return f"C{short(start_x)} {middle_y} {short(end_x)} {middle_y} {_point_text(end)}"


def _rounded(points: Sequence[Point]) -> str:
    """Return a path along horizontal and vertical lines, with rounded corners."""
    path = f"M{_point_text(points[0])}"
    for before, corner, after in zip(points, points[1:], points[2:], strict=False):
        bend_start = _step_toward(corner, before)
        bend_end = _step_toward(corner, after)
        path += f"L{_point_text(bend_start)}Q{_point_text(corner)} {_point_text(bend_end)}"
    return f"{path}L{_point_text(points[-1])}"


def _step_toward(corner: Point, target: Point) -> Point:
    """Return the point one corner radius toward ``target``, but no more than halfway there."""
    share = min(0.5, CORNER_RADIUS / max(math.dist(corner, target), 0.1))
    x, y = corner
    target_x, target_y = target
    return x + (target_x - x) * share, y + (target_y - y) * share


def _point_text(point: Point) -> str:
    x, y = point
    return f"{short(x)} {short(y)}"
