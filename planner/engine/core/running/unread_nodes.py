"""Finds the nodes of an existing cluster about which nothing, or too little, is known."""

from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan
from planner.engine.schema import Node


@once_per_plan
def unread_nodes(plan: Plan) -> tuple[str, ...]:
    """Return the names of the nodes that have no data, such as those that were down when read."""
    if not plan.is_existing:
        return ()
    names = tuple(node.name for node in plan.nodes if _is_blank(node))
    return names if len(names) < len(plan.nodes) else ()  # otherwise, no report was read at all


def _is_blank(node: Node) -> bool:
    return not (node.memory_gib or node.model or node.processor.cores or node.nics or node.drives)


@once_per_plan
def nodes_with_unknown_drives(plan: Plan) -> tuple[str, ...]:
    """Return the names of the nodes whose share of an existing storage pool is not known."""
    if not plan.is_existing or not any(node.drives for node in plan.nodes):
        return ()
    if not plan.has_storage("storage_spaces_direct"):
        return ()
    return tuple(node.name for node in plan.nodes if not node.drives)
