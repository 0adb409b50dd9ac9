"""Tests for the capacity diagram, which compares VM memory with usable memory as nodes fail."""

from dataclasses import replace

import pytest

from planner.engine.diagrams.capacity import NARROW, WIDE, capacity_diagram
from planner.engine.diagrams.text import width_of
from planner.engine.schema import CapacityPolicy
from tests.support.builders import a_node, a_plan, a_vm


def cluster(*memory_gib, needed=100, **policy):
    """Return a plan with one VM of ``needed`` GiB and one node for each value in ``memory_gib``.

    Each value is the memory that the node has available for VMs. The node's installed memory is 10
    GiB more, to cover the host reserve and the CSV cache.
    """
    nodes = [a_node(f"HV{number}", memory_gib=gib + 10) for number, gib in enumerate(memory_gib, 1)]
    policy = CapacityPolicy(host_reserve_gib=9, **policy)  # and 1 GiB for the CSV cache
    return a_plan(*nodes, vms=(a_vm(memory_gib=needed),), capacity=policy)


def rows(plan):
    """Return a tuple of four label texts for each bar of the plan's capacity diagram.

    The labels are the bar's title, the failed nodes, the free memory and the usable memory.
    """
    bars = [group for group in capacity_diagram(plan).groups if group.kind == "bar"]
    return [tuple(label.text.replace("\u202f", " ") for label in bar.labels[:4]) for bar in bars]


def kinds(plan):
    """Return the types of the segments in each capacity bar, such as ``used`` or ``growth``.

    The boxes for the nodes themselves are left out: ``plate`` for a running node and ``gone`` for a
    failed node.
    """
    bars = [group for group in capacity_diagram(plan).groups if group.kind == "bar"]
    return [[b.kind for b in bar.boxes if b.kind not in ("plate", "gone")] for bar in bars]


def test_capacity_diagram_has_rows_for_zero_one_and_two_nodes_down():
    assert rows(cluster(100, 100, 100)) == [
        ("N", "all nodes up", "200 GiB free", "300 GiB usable"),
        ("N\u22121", "any one node down", "100 GiB free", "200 GiB usable"),
        ("N\u22122", "any 2 nodes down", "0 GiB free", "100 GiB usable"),
    ]


def test_capacity_rows_assume_largest_nodes_fail_first():
    assert rows(cluster(300, 100, 50))[1:] == [
        ("N\u22121", "largest node down", "50 GiB free", "150 GiB usable"),
        ("N\u22122", "2 largest nodes down", "50 GiB shortfall", "50 GiB usable"),
    ]


def test_capacity_diagram_adds_n_minus_4_row_when_plan_must_tolerate_four_node_failures():
    plan = cluster(100, 100, 100, 100, 100, node_failures_to_tolerate=4)

    assert [row[0] for row in rows(plan)] == ["N", "N\u22121", "N\u22122", "N\u22124"]


def test_single_node_plan_has_no_node_failure_rows():
    assert [row[0] for row in rows(cluster(100))] == ["N"]


def test_memory_shortfall_is_flagged_only_for_node_failures_that_plan_must_tolerate():
    plan = cluster(100, 100, 100, needed=150, growth_percent=20)

    assert kinds(plan) == [["used", "growth"], ["used", "growth"], ["used", "beyond"]]
    stricter = replace(plan, capacity=replace(plan.capacity, node_failures_to_tolerate=2))
    assert kinds(stricter)[-1] == ["used", "short"]


@pytest.mark.parametrize(
    "plan",
    [a_plan(), a_plan(a_node(memory_gib=64)), a_plan(a_node(), vms=(a_vm(memory_gib=4),))],
    ids=["nothing", "no machines", "memory not set"],
)
def test_capacity_diagram_is_omitted_without_vms_or_node_memory(plan):
    assert capacity_diagram(plan) is None


def test_capacity_description_lists_needed_usable_and_free_memory():
    description = capacity_diagram(cluster(100, 50, needed=80, growth_percent=25)).description

    assert description.replace("\u202f", " ") == (
        "The VMs require 100 GiB of memory, including a 25% growth reserve. N, all nodes up: 150 "
        "GiB usable, 50 GiB free. N\u22121, largest node down: 50 GiB usable, 50 GiB shortfall."
    )


def test_narrow_capacity_diagram_has_the_same_texts_within_a_phone_width():
    plan = cluster(100, 100, 100, needed=290, growth_percent=20)

    wide, narrow = (
        [label for group in capacity_diagram(plan, None, layout).groups for label in group.labels]
        for layout in (WIDE, NARROW)
    )

    assert [each.text for each in narrow] == [each.text for each in wide]
    assert max(each.x + width_of(each.text, each.face) for each in narrow) <= NARROW.width
