"""Tests of rack positions, overlapping devices, power loads and rack diagrams."""

from itertools import combinations

import pytest

from planner.engine.analysis.connections.racks import Load, racks, units_text
from planner.engine.diagrams.rack import rack_diagrams
from planner.engine.schema import Storage
from tests.diagrams.crowded_plans import HOSTILE, LONG, PLANS, overlapping
from tests.support.builders import a_node, a_plan, a_switch, an_array


def node(name, unit, height=1, rack="R1", **values):
    return a_node(name, rack=rack, rack_unit=unit, height_units=height, **values)


def shelves(*nodes):
    return [
        [(place.device.name, units_text(place)) for place in shelf]
        for shelf in racks(a_plan(*nodes))[0].shelves
    ]


@pytest.mark.parametrize(
    ("second", "expected"),
    [
        (9, [[("A", "U10 to U11")], [("B", "U9")]]),
        (10, [[("A", "U10 to U11"), ("B", "U10")]]),
        (11, [[("B", "U11"), ("A", "U10 to U11")]]),
        (12, [[("B", "U12")], [("A", "U10 to U11")]]),
    ],
    ids=["just below", "in the lower unit", "in the upper unit", "just above"],
)
def test_nodes_with_overlapping_rack_units_are_grouped_in_one_row_of_rack(second, expected):
    assert shelves(node("A", 10, 2), node("B", second)) == expected


@pytest.mark.parametrize(
    ("height", "expected"),
    [(None, "U4"), (0, "U4"), (1, "U4"), (2, "U4 to U5"), (1.5, "U4 to U4.5")],
)
def test_node_occupies_at_least_one_rack_unit(height, expected):
    assert shelves(node("A", 4, height)) == [[("A", expected)]]


def test_same_rack_name_in_two_sites_gives_two_racks():
    found = racks(
        a_plan(
            node("A", 1, site="North"),
            node("B", 2, site="South"),
            node("C", 3, site="North"),
            a_node("D", rack="r1", site="north"),
            a_node("E"),
        )
    )

    assert [(rack.name, rack.site) for rack in found] == [("R1", "North"), ("R1", "South")]
    assert [each.name for each in found[0].loose] == ["D"]


def furnished(**values):
    """Return a plan with a node, a switch and an array in one rack.

    The keywords ``node``, ``switch`` and ``array`` override their power draw in watts.
    """
    watts = {"node": 400, "switch": 100, "array": 900, **values}
    return a_plan(
        node("HV01", 10, power_watts=watts["node"], power_feeds=("A", "B")),
        switches=(
            a_switch(
                "SW1", rack="r1", rack_unit=42, power_watts=watts["switch"], power_feeds=("a",)
            ),
        ),
        storage=Storage(
            arrays=(
                an_array(
                    rack="R1",
                    rack_unit=1,
                    height_units=4,
                    power_watts=watts["array"],
                    power_feeds=("A", "B"),
                ),
            )
        ),
    )


def test_switches_and_arrays_appear_at_their_rack_units():
    (rack,) = racks(furnished())

    found = [(units_text(place), place.device.name) for (place,) in rack.shelves]
    assert found == [("U42", "SW1"), ("U10", "HV01"), ("U1 to U4", "SAN01")]
    (picture,) = rack_diagrams(furnished())
    assert "U42" in [label.text for label in picture.labels]


def test_each_power_feed_carries_full_load_of_its_devices():
    (rack,) = racks(furnished())

    assert rack.power == Load(1400, ())
    assert rack.feeds == (("A", Load(1400, ())), ("B", Load(1300, ())))


def test_unset_power_draw_is_reported_as_unknown():
    plan = furnished(array=None)
    (rack,) = racks(plan)

    assert rack.power == Load(500, ("SAN01",))
    assert dict(rack.feeds)["B"] == Load(400, ("SAN01",))
    (picture,) = rack_diagrams(plan)
    assert [label.text for label in picture.labels][1:4] == [
        "Power: at least 500 W",
        "Single-feed load: at least 500 W on feed A",
        "Single-feed load: at least 400 W on feed B",
    ]


def test_load_of_power_feed_lists_device_as_unknown_if_device_has_no_feeds_set():
    plan = a_plan(
        node("HV01", 1, power_watts=400, power_feeds=("A",)), node("HV02", 2, power_watts=400)
    )

    (rack,) = racks(plan)

    assert (rack.power, rack.feeds) == (Load(800, ()), (("A", Load(400, ("HV02",))),))


