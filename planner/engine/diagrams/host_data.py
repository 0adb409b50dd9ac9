"""Collects the data for the host diagram: how a host's ports connect it to its networks."""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Literal

from planner.engine.analysis.connections.storage_paths import HBA_KINDS, array_cables, paths
from planner.engine.analysis.network_atc import intents, uses_network_atc
from planner.engine.core.hardware.host_ports import card_text, is_direct
from planner.engine.core.hardware.hosted_arrays import mirror_networks
from planner.engine.core.hardware.similar_nodes import NodeGroup
from planner.engine.core.plan import Connection, Plan, at_least
from planner.engine.core.text.labels import choices
from planner.engine.diagrams.names import FULL, HOST_PART, address_spellings, spelling_in
from planner.engine.diagrams.shapes import Family
from planner.engine.diagrams.text import SEPARATOR
from planner.engine.diagrams.wiring import (
    NARROW,
    network_bus,
    network_family,
    virtual_switches_for_vms,
)
from planner.engine.schema import Hba, Network, Nic, NicTeam, Node, StorageArray, VirtualSwitch

DIRECT = "direct cable"
NO_SWITCH_TEXT = "switch not set"


@dataclass(frozen=True, slots=True)
class NetworkEnd:
    """A host's connection to a network or storage fabric, drawn in the leftmost column.

    ``address`` describes the nodes' IP addresses, or is "" if that does not apply. ``switch`` and
    ``team`` are the virtual switch and NIC team between the network and its ``ports``, or None if
    they are not used.
    """

    name: str
    destination: str  # the VLAN and subnet, the VM networks, or the array ports
    notes: str
    address: str
    family: Family
    switch: str | None = None
    team: str | None = None
    ports: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class TeamOrSwitch:
    name: str
    notes: tuple[str, ...]
    is_set_team: bool = False


@dataclass(frozen=True, slots=True)
class CableEnd:
    """What a port is cabled to. ``note`` names the fabric of a switch that has one."""

    kind: Literal["switch", "direct", "unset"]
    name: str
    note: str = ""

    @property
    def label(self) -> str:
        return _join_notes(self.name, self.note)


@dataclass(frozen=True, slots=True)
class HostPort:
    """A NIC or HBA port. ``key`` distinguishes a NIC from an HBA with the same name."""

    key: str
    name: str
    notes: tuple[str, ...]
    end: CableEnd
    team: str | None = None


@dataclass(frozen=True, slots=True)
class HostNetworking:
    """The networks, virtual switches, teams and ports that one host diagram shows.

    Virtual switches and teams are keyed by case-folded name.
    """

    networks: tuple[NetworkEnd, ...]
    switches: dict[str, TeamOrSwitch]
    teams: dict[str, TeamOrSwitch]
    ports: tuple[HostPort, ...]


def host_networking(plan: Plan, group: NodeGroup, no_switch_text: str) -> HostNetworking:
    """Collect how the nodes in a group are connected to their networks and storage."""
    node = group.nodes[0]
    networks = (*_network_ends(plan, group), *_vm_network_ends(plan, node), *_storage(plan, group))
    ports = tuple(_ports(plan, node, no_switch_text))
    if uses_network_atc(plan):  # it teams the NICs inside the virtual switch, without a name
        atc_teams = {network.team for network in networks if network.switch}
        networks = tuple(_without_teams(network, atc_teams) for network in networks)
        ports = tuple(_without_teams(port, atc_teams) for port in ports)

    used_switches = {network.switch for network in networks}
    switches = {
        key: _switch(plan, switch)
        for key, switch in plan.virtual_switch_by_name.items()
        if key in used_switches
    }
    used_teams = {network.team for network in networks} | {port.team for port in ports}
    teams = {key: _team(team) for key, team in plan.team_by_name.items() if key in used_teams}
    return HostNetworking(networks, switches, teams, ports)


def _without_teams[TeamMember: (NetworkEnd, HostPort)](
    member: TeamMember, teams: set[str | None]
) -> TeamMember:
    return replace(member, team=None) if member.team in teams else member


def _network_ends(plan: Plan, group: NodeGroup) -> Iterator[NetworkEnd]:
    connections_per_node = [plan.connections_by_node[node.name.casefold()] for node in group.nodes]
    for index, connection in enumerate(connections_per_node[0]):
        addresses = tuple(
            connections[index].interface.address for connections in connections_per_node
        )
        yield _network_end(plan, connection, addresses)


