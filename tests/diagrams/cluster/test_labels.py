"""Tests by text measurement that no label of the cluster drawing is cut off or covered."""

from itertools import combinations

import pytest

from planner.engine.analysis.failures import components_of, simulate_failure
from planner.engine.diagrams.cluster import DrawingOptions, draw_cluster
from planner.engine.diagrams.cluster.key import key_shapes
from planner.engine.diagrams.cluster.labels import MIN_SIZE, NAME, fit
from planner.engine.diagrams.cluster.model import Part, Store
from planner.engine.diagrams.cluster.part_shapes import StoreShape
from planner.engine.diagrams.cluster.shapes import Rect, Text, walk
from planner.engine.diagrams.text import ASCENT, DESCENT, width_of
from tests.designs import DESIGNS
from tests.diagrams.cluster.plans import LONG_PREFIX, failure_of, link_to, plans
from tests.diagrams.measuring import inside, meet
from tests.support.any_plan import BENT, INVENTED, for_any
from tests.support.builders import EXAMPLES, a_node, a_plan, an_array, storage

SIZED = [f"{count} nodes{names}" for count in (2, 4, 16, 64) for names in ("", ", long names")]
ODD = ["two sites, long names", "linked sites", "unlike nodes", "long names", "Chinese", "hostile"]
INCOMPLETE = ["empty", "a node alone", "an array alone", "networks alone", "crowded"]
REAL = [*(file.stem for file in sorted(EXAMPLES.glob("*.json"))), *DESIGNS]
SURFACES = {
    "d-chassis",
    "d-tray",
    "d-bay",
    "d-volume",
    "d-outside",
    "d-pool",
    "d-missing",
    "d-site",
}


def text_frame(text):
    width = width_of(text.text, text.face)
    left = text.x - width * {"start": 0, "middle": 0.5, "end": 1}[text.align]
    return left, text.y - ASCENT * text.face.size, left + width, text.y + DESCENT * text.face.size


def faults(drawing):
    """Return the labels that overlap or cross an edge, and whatever leaves the drawing."""
    key, key_height = key_shapes(drawing.key, drawing.height, drawing.width)
    bounds = (0, 0, drawing.width, drawing.height + key_height)
    shapes = list(walk((*drawing.shapes, *key)))
    rects = [(e.style, (e.x, e.y, e.right, e.bottom)) for e in shapes if isinstance(e, Rect)]
    labels, found = [], [("beyond", rect) for rect in rects if not inside(rect[1], bounds)]
    for index, text in enumerate(shapes):
        if not isinstance(text, Text):
            continue
        frame = text_frame(text)
        labels.append((text.text, frame))
        before = next((e for e in reversed(shapes[:index]) if isinstance(e, Rect)), None)
        on_badge = before is not None and before.style.startswith("d-badge")
        for style, rect in rects:
            kind = style.partition(" ")[0]
            if kind == "d-target" or (on_badge and kind != "d-badge") or not meet(frame, rect):
                continue
            if not (inside(frame, rect) and kind in {*SURFACES, "d-badge"}):
                found.append(("covered", text.text, style))
    found += [("beyond", text) for text, frame in labels if not inside(frame, bounds)]
    pairs = combinations(labels, 2)
    return found + [("overlap", a, b) for (a, one), (b, other) in pairs if meet(one, other)]


@pytest.mark.slow
@pytest.mark.parametrize("name", [*SIZED, *ODD, *INCOMPLETE, *REAL])
def test_no_label_is_cut_off_or_covered(name):
    for options in ({}, {"narrow": True, "marks": True}, {"anonymous": True}, {"compact": True}):
        assert faults(draw_cluster(plans()[name], DrawingOptions(**options))) == []


@pytest.mark.parametrize("narrow", [False, True])
@pytest.mark.parametrize(
    ("name", "components"),
    [
        (
            "iscsi-6node-2022",
            "node:CHV-N02,node:CHV-N04,switch:SW-LAN-A,controller:PST01/A,witness",
        ),
        ("fc-8node-2025", "site:Room A"),
        ("article-fc", "array:MSA01,witness"),
    ],
)
def test_no_label_is_cut_off_or_covered_after_a_failure(name, components, narrow):
    plan = plans()[name]
    options = DrawingOptions(failure=failure_of(plan, components), links=link_to, narrow=narrow)

    assert faults(draw_cluster(plan, options)) == []


@for_any(INVENTED | BENT, few=3, many=300)
def test_any_plan_can_be_drawn_with_readable_labels(plan):
    failure = simulate_failure(plan, components_of(plan)[::7][:3])
    for options in (
        DrawingOptions(marks=True),
        DrawingOptions(failure=failure, links=link_to, narrow=True),
    ):
        assert faults(draw_cluster(plan, options)) == []


@pytest.mark.parametrize("name", ["SAN01", "\u202e"], ids=["plain name", "invisible name"])
def test_array_without_ports_or_volumes_has_room_for_its_labels(name):
    plan = storage(a_plan(a_node()), type="fibre_channel", arrays=(an_array(name),))

    assert faults(draw_cluster(plan, DrawingOptions(marks=True))) == []


def test_wrapped_note_beside_a_short_name_fits_in_its_box():
    store = Store("pool", Part("storage", "A"), ("Runs on the nodes", "2 TB usable"))

    shape = StoreShape(store, 152)

    assert len(shape.right_text.lines) == 2
    assert shape.name_height > shape.right_text.height


def test_long_names_are_shown_in_full():
    plan = plans()["4 nodes, long names"]

    shown = "".join(e.text for e in walk(draw_cluster(plan).shapes) if isinstance(e, Text))

    names = [each.name for each in (*plan.nodes, *plan.switches, *plan.storage.arrays)]
    assert all(name.startswith(LONG_PREFIX) for name in names)
    assert [name for name in names if name not in shown] == []


@pytest.mark.parametrize(
    ("text", "lines"),
    [
        ("HV01", ["HV01"]),
        ("FRANKFURT-HV01", ["FRANKFURT-HV01"]),
        ("FRANKFURT-CLUSTER-HV01", ["FRANKFURT-", "CLUSTER-HV01"]),
        ("W" * 12, ["W" * 9, "W" * 3]),
    ],
    ids=["fits", "shrinks", "wraps at a hyphen", "wraps inside a word"],
)
def test_text_shrinks_before_it_wraps(text, lines):
    assert [line for line, _ in fit(text, NAME, 110).lines] == lines


@pytest.mark.parametrize("name", ["iscsi-6node-2022", "s2d-4node-2022", "fc-8node-2025"])
def test_narrow_drawing_keeps_labels_readable_on_a_phone(name):
    drawing = draw_cluster(plans()[name], DrawingOptions(narrow=True))

    assert drawing.width <= 390 - 2 * 16
    assert min(e.face.size for e in walk(drawing.shapes) if isinstance(e, Text)) >= MIN_SIZE > 10
