"""Precomputes the wiring of each group of identical nodes, so that failures simulate quickly.

Switches are identified by their stack name, and everything else by its casefolded name.
"""

from collections.abc import Hashable, Iterable, Iterator
from typing import NamedTuple

from planner.engine.analysis.connections.storage_paths import (
    StoragePort,
    array_cables,
    cabled_paths,
    direct_cable,
    fabric_of,
    network_of,
    stack_of,
    storage_ports,
)
from planner.engine.analysis.failures.failed_components import Socket
from planner.engine.analysis.failures.replicas import uses_only_partner
from planner.engine.core.caching import once_per_plan
from planner.engine.core.hardware.host_ports import is_direct, physical_port, ports
from planner.engine.core.hardware.hosted_arrays import host_of, hosted_arrays, mirror_networks
from planner.engine.core.hardware.standby import dormant_ports, standby_ports, twin_ports
from planner.engine.core.plan import Connection, Plan
from planner.engine.core.workload.vms import dedicated_nics
from planner.engine.schema import ArrayPort, Hba, Network, Nic, Node, StorageArray


class CableEnd(NamedTuple):
    """A node's physical port and its switch, which is None if cabled directly or not set."""

    socket: Socket
    switch: str | None
    is_direct: bool = False


class ArrayPath(NamedTuple):
    """A path from a set of redundant node ports to one port of a storage array.

    ``medium`` is the network or fabric that the switches at both ends must share. ``target`` is
    the array's port. If a hosted array has it on the same node, the path ``is_local``.
    """

    ends: tuple[CableEnd, ...]
    controller: str
    switch: str | None
    medium: str
    target: str = ""
    is_local: bool = False


class ArrayPaths(NamedTuple):
    """All paths from a node to one storage array.

    ``is_unplanned`` means that the plan specifies no path yet. ``is_multipath`` means that another
    path takes over when one fails. ``standby_paths`` replace ``paths`` once a standby controller
    has taken over. ``twins`` pairs each standby port that replaces an active one with that port's
    switch.
    """

    name: str
    site: str | None
    paths: tuple[ArrayPath, ...]
    is_unplanned: bool
    is_multipath: bool
    standby_paths: tuple[ArrayPath, ...]
    twins: tuple[tuple[str, str], ...]


class NodeWiring(NamedTuple):
    """The ports of a group of identically wired nodes, organized by purpose.

    ``nics`` are the NICs dedicated to VMs, and ``sans`` are the virtual SANs.
    """

    site: str | None
    ends: frozenset[CableEnd]
    arrays: tuple[ArrayPaths, ...]
    uplinks: tuple[tuple[str, tuple[CableEnd, ...]], ...]
    networks: tuple[tuple[str, tuple[CableEnd, ...]], ...]
    nics: tuple[tuple[str, CableEnd], ...]
    sans: tuple[tuple[str, CableEnd], ...]

    def switches(self, kind: str, target: str = "") -> frozenset[str]:
        """Return the switches between these nodes and an array, virtual switch or network.

        ``kind`` is ``array``, ``uplink`` (for a virtual switch) or ``network``. ``target`` is its
        name, or empty for all targets of that type.
        """
        switches: set[str | None] = set()
        if kind == "array":
            for array in self.arrays:
                if target in ("", array.name):
                    for path in array.paths:
                        switches.add(path.switch)
                        switches.update(end.switch for end in path.ends)
        else:
            ends_by_target = self.uplinks if kind == "uplink" else self.networks
            for name, ends in ends_by_target:
                if target in ("", name):
                    switches.update(end.switch for end in ends)
        return frozenset(switch or "" for switch in switches)


def node_wiring(plan: Plan, name: str) -> NodeWiring:
    return wiring_by_kind(plan)[wiring_kinds(plan)[name.casefold()]]


@once_per_plan
def wiring_kinds(plan: Plan) -> dict[str, int]:
    """Map each casefolded node name to a number that is equal for identically wired nodes."""
    array_ends = _own_array_ends(plan)
    kind_by_key: dict[Hashable, int] = {}
    kind_by_node = {}
    for node in plan.nodes:
        key = (_wiring_key(node), tuple(array_ends.get(node.name, ())))
        if key not in kind_by_key:
            kind_by_key[key] = len(kind_by_key)
        kind_by_node[node.name.casefold()] = kind_by_key[key]
    return kind_by_node


