"""Derives host adapter settings, such as VLAN tagging and MTU, from a node's connections.

The data file for the build scripts and the switch port settings both use them.
"""

from collections.abc import Iterator

from planner.engine.analysis.connections.file_servers import port_networks
from planner.engine.analysis.connections.storage_paths import network_of
from planner.engine.core.hardware.host_ports import is_direct
from planner.engine.core.hardware.hosted_arrays import physical_arrays
from planner.engine.core.hardware.traffic_classes import ROCE
from planner.engine.core.plan import Connection, Plan
from planner.engine.documents.build_steps.plan_terms import (
    behind_switch_or_team,
    jumbo_mtu,
    vlan_adapters,
)
from planner.engine.schema import Network, Node, StorageArray

ONLY_ISCSI = {"iscsi"}


def needs_tag(connection: Connection) -> bool:
    """Return whether a connection's VLAN tag must be set on the physical NIC itself.

    This applies to a RoCE NIC that is on a VLAN without a virtual switch or team, because the RoCE
    traffic priority is carried in the VLAN tag.
    """
    return (
        not behind_switch_or_team(connection)
        and bool(connection.network.vlan)
        and any(nic.rdma in ROCE for nic in connection.nics)
    )


def host_tags(connection: Connection) -> bool:
    """Return whether the host adds this network's VLAN tag, in a virtual switch or RoCE NIC."""
    in_switch = connection.virtual_switch is not None and bool(connection.network.vlan)
    return in_switch or needs_tag(connection)


def is_tagged(plan: Plan, connection: Connection) -> bool:
    """Return whether a network is tagged on the switch port, by the host or a team interface."""
    team = connection.team
    on_team = team is not None and connection in vlan_adapters(plan, team, connection.node)
    return on_team or host_tags(connection)


def serves_iscsi_alone(connection: Connection) -> bool:
    """Return whether a NIC is used only for iSCSI, so that SMB can be unbound from it."""
    return set(connection.network.purposes) == ONLY_ISCSI and not behind_switch_or_team(connection)


def is_direct_iscsi(connection: Connection) -> bool:
    """Return whether a connection is cabled directly to an iSCSI array, and to no other node."""
    is_cabled = bool(connection.nics) and all(map(is_direct, connection.nics))
    return is_cabled and "iscsi" in connection.network.purposes


def storage_on(plan: Plan, network: Network) -> Iterator[StorageArray]:
    """Yield the arrays and file servers that have a port on a network, or will need one."""
    for array in physical_arrays(plan):
        kind = plan.type_of(array)
        if kind == "smb" and network in port_networks(plan, array):
            yield array
        elif kind == "iscsi" and "iscsi" in network.purposes:
            networks = [network_of(plan, port) for port in array.ports]
            are_ports_unassigned = not any(networks)
            if network in networks or are_ports_unassigned:
                yield array


def adapter_mtu(connection: Connection) -> int | None:
    """Return the jumbo frame MTU to set on a host adapter, or None if there is none to set.

    A team without a virtual switch takes its MTU from its member NICs.
    """
    if connection.team is not None and connection.virtual_switch is None:
        return None
    return jumbo_mtu(connection.network)


def temporary_interface(plan: Plan, node: Node) -> Connection | None:
    """Return the management connection whose IP address must first go on a physical NIC.

    A node joins the domain before Hyper-V is installed, so it has no virtual switch yet. Return
    None if no temporary address is needed.
    """
    connections = plan.connections_by_node[node.name.casefold()]
    management = [
        connection for connection in connections if "management" in connection.network.purposes
    ]
    for connection in management:
        if not behind_switch_or_team(connection):
            return None  # this NIC gets its permanent address right away
        if not connection.nics:
            return None
    return management[0] if management else None
