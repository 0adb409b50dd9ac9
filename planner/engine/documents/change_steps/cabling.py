"""Steps for the cables, switch ports and zones that differ between two states."""

from collections.abc import Iterator

from planner.engine.analysis.connections.cabled_ports import CabledPort, cabled_ports
from planner.engine.analysis.connections.fibre_channel_zones import build_fabric_zones
from planner.engine.analysis.connections.storage_paths import array_cables
from planner.engine.analysis.network_atc import uses_network_atc
from planner.engine.core.editing.assumptions import assumed_fields
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.host_ports import ports
from planner.engine.core.paths import part_at
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.core.text.name_ranges import natural_sorted
from planner.engine.documents.build_steps.model import NETWORK_TEAM, Step, once
from planner.engine.documents.build_steps.networks.switch_ports import (
    cable_networks,
    carried_networks,
    with_guest_vlans,
)
from planner.engine.documents.build_steps.plan_terms import jumbo_mtu
from planner.engine.documents.change_steps.node_links import (
    with_link_exception,
)
from planner.engine.documents.change_steps.transition import Transition, only_node
from planner.engine.documents.content.steps import Caution, Checklist, Instruction
from planner.engine.schema import Nic, Node, StorageArray

UNPLUGGED = "Unplugged"
HEADERS = ("Port", "Before", "Afterward")
ASSUMED_PORTS = (
    "These ports are unconfirmed. Trace each cable first, and check that its new port is free."
)
ONLY_DRAINED_NODE = Caution(
    "Touch only the drained node's cables and switch ports. Unplugging another node can stop VMs."
)


def _vlans(plan: Plan, port: CabledPort) -> str:
    """Describe a switch port's VLANs, in the fewest words if it is a plain access port."""
    untagged, tagged = cable_networks(with_guest_vlans(plan), port)
    if tagged or len(untagged) != 1 or jumbo_mtu(untagged[0]):
        return carried_networks(plan, port)
    return f"VLAN {untagged[0].vlan}" if untagged[0].vlan else untagged[0].name


def _direct_ends(plan: Plan) -> dict[tuple[str, str], str]:
    """Map the device and port at each end of a direct storage cable to the other end.

    A suggested array port shifts when nodes come and go, so only a named one is stated.
    """
    ends = {}
    for (node, _, port, _), cable in array_cables(plan).items():
        if cable.end:
            array, array_port = cable.end.array.name, cable.end.port.name
            ends[node, port] = f"{array} {array_port}" if cable.named else array
            ends[array, array_port] = f"{node} {port}" if cable.named else "a node"
    return ends


def _cables(plan: Plan, device: str) -> dict[str, str]:
    """Describe the far end of each of a device's cables, by port name."""
    node = plan.node_by_name.get(device.casefold())
    if node and all(port.switch for port in ports(node)) and not uses_network_atc(plan):
        plan = only_node(plan, node)  # The other nodes have no bearing on these cables.
    ends = {}
    direct_ends = _direct_ends(plan)
    for port in cabled_ports(plan):
        if port.device.name != device:
            continue
        networks = _vlans(plan, port)
        direct_cable = getattr(part_at(plan, port.place), "direct_cable", None)
        if port.switch:
            end = f"{port.switch} port {port.switch_port}" if port.switch_port else port.switch
        elif (device, port.name) in direct_ends:
            end = f"Direct cable to {direct_ends[device, port.name]}"
        elif direct_ends and isinstance(port.device, StorageArray):
            continue
        elif direct_cable or port.uses:
            end = "Direct cable"
        else:
            continue
        ends[port.name] = f"{end}, {networks}" if networks else end
    return ends


def cable_changes(change: Transition, device: str) -> Checklist:
    """Return the cables of a node or an array that change, starting with those to unplug."""
    old, new = _cables(change.before, device), _cables(change.after, device)
    rows = [
        (port, old.get(port, UNPLUGGED), new.get(port, UNPLUGGED))
        for port in old | new
        if old.get(port) != new.get(port)
    ]
    return Checklist(HEADERS, tuple(sorted(rows, key=lambda row: row[0] in new)))


def new_cables(plan: Plan, device: str) -> Checklist:
    return Checklist(("Port", "Connection"), tuple(_cables(plan, device).items()))


def port_warning(plan: Plan) -> str:
    is_guessed = any(field.endswith(("/switch", "/switch_port")) for field in assumed_fields(plan))
    return ASSUMED_PORTS if is_guessed or array_cables(plan) else ""


def _port_channels(plan: Plan, node: Node) -> list[tuple[str | None, list[str]]]:
    """Return the mode and the members of each team that needs a port channel."""
    return [
        (team.mode, members)
        for team in plan.teams
        if team.mode in ("lacp", "static")
        and (members := [nic.name for nic in plan.nics_below(node, team.name).nics])
    ]


