"""The chapter on nodes and networks: hardware, locations, subnets and IP addresses."""

import ipaddress
from collections.abc import Iterator
from functools import partial

from planner.engine.analysis.placement.live_migration import can_live_migrate, migration_networks
from planner.engine.core.hardware.name_resolution import dns_servers
from planner.engine.core.plan import Plan
from planner.engine.core.running.unread_nodes import unread_nodes
from planner.engine.core.text.formatting import TIMES, and_list, choice, number, pluralize, yes_no
from planner.engine.core.text.labels import system_name
from planner.engine.documents.build_steps.plan_terms import is_2008r2
from planner.engine.documents.chapters.configuration.inventory import model_text, vlan_text
from planner.engine.documents.chapters.configuration.shared_tables import (
    Header,
    Row,
    Setting,
    even_parts,
    names_text,
    node_settings,
    rows_table,
    settings_table,
    size_text,
)
from planner.engine.documents.chapters.work.as_built import describe_unread
from planner.engine.documents.content.blocks import DASH, Block, Table, Text
from planner.engine.schema import Network, Node

NETWORKS_PER_TABLE = 5  # columns of IP addresses that fit on a page
WITH_GUI = {
    "2008r2": "Full Installation",
    "2012": "Server with a GUI",
    "2012r2": "Server with a GUI",
}
DETAIL_HEADERS: tuple[Header, ...] = (
    "Node",
    ("Serial number", "code"),
    "Site",
    "Rack",
    "Rack unit",
    "Chassis",
    ("BMC address", "code"),
)


def nodes(plan: Plan) -> tuple[Block, ...]:
    if not plan.nodes:
        return (Text("No nodes have been specified yet."),)
    detail_tables = rows_table("Node details", DETAIL_HEADERS, map(place_row, plan.nodes))
    hardware = node_settings(plan, partial(_hardware, plan))
    # Empty columns are dropped. If one is left beside the node names, it needs no table of its own.
    if detail_tables and len(detail_tables[0].headings) == 2:
        hardware += _as_settings(plan, detail_tables[0])
        detail_tables = ()
    return (
        *settings_table("Hardware and operating system", [("", hardware)]),
        *detail_tables,
        *network_tables(plan),
        *address_tables(plan),
        *_ip_settings(plan),
    )


def _as_settings(plan: Plan, details: Table) -> list[Setting]:
    """Turn a table of node names and one other column into a setting."""
    _, heading = details.headings
    text_by_node = {name.text: cell.text for name, cell in details.rows if cell.text != DASH}
    return node_settings(plan, lambda node: [(heading.label, text_by_node.get(node.name))])


def _hardware(plan: Plan, node: Node) -> Iterator[Setting]:
    if node.name in unread_nodes(plan):
        return
    installation = plan.installation_of(node)
    yield "Server model", model_text(node.vendor, node.model)
    yield "Processors", processors_text(node)
    yield "Memory", size_text(plan, node.memory_gib)
    if node.gpu_model:
        count = f"{node.gpu_count} {TIMES} " if node.gpu_count else ""
        yield "GPUs", f"{count}{node.gpu_model}"
    yield "Firmware", node.firmware
    yield "Power feeds", and_list(node.power_feeds)
    yield "Operating system", system_name(plan.version_of(node), plan.edition_of(node))
    yield "Installation option", installation and installation_text(plan, node, installation)
    yield "Update level", None if node.update_level == "RTM" else node.update_level
    yield "Domain", None if plan.directory.mode == "workgroup" else plan.domain_of(node)


def installation_text(plan: Plan, node: Node, installation: str) -> str:
    """Return the installation option by the name that it has in Windows Setup."""
    name = choice(installation, "Node.installation")
    return name if installation == "server_core" else WITH_GUI.get(plan.version_of(node), name)


def processors_text(node: Node) -> str | None:
    model = node.processor.model
    sockets = node.processor.sockets
    cores = node.processor.cores
    if sockets is None:
        return model
    processors = f"{sockets} {TIMES} {model}" if model else pluralize(sockets, "processor")
    return f"{processors}, {pluralize(cores, 'core')} in total" if cores else processors


def place_row(node: Node) -> Row:
    unit = None if node.rack_unit is None else f"U{number(node.rack_unit)}"
    return node.name, node.serial, node.site, node.rack, unit, node.chassis, node.management_address


