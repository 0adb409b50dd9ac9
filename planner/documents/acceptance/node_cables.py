"""Recognizes ports that are cabled directly to another node, so that both nodes lose the link."""

from typing import NamedTuple

from planner.analysis.connections.direct_cables import direct_partners
from planner.core.host_ports import is_direct
from planner.core.hosted_arrays import physical_arrays
from planner.core.paths import path
from planner.core.plan import Plan
from planner.schema import Node


class NodeLink(NamedTuple):
    """The direct cabling between two nodes, in plan order, and the networks that it carries."""

    nodes: tuple[str, ...]
    networks: tuple[str, ...]


def node_link(plan: Plan, node: str, port: str) -> NodeLink | None:
    """Return the link that a node's port belongs to, or None if it leads to no known node."""
    networks = [
        connection.network
        for connection in plan.connections_by_node[node.casefold()]
        if any(nic.name == port and is_direct(nic) for nic in connection.nics)
    ]
    if partner := direct_partners(plan).get(path("nodes", node, "nics", port)):
        ends = {node, partner.device.name} if isinstance(partner.device, Node) else set()
    elif physical_arrays(plan) and any("iscsi" in network.purposes for network in networks):
        return None
    else:
        ends = {
            connection.node.name
            for connection in plan.connections
            if connection.network in networks
        }
    if len(ends) != 2:
        return None
    return NodeLink(
        tuple(member.name for member in plan.nodes if member.name in ends),
        tuple(sorted(network.name for network in networks)),
    )
