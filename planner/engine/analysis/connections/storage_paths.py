"""Finds the storage paths from node ports through switches to storage array ports.

Rules, documents and build steps all count paths with ``paths``, so that their figures agree.
"""

import ipaddress
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from planner.engine.analysis.connections.array_cables import (
    ArrayCable,
    ArrayEnd,
    NodeEnd,
    normalize,
    plug_in,
)
from planner.engine.core.caching import once_per_plan
from planner.engine.core.hardware.host_ports import is_direct, physical_port
from planner.engine.core.hardware.hosted_arrays import is_hosted, mirror_networks
from planner.engine.core.hardware.standby import dormant_ports
from planner.engine.core.plan import Connection, Plan
from planner.engine.schema import ArrayPort, Hba, Network, Nic, Node, StorageArray

# The HBA types that connect to each storage type. FCoE counts as Fibre Channel (STO-FC-20).
HBA_KINDS: dict[str | None, tuple[str, ...]] = {
    "fibre_channel": ("fibre_channel", "fcoe"),
    "sas": ("sas",),
    "iscsi": ("iscsi",),
}


WINDOWS = re.compile(r"\b(?:microsoft|windows)\b", re.IGNORECASE)


@dataclass(frozen=True, slots=True)
class StoragePort:
    """A NIC or HBA port that connects a node to storage.

    ``storage`` is the storage type. Ports in the same ``team`` or physical ``socket`` count as one
    path. ``direct`` means that the port is cabled directly to the array. ``network`` is the
    casefolded name of the iSCSI network, and ``address`` is the node's address on it.
    """

    kind: str  # "nics" or "hbas": the node's list that holds the port
    storage: str
    name: str
    card: str | None
    socket: tuple[str, str]
    switch: str | None
    direct: bool
    team: str | None = None
    network: str | None = None
    address: str | None = None


@dataclass(frozen=True, slots=True)
class StoragePath:
    """A path from a node's initiator port to a target port on a storage array."""

    port: StoragePort
    target: ArrayPort


def windows_servers(plan: Plan) -> list[StorageArray]:
    return [
        array
        for array in plan.storage.arrays
        if WINDOWS.search(f"{array.vendor or ''} {array.model or ''}")
    ]


def storage_hbas(plan: Plan, node: Node, *types: str) -> tuple[Hba, ...]:
    """Return the node's HBAs for the given storage types, or for all types in the plan."""
    hba_kinds: set[str] = set()
    for storage in types or plan.storage_types:
        hba_kinds.update(HBA_KINDS.get(storage, ()))
    return tuple(hba for hba in node.hbas if hba.kind in hba_kinds)


def storage_ports(plan: Plan, node: Node, storage: str | None) -> tuple[StoragePort, ...]:
    """Return the node's HBA ports for a storage type, plus its iSCSI NICs for iSCSI."""
    cached_ports = _ports_by_node(plan).get(id(node))
    ports = _storage_ports(plan, node) if cached_ports is None else cached_ports
    return tuple(port for port in ports if port.storage == storage)


@once_per_plan
def _ports_by_node(plan: Plan) -> dict[int, tuple[StoragePort, ...]]:
    """Return the storage ports of each node in the plan, keyed by ``id(node)``."""
    return {id(node): _storage_ports(plan, node) for node in plan.nodes}


def _storage_ports(plan: Plan, node: Node) -> tuple[StoragePort, ...]:
    types = [storage for storage in plan.storage_types if storage in HBA_KINDS]
    ports = [
        _hba_port(storage, hba) for storage in types for hba in storage_hbas(plan, node, storage)
    ]
    if "iscsi" in types:
        for connection in plan.connections_by_node[node.name.casefold()]:
            network = connection.network
            if "iscsi" in network.purposes and network not in mirror_networks(plan):
                ports += [_nic_port(connection, nic) for nic in connection.nics]
    return tuple(ports)


def _hba_port(storage: str, hba: Hba) -> StoragePort:
    return StoragePort(
        "hbas",
        storage,
        hba.name,
        hba.card,
        physical_port(hba),
        hba.switch,
        is_direct(hba),
        network=hba.network.casefold() if hba.network else None,
        address=hba.address,
    )


def _nic_port(connection: Connection, nic: Nic) -> StoragePort:
    return StoragePort(
        "nics",
        "iscsi",
        nic.name,
        nic.card,
        physical_port(nic),
        nic.switch,
        is_direct(nic),
        connection.team.name if connection.team else None,
        connection.network.name.casefold(),
        connection.interface.address,
    )


def independent_ports(ports: tuple[StoragePort, ...]) -> int:
    """Count the independent storage paths among the given ports.

    A NIC counts once, a team counts once per network, and the devices of a converged adapter count
    once if they share a physical port.
    """
    return len({(port.team, port.network) if port.team else port.socket for port in ports})


