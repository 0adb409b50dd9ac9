"""Fixes that assign free IP addresses in the right subnet to nodes, array ports and the cluster."""

from dataclasses import replace
from ipaddress import ip_address, ip_network

from planner.engine.analysis.connections.storage_paths import network_of
from planner.engine.analysis.network_layout.proposed_addresses import (
    free_address_by_part,
    with_addresses,
)
from planner.engine.core.paths import change_part, find_part, path
from planner.engine.core.plan import Plan
from planner.engine.rules.fixes.base import fix, fix_by_value
from planner.engine.schema import ArrayPort, ClusterAddress, Interface, Network, Node

fix_by_value(
    "dhcp-off",
    title="Disable DHCP on the network",
    resolves=("addresses.fixed-address-beside-dhcp", "subnets.dhcp-on-private-network"),
    dhcp=False,
)


@fix(
    title="Assign an available IP address",
    resolves=(
        "addresses.duplicate-address",
        "addresses.outside-subnet",
        "addresses.unusable-address",
        "addresses.self-assigned-address",
    ),
)
def free_address(plan: Plan, subject: str) -> Plan | None:
    """Assign a free address in the right subnet to the cluster, a node or an array port."""
    if subject == "cluster" and len(plan.cluster.addresses) == 1:
        subject = path("cluster", "addresses", plan.cluster.addresses[0].network)
    part = find_part(plan, subject)
    network: Network | None = None
    if isinstance(part, Interface | ClusterAddress):
        network = plan.network_by_name[part.network.casefold()]
    elif isinstance(part, ArrayPort):
        network = network_of(plan, part)
    if network is None or network.subnet is None or network.dhcp:
        return None
    if ip_network(network.subnet).is_link_local:
        return None
    # Addresses are suggested only for parts that have none, so clear this one in a copy first.
    without_address = change_part(plan, subject, network=network.name, address=None) or plan
    cleared_part = find_part(without_address, subject)
    address = free_address_by_part(without_address).get(id(cleared_part))
    return change_part(plan, subject, address=address) if address else None


@fix(
    title="Assign a cluster IP address on each client network",
    resolves=(
        "subnets.cluster-address-outside",
        "subnets.cluster-address-without-clients",
        "identity.client-network-without-cluster-address",
        "identity.distributed-name-too-old",
        "identity.dhcp-without-dhcp-network",
    ),
)
def cluster_addresses(plan: Plan, subject: str) -> Plan | None:
    """Give the cluster a static address on each client network, keeping those that are valid."""
    clients = [
        network
        for network in plan.networks
        if network.cluster_use == "cluster_and_client" and "iscsi" not in network.purposes
    ]
    address_by_network = {
        entry.network.casefold(): entry.address for entry in plan.cluster.addresses
    }
    entries = []
    for network in clients:
        if network.subnet is None or network.dhcp:
            return None
        address = address_by_network.get(network.name.casefold())
        if address and ip_address(address) not in ip_network(network.subnet):
            address = None
        entries.append(ClusterAddress(network=network.name, address=address))
    cluster = replace(plan.cluster, addressing="static", addresses=tuple(entries))
    fixed_plan = with_addresses(
        replace(plan, cluster=cluster), lambda position: position[0] == "cluster"
    )
    is_complete = entries and all(entry.address for entry in fixed_plan.cluster.addresses)
    return fixed_plan if is_complete and fixed_plan != plan else None


@fix(
    title="Connect the node to all networks",
    resolves=("network.node-off-network",),
    refused_by=("paths.single-path", "redundancy.shared-card", "traffic.two-vlans-on-one-nic"),
)
def join_the_network(plan: Plan, subject: str) -> Plan | None:
    """Connect the node to each network that other nodes are on but this node is not.

    Each new interface uses the same NIC name, team or virtual switch as on the other nodes.
    """
    node = find_part(plan, subject)
    if not isinstance(node, Node):
        return None
    connected_networks = {interface.network.casefold() for interface in node.interfaces}
    interfaces = list(node.interfaces)
    for network in plan.networks:
        connections = plan.connections_by_network[network.name.casefold()]
        is_in_other_site = network.site not in (None, node.site)
        if network.name.casefold() in connected_networks or not connections or is_in_other_site:
            continue
        via = connections[0].interface.via
        if not plan.nics_below(node, via).nics:
            return None
        interfaces.append(Interface(network=network.name, via=via))
    fixed_plan = change_part(plan, subject, interfaces=tuple(interfaces))
    if fixed_plan is None:
        return None
    node_index = plan.nodes.index(node)
    new_addresses = {
        ("nodes", node_index, "interfaces", index, "address")
        for index in range(len(node.interfaces), len(interfaces))
    }

    return with_addresses(fixed_plan, lambda position: position in new_addresses)


@fix(
    title="Assign each node an IP address in the subnet",
    resolves=("addresses.mixed-families",),
)
def one_family(plan: Plan, subject: str) -> Plan | None:
    """Assign a new address to each host whose IP version differs from that of the subnet."""
    network = find_part(plan, subject)
    if not isinstance(network, Network) or network.subnet is None:
        return None
    version = ip_network(network.subnet).version
    fixed_plan = plan
    for connection in plan.connections_by_network[network.name.casefold()]:
        address = connection.interface.address
        if address and ip_address(address).version != version:
            interface_path = path("nodes", connection.node.name, "interfaces", network.name)
            fixed_plan = free_address(fixed_plan, interface_path) or fixed_plan
    return None if fixed_plan is plan else fixed_plan
