"""Chooses the pairs of nodes to simulate for a failure during maintenance."""

from itertools import permutations

from planner.analysis.failures.identical_components import group_components
from planner.analysis.placement.failure_scenarios import failure_during_maintenance
from planner.core.plan import Plan

MAX_NODE_GROUPS = 4  # groups of identical nodes whose pairs are simulated


def maintenance_pairs(plan: Plan) -> tuple[tuple[str, ...], ...]:
    """Return (drained node, failed node) pairs, or none if sizes are missing.

    The pair that leaves the least capacity is not always the one that costs quorum or storage, so
    pairs of the different kinds of nodes are included too.
    """
    groups = [group.nodes for group in group_components(plan) if group.part.kind == "node"][
        :MAX_NODE_GROUPS
    ]
    pairs = [
        *permutations((group[0] for group in groups), 2),
        *(group[:2] for group in groups if len(group) > 1),
    ]
    if len(plan.nodes) > 2:
        case = failure_during_maintenance(plan)
        if case is None:
            return ()
        pairs.append(case.lost)
    return tuple(dict.fromkeys(pairs))
