"""Allocates free VLANs and subnets without changing those in use."""

from collections.abc import Iterable, Iterator
from ipaddress import IPv4Network, ip_network

from planner.engine.analysis.connections.subnets import Subnet, addresses_in_use
from planner.engine.core.plan import Plan

USUAL_PREFIX = 24
SUBNETS_IN_A_RANGE = 256  # of the usual prefix, in a /16
FIRST_VLAN = 10
LAST_VLAN = 4094
# Cisco switches reserve these VLAN IDs for Token Ring and FDDI, and for internal use.
RESERVED_VLANS = (range(1002, 1006), range(3968, LAST_VLAN + 1))
ROOM_FOR_VLANS = 16  # more than any layout adds
PRIVATE = ("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16")
DEFAULT_SUPERNETS = ("10.20.0.0/16", "172.20.0.0/16", "10.120.0.0/16", "192.168.0.0/16")
# Address offsets in a large subnet for the cluster, its nodes and the storage.
CLUSTER_AT = 10
NODES_AT = 11
STORAGE_AT = 101
SMALL_SUBNET = 64  # smaller subnets are assigned from the start, without gaps
RESERVED_ADDRESSES = 12  # for the router, the cluster and devices outside the plan


class RangeTooSmallError(ValueError):
    """Raised when the address range cannot hold the subnets that the layout needs."""


def default_supernet(plan: Plan) -> str:
    """Return the /16 for new subnets: the one around the plan's networks, or a free default."""
    used_subnets = [ip_network(network.subnet) for network in plan.networks if network.subnet]
    ipv4_subnets = [subnet for subnet in used_subnets if isinstance(subnet, IPv4Network)]
    for network in plan.networks_for("management", "vm", "cluster"):
        subnet = ip_network(network.subnet) if network.subnet else None
        if isinstance(subnet, IPv4Network) and subnet.prefixlen >= 16 and _is_private(subnet):
            supernet = subnet.supernet(new_prefix=16)
            is_fully_used = any(supernet.subnet_of(other) for other in ipv4_subnets)
            if not is_fully_used:
                return str(supernet)
    for default in DEFAULT_SUPERNETS:
        if not overlaps(IPv4Network(default), used_subnets):
            return default
    return DEFAULT_SUPERNETS[0]


def default_first_vlan(plan: Plan) -> int:
    """Return the VLAN ID at which the search for free ones starts.

    New networks follow the cluster's private networks, or else the LAN. If the LAN has no VLAN ID
    of its own, the third octet of its subnet takes its place.
    """
    private_vlans = []
    for network in plan.networks:
        is_private = network.purposes and {"management", "vm"}.isdisjoint(network.purposes)
        if is_private and network.vlan:
            private_vlans.append(network.vlan)
    lan = next(iter(plan.networks_for("management")), None)
    vlan = min(private_vlans, default=lan.vlan if lan else None)
    if vlan is None or vlan <= 1:  # 1 is the default VLAN of a switch
        subnet = ip_network(lan.subnet) if lan and lan.subnet else None
        third_octet = subnet.network_address.packed[2] if isinstance(subnet, IPv4Network) else 0
        return max(FIRST_VLAN, third_octet)
    for reserved in RESERVED_VLANS:
        may_run_into_reserved = reserved.start - ROOM_FOR_VLANS < vlan < reserved.stop
        if may_run_into_reserved:
            return FIRST_VLAN
    return vlan + 1


def overlaps(subnet: Subnet, others: Iterable[Subnet]) -> bool:
    return any(subnet.version == other.version and subnet.overlaps(other) for other in others)


def _is_private(subnet: IPv4Network) -> bool:
    return any(subnet.subnet_of(IPv4Network(private_range)) for private_range in PRIVATE)


