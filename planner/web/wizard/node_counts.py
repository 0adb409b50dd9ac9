"""The numbers of nodes that the wizard offers, each with the server size that it needs."""

from dataclasses import replace

from planner.analysis.capacity.licenses import licenses_in_a_set
from planner.analysis.capacity.memory import memory_after_failures
from planner.core.formatting import gib, pluralize
from planner.core.plan import Plan, at_least
from planner.designer.edit import Edit
from planner.designer.questions.answers import Answers
from planner.designer.stages.servers import without_open_sizes
from planner.schema import Node
from planner.sizing.node_count import (
    in_sites,
    max_cluster_nodes,
    nodes_needed,
    nodes_up,
    site_count,
)
from planner.sizing.node_size import sized_node, usual_node_count
from planner.web.wizard.fields import Option


def counts_to_offer(plan: Plan, answers: Answers) -> list[int]:
    """Return three numbers of nodes that suit the workload, and always the present number.

    For a plan that spans sites, they give every site the same number of nodes.
    """
    step, most = site_count(plan), max_cluster_nodes(plan)
    usual = usual_node_count(plan) if answers.memory_gib is None else answers.nodes
    if step > 1 and answers.memory_gib is None:
        usual = nodes_needed(plan, [usual - answers.failures])
    first = max(min(usual - step, most - 2 * step), answers.failures + 1, 2)
    first += -first % step
    return sorted({*range(first, most + 1, step)[:3], answers.nodes})


def _node_for(plan: Plan, count: int) -> Node:
    """Return a node as the designer would size it in a cluster of ``count`` nodes."""
    node = plan.nodes[0]
    if (
        count == len(plan.nodes)
        or plan.is_existing
        or not (plan.vms and node.memory_gib and node.processor.cores)
    ):
        return node
    return sized_node(plan, without_open_sizes(node, Edit(plan, plan)), count)


def count_card(plan: Plan, count: int) -> Option:
    card = Option(str(count), pluralize(count, "node"))
    if not plan.nodes:
        return card
    node = _node_for(plan, count)
    if not (node.processor.cores and node.memory_gib):
        return card
    detail = f"{pluralize(node.processor.cores, 'core')}\n{gib(node.memory_gib)} each"
    copies = _with_copies(plan, node, count)
    down = count - nodes_up(plan, count)
    copies = replace(copies, capacity=replace(plan.capacity, node_failures_to_tolerate=down))
    if (memory_after_failures(copies).spare_gib or 0) < 0:
        return card._replace(detail=detail, badge="Too little memory", is_warning=True)
    cores = at_least(plan.windows_server, "2016") and licenses_in_a_set(node, plan.windows_server)
    return card._replace(
        detail=detail, badge=f"{count * cores:,} cores to license" if cores else ""
    )


def _with_copies(plan: Plan, node: Node, count: int) -> Plan:
    nodes = (replace(node, name=str(number)) for number in range(count))
    return replace(plan, nodes=in_sites(plan, nodes))
