"""Tests that a drain moves running VMs only to nodes with compatible processors."""

from dataclasses import replace

import pytest

from planner.engine.analysis.placement.drain import drain_node
from planner.engine.analysis.placement.placement import place_all
from planner.engine.schema import Processor
from tests.analysis.sample_clusters import AMD, INTEL, NEW_XEON, OLD_XEON, cluster


def drainable(plan):
    return [drain_node(plan, node).possible for node in plan.nodes]


@pytest.mark.parametrize("compatibility", [False, True, None])
def test_vms_stay_on_the_only_node_of_its_vendor(compatibility):
    plan = cluster(AMD, INTEL, INTEL, compatibility=compatibility)

    drain = drain_node(plan, plan.nodes[0])

    assert (drain.possible, drain.hosts, len(drain.staying)) == (False, {}, 2)


def test_vms_move_only_to_nodes_of_the_same_vendor():
    plan = cluster(INTEL, AMD, INTEL, AMD)

    targets = [set(drain_node(plan, node).hosts.values()) for node in plan.nodes]

    assert targets == [{"HV3"}, {"HV4"}, {"HV1"}, {"HV2"}]
    assert drainable(plan) == [True] * 4


def test_no_vm_changes_vendor_to_make_room():
    plan = cluster(INTEL, AMD, INTEL, AMD, vms_per_node=5)

    drain = drain_node(plan, plan.nodes[0])

    assert drain.possible is False
    assert {(place_all(plan).hosts[vm], host) for vm, host in drain.hosts.items()} == {
        ("HV1", "HV3")
    }


@pytest.mark.parametrize(
    ("older", "newer"),
    [
        ("Xeon E5540", "Xeon X5650"),
        ("Xeon X5650", "Xeon E5-2670"),
        ("Xeon E5-2670", "Xeon E5-2650L v2"),
        ("Intel(R) Xeon(R) CPU E5-2680 v4 @ 2.40GHz", "Xeon Silver 4110"),
        ("Xeon Platinum 8280", "Xeon Silver 4314"),
        ("Xeon Gold 6526Y", "Xeon 6517P"),
        ("EPYC 7302P", "EPYC 74F3"),
        ("AMD EPYC 9354", "AMD EPYC 9135"),
    ],
)
def test_moving_to_an_older_generation_needs_compatibility_mode(older, newer):
    processors = Processor(model=older), Processor(model=newer)

    assert drainable(cluster(*processors)) == [True, False]
    assert drainable(cluster(*processors, compatibility=True)) == [True, True]


@pytest.mark.parametrize(
    ("first", "second", "expected"),
    [
        ("Xeon Gold 6430", "Intel Xeon Silver 4410Y", True),
        ("Opteron 6174", "opteron  6174", True),
        ("Opteron 6174", "Opteron 6380", False),
        ("Xeon Gold 6430", "EPYC 9354", False),
    ],
)
def test_models_are_compared_by_generation_or_else_by_name(first, second, expected):
    assert drainable(cluster(Processor(model=first), Processor(model=second))) == [expected] * 2


@pytest.mark.parametrize(
    ("source", "target", "compatibility", "missing"),
    [
        (NEW_XEON, OLD_XEON, None, ("live_migration", "processor_compatibility")),
        (NEW_XEON, INTEL, False, ("nodes/HV2", "processor/model")),
        (INTEL, replace(INTEL, cores_per_socket=8), False, ("nodes/HV1", "processor/model")),
        (INTEL, Processor(), True, ("nodes/HV2", "processor/vendor")),
    ],
)
def test_drain_is_undecided_if_it_depends_on_a_missing_value(
    source, target, compatibility, missing
):
    plan = cluster(source, target, compatibility=compatibility)

    drain = drain_node(plan, plan.nodes[0])

    assert drain.possible is None
    assert missing in drain.undecided


def test_drain_is_decided_if_the_known_nodes_have_enough_room():
    assert drainable(cluster(NEW_XEON, NEW_XEON, INTEL)) == [True, True, None]
