"""Finds the arrays behind the nodes' iSCSI sessions.

An array can have a single target, one per volume or one per port, and Windows does not say which
targets belong together.
"""

import re
from dataclasses import dataclass
from typing import NamedTuple

from planner.engine.core.text.formatting import join_names
from planner.engine.importers.cluster_report.platform import network_of
from planner.engine.importers.cluster_report.reading import Part, Reading, free_name
from planner.engine.importers.cluster_report.report import Answers, Values

LOOPBACK = ("127.0.0.1", "::1")
ON_NODES = "on the nodes"  # the key of all targets that storage software on the nodes provides
# Target names that contain the array's serial number, for arrays with several targets.
TARGET_NAMES = (
    re.compile(r"com\.dell:dellemc-powerstore-(?P<serial>\w+)-(?P<controller>[ab])-\w+$"),
    re.compile(r"com\.emc:cx\.(?P<serial>\w+)\.(?P<controller>[ab])\d+$"),
    re.compile(r"com\.compellent:(?P<serial>5000d31\w{7})\w\w$"),
    re.compile(r"com\.3pardata:2(?P<controller>\d)\w\w0002ac(?P<serial>\w{6})$"),
    re.compile(r"com\.hp:storage\.msa2012i\.(?P<serial>\w+)\.(?P<controller>[ab])$"),
    re.compile(r"com\.nimblestorage:.+-[gv](?P<serial>[0-9a-f]{16})\b"),
    re.compile(r"com\.qnap:.+\.(?P<serial>[0-9a-f]{6})$"),
    re.compile(r"com\.synology:.+\.(?P<serial>[0-9a-f]{10,})$"),
)


class Connection(NamedTuple):
    """A node's connection to one portal of a target. A broken session may have no ``address``."""

    node: str
    target: str
    source: str
    address: str
    session: Values

    @property
    def is_up(self) -> bool:
        """Return whether the connection exists and is not reported as broken."""
        return bool(self.address) and self.session.flag("IsConnected") is not False

    @property
    def array_key(self) -> str:
        """Return the serial number in the target's name, or else the whole name."""
        return _name_parts(self.target).get("serial") or self.target.casefold()


@dataclass
class _Array:
    """The connections to one array, and the names and addresses that identify it."""

    keys: set[str]
    connections: list[Connection]

    @property
    def connected_nodes(self) -> set[str]:
        return {connection.node for connection in self.connections if connection.is_up}


def connections_of(answers: Answers) -> list[Connection]:
    connections = []
    for session in answers.rows("Get-IscsiSession") or ():
        target = session.text("TargetNodeAddress")
        if target is None:
            continue
        for row in session.rows("Get-IscsiConnection") or (Values({}),):
            source = row.folded("InitiatorAddress") or session.folded("InitiatorPortalAddress")
            address = row.folded("TargetAddress") or row.folded("TargetNodeAddress")
            connections.append(Connection(answers.name, target, source, address, session))
    return connections


def connections_to(array: Part, connections: list[Connection]) -> list[Connection]:
    """Return the connections to all targets of one of the plan's arrays."""
    addresses = {port.get("address") for port in array["ports"]}
    target = (array.get("target") or "").casefold()
    keys = set()
    for connection in connections:
        is_local = array.get("runs_on_nodes") and connection.address in LOOPBACK
        if is_local or connection.address in addresses or connection.target.casefold() == target:
            keys.add(connection.array_key)
    return [connection for connection in connections if connection.array_key in keys]


def count_routes(answers: Answers) -> int:
    """Count the pairs of addresses that a node has connected, ignoring repeated sessions."""
    connections = [connection for connection in connections_of(answers) if connection.is_up]
    return len({(connection.source, connection.address) for connection in connections})


def add_arrays(reading: Reading) -> None:
    """Add the arrays that the cluster uses to a plan that is being created from a report."""
    arrays = _in_use(reading, _group_connections(reading))
    if len(arrays) > 1 and _lead_to_one_disk(reading, arrays):
        arrays = [_join(arrays)]
    disks = [disk for answers in reading.report.nodes for disk in _iscsi_disks(answers)]
    cluster_disks = [disk for disk in disks if disk.flag("IsClustered")]
    models = {disk.text("FriendlyName") for disk in cluster_disks or disks}
    # The report does not say which array a disk is on.
    model = next(iter(models)) if len(models) == 1 else None
    parts = reading.plan["storage"]["arrays"]
    for array in sorted(arrays, key=lambda array: array.connections[0].target):
        parts.append(_describe(reading, array, model))
    if len(arrays) > max(1, len(models), len(_serials(arrays))):
        reading.notes.append(
            f"Are {join_names(part['name'] for part in parts)} separate arrays? The report does "
            "not say. If they are one array, list all ports under it and remove the others."
        )