def _own_array_ends(plan: Plan) -> dict[str, list[Hashable]]:
    """Map node names to the controllers that they are directly cabled to or run themselves."""
    ends: dict[str, list[Hashable]] = {}
    cables = array_cables(plan).values()
    for cable in sorted(cables, key=lambda cable: (cable.start.kind, cable.start.port.name)):
        start = cable.start
        port = (start.kind, start.port.name, start.network)
        controller = (cable.end.array.name, cable.end.port.controller) if cable.end else None
        ends.setdefault(start.node.name, []).append((port, controller))
    for array in hosted_arrays(plan):
        for target in array.ports:
            if host := host_of(plan, array, target):
                ends.setdefault(host.name, []).append((array.name, target.name))
    return ends


def _wiring_key(node: Node) -> Hashable:
    interfaces = tuple((interface.network, interface.via) for interface in node.interfaces)
    return node.site, tuple(map(_port_key, ports(node))), interfaces


def _port_key(port: Nic | Hba) -> Hashable:
    cabling = (port.name, physical_port(port), port.switch, is_direct(port))
    if isinstance(port, Hba):
        return cabling, port.kind, port.network, port.virtual_san
    return cabling, port.team


@once_per_plan
def wiring_by_kind(plan: Plan) -> dict[int, NodeWiring]:
    """Map each number from ``wiring_kinds`` to the wiring of the first node that has it."""
    wirings = {}
    for node in plan.nodes:
        kind = wiring_kinds(plan)[node.name.casefold()]
        if kind not in wirings:
            wirings[kind] = _build_wiring(plan, node)
    return wirings


def _build_wiring(plan: Plan, node: Node) -> NodeWiring:
    networks: dict[str, tuple[CableEnd, ...]] = {}
    for connection in plan.connections_by_node[node.name.casefold()]:
        name = connection.network.name.casefold()
        networks[name] = (
            *networks.get(name, ()),
            *(_cable_end(plan, nic) for nic in connection.nics),
        )
    return NodeWiring(
        site=node.site,
        ends=frozenset(_cable_end(plan, port) for port in ports(node)),
        arrays=tuple(_array_paths(plan, node, array) for array in plan.storage.arrays),
        uplinks=tuple(
            (switch.name.casefold(), _cable_ends(plan, plan.nics_below(node, switch.name).nics))
            for switch in plan.virtual_switches
        ),
        networks=tuple(networks.items()),
        nics=tuple(
            (nic.name.casefold(), _cable_end(plan, nic))
            for nic in node.nics
            if nic.name.casefold() in dedicated_nics(plan)
        ),
        sans=tuple(
            (hba.virtual_san.casefold(), _cable_end(plan, hba))
            for hba in node.hbas
            if hba.virtual_san
        ),
    )


def _cable_end(plan: Plan, port: Nic | Hba | StoragePort) -> CableEnd:
    socket = port.socket if isinstance(port, StoragePort) else physical_port(port)
    direct = port.direct if isinstance(port, StoragePort) else is_direct(port)
    return CableEnd(socket, stack_of(plan, port.switch) if port.switch else None, direct)


def _cable_ends(plan: Plan, nics: Iterable[Nic | StoragePort]) -> tuple[CableEnd, ...]:
    return tuple(_cable_end(plan, nic) for nic in nics)


def _array_paths(plan: Plan, node: Node, array: StorageArray) -> ArrayPaths:
    kind = plan.type_of(array)
    if kind == "smb":
        connections = _smb_connections(plan, node)
        paths = tuple(_share_paths(plan, connections, array))
        is_unplanned = not connections
    else:
        paths = tuple(_lun_paths(plan, node, array))
        is_unplanned = not storage_ports(plan, node, kind)
    is_multipath = kind == "smb" or plan.storage.mpio.enabled is True
    standby = {port.name.casefold() for port in standby_ports(array)}
    # Without MPIO, a node can only reconnect to the address that it used before.
    usable_after_takeover = (
        standby if is_multipath else {port.name.casefold() for port in dormant_ports(array)}
    )
    return ArrayPaths(
        name=array.name.casefold(),
        site=array.site,
        paths=tuple(path for path in paths if path.target not in standby),
        is_unplanned=is_unplanned,
        is_multipath=is_multipath,
        standby_paths=tuple(path for path in paths if path.target in usable_after_takeover),
        twins=tuple(twin_switches(plan, array).items()),
    )


