"""Describes a new port layout as instructions."""

from collections import Counter
from collections.abc import Iterator, Mapping

from planner.analysis.network_layout.cables import STORAGE, port_groups
from planner.core.formatting import and_list, gbps, pluralize
from planner.core.grouping import by_key
from planner.core.paths import Names, PartIndex, parts_at
from planner.core.plan import Plan
from planner.designer.teaming import switches_open_to_vms
from planner.recommendation.change import nodes_text
from planner.schema import Nic, Node

TEAM_KINDS: dict[str | None, str] = {
    "set": "a SET team",
    "lbfo": "an LBFO team",
    "vendor": "a team from the NIC vendor's software",
}


def instructions(before: Plan, after: Plan) -> tuple[str, ...]:
    """Return the sentences that lead from one layout to the other, in the order of the work."""
    return (
        *_matching_cards(before, after),
        *_switch_ports(before, after),
        *_networks(before, after),
        *_array_ports(before, after),
        *_direct_cables(before, after),
        *_port_uses(before, after),
        *_teams(before, after),
    )


def _matching_cards(before: Plan, after: Plan) -> Iterator[str]:
    """Name the existing ports that are teamed with new ones."""
    old_parts = PartIndex(before)
    existing_nics = []
    teams_with_new_nics = set()
    for nic_path, nic in parts_at(after, "nodes/*/nics/*"):
        if old_parts[nic_path]:
            existing_nics.append(nic)
        elif nic.team:
            teams_with_new_nics.add(nic.team)
    names = dict.fromkeys(nic.name for nic in existing_nics if nic.team in teams_with_new_nics)
    if names:
        yield (
            f"Choose cards with the same controller and driver as {and_list(names)}, "
            "because team members must match."
        )


def _switch_ports(before: Plan, after: Plan) -> Iterator[str]:
    added_ports = _switch_ports_by_speed(after) - _switch_ports_by_speed(before)
    phrases = [
        f"{pluralize(count, 'more switch port')} at {gbps(speed)}"
        for speed, count in added_ports.items()
    ]
    if phrases:
        yield f"The nodes need {and_list(phrases)}."


def _switch_ports_by_speed(plan: Plan) -> Counter[float]:
    nics = (nic for node in plan.nodes for nic in node.nics)
    return Counter(nic.speed_gbps for nic in nics if nic.switch and nic.speed_gbps)


def _networks(before: Plan, after: Plan) -> Iterator[str]:
    for network in after.networks:
        old = before.network_by_name.get(network.name.casefold())
        if old is None:
            vlan = f" on VLAN {network.vlan}" if network.vlan else ""
            use = "storage" if STORAGE & set(network.purposes) else "heartbeats and live migration"
            yield f"Add the network {network.name} for {use}, such as {network.subnet}{vlan}."
        elif network.purposes == ("iscsi",) and old.purposes != network.purposes:
            yield f"Reserve the network {network.name} for iSCSI, and close it to cluster traffic."


def _array_ports(before: Plan, after: Plan) -> Iterator[str]:
    old_parts = PartIndex(before)
    for array in after.storage.arrays:
        ports_path = ("storage", "arrays", array.name, "ports")
        names_by_target = by_key(
            ((port.network, port.switch), port.name)
            for port in array.ports
            if port.network != old_parts[*ports_path, port.name, "network"]
        )
        for (network, switch), names in names_by_target.items():
            target = f"{network} through {switch}" if switch else network
            text = f"Connect {and_list(names)} on {array.name} to {target}, and use MPIO."
            if not all(old_parts[*ports_path, name] for name in names):
                text += " Check that it has these ports free."
            yield text


def _direct_cables(before: Plan, after: Plan) -> Iterator[str]:
    old_parts = PartIndex(before)
    cables = []
    for node in after.nodes:
        for nic in node.nics:
            far_end = nic.switch_port
            old_far_end = old_parts["nodes", node.name, "nics", nic.name, "switch_port"]
            if nic.direct_cable and far_end is not None and far_end != old_far_end:
                # Sorting makes a cable read the same from both ends, so it is listed once.
                cables.append(" to ".join(sorted((f"{node.name} {nic.name}", far_end))))
    if cables:
        yield f"Cable {and_list(dict.fromkeys(cables))}."


