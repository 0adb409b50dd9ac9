"""Handles arrays that are cabled directly, where old and new hardware compete for the ports."""

from planner.engine.analysis.connections.storage_paths import array_cables
from planner.engine.change_plan.effects.states import edited
from planner.engine.core.paths import Names, find_item
from planner.engine.core.plan import Plan


def could_shift_cables(today: Plan, target: Plan) -> bool:
    """Return whether the analysis might suggest other array ports for cables that nobody moves."""
    if today.array_by_name.keys() != target.array_by_name.keys():
        return True
    for end in filter(None, (cable.end for cable in array_cables(today).values())):
        planned = find_item(target.array_by_name[end.array.name.casefold()].ports, end.port.name)
        if planned is None or planned.switch:
            return True
    return False


def with_cable_ends_named(plan: Plan) -> Plan:
    """Name the array port of every direct cable, so that it stays there during the change."""
    edits: dict[Names, str] = {
        ("nodes", node, kind, port, "switch_port"): f"{cable.end.array.name} {cable.end.port.name}"
        for (node, kind, port, _), cable in array_cables(plan).items()
        if cable.end
    }
    named: Plan = edited(plan, edits)
    return named


def cables_without_port(plan: Plan) -> int:
    return sum(cable.end is None for cable in array_cables(plan).values())
