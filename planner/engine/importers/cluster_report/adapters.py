"""Reads the nodes' IP addresses and adapter settings from a cluster report into the plan."""

import re
from collections import defaultdict
from typing import Any, NamedTuple

from planner.engine.core.paths import path
from planner.engine.core.text.formatting import join_names
from planner.engine.importers.cluster_report.nics import driver_property, virtual_adapter
from planner.engine.importers.cluster_report.platform import cluster_addresses, network_of
from planner.engine.importers.cluster_report.reading import (
    Part,
    Reading,
    RemarkKind,
    find_by_name,
)
from planner.engine.importers.cluster_report.report import Answers, Values
from planner.engine.schema.fields import normalize_address

# Windows lists these for an adapter that has no IPv6 DNS servers.
DNS_PLACEHOLDER = re.compile(r"fec0:(?:0+:){2}ffff::[123](?:%\d+)?", re.IGNORECASE)


ADAPTER_COMMANDS = ("Get-NetAdapter", "Get-VMSwitch", "Get-VMNetworkAdapter -ManagementOS")

NodeValues = list[tuple[str, Any]]  # a setting as (node name, value) pairs


class _ReportedInterface(NamedTuple):
    """A node's IP addresses on one network and adapter."""

    network: str
    via: str  # the virtual switch, team or NIC in the plan
    alias: str  # the name in Windows
    addresses: list[str]


def read_interfaces(reading: Reading) -> None:
    """Read each node's IP addresses, and derive each network's settings from its adapters."""
    cluster_ips = cluster_addresses(reading)
    settings_by_network: dict[str, dict[str, NodeValues]] = defaultdict(dict)
    for node, answers in reading.nodes:
        if answers.rows("Get-NetIPAddress") is None:
            continue
        if any(answers.rows(command) is None for command in ADAPTER_COMMANDS):
            continue  # without these, the adapter behind an address would be a guess
        reading.section = "adapters"
        interfaces = _reported_interfaces(reading, node, answers, cluster_ips)
        node["interfaces"] = _merge_interfaces(reading, node, answers, interfaces)
        for interface in interfaces:
            settings = settings_by_network[interface.network]
            values = _adapter_values(answers, interface.addresses[0], interface.alias)
            for field, value in values.items():
                settings.setdefault(field, []).append((node["name"], value))
    _read_unreachable_addresses(reading)

    reading.section = "networks"
    for network in reading.plan["networks"]:
        subject = path("networks", network["name"])
        for field, node_values in settings_by_network[network["name"]].items():
            compared = node_values
            if field == "dns_servers":
                compared = _in_planned_dns_order(reading, network, node_values)
            reading.put_common(network, field, compared, subject=subject, kind="Network")


def _reported_interfaces(
    reading: Reading, node: Part, answers: Answers, cluster_ips: set[str]
) -> list[_ReportedInterface]:
    """Group a node's own addresses by the plan's network and adapter that they belong to."""
    interfaces: dict[tuple[str, str], _ReportedInterface] = {}
    for row in answers.rows("Get-NetIPAddress") or ():
        address = row.text("IPAddress") or ""
        network = network_of(reading, address)
        if not network or address in cluster_ips:
            continue
        alias = row.text("InterfaceAlias") or ""
        via = _planned_adapter_name(reading, node, answers, alias)
        if not via:
            continue
        key = network["name"], via
        if key not in interfaces:
            interfaces[key] = _ReportedInterface(network["name"], via, alias, [])
        interfaces[key].addresses.append(normalize_address(address))
    return list(interfaces.values())


def _in_planned_dns_order(reading: Reading, network: Part, reported: NodeValues) -> NodeValues:
    """Return each node's DNS servers, in the planned order if only their order differs.

    Administrators often vary the preferred server to spread the load, so this is only a remark.
    """
    planned = list(network.get("dns_servers") or ())
    node_values = []
    reordered_nodes = []
    for node, servers in reported:
        if servers != planned and sorted(servers) == sorted(planned):
            node_values.append((node, planned))
            reordered_nodes.append(node)
        else:
            node_values.append((node, servers))
    if reordered_nodes:
        name = network["name"]
        nodes = join_names(reordered_nodes)
        text = f"The DNS servers for {name} are in a different order on {nodes}."
        reading.remark(RemarkKind.NORMAL, path("networks", name), "DNS order", text)
    return node_values


