"""Names two failed components of the same type in one phrase, such as "both Ethernet switches"."""

from planner.analysis.connections.storage_paths import stack_members
from planner.analysis.failures.components import Component, components_of, says_kind
from planner.core.host_ports import ports
from planner.core.plan import Plan
from planner.schema import Node

SWITCHES = {"ethernet": "Ethernet switches", "fibre_channel": "Fibre Channel switches"}
PLURALS = {
    "switch": "switches",
    "controller": "controllers",
    "array": "arrays",
    "fabric": "fabrics",
}


def shared_pair(plan: Plan, part: Component, other: Component) -> str:
    """Name two switches, fabrics, arrays or controllers of one array, or return ""."""
    kind, owner = part.kind, part.names[:-1]
    if kind not in PLURALS or (other.kind, other.names[:-1]) != (kind, owner):
        return ""
    if kind == "array" and plan.has_storage("smb"):  # file servers are not called arrays
        return ""
    owner_suffix = f" on {owner[0]}" if owner else ""
    if kind == "switch":
        if any(len(stack_members(plan, component.last)) > 1 for component in (part, other)):
            return ""
        if both := _both_switches(plan, part.last, other.last):
            return both
    elif (
        sum(
            (component.kind, component.names[:-1]) == (kind, owner)
            for component in components_of(plan)
        )
        == 2
    ):
        return f"both {PLURALS[kind]}{owner_suffix}"
    if any(says_kind(kind, component.last) for component in (part, other)):
        return ""
    return f"{PLURALS[kind]} {part.last} and {other.last}{owner_suffix}"


def _both_switches(plan: Plan, *names: str) -> str:
    """Name two switches that are the only ones of their type in the plan or at their site."""
    first = plan.switch_by_name[names[0].casefold()]
    if first.kind not in SWITCHES:
        return ""
    same_kind = [switch for switch in plan.switches if switch.kind in (first.kind, None)]
    if {switch.name for switch in same_kind} == {*names}:
        return f"both {SWITCHES[first.kind]}"
    if first.site and {
        switch.name for switch in same_kind if switch.site in (first.site, None)
    } == {*names}:
        return f"both {SWITCHES[first.kind]} at {first.site}"
    return ""


def pair_in_node(node: Node, part: Component, other: Component) -> str:
    """Name two adapters that are the only ones of their type in ``node``, or return ""."""
    names = {part.last, other.last}
    if part.kind == other.kind == "card":
        card_ports = tuple(port for port in ports(node) if port.card in names)
        phrases = ((node.nics, "both network cards"), (node.hbas, "both HBAs"))
        return next((phrase for all_ports, phrase in phrases if card_ports == all_ports), "")
    if part.kind == other.kind == "nic" and {nic.name for nic in node.nics} == names:
        return "both NICs"
    if part.kind == other.kind == "hba" and {hba.name for hba in node.hbas} == names:
        return "both HBA ports"
    return ""
