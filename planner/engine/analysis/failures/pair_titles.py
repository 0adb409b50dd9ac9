"""Names two failed components of the same type in one phrase, such as "both Ethernet switches"."""

from planner.engine.analysis.connections.storage_paths import stack_members
from planner.engine.analysis.failures.components import Component, components_of, says_kind
from planner.engine.core.hardware.host_ports import ports
from planner.engine.core.plan import Plan
from planner.engine.schema import Node

SWITCHES = {"ethernet": "Ethernet switches", "fibre_channel": "Fibre Channel switches"}
PLURALS = {
    "switch": "switches",
    "controller": "controllers",
    "array": "arrays",
    "fabric": "fabrics",
}


def shared_pair(plan: Plan, part: Component, other: Component) -> str:
    """Name two switches, fabrics, arrays or controllers of one array, or return ""."""
    kind = part.kind
    if kind not in PLURALS or not _are_siblings(part, other):
        return ""
    if kind == "array" and plan.has_storage("smb"):  # file servers are not called arrays
        return ""
    names = (part.last, other.last)
    if kind == "switch":
        if any(len(stack_members(plan, name)) > 1 for name in names):
            return ""
        return _both_switches(plan, *names) or _list_pair(kind, names)
    on_array = f" on {part.names[0]}" if kind == "controller" else ""
    siblings = [component for component in components_of(plan) if _are_siblings(part, component)]
    if len(siblings) == 2:
        return f"both {PLURALS[kind]}{on_array}"
    return _list_pair(kind, names, suffix=on_array)


def _list_pair(kind: str, names: tuple[str, str], suffix: str = "") -> str:
    """Return a phrase such as "fabrics A and B", or "" if a name already states the type."""
    if any(says_kind(kind, name) for name in names):
        return ""
    return f"{PLURALS[kind]} {' and '.join(names)}{suffix}"


def _are_siblings(part: Component, other: Component) -> bool:
    """Return whether two components have the same type and belong to the same device, if any."""
    return part.kind == other.kind and part.names[:-1] == other.names[:-1]


def _both_switches(plan: Plan, *names: str) -> str:
    """Name two switches that are the only ones of their type in the plan or at their site."""
    first = plan.switch_by_name[names[0].casefold()]
    if first.kind not in SWITCHES:
        return ""
    same_kind = [switch for switch in plan.switches if switch.kind in (first.kind, None)]
    if {switch.name for switch in same_kind} == set(names):
        return f"both {SWITCHES[first.kind]}"
    names_at_site = {switch.name for switch in same_kind if switch.site in (first.site, None)}
    if first.site and names_at_site == set(names):
        return f"both {SWITCHES[first.kind]} at {first.site}"
    return ""


def pair_in_node(node: Node, part: Component, other: Component) -> str:
    """Name two adapters that are the only ones of their type in ``node``, or return ""."""
    names = {part.last, other.last}
    if part.kind == other.kind == "card":
        card_ports = tuple(port for port in ports(node) if port.card in names)
        if card_ports == node.nics:
            return "both network cards"
        if card_ports == node.hbas:
            return "both HBAs"
    if part.kind == other.kind == "nic" and {nic.name for nic in node.nics} == names:
        return "both NICs"
    if part.kind == other.kind == "hba" and {hba.name for hba in node.hbas} == names:
        return "both HBA ports"
    return ""
