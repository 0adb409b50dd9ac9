"""Shares the width of a row among the boxes in it."""

from collections.abc import Sequence
from typing import NamedTuple


class Slot(NamedTuple):
    """The least and the greatest width of a box."""

    least: float
    most: float


def least_width(slots: Sequence[Slot], gap: float) -> float:
    return sum(slot.least for slot in slots) + gap * max(0, len(slots) - 1)


def arrange(
    slots: Sequence[Slot], left: float, width: float, gaps: Slot
) -> list[tuple[float, float]]:
    """Return the (x, width) of each box, centered in a row.

    The boxes and the ``gaps`` between them all grow by the same share of what they could grow.
    """
    between = max(0, len(slots) - 1)
    spare = width - least_width(slots, gaps.least)
    wanted = sum(max(0, s.most - s.least) for s in slots) + between * (gaps.most - gaps.least)
    share = max(0, min(1, spare / wanted)) if wanted else 0
    widths = [slot.least + share * max(0, slot.most - slot.least) for slot in slots]
    gap = gaps.least + share * (gaps.most - gaps.least)
    x, boxes = left + (width - sum(widths) - between * gap) / 2, []
    for each in widths:
        boxes.append((x, each))
        x += each + gap
    return boxes
