"""Recognizes storage arrays that are software on the cluster's nodes, such as StarWind VSAN.

Vendors call these virtual SANs. In this project, that term belongs to Hyper-V's virtual Fibre
Channel, so the code says "hosted array".
"""

import re
from collections.abc import Mapping

from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Connection, Plan
from planner.engine.core.workload.vms import virtual_nics_with_address
from planner.engine.schema import ArrayPort, Network, Node, StorageArray, Vm

SOFTWARE = re.compile(
    r"starwind|datacore|stormagic|vsan|\bvsa\b|virtual san|software", re.IGNORECASE
)


def is_hosted(plan: Plan, array: StorageArray) -> bool:
    """Return whether an array runs on the nodes, because the plan says so or makes it evident."""
    return array.name.casefold() in _hosts(plan)


def hosted_arrays(plan: Plan) -> list[StorageArray]:
    return [array for array in plan.storage.arrays if is_hosted(plan, array)]


def physical_arrays(plan: Plan) -> list[StorageArray]:
    """Return the arrays that are devices of their own, with a rack position, power and cables."""
    return [array for array in plan.storage.arrays if not is_hosted(plan, array)]


def host_of(plan: Plan, array: StorageArray, port: ArrayPort) -> Node | None:
    """Return the node that an array port runs on, or None if there is none or it is unknown."""
    return _hosts(plan).get(array.name.casefold(), {}).get(port.name)


def has_local_storage(plan: Plan, node: Node, storage: str) -> bool:
    """Return whether all arrays of a storage type run on the node, which then needs no cable.

    A hosted array whose ports are not listed yet is taken to run on every node.
    """
    arrays = plan.arrays_of(storage)
    return bool(arrays) and all(_runs_on(plan, array, node) for array in arrays)


def _runs_on(plan: Plan, array: StorageArray, node: Node) -> bool:
    if not is_hosted(plan, array):
        return False
    return not array.ports or any(host_of(plan, array, port) is node for port in array.ports)


def shared_address_ports(plan: Plan) -> set[tuple[str, ...]]:
    """Return the path names of the hosted ports whose address is that of their node or of a VM."""
    port_names: set[tuple[str, ...]] = set()
    for array in hosted_arrays(plan):
        vm_addresses = {nic.address for _, nic in virtual_nics_with_address(plan)}
        for port in array.ports:
            connection = _connection_by_address(plan).get(port.address or "")
            if connection:
                is_shared = connection.node is host_of(plan, array, port)
            else:
                is_shared = port.address in vm_addresses
            if is_shared:
                port_names.add(("storage", "arrays", array.name, "ports", port.name))
    return port_names


@once_per_plan
def mirror_networks(plan: Plan) -> tuple[Network, ...]:
    """Return the iSCSI networks over which hosted arrays keep their copies in sync.

    Such a network joins nodes that run an array, and no array has a port on it.
    """
    hosts = {node.name for node_by_port in _hosts(plan).values() for node in node_by_port.values()}
    if not hosts:
        return ()
    port_networks = _iscsi_port_networks(plan)
    if port_networks is None:
        return ()
    mirrors = []
    for network in plan.networks_for("iscsi"):
        key = network.name.casefold()
        nodes = {connection.node.name for connection in plan.connections_by_network[key]}
        if key not in port_networks and len(hosts & nodes) > 1:
            mirrors.append(network)
    return tuple(mirrors)


def _iscsi_port_networks(plan: Plan) -> set[str] | None:
    """Return the case-folded networks of all iSCSI array ports, or None if one is unknown."""
    names = set()
    for array in plan.arrays_of("iscsi"):
        if not array.ports:
            return None
        for port in array.ports:
            if port.network:
                names.add(port.network.casefold())
            elif connection := _connection_by_address(plan).get(port.address or ""):
                names.add(connection.network.name.casefold())
            else:
                return None
    return names


@once_per_plan
def _hosts(plan: Plan) -> Mapping[str, Mapping[str, Node]]:
    """Map the case-folded name of each hosted array to the node of each port, by port name."""
    return {
        array.name.casefold(): _locate_ports(plan, array)
        for array in plan.storage.arrays
        if array.runs_on_nodes
        or (array.runs_on_nodes is None and _is_evidently_hosted(plan, array))
    }


