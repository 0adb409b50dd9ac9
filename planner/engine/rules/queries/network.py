"""Network helpers for rules: subnets, heartbeats, bandwidth weights, storage NICs and RDMA."""

from collections.abc import Callable, Iterable, Iterator
from functools import lru_cache
from ipaddress import (
    IPv4Address,
    IPv4Network,
    IPv6Address,
    IPv6Network,
    ip_address,
    ip_network,
)
from typing import Literal, NamedTuple

from planner.engine.core.caching import once_per_plan
from planner.engine.core.hardware.host_ports import guest_networks, is_direct
from planner.engine.core.plan import Connection, Plan, at_least
from planner.engine.schema import ArrayPort, Network, Nic, Node, StorageArray, Switch, VirtualSwitch
from planner.engine.schema.fields import same_name

Address = IPv4Address | IPv6Address
Subnet = IPv4Network | IPv6Network
DEFAULT_DELAY_MS = 1000  # HB-01, HB-03
OLD_THRESHOLDS = {"same": 5, "cross": 5}  # HB-02, HB-04
NEW_THRESHOLDS = {"same": 10, "cross": 20}  # HB-05 with VMs in 2012 R2, HB-06 in 2016
THRESHOLDS_FROM_2019 = {"same": 20, "cross": 20}  # HB-14
ALL_WEIGHTS = 100  # RDMA-09
MIN_NIC_GBPS = 10  # S2D-04
PRIVATE_PURPOSES = {"cluster", "live_migration", "iscsi", "smb"}
RDMA_TYPES = {
    "roce": "RoCE",
    "roce_v2": "RoCE",
    "iwarp": "iWARP",
    "infiniband": "InfiniBand",
}
RDMA_PURPOSES = {"smb", "cluster", "live_migration"}


@lru_cache(maxsize=16384)
def parse_address(address: str) -> Address:
    """Parse an IP address string into an object that can be compared, caching the result."""
    return ip_address(address)


def subnet_of(network: Network) -> Subnet | None:
    return None if network.subnet is None else _parse_subnet(network.subnet)


@lru_cache(maxsize=1024)
def _parse_subnet(subnet: str) -> Subnet:
    return ip_network(subnet)


def subnet_test(subnets: Iterable[Subnet]) -> Callable[[str], bool | None]:
    """Return a function that tests whether an IP address is in one of the subnets.

    The function returns ``None`` if no subnet has the address's IP version. Unless a subnet is
    smaller than /24, IPv4 addresses that differ only in the last octet share one cached result, so
    a few checks cover thousands of addresses.
    """
    known_subnets = list(subnets)
    has_small_subnet = any(
        subnet.version == 4 and subnet.prefixlen > 24 for subnet in known_subnets
    )
    answers: dict[str, bool | None] = {}

    def check_address(address: str) -> bool | None:
        parsed = parse_address(address)
        same_version = [subnet for subnet in known_subnets if subnet.version == parsed.version]
        return any(parsed in subnet for subnet in same_version) if same_version else None

    def inside(address: str) -> bool | None:
        is_ipv6 = ":" in address
        if has_small_subnet or is_ipv6:
            key = address
        else:
            key, _, _last_octet = address.rpartition(".")
        if key not in answers:
            answers[key] = check_address(address)
        return answers[key]

    return inside


def heartbeat_timeout_ms(plan: Plan, scope: Literal["same", "cross"] = "same") -> int:
    """Return the heartbeat timeout in milliseconds, which is delay times threshold (HB-09).

    After this time, the cluster removes a node that does not respond. ``scope`` selects the
    settings for nodes in the ``same`` subnet or in different (``cross``) subnets.
    """
    properties = plan.cluster.properties
    delay: int | None = getattr(properties, f"{scope}_subnet_delay_ms")
    if delay is None:
        delay = DEFAULT_DELAY_MS
    threshold: int | None = getattr(properties, f"{scope}_subnet_threshold")
    if threshold is None:
        threshold = default_thresholds(plan)[scope]
    return delay * threshold


def default_thresholds(plan: Plan) -> dict[str, int]:
    """Return how many heartbeats a node may miss by default, within and across subnets.

    The defaults are those of the plan's oldest Windows Server version.
    """
    if at_least(plan.oldest_version, "2019"):
        return THRESHOLDS_FROM_2019
    return NEW_THRESHOLDS if at_least(plan.oldest_version, "2012r2") else OLD_THRESHOLDS


def highest_weights(plan: Plan, switch: VirtualSwitch) -> tuple[int, list[str]]:
    """Return the virtual switch's highest total bandwidth weight on any one node.

    The result is a pair of the total and the names of the networks that add up to it. For each
    node, only the networks in that node's site count, because only they share its links.
    """
    vm_networks = guest_networks(plan, switch)
    highest_total = 0
    names: list[str] = []
    for node in plan.nodes:
        networks = [
            connection.network
            for connection in plan.connections_by_node[node.name.casefold()]
            if connection.virtual_switch is switch
        ]
        networks += [network for network in vm_networks if _is_available_to(network, node)]
        total = sum(network.bandwidth_weight or 0 for network in networks)
        if total > highest_total:
            highest_total = total
            names = [network.name for network in networks if network.bandwidth_weight]
    return highest_total, names


