"""Keeps the suggested names of new nodes apart from those of the hosts that they replace."""

from collections.abc import Sequence

from planner.engine.analysis.several_clusters import names_in_use
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_hosts, kept_node_names
from planner.engine.core.text.computer_names import computer_name
from planner.engine.core.text.name_series import free_names
from planner.engine.designer.questions.identity import with_renamed_nodes
from planner.engine.vm_moves.choices import host_computer_names


def without_host_names(plan: Plan, others: Sequence[Plan]) -> Plan:
    """Renumber the new nodes if the name that was suggested for one belongs to an existing host."""
    namesakes = {
        node.name
        for host, node in kept_hosts(plan)
        if computer_name(host.name) == node.name.casefold()
    }
    reinstalled = kept_node_names(plan) - namesakes
    host_names = host_computer_names(plan)
    if host_names.isdisjoint(plan.node_by_name):
        return plan
    suggested = [
        node.name
        for node in plan.nodes
        if (node.name in reinstalled or not node.owned)
        and is_assumed(plan, "nodes", node.name, "name")
    ]
    if host_names.isdisjoint(map(str.casefold, suggested)):
        return plan
    kept = [node.name for node in plan.nodes if node.name not in suggested]
    unused = free_names(suggested[0], len(suggested), (*host_names, *kept, *names_in_use(others)))
    new_names = dict(zip(suggested, unused, strict=True))
    return with_renamed_nodes(plan, [new_names.get(node.name, node.name) for node in plan.nodes])
