"""Recognizes the type of network layout that a plan has, and compares a suggestion with it."""

from typing import Literal

from planner.analysis.network_layout import Variant
from planner.core.plan import Plan

LayoutType = Literal[Variant, "mixed"]

STORAGE = frozenset({"iscsi", "smb"})
DESCRIPTIONS: dict[LayoutType, str] = {
    "separate": "a separate layout",
    "converged": "a converged layout",
    "mixed": "a mix of shared and dedicated NICs",
}


def layout_type(plan: Plan) -> LayoutType | None:
    """Return how the nodes' networks use their NICs, or None if no network is connected yet.

    Storage networks are ignored, because they may have dedicated NICs in either type of layout.
    """
    types = {_type_on_node(plan, node.name) for node in plan.nodes} - {None}
    return "mixed" if len(types) > 1 else next(iter(types), None)


def _type_on_node(plan: Plan, node: str) -> LayoutType | None:
    connections = [
        each
        for each in plan.connections_by_node[node.casefold()]
        if each.nics and STORAGE.isdisjoint(each.network.purposes)
    ]
    if not connections:
        return None
    first = connections[0]
    is_one_team = first.team is not None and all(each.team == first.team for each in connections)
    if is_one_team and (first.virtual_switch or len(connections) > 1):
        return "converged"
    nics = [nic.name for each in connections for nic in each.nics]
    return "separate" if len(nics) == len(set(nics)) else "mixed"


def kept_layout_notice(plan: Plan, suggested: Plan, wanted: Variant) -> str:
    """Return why a suggestion lacks the ``wanted`` type of layout, if the plan's own prevails."""
    current = layout_type(plan)
    if current is None or current == wanted or layout_type(suggested) != current:
        return ""
    return (
        f"The plan has {DESCRIPTIONS[current]}. A suggestion keeps existing values, so it cannot "
        f"change the plan to {DESCRIPTIONS[wanted]}."
    )