def _port_channel_actions(change: Transition) -> Iterator[str]:
    old = _port_channels(change.before, change.old_node)
    new = _port_channels(change.after, change.new_node)
    for mode, members in old:
        if (mode, members) not in new:
            yield (
                f"Remove the port channel of {and_list(members)} on {change.subject} only, and "
                "give each of its switch ports the channel's VLANs and MTU. Otherwise, the node "
                "loses its network."
            )
    for mode, members in new:
        if (mode, members) not in old:
            kind = "an LACP" if mode == "lacp" else "a static"
            yield (
                f"Create {kind} port channel for {and_list(members)} on {change.subject}, with "
                "the VLANs and MTU of its switch ports."
            )


def _nics_by_network(plan: Plan, node: Node) -> dict[str, list[Nic]]:
    connections = plan.connections_by_node[node.name.casefold()]
    return by_key(
        (connection.network.name, nic) for connection in connections for nic in connection.nics
    )


def _spare_ports_note(change: Transition, cables: Checklist) -> str:
    """Explain the NICs that stay in a node without a cable, because others take their traffic."""
    unplugged = {port for port, _, afterward in cables.rows if afterward == UNPLUGGED}
    names = [nic.name for nic in change.new_node.nics if nic.name in unplugged]
    new_nics = _nics_by_network(change.after, change.new_node)
    old: list[Nic] = []
    new: list[Nic] = []
    for network, nics in _nics_by_network(change.before, change.old_node).items():
        if any(nic.name in names for nic in nics):
            old += nics
            new += new_nics.get(network, ())
    if not new:
        return ""
    stay = "becomes a spare port. Its" if len(names) == 1 else "become spare ports. Their"
    successors = and_list(natural_sorted({nic.name for nic in new}))
    return f"{and_list(names)} {stay} traffic will use {successors}{_benefit(old, new)}."


def _benefit(old: list[Nic], new: list[Nic]) -> str:
    old_cards, new_cards = ({nic.card for nic in nics} for nics in (old, new))
    if all(old_cards | new_cards) and len(old_cards) == 1 < len(new_cards):
        is_one_model = all(nic.model and nic.model == new[0].model for nic in new)
        cards = "cards of the same model" if is_one_model else "cards"
        return f", which are on separate {cards}, so that it survives the failure of a card"
    old_speed, new_speed = (min(nic.speed_gbps or 0 for nic in nics) for nics in (old, new))
    return " for more bandwidth" if 0 < old_speed < new_speed else ""


def _reconnection(change: Transition) -> str:
    """Return the instruction for the cables that only move from an old card to its successor."""
    visit = change.visit
    recabled = {port.name for port in visit.recabled_ports}
    names = [
        port.name
        for port in visit.installed_ports
        if (port.switch or port.direct_cable) and port.name not in recabled
    ]
    return f"Plug the existing cables back into {and_list(names)}." if names else ""


def recable_node(change: Transition) -> Iterator[Step]:
    cables = cable_changes(change, change.subject)
    channels = list(_port_channel_actions(change))
    reconnection = _reconnection(change)
    if not (cables.rows or channels or reconnection):
        return
    how: list[Instruction] = [port_warning(change.before) if cables.rows else "", cables]
    if change.is_rollback and cables.rows:
        how = ["Restore the cables and switch ports to the Before column of the task's table."]
    else:
        how.insert(0, _spare_ports_note(change, cables))
    if len(change.before.nodes) > 1:
        how.insert(0, ONLY_DRAINED_NODE)
    yield once(
        "Change the cables and switch ports"
        if cables.rows or reconnection
        else "Change the port channels",
        NETWORK_TEAM,
        key="recable",
        how=(*how, *channels, reconnection),
        expected=with_link_exception(change, "Every cabled port has a link."),
    )


def _zones(plan: Plan) -> Iterator[tuple[str, str, list[str]]]:
    """Yield the fabric, the HBA port and the array ports of each zone."""
    for fabric in build_fabric_zones(plan):
        for zone in fabric.zones:
            initiator = f"{zone.initiator.owner} {zone.initiator.port}"
            targets = [f"{target.owner} {target.port}" for target in zone.targets]
            yield and_list(fabric.switches), initiator, targets


def added_zones(change: Transition) -> Checklist:
    """Return the zones that allow a path which no existing zone does."""
    allowed = {
        (fabric, initiator, target)
        for fabric, initiator, targets in _zones(change.before)
        for target in targets
    }
    rows = tuple(
        (fabric, initiator, and_list(targets))
        for fabric, initiator, targets in _zones(change.after)
        if any((fabric, initiator, target) not in allowed for target in targets)
    )
    return Checklist(("Fabric", "HBA port", "Array ports"), rows)


def zoning_actions(zones: Checklist) -> Iterator[Instruction]:
    if zones.rows:
        yield "Add these zones to the active zone set, one fabric at a time. Keep all other zones."
        yield zones