def _network_end(
    plan: Plan, connection: Connection, addresses: tuple[str | None, ...]
) -> NetworkEnd:
    network = connection.network
    bus = network_bus(network)
    storage_note = ""
    if "iscsi" in network.purposes and plan.has_storage("iscsi"):
        storage_note = "storage mirror" if network in mirror_networks(plan) else _mpio(plan)
    return NetworkEnd(
        name=network.name,
        destination=bus.note or "no VLAN or subnet set",
        notes=_join_notes(bus.carries, storage_note),
        address=_address(network, addresses),
        family=network_family(network),
        switch=connection.virtual_switch.name.casefold() if connection.virtual_switch else None,
        team=connection.team.name.casefold() if connection.team else None,
        ports=tuple(port_key(nic) for nic in connection.nics),
    )


def _join_notes(*texts: str) -> str:
    return SEPARATOR.join(text for text in texts if text)


def _address(network: Network, addresses: tuple[str | None, ...]) -> str:
    """Return a label for the nodes' IP addresses, shortened if the subnet is also shown."""
    texts = address_spellings(addresses, network.subnet)
    if texts:
        return spelling_in(texts, HOST_PART if network.subnet else FULL).text
    return "DHCP address" if network.dhcp else "address not set"


def _mpio(plan: Plan) -> str:
    if plan.storage.mpio.enabled is None:
        return "MPIO not set"
    return "with MPIO" if plan.storage.mpio.enabled else "without MPIO"


def _vm_network_ends(plan: Plan, node: Node) -> Iterator[NetworkEnd]:
    """Yield a box labeled "VMs" for each of a node's virtual switches that needs one.

    A virtual switch with physical NICs needs the box if it carries networks that only VMs use, or
    if the host has no virtual NIC on it.
    """
    host_adapters = {
        connection.interface.via.casefold()
        for connection in plan.connections_by_node[node.name.casefold()]
    }
    names: dict[str, list[str]] = {}
    for index, switches in virtual_switches_for_vms(plan, plan.networks).items():
        network = plan.networks[index]
        label = network.name
        if network.vlan and network.name != f"VLAN {network.vlan}":
            label += f" (VLAN {network.vlan})"
        for switch in switches:
            names.setdefault(switch.name, []).append(label)
    for switch in plan.virtual_switches:
        nics, team, _ = plan.nics_below(node, switch.name)
        vm_networks = names.get(switch.name, [])
        if nics and (vm_networks or switch.name.casefold() not in host_adapters):
            yield NetworkEnd(
                name="VMs",
                destination=", ".join(vm_networks),
                notes="",
                address="no host IP address",
                family="lan",
                switch=switch.name.casefold(),
                team=team.name.casefold() if team else None,
                ports=tuple(port_key(nic) for nic in nics),
            )


def _storage(plan: Plan, group: NodeGroup) -> Iterator[NetworkEnd]:
    """Yield a storage entry for each HBA, listing the array ports that the HBA reaches."""
    for hba in group.nodes[0].hbas:
        array_texts = []
        for array in plan.storage.arrays:
            if targets := _targets(plan, group, hba, array):
                array_texts.append(f"{array.name}: {targets}")
        protocol = choices("Hba", "kind").get(hba.kind, "")
        is_in_use = any(hba.kind in HBA_KINDS.get(kind, ()) for kind in plan.storage_types)
        yield NetworkEnd(
            name=f"Storage ({protocol})" if protocol else "Storage",
            destination="; ".join(array_texts),
            notes=_mpio(plan) if is_in_use else "",
            address="",
            family="storage",
            ports=(port_key(hba),),
        )


def _targets(plan: Plan, group: NodeGroup, hba: Hba, array: StorageArray) -> str:
    """List the ports on ``array`` that an HBA can reach. Direct cables differ from node to node."""
    is_cabled_directly = hba.switch is None and bool(array_cables(plan))
    nodes = group.nodes if is_cabled_directly else group.nodes[:1]
    alternatives = []
    for node in nodes:
        targets = ", ".join(
            path.target.name
            for path in paths(plan, node, array)
            if path.port.kind == "hbas" and path.port.name == hba.name
        )
        if targets and targets not in alternatives:
            alternatives.append(targets)
    return " or ".join(alternatives)


