"""Matches new servers to the hosts that become nodes."""

from dataclasses import replace

from planner.engine.core.grouping import common
from planner.engine.core.hardware.known_hardware.nodes import known_vendor
from planner.engine.core.hardware.known_hardware.processors import vendor_of
from planner.engine.core.paths import Names, map_parts
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import existing_hosts, kept_hosts
from planner.engine.designer.edit import Edit
from planner.engine.designer.stage import stage
from planner.engine.schema import Node


@stage(reads=["migration", "nodes/*/processor/model", "nodes/*/processor/vendor"])
def match_processors(plan: Plan, edit: Edit) -> Plan:
    """Let running VMs move between the kept hosts and the new servers in both directions."""
    if not (plan.moves_from_hosts and (kept_hosts(plan) or kept_hosts(edit.before))):
        return plan
    vendor = common(vendor_of(node.processor) for _, node in kept_hosts(plan))

    def with_vendor(names: Names, node: Node) -> Node:
        values = {"vendor": known_vendor(node) or (None if node.owned else vendor)}
        processor = edit.suggest_for(
            (*names, "processor"), node.processor, values, fill_empty=edit.designs("nodes")
        )
        return replace(node, processor=processor)

    plan = map_parts(plan, "nodes/*", with_vendor)
    settings = {"processor_compatibility": needs_compatibility(plan)}
    return edit.suggest(plan, "live_migration", settings)


def needs_compatibility(plan: Plan) -> bool:
    """Return whether kept hosts meet other processors, which one that is yet to be chosen is."""
    if not any(host.becomes_node for host in existing_hosts(plan)):
        return False
    models = [node.processor.model for node in plan.nodes]
    if None in models and not all(node.owned for node in plan.nodes):
        return True
    return len({model.casefold() for model in models if model}) > 1
