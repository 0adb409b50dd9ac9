"""Adds nodes that are like the existing ones."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from planner.engine.core.paths import Names, map_parts
from planner.engine.core.plan import Plan
from planner.engine.designer.networks.port_traffic import has_direct_nics
from planner.engine.designer.node_copies import with_node_count
from planner.engine.recommendation.change import Outcome, RecommendedChange
from planner.engine.recommendation.remedies.new_parts import owned_names, renewal_advice, to_buy
from planner.engine.recommendation.remedies.storage_paths import (
    host_port_instructions,
    with_direct_cables,
)
from planner.engine.sizing.node_count import max_cluster_nodes

MAX_ADDED_NODES = 8
MAX_SWITCHLESS_NODES = 3


def is_switchless(plan: Plan) -> bool:
    return plan.has_storage("storage_spaces_direct") and has_direct_nics(plan)


def addable_counts(plan: Plan) -> range:
    """Return the numbers of nodes that can be added. Every site grows by the same number."""
    max_nodes = MAX_SWITCHLESS_NODES if is_switchless(plan) else max_cluster_nodes(plan)
    max_added = min(MAX_ADDED_NODES, max_nodes - len(plan.nodes)) if plan.nodes else 0
    site_count = len({node.site for node in plan.nodes}) or 1
    return range(site_count, max_added + 1, site_count)


def add_nodes(count: int, others: Sequence[Plan], plan: Plan) -> Outcome | None:
    old_count = len(plan.nodes)
    new_plan = with_node_count(plan, old_count + count, others)
    new_nodes = tuple(to_buy(node) for node in new_plan.nodes[old_count:])
    new_names = tuple(node.name for node in new_nodes)

    def present_to_new_nodes(_: Names, node_names: tuple[str, ...]) -> tuple[str, ...]:
        lists_all_nodes = node_names and len(node_names) == old_count
        return node_names + new_names if lists_all_nodes else node_names

    new_plan = replace(new_plan, nodes=plan.nodes + new_nodes)
    new_plan = map_parts(new_plan, "storage/volumes/*/presented_to", present_to_new_nodes)
    cabled_plan = with_direct_cables(plan, new_plan)
    if cabled_plan is None:
        return None
    return cabled_plan, RecommendedChange(
        key="nodes",
        title="Add a node" if count == 1 else f"Add {count} nodes",
        actions=(
            *_cautions(plan),
            *host_port_instructions(plan, cabled_plan),
        ),
        parts=tuple(("nodes", name) for name in new_names),
        alternative=renewal_advice(plan),
        objection="Another node is not possible",
    )


def _cautions(plan: Plan) -> Iterator[str]:
    if plan.nodes[0].name in owned_names(plan):
        yield "If this processor generation is no longer sold, the VMs need compatibility mode."
    if is_switchless(plan):
        yield "Without storage switches, every node needs direct cables to every other node."
        if plan.is_existing:
            yield "Agree the extension with the vendor, and plan an outage for it."
