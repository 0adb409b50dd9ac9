"""Keeps the advice from assuming that the client's switches are faster than their links."""

from planner.engine.analysis.network_layout.cables import TO_CLIENTS
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.link_speeds import limiting_speed, link_gbps, switch_port_speeds
from planner.engine.core.plan import Connection, Plan
from planner.engine.core.running.baseline import is_client_hardware
from planner.engine.core.running.guessed_hardware import guessed_topics
from planner.engine.core.running.ownership import with_ownership
from planner.engine.core.text.formatting import and_list, gbps
from planner.engine.designer.networks.port_layout import FAST_GBPS
from planner.engine.recommendation.change import Outcome, RecommendedChange
from planner.engine.recommendation.remedies.draft_ports import (
    connections_for,
    edit_nodes,
    move_interface,
    with_placeholder,
)
from planner.engine.recommendation.remedies.named_items import change_items
from planner.engine.schema import Node


def _fastest_links(plan: Plan) -> dict[str, float]:
    """Map each of the client's switches to the speed of its fastest link to a node, if known."""
    owned_names = {switch.name for switch in with_ownership(plan).switches if switch.owned}
    speeds: dict[str, float] = {}
    for node in plan.nodes:
        for nic in node.nics:
            if nic.switch in owned_names and nic.speed_gbps:
                speeds[nic.switch] = max(nic.speed_gbps, speeds.get(nic.switch, 0))
    return speeds


def with_direct_storage(plan: Plan) -> Plan:
    """Draft direct cables for two Storage Spaces Direct nodes whose switches may be too slow."""
    is_pair = len(plan.nodes) == 2 and plan.nodes[0].site == plan.nodes[1].site
    if not is_pair or plan.storage.type != "storage_spaces_direct" or plan.arrays_of("smb"):
        return plan
    slow_names = slow_switches(plan)
    connections = connections_for(plan, "smb")
    for network, ends in by_key((end.network, end) for end in connections).items():
        is_slow = all(nic.switch in slow_names for end in ends for nic in end.nics)
        if not is_slow or len(ends) != 2 or TO_CLIENTS.intersection(network.purposes):
            return plan

    def cable_directly(node: Node, connection: Connection) -> Node:
        node = with_placeholder(node, connection.nics[0], switch=None, direct_cable=True)
        return move_interface(node, connection.interface, node.nics[-1].name)

    return edit_nodes(plan, connections, cable_directly)


def with_fast_switches(before: Plan, after: Plan) -> tuple[Plan, tuple[str, ...]]:
    """Replace the switches that get their first fast links, and say when that is not needed."""
    slow_names = slow_switches(before)
    speeds = {
        name: speed
        for name, speed in _fastest_links(after).items()
        if speed >= FAST_GBPS and name in slow_names
    }
    are_entered = all(name.casefold() in switch_port_speeds(before) for name in speeds)
    if not speeds or ("cards" in guessed_topics(before) and not are_entered):
        return after, ()
    note = (
        f"All links from the nodes to {and_list(speeds)} are slower, so the client probably needs "
        f"faster switches. Keep any that has enough free {gbps(max(speeds.values()))} ports."
    )
    if are_entered:
        note = f"The ports of {and_list(speeds)} are too slow for {gbps(max(speeds.values()))}."
    new_plan = change_items(
        after, "switches/*", speeds, owned=False, model=None, replacement=after.is_change or None
    )
    partners = [switch.name for switch in after.switches if speeds.keys() & switch.connected_to]
    return change_items(new_plan, "switches/*", [*speeds, *partners], ordered_speed_gbps=None), (
        note,
    )


def replace_slow_switches(plan: Plan) -> Outcome | None:
    """Replace the client's switches that are known to hold back fast NICs."""
    new_plan, notes = with_fast_switches(plan, plan)
    slow_names = slow_switches(plan)
    changed = (switch for switch in new_plan.switches if switch not in plan.switches)
    names = [switch.name for switch in changed if switch.name in slow_names]
    if not names:
        return None
    successors = "a faster switch" if len(names) == 1 else "faster switches"
    return new_plan, RecommendedChange(
        key="switch-speed",
        title=f"Replace {and_list(names)} with {successors}",
        actions=notes,
        parts=tuple(("switches", name) for name in names),
    )


def match_new_switches(plan: Plan) -> Outcome | None:
    """Order each new switch at the speed of the slower one that it is linked to."""
    speeds = {}
    for old in plan.switches:
        speed_gbps = limiting_speed(plan, old) if is_client_hardware(plan, old) else None
        for new in plan.switches:
            is_linked = old.name in new.connected_to or new.name in old.connected_to
            if speed_gbps and is_linked and not is_client_hardware(plan, new):
                speeds[new.name] = speed_gbps
    if not speeds:
        return None
    speed_gbps = min(speeds.values())
    new_plan = change_items(plan, "switches/*", speeds, ordered_speed_gbps=speed_gbps)
    return new_plan, RecommendedChange(
        key="switch-speed",
        title=f"Order {and_list(speeds)} with {gbps(speed_gbps)} ports",
        actions=("A faster model also works if you set its server ports to that speed.",),
        parts=tuple(("switches", name) for name in speeds),
        alternative="To use the adapters' full speed, replace the client's switch too.",
    )


def slow_switches(plan: Plan) -> set[str]:
    """Return the names of the client's switches that are not known to have fast ports."""
    return {name for name, speed in _known_speeds(plan).items() if speed < FAST_GBPS}


def _known_speeds(plan: Plan) -> dict[str, float]:
    """Map each of the client's switches to its entered speed, or else that of its fastest link."""
    entered = switch_port_speeds(plan)
    return {
        name: entered.get(name.casefold(), speed) for name, speed in _fastest_links(plan).items()
    }


def has_only_slow_switches(plan: Plan) -> bool:
    return slow_switches(plan) == _fastest_links(plan).keys()


def slow_speed(plan: Plan, *purposes: str) -> float | None:
    """Return the speed of the fastest port for some traffic, if that is known to be slow."""
    speeds = [
        link_gbps(plan, nic) or FAST_GBPS
        for purpose in purposes
        for connection in connections_for(plan, purpose)
        for nic in connection.nics
    ]
    return max(speeds) if speeds and max(speeds) < FAST_GBPS else None