def _is_available_to(network: Network, node: Node) -> bool:
    return network.site is None or node.site is None or same_name(network.site, node.site)


def has_iscsi_network(plan: Plan) -> bool:
    return bool(plan.networks_for("iscsi"))


class SharedHeartbeat(NamedTuple):
    """The heartbeat network that competes with an iSCSI network, which may be that network."""

    network: Network
    nodes: list[str]  # where the two share a NIC


@once_per_plan
def heartbeat_beside_iscsi(plan: Plan) -> dict[str, SharedHeartbeat]:
    """Find the iSCSI networks that carry heartbeats or share a NIC with a heartbeat network.

    The keys are the case-folded names of the iSCSI networks.
    """
    shared = {
        network.name.casefold(): SharedHeartbeat(network, [])
        for network in plan.networks_for("iscsi")
        if "cluster" in network.purposes
    }
    for connections in plan.connections_by_node.values():
        heartbeat_by_nic = {
            nic.name: connection.network
            for connection in carrying("cluster", connections)
            for nic in connection.nics
        }
        for connection in carrying("iscsi", connections):
            key = connection.network.name.casefold()
            for nic in connection.nics:
                if nic.name in heartbeat_by_nic:
                    shared.setdefault(key, SharedHeartbeat(heartbeat_by_nic[nic.name], []))
                    shared[key].nodes.append(connection.node.name)
                    break
    return shared


def carrying(purpose: str, connections: Iterable[Connection]) -> list[Connection]:
    """Return the connections whose network carries a type of traffic, such as ``iscsi``."""
    return [connection for connection in connections if purpose in connection.network.purposes]


def switch_names_by_uplink(plan: Plan) -> dict[str, str]:
    """Return the virtual switch names, keyed by the case-folded name of each switch's uplink."""
    return {switch.via.casefold(): switch.name for switch in plan.virtual_switches if switch.via}


def storage_purpose(plan: Plan) -> str:
    """Return the traffic type that identifies the plan's storage networks.

    This is ``smb`` if any network carries SMB traffic, otherwise ``cluster``.
    """
    return "smb" if plan.networks_for("smb") else "cluster"


@once_per_plan
def storage_network_nics(plan: Plan) -> dict[tuple[str, str], Nic]:
    """Return the NICs that carry storage traffic, keyed by (node name, NIC name).

    These are the NICs on SMB networks, or on cluster networks if there is no SMB network.
    """
    purpose = storage_purpose(plan)
    return {
        (connection.node.name, nic.name): nic
        for connection in plan.connections
        if purpose in connection.network.purposes
        for nic in connection.nics
    }


def is_private_network(network: Network) -> bool:
    """Return whether the network carries only heartbeat, live migration or storage traffic.

    A network that carries only SMB traffic does not count as private.
    """
    purposes = set(network.purposes)
    if not purposes or purposes == {"smb"}:
        return False
    return purposes <= PRIVATE_PURPOSES


def switch_not_set(nic: Nic) -> bool:
    return nic.switch is None and not is_direct(nic)


def switches_of(plan: Plan, network: Network) -> list[Switch]:
    """Return the physical switches known to connect nodes and array ports to the network."""
    switch_names = [
        nic.switch
        for connection in plan.connections_by_network[network.name.casefold()]
        for nic in connection.nics
    ]
    switch_names += [
        port.switch
        for array in plan.storage.arrays
        for port in array.ports
        if port.network and port.network.casefold() == network.name.casefold()
    ]
    names = dict.fromkeys(name.casefold() for name in switch_names if name)
    return [plan.switch_by_name[key] for key in names if key in plan.switch_by_name]


@once_per_plan
def rdma_traffic_nics(plan: Plan) -> list[tuple[Node, Nic]]:
    """Return (node, NIC) for each NIC with SMB, cluster or live migration traffic.

    These are the traffic types that can use RDMA.
    """
    nics = {
        (connection.node.name, nic.name): (connection.node, nic)
        for connection in plan.connections
        if not RDMA_PURPOSES.isdisjoint(connection.network.purposes)
        for nic in connection.nics
    }
    return list(nics.values())


@once_per_plan
def uses_rdma(plan: Plan) -> bool:
    """Return whether any NIC for SMB, cluster or live migration traffic is known to use RDMA."""
    return any(nic.rdma in RDMA_TYPES for _, nic in rdma_traffic_nics(plan))


@once_per_plan
def uses_roce(plan: Plan) -> bool:
    """Return whether any NIC for SMB, cluster or live migration traffic is known to use RoCE."""
    return any(RDMA_TYPES.get(nic.rdma or "") == "RoCE" for _, nic in rdma_traffic_nics(plan))


def roce_file_server_ports(plan: Plan) -> Iterator[tuple[StorageArray, ArrayPort]]:
    """Yield (file server, port) for each port on an SMB network that nodes reach over RoCE."""
    networks = {
        connection.network.name.casefold()
        for connection in plan.connections
        if "smb" in connection.network.purposes
        and any(RDMA_TYPES.get(nic.rdma or "") == "RoCE" for nic in connection.nics)
    }
    for array in plan.storage.arrays:
        for port in array.ports:
            if port.network and port.network.casefold() in networks:
                yield array, port
