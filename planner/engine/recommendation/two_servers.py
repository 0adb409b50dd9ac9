"""Offers two larger servers as the cheaper alternative to the usual three."""

from dataclasses import replace

from planner.engine.core.text.formatting import gib
from planner.engine.designer.changes.new_servers import is_node_count_free
from planner.engine.designer.edit import Edit
from planner.engine.designer.node_copies import with_node_count
from planner.engine.designer.stages.servers import size_nodes
from planner.engine.recommendation.change import RecommendedChange
from planner.engine.recommendation.costs import cost
from planner.engine.recommendation.trial import Trial
from planner.engine.sizing.node_size import USUAL_NODES

# A smaller saving is within the error of the estimated costs.
MAX_COST_SHARE = 0.95


def with_two_server_alternative(change: RecommendedChange, final: Trial) -> RecommendedChange:
    """Mention two servers in a change that orders three, if they cost less and add no fault."""
    plan = final.plan
    orders_three = "servers" in change.request.replace and len(plan.nodes) == USUAL_NODES
    if not (orders_three and is_node_count_free(plan)):
        return change
    pair = with_node_count(plan, 2, ())
    pair = size_nodes.run(pair, Edit(plan, pair))
    if cost(pair) > MAX_COST_SHARE * cost(plan):
        return change
    if replace(final.without_cache(), plan=pair).faults_not_in(final):
        return change
    node = pair.nodes[0]
    offer = (
        f"Two servers with {node.processor.cores} cores and {gib(node.memory_gib)} of memory each "
        "would cost less than three, but leave no failover while one is being updated."
    )
    return replace(change, alternative=f"{change.alternative} {offer}".strip())
