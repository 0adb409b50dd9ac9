"""Instructions for the adapter settings that no command can change on older Windows versions."""

from collections.abc import Iterable, Iterator, Sequence

from planner.engine.core.plan import Connection, Plan, at_least
from planner.engine.core.text.formatting import and_list
from planner.engine.documents.build_steps.networks.connections import serves_iscsi_alone
from planner.engine.documents.build_steps.plan_terms import (
    has_server_core,
    interface_alias,
    jumbo_mtu,
)


def in_driver(plan: Plan) -> str:
    """Return where to change a NIC driver setting, which Server Core has no dialog for."""
    return "with the NIC vendor's tools" if has_server_core(plan) else "in the driver properties"


def adapter_order(plan: Plan, connections: Sequence[Connection]) -> Iterator[str]:
    """Yield the instruction to put the management adapter first in the binding order.

    The order determines name resolution in Windows Server 2012 R2 and earlier.
    """
    nics = [
        interface_alias(plan, connection)
        for connection in connections
        if "management" in connection.network.purposes
    ]
    if at_least(plan.oldest_version, "2016") or not nics:
        return
    if has_server_core(plan):
        yield f"Use Microsoft's nvspbind tool to move “{nics[0]}” to the top of the binding order."
    else:
        yield (
            f"In Network Connections, open Advanced Settings and move “{nics[0]}” to the top of "
            "the list."
        )


def unbind_smb(plan: Plan, connections: Sequence[Connection]) -> Iterator[str]:
    iscsi_connections = filter(serves_iscsi_alone, connections)
    nics = dict.fromkeys(connection.interface.via for connection in iscsi_connections)
    if nics:
        start = "Use Microsoft's nvspbind tool to" if has_server_core(plan) else "Manually"
        yield (
            f"{start} unbind “Client for Microsoft Networks” and “File and Printer Sharing” from "
            f"{and_list(nics)}."
        )


def frame_size(plan: Plan, connections: Iterable[Connection]) -> Iterator[str]:
    """Yield the instruction to enable jumbo frames on the NICs below ``connections``."""
    nics = []
    max_mtu = 0
    for connection in connections:
        if mtu := jumbo_mtu(connection.network):
            nics += [nic.name for nic in connection.nics]
            max_mtu = max(max_mtu, mtu)
    if nics:
        names = and_list(dict.fromkeys(nics))
        yield f"Set the jumbo frame size of {names} to {max_mtu:,} bytes {in_driver(plan)}."
