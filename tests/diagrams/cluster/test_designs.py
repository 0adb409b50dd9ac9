"""Tests that the drawing of a client's cluster shows what its answers describe."""

from collections import Counter

import pytest

from planner.engine.designer.quick_start import quick_start
from tests.diagrams.cluster.plans import cables_in, failure_of, having, parts, svg_of, texts
from tests.support.client_designs import client_design

MESH = {"storage": "S2D", "storage_cabling": "direct"}
SPARES = {
    "cards": {"Onboard": "2 x 1", "Card 2": "4 x 10"},
    "ports": {"NIC3, NIC4": "management, VMs, heartbeat, live migration", "NIC5, NIC6": "iSCSI"},
}


def cabling(svg):
    """Count the switches, and the cables from nodes to switches, other nodes and the array."""
    kinds = Counter(frozenset(end.partition("/")[0] for end in ends) for ends, _ in cables_in(svg))
    cables = (kinds[frozenset({"nodes", far})] for far in ("switches", "nodes", "storage"))
    return sum(name.startswith("switches/") for name in parts(svg)), *cables


@pytest.mark.parametrize(
    ("design", "expected", "labels"),
    [
        (1, (1, 12, 0, 0), {"HD-HV2", "32 cores · 256 GiB", "32 cores · 384 GiB", "Witness"}),
        (2, (2, 4, 2, 0), {"File share witness", "Storage pool"}),
        (3, (2, 6, 6, 0), {"Cloud witness", "Storage pool"}),
        (4, (2, 8, 0, 4), {"Fibre Channel · 12 TB usable"}),
        (5, (2, 8, 0, 0), {"40 drives in the nodes, 8 for cache"}),
        (6, (4, 12, 0, 0), {"Stacked"}),
        (7, (2, 12, 0, 0), {"Controller A · Active", "Controller B · Standby"}),
        (8, (2, 8, 0, 0), {"8 Intel cores · 48 GiB", "8 AMD cores · 48 GiB"}),
    ],
)
def test_drawing_of_a_design_matches_its_answers(design, expected, labels):
    svg = svg_of(client_design(design))

    assert cabling(svg) == expected
    assert labels <= {" ".join(each.split()) for each in texts(svg)}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("answers", "narrow", "expected"),
    [
        ({"nodes": 4, **MESH}, False, (2, 8, 12, 0)),
        ({"nodes": 3, **MESH}, True, (2, 6, 6, 0)),
        ({"nodes": 3, "storage_cabling": "direct", "switches": 1}, True, (1, 6, 0, 6)),
        ({"nodes": 2, "switches": 4, **SPARES}, False, (4, 8, 0, 0)),
    ],
)
def test_drawing_shows_both_ends_of_every_cable(answers, narrow, expected):
    svg = svg_of(quick_start(answers), narrow=narrow)

    assert (cabling(svg), having(svg, "is-open")) == (expected, [])


def test_cache_drives_stand_out_from_capacity_drives():
    node = parts(svg_of(client_design(5)))["nodes/HV01"]

    assert [len(having(node, each)[0]) for each in ("is-pool", "is-cache")] == [8, 2]


def test_controller_that_has_taken_over_is_no_longer_on_standby():
    plan = client_design(7)

    svg = svg_of(plan, failure=failure_of(plan, "controller:SAN01/A"))

    assert texts(parts(svg)["storage/arrays/SAN01/controllers/B"]) == ["Controller B"]


@pytest.mark.parametrize(("upto", "faded"), [("nodes", 4), ("storage", 0)])
def test_direct_cables_appear_with_the_storage(upto, faded):
    layers = having(svg_of(client_design(4), upto=upto), "is-later")

    assert sum(len(having(each, "d-cable", "is-storage")) for each in layers) == faded
