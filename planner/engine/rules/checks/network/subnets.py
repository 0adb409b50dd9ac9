"""Rules about subnets: overlaps, size, several NICs in one subnet, cluster addresses and DHCP."""

from collections import Counter
from collections.abc import Iterator

from planner.engine.analysis.connections.storage_paths import network_of
from planner.engine.core.caching import once_per_plan
from planner.engine.core.hardware.array_types import supports_single_subnet
from planner.engine.core.hardware.standby import dormant_ports
from planner.engine.core.paths import path
from planner.engine.core.plan import Connection, Plan
from planner.engine.core.text.formatting import join_names
from planner.engine.rules.base import Level, Problem, Unknown, rule, until
from planner.engine.rules.facts import source
from planner.engine.rules.queries.network import (
    Subnet,
    is_private_network,
    parse_address,
    subnet_of,
)
from planner.engine.schema import Network, StorageArray


@rule(
    Level.RISK,
    title="Overlapping subnets",
    why=(
        "If subnets overlap, the same IP address can belong to both networks, so traffic can be "
        "sent over the wrong one."
    ),
    remedy="Change the subnets so that no networks overlap.",
    source=source("DERIVED"),
    facts=("NET-20", "NET-43"),
    applies=lambda plan: len(plan.networks) > 1,
)
def overlapping_subnets(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each subnet that contains or equals the subnet of another host network.

    A VM-only network may be part of a subnet that the hosts also use.
    """
    subnets: dict[str, Subnet] = {}
    for network in plan.networks:
        subnet = subnet_of(network)
        if subnet is not None and _is_host_network(plan, network):
            subnets[network.name] = subnet

    # In address order, each subnet is directly followed by the subnets that it contains.
    overlaps: dict[str, list[str]] = {}
    outer_name = None
    for name in sorted(subnets, key=lambda name: _address_order(subnets[name])):
        subnet = subnets[name]
        if outer_name is not None and subnet.network_address in subnets[outer_name]:
            overlaps.setdefault(outer_name, []).append(f"the {name} subnet ({subnet})")
        else:
            outer_name = name

    for name, others in overlaps.items():
        outer_subnet = plan.network_by_name[name.casefold()].subnet
        yield Problem(
            "networks", f"The {name} subnet ({outer_subnet}) overlaps {join_names(others)}."
        )


def _address_order(subnet: Subnet) -> tuple[int, int, int]:
    return subnet.version, int(subnet.network_address), subnet.prefixlen


def _is_host_network(plan: Plan, network: Network) -> bool:
    return network.purposes != ("vm",) or bool(plan.connections_by_network[network.name.casefold()])


@once_per_plan
def _same_subnet_groups(plan: Plan) -> tuple[tuple[list[Connection], bool], ...]:
    """Find the cases in which one node has several network connections in the same subnet.

    Return a (connections, iSCSI only) pair for each case. The flag is true if all these connections
    carry only iSCSI traffic.
    """
    return tuple(_iter_same_subnet_groups(plan))


def _iter_same_subnet_groups(plan: Plan) -> Iterator[tuple[list[Connection], bool]]:
    for connections in plan.connections_by_node.values():
        by_subnet: dict[str, list[Connection]] = {}
        for connection in connections:
            key = connection.network.subnet or connection.network.name
            by_subnet.setdefault(key, []).append(connection)
        for group in by_subnet.values():
            if len(group) > 1:
                yield group, all(connection.network.purposes == ("iscsi",) for connection in group)


def _describe_shared_subnet(group: list[Connection]) -> str:
    node = group[0].node.name
    subnet = group[0].network.subnet or group[0].network.name
    adapters = join_names(connection.interface.via for connection in group)
    return f"{node} has multiple adapters ({adapters}) in the same subnet ({subnet})."


@rule(
    until("2012r2", Level.RISK),
    title="Multiple NICs in the same subnet",
    why=(
        "Before Windows Server 2016, the cluster recognizes only one IP address per subnet on each "
        "node, and cluster validation warns about multiple NICs in a subnet."
    ),
    remedy="Use a separate subnet for each NIC, or team the NICs.",
    source=source("W-SMBMC"),
    more_sources=(source("W-HVNET"),),
    facts=("NET-21", "NET-22"),
    tests=("NET-03",),
    applies=lambda plan: bool(plan.connections),
)
def two_nics_in_one_subnet(plan: Plan) -> Iterator[Problem | Unknown]:
    for group, all_iscsi in _same_subnet_groups(plan):
        if not all_iscsi:
            node = group[0].node
            subject = path("nodes", node.name)
            yield Problem(subject, _describe_shared_subnet(group), plan.version_of(node))


@rule(
    Level.RISK,
    title="Multiple iSCSI NICs in the same subnet",
    why=(
        "If two iSCSI NICs on a node share a subnet, Windows may send both iSCSI sessions through "
        "the same NIC, so the second path provides no redundancy."
    ),
    remedy=(
        "Use a separate subnet for each iSCSI path. If the array's vendor supports a single "
        "subnet, set “Vendor supports one subnet” to Yes."
    ),
    source=source("PRACTICE"),
    facts=("STO-ISCSI-05", "STO-ISCSI-19"),
    applies=lambda plan: bool(plan.networks_for("iscsi")) and bool(plan.connections),
)
def iscsi_nics_in_one_subnet(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report nodes with several iSCSI NICs in a subnet, unless the arrays are designed for that."""
    for group, all_iscsi in _same_subnet_groups(plan):
        if not all_iscsi:
            continue
        arrays = _arrays_on(plan, [connection.network for connection in group])
        if not arrays or any(supports_single_subnet(array) is False for array in arrays):
            yield Problem(path("nodes", group[0].node.name), _describe_shared_subnet(group))
            continue
        for array in arrays:
            if supports_single_subnet(array) is None:
                field = "single_subnet_support" if array.single_subnet else "single_subnet"
                yield Unknown(path("storage", "arrays", array.name), field)


def _arrays_on(plan: Plan, networks: list[Network]) -> list[StorageArray]:
    """Return the iSCSI arrays that may be on these networks.

    An array's type, its ports or a port's network may not be set yet, which counts as a match.
    """
    arrays = []
    for array in plan.storage.arrays:
        if plan.type_of(array) not in ("iscsi", None):
            continue
        port_networks = (network_of(plan, port) for port in array.ports)
        if not array.ports or any(network in (None, *networks) for network in port_networks):
            arrays.append(array)
    return arrays


def has_cluster_addresses(plan: Plan) -> bool:
    """Return whether the cluster has static IP addresses or is set to use static addressing."""
    return plan.cluster.addressing == "static" or bool(plan.cluster.addresses)


@rule(
    Level.BLOCKER,
    title="Cluster IP address outside its subnet",
    why="A cluster IP address can come online only in a subnet that the nodes are connected to.",
    remedy="Assign the cluster an unused IP address from the network's subnet.",
    source=source("DERIVED"),
    facts=("NAME-06",),
    applies=has_cluster_addresses,
)
def cluster_address_outside(plan: Plan) -> Iterator[Problem | Unknown]:
    if not plan.cluster.addresses:
        yield Unknown("cluster", "addresses")
    for cluster_ip in plan.cluster.addresses:
        network = plan.network_by_name[cluster_ip.network.casefold()]
        subnet = subnet_of(network)
        if cluster_ip.address is None:
            yield Unknown("cluster", path("addresses", network.name, "address"))
        elif subnet is None:
            yield Unknown(path("networks", network.name), "subnet")
        elif parse_address(cluster_ip.address) not in subnet:
            subnet_label = f"the {network.name} subnet ({subnet})"
            yield Problem(
                "cluster", f"Cluster IP address {cluster_ip.address} is outside {subnet_label}."
            )


@rule(
    Level.BLOCKER,
    title="Cluster IP address on a non-client network",
    why=("A cluster IP address cannot come online on a network that does not allow client access."),
    remedy=(
        "Move the cluster IP address to a client network, or allow clients to connect through the "
        "current network."
    ),
    source=source("W-EVENTS"),
    source_note="See event 1223.",
    facts=("NAME-06", "NET-25", "NET-52"),
    applies=lambda plan: bool(plan.cluster.addresses),
)
def cluster_address_without_clients(plan: Plan) -> Iterator[Problem | Unknown]:
    for cluster_ip in plan.cluster.addresses:
        network = plan.network_by_name[cluster_ip.network.casefold()]
        if network.cluster_use is None:
            yield Unknown(path("networks", network.name), "cluster_use")
        elif network.cluster_use != "cluster_and_client":
            message = (
                f"The cluster has an IP address on the {network.name} network, which does not "
                "allow client access."
            )
            yield Problem("cluster", message)


@rule(
    Level.RISK,
    title="Static cluster IP address on a DHCP network",
    why=(
        "New-Cluster always includes networks that use DHCP and expects static addresses only for "
        "the other networks, so the cluster might not get the planned address."
    ),
    remedy=(
        "Assign static IP addresses to the nodes on the network, or set “Cluster IP assignment” to "
        "“DHCP”."
    ),
    source=source("PRACTICE"),
    more_sources=(source("P-NEWCLUSTER"),),
    source_note=(
        "The cmdlet reference does not say what happens to a static address on a DHCP network."
    ),
    facts=("NAME-04",),
    applies=lambda plan: (
        plan.cluster.addressing in (None, "static") and bool(plan.cluster.addresses)
    ),
)
def fixed_cluster_address_beside_dhcp(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report static cluster IP addresses on networks where the nodes use DHCP."""
    static_addresses = []
    for cluster_ip in plan.cluster.addresses:
        network = plan.network_by_name[cluster_ip.network.casefold()]
        if network.dhcp is None:
            yield Unknown(path("networks", network.name), "dhcp")
        elif network.dhcp and cluster_ip.address is None:
            yield Unknown("cluster", path("addresses", network.name, "address"))
        elif network.dhcp:
            static_addresses.append((network.name, cluster_ip.address))
    if static_addresses:
        names = join_names(name for name, _ in static_addresses)
        addresses = join_names(address for _, address in static_addresses if address)
        networks = "network" if len(static_addresses) == 1 else "networks"
        message = (
            f"The nodes use DHCP on the {names} {networks}, but the cluster uses static IP "
            f"addressing ({addresses})."
        )
        yield Problem("cluster", message)


@rule(
    Level.BLOCKER,
    title="Subnet too small",
    why=(
        "The subnet must provide a separate IP address for each node, array port and gateway, and "
        "for the cluster itself."
    ),
    remedy="Use a larger subnet.",
    source=source("DERIVED"),
    applies=lambda plan: bool(plan.connections),
)
def too_few_addresses(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each network that needs more IP addresses than its subnet provides.

    The IP address rules report an open question if the subnet is not set.
    """
    address_counts = _count_addresses(plan)
    for network in plan.networks:
        subnet = subnet_of(network)
        if subnet is None or not plan.connections_by_network[network.name.casefold()]:
            continue
        needed = address_counts[network.name.casefold()]
        if network.gateway and parse_address(network.gateway) in subnet:
            needed += 1
        usable = usable_addresses(subnet)
        if needed > usable:
            message = (
                f"The {network.name} network needs {needed:,} IP addresses, but subnet {subnet} "
                f"provides only {usable:,}."
            )
            yield Problem(path("networks", network.name), message)


def _count_addresses(plan: Plan) -> Counter[str]:
    """Count the addresses that nodes, the cluster and arrays need, by case-folded network name."""
    networks = [connection.network.name for connection in plan.connections]
    networks += [cluster_ip.network for cluster_ip in plan.cluster.addresses]
    # Storage software on a node listens on that node's address, which is already counted.
    node_addresses = {connection.interface.address for connection in plan.connections} - {None}
    for array in plan.storage.arrays:
        dormant = dormant_ports(array)
        for port in array.ports:
            if port.network and port not in dormant and port.address not in node_addresses:
                networks.append(port.network)
    return Counter(map(str.casefold, networks))


def usable_addresses(subnet: Subnet) -> int:
    """Return the number of host addresses in the subnet.

    The network and broadcast addresses do not count in an IPv4 subnet of four or more addresses.
    """
    reserved = 2 if subnet.version == 4 and subnet.num_addresses > 2 else 0
    return subnet.num_addresses - reserved


@rule(
    Level.RISK,
    title="DHCP on a private network",
    why=(
        "A node without a valid lease cannot use the private network until the DHCP server is "
        "running. That server is often a VM on the same cluster."
    ),
    remedy="Assign static IP addresses to the nodes on this network.",
    source=source("PRACTICE"),
    applies=lambda plan: any(map(is_private_network, plan.networks)),
)
def dhcp_on_private_network(plan: Plan) -> Iterator[Problem | Unknown]:
    for network in filter(is_private_network, plan.networks):
        subject = path("networks", network.name)
        if network.dhcp is None:
            yield Unknown(subject, "dhcp")
        elif network.dhcp:
            yield Problem(subject, f"The private {network.name} network uses DHCP.")