def _name_parts(target: str) -> dict[str, str]:
    for pattern in TARGET_NAMES:
        if match := pattern.search(target.casefold()):
            return match.groupdict()
    return {}


def _serials(arrays: list[_Array]) -> set[str]:
    targets = {connection.target for array in arrays for connection in array.connections}
    return {parts["serial"] for parts in map(_name_parts, targets) if parts}


def _node_by_address(reading: Reading) -> dict[str, str]:
    names = {}
    for node in reading.plan["nodes"]:
        for interface in node["interfaces"]:
            names[interface.get("address")] = node["name"]
    return names


def _iscsi_disks(answers: Answers) -> list[Values]:
    disks = answers.rows("Get-Disk") or ()
    return [disk for disk in disks if disk.folded("BusType") in ("iscsi", "9")]


def _group_connections(reading: Reading) -> list[_Array]:
    """Join the targets that share a portal or a serial number, or that run on the nodes."""
    own_addresses = {*LOOPBACK, *_node_by_address(reading)}
    arrays: list[_Array] = []
    for answers in reading.report.nodes:
        for connection in connections_of(answers):
            keys = {connection.array_key}
            if connection.address:
                keys.add(ON_NODES if connection.address in own_addresses else connection.address)
            related = [array for array in arrays if array.keys & keys]
            arrays = [array for array in arrays if not array.keys & keys]
            arrays.append(_join([*related, _Array(keys, [connection])]))
    return arrays


def _join(arrays: list[_Array]) -> _Array:
    first, *others = arrays
    for array in others:
        first.keys |= array.keys
        first.connections += array.connections
    return first


def _in_use(reading: Reading, arrays: list[_Array]) -> list[_Array]:
    """Leave out retired targets and those for one node's own disks, such as a backup NAS."""
    if not any(len(array.connected_nodes) > 1 for array in arrays):
        return arrays
    nodes_with_own_disks = set()
    for answers in reading.report.nodes:
        if any(disk.flag("IsClustered") is False for disk in _iscsi_disks(answers)):
            nodes_with_own_disks.add(answers.name)
    used = []
    for array in arrays:
        nodes = array.connected_nodes
        if len(nodes) > 1 or nodes - nodes_with_own_disks:
            used.append(array)
            continue
        users = f"Only {join_names(nodes)}" if nodes else "No node"
        reading.notes.append(
            f"{users} was connected to the iSCSI target {array.connections[0].target}, so it is "
            "not listed as cluster storage."
        )
    return used


def _lead_to_one_disk(reading: Reading, arrays: list[_Array]) -> bool:
    """Return whether a node has more paths to a disk than it could without any one of the arrays.

    Different serial numbers stay apart, because mirrored arrays also present the same disk.
    """
    if len(_serials(arrays)) > 1:
        return False
    for answers in reading.report.nodes:
        connection_counts = []
        for array in arrays:
            own = [
                connection for connection in array.connections if connection.node == answers.name
            ]
            connection_counts.append(sum(connection.is_up for connection in own))
        total = sum(connection_counts)
        for disk in answers.rows("MPIO_DISK_INFO") or ():
            if total - min(connection_counts) < (disk.integer("NumberPaths") or 0) <= total:
                return True
    return False


def _describe(reading: Reading, array: _Array, model: str | None) -> Part:
    """Return the plan's entry for an array, which names its target if it has only one."""
    target = array.connections[0].target
    has_one_target = len({connection.target.casefold() for connection in array.connections}) == 1
    if has_one_target:
        name = target.rpartition(":")[2] or target
    else:
        name = model or _name_parts(target).get("serial", "").upper() or "Array"
    node_by_address = _node_by_address(reading)
    target_by_address = {connection.address: connection.target for connection in array.connections}
    ports = []
    for address in sorted(target_by_address.keys() - {"", *LOOPBACK}):
        network = network_of(reading, address)
        controller = _name_parts(target_by_address[address]).get("controller", "").upper()
        ports.append(
            {
                "name": address,
                "address": address,
                "network": network and network["name"],
                "controller": node_by_address.get(address) or controller or None,
            }
        )
    return {
        "name": free_name(name, reading.plan["storage"]["arrays"]),
        "target": target if has_one_target else None,
        "model": model,
        "runs_on_nodes": ON_NODES in array.keys or None,
        "ports": ports,
    }