def listed_addresses(reading: Reading, node: str) -> list[str]:
    """Return the IP addresses that the cluster lists for a node, even while the node is down."""
    addresses: list[str] = []
    for interface in reading.cluster.rows("Get-ClusterNetworkInterface") or ():
        if interface.folded("Node") == node.casefold():
            addresses += interface.texts("Ipv4Addresses") + interface.texts("Ipv6Addresses")
    cluster_ips = cluster_addresses(reading)
    return [ip for ip in addresses if ip not in cluster_ips and network_of(reading, ip)]


def _read_unreachable_addresses(reading: Reading) -> None:
    """Compare the static addresses of nodes that did not respond with the cluster's list."""
    reading.section = "adapters"
    for name in reading.report.unreachable:
        node = find_by_name(reading.plan["nodes"], name)
        if node is None:
            continue
        addresses = listed_addresses(reading, name)
        for interface in node["interfaces"]:
            network = find_by_name(reading.plan["networks"], interface["network"])
            if network is None or network.get("dhcp"):
                continue
            network_ips = [ip for ip in addresses if network_of(reading, ip) is network]
            # With several addresses on one network, the adapter of each would be a guess.
            if len(network_ips) == 1:
                reading.put(interface, "address", normalize_address(network_ips[0]))


def _planned_adapter_name(reading: Reading, node: Part, answers: Answers, alias: str) -> str | None:
    """Return the name of the planned virtual switch, team or NIC that an IP interface uses.

    ``alias`` is the interface's name in Windows. Return None if nothing in the plan matches.
    """
    virtual_nic = virtual_adapter(answers, alias)
    if virtual_nic is not None:
        return reading.switches.get(virtual_nic.folded("SwitchName"))
    team_nic = answers.find_row("Get-NetLbfoTeamNic", alias)
    if team_nic is not None:
        team = find_by_name(reading.plan["teams"], team_nic.text("Team"))
        return team["name"] if team else None
    nic = reading.nics.get((node["name"].casefold(), alias.casefold()))
    if nic is not None:
        return nic
    # This may be a vendor team, whose members Windows does not report.
    team = find_by_name(reading.plan["teams"], alias)
    return team["name"] if team else None


def _merge_interfaces(
    reading: Reading, node: Part, answers: Answers, reported: list[_ReportedInterface]
) -> list[Part]:
    """Return a node's IP interfaces for the plan, updated with the reported addresses.

    Interfaces on the node's planned networks come first, in plan order.
    """
    planned = {
        (interface["network"], interface["via"].casefold()): interface
        for interface in node["interfaces"]
    }
    interfaces = []
    for network, via, alias, addresses in reported:
        interface = planned.get((network, via.casefold())) or {"network": network, "via": via}
        settings = _row_by_alias(answers, "Get-NetIPInterface", alias)
        uses_dhcp = settings is not None and settings.flag("Dhcp")
        if not uses_dhcp:  # DHCP addresses change, so they are not stored
            planned_address = interface.get("address")
            address = planned_address if planned_address in addresses else addresses[0]
            reading.put(interface, "address", address)
        interfaces.append(interface)
    interfaces += _unverifiable_interfaces(reading, node, interfaces)
    order = {interface["network"]: index for index, interface in enumerate(node["interfaces"])}
    return sorted(interfaces, key=lambda interface: order.get(interface["network"], len(order)))


def _unverifiable_interfaces(reading: Reading, node: Part, reported: list[Part]) -> list[Part]:
    """Return the planned interfaces that may exist although the report does not show them.

    Their network has no subnet to match, or uses DHCP and may not have assigned an address yet.
    """
    networks = reading.plan["networks"]
    subnets = {network["name"]: network.get("subnet") for network in networks}
    awaiting_dhcp = {network["name"] for network in networks if network.get("dhcp")}
    awaiting_dhcp -= {interface["network"] for interface in reported}
    return [
        interface
        for interface in node["interfaces"]
        if subnets.get(interface["network"]) is None or interface["network"] in awaiting_dhcp
    ]


