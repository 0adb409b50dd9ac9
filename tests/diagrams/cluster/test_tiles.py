"""Tests that each VM is one named tile, and that nodes count the VMs that they take over."""

from collections import Counter
from itertools import combinations

import pytest

from planner.engine.diagrams.cluster.packing import pack
from planner.engine.schema import Quorum, Witness
from tests.diagrams.cluster.plans import failure_of, having, parts, svg_of, texts, tiles
from tests.support.builders import a_node, a_plan, a_vm


def cluster(nodes=3, small=25):
    """Return a plan whose two SQL servers are each larger than a row of the grid."""
    return a_plan(
        *(a_node(f"HV0{number + 1}", memory_gib=384) for number in range(nodes)),
        vms=(a_vm("SQL", count=2, memory_gib=96), a_vm("APP", count=small, memory_gib=4, vcpus=1)),
        quorum=Quorum(witness=Witness(type="cloud")),
        windows_server="2022",
    )


def tooltips(svg):
    titles = (title for group in having(svg, "d-vm") for title in group.iter("title"))
    return [title.text.replace("\u202f", " ") for title in titles]


@pytest.mark.parametrize(
    "sizes",
    [[], [4], [1.1, *[0.1] * 5], [*[0.1] * 15, 1.1], [0.8] * 5, [4 / 43] * 43, [3.84, 0.12]],
)
def test_tiles_fill_their_share_of_the_grid_without_overlapping(sizes):
    places = pack(sizes, 4, 0.04)

    areas = [place.length * place.rows for place in places]
    assert areas == pytest.approx(sizes, rel=0.1)
    assert sum(areas) == pytest.approx(sum(sizes))
    for row in range(4):
        spans = [(p.start, p.start + p.length) for p in places if p.row <= row < p.row + p.rows]
        assert all(end < 1.001 for _, end in spans)
        assert all(min(a[1], b[1]) - max(a[0], b[0]) < 0.001 for a, b in combinations(spans, 2))


@pytest.mark.parametrize("narrow", [False, True])
def test_each_restarted_vm_is_one_shape_and_is_counted_on_its_node(narrow):
    plan = cluster()
    failure = failure_of(plan, "node:HV01")
    arrivals = Counter(failure.hosts[name] for name in failure.restarted)

    drawn = parts(svg_of(plan, failure=failure, narrow=narrow))

    assert "SQL-1" in failure.restarted
    assert len(tiles(drawn["nodes/HV01"], "is-gone")) == len(failure.restarted)
    for name, count in arrivals.items():
        assert len(tiles(drawn[f"nodes/{name}"], "is-restarted")) == count
        assert texts(drawn[f"nodes/{name}"])[-1].startswith(f"+{count} VM")


def test_stack_counts_the_restarted_vms_of_all_its_nodes():
    plan = cluster(nodes=4, small=90)
    failure = failure_of(plan, "node:HV01")
    front = failure.hosts["SQL-1"]

    stack = parts(svg_of(plan, failure=failure, narrow=True))[f"nodes/{front}"]

    shown = len(tiles(stack, "is-restarted"))
    assert 0 < shown < len(failure.restarted)
    assert texts(stack)[-2:] == [
        f"Showing {front} (+{shown})",
        f"+{len(failure.restarted)} in total",
    ]


def test_tiles_name_their_vms_unless_the_drawing_is_anonymous():
    named = tooltips(svg_of(cluster()))

    assert len(set(named)) == 27
    assert {"SQL-1, 96 GiB", "APP-25, 4 GiB"} <= set(named)
    assert tooltips(svg_of(cluster(), anonymous=True)) == []


def test_tiles_of_the_same_size_share_a_tooltip_on_a_crowded_node():
    vms = (a_vm("SQL", memory_gib=96), a_vm("APP", count=42, memory_gib=4, vcpus=1))

    assert tooltips(svg_of(a_plan(a_node(memory_gib=384), vms=vms))) == [
        "SQL, 96 GiB",
        "42 VMs with 4 GiB each: APP-1 to APP-42",
    ]


def test_stack_of_nodes_with_different_vms_states_their_total():
    plan = cluster(nodes=6, small=1)

    svg = svg_of(plan)

    assert "4 nodes, 2 VMs" in texts(svg)
    assert "\u00d7 4" not in texts(svg)


def test_five_nodes_are_drawn_without_a_stack():
    plan = cluster(nodes=5, small=1)

    assert {f"nodes/{node.name}" for node in plan.nodes} <= parts(svg_of(plan)).keys()
