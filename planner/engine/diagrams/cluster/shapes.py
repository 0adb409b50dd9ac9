"""The shapes of the cluster drawing. A ``style`` is a list of class names in ``drawing.css``."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from functools import lru_cache
from typing import Literal, NamedTuple

from planner.engine.analysis.failures import Component
from planner.engine.diagrams.text import Face

Align = Literal["start", "middle", "end"]


class Rect(NamedTuple):
    x: float
    y: float
    width: float
    height: float
    style: str = ""
    radius: float = 0
    title: str = ""  # the tooltip

    @property
    def right(self) -> float:
        return self.x + self.width

    @property
    def bottom(self) -> float:
        return self.y + self.height

    @property
    def center(self) -> float:
        return self.x + self.width / 2

    def styled(self, style: str, radius: float) -> Rect:
        return Rect(self.x, self.y, self.width, self.height, style, radius)


class Text(NamedTuple):
    """One line of text with its baseline at ``y``."""

    x: float
    y: float
    text: str
    face: Face
    align: Align = "start"


class Path(NamedTuple):
    data: str
    style: str = ""


class Group(NamedTuple):
    """Shapes that belong together and inherit the group's style.

    ``part`` is the path in the plan of what they show, and ``title`` is its tooltip. A group with a
    ``component`` can become a link, and therefore contains no other such group.
    """

    shapes: Sequence[Shape]
    style: str = ""
    part: str = ""
    title: str = ""
    component: Component | None = None


Shape = Rect | Text | Path | Group


def walk(shapes: Iterable[Shape]) -> Iterator[Shape]:
    """Yield every shape in painting order, each group before its content."""
    for shape in shapes:
        yield shape
        if isinstance(shape, Group):
            yield from walk(shape.shapes)


@lru_cache(maxsize=4096)  # The tiles of a drawing repeat a few hundred values.
def short(value: float) -> str:
    """Format a coordinate with at most one decimal."""
    return f"{value:z.1f}".removesuffix(".0")


def spread(center: float, count: int, pitch: float) -> list[float]:
    """Return ``count`` positions that are ``pitch`` apart and centered on ``center``."""
    return [center + (index - (count - 1) / 2) * pitch for index in range(count)]
