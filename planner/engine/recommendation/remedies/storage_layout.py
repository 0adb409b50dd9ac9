"""Drafts the storage networks of a redundant layout: dedicated iSCSI ports and a second path.

A *path* is one connection of a node to a storage network. New ports are *placeholder* NICs, for
which ``port_assignment`` later finds real ones.
"""

from collections import Counter
from dataclasses import replace
from itertools import combinations

from planner.engine.analysis.connections.storage_paths import network_of
from planner.engine.analysis.network_layout.cables import (
    STORAGE,
    TO_CLIENTS,
)
from planner.engine.analysis.network_layout.networks import free_name
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.array_types import uses_single_subnet
from planner.engine.core.paths import Names, map_parts, with_value
from planner.engine.core.plan import Connection, Plan
from planner.engine.core.text.name_series import next_name
from planner.engine.designer.networks.port_traffic import has_direct_nics
from planner.engine.recommendation.remedies.draft_ports import (
    connections_for,
    edit_nodes,
    has_plain_nic,
    move_interface,
    with_placeholder,
    with_port_on,
)
from planner.engine.recommendation.remedies.named_items import change_items
from planner.engine.recommendation.remedies.redundant_ports import partner_of
from planner.engine.recommendation.remedies.storage_paths import with_mpio
from planner.engine.recommendation.remedies.switches import second_name
from planner.engine.schema import ArrayPort, Network, Node, StorageArray


def with_isolated_iscsi(plan: Plan) -> Plan:
    """Give iSCSI dedicated networks, and each of them a dedicated port."""
    for network in plan.networks_for("iscsi"):
        if TO_CLIENTS & set(network.purposes):
            plan = _move_iscsi_off(plan, network)
    iscsi_names = {network.name for network in plan.networks_for("iscsi")}
    plan = change_items(plan, "networks/*", iscsi_names, purposes=("iscsi",), cluster_use="none")
    migration_networks = [name for name in plan.live_migration.networks if name not in iscsi_names]
    plan = with_value(plan, "live_migration/networks", tuple(migration_networks))
    connections = connections_for(plan, "iscsi")

    def dedicate_port(node: Node, connection: Connection) -> Node:
        interface_count = sum(other.via == connection.interface.via for other in node.interfaces)
        if has_plain_nic(connection) and interface_count <= 1:
            return node
        # A node's connections copy the team's members in turn, so they reach different switches.
        node_connections = [other for other in connections if other.node is connection.node]
        member_index = node_connections.index(connection) % len(connection.nics)
        node = with_placeholder(node, connection.nics[member_index])
        return move_interface(node, connection.interface, node.nics[-1].name)

    return edit_nodes(plan, connections, dedicate_port)


def _move_iscsi_off(plan: Plan, lan: Network) -> Plan:
    """Move the nodes' and arrays' iSCSI traffic from the LAN to a new network."""
    iscsi = Network(name=free_name("iSCSI", plan.network_by_name), purposes=("iscsi",))

    def connect(node: Node, connection: Connection) -> Node:
        return with_port_on(node, iscsi.name, connection.nics[0])

    def move_array_port(_: Names, port: ArrayPort) -> ArrayPort:
        if network_of(plan, port) is lan:
            return replace(port, network=iscsi.name, address=None)
        return port

    lan_connections = [
        connection for connection in connections_for(plan, "iscsi") if connection.network is lan
    ]
    lan_purposes = tuple(purpose for purpose in lan.purposes if purpose != "iscsi")
    draft = edit_nodes(plan, lan_connections, connect)
    draft = replace(draft, networks=(*plan.networks, iscsi))
    draft = change_items(draft, "networks/*", [lan.name], purposes=lan_purposes)
    return map_parts(draft, "storage/arrays/*/ports/*", move_array_port)


def with_second_path(plan: Plan) -> Plan:
    """Add a second storage path to the nodes that have only one port for their storage."""
    if len(plan.nodes) > 2 and plan.has_storage("storage_spaces_direct") and has_direct_nics(plan):
        return _with_full_mesh(plan)
    paths_by_node = by_key((path.node.name, path) for path in connections_for(plan, *STORAGE))
    single_paths = [paths[0] for paths in paths_by_node.values() if len(paths) == 1]
    paths_by_network = by_key((path.network, path) for path in single_paths if has_plain_nic(path))
    for network, paths in paths_by_network.items():
        if TO_CLIENTS.isdisjoint(network.purposes):
            plan = _double_paths(plan, network, paths)
    return plan