def network_tables(plan: Plan) -> tuple[Table, ...]:
    headers: tuple[Header, ...] = (
        "Network",
        "Traffic",
        "VLAN",
        ("Subnet", "code"),
        ("Gateway", "code"),
        "MTU",
        "Cluster use",
        "Site",
    )
    rows = (
        (
            network.name,
            ", ".join(_traffic(plan, network)),
            vlan_text(network),
            network.subnet,
            network.gateway,
            _mtu(plan, network),
            choice(network.cluster_use, "Network.cluster_use") if _has_hosts(plan, network) else "",
            network.site,
        )
        for network in plan.networks
    )
    sentences = {"MTU": "All networks use an MTU of {} bytes."}
    return rows_table("Networks", headers, rows, sentences=sentences, note=_shared_note(plan))


def _shared_note(plan: Plan) -> str:
    """Name the networks that the cluster may use although they are meant for other traffic."""
    names = [
        network.name
        for network in plan.networks
        if network.cluster_use in ("cluster_only", "cluster_and_client")
        and "cluster" not in network.purposes
        and _has_hosts(plan, network)
    ]
    if not names or not plan.networks_for("cluster"):
        return ""
    noun = "network" if len(names) == 1 else "networks"
    return f"Cluster traffic can also use the {and_list(names)} {noun}."


def _traffic(plan: Plan, network: Network) -> Iterator[str]:
    """Yield a network's purposes, and live migration if it is allowed without being a purpose."""
    for purpose in network.purposes:
        if purpose == "cluster" and plan.storage_types == ("smb",):  # file shares are not CSVs
            yield "Cluster heartbeat"
        else:
            yield choice(purpose, "Network.purposes")
    allowed = migration_networks(plan) if can_live_migrate(plan) else ()
    if network in allowed and "live_migration" not in network.purposes:
        yield "Live migration" if network == allowed[0] else "Live migration (fallback)"


def _mtu(plan: Plan, network: Network) -> str | None:
    """Return a network's MTU, or else each node's if they differ on an existing cluster."""
    if network.mtu is not None:
        return str(network.mtu)
    if not plan.is_existing:
        return None
    nodes_by_mtu: dict[int, list[str]] = {}
    for connection in plan.connections_by_network[network.name.casefold()]:
        for nic in connection.nics:
            if nic.mtu and connection.virtual_switch is None:
                nodes_by_mtu.setdefault(nic.mtu, []).append(connection.node.name)
    if len(nodes_by_mtu) < 2:
        return None
    lines = [f"{names_text(dict.fromkeys(names))}: {mtu}" for mtu, names in nodes_by_mtu.items()]
    return "\n".join(lines)


def _has_hosts(plan: Plan, network: Network) -> bool:
    return bool(plan.connections_by_network[network.name.casefold()])


def address_tables(plan: Plan) -> Iterator[Table]:
    """Yield tables with one row per node and one column per network."""
    host_networks = [network for network in plan.networks if _has_hosts(plan, network)]
    parts = even_parts(host_networks, NETWORKS_PER_TABLE)
    read_nodes = [node for node in plan.nodes if node.name not in unread_nodes(plan)]
    for networks in parts:
        caption = "IP addresses" if networks is parts[0] else "IP addresses (continued)"
        note = describe_unread(plan) if networks is parts[-1] else ""
        headers: list[Header] = ["Node"]
        headers += [(network.name, "code") for network in networks]
        rows = []
        for node in read_nodes:
            addresses = [_address(plan, node, network) for network in networks]
            rows.append((node.name, *addresses))
        yield from rows_table(caption, headers, rows, note=note)


def _address(plan: Plan, node: Node, network: Network) -> str:
    connections = plan.connections_by_node[node.name.casefold()]
    addresses = [
        connection.interface.address for connection in connections if connection.network is network
    ]
    if network.dhcp:
        return "\n".join(f"{address} (DHCP)" if address else "DHCP" for address in addresses)
    return "\n".join(address or DASH for address in addresses)


def _ip_settings(plan: Plan) -> tuple[Table, ...]:
    headers: tuple[Header, ...] = (
        "Network",
        ("Subnet mask", "code"),
        ("DNS servers", "code"),
        "Registered in DNS",
        ("Interface metric", "number"),
    )
    rows = (
        (
            network.name,
            _mask(network) if is_2008r2(plan) else "",
            ", ".join(dns_servers(plan, network)),
            yes_no(network.dns_registration),
            number(network.metric),
        )
        for network in plan.networks
        if _has_hosts(plan, network)
    )
    return rows_table("IP settings on the nodes", headers, rows)


def _mask(network: Network) -> str:
    subnet = ipaddress.ip_network(network.subnet) if network.subnet else None
    return str(subnet.netmask) if subnet and subnet.version == 4 else ""
