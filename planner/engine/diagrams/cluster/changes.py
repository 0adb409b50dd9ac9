"""Decides which devices a drawing marks as new or upgraded."""

from planner.engine.core.plan import Plan
from planner.engine.core.running.added_parts import (
    increase,
    is_other_processor,
    new_cards,
    new_gpus,
)
from planner.engine.core.running.baseline import Device, existing_device
from planner.engine.diagrams.cluster.model import Change
from planner.engine.diagrams.cluster.options import DrawingOptions
from planner.engine.schema import Node


def is_new(plan: Plan, device: Device, options: DrawingOptions) -> bool:
    return options.changes and plan.is_change and existing_device(plan, device) is None


def node_change(plan: Plan, node: Node, options: DrawingOptions) -> Change:
    if not options.changes or plan.baseline is None:
        return ""
    old = existing_device(plan, node)
    if old is None:
        return "new"
    is_upgraded = (
        plan.version_of(node) != plan.baseline.version_of(old)
        or increase(old.memory_gib, node.memory_gib)
        or is_other_processor(old.processor, node.processor)
        or new_cards(old, node)
        or new_gpus(old, node)
        or 0 < _drive_count(old) < _drive_count(node)
    )
    return "upgraded" if is_upgraded else ""


def _drive_count(node: Node) -> int:
    return sum(drive.count or 0 for drive in node.drives)
