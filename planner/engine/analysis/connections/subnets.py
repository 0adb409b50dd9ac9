"""Calculates the used addresses and free address ranges in each subnet of a plan."""

from dataclasses import dataclass
from ipaddress import IPv4Address, IPv4Network, IPv6Address, IPv6Network, ip_address, ip_network

from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan
from planner.engine.schema import Network

Subnet = IPv4Network | IPv6Network
Address = IPv4Address | IPv6Address
MIN_HOST_BITS = 2  # smaller subnets reserve no network or broadcast address


@dataclass(frozen=True, slots=True)
class AddressRange:
    """An inclusive range of free IP addresses."""

    first: Address
    last: Address

    @property
    def count(self) -> int:
        return int(self.last) - int(self.first) + 1

    def __str__(self) -> str:
        return str(self.first) if self.first == self.last else f"{self.first} to {self.last}"


@dataclass(frozen=True, slots=True)
class SubnetUse:
    """The number of used addresses and the sorted free ranges in one network's subnet."""

    network: Network
    used: int
    free: tuple[AddressRange, ...]

    @property
    def free_count(self) -> int:
        return sum(address_range.count for address_range in self.free)


def subnet_uses(plan: Plan) -> tuple[SubnetUse, ...]:
    """Return the used and free addresses of each network that has a subnet."""
    all_addresses = addresses_in_use(plan)
    uses = []
    for network in plan.networks:
        if network.subnet:
            subnet = ip_network(network.subnet)
            addresses = {address for address in all_addresses if address in subnet}
            uses.append(SubnetUse(network, len(addresses), _free_ranges(plan, subnet, addresses)))
    return tuple(uses)


def network_with(plan: Plan, address: str) -> Network | None:
    """Return the network with the smallest subnet that contains ``address``, or None."""
    parsed_address = ip_address(address)
    best_network = None
    longest_prefix = -1
    for network in plan.networks:
        if network.subnet:
            subnet = ip_network(network.subnet)
            if parsed_address in subnet and subnet.prefixlen > longest_prefix:
                best_network = network
                longest_prefix = subnet.prefixlen
    return best_network


def free_ranges(plan: Plan, subnet: Subnet) -> tuple[AddressRange, ...]:
    """Return the free address ranges in a subnet, which need not belong to a planned network."""
    return _free_ranges(
        plan, subnet, {address for address in addresses_in_use(plan) if address in subnet}
    )


def _free_ranges(
    plan: Plan, subnet: Subnet, used_addresses: set[Address]
) -> tuple[AddressRange, ...]:
    """Return the ranges of a subnet that are neither used nor in a smaller subnet inside it."""
    used_ranges = [(int(address), int(address)) for address in used_addresses]
    other_subnets = {ip_network(network.subnet) for network in plan.networks if network.subnet}
    for other in other_subnets - {subnet}:
        if other.network_address in subnet and other.broadcast_address in subnet:
            used_ranges.append((int(other.network_address), int(other.broadcast_address)))
    return _gaps_between(subnet, sorted(used_ranges))


@once_per_plan
def addresses_in_use(plan: Plan) -> frozenset[Address]:
    """Return every IP address that appears in the plan, including DNS servers."""
    servers = {*plan.directory.dns_servers}
    servers |= {server for network in plan.networks for server in network.dns_servers}
    placed = (address.address for address in plan.addresses)
    return frozenset(map(ip_address, {*servers, *placed}))


def _gaps_between(subnet: Subnet, used_ranges: list[tuple[int, int]]) -> tuple[AddressRange, ...]:
    """Return the ranges of host addresses in a subnet that are not already used.

    ``used_ranges`` holds the used ranges as sorted (first, last) pairs of integers. Hosts cannot
    use the network address or, in IPv4, the broadcast address (RFC 950). In IPv6, the first address
    is the subnet-router anycast address (RFC 4291, 2.6.1). Subnets of one or two addresses reserve
    neither (RFC 3021, RFC 6164).
    """
    address_type = IPv4Address if subnet.version == 4 else IPv6Address
    start = int(subnet.network_address)
    end = int(subnet.broadcast_address)
    if subnet.max_prefixlen - subnet.prefixlen >= MIN_HOST_BITS:
        start += 1
        if subnet.version == 4:
            end -= 1
    free = []
    past_the_end = (end + 1, end + 1)  # closes the last free range
    for first, last in [*used_ranges, past_the_end]:
        if start < first:
            free.append(AddressRange(address_type(start), address_type(min(first - 1, end))))
        start = max(start, last + 1)
    return tuple(free)
