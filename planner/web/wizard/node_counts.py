"""The numbers of nodes that the wizard offers, each with the server size that it needs."""

from dataclasses import replace
from math import ceil

from planner.analysis.capacity.licenses import licenses_in_a_set
from planner.analysis.capacity.memory import memory_after_failures
from planner.core.formatting import gib, pluralize
from planner.core.plan import Plan, at_least
from planner.core.rooms import rooms_of
from planner.designer.edit import Edit
from planner.designer.questions.answers import Answers
from planner.designer.stages.servers import without_assumed_sizes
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
    increment = site_count(plan)
    min_nodes = max(2, answers.failures + 1)
    max_nodes = max_cluster_nodes(plan)
    middle = min(_best_count(plan, answers), max_nodes - increment)
    smallest = max(middle - increment, min_nodes)
    # Round up to a multiple of the number of sites.
    smallest = increment * ceil(smallest / increment)
    counts = range(smallest, max_nodes + 1, increment)[:3]
    return sorted({*counts, answers.nodes})


def _best_count(plan: Plan, answers: Answers) -> int:
    if answers.memory_gib is not None:  # The size of the servers was entered.
        return answers.nodes
    count = usual_node_count(plan)
    if site_count(plan) > 1 and not rooms_of(plan):
        return nodes_needed(plan, [count - answers.failures])
    return count


def _node_for(plan: Plan, count: int) -> Node:
    """Return a node as the designer would size it in a cluster of ``count`` nodes."""
    node = plan.nodes[0]
    can_be_sized = plan.vms and node.memory_gib and node.processor.cores
    if count == len(plan.nodes) or not can_be_sized:
        return node
    return sized_node(plan, without_assumed_sizes(node, Edit(plan, plan)), count)


def count_card(plan: Plan, count: int, *, keeps_hardware: bool = False) -> Option:
    """Return the option for a number of nodes, with their size and the cores to license."""
    card = Option(str(count), pluralize(count, "node"))
    if not plan.nodes:
        return card
    node = plan.nodes[0] if keeps_hardware else _node_for(plan, count)
    if not (node.processor.cores and node.memory_gib):
        return card
    detail = f"{pluralize(node.processor.cores, 'core')}\n{gib(node.memory_gib)} each"
    card = card._replace(detail=detail)
    if _lacks_memory(plan, node, count):
        return card._replace(badge="Too little memory", is_warning=True)
    is_licensed_by_core = at_least(plan.windows_server, "2016")
    if is_licensed_by_core and (cores := licenses_in_a_set(node, plan.windows_server)):
        return card._replace(badge=f"{count * cores:,} cores to license")
    return card


def _lacks_memory(plan: Plan, node: Node, count: int) -> bool:
    """Return whether ``count`` copies of a node cannot run the VMs after the tolerated failures."""
    copies = (replace(node, name=str(number)) for number in range(count))
    capacity = replace(plan.capacity, node_failures_to_tolerate=count - nodes_up(plan, count))
    cluster = replace(plan, nodes=in_sites(plan, copies), capacity=capacity)
    return (memory_after_failures(cluster).spare_gib or 0) < 0
