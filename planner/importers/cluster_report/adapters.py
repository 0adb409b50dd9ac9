"""Reads HBAs and host IP addresses from a cluster report into the plan."""

import re
from typing import Any

from planner.core.formatting import join_names
from planner.core.paths import path
from planner.importers.cluster_report.nics import adapter_row, driver_property, virtual_adapter
from planner.importers.cluster_report.platform import cluster_addresses, network_of
from planner.importers.cluster_report.reading import (
    Part,
    Reading,
    RemarkKind,
    find_by_name,
    free_name,
)
from planner.importers.cluster_report.report import Answers, Values
from planner.schema.fields import normalize_address, normalize_wwn

# Windows lists these for an adapter that has no IPv6 DNS servers.
DNS_PLACEHOLDER = re.compile(r"fec0:(?:0+:){2}ffff::[123](?:%\d+)?", re.IGNORECASE)
PORTS: dict[str | int, str] = {
    1: "fibre_channel",
    2: "iscsi",
    3: "sas",
    "fibrechannel": "fibre_channel",
    "iscsi": "iscsi",
    "sas": "sas",
}


def read_interfaces(reading: Reading) -> None:
    """Read each node's IP addresses, and derive each network's settings from its adapters."""
    cluster_ips = cluster_addresses(reading)
    by_network: dict[str, dict[str, list[tuple[str, Any]]]] = {}
    for node, answers in reading.nodes:
        rows = answers.rows("Get-NetIPAddress")
        adapters = ("Get-NetAdapter", "Get-VMSwitch", "Get-VMNetworkAdapter -ManagementOS")
        if rows is None or any(answers.rows(command) is None for command in adapters):
            continue  # without these, the adapter behind an address would be a guess
        reading.section = "adapters"
        addresses_by_link: dict[tuple[str, str], list[tuple[str, str]]] = {}
        for row in rows:
            address, alias = row.text("IPAddress") or "", row.text("InterfaceAlias") or ""
            network = network_of(reading, address)
            via = (
                _via(reading, node, answers, alias)
                if network and address not in cluster_ips
                else None
            )
            if network and via:
                addresses_by_link.setdefault((network["name"], via), []).append(
                    (normalize_address(address), alias)
                )
        node["interfaces"] = _interfaces(reading, node, answers, addresses_by_link)
        for (network_name, _), addresses in addresses_by_link.items():
            values = _adapter_values(answers, *addresses[0])
            for field, value in values.items():
                by_network.setdefault(network_name, {}).setdefault(field, []).append(
                    (node["name"], value)
                )
    _read_unreachable_addresses(reading)
    reading.section = "networks"
    for network in reading.plan["networks"]:
        for field, pairs in by_network.get(network["name"], {}).items():
            subject = path("networks", network["name"])
            if field == "dns_servers":
                _ignore_dns_order(reading, network, pairs)
            reading.put_common(network, field, pairs, subject=subject, kind="Network")


def _ignore_dns_order(reading: Reading, network: Part, pairs: list[tuple[str, Any]]) -> None:
    """Put the DNS servers in each (node, servers) pair in the planned order, if only that differs.

    Administrators often vary the preferred server to spread the load.
    """
    planned, nodes = list(network.get("dns_servers") or ()), []
    for index, (node, servers) in enumerate(pairs):
        if servers != planned and sorted(servers) == sorted(planned):
            pairs[index] = node, planned
            nodes.append(node)
    if nodes:
        name = network["name"]
        text = f"The DNS servers for {name} are in a different order on {join_names(nodes)}."
        reading.remark(RemarkKind.NORMAL, path("networks", name), "DNS order", text)


def listed_addresses(reading: Reading, node: str) -> list[str]:
    """Return the IP addresses that the cluster lists for a node, even while the node is down."""
    cluster_ips = cluster_addresses(reading)
    return [
        address
        for interface in reading.cluster.rows("Get-ClusterNetworkInterface") or ()
        if (interface.text("Node") or "").casefold() == node.casefold()
        for address in (*interface.texts("Ipv4Addresses"), *interface.texts("Ipv6Addresses"))
        if address not in cluster_ips and network_of(reading, address)
    ]


