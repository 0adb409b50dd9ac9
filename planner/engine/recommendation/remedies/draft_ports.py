"""Adds ports and connections to the draft of a network layout.

Wherever the draft needs another port, it gets a placeholder NIC. ``port_assignment`` later finds a
real port for it.
"""

from collections.abc import Callable, Iterable
from dataclasses import replace
from typing import Any

from planner.engine.core.paths import with_value
from planner.engine.core.plan import Connection, Plan
from planner.engine.schema import Interface, Nic, Node

PLACEHOLDER_PREFIX = "\0"  # which no real name can contain


def connections_for(plan: Plan, *purposes: str) -> list[Connection]:
    """Return the connections that have NICs and carry any of these kinds of traffic."""
    return [
        connection
        for connection in plan.connections
        if connection.nics and set(purposes) & set(connection.network.purposes)
    ]


def has_plain_nic(connection: Connection) -> bool:
    """Return whether a connection uses its NIC without a team or a virtual switch."""
    return not (connection.team or connection.virtual_switch)


def edit_nodes(
    plan: Plan, connections: Iterable[Connection], edit: Callable[[Node, Connection], Node]
) -> Plan:
    """Replace the node of each connection with ``edit(node, connection)``. The edits add up."""
    node_by_name = {node.name: node for node in plan.nodes}
    for connection in connections:
        name = connection.node.name
        node_by_name[name] = edit(node_by_name[name], connection)
    return with_value(plan, "nodes", tuple(node_by_name.values()))


def with_placeholder(node: Node, template: Nic, **values: Any) -> Node:
    """Append a placeholder NIC with the speed and cabling of ``template``, and these values."""
    nic = Nic(
        name=f"{PLACEHOLDER_PREFIX}{len(node.nics)}",
        speed_gbps=template.speed_gbps,
        rdma=template.rdma,
        mtu=template.mtu,
        switch=template.switch,
        direct_cable=template.direct_cable,
    )
    return replace(node, nics=(*node.nics, replace(nic, **values)))


def with_port_on(node: Node, network: str, template: Nic, **values: Any) -> Node:
    """Connect a node to a network through a new placeholder NIC."""
    node = with_placeholder(node, template, **values)
    interface = Interface(network=network, via=node.nics[-1].name)
    return replace(node, interfaces=(*node.interfaces, interface))


def move_interface(node: Node, interface: Interface, via: str) -> Node:
    """Move one of a node's interfaces to another NIC or to a virtual switch."""
    moved = replace(interface, via=via)
    interfaces = tuple(moved if other is interface else other for other in node.interfaces)
    return replace(node, interfaces=interfaces)
