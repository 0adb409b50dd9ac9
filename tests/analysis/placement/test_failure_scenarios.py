"""Tests of failure scenarios, which group equivalent combinations of failed nodes."""

from dataclasses import replace
from itertools import combinations
from math import comb

import pytest

from planner.engine.analysis.placement import place_after_failure
from planner.engine.analysis.placement.failure_scenarios import (
    failure_during_maintenance,
    failure_scenarios,
)
from tests.analysis.placement.cases import a_case
from tests.support.builders import a_node, a_plan, a_vm


def fair(plan):
    """Return the plan with 30% more memory per node, to leave headroom for a node failure."""
    nodes = (replace(node, memory_gib=node.memory_gib * 1.3) for node in plan.nodes)
    return replace(plan, nodes=tuple(nodes))


@pytest.mark.slow
@pytest.mark.parametrize("failures", [1, 2])
def test_scenarios_cover_every_combination_of_failed_nodes(failures):
    for seed in range(40):
        plan = fair(a_case(seed))
        names = {node.name.casefold() for node in plan.nodes}
        broken = sum(
            bool(place_after_failure(plan, names - set(lost)).not_placed)
            for lost in combinations(sorted(names), failures)
        )

        found = list(failure_scenarios(plan, failures))

        assert sum(case.sets for case in found) == comb(len(names), failures), seed
        assert sum(case.sets for case in found if case.not_placed) == broken, seed


def test_identical_nodes_produce_single_scenario():
    nodes = (a_node(f"HV{index:02}", memory_gib=64) for index in range(1, 17))
    plan = a_plan(*nodes, vms=(a_vm("APP", count=32, memory_gib=8),))

    assert [(case.lost, case.sets) for case in failure_scenarios(plan, 1)] == [(("HV01",), 16)]
    assert [(case.lost, case.sets) for case in failure_scenarios(plan, 2)] == [
        (("HV01", "HV02"), 120)
    ]


def test_no_scenarios_are_returned_when_memory_is_not_set():
    assert list(failure_scenarios(a_plan(a_node(), vms=(a_vm(),)), 1)) == []


@pytest.mark.parametrize(
    ("nodes", "machines", "out"), [(4, 4, 0), (4, 9, 1), (3, 4, 0), (2, 4, None)]
)
def test_failure_during_maintenance_reports_unplaced_vms(nodes, machines, out):
    """Each node has memory for four VMs, and ``machines`` is the number of VMs in the plan.

    ``out`` is the expected number of VMs that fit on no node when one node fails while another is
    in maintenance.
    """
    hosts = (a_node(f"HV{index}", memory_gib=36) for index in range(nodes))
    plan = a_plan(*hosts, vms=(a_vm("APP", count=machines, memory_gib=8),), windows_server="2016")

    case = failure_during_maintenance(plan)

    assert (case and len(case.not_placed)) == out
