"""Replaces the client's obsolete servers, along with switches that are too slow for new ones."""

from collections.abc import Sequence
from dataclasses import replace

from planner.engine.core.plan import Plan
from planner.engine.recommendation.change import Outcome
from planner.engine.recommendation.remedies.replacement import server_replacements
from planner.engine.recommendation.remedies.switch_speeds import (
    with_fast_switches,
)
from planner.engine.recommendation.remedies.switches import with_redundant_switches
from planner.engine.recommendation.server_age import age_text


def replace_old_servers(names: Sequence[str], others: Sequence[Plan], plan: Plan) -> Outcome | None:
    newer_nodes = (node for node in plan.nodes if node.name not in names)
    template = max(newer_nodes, key=lambda node: node.memory_gib or 0, default=None)
    outcome = server_replacements(plan, names, template, "current", others)[0](plan)
    if outcome is None:
        return None
    new_plan, change = outcome
    alternative = f"{age_text(names)} An upgrade costs less, but is only a stopgap."
    if change.request:  # It already covers the switches and the storage.
        return new_plan, replace(change, alternative=f"{change.alternative} {alternative}".strip())
    new_plan, switch_notes = with_fast_switches(plan, new_plan)
    actions = [*change.actions, *switch_notes]
    if switch_notes:
        change = replace(change, title=f"{change.title} and faster switches")
        new_plan, switch_actions = with_redundant_switches(new_plan, others)
        actions += switch_actions
    if plan.storage.arrays:
        actions.append(
            "Ask the storage vendor whether it supports the new servers and this Windows Server "
            "version. If the storage is as old as the servers, quote its replacement too."
        )
    return new_plan, replace(change, actions=tuple(actions), alternative=alternative)
