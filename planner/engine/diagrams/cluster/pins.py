"""Puts the numbers of findings on the parts that they concern."""

import math
from collections.abc import Iterator, Mapping, Sequence
from statistics import median_high, median_low
from typing import NamedTuple

from planner.engine.core.grouping import by_key
from planner.engine.core.paths import names_in, path
from planner.engine.diagrams.cluster.options import Pin
from planner.engine.diagrams.cluster.shapes import Group, Shape, Text
from planner.engine.diagrams.cluster.symbols import TOUCH_TARGET, disc
from planner.engine.diagrams.text import Face

RADIUS, PITCH = 11, 22
NUMBER = Face("d-number", 13, strong=True)


class Anchor(NamedTuple):
    """Where a part's pin goes. The parts of one ``owner``, such as a node's ports, share a pin."""

    owner: str
    x: float
    y: float


def pin_shapes(pins: Sequence[Pin], anchors: Mapping[str, Anchor], width: float) -> Iterator[Shape]:
    """Yield the pins, given the anchors by path. A pin whose place is taken moves sideways."""
    centers: list[tuple[float, float]] = []
    for pin in pins:
        for owner, owner_anchors in _anchors_by_owner(pin, anchors).items():
            y = max(RADIUS, owner_anchors[0].y)
            x = _free_x(_middle(owner_anchors), y, centers, width)
            centers.append((x, y))
            number = Text(x, y + 4.6, str(pin.number), NUMBER, "middle")
            yield Group([disc(x, y, RADIUS, f"d-pin is-{pin.level}"), number], part=owner)


def _anchors_by_owner(pin: Pin, anchors: Mapping[str, Anchor]) -> dict[str, list[Anchor]]:
    pin_anchors = [anchor for part in pin.parts for anchor in _anchors_of(part, anchors)]
    return by_key((anchor.owner, anchor) for anchor in dict.fromkeys(pin_anchors))


def _free_x(
    preferred_x: float, y: float, centers: Sequence[tuple[float, float]], width: float
) -> float:
    """Find a place clear of the pins at ``centers``, searching to the right and then the left."""

    def is_free(x: float) -> bool:
        return all(math.dist((x, y), center) > PITCH - 1 for center in centers)

    max_x = width - RADIUS
    start = min(max(RADIUS, preferred_x), max_x)
    x = start
    while x <= max_x:
        if is_free(x):
            return x
        x += PITCH
    x = start
    while not is_free(x):
        x -= PITCH
    return x


def _middle(anchors: Sequence[Anchor]) -> float:
    """Return the middle of a row of anchors, but never a place on another port between them."""
    xs = [anchor.x for anchor in anchors]
    left = median_low(xs)
    right = median_high(xs)
    are_adjacent = right - left <= TOUCH_TARGET
    return (left + right) / 2 if are_adjacent else left


def _anchors_of(part: str, anchors: Mapping[str, Anchor]) -> list[Anchor]:
    """Return the anchor of a part or of each item in a list, or else those of what contains it."""
    if part in anchors:
        return [anchors[part]]
    if not part:
        return []
    names = names_in(part)
    children = [anchor for subject, anchor in anchors.items() if names_in(subject)[:-1] == names]
    return children or _anchors_of(path(*names[:-1]), anchors)