def paths(plan: Plan, node: Node, array: StorageArray) -> tuple[StoragePath, ...]:
    """Return the paths that a node lists for each LUN of an array while nothing has failed."""
    dormant = dormant_ports(array)
    return tuple(path for path in cabled_paths(plan, node, array) if path.target not in dormant)


def cabled_paths(plan: Plan, node: Node, array: StorageArray) -> tuple[StoragePath, ...]:
    """Return the paths from a node to an array, including those that open only after a takeover.

    A NIC reaches the array ports on its network. An HBA reaches those in its fabric, or all of them
    if no fabrics are set. The NICs of a team form one initiator, which is named after the first
    NIC. A direct cable reaches only the array port that it plugs into.
    """
    if is_at_partner_site(plan, node, array):
        return ()
    occupied_targets = _cabled_targets(plan)
    paths_by_ends: dict[tuple[str, str | None, str], StoragePath] = {}
    for port in storage_ports(plan, node, plan.type_of(array)):
        cable = direct_cable(plan, node, port)
        for target in array.ports:
            if cable:
                is_connected = cable.end is not None and cable.end.port is target
            else:
                is_connected = id(target) not in occupied_targets and _can_reach(plan, port, target)
            if is_connected:
                initiator = port.team or f"{port.kind}/{port.name}"
                key = (initiator, port.network, target.name)
                paths_by_ends.setdefault(key, StoragePath(port, target))
    return tuple(paths_by_ends.values())


def is_at_partner_site(plan: Plan, node: Node, array: StorageArray) -> bool:
    """Return whether a node is at the other site of an array that uses Storage Replica.

    Such a node must not connect to the array, even if its storage network spans both sites.
    """
    site = (node.site or "").casefold()
    if not site or not array.site or array.site.casefold() == site:
        return False
    local_arrays = [other for other in plan.storage.arrays if (other.site or "").casefold() == site]
    return any(
        _has_storage_replica(array, other) or _has_storage_replica(other, array)
        for other in local_arrays
    )


def _has_storage_replica(source: StorageArray, target: StorageArray) -> bool:
    replica = (source.replicates_to or "").casefold()
    return source.replicated_by == "storage_replica" and replica == target.name.casefold()


def certain_paths(plan: Plan, node: Node, array: StorageArray) -> tuple[StoragePath, ...]:
    """Return the storage paths from a node to an array that are certain to exist.

    An array port whose network is unknown could match several of the node's networks but can be on
    only one, so only one path to it is counted. Which path is chosen does not depend on the order
    of the node's ports.
    """
    possible_paths = paths(plan, node, array)
    certain = [
        storage_path
        for storage_path in possible_paths
        if storage_path.port.network is None or network_of(plan, storage_path.target) is not None
    ]
    reached = {storage_path.target.name for storage_path in certain}
    for storage_path in sorted(
        possible_paths, key=lambda path: (path.port.team or path.port.name, path.port.network or "")
    ):
        if storage_path.target.name not in reached:
            certain.append(storage_path)
            reached.add(storage_path.target.name)
    return tuple(certain)


def paths_to(plan: Plan, node: Node, array: StorageArray) -> int:
    """Count the paths from a node to each LUN of an array, based on the planned cabling."""
    return len(paths(plan, node, array))


def direct_cable(plan: Plan, node: Node, port: StoragePort) -> ArrayCable | None:
    """Return the direct cable from a node's storage port to an array, if it has one."""
    return array_cables(plan).get((node.name, port.kind, port.name, port.network))


@once_per_plan
def array_cables(plan: Plan) -> Mapping[tuple[str, str, str, str | None], ArrayCable]:
    """Return the direct cables to arrays, keyed by node, list of ports, port name and network.

    Storage whose ports are not listed yet has no cables. Neither does an array on the nodes.
    """
    cables = {}
    for storage in plan.storage_types:
        for cable in _cables_to_storage(plan, storage):
            start = cable.start
            cables[start.node.name, start.kind, start.port.name, start.network] = cable
    return cables


def has_direct_cables(plan: Plan, array: StorageArray) -> bool:
    """Return whether the servers are cabled to an array without switches."""
    ends = (cable.end for cable in array_cables(plan).values())
    return any(end and end.array.name == array.name for end in ends)


def _cables_to_storage(plan: Plan, storage: str) -> Iterator[ArrayCable]:
    arrays = [array for array in plan.arrays_of(storage) if not is_hosted(plan, array)]
    array_ports = [(array, port) for array in arrays for port in array.ports]
    if not array_ports:
        return
    is_array_switched = any(port.switch for _, port in array_ports)
    starts = list(_node_ends(plan, storage, is_array_switched))
    if not starts:
        return

    ends = [ArrayEnd(array, port, _network_key(plan, port)) for array, port in array_ports]
    array_networks = {end.network for end in ends}
    starts = [start for start in starts if not _joins_nodes(plan, start.network, array_networks)]
    switchless_ends = [end for end in ends if end.port.switch is None]
    for cable in plug_in(starts, switchless_ends):
        is_explicitly_direct = cable.named or cable.start.port.direct_cable
        if is_explicitly_direct or _is_implicitly_direct(cable, is_array_switched):
            yield cable


