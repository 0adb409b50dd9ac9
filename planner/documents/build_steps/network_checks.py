"""Build steps that verify the connections between the nodes without changing them."""

from collections.abc import Iterable, Iterator
from itertools import chain

from planner.core.grouping import by_key
from planner.core.plan import Connection, Plan
from planner.documents.build_steps.command_line import literal
from planner.documents.build_steps.connections import is_direct_iscsi
from planner.documents.build_steps.model import Step, each_node
from planner.documents.build_steps.node_data import rdma_nics
from planner.documents.build_steps.plan_terms import (
    behind_switch_or_team,
    jumbo_mtu,
)
from planner.documents.build_steps.repetition import Variable, per_node
from planner.schema import Node

IPV4_HEADERS, IPV6_HEADERS = 28, 48  # with the ICMP header, in bytes
RDMA_CONNECTIONS = "netstat -xan"


def check_connections(
    plan: Plan, connections: Iterable[Connection], *, created_by: str
) -> Iterator[Step]:
    """Yield the step that pings the nodes on those of the connections that have a peer.

    ``created_by`` is the key of the last step that creates teams or virtual switches, if any.
    """
    networks = by_key(
        (connection.network.name, connection)
        for connection in connections
        if connection.interface.address and not is_direct_iscsi(connection)
    )
    shared = [
        peers
        for peers in networks.values()
        if len({connection.node.name for connection in peers}) > 1
    ]

    def pings(node: Node, _: Variable) -> Iterator[str]:
        node_networks = (
            peers for peers in shared if any(connection.node is node for connection in peers)
        )
        by_size = by_key(
            (_ping(connection), connection.interface.address)
            for peers in node_networks
            for connection in peers
        )
        for ping, addresses in by_size.items():
            yield f"{literal(addresses, 'address')} | ForEach-Object {{ {ping} $_ }}"

    firewall = "Allow ICMP echo requests through the firewall on all nodes." * (
        plan.host.firewall == "third_party"
    )
    has_virtual_adapters = any(map(behind_switch_or_team, chain.from_iterable(shared)))
    if shared:
        yield each_node(
            plan,
            "Test connectivity between the nodes",
            key="test-connectivity",
            before_script=firewall,
            script="Check-connections.ps1",
            how=(firewall, *per_node(plan.nodes, pings)),
            expected="Every address responds.",
            together=True,
            checks=created_by if has_virtual_adapters else "",
        )


def _ping(target: Connection) -> str:
    mtu = jumbo_mtu(target.network)
    if mtu is None:
        return "ping"
    if ":" in (target.interface.address or ""):
        return f"ping -l {mtu - IPV6_HEADERS}"
    return f"ping -f -l {mtu - IPV4_HEADERS}"


def check_rdma(plan: Plan) -> Iterator[Step]:
    names = [node.name for node in plan.nodes if rdma_nics(node)]
    other = "the other" if len(plan.nodes) == 2 else "another"
    if len(names) > 1:
        yield each_node(
            plan,
            "Verify that SMB uses RDMA",
            key="check-rdma",
            before_script=f"Start copying a large file from {other} node, and leave it running.",
            nodes=names,
            script="Check-RDMA.ps1",
            how=f"While you copy a large file from {other} node, list the connections.",
            expected=(
                "ClientRdmaCapable and ServerRdmaCapable are True for the RDMA networks, and "
                "netstat lists connections as well as listeners."
            ),
            commands=(
                "Get-SmbMultichannelConnection | Format-Table -Property ServerName, "
                "ServerIpAddress, ClientRdmaCapable, ServerRdmaCapable",
                RDMA_CONNECTIONS,
            ),
            unscripted=(RDMA_CONNECTIONS,),
            together=True,
        )
