"""Applies a change to the nodes that a correction has added to Today."""

from planner.engine.analysis.new_cluster import replaces_all_servers
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import existing_device, start_change
from planner.engine.designer.changes.kept_or_new import new_devices_of
from planner.engine.designer.changes.new_servers import with_usual_node_count
from planner.engine.designer.changes.planned_changes import add_node, node_obstacle
from planner.engine.designer.changes.successors import with_free_addresses
from planner.engine.designer.node_copies import with_node_count
from planner.engine.schema import Node


def with_overlooked_nodes(change: Plan, corrected: Plan, *, keeps_count: bool = False) -> Plan:
    """Keep new devices off such nodes' addresses, and retire them if all the others retire."""
    before, today = change.baseline, corrected.baseline
    if before is None or today is None or len(today.nodes) <= len(before.nodes):
        return corrected
    plan = corrected
    is_none_installed = len(new_devices_of(plan, Node)) == len(change.nodes)
    if replaces_all_servers(change) and is_none_installed:
        overlooked = [node.name for node in plan.nodes if existing_device(plan, node)]
        plan = with_node_count(plan, len(change.nodes), (), overlooked)
        if not keeps_count and len(change.nodes) == _suggested_count(before):
            while len(plan.nodes) < _suggested_count(today) and not node_obstacle(plan):
                plan = add_node(plan)
    return with_free_addresses(plan)


def _suggested_count(today: Plan) -> int:
    return len(with_usual_node_count(start_change(today)).nodes)
