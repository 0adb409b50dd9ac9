"""Updates the measurements of a running cluster that a completed change has outdated."""

from dataclasses import replace

from planner.engine.analysis.capacity.array_space import (
    array_spaces,
    assigned_today_gib,
    available_gib,
)
from planner.engine.analysis.capacity.volume_space import volume_spaces
from planner.engine.core.paths import change_part, path
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import existing_device
from planner.engine.schema import Node


def with_measurements_after(change: Plan) -> Plan:
    """Return a change with the used slots and the free space that its work leaves."""
    plan = replace(change, nodes=tuple(_with_slots_after(change, node) for node in change.nodes))
    for array_space in array_spaces(change):
        array = array_space.array
        if (free_gib := available_gib(change, array)) is not None:
            added_gib = array_space.assigned_gib - assigned_today_gib(change, array)
            subject = path("storage", "arrays", array.name)
            plan = change_part(plan, subject, free_gib=max(0, round(free_gib - added_gib))) or plan
    for space in volume_spaces(change):
        if space.is_measured:
            subject = path("storage", "volumes", space.volume.name)
            plan = change_part(plan, subject, used_gib=round(space.taken_gib)) or plan
    return plan


def _with_slots_after(change: Plan, node: Node) -> Node:
    """Forget how many DIMM slots were in use before a memory upgrade."""
    old = existing_device(change, node)
    if old and old.memory_gib != node.memory_gib and old.memory_modules == node.memory_modules:
        return replace(node, memory_modules=None)
    return node