def _with_full_mesh(plan: Plan) -> Plan:
    """Give any two nodes as many direct cables as the best pair has, each a separate network."""
    connections = connections_for(plan, "smb")
    if not connections:
        return plan
    template = connections[0]
    nodes_by_network = by_key(
        (connection.network, connection.node.name) for connection in connections
    )
    cables = Counter(
        {
            pair: sum(set(pair) <= set(names) for names in nodes_by_network.values())
            for pair in combinations([node.name for node in plan.nodes], 2)
        }
    )
    needed_cables = Counter(dict.fromkeys(cables, max(1, *cables.values())))
    for pair in (needed_cables - cables).elements():
        name = next_name(template.network.name, plan.network_by_name)
        network = replace(template.network, name=name, subnet=None)
        nodes = tuple(
            with_port_on(node, name, template.nics[0]) if node.name in pair else node
            for node in plan.nodes
        )
        plan = replace(plan, nodes=nodes, networks=(*plan.networks, network))
    return plan


def _double_paths(plan: Plan, network: Network, paths: list[Connection]) -> Plan:
    """Add a path beside each of these, on a second network unless the array needs one subnet."""
    first_switch = paths[0].nics[0].switch
    switch = partner_of(plan, first_switch) or first_switch
    is_iscsi = "iscsi" in network.purposes
    draft = with_mpio(plan) if is_iscsi else plan
    needs_one_subnet = is_iscsi and switch and any(map(uses_single_subnet, plan.storage.arrays))
    if needs_one_subnet:
        name = network.name
    else:
        name = second_name(network.name, list(plan.network_by_name))
        # The network is numbered later, but an untagged direct cable must stay untagged.
        vlan = None if switch else network.vlan
        second_network = replace(network, name=name, vlan=vlan, subnet=None, gateway=None)
        arrays = tuple(
            _connect_array(plan, array, network, name, switch) for array in plan.storage.arrays
        )
        draft = replace(draft, networks=(*plan.networks, second_network))
        draft = with_value(draft, "storage/arrays", arrays)

    def connect(node: Node, path: Connection) -> Node:
        return with_port_on(node, name, path.nics[0], switch=switch)

    return edit_nodes(draft, paths, connect)


def _connect_array(
    plan: Plan, array: StorageArray, first_network: Network, second_network: str, switch: str | None
) -> StorageArray:
    """Give each controller that is on the first network a port on the second one.

    That is an unused port, or else a surplus port without an entered address, or else a new port.
    """
    port_by_name = {port.name: port for port in array.ports}
    connected_ports = [port for port in array.ports if network_of(plan, port) is first_network]
    ports_by_controller = by_key((port.controller, port) for port in connected_ports)
    for first_port, *surplus_ports in ports_by_controller.values():
        controller = first_port.controller
        if not first_port.switch:  # A second direct cable goes to the other controller.
            controller = _other_controller(array, controller)
        controller_ports = [port for port in array.ports if port.controller == controller]
        free_ports = [port for port in controller_ports if not (port.network or port.address)]
        free_ports += [
            port for port in surplus_ports if not _has_entered_address(plan, array, port)
        ]
        if free_ports:
            name = free_ports[0].name
        else:
            name = next_name(controller_ports[-1].name, port_by_name)
        port_by_name[name] = ArrayPort(
            name=name, controller=controller, network=second_network, switch=switch
        )
    return replace(array, ports=tuple(port_by_name.values()))


def _other_controller(array: StorageArray, controller: str | None) -> str | None:
    """Return another of the array's controllers, or the same one if it has no other."""
    for port in array.ports:
        if port.controller != controller:
            return port.controller
    return controller


def _has_entered_address(plan: Plan, array: StorageArray, port: ArrayPort) -> bool:
    address_path = ("storage", "arrays", array.name, "ports", port.name, "address")
    return bool(port.address) and not is_assumed(plan, *address_path)