class FreeRanges:
    """An allocator of VLANs and subnets that marks each one it returns as used.

    ``others`` are the plans of neighboring clusters, whose values also count as used.
    """

    def __init__(
        self,
        plan: Plan,
        supernet: str,
        first_vlan: int,
        subnet_count: int,
        others: Iterable[Plan] = (),
    ) -> None:
        self.supernet = IPv4Network(supernet)
        self.next_vlan = first_vlan

        plans = (plan, *others)
        networks = [network for cluster in plans for network in cluster.networks]
        self.used_vlans = {network.vlan for network in networks if network.vlan}
        self.used_subnets = [ip_network(network.subnet) for network in networks if network.subnet]
        self.used_addresses = {
            address for cluster in plans for address in addresses_in_use(cluster)
        }
        self.addresses_without_subnet = []
        for address in self.used_addresses:
            if not any(address in subnet for subnet in self.used_subnets):
                self.addresses_without_subnet.append(address)

        array_ports = sum(len(array.ports) for array in plan.storage.arrays)
        self.hosts_per_subnet = len(plan.nodes) + array_ports + RESERVED_ADDRESSES
        self.prefix = self._prefix_for(subnet_count)

    def _prefix_for(self, subnet_count: int) -> int:
        """Return a prefix length that splits the address range into ``subnet_count`` free subnets.

        Each subnet must be large enough for all hosts. Raise ``RangeTooSmallError`` if no length
        works.
        """
        highest_host_number = self.hosts_per_subnet + 1  # the broadcast address follows the hosts
        longest = 32 - highest_host_number.bit_length()
        shortest = min(USUAL_PREFIX, longest)
        for prefix in range(max(shortest, self.supernet.prefixlen), longest + 1):
            if self._count_free(prefix, subnet_count) >= subnet_count:
                return prefix
        raise RangeTooSmallError(str(self.supernet))

    def _count_free(self, prefix: int, enough: int) -> int:
        count = 0
        for subnet in self._subnets_in_range(prefix):
            count += self._is_free(subnet)
            if count >= enough:
                break
        return count

    def _subnets_in_range(self, prefix: int) -> Iterator[IPv4Network]:
        return self.supernet.subnets(new_prefix=prefix)

    def _is_free(self, subnet: Subnet) -> bool:
        if overlaps(subnet, self.used_subnets):
            return False
        return not any(address in subnet for address in self.addresses_without_subnet)

    def take_vlan(self, *, with_subnet: bool = False) -> int | None:
        """Allocate the next free VLAN ID, or return None if none is left.

        With ``with_subnet``, prefer a nearby VLAN ID whose matching subnet is free too.
        """
        while self.next_vlan in self.used_vlans:
            self.next_vlan += 1
        if self.next_vlan > LAST_VLAN:
            return None
        if with_subnet:
            nearby = range(self.next_vlan, min(self.next_vlan + SUBNETS_IN_A_RANGE, LAST_VLAN + 1))
            matching = (
                vlan
                for vlan in nearby
                if vlan not in self.used_vlans and self._matching_subnet(vlan)
            )
            self.next_vlan = next(matching, self.next_vlan)
        self.used_vlans.add(self.next_vlan)
        return self.next_vlan

    def take_subnet(self, vlan: int | None) -> str:
        """Allocate the subnet that matches the VLAN ID, or else the first free one."""
        subnet = self._matching_subnet(vlan) if vlan else None
        if subnet is None:
            subnet = next(filter(self._is_free, self._subnets_in_range(self.prefix)), None)
        if subnet is None:
            raise RangeTooSmallError(str(self.supernet))
        self.used_subnets.append(subnet)
        return str(subnet)

    def _matching_subnet(self, vlan: int) -> IPv4Network | None:
        """Return the /24 whose third octet is the VLAN ID, if it is in the range and free.

        A VLAN ID that is too large for an octet gives its last two digits.
        """
        octet = vlan if vlan < SUBNETS_IN_A_RANGE else vlan % 100
        first, second, _, _ = self.supernet.network_address.packed
        subnet = IPv4Network((bytes([first, second, octet, 0]), USUAL_PREFIX))
        is_inside = self.prefix == USUAL_PREFIX and subnet.subnet_of(self.supernet)
        return subnet if is_inside and self._is_free(subnet) else None

    def use_subnet(self, subnet: str) -> None:
        """Mark a subnet that was chosen elsewhere as used."""
        self.used_subnets.append(ip_network(subnet))

    def take_gateway(self, subnet: str) -> str | None:
        """Allocate a subnet's first address for its gateway, or return None if it is in use."""
        address = ip_network(subnet).network_address + 1
        if address in self.used_addresses:
            return None
        self.used_addresses.add(address)
        return str(address)
