"""Tests that compare VM placement with an exact solver on small, nearly full plans."""

from dataclasses import replace
from itertools import combinations

import pytest

from planner.engine.analysis.placement import place_after_failure, place_all
from planner.engine.analysis.placement.placement import place_all_with_growth
from planner.engine.analysis.placement.tolerance import placement_tolerance
from planner.engine.schema import Storage
from tests.analysis.placement.cases import a_case, fits
from tests.support.generated import count_cases
from tests.support.placement_faults import placement_faults


def checked(seeds):
    """Yield ``(seed, our VM placement, whether the exact solver fits all VMs)`` for each seed.

    Each seed gives one random plan, which is placed with all nodes up and with the first node down.
    Sizing must keep to the vCPU-to-core ratio, whereas the running cluster may exceed it.
    """
    for seed in seeds:
        plan = a_case(seed)
        real = replace(plan, capacity=replace(plan.capacity, vcpus_per_core_limit=None))
        up = {node.name.casefold() for node in plan.nodes[1:]}
        cases = [(plan, place_all_with_growth(plan), place_after_failure(plan, up, growth=True))]
        cases += [(real, place_all(plan), place_after_failure(plan, up))] * (real != plan)
        for limits, intact, failed in cases:
            assert placement_faults(limits, intact) == (), seed
            yield seed, intact, fits(limits, plan.nodes)
            assert placement_faults(limits, failed, up=up) == (), seed
            yield seed, failed, fits(limits, plan.nodes[1:])


def check(seeds):
    """Assert that VM placement agrees with the exact solver on the plans for these seeds.

    Placement must never claim that VMs fit when they do not, or claim proof that they cannot fit
    when they do. It may fail to find a solution in at most 1% of the solvable cases.
    """
    feasible = missed = 0
    for seed, found, fitting in checked(seeds):
        placed = not found.not_placed
        assert fitting or not placed, f"seed {seed} does not fit"
        assert placed == fitting or not found.proven, f"seed {seed} fits"
        feasible += fitting
        missed += fitting and not placed
    assert missed <= feasible / 100


@pytest.mark.slow
@pytest.mark.parametrize("failures", [1, 2])
def test_node_failure_tolerance_matches_solver_that_tries_every_set_of_failed_nodes(failures):
    """The analysis skips failures of identical or smaller nodes, yet gets the same result."""
    for seed in range(60):
        plan = replace(a_case(seed), storage=Storage(type="iscsi"))
        found = placement_tolerance(plan, failures)
        sets = combinations(plan.nodes, max(len(plan.nodes) - failures, 0))

        assert found.fits == all(fits(plan, nodes) for nodes in sets), seed


def test_placement_agrees_with_exact_solver():
    check(range(200))


@pytest.mark.very_slow
def test_placement_agrees_with_exact_solver_on_many_plans():
    check(range(1000, 1000 + count_cases(2000, sample=200)))
