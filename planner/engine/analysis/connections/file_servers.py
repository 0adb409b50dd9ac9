"""Determines the networks over which the nodes reach an SMB file server."""

from planner.engine.core.plan import Plan
from planner.engine.schema import Network, StorageArray


def port_networks(plan: Plan, array: StorageArray) -> list[Network]:
    """Return the networks that a file server's ports name.

    All SMB networks are included if the file server has no ports yet, or a port names no network.
    """
    network_names = {(port.network or "").casefold() for port in array.ports}
    is_incomplete = not array.ports or any(not port.network for port in array.ports)
    return [
        network
        for network in plan.networks
        if network.name.casefold() in network_names or (is_incomplete and "smb" in network.purposes)
    ]


def storage_networks(plan: Plan, array: StorageArray) -> list[Network]:
    """Return the SMB networks that connect a file server to every node."""
    return [
        network
        for network in port_networks(plan, array)
        if "smb" in network.purposes and _reaches_every_node(plan, network)
    ]


def _reaches_every_node(plan: Plan, network: Network) -> bool:
    nodes = {
        connection.node.name for connection in plan.connections_by_network[network.name.casefold()]
    }
    return bool(nodes) and len(nodes) == len(plan.nodes)


def needs_lan_connection(plan: Plan, array: StorageArray) -> bool:
    """Return whether a file server needs a connection to the LAN besides its planned ports."""
    return not any("management" in network.purposes for network in port_networks(plan, array))