def twin_switches(plan: Plan, array: StorageArray) -> dict[str, str]:
    """Map the name of each standby port to the switch after whose failure it serves I/O."""
    dormant = dormant_ports(array)
    return {
        standby.name.casefold(): stack_of(plan, active.switch)
        for standby, active in twin_ports(array).items()
        if active.switch and standby in dormant
    }


def _lun_paths(plan: Plan, node: Node, array: StorageArray) -> Iterator[ArrayPath]:
    """Yield a node's paths to an array's LUNs.

    An array without planned ports is reached by every node port. If the node and array ports are on
    different switches that share no fabric, a connection outside the plan is assumed, unless the
    plan has links between the switches or the node uses the array's replication partner.
    """
    node_ports = storage_ports(plan, node, plan.type_of(array))
    if not array.ports:
        for team_ports in dict.fromkeys(_team_ports(node_ports, port) for port in node_ports):
            yield ArrayPath(_cable_ends(plan, team_ports), controller="", switch=None, medium="")
        return
    storage_paths = cabled_paths(plan, node, array)
    if not storage_paths and not uses_only_partner(plan, node, array):
        switched = (port for port in node_ports if direct_cable(plan, node, port) is None)
        for team_ports in dict.fromkeys(_team_ports(node_ports, port) for port in switched):
            for target in array.ports:
                yield _array_path(plan, _cable_ends(plan, team_ports), target, medium="")
    for path in storage_paths:
        medium = path.port.network or fabric_of(plan, path.port.switch) or ""
        is_local = host_of(plan, array, path.target) is node
        ends = _cable_ends(plan, _team_ports(node_ports, path.port))
        yield _array_path(plan, ends, path.target, medium)._replace(is_local=is_local)


def _team_ports(node_ports: Iterable[StoragePort], port: StoragePort) -> tuple[StoragePort, ...]:
    """Return the ``node_ports`` that have the same NIC team and network as ``port``.

    If ``port`` is not in a team, it is the only item.
    """
    if port.team is None:
        return (port,)
    return tuple(
        storage_port
        for storage_port in node_ports
        if (storage_port.team, storage_port.network) == (port.team, port.network)
    )


def _array_path(
    plan: Plan, ends: tuple[CableEnd, ...], target: ArrayPort, medium: str
) -> ArrayPath:
    switch = stack_of(plan, target.switch) if target.switch else None
    return ArrayPath(
        ends, (target.controller or "").casefold(), switch, medium, target.name.casefold()
    )


def _smb_connections(plan: Plan, node: Node) -> list[Connection]:
    connections = plan.connections_by_node[node.name.casefold()]
    return [connection for connection in connections if "smb" in connection.network.purposes]


def _share_paths(
    plan: Plan, connections: Iterable[Connection], array: StorageArray
) -> Iterator[ArrayPath]:
    """Yield the paths from a node's NICs on SMB networks to a file server's ports on them."""
    targets = [(target, network_of(plan, target)) for target in array.ports]
    for connection in connections:
        name = connection.network.name.casefold()
        ends = _cable_ends(plan, connection.nics)
        if not targets:
            yield ArrayPath(ends, controller="", switch=None, medium=name)
        for target, network in targets:
            if network is None or network.name.casefold() == name:
                yield _array_path(plan, ends, target, name)


@once_per_plan
def heartbeat_networks(plan: Plan) -> frozenset[str]:
    """Return the casefolded names of the networks used for cluster communication."""
    return frozenset(
        network.name.casefold() for network in plan.networks if _carries_heartbeat(network)
    )


@once_per_plan
def management_networks(plan: Plan) -> frozenset[str]:
    """Return the casefolded names of the networks that lead to administrators and the witness."""
    return frozenset(network.name.casefold() for network in plan.networks_for("management"))


@once_per_plan
def copy_networks(plan: Plan) -> frozenset[str]:
    """Return the casefolded names of the networks over which the nodes mirror their own drives."""
    networks = list(mirror_networks(plan))
    if plan.storage.type == "storage_spaces_direct":
        networks += plan.networks_for("smb")
    return frozenset(network.name.casefold() for network in networks)


def _carries_heartbeat(network: Network) -> bool:
    """Return whether a network is enabled for cluster use.

    If ``cluster_use`` is not set, assume that it is, unless the network carries only iSCSI.
    """
    if network.cluster_use is not None:
        return network.cluster_use != "none"
    return set(network.purposes) != {"iscsi"}