def _read_unreachable_addresses(reading: Reading) -> None:
    """Compare the static addresses of nodes that did not respond with the cluster's list."""
    reading.section = "adapters"
    for name in reading.report.unreachable:
        node, addresses = find_by_name(reading.plan["nodes"], name), listed_addresses(reading, name)
        for interface in node["interfaces"] if node else ():
            network = find_by_name(reading.plan["networks"], interface["network"])
            network_addresses = [
                normalize_address(address)
                for address in addresses
                if network_of(reading, address) is network
            ]
            # With several addresses on one network, the adapter of each would be a guess.
            if len(network_addresses) == 1 and network and not network.get("dhcp"):
                reading.put(interface, "address", network_addresses[0])


def _via(reading: Reading, node: Part, answers: Answers, alias: str) -> str | None:
    """Return the name of the planned virtual switch, team or NIC that an IP interface uses.

    ``alias`` is the interface's name in Windows. Return None if nothing in the plan matches.
    """
    virtual_nic = virtual_adapter(answers, alias)
    if virtual_nic is not None:
        return reading.switches.get((virtual_nic.text("SwitchName") or "").casefold())
    team_nic = adapter_row(answers, "Get-NetLbfoTeamNic", alias)
    if team_nic is not None:
        team = find_by_name(reading.plan["teams"], team_nic.text("Team"))
        return team["name"] if team else None
    nic = reading.nics.get((node["name"].casefold(), alias.casefold()))
    if nic is None:  # for example, a vendor team, whose members Windows does not report
        return next(
            (
                team["name"]
                for team in reading.plan["teams"]
                if team["name"].casefold() == alias.casefold()
            ),
            None,
        )
    return nic


def _interfaces(
    reading: Reading,
    node: Part,
    answers: Answers,
    addresses_by_link: dict[tuple[str, str], list[tuple[str, str]]],
) -> list[Part]:
    """Return a node's IP interfaces for the plan, updated with the reported addresses.

    ``addresses_by_link`` maps (network name, name of the switch, team or NIC) to the reported (IP
    address, interface alias) pairs. Interfaces on the node's planned networks come first, in plan
    order.
    """
    order = {interface["network"]: index for index, interface in enumerate(node["interfaces"])}
    planned = {
        (interface["network"], interface["via"].casefold()): interface
        for interface in node["interfaces"]
    }
    interfaces = []
    for (network, via), addresses in addresses_by_link.items():
        interface = planned.get((network, via.casefold())) or {"network": network, "via": via}
        planned_address = interface.get("address")
        settings = _row_by_alias(answers, "Get-NetIPInterface", addresses[0][1])
        # DHCP addresses change, so they are not stored
        if settings is None or not settings.flag("Dhcp"):
            ips = [address for address, _ in addresses]
            reading.put(interface, "address", planned_address if planned_address in ips else ips[0])
        interfaces.append(interface)
    # Adapters are matched to networks by subnet. Keep a planned interface if its network has no
    # subnet to match, or uses DHCP and may not have assigned an address yet.
    subnets = {network["name"]: network.get("subnet") for network in reading.plan["networks"]}
    awaiting_dhcp = {network["name"] for network in reading.plan["networks"] if network.get("dhcp")}
    awaiting_dhcp -= {interface["network"] for interface in interfaces}
    interfaces += [
        interface
        for interface in node["interfaces"]
        if subnets.get(interface["network"]) is None or interface["network"] in awaiting_dhcp
    ]
    return sorted(interfaces, key=lambda interface: order.get(interface["network"], len(order)))


def _rows_by_alias(answers: Answers, command: str, alias: str) -> list[Values]:
    return [
        row
        for row in answers.rows(command) or ()
        if (row.text("InterfaceAlias") or "").casefold() == alias.casefold()
    ]


def _row_by_alias(answers: Answers, command: str, alias: str) -> Values | None:
    rows = _rows_by_alias(answers, command, alias)
    return min(rows, key=lambda row: row.text("AddressFamily") not in ("IPv4", "2"), default=None)


