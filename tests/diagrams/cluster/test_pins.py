"""Tests of where the drawing puts the numbers of findings."""

import math
from itertools import combinations

import pytest

from planner.engine.diagrams.cluster.options import Pin
from tests.diagrams.cluster.plans import frame, having, parts, svg_of
from tests.support.client_designs import client_design


@pytest.mark.parametrize(
    ("subject", "drawn"),
    [
        ("nodes/HV03", "nodes/HV02"),  # in a stack
        ("nodes/HV01/nics/NIC4", "nodes/HV01/nics/NIC4"),
        ("nodes/HV01/interfaces/Management", "nodes/HV01"),
        ("switches/LAN-B", "switches/LAN-B"),
        ("storage/volumes/CSV02", "storage/arrays/SAN01"),  # summed up
        ("quorum/witness", "quorum/witness"),
    ],
)
def test_pin_is_at_its_part_or_at_what_stands_for_it(subject, drawn):
    plan = client_design(7)
    left, top, right, bottom = frame(parts(svg_of(plan, narrow=True))[drawn].find("rect"))

    (pin,) = having(svg_of(plan, narrow=True, pins=(Pin(1, "risk", (subject,)),)), "d-pin")

    x, y, end_x, end_y = frame(pin)
    assert max(left - end_x, x - right, top - end_y, y - bottom) < 5


def test_pins_on_one_part_neither_overlap_nor_leave_the_drawing():
    pins = tuple(Pin(number, "risk", ("switches/LAN-B",)) for number in range(1, 6))

    svg = svg_of(client_design(7), narrow=True, pins=pins)

    frames = [frame(each) for each in having(svg, "d-pin")]
    assert min(math.dist(a[:2], b[:2]) for a, b in combinations(frames, 2)) > 21
    assert max(right for _, _, right, _ in frames) <= int(svg.get("width"))
