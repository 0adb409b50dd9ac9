"""Build steps that test the nodes' connections to a file server and keep SMB traffic on them."""

from collections.abc import Iterator

from planner.engine.analysis.connections.file_servers import port_networks, storage_networks
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.documents.build_steps.command_line import ON, argument, command
from planner.engine.documents.build_steps.model import Step, each_node
from planner.engine.documents.build_steps.plan_terms import (
    interface_alias,
    networks_text,
)
from planner.engine.documents.build_steps.repetition import Variable, per_node
from planner.engine.schema import Node, StorageArray


def file_server_steps(plan: Plan) -> Iterator[Step]:
    if servers := [server for server in plan.arrays_of("smb") if storage_networks(plan, server)]:
        yield _ping(plan, servers)
    if servers := constrained_servers(plan):
        yield _constrain(plan, servers)


def constrained_servers(plan: Plan) -> list[StorageArray]:
    """Return the file servers for which the build keeps SMB Multichannel on storage networks."""
    if plan.is_existing:
        return []
    return [server for server in plan.arrays_of("smb") if _needs_constraint(plan, server)]


def _needs_constraint(plan: Plan, server: StorageArray) -> bool:
    """Return whether a server is only on storage networks, while the nodes have others too."""
    networks = storage_networks(plan, server)
    if not networks or networks != port_networks(plan, server):
        return False
    return any(connection.network not in networks for connection in plan.connections)


def _ping(plan: Plan, servers: list[StorageArray]) -> Step:
    sentences = []
    addresses = []
    for server in servers:
        networks = storage_networks(plan, server)
        names = {network.name.casefold() for network in networks}
        ports = [port for port in server.ports if (port.network or "").casefold() in names]
        addresses += [port.address for port in ports if port.address]
        sentences.append(f"Ping each address of {server.name} on {networks_text(networks)}.")
        if not server.ports or not all(port.address for port in server.ports):
            sentences.append("Ask the storage team for any addresses that you do not have.")
    return each_node(
        plan,
        "Test connectivity to the file server",
        key="ping-file-server",
        how=(*sentences, "The file server must allow ICMP echo requests."),
        commands=(f"ping {argument(address, 'address')}" for address in addresses),
        expected="Every address responds.",
    )


def _constrain(plan: Plan, servers: list[StorageArray]) -> Step:
    def constrain(node: Node, _: Variable) -> Iterator[str]:
        connections = plan.connections_by_node[node.name.casefold()]
        for server in servers:
            networks = storage_networks(plan, server)
            aliases = [
                interface_alias(plan, connection)
                for connection in connections
                if connection.network in networks
            ]
            for name in _server_names(plan, server):
                yield command(
                    "New-SmbMultichannelConstraint",
                    ServerName=name,
                    InterfaceAlias=list(dict.fromkeys(aliases)),
                    Force=ON,
                )

    return each_node(
        plan,
        "Restrict SMB Multichannel",
        key="constrain-smb-multichannel",
        how=per_node(plan.nodes, constrain),
        expected="Get-SmbMultichannelConstraint lists only the storage adapters for "
        f"{and_list(server.name for server in servers)}.",
    )


def _server_names(plan: Plan, server: StorageArray) -> Iterator[str]:
    """Yield the names by which the VMs' paths refer to a file server."""
    yield server.name
    host = (plan.host.vm_path or "").lstrip("\\").partition("\\")[0]
    if host.casefold().startswith(f"{server.name}.".casefold()):
        yield host
