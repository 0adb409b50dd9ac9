"""Build steps that verify the connections between the nodes without changing them."""

from collections.abc import Iterable, Iterator

from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Connection, Plan
from planner.engine.documents.build_steps.command_line import literal
from planner.engine.documents.build_steps.model import Step, each_node
from planner.engine.documents.build_steps.name_lists import every_node
from planner.engine.documents.build_steps.networks.connections import is_direct_iscsi
from planner.engine.documents.build_steps.nodes.node_data import rdma_nics
from planner.engine.documents.build_steps.plan_terms import (
    behind_switch_or_team,
    jumbo_mtu,
)
from planner.engine.documents.build_steps.repetition import per_node
from planner.engine.schema import Node

# The size of the IP and ICMP headers of a ping, in bytes.
IPV4_HEADERS = 28
IPV6_HEADERS = 48
RDMA_CONNECTIONS = "netstat -xan"


def check_connections(
    plan: Plan, connections: Iterable[Connection], *, created_by: str
) -> Iterator[Step]:
    """Yield the step in which the nodes ping each other over ``connections``.

    ``created_by`` is the key of the last step that creates teams or virtual switches, if any.
    """
    targets = list(ping_targets(connections))
    if not targets:
        return
    firewall_note = ""
    if plan.host.firewall == "third_party":
        firewall_note = (
            f"Allow ICMP echo requests through the firewall on {every_node(plan, 'all nodes')}."
        )
    commands = per_node(plan.nodes, lambda node, _: _ping_commands(node, targets))
    has_virtual_adapters = any(map(behind_switch_or_team, targets))
    yield each_node(
        plan,
        "Test connectivity between the nodes",
        key="test-connectivity",
        before_script=firewall_note,
        script="Check-connections.ps1",
        how=(firewall_note, *commands),
        expected="Every address responds.",
        together=True,
        checks=created_by if has_virtual_adapters else "",
    )


def ping_targets(connections: Iterable[Connection]) -> Iterator[Connection]:
    """Yield the connections with an address that another node can reach, network by network."""
    connections_by_network = by_key(
        (connection.network.name, connection)
        for connection in connections
        if connection.interface.address and not is_direct_iscsi(connection)
    )
    for peers in connections_by_network.values():
        if len({peer.node.name for peer in peers}) > 1:
            yield from peers


def _ping_commands(node: Node, targets: list[Connection]) -> Iterator[str]:
    """Yield one command per packet size, which pings the targets on the node's networks."""
    node_networks = {target.network.name for target in targets if target.node is node}
    return ping_commands(target for target in targets if target.network.name in node_networks)


def ping_commands(targets: Iterable[Connection]) -> Iterator[str]:
    addresses_by_ping = by_key((_ping(target), target.interface.address) for target in targets)
    for ping, addresses in addresses_by_ping.items():
        yield f"{literal(addresses, 'address')} | ForEach-Object {{ {ping} $_ }}"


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
