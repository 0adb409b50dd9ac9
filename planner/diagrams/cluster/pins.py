"""Puts the numbers of findings on the parts that they concern."""

import math
from collections.abc import Iterator, Mapping, Sequence
from itertools import chain, count, takewhile
from statistics import median_high, median_low
from typing import NamedTuple

from planner.core.grouping import by_key
from planner.diagrams.cluster.options import Pin
from planner.diagrams.cluster.shapes import Group, Shape, Text
from planner.diagrams.cluster.symbols import TARGET, disc
from planner.diagrams.text import Face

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
        pin_anchors = dict.fromkeys(
            anchor for part in pin.parts for anchor in _anchors_of(part, anchors)
        )
        for owner, owner_anchors in by_key(
            (anchor.owner, anchor) for anchor in pin_anchors
        ).items():
            start, y = (
                min(max(RADIUS, _middle(owner_anchors)), width - RADIUS),
                max(RADIUS, owner_anchors[0].y),
            )
            to_the_right = takewhile(lambda x: x <= width - RADIUS, count(start, PITCH))
            places = chain(to_the_right, count(start, -PITCH))
            x = next(
                x
                for x in places
                if all(math.dist((x, y), center) > PITCH - 1 for center in centers)
            )
            centers.append((x, y))
            number = Text(x, y + 4.6, str(pin.number), NUMBER, "middle")
            yield Group([disc(x, y, RADIUS, f"d-pin is-{pin.level}"), number], part=owner)


def _middle(anchors: Sequence[Anchor]) -> float:
    """Return the middle of a row of anchors, but never a place on another port between them."""
    low, high = (
        median_low(anchor.x for anchor in anchors),
        median_high(anchor.x for anchor in anchors),
    )
    return (low + high) / 2 if high - low <= TARGET else low


def _anchors_of(part: str, anchors: Mapping[str, Anchor]) -> list[Anchor]:
    """Return the anchor of a part or of each item in a list, or else those of what contains it."""
    if part in anchors:
        return [anchors[part]]
    if not part:
        return []
    items = [anchor for name, anchor in anchors.items() if name.rpartition("/")[0] == part]
    return items or _anchors_of(part.rpartition("/")[0], anchors)
