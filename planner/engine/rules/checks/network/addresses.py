"""Rules that check IP addresses for duplicates, subnet fit, and mixed static and DHCP use.

A ``PlacedAddress`` is an IP address with the path of the object that holds it. Its ``names`` are
the steps of that path, such as ``("nodes", "HV01", "interfaces", "Management")``.
"""

import re
from collections.abc import Iterator
from ipaddress import IPv4Network

from planner.engine.core.caching import once_per_plan
from planner.engine.core.hardware.hosted_arrays import shared_address_ports
from planner.engine.core.paths import path
from planner.engine.core.plan import PlacedAddress, Plan
from planner.engine.core.text.formatting import join_names
from planner.engine.core.workload.vms import virtual_nics_with_address
from planner.engine.rules.base import Level, Problem, Unknown, rule
from planner.engine.rules.facts import source
from planner.engine.rules.queries.network import Address, Subnet, parse_address, subnet_of
from planner.engine.rules.queries.storage import SHARE

# IPv4 addresses that a host cannot use, by first octet.
UNUSABLE_OCTETS = {
    "0": "a reserved address",
    "127": "a loopback address",
    **{str(number): "a multicast address" for number in range(224, 240)},
    **{str(number): "a reserved address" for number in range(240, 256)},
}
LINK_LOCAL = "169"
ORDINARY_OCTETS = {str(number) for number in range(256)} - {*UNUSABLE_OCTETS, LINK_LOCAL}
DNS_SERVER = "a DNS server"
DNS_ROLE = re.compile(r"(?<!RSAT-)\bDNS\b", re.IGNORECASE)  # RSAT has only the management tools.


def has_addresses(plan: Plan) -> bool:
    return bool(plan.host_addresses or virtual_nics_with_address(plan))


@once_per_plan
def _addresses_to_check(plan: Plan) -> tuple[PlacedAddress, ...]:
    """Return the IP addresses that the address rules have to check one by one.

    Host addresses are always included. VM addresses are skipped if they cannot cause a finding: all
    are unique IPv4 addresses whose first octet is in ``ORDINARY_OCTETS``.
    """
    guests = [nic.address or "" for _, nic in virtual_nics_with_address(plan)]
    hosts = {placed.address for placed in plan.host_addresses}
    are_ordinary = {address.partition(".")[0] for address in guests} <= ORDINARY_OCTETS
    are_unique = len(set(guests)) == len(guests) and hosts.isdisjoint(guests)
    if are_ordinary and are_unique:
        return plan.host_addresses
    return plan.addresses


def _node_network(placed: PlacedAddress) -> str | None:
    """Return the network of a node's interface, or None for any other address."""
    match placed.names:
        case ("nodes", _, "interfaces", network):
            return network
    return None


def _describe_holder(placed: PlacedAddress) -> str:
    """Describe the owner of an IP address for a message, such as "the BMC on HV01"."""
    match placed.names:
        case ("networks", network, *_):
            return f"the {network} network's gateway"
        case ("cluster", *_):
            return "the cluster"
        case ("storage", "arrays", array, "ports", port):
            return f"port {port} on {array}"
        case ("nodes", node):
            return f"the BMC on {node}"
        case ("nodes", node, "hbas", hba):
            return f"{hba} on {node}"
        case ("nodes", node, "interfaces", network):
            return f"{node} on the {network} network"
    _, vm, _, nic = placed.names
    return f"{vm} ({nic})"


