"""Renames the ports that are named after traffic that they no longer carry."""

from collections.abc import Iterator

from planner.engine.analysis.network_layout.cables import port_groups
from planner.engine.analysis.network_layout.networks import free_name
from planner.engine.core.editing.renaming import rename_nics
from planner.engine.core.plan import Plan
from planner.engine.designer.networks.port_traffic import has_direct_nics
from planner.engine.recommendation.remedies.named_items import change_items


def with_apt_port_names(before: Plan, after: Plan) -> tuple[Plan, list[str]]:
    """Return the plan with those ports named after their new use, and a sentence for each.

    Baselines and direct cables identify a port by name, so such a plan only gets the instruction.
    """
    plan, sentences = after, []
    for name, use in _misnamed_ports(before, after):
        taken = [nic.name for node in plan.nodes for nic in node.nics]
        new_name = free_name(use, [*taken, *plan.team_by_name, *plan.virtual_switch_by_name])
        if plan.is_existing or has_direct_nics(plan):
            sentences.append(
                f"When the work is done, rename the port {name} to {new_name} to match its use."
            )
            continue
        plan = change_items(plan, "nodes/*/nics/*", [name], name=new_name)
        plan = rename_nics(plan, [(node.name, name, new_name) for node in plan.nodes])
        sentences.append(f"The port {name} is renamed {new_name} to match its new use.")
    return plan, sentences


def _misnamed_ports(before: Plan, after: Plan) -> Iterator[tuple[str, str]]:
    """Yield the name and the new use of each port that was named after its former use."""
    uses_after = _uses_by_port(after)
    for name, old_uses in _uses_by_port(before).items():
        new_uses = uses_after.get(name)
        if new_uses and _is_named_after(name, old_uses) and not _is_named_after(name, new_uses):
            yield name, new_uses[0]


def _is_named_after(name: str, uses: list[str]) -> bool:
    return any(use.casefold() in name.casefold() for use in uses)


def _uses_by_port(plan: Plan) -> dict[str, list[str]]:
    return {
        nic.name: [*sorted(group.networks), *sorted(group.purposes)]
        for group in port_groups(plan, plan.nodes[0])
        for nic in group.nics
    }