def _is_evidently_hosted(plan: Plan, array: StorageArray) -> bool:
    """Return whether all ports of an array are interfaces of the nodes, on at least two nodes.

    A physical array with wrong addresses looks similar, so any sign of one decides against it.
    """
    addresses = {interface.address for node in plan.nodes for interface in node.interfaces}
    if any(port.address not in addresses for port in array.ports):
        return False  # This is the usual case, and it needs none of the plan's connections.
    node_by_controller: dict[str, str] = {}
    nodes = set()
    for port in array.ports:
        connection = _connection_by_address(plan).get(port.address or "")
        if connection is None or _has_own_cable(port, connection):
            return False
        name = connection.node.name
        if port.controller:
            first_node = node_by_controller.setdefault(port.controller.casefold(), name)
            if name != first_node:
                return False  # Software on one node cannot have the address of another.
        nodes.add(name)
    if len(nodes) < 2:
        return False
    # The user may just have mixed up two address ranges, so one more sign is required.
    if _is_named_as_software(array, nodes):
        return True
    names_product = array.vendor or array.model
    return len(nodes) == len(plan.nodes) and not names_product


def _is_named_as_software(array: StorageArray, nodes: set[str]) -> bool:
    """Return whether the product is storage software, or the ports are named after the nodes."""
    names = " ".join(f"{port.name} {port.controller or ''}" for port in array.ports).casefold()
    product = f"{array.vendor or ''} {array.model or ''}"
    return bool(SOFTWARE.search(product)) or all(node.casefold() in names for node in nodes)


def _has_own_cable(port: ArrayPort, connection: Connection) -> bool:
    node_ports = {(nic.switch_port or "").casefold() for nic in connection.nics}
    return bool(port.switch and port.switch_port and port.switch_port.casefold() not in node_ports)


def _locate_ports(plan: Plan, array: StorageArray) -> dict[str, Node]:
    """Find each port's node by the controller's name, the port's address or the port's name.

    A storage VM has addresses of its own. Its controller is named after the VM or its node.
    """
    node_by_port = {}
    for port in array.ports:
        connection = _connection_by_address(plan).get(port.address or "")
        node = (
            plan.node_by_name.get((port.controller or "").casefold())
            or _node_of_storage_vm(plan, port)
            or (connection.node if connection else None)
            or plan.node_by_name.get(port.name.casefold())
        )
        if node is not None:
            node_by_port[port.name] = node
    return node_by_port


def _node_of_storage_vm(plan: Plan, port: ArrayPort) -> Node | None:
    name = (port.controller or "").casefold()
    owners = next((vm.owners for vm in plan.vms if vm.name.casefold() == name), ())
    return plan.node_by_name.get(owners[0].casefold()) if len(owners) == 1 else None


@once_per_plan
def storage_vms(plan: Plan) -> frozenset[str]:
    """Return the names of the VMs that run a hosted array, and so are meant to stay on their node.

    Such a VM is named as a controller, has the address of a port, or is connected to a virtual
    switch that is dedicated to mirroring.
    """
    ports = [port for array in hosted_arrays(plan) for port in array.ports]
    if not ports:
        return frozenset()
    controllers = {(port.controller or "").casefold() for port in ports}
    addresses = {port.address for port in ports if port.address}
    mirror_switches = _mirror_adapters(plan)

    def runs_array(vm: Vm) -> bool:
        return (
            vm.name.casefold() in controllers
            or any(nic.address in addresses for nic in vm.nics)
            or any((nic.virtual_switch or "").casefold() in mirror_switches for nic in vm.nics)
        )

    return frozenset(vm.name for vm in plan.vms if not vm.highly_available and runs_array(vm))


def _mirror_adapters(plan: Plan) -> set[str]:
    """Return the case-folded adapters that carry a mirror network, and nothing but iSCSI."""
    adapters = set()
    for network in mirror_networks(plan):
        for connection in plan.connections_by_network[network.name.casefold()]:
            adapters.add(connection.interface.via.casefold())
    for connection in plan.connections:
        if "iscsi" not in connection.network.purposes:
            adapters.discard(connection.interface.via.casefold())
    return adapters


@once_per_plan
def _connection_by_address(plan: Plan) -> Mapping[str, Connection]:
    return {
        connection.interface.address: connection
        for connection in plan.connections
        if connection.interface.address
    }
