"""The numbers of nodes that the wizard offers, each with the server size that it needs."""

from dataclasses import replace
from math import ceil

from planner.engine.analysis.capacity.memory import memory_with_nodes_down
from planner.engine.core.hardware.rooms import rooms_of
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import gib, pluralize
from planner.engine.core.text.name_series import extend_names
from planner.engine.designer.answering import answers_of
from planner.engine.designer.edit import Edit
from planner.engine.designer.questions.answers import Answers
from planner.engine.designer.stages.servers import with_processors_for, without_assumed_sizes
from planner.engine.documents.chapters.design.resilience import in_words
from planner.engine.schema import Node
from planner.engine.sizing.node_count import (
    in_sites,
    max_cluster_nodes,
    nodes_needed,
    nodes_up,
    site_count,
)
from planner.engine.sizing.node_size import (
    is_small_workload,
    sized_node,
    usual_node_count,
    workload_to_size,
)
from planner.engine.sizing.pairs import pair_obstacle, runs_alone
from planner.engine.sizing.vms import is_sized
from planner.web.design.wizard.fields import Option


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
    edit = Edit(plan, plan)
    node = with_processors_for(plan, edit, count).nodes[0]
    return sized_node(plan, without_assumed_sizes(node, edit), count)


def count_card(plan: Plan, count: int, *, keeps_hardware: bool = False) -> Option:
    """Return the option for a number of nodes, with their size."""
    card = Option(str(count), pluralize(count, "node"))
    if not plan.nodes:
        return card
    node = plan.nodes[0] if keeps_hardware else _node_for(plan, count)
    if not (node.processor.cores and node.memory_gib):
        return card
    detail = f"{pluralize(node.processor.cores, 'core')}\n{gib(node.memory_gib)} each"
    card = card._replace(detail=detail)
    if _lacks_memory(_cluster_of(plan, node, count)):
        return card._replace(warning="Too little memory")
    return card


def _cluster_of(plan: Plan, node: Node, count: int) -> Plan:
    if count == len(plan.nodes):
        return plan
    names = extend_names([node.name for node in plan.nodes], count)[:count]
    return replace(plan, nodes=in_sites(plan, (replace(node, name=name) for name in names)))


def _lacks_memory(plan: Plan) -> bool:
    """Return whether the nodes cannot run the VMs after the tolerated failures."""
    down = len(plan.nodes) - nodes_up(plan, len(plan.nodes))
    return (memory_with_nodes_down(plan, down).spare_gib or 0) < 0


def describe_count(plan: Plan) -> str:
    """Say why we suggest a number of nodes, in figures that the client can follow."""
    work = workload_to_size(plan)
    if left_out := sum(vm.count for vm in plan.vms if is_sized(vm)) - work.vms:
        return f"These sizes leave out {pluralize(left_out, 'VM')} that no usual server can run."
    if not (plan.nodes and work.vms and plan.nodes[0].processor.cores):
        return ""
    count = _best_count(plan, answers_of(plan))
    sentences = []
    is_our_count = count == usual_node_count(plan) or answers_of(plan).memory_gib is None
    if is_our_count and (count > 2 or runs_alone(plan, _node_for(plan, count), work)):
        sentences.append(f"We suggest {in_words(count, 'node')}, because {_reason(plan, count)}.")
    if 2 in (count, len(plan.nodes)):
        sentences.append("A pair has no failover while one node is being updated.")
    return " ".join(sentences)


def _reason(plan: Plan, count: int) -> str:
    size = _size(_node_for(plan, count))
    if count == 2:
        return f"one server with {size} runs all VMs after growth"
    if is_small_workload(plan) and (obstacle := pair_obstacle(plan, workload_to_size(plan))):
        return obstacle
    fewer = count - site_count(plan)
    if nodes_up(plan, fewer) > 0 and (larger_size := _size(_node_for(plan, fewer))) != size:
        return f"{in_words(fewer, 'node')} would each need {larger_size} instead of {size}"
    return (
        f"that leaves {in_words(nodes_up(plan, count), 'node')} after the worst tolerated failure"
    )


def _size(node: Node) -> str:
    return f"{pluralize(node.processor.cores or 0, 'core')} and {gib(node.memory_gib)}"