@rule(
    Level.BLOCKER,
    title="Duplicate IP address",
    why=(
        "Unless the two devices are isolated from each other, traffic for their IP address reaches "
        "only one of them."
    ),
    remedy=(
        "Assign a unique IP address to each device. If an entry represents several VMs, leave its "
        "IP address empty. If a node is a DNS server, add DNS to the other roles on the hosts."
    ),
    source=source("DERIVED"),
    facts=("NET-28",),
    tests=("NET-03",),
    applies=has_addresses,
)
def duplicate_address(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each repeated IP address, and each multi-VM entry whose VMs share one address.

    Two networks may have the same gateway, because that is one router, and a VM may have a
    gateway's address, because it can be that router. Storage software may use the address of the
    node or VM that it runs on. The addresses of outside servers, such as DNS servers, count too.
    """
    yield from _conflicts_with_servers(plan)
    yield from _repeated_addresses(plan)
    yield from _addresses_of_vm_groups(plan)


def _repeated_addresses(plan: Plan) -> Iterator[Problem]:
    ports_on_host_address = shared_address_ports(plan)
    first_use: dict[str | Address, PlacedAddress] = {}
    for placed in _addresses_to_check(plan):
        if ports_on_host_address and placed.names in ports_on_host_address:
            continue
        address = placed.address
        # Unlike an IPv4 address, an IPv6 address has many spellings, so it must be parsed.
        key = parse_address(address) if ":" in address else address
        earlier = first_use.setdefault(key, placed)
        if earlier is not placed and not _is_router(earlier, placed):
            holders = _describe_both_holders(earlier, placed)
            yield Problem(placed.subject, f"IP address {address} is assigned to {holders}.")


def _describe_both_holders(earlier: PlacedAddress, later: PlacedAddress) -> str:
    first = _describe_holder(earlier)
    second = _describe_holder(later)
    if first == second:
        return f"{first} twice"
    network = _node_network(later)
    if network and network == _node_network(earlier):  # Name the network only once.
        _, node, *_ = earlier.names
        return f"both {node} and {second}"
    return f"both {first} and {second}"


def _addresses_of_vm_groups(plan: Plan) -> Iterator[Problem]:
    for vm in plan.vms:
        if vm.count <= 1:
            continue
        for nic in vm.nics:
            if nic.address:
                message = (
                    f"All {vm.count} VMs in the {vm.name} entry have the same IP address "
                    f"({nic.address})."
                )
                yield Problem(path("vms", vm.name, "nics", nic.name), message)


def _conflicts_with_servers(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each cluster, node, BMC or HBA address that belongs to an outside server.

    Gateways, arrays and VMs are skipped, because they can provide these services themselves.
    """
    servers = _servers_by_address(plan)
    for placed in plan.host_addresses:
        server = servers.get(placed.address)
        if server is None or placed.names[0] not in ("cluster", "nodes"):
            continue
        is_server = _is_server_itself(plan, placed, server)
        if is_server is None:
            yield Unknown("host", "domain_controller_role")
        elif not is_server:
            holders = f"both {server} and {_describe_holder(placed)}"
            yield Problem(placed.subject, f"IP address {placed.address} is assigned to {holders}.")


def _is_server_itself(plan: Plan, placed: PlacedAddress, server: str) -> bool | None:
    """Return whether the address's holder counts as that server, or None if this is unknown."""
    match placed.names:
        case ("nodes", node, "interfaces", _):
            if server == DNS_SERVER and any(map(DNS_ROLE.search, plan.host.other_roles)):
                return True
            return _may_be_server(plan, node)
    return False  # The address belongs to the cluster, a BMC or an HBA.


def _servers_by_address(plan: Plan) -> dict[str | None, str]:
    """Describe the servers that the nodes use, keyed by the address or name in the plan."""
    servers = {
        plan.operations.update_source: "the update server",
        plan.host.time_source: "the time server",
    }
    witness = plan.quorum.witness
    share = SHARE.match(witness.path or "")
    if share and witness.type == "file_share" and witness.on_cluster is False:
        servers[share[1]] = "the witness file server"
    for addresses in (
        plan.directory.dns_servers,
        *(network.dns_servers for network in plan.networks),
    ):
        servers.update(dict.fromkeys(addresses, DNS_SERVER))
    return servers


def _may_be_server(plan: Plan, node: str) -> bool | None:
    """Return whether a node may itself provide a service such as DNS, or None if that is unknown.

    Domain controllers and workgroup nodes often do. In a cluster that is already running, a shared
    address is evidence that the node does.
    """
    controller_names = {
        controller.name.casefold().partition(".")[0]
        for controller in plan.directory.domain_controllers
    }
    if (
        plan.is_existing
        or plan.directory.mode == "workgroup"
        or node.casefold() in controller_names
    ):
        return True
    return plan.host.domain_controller_role


def _is_router(earlier: PlacedAddress, later: PlacedAddress) -> bool:
    """Return whether a gateway's address is repeated by another gateway or by a router VM."""
    return earlier.names[0] == "networks" and later.names[0] in ("networks", "vms")


@rule(
    Level.BLOCKER,
    title="IP address outside its subnet",
    why=(
        "A device whose IP address is outside the subnet cannot communicate directly with the "
        "devices inside it."
    ),
    remedy="Enter an IP address within the subnet, or correct the network's “Subnet” value.",
    source=source("DERIVED"),
    facts=("NET-20",),
    tests=("NET-02",),
    applies=lambda plan: (
        bool(plan.connections) or any(array.ports for array in plan.storage.arrays)
    ),
)
def outside_subnet(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each node or array port address that is outside its network's subnet.

    Yield open questions for missing addresses on networks without DHCP, and for missing subnets on
    networks with addresses. A separate rule reports mixed IP versions.
    """
    for connection in plan.connections:
        if connection.interface.address is None and not connection.network.dhcp:
            subject = path("nodes", connection.node.name, "interfaces", connection.network.name)
            yield Unknown(subject, "address")
    subnets = {network.name: subnet_of(network) for network in plan.networks}
    unknown: dict[str, None] = {}
    for placed in plan.host_addresses:
        if placed.network is None or placed.names[0] not in ("nodes", "storage"):
            continue
        subnet = subnets[placed.network.name]
        if subnet is None:
            unknown[placed.network.name] = None
            continue
        address = parse_address(placed.address)
        if address.version == subnet.version and address not in subnet:
            subnet_label = f"the {placed.network.name} subnet ({subnet})"
            message = (
                f"The IP address assigned to {_describe_holder(placed)} ({placed.address}) is "
                f"outside {subnet_label}."
            )
            yield Problem(placed.subject, message)
    for name in unknown:
        yield Unknown(path("networks", name), "subnet")


@rule(
    Level.BLOCKER,
    title="Default gateway outside its subnet",
    why="Hosts can reach a default gateway only if it is in their own subnet.",
    remedy="Correct the network's “Default gateway” or “Subnet” value.",
    source=source("DERIVED"),
    applies=lambda plan: any(network.gateway for network in plan.networks),
)
def gateway_outside_subnet(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each gateway outside its subnet, except IPv6 link-local ones, which always work."""
    for network in plan.networks:
        if network.gateway is None:
            continue
        subject = path("networks", network.name)
        subnet = subnet_of(network)
        gateway = parse_address(network.gateway)
        if subnet is None:
            yield Unknown(subject, "subnet")
            continue
        is_ipv6_link_local = subnet.version == gateway.version == 6 and gateway.is_link_local
        if gateway not in subnet and not is_ipv6_link_local:
            yield Problem(
                subject,
                f"The default gateway for the {network.name} network ({gateway}) is outside "
                f"subnet {subnet}.",
            )


@rule(
    Level.BLOCKER,
    title="Unusable IP address",
    why=(
        "Network, broadcast, loopback, multicast and reserved addresses cannot be assigned to a "
        "host."
    ),
    remedy="Enter a different IP address from the subnet.",
    source=source("DERIVED"),
    applies=has_addresses,
)
def unusable_address(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each network, broadcast, loopback, multicast or reserved address that is assigned.

    IPv6 subnets, and IPv4 subnets of one or two addresses, have no network or broadcast address.
    """
    reserved_by_network = {
        network.name: _reserved_addresses(subnet_of(network)) for network in plan.networks
    }
    for placed in _addresses_to_check(plan):
        address = placed.address
        network = placed.network
        if ":" in address:
            kind = _special_ipv6(address)
        else:
            first_octet, _, _ = address.partition(".")
            kind = UNUSABLE_OCTETS.get(first_octet)
        if kind is None and network is not None:
            kind = reserved_by_network[network.name].get(address)
        if kind:
            message = (
                f"{placed.address} is {kind} and cannot be assigned to {_describe_holder(placed)}."
            )
            yield Problem(placed.subject, message)


def _special_ipv6(address: str) -> str | None:
    parsed = parse_address(address)
    if parsed.is_unspecified:
        return "the unspecified address"
    if parsed.is_loopback:
        return "the loopback address"
    return "a multicast address" if parsed.is_multicast else None


def _reserved_addresses(subnet: Subnet | None) -> dict[str, str]:
    """Map an IPv4 subnet's network and broadcast addresses to phrases for use in messages.

    An example is "the broadcast address of 10.0.0.0/24". The result is empty for IPv6 subnets and
    for subnets of one or two addresses.
    """
    if not isinstance(subnet, IPv4Network) or subnet.num_addresses <= 2:
        return {}
    return {
        str(subnet.network_address): f"the network address of {subnet}",
        str(subnet.broadcast_address): f"the broadcast address of {subnet}",
    }


@rule(
    Level.RISK,
    title="Link-local IP address",
    why=(
        "Link-local addresses can cause conflicts because Windows and the failover cluster "
        "virtual adapter assign addresses from this range automatically."
    ),
    remedy="Enter an IP address from one of your own subnets.",
    source=source("PRACTICE"),
    facts=("NET-33",),
    tests=("NET-03",),
    applies=has_addresses,
)
def self_assigned_address(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each link-local address (169.254.0.0/16 or fe80::/10) that is not a gateway."""
    for placed in _addresses_to_check(plan):
        address = placed.address
        if not address.startswith(("169.254.", "fe")):  # This is quicker than parsing the address.
            continue
        is_gateway = placed.names[0] == "networks"
        if not is_gateway and parse_address(address).is_link_local:
            message = (
                f"The IP address assigned to {_describe_holder(placed)} ({address}) is a "
                "link-local address."
            )
            yield Problem(placed.subject, message)


@rule(
    Level.BLOCKER,
    title="IPv4 and IPv6 mixed on one network",
    why=(
        "IPv4 and IPv6 addresses cannot communicate with each other, and neither can belong to a "
        "subnet of the other IP version."
    ),
    remedy="Assign each node an address that matches the subnet's IP version (IPv4 or IPv6).",
    source=source("DERIVED"),
    facts=("NET-27",),
    tests=("NET-02",),
    applies=lambda plan: bool(plan.connections),
)
def mixed_families(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each network that mixes IPv4 and IPv6 among its nodes' addresses and its subnet."""
    for network in plan.networks:
        by_family: dict[int, list[str]] = {}
        for connection in plan.connections_by_network[network.name.casefold()]:
            if connection.interface.address:
                family = parse_address(connection.interface.address).version
                by_family.setdefault(family, []).append(connection.node.name)
        subnet = subnet_of(network)
        families = set(by_family)
        if subnet:
            families.add(subnet.version)
        if len(families) > 1:
            texts = [
                f"IPv{version} on {join_names(by_family[version])}" for version in sorted(by_family)
            ]
            if subnet and subnet.version not in by_family:
                texts.append(f"an IPv{subnet.version} subnet")
            yield Problem(
                path("networks", network.name),
                f"The {network.name} network mixes IP versions: {join_names(texts)}.",
            )


@rule(
    Level.RISK,
    title="Static IP addresses on a DHCP network",
    why=(
        "Static addresses on a DHCP network can conflict with leased ones, and cluster validation "
        "checks that all adapters on a cluster network get their addresses the same way."
    ),
    remedy="Set “Addresses from DHCP” to No, or clear all host IP addresses on the network.",
    source=source("PRACTICE"),
    facts=("NET-27",),
    tests=("NET-02",),
    applies=lambda plan: bool(plan.connections),
)
def fixed_address_beside_dhcp(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each DHCP network on which nodes have static addresses."""
    for network in plan.networks:
        connections = plan.connections_by_network[network.name.casefold()]
        static_nodes = [
            connection.node.name for connection in connections if connection.interface.address
        ]
        if not static_nodes or network.dhcp is False:
            continue
        subject = path("networks", network.name)
        if network.dhcp is None:
            yield Unknown(subject, "dhcp")
        else:
            message = (
                f"The {network.name} network uses DHCP, but static IP addresses are set on "
                f"{join_names(static_nodes)}."
            )
            yield Problem(subject, message)