def _rows_by_alias(answers: Answers, command: str, alias: str) -> list[Values]:
    return [
        row
        for row in answers.rows(command) or ()
        if row.folded("InterfaceAlias") == alias.casefold()
    ]


def _row_by_alias(answers: Answers, command: str, alias: str) -> Values | None:
    """Return a command's output for an interface, preferring the row for IPv4."""
    rows = _rows_by_alias(answers, command, alias)
    for row in rows:
        if row.text("AddressFamily") in ("IPv4", "2"):
            return row
    return rows[0] if rows else None


def _adapter_values(answers: Answers, address: str, alias: str) -> dict[str, Any]:
    """Return the network settings reported for an adapter, such as MTU, DNS servers and VLAN.

    The gateway and DNS servers are those for the IP version of ``address``, because a router can
    advertise IPv6 ones on any network. Settings that could not be read are missing or None.
    """
    values: dict[str, Any] = {}
    settings = _row_by_alias(answers, "Get-NetIPInterface", alias)
    if settings is not None:
        values["mtu"] = settings.integer("NlMtu")
        values["dhcp"] = settings.flag("Dhcp")
        if settings.flag("AutomaticMetric") is False:
            values["metric"] = settings.integer("InterfaceMetric")
    if answers.rows("Get-DnsClientServerAddress") is not None:
        values["dns_servers"] = _dns_servers(answers, address, alias)
    dns_client = _row_by_alias(answers, "Get-DnsClient", alias)
    values["dns_registration"] = dns_client and dns_client.flag("RegisterThisConnectionsAddress")
    values["gateway"] = _gateway(answers, address, alias)
    virtual_nic = virtual_adapter(answers, alias)
    if virtual_nic is None:
        # VLAN 0 counts as unknown here, because the physical switch port may set the VLAN.
        values["vlan"] = _physical_vlan(answers, alias) or None
    else:
        values["vlan"] = vlan_of(virtual_nic)
        weight = virtual_nic.integer("BandwidthSetting.MinimumBandwidthWeight")
        values["bandwidth_weight"] = weight or None
    return values


def _dns_servers(answers: Answers, address: str, alias: str) -> list[str]:
    servers = [
        server
        for row in _rows_by_alias(answers, "Get-DnsClientServerAddress", alias)
        for server in row.texts("ServerAddresses")
        if not DNS_PLACEHOLDER.fullmatch(server)
    ]
    return [server for server in servers if _is_same_ip_version(server, address)] or servers


def _gateway(answers: Answers, address: str, alias: str) -> str | None:
    for route in _rows_by_alias(answers, "Get-NetRoute", alias):
        next_hop = route.text("NextHop")
        if next_hop and _is_same_ip_version(next_hop, address):
            return next_hop
    return None


def _is_same_ip_version(address: str, other_address: str) -> bool:
    return (":" in address) == (":" in other_address)


def _physical_vlan(answers: Answers, alias: str) -> int | None:
    """Return the VLAN ID of an LBFO team's interface or of a physical NIC."""
    team_nic = answers.find_row("Get-NetLbfoTeamNic", alias)
    if team_nic is not None:
        return team_nic.integer("VlanID")
    tag = driver_property(answers, alias, "VlanID")
    return int(tag) if tag and tag.isdigit() else None


def vlan_of(adapter: Values) -> int | None:
    """Return the VLAN ID of a virtual NIC, or None in trunk or private mode.

    The isolation ID takes precedence, because Network ATC sets the VLAN there.
    """
    isolation = adapter.integer("IsolationSetting.DefaultIsolationID")
    if isolation:
        return isolation
    mode = (adapter.text("VlanSetting.OperationMode") or "").casefold()
    if mode in ("trunk", "2", "private", "3"):
        return None
    vlan = adapter.integer("VlanSetting.AccessVlanId")
    return 0 if mode in ("untagged", "0") else vlan