def test_rack_description_omits_power_when_no_draw_is_set():
    (picture,) = rack_diagrams(furnished(node=None, switch=None, array=None))

    assert "Power" not in picture.description


def full_racks(name="HV"):
    """Return a plan with seven racks that are full or have gaps, overlaps or absurd values."""
    spread = [
        node(
            f"{name}{rack}-{index}",
            index * 2 + 1,
            2,
            rack=f"{name}R{rack}",
            power_feeds=(name, "B"),
        )
        for rack in range(4)
        for index in range(20)
    ]
    odd = [node(f"{name}X{index}", 5 + index % 3, 2, rack="X") for index in range(6)]
    far = [node(f"{name}F{index}", 10**index, 10**index, rack="F") for index in range(0, 18, 3)]
    halves = [node(f"{name}H{index}", index / 2, 0.5, rack="H") for index in range(9)]
    return a_plan(*spread, *odd, *far, *halves, a_node(f"{name}loose", rack="X"))


RACKS = {
    **PLANS,
    "full": full_racks(),
    "long": full_racks(LONG),
    "hostile": full_racks(HOSTILE),
}
PICTURES = {
    f"{name}, {at}": picture
    for name, plan in RACKS.items()
    for at, picture in enumerate(rack_diagrams(plan))
}


def picture_of(*nodes):
    (picture,) = rack_diagrams(a_plan(*nodes))
    return picture


@pytest.mark.parametrize("name", PICTURES)
def test_rack_diagram_labels_and_nodes_do_not_overlap(name):
    picture = PICTURES[name]
    boxes = [box for group in picture.groups for box in group.boxes if group.kind == "node"]

    shared = [
        (one, other)
        for one, other in combinations(boxes, 2)
        if one.x < other.x + other.width
        and other.x < one.x + one.width
        and one.y < other.y + other.height
        and other.y < one.y + one.height
    ]
    assert overlapping(picture.labels) == []
    assert shared == []


@pytest.mark.parametrize("name", PICTURES)
def test_labels_and_boxes_stay_within_rack_diagram(name):
    picture = PICTURES[name]

    frames = [label.frame for label in picture.labels]
    frames += [
        (box.x, box.y, box.x + box.width, box.y + box.height)
        for group in picture.groups
        for box in group.boxes
    ]
    assert [f for f in frames if f[2] > picture.width or f[3] > picture.height or f[0] < 0] == []


def test_empty_rack_units_are_collapsed_and_labeled():
    near = picture_of(node("A", 10), node("B", 9))
    far = picture_of(node("A", 40), node("B", 9))

    texts = [label.text for label in far.labels]
    assert texts == ["Rack R1", "A", "U40", "not used by this plan", "B", "U9"]
    assert far.height == near.height + 18


@pytest.mark.parametrize(("count", "labels"), [(3, ["A0", "A1", "A2"]), (4, ["4 nodes"])])
def test_more_than_three_nodes_in_one_unit_are_drawn_as_count(count, labels):
    picture = picture_of(*(node(f"A{index}", 4) for index in range(count)))

    names = [g.labels[0].text for g in picture.groups if g.kind == "node"]
    assert names == labels


@pytest.mark.parametrize(("count", "height"), [(12, 34), (13, 17)])
def test_rack_with_more_than_12_two_unit_nodes_draws_each_node_one_unit_high(count, height):
    picture = picture_of(*(node(f"A{index}", 2 * index + 1, 2) for index in range(count)))

    assert {g.boxes[0].height for g in picture.groups if g.kind == "node"} == {height}


def test_plan_without_rack_positions_has_no_rack_diagram():
    assert rack_diagrams(a_plan(a_node(rack="R1"))) == ()
    assert rack_diagrams(a_plan(a_node(rack_unit=4))) == ()


def test_rack_diagram_holds_at_most_three_racks():
    pictures = [
        rack_diagrams(a_plan(*(node(f"A{index}", 1, rack=f"R{index}") for index in range(count))))
        for count in (3, 4)
    ]

    assert [[each.title for each in found] for found in pictures] == [
        ["Racks R0, R1, R2"],
        ["Racks R0, R1, R2", "Rack R3"],
    ]


def test_rack_description_lists_each_rack_from_top():
    picture = picture_of(node("A", 4, 2, site="North"), node("B", 8))

    assert picture.description == (
        "Rack R1, North, from top to bottom: U4 to U5 A. Rack R1, from top to bottom: U8 B."
    )