def _switch(plan: Plan, switch: VirtualSwitch) -> TeamOrSwitch:
    atc_intents = intents(plan) if uses_network_atc(plan) else ()
    for intent in atc_intents:
        if intent.virtual_switch is switch:
            return TeamOrSwitch(
                intent.switch_name, ("External, with SET", "created by Network ATC")
            )
    kind = choices("VirtualSwitch", "type").get(switch.type, "type not set")
    mode = switch.bandwidth_mode if at_least(plan.oldest_version, "2012") else None
    bandwidth = choices("VirtualSwitch", "bandwidth_mode").get(mode, "")
    notes = (
        kind,
        f"QoS: {bandwidth.lower()}" if bandwidth else "",
        "SR-IOV" if switch.sr_iov else "",
        "uplink not set" if switch.via is None and switch.type in (None, "external") else "",
    )
    return TeamOrSwitch(switch.name, tuple(note for note in notes if note))


def _team(team: NicTeam) -> TeamOrSwitch:
    kinds: dict[str | None, str] = {"lbfo": "LBFO", "vendor": "vendor teaming software"}
    mode = choices("NicTeam", "mode").get(team.mode, "mode not set")
    if team.kind == "set":  # in Windows, it has no name apart from that of its virtual switch
        return TeamOrSwitch("SET team", (mode,), is_set_team=True)
    return TeamOrSwitch(team.name, (kinds.get(team.kind, "type not set"), mode))


def _ports(plan: Plan, node: Node, no_switch_text: str) -> Iterator[HostPort]:
    for nic in node.nics:
        rdma = "" if nic.rdma in (None, "none") else choices("Nic", "rdma")[nic.rdma]
        nic_team = plan.team_by_name.get((nic.team or "").casefold())
        team = nic_team.name.casefold() if nic_team else None
        end = _cable_end(plan, nic, no_switch_text)
        yield HostPort(port_key(nic), nic.name, _port_notes(nic, rdma), end, team)
    for hba in node.hbas:
        kind = choices("Hba", "kind").get(hba.kind, "")
        end = _cable_end(plan, hba, no_switch_text)
        yield HostPort(port_key(hba), hba.name, _port_notes(hba, kind), end)


def _port_notes(port: Nic | Hba, kind: str) -> tuple[str, ...]:
    speed = "speed not set"
    if port.speed_gbps is not None:
        speed = f"{port.speed_gbps:g}{NARROW}Gbit/s"
    return (_join_notes(speed, kind, card_text(port) or ""),)


def _cable_end(plan: Plan, port: Nic | Hba, no_switch_text: str) -> CableEnd:
    if is_direct(port):
        return CableEnd("direct", DIRECT)
    if port.switch is None:
        return CableEnd("unset", no_switch_text)
    switch = plan.switch_by_name.get(port.switch.casefold())
    if switch is None:
        return CableEnd("switch", port.switch)
    return CableEnd("switch", switch.name, f"fabric {switch.fabric}" if switch.fabric else "")


def port_key(port: Nic | Hba) -> str:
    """Return a key for a port that is unique even if a NIC and an HBA share a name."""
    return f"{'nics' if isinstance(port, Nic) else 'hbas'}/{port.name.casefold()}"


def host_alt_text(host: HostNetworking, nodes: NodeGroup) -> str:
    """Return the host diagram's alt text, which describes its nodes, ports and networks."""
    return " ".join(_sentences(host, nodes))


def _sentences(host: HostNetworking, nodes: NodeGroup) -> Iterator[str]:
    count = len(nodes.nodes)
    yield (
        f"{nodes.names[0]}."
        if count == 1
        else f"{count} identical nodes: {', '.join(nodes.names)}."
    )
    for port in host.ports:
        notes = f" ({', '.join(port.notes)})" if port.notes else ""
        team = f" and belongs to {_team_text(host, port.team)}" if port.team else ""
        yield f"{port.name}{notes} {_describe_end(port.end)}{team}."
    for network in host.networks:
        facts = ", ".join(filter(None, (network.destination, network.address, network.notes)))
        yield f"{network.name} ({facts}){_describe_route(host, network)}."


def _team_text(host: HostNetworking, key: str) -> str:
    team = host.teams[key]
    return "a SET team" if team.is_set_team else f"team {team.name}"


def _describe_end(end: CableEnd) -> str:
    """Describe what a port is cabled to, as the rest of a sentence about the port."""
    if end.kind == "unset":
        return "is not assigned to a switch"
    return "uses a direct cable" if end.kind == "direct" else f"is connected to {end.label}"


def _describe_route(host: HostNetworking, network: NetworkEnd) -> str:
    names = {port.key: port.name for port in host.ports}
    steps = [
        f"virtual switch {host.switches[network.switch].name}" if network.switch else "",
        _team_text(host, network.team) if network.team else "",
        ", ".join(names[key] for key in network.ports),
    ]
    route = [step for step in steps if step]
    return f" through {', '.join(route)}" if route else ""
