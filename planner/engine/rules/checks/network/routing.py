"""Rules about default gateways, DNS and interface metrics."""

from collections.abc import Iterator

from planner.engine.core.paths import path
from planner.engine.core.plan import Connection, Plan
from planner.engine.core.text.formatting import join_names
from planner.engine.rules.base import Level, Problem, Unknown, rule, since
from planner.engine.rules.checks.network.traffic import PURPOSES_IN_WORDS
from planner.engine.rules.facts import source
from planner.engine.rules.queries.network import is_private_network, parse_address, subnet_of
from planner.engine.schema import Network


@rule(
    Level.RISK,
    title="More than one default gateway",
    why="With more than one default gateway, Windows may send traffic through the wrong network.",
    remedy="Remove the default gateway from all networks except the management network.",
    source=source("PRACTICE"),
    facts=("NET-23", "NET-24"),
    applies=lambda plan: bool(plan.connections),
)
def two_default_gateways(plan: Plan) -> Iterator[Problem | Unknown]:
    nodes_by_networks: dict[tuple[str, ...], list[str]] = {}
    for connections in plan.connections_by_node.values():
        networks = _networks_with_gateway(connections)
        if len(networks) > 1:
            nodes_by_networks.setdefault(networks, []).append(connections[0].node.name)
    for networks, nodes in nodes_by_networks.items():
        message = (
            f"Multiple networks ({join_names(networks)}) have a default gateway on "
            f"{join_names(nodes)}."
        )
        yield Problem("networks", message)


def _networks_with_gateway(connections: tuple[Connection, ...]) -> tuple[str, ...]:
    names = {connection.network.name for connection in connections if connection.network.gateway}
    return tuple(sorted(names))


