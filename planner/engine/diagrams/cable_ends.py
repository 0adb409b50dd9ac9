"""Builds the rails that cables end on in a diagram.

A rail represents a switch, a network without a switch, or a set of direct cables.
"""

from collections.abc import Collection, Iterator

from planner.engine.core.hardware.host_ports import is_direct
from planner.engine.core.plan import Plan
from planner.engine.diagrams.shapes import Family
from planner.engine.diagrams.text import SEPARATOR
from planner.engine.diagrams.topology import Rail, RailLink
from planner.engine.schema import Switch

DIRECT = "direct"
NO_SWITCH = "open"


def rail_key(switch: str | None, *, direct: bool = False, network: str | None = None) -> str:
    """Return the key of a port's rail: its kind, followed by its name if it has one."""
    if switch:
        return f"switch {switch.casefold()}"
    if network:
        return f"network {network.casefold()}"
    return DIRECT if direct else NO_SWITCH


def rail_of(plan: Plan, key: str, family: Family) -> Rail:
    kind, _, name = key.partition(" ")
    if kind == "network":
        nics = [nic for connection in plan.connections_by_network[name] for nic in connection.nics]
        note = "direct cable" if any(map(is_direct, nics)) else "switch not set"
        return Rail(key, plan.network_by_name[name].name, note, family, dashed=True)
    if kind != "switch":
        text = "Direct cables" if kind == DIRECT else "Switch not set"
        return Rail(key, text, "", family, dashed=True)
    switch = plan.switch_by_name.get(name)
    if switch is None:
        return Rail(key, name, "", family)
    detail = f"fabric {switch.fabric}" if switch.fabric else switch.model or ""
    remote_switches = ", ".join(_remote_peers(plan, switch))
    note = SEPARATOR.join(
        filter(None, (f"connected to {remote_switches}" if remote_switches else "", detail))
    )
    return Rail(key, switch.name, note, family)


def _remote_peers(plan: Plan, switch: Switch) -> Iterator[str]:
    """Yield the names of the switches at other sites that ``switch`` is connected to.

    The diagram draws those switches in a different row.
    """
    for other in plan.switches:
        is_linked = _lists_as_peer(switch, other) or _lists_as_peer(other, switch)
        if is_linked and (other.site or "").casefold() != (switch.site or "").casefold():
            yield other.name


def _lists_as_peer(switch: Switch, peer: Switch) -> bool:
    return any(name.casefold() == peer.name.casefold() for name in switch.connected_to)


def links_between(plan: Plan, keys: Collection[str]) -> Iterator[RailLink]:
    """Yield one link for each pair of switches in a diagram that are stacked or cabled together.

    ``keys`` holds the ``rail_key`` of each switch in the diagram.
    """
    seen_pairs = set()
    for switch in plan.switches:
        for peer in filter(None, (switch.stacked_with, *switch.connected_to)):
            first, second = sorted((rail_key(switch.name), rail_key(peer)))
            if first in keys and second in keys and (first, second) not in seen_pairs:
                seen_pairs.add((first, second))
                yield RailLink((first, second), stack=peer == switch.stacked_with)
