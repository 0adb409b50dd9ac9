"""Routes the cables between the parts that the layout has placed."""

import math
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from planner.diagrams.cluster.model import CLIENT_NETWORK, Cable
from planner.diagrams.cluster.shapes import Path, Rect, Shape, short, spread

UP, DOWN = -1, 1
LANE, FIRST_LANE, GUTTER_LANE, CORNER = 8, 14, 5, 8
STUB = 16
Point = tuple[float, float]


class Plug(NamedTuple):
    """Where a cable leaves a part, and whether it leaves ``UP`` or ``DOWN``."""

    x: float
    y: float
    direction: int
    site: int


@dataclass(slots=True)
class Places:
    """The positions of everything that has cables. Sites are identified by their index.

    A site's ``corridor`` is the gap in its row of switches for direct cables to the arrays.
    ``gutter`` is where cables run from site to site if the sites are one below the other.
    """

    ports: dict[str, Plug] = field(default_factory=dict)
    switches: dict[str, tuple[Rect, int]] = field(default_factory=dict)
    clients: dict[int, Rect] = field(default_factory=dict)
    corridors: dict[int, Rect] = field(default_factory=dict)
    gutter: float | None = None


class Router:
    """Turns cables into paths, and gives each of them a socket on its switch."""

    def __init__(self, cables: Sequence[Cable], places: Places) -> None:
        self.cables, self.places = cables, places
        self.sockets: list[Shape] = []
        self._plugs: dict[tuple[int, str], Plug] = {}
        self._waypoints: dict[int, float] = {}
        self._lanes: defaultdict[tuple[float, int], list[tuple[float, float]]] = defaultdict(list)
        self._mesh_bottoms: dict[float, float] = {}  # by the height of the nodes' ports
        self._gutter_cables = 0
        self._parallel = Counter((cable.a, cable.b) for cable in cables)
        self._drawn: Counter[tuple[str, str | None]] = Counter()
        self._plug_into_switches()
        self._plug_into_clients()
        self._plan_corridors()
        self._paths = {
            index: self._path(index) for index in sorted(range(len(cables)), key=self._turn)
        }

    def shapes(self, wanted: Callable[[Cable], bool]) -> list[Shape]:
        """Return the ``wanted`` cables, each on a casing that keeps crossings readable."""
        paths = {index: path for index, path in self._paths.items() if wanted(self.cables[index])}
        shapes: list[Shape] = []
        for index in sorted(
            paths, key=lambda index: (not self.cables[index].down, self.cables[index].role, index)
        ):
            cable = self.cables[index]
            if cable.down:
                shapes.append(Path(paths[index], "d-cable is-down"))
            elif cable.b is None:
                shapes.append(Path(paths[index], f"d-cable is-{cable.role} is-open"))
            else:
                shapes += [
                    Path(paths[index], "d-casing"),
                    Path(paths[index], f"d-cable is-{cable.role}"),
                ]
        return shapes

    def _x(self, end: str, near: str) -> float:
        """Return the horizontal position of one end of a cable whose other end is ``near``."""
        places = self.places
        if end == CLIENT_NETWORK:
            return places.clients[places.switches[near][1]].center
        return places.ports[end].x if end in places.ports else places.switches[end][0].center

    def _site(self, end: str) -> int:
        places = self.places
        return places.ports[end].site if end in places.ports else places.switches[end][1]

    def _turn(self, index: int) -> tuple[bool, float]:
        """Return the order of routing: direct cables first, and short ones before long ones."""
        cable = self.cables[index]
        span = abs(self._x(cable.a, "") - self._x(cable.b, cable.a)) if cable.b else 0
        return cable.b not in self.places.ports, span

    def _uses_gutter(self, start: str, end: str) -> bool:
        stacked = self.places.gutter is not None
        return stacked and end != CLIENT_NETWORK and self._site(start) != self._site(end)

    def _are_neighbors(self, first: str, second: str) -> bool:
        switches = self.places.switches
        if (
            first not in switches
            or second not in switches
            or switches[first][1] != switches[second][1]
        ):
            return False
        order = list(switches)
        return abs(order.index(first) - order.index(second)) == 1

    def _plug_into_switches(self) -> None:
        """Spread the cables along each side of a switch, in the order of their far ends."""
        sides: defaultdict[tuple[str, int], list[tuple[float, int]]] = defaultdict(list)
        for index, cable in enumerate(self.cables):
            if cable.b is None or self._are_neighbors(cable.a, cable.b):
                continue
            for end, far in ((cable.a, cable.b), (cable.b, cable.a)):
                if end in self.places.switches:
                    port = self.places.ports.get(far)
                    far_x = math.inf if self._uses_gutter(end, far) else self._x(far, end)
                    sides[end, -port.direction if port else DOWN].append((far_x, index))
        for (end, direction), plugged in sides.items():
            box, site = self.places.switches[end]
            pitch = min(24, (box.width - 10) / len(plugged))
            width, edge = min(10, pitch - 1), box.y if direction == UP else box.bottom
            places = spread(box.center, len(plugged), pitch)
            for (_, index), x in zip(sorted(plugged), places, strict=True):
                self._plugs[index, end] = Plug(x, edge + 4 * direction, direction, site)
                style = f"d-port is-{self.cables[index].role}"
                self.sockets.append(
                    Rect(x - width / 2, edge - 3.5 + direction / 2, width, 7, style, 1.5)
                )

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
        ports = self.places.ports
        for site, box in self.places.corridors.items():
            direct = sorted(
                (ports[cable.a].x, index)
                for index, cable in enumerate(self.cables)
                if cable.a in ports and cable.b in ports and ports[cable.a].site == site
                if ports[cable.a].direction != ports[cable.b].direction
            )
            places = spread(box.center, len(direct), box.width / max(1, len(direct)))
            self._waypoints |= {index: x for (_, index), x in zip(direct, places, strict=True)}

    def _path(self, index: int) -> str:
        cable = self.cables[index]
        if cable.b is None:
            plug = self.places.ports[cable.a]
            return f"M{short(plug.x)} {short(plug.y)}V{short(plug.y + STUB * plug.direction)}"
        if self._are_neighbors(cable.a, cable.b):
            return self._between_neighbors(cable.a, cable.b)
        a, end = (
            self._plugs.get((index, part)) or self.places.ports[part] for part in (cable.a, cable.b)
        )
        if self._uses_gutter(cable.a, cable.b):
            return self._through_gutter(a, end)
        if a.direction == end.direction:
            y = self._lane(a, end.x)
            if cable.a in self.places.ports:
                y += LANE * a.direction  # to pass the stubs of other ports
                self._mesh_bottoms[a.y] = max(y, self._mesh_bottoms.get(a.y, y))
            return _rounded([(a.x, a.y), (a.x, y), (end.x, y), (end.x, end.y)])
        start = f"M{short(a.x)} {short(a.y)}"
        if bottom := self._mesh_bottoms.get(a.y):  # Crossing it at a right angle keeps it readable.
            start, a = f"{start}V{short(bottom)}", a._replace(y=bottom)
        if index not in self._waypoints:
            return start + _curve((a.x, a.y), (end.x, end.y))
        x, box = self._waypoints[index], self.places.corridors[a.site]
        down = _curve((a.x, a.y), (x, box.y))
        return f"{start}{down}V{short(box.bottom)}{_curve((x, box.bottom), (end.x, end.y))}"

    def _between_neighbors(self, first: str, second: str) -> str:
        left_box, right_box = sorted(self.places.switches[end][0] for end in (first, second))
        count = self._parallel[first, second]
        y = spread(left_box.y + left_box.height / 2, count, min(8, 26 / count))[
            self._drawn[first, second]
        ]
        self._drawn[first, second] += 1
        return f"M{short(left_box.right)} {short(y)}H{short(right_box.x)}"

    def _through_gutter(self, start: Plug, end: Plug) -> str:
        x = (self.places.gutter or 0) + self._gutter_cables * GUTTER_LANE
        self._gutter_cables += 1
        first, last = self._lane(start, x), self._lane(end, x)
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

    def _lane(self, plug: Plug, to: float) -> float:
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
    middle, x = short((start[1] + end[1]) / 2), short(end[0])
    return f"C{short(start[0])} {middle} {x} {middle} {x} {short(end[1])}"


def _rounded(points: Sequence[Point]) -> str:
    """Return a path along horizontal and vertical lines, with rounded corners."""

    def pair(point: Point) -> str:
        return f"{short(point[0])} {short(point[1])}"

    def toward(corner: Point, other: Point) -> Point:
        share = min(0.5, CORNER / max(math.dist(corner, other), 0.1))
        x, y = corner
        return x + (other[0] - x) * share, y + (other[1] - y) * share

    def corners() -> Iterator[str]:
        for before, corner, after in zip(points, points[1:], points[2:], strict=False):
            yield f"L{pair(toward(corner, before))}Q{pair(corner)} {pair(toward(corner, after))}"

    return f"M{pair(points[0])}{''.join(corners())}L{pair(points[-1])}"