@rule(
    Level.RISK,
    title="Default gateway on a private network",
    why=(
        "Unless it carries iSCSI traffic, a network that has a default gateway is opened to "
        "clients when the cluster is created. Windows can also route other traffic over it."
    ),
    remedy="Remove the default gateway from the heartbeat, live migration and storage networks.",
    source=source("PRACTICE"),
    facts=("NET-23", "NET-24", "STO-ISCSI-16"),
    applies=lambda plan: any(map(is_private_network, plan.networks)),
)
def gateway_on_private_network(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each private (heartbeat, live migration or storage) network with a default gateway.

    Networks on nodes with more than one gateway are skipped because ``two_default_gateways``
    reports those nodes.
    """
    already_reported: set[str] = set()
    for connections in plan.connections_by_node.values():
        networks = _networks_with_gateway(connections)
        if len(networks) > 1:
            already_reported.update(networks)
    for network in plan.networks:
        if is_private_network(network) and network.gateway and network.name not in already_reported:
            traffic_types = join_names(PURPOSES_IN_WORDS[purpose] for purpose in network.purposes)
            message = (
                f"The {network.name} network has a default gateway ({network.gateway}), even "
                f"though it is a private network for {traffic_types} traffic."
            )
            yield Problem(path("networks", network.name), message)


@rule(
    Level.RISK,
    title="Private network registered in DNS",
    why=(
        "If private addresses are registered in DNS, a node's name may resolve to an address that "
        "clients cannot reach."
    ),
    remedy="Disable DNS registration on the heartbeat, live migration and storage adapters.",
    source=source("PRACTICE"),
    facts=("NET-29", "STO-ISCSI-16"),
    applies=lambda plan: any(map(is_private_network, plan.networks)),
)
def private_network_in_dns(plan: Plan) -> Iterator[Problem | Unknown]:
    for network in filter(is_private_network, plan.networks):
        subject = path("networks", network.name)
        if network.dns_registration is None:
            yield Unknown(subject, "dns_registration")
        elif network.dns_registration:
            message = f"DNS registration is enabled for the private {network.name} network."
            yield Problem(subject, message)


@rule(
    Level.ADVICE,
    title="Node without a default gateway",
    why="Without a default gateway or static routes, a node can reach only its local subnets.",
    remedy=(
        "Configure a default gateway on the management network, unless all the services that the "
        "nodes need are on that network."
    ),
    source=source("DERIVED"),
    facts=("NET-23",),
    tests=("NET-03",),
    applies=lambda plan: any(
        "management" in connection.network.purposes for connection in plan.connections
    ),
)
def no_default_gateway(plan: Plan) -> Iterator[Problem | Unknown]:
    nodes = []
    for connections in plan.connections_by_node.values():
        has_management = any(
            "management" in connection.network.purposes for connection in connections
        )
        if has_management and not any(
            connection.network.gateway or connection.network.dhcp for connection in connections
        ):
            nodes.append(connections[0].node.name)
    if nodes:
        yield Problem("networks", f"No default gateway is configured for {join_names(nodes)}.")


@rule(
    Level.ADVICE,
    title="Public DNS server on a host network",
    why=(
        "A public DNS server cannot resolve internal names, so a node that uses one can fail to "
        "find the other nodes or a domain controller."
    ),
    remedy="Configure the nodes to use only internal DNS servers.",
    source=source("PRACTICE"),
    more_sources=(source("S-DNSCLIENT"),),
    source_note=(
        "The page advises domain members against using an internet provider's DNS servers. The "
        "rule reports any public DNS server, including in a workgroup cluster."
    ),
    facts=("AD-21", "NET-53"),
    applies=lambda plan: any(network.dns_servers for network in plan.networks),
)
def public_dns_server(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each network with private IP addresses that uses a public DNS server."""
    subnets = [subnet for subnet in map(subnet_of, plan.networks) if subnet is not None]

    def is_public(server: str) -> bool:
        address = parse_address(server)
        return address.is_global and not any(address in subnet for subnet in subnets)

    for network in plan.networks:
        network_subnet = subnet_of(network)
        if network_subnet is not None and not network_subnet.is_private:
            continue
        public_servers = [server for server in network.dns_servers if is_public(server)]
        if public_servers:
            noun = "a public DNS server" if len(public_servers) == 1 else "public DNS servers"
            message = f"The {network.name} network uses {noun} ({join_names(public_servers)})."
            yield Problem(path("networks", network.name), message)


@rule(
    Level.RISK,
    title="Management address not registered in DNS",
    why=(
        "Each node's name must resolve to its management IP address, so without DNS registration "
        "you have to create and maintain the records manually."
    ),
    remedy="Enable DNS registration on the management adapters.",
    source=source("PRACTICE"),
    facts=("AD-21",),
    applies=lambda plan: (
        plan.directory.mode != "workgroup" and bool(plan.networks_for("management"))
    ),
)
def management_not_in_dns(plan: Plan) -> Iterator[Problem | Unknown]:
    for network in plan.networks_for("management"):
        subject = path("networks", network.name)
        if network.dns_registration is None:
            yield Unknown(subject, "dns_registration")
        elif not network.dns_registration:
            message = (
                f"DNS registration is disabled for the {network.name} network, which carries "
                "management traffic."
            )
            yield Problem(subject, message)


@rule(
    Level.ADVICE,
    title="DNS servers on a private network",
    why=(
        "DNS servers are usually not reachable from a private network, so queries sent over that "
        "network can go unanswered and delay name resolution."
    ),
    remedy="Remove the DNS servers from all adapters except the management adapters.",
    source=source("PRACTICE"),
    facts=("NET-29",),
    applies=lambda plan: any(map(is_private_network, plan.networks)),
)
def dns_servers_on_private_network(plan: Plan) -> Iterator[Problem | Unknown]:
    for network in filter(is_private_network, plan.networks):
        if network.dns_servers:
            servers = join_names(network.dns_servers)
            message = f"The private {network.name} network is configured to use {servers} for DNS."
            yield Problem(path("networks", network.name), message)


@rule(
    since("2016", Level.ADVICE),
    title="Management interface metric is not the lowest",
    why=(
        "If another network's interface metric is equal to or lower than the management network's, "
        "Windows may try to reach DNS servers and domain controllers over that network first."
    ),
    remedy=(
        "Give the management adapters the lowest interface metric, or use automatic metrics on all "
        "adapters."
    ),
    source=source("PRACTICE"),
    facts=("NET-39",),
    applies=lambda plan: any(
        network.metric is not None for network in plan.networks_for("management")
    ),
)
def metric_below_management(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each management network whose interface metric is not the lowest on a node.

    Automatic metrics are ignored because they are known only once the node is running.
    """
    for management in plan.networks_for("management"):
        if management.metric is None:
            continue
        preferred = []
        for network in _networks_on_same_nodes(plan, management):
            if network.metric is None or "management" in network.purposes:
                continue
            if network.metric <= management.metric:
                preferred.append(network.name)
        if preferred:
            message = (
                f"The interface metric for the {management.name} network ({management.metric}) is "
                f"equal to or higher than the metric for {join_names(preferred)}."
            )
            yield Problem(path("networks", management.name), message)


def _networks_on_same_nodes(plan: Plan, network: Network) -> Iterator[Network]:
    """Yield all networks of each node that is connected to ``network``."""
    for connection in plan.connections_by_network[network.name.casefold()]:
        for other in plan.connections_by_node[connection.node.name.casefold()]:
            yield other.network
