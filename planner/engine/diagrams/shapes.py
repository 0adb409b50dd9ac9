"""The shapes that make up a diagram. Coordinates are CSS pixels from the top left corner."""

from collections.abc import Set
from dataclasses import dataclass
from typing import Literal

from planner.engine.diagrams.text import ASCENT, DESCENT, Face, clean_text, truncate_text, width_of

Family = Literal["lan", "cluster", "storage", "other"]
FAMILIES: tuple[Family, ...] = ("lan", "cluster", "storage", "other")
BoxKind = Literal[
    "card",
    "node",
    "array",
    "plate",
    "switch",
    "port",
    "gone",
    "used",
    "growth",
    "short",
    "beyond",
]


def common_family(families: Set[Family]) -> Family:
    """Return the category that colors a shared link. As in the cluster drawing, storage wins."""
    by_priority: tuple[Family, ...] = ("storage", "lan", "cluster")
    return next((family for family in by_priority if family in families), "other")


@dataclass(frozen=True, slots=True)
class Label:
    """One line of text in a diagram that starts at ``x``, with its baseline at ``y``."""

    x: float
    y: float
    text: str
    face: Face
    has_short_address: bool = False

    @property
    def frame(self) -> tuple[float, float, float, float]:
        """Return the text's largest possible bounding box as left, top, right and bottom."""
        size = self.face.size
        right_edge = self.x + width_of(self.text, self.face)
        return self.x, self.y - ASCENT * size, right_edge, self.y + DESCENT * size


def fitted_label(x: float, y: float, text: str, face: Face, max_width: float) -> Label:
    """Return a label with its text cleaned and truncated, which may leave it empty."""
    return Label(x, y, truncate_text(clean_text(text), face, max_width), face)


def visible_labels(*labels: Label) -> tuple[Label, ...]:
    return tuple(label for label in labels if label.text)


@dataclass(frozen=True, slots=True)
class Line:
    """A straight line in a diagram, colored by its network category (``family``).

    ``dashed`` marks a cable as opposed to a network. A line of the kind ``hair`` is a thin divider
    between two sections of a box, or next to a heading.
    """

    x1: float
    y1: float
    x2: float
    y2: float
    kind: Literal["bus", "drop", "hair"]
    family: Family
    dashed: bool = False


@dataclass(frozen=True, slots=True)
class Dot:
    """A dot that marks a connection to a network, ``hollow`` if the host has no IP address."""

    x: float
    y: float
    family: Family
    hollow: bool = False


@dataclass(frozen=True, slots=True)
class Box:
    """A rectangle in a diagram, such as a component, its nameplate, a backing card or a port.

    The ``kind`` ``gone`` marks a failed component. In bar charts, ``used`` and ``growth`` show the
    demand, ``short`` shows a shortfall, and ``beyond`` shows a shortfall in a case that the plan
    does not have to tolerate.
    """

    x: float
    y: float
    width: float
    height: float
    kind: BoxKind
    family: Family = "other"


@dataclass(frozen=True, slots=True)
class ShapeGroup:
    """The shapes that make up one diagram element, such as a network, a node or the legend.

    ``title`` is the element's full name.

    The ``kind`` is ``bus`` for a network line or a switch, ``links`` for connecting lines, and
    ``bar`` for a row of a bar chart.
    """

    kind: Literal[
        "bus",
        "node",
        "array",
        "legend",
        "network",
        "switch-or-team",
        "port",
        "links",
        "rack",
        "bar",
    ]
    title: str
    boxes: tuple[Box, ...] = ()
    lines: tuple[Line, ...] = ()
    dots: tuple[Dot, ...] = ()
    labels: tuple[Label, ...] = ()


@dataclass(frozen=True, slots=True)
class Diagram:
    """A complete diagram with its size, title, alt text and shapes."""

    width: int
    height: int
    title: str
    description: str
    groups: tuple[ShapeGroup, ...]

    @property
    def labels(self) -> tuple[Label, ...]:
        return tuple(label for group in self.groups for label in group.labels)
