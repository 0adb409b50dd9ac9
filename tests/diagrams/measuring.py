"""Helpers that detect layout errors in diagrams, and the plans whose diagrams are checked."""

from functools import cache
from itertools import combinations

from planner.engine import plan_json
from tests.designs import DESIGNS
from tests.diagrams.crowded_plans import ARABIC, CHINESE, HOSTILE, LONG, crowded, named
from tests.support.builders import EXAMPLES, a_network, a_node, a_plan, an_array, storage
from tests.support.large_plans import plan_of


@cache
def plans():
    """Return the plans used for diagram layout checks, keyed by name.

    They include every example, every valid sample design, generated plans with 2 to 64 nodes, and
    edge cases such as very long or non-Latin names.
    """
    return {
        **{f.stem: plan_json.loads(f.read_bytes()) for f in sorted(EXAMPLES.glob("*.json"))},
        **{name: build() for name, build in DESIGNS.items()},
        **{f"{count} nodes": plan_of(count, 10) for count in (2, 8, 16, 17, 64)},
        "long names": named(LONG),
        "right to left": named(ARABIC),
        "Chinese": named(CHINESE),
        "hostile": named(HOSTILE),
        "crowded": crowded(),
        "networks alone": a_plan(networks=(a_network("LAN", "vm"), a_network(LONG))),
        "a node alone": a_plan(a_node()),
        "an array alone": storage(a_plan(), arrays=(an_array(),)),
    }


def faults(picture):
    """Return the layout errors in a diagram.

    An error is a label that overlaps another label, a line or the edge of a box, or any element
    that extends outside the diagram.
    """
    labels = [(label.text, label.frame) for label in picture.labels]
    lines = [
        (min(e.x1, e.x2), min(e.y1, e.y2), max(e.x1, e.x2), max(e.y1, e.y2))
        for group in picture.groups
        for e in group.lines
    ]
    boxes = [
        (box.x, box.y, box.x + box.width, box.y + box.height)
        for group in picture.groups
        for box in group.boxes
        if box.kind != "card"  # cards are drawn behind the other boxes
    ]
    bounds = (0, 0, picture.width, picture.height)
    return [
        *(("labels", a, b) for (a, one), (b, other) in combinations(labels, 2) if meet(one, other)),
        *(("line", text, e) for text, frame in labels for e in lines if meet(frame, wide(e))),
        *(
            ("edge", text, e)
            for text, frame in labels
            for e in boxes
            if meet(frame, e) and not inside(frame, e)
        ),
        *(("beyond", text) for text, frame in labels if not inside(frame, bounds)),
        *(("beyond", e) for e in (*lines, *boxes) if not inside(e, bounds)),
    ]


def meet(one, other):
    return one[0] < other[2] and other[0] < one[2] and one[1] < other[3] and other[1] < one[3]


def inside(one, other):
    return other[0] <= one[0] and other[1] <= one[1] and one[2] <= other[2] and one[3] <= other[3]


def wide(line):
    """Return a line's bounding box, enlarged by 0.1 so that overlap checks can detect it."""
    return line[0], line[1], line[2] + 0.1, line[3] + 0.1