def _node_ends(plan: Plan, storage: str, is_array_switched: bool) -> Iterator[NodeEnd]:
    """Yield the storage ports that have no switch and may be cabled to an array.

    A SAS port counts without further information, unless the array is connected to SAS switches.
    """
    for node in plan.nodes:
        for port in storage_ports(plan, node, storage):
            may_be_direct = port.direct or (storage == "sas" and not is_array_switched)
            if port.switch is None and may_be_direct:
                adapters: tuple[Nic | Hba, ...] = getattr(node, port.kind)
                adapter = next(adapter for adapter in adapters if adapter.name == port.name)
                if _may_lead_to_array(plan, adapter):
                    yield NodeEnd(node, adapter, storage, port.network)


def _may_lead_to_array(plan: Plan, adapter: Nic | Hba) -> bool:
    """Return False if the plan rules out a direct cable, or names a node as its other end."""
    if adapter.direct_cable is False:
        return False
    other_device, _, _ = normalize(adapter.switch_port).partition(" ")  # as in "HV02 NIC3"
    return other_device not in plan.node_by_name


def _network_key(plan: Plan, port: ArrayPort) -> str | None:
    network = network_of(plan, port)
    return network.name.casefold() if network else None


def _joins_nodes(plan: Plan, network: str | None, array_networks: set[str | None]) -> bool:
    """Return whether a network is known to connect nodes only to each other.

    None stands for the network of a port that has none set, which could be any of them.
    """
    if network is None or None in array_networks:
        return False
    if network in array_networks:
        return False
    nodes = {connection.node.name for connection in plan.connections_by_network.get(network, ())}
    return len(nodes) > 1


def _is_implicitly_direct(cable: ArrayCable, is_array_switched: bool) -> bool:
    """Return whether a port that is not marked as directly cabled is treated as such.

    If the array is on switches, the port's own switch may simply not be entered yet. Otherwise, a
    SAS port always counts as direct, and any other port does if an array port is free for it.
    """
    if is_array_switched:
        return False
    return cable.start.storage == "sas" or cable.end is not None


@once_per_plan
def _cabled_targets(plan: Plan) -> frozenset[int]:
    """Return the ``id`` of each array port that a direct cable occupies."""
    return frozenset(id(cable.end.port) for cable in array_cables(plan).values() if cable.end)


def _can_reach(plan: Plan, port: StoragePort, target: ArrayPort) -> bool:
    if port.network is not None:
        network = target.network.casefold() if target.network else _network_key(plan, target)
        return network in (None, port.network)
    port_fabric = fabric_of(plan, port.switch)
    target_fabric = fabric_of(plan, target.switch)
    return port_fabric is None or target_fabric is None or port_fabric == target_fabric


def network_of(plan: Plan, target: ArrayPort) -> Network | None:
    """Return the network of an array port, or None if it cannot be determined.

    If the port names no network, use the only iSCSI network whose subnet contains its address.
    """
    if target.network is not None:
        return plan.network_by_name.get(target.network.casefold())
    if target.address is None:
        return None
    address = ipaddress.ip_address(target.address)
    holders = [
        network
        for network in plan.networks_for("iscsi")
        if network.subnet and address in ipaddress.ip_network(network.subnet)
    ]
    return holders[0] if len(holders) == 1 else None


def fabric_of(plan: Plan, switch: str | None) -> str | None:
    """Return a switch's failure domain: its fabric if set, otherwise its stack or its own name."""
    if switch is None:
        return None
    planned = plan.switch_by_name.get(switch.casefold())
    if planned is not None and planned.fabric:
        return f"fabric {planned.fabric}".casefold()
    return stack_of(plan, switch)


def stack_of(plan: Plan, name: str) -> str:
    """Return the casefolded name of a switch's stack, or its own name if it is not stacked."""
    key = name.casefold()
    return _stacks(plan).get(key, key)


def stack_members(plan: Plan, switch: str) -> list[str]:
    """Return the names of the switches in the same stack as ``switch``, including its own."""
    stack = stack_of(plan, switch)
    return [other.name for other in plan.switches if stack_of(plan, other.name) == stack]


@once_per_plan
def _stacks(plan: Plan) -> dict[str, str]:
    """Map the casefolded name of each stacked switch to the name of its stack."""
    stacks: dict[str, str] = {}
    for switch in plan.switches:
        if switch.stacked_with:
            members = _find_stack(plan, switch.name)
            stacks.update(dict.fromkeys(members, min(members)))
    return stacks


def _find_stack(plan: Plan, name: str) -> set[str]:
    pairs: list[set[str]] = [
        {switch.name.casefold(), switch.stacked_with.casefold()}
        for switch in plan.switches
        if switch.stacked_with
    ]
    members: set[str] = set()
    new_members = {name.casefold()}
    while new_members:
        members |= new_members
        new_members = {other for pair in pairs if new_members & pair for other in pair} - members
    return members
