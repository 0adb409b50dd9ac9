"""Says whether the client's servers have the slots for an upgrade."""

from collections.abc import Collection

from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.known_hardware.nodes import usable_memory_slots
from planner.engine.core.plan import Plan
from planner.engine.core.running.ownership import existing_server, with_ownership
from planner.engine.core.text.formatting import gib
from planner.engine.recommendation.change import nodes_text
from planner.engine.schema import Node


def memory_checks(plan: Plan, names: Collection[str], size_gib: float) -> tuple[str, ...]:
    """Return whether modules are added or replaced, as far as that is known, and what to check."""
    names_by_advice = by_key(
        (_module_advice(node, size_gib), node.name) for node in _owned_nodes(plan, names)
    )
    actions = [
        f"In {nodes_text(plan, node_names)}, {advice}."
        for advice, node_names in names_by_advice.items()
        if advice
    ]
    check = f"Check in the vendor's population rules which modules give a total of {gib(size_gib)}."
    return (*actions, check)


def _module_advice(node: Node, size_gib: float) -> str:
    slots = usable_memory_slots(node)
    if not (slots and node.memory_modules and node.memory_gib):
        return ""
    if node.memory_modules >= slots:
        return "no DIMM slot is free, so the modules must be replaced with larger ones"
    usage = f"the modules fill {node.memory_modules} of {slots} DIMM slots"
    if size_gib <= slots * node.memory_gib / node.memory_modules:
        return f"{usage}, so more of the same size can be added"
    return f"{usage}, which leaves too few for more of the same size, so plan to replace them"


def slot_check(plan: Plan, names: Collection[str]) -> str:
    """Return what to check before buying cards. Firmware often miscounts the expansion slots."""
    check = "Check that each server has a free slot for each card."
    full_names = [node.name for node in _owned_nodes(plan, names) if node.free_card_slots == 0]
    if full_names:
        return f"{check} None was reported for {nodes_text(plan, full_names)}."
    return check


def _owned_nodes(plan: Plan, names: Collection[str]) -> list[Node]:
    """Return the client's servers among ``names``, as they are before any planned upgrade."""
    nodes = with_ownership(plan).nodes
    return [existing_server(node) for node in nodes if node.owned and node.name in names]