def _adapter_values(answers: Answers, address: str, alias: str) -> dict[str, Any]:
    """Return the network settings reported for an adapter, such as MTU, DNS servers and VLAN.

    The gateway and DNS servers are those for the IP version of ``address``, because a router can
    advertise IPv6 ones on any network. Settings that could not be read are missing or None.
    """
    values: dict[str, Any] = {}
    settings = _row_by_alias(answers, "Get-NetIPInterface", alias)
    if settings is not None:
        values |= {"mtu": settings.integer("NlMtu"), "dhcp": settings.flag("Dhcp")}
        if settings.flag("AutomaticMetric") is False:
            values["metric"] = settings.integer("InterfaceMetric")
    is_ipv6 = ":" in address
    if answers.rows("Get-DnsClientServerAddress") is not None:
        servers = [
            server
            for row in _rows_by_alias(answers, "Get-DnsClientServerAddress", alias)
            for server in row.texts("ServerAddresses")
            if not DNS_PLACEHOLDER.fullmatch(server)
        ]
        values["dns_servers"] = [
            server for server in servers if (":" in server) == is_ipv6
        ] or servers
    dns_client = _row_by_alias(answers, "Get-DnsClient", alias)
    values["dns_registration"] = dns_client and dns_client.flag("RegisterThisConnectionsAddress")
    hops = (route.text("NextHop") for route in _rows_by_alias(answers, "Get-NetRoute", alias))
    values["gateway"] = next((hop for hop in hops if hop and (":" in hop) == is_ipv6), None)
    virtual_nic = virtual_adapter(answers, alias)
    if virtual_nic is not None:
        values["vlan"] = vlan_of(virtual_nic)
        values["bandwidth_weight"] = (
            virtual_nic.integer("BandwidthSetting.MinimumBandwidthWeight") or None
        )
        return values
    team_nic = adapter_row(answers, "Get-NetLbfoTeamNic", alias)
    tag = driver_property(answers, alias, "VlanID")
    # VLAN 0 counts as unknown here, because the physical switch port may set the VLAN.
    values["vlan"] = (
        team_nic.integer("VlanID") if team_nic else int(tag) if tag and tag.isdigit() else None
    ) or None
    return values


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


def read_hbas(reading: Reading) -> None:
    """Read each node's iSCSI initiator name and Fibre Channel ports, matching ports by WWPN."""
    reading.section = "adapters"
    for node, answers in reading.nodes:
        rows = answers.rows("Get-InitiatorPort")
        if rows is None:
            continue
        initiator_names = {
            port.text("NodeAddress")
            for port in rows
            if port.choice("ConnectionType", PORTS) == "iscsi"
        }
        # Windows reports an iSCSI initiator name even if iSCSI is not in use.
        if initiator_names and (node.get("iscsi_initiator") or answers.rows("Get-IscsiSession")):
            reading.section = "storage"
            reading.put(node, "iscsi_initiator", next(iter(initiator_names)))
            reading.section = "adapters"
        ports = [port for port in rows if port.choice("ConnectionType", PORTS) == "fibre_channel"]
        _read_ports(reading, node, answers, ports)


def _read_ports(reading: Reading, node: Part, answers: Answers, ports: list[Values]) -> None:
    planned = [hba for hba in node["hbas"] if hba.get("kind") in (None, "fibre_channel", "fcoe")]
    port_by_wwpn = {normalize_wwn(port.text("PortAddress") or ""): port for port in ports}
    by_wwpn = {normalize_wwn(hba["wwpn"]): hba for hba in planned if hba.get("wwpn")}
    hbas_without_wwpn = [hba for hba in planned if not hba.get("wwpn")]
    missing_hbas = [hba for wwpn, hba in by_wwpn.items() if wwpn not in port_by_wwpn]
    san_by_wwpn = {
        normalize_wwn(port): san.text("Name")
        for san in answers.rows("Get-VMSan") or ()
        for port in san.texts("PortAddress")
    }
    for wwpn, port in port_by_wwpn.items():
        hba = by_wwpn.get(wwpn) or (hbas_without_wwpn or missing_hbas or [None]).pop(0)
        if hba is None:
            hba = {
                "name": free_name(f"HBA{len(node['hbas']) + 1}", node["hbas"]),
                "kind": "fibre_channel",
            }
            node["hbas"].append(hba)
        reading.put(hba, "wwpn", wwpn)
        reading.put(hba, "wwnn", normalize_wwn(port.text("NodeAddress") or "") or None)
        san = san_by_wwpn.get(wwpn)
        if san is not None:
            if find_by_name(reading.plan["virtual_sans"], san) is None:
                reading.plan["virtual_sans"].append({"name": san})
            reading.put(hba, "virtual_san", san)
    for hba in missing_hbas:
        name = f"{hba['name']} on {node['name']}"
        subject = path("nodes", node["name"], "hbas", hba["name"])
        reading.remark(RemarkKind.FAULT, subject, "missing", f"{name} is missing.", hba["wwpn"])
