"""Finds memory that is ordered for kept hosts, although the plan works without it."""

from dataclasses import replace

from planner.engine.analysis.placement.tolerance import placement_tolerance
from planner.engine.change_plan.kept_hosts.turns import planned_turns
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.running.ownership import added_memory_gib
from planner.engine.rules import check


def spare_upgrades(plan: Plan) -> list[str]:
    """Return the upgraded nodes, if neither the cluster nor the migration needs any upgrade."""
    names = [node.name for _, node in kept_hosts(plan) if added_memory_gib(node)]
    if not names:
        return []
    nodes = tuple(
        replace(node, memory_gib=node.owned_memory_gib) if node.name in names else node
        for node in plan.nodes
    )
    smaller = replace(plan, nodes=nodes)
    failures = max(1, plan.capacity.node_failures_to_tolerate)
    if not placement_tolerance(smaller, failures).fits or planned_turns(smaller).obstacle:
        return []
    return names if _broken_rules(smaller) <= _broken_rules(plan) else []


def _broken_rules(plan: Plan) -> set[str]:
    return {finding.rule.id for finding in check(plan).findings}
