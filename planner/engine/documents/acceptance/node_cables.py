"""Recognizes ports that are cabled directly to another node, so that both nodes lose the link."""

from typing import NamedTuple

from planner.engine.analysis.connections.direct_cables import direct_partners
from planner.engine.core.hardware.host_ports import is_direct
from planner.engine.core.hardware.hosted_arrays import physical_arrays
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.schema import Network, Node


class NodeLink(NamedTuple):
    """The direct cabling between two nodes, in plan order, and the networks that it carries."""

    nodes: tuple[str, ...]
    networks: tuple[str, ...]


def node_link(plan: Plan, node_name: str, port: str) -> NodeLink | None:
    """Return the link that a node's port belongs to, or None if it leads to no known node."""
    networks = []
    for connection in plan.connections_by_node[node_name.casefold()]:
        if any(nic.name == port and is_direct(nic) for nic in connection.nics):
            networks.append(connection.network)
    ends = _nodes_on_cable(plan, node_name, port, networks)
    if len(ends) != 2:
        return None
    return NodeLink(
        nodes=tuple(node.name for node in plan.nodes if node.name in ends),
        networks=tuple(sorted(network.name for network in networks)),
    )


def _nodes_on_cable(plan: Plan, node_name: str, port: str, networks: list[Network]) -> set[str]:
    far_end = direct_partners(plan).get(path("nodes", node_name, "nics", port))
    if far_end:
        return {node_name, far_end.device.name} if isinstance(far_end.device, Node) else {node_name}
    # The plan does not name the far end, so it follows from the networks on the cable.
    if physical_arrays(plan) and any("iscsi" in network.purposes for network in networks):
        return {node_name}  # the cable leads to an array
    return {
        connection.node.name for connection in plan.connections if connection.network in networks
    }
