"""Chooses the pairs of nodes to simulate for a failure during maintenance."""

from itertools import permutations

from planner.engine.analysis.failures.identical_components import group_components
from planner.engine.analysis.placement.failure_scenarios import failure_during_maintenance
from planner.engine.core.plan import Plan

MAX_NODE_GROUPS = 4  # groups of identical nodes whose pairs are simulated


def maintenance_pairs(plan: Plan) -> tuple[tuple[str, ...], ...]:
    """Return (drained node, failed node) pairs, or none if sizes are missing.

    The pair that leaves the least capacity is not always the one that costs quorum or storage, so
    pairs of the different kinds of nodes are included too.
    """
    all_groups = [group.nodes for group in group_components(plan) if group.part.kind == "node"]
    groups = all_groups[:MAX_NODE_GROUPS]
    different_pairs = permutations([nodes[0] for nodes in groups], 2)
    identical_pairs = [nodes[:2] for nodes in groups if len(nodes) > 1]
    pairs = [*different_pairs, *identical_pairs]
    if len(plan.nodes) > 2:
        least_capacity = failure_during_maintenance(plan)
        if least_capacity is None:
            return ()
        pairs.append(least_capacity.lost)
    return tuple(dict.fromkeys(pairs))