def _port_uses(before: Plan, after: Plan) -> Iterator[str]:
    """Say what the changed ports carry, and name the nodes unless it applies to all."""
    nodes_by_phrase: dict[str, list[str]] = {}
    for old_node, node in zip(before.nodes, after.nodes, strict=True):
        for phrase in _node_port_uses(before, old_node, after, node):
            nodes_by_phrase.setdefault(phrase, []).append(node.name)
    for phrase, node_names in nodes_by_phrase.items():
        if len(node_names) == len(after.nodes):
            yield f"{phrase}."
        else:
            yield f"{phrase} on {nodes_text(after, node_names)}."


def _node_port_uses(before: Plan, old_node: Node, after: Plan, node: Node) -> Iterator[str]:
    old_groups = port_groups(before, old_node)
    old_networks = {_nic_names(group.nics): group.networks for group in old_groups}
    old_cables = {(nic.name, nic.switch) for nic in old_node.nics}
    vm_uplinks = []
    for switch in switches_open_to_vms(after):
        nics = after.nics_below(node, switch.name).nics
        vm_uplinks.append(nics)

    def describe_port(nic: Nic) -> str:
        has_new_cable = nic.switch and (nic.name, nic.switch) not in old_cables
        if has_new_cable and len(after.switches) > 1:
            return f"{nic.name} (cable it to {nic.switch})"
        return nic.name

    groups = port_groups(after, node)
    # Storage moves first, because a team may take over its former ports.
    for group in sorted(groups, key=lambda group: (not group.is_for_storage, len(group.nics))):
        if old_networks.get(_nic_names(group.nics)) == group.networks:
            continue
        traffic = sorted(group.networks)
        if group.nics in vm_uplinks:
            traffic.append("the VMs")
        action = "Team the ports" if len(group.nics) > 1 else "Use the port"
        yield f"{action} {and_list(map(describe_port, group.nics))} for {and_list(traffic)}"

    old_names = [nic.name for group in old_groups for nic in group.nics]
    new_names = {nic.name for group in groups for nic in group.nics}
    if idle_names := [name for name in old_names if name not in new_names]:
        yield f"Then take {and_list(idle_names)} out of use"


def _nic_names(nics: tuple[Nic, ...]) -> tuple[str, ...]:
    return tuple(nic.name for nic in nics)


def _teams(before: Plan, after: Plan) -> Iterator[str]:
    new_teams = after.teams[len(before.teams) :]
    for team in new_teams:
        switches = [switch for switch in after.virtual_switches if switch.via == team.name]
        if switches:
            yield f"Create {switches[0].name} again on {TEAM_KINDS[team.kind]}."
        else:
            yield f"Make {team.name} {TEAM_KINDS[team.kind]}."


def cable_instructions(plan: Plan, switch_by_port: Mapping[Names, str]) -> Iterator[str]:
    """Say which ports to connect to which switch. Devices with the same moves share a sentence."""
    # First collect each device's ports for one switch, as in "NIC2 and NIC4".
    ports_by_device: dict[tuple[bool, str, str], list[str]] = {}
    for port_path, switch in sorted(switch_by_port.items()):
        *_, device_list, device, _port_list, port = port_path
        is_node = device_list == "nodes"
        ports_by_device.setdefault((is_node, device, switch), []).append(port)

    # Then collect the devices that move the same ports to it, keeping nodes and arrays apart.
    devices_by_move: dict[tuple[bool, str, str], list[str]] = {}
    for (is_node, device, switch), names in ports_by_device.items():
        devices_by_move.setdefault((is_node, and_list(names), switch), []).append(device)

    for (is_node, ports, switch), names in devices_by_move.items():
        devices = nodes_text(plan, names) if is_node else and_list(names)
        yield f"Connect {ports} on {devices} to {switch}."
