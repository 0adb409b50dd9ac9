"""Proposal text on the network adapters and HBAs in a server."""

from collections import Counter
from collections.abc import Collection

from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.host_ports import physical_port, ports
from planner.engine.core.text.formatting import and_list, gbps
from planner.engine.documents.proposal.english.words import count_with_noun
from planner.engine.schema import Nic, Node

HBA_TYPES = {"fibre_channel": "Fibre Channel", "fcoe": "FCoE", "sas": "SAS", "iscsi": "iSCSI"}
SPREAD = "Each type of network port is spread across separate cards"


def adapters(nodes: Collection[Node]) -> str:
    """Describe the adapters of servers that share a price, or return "" if they have none.

    Ports are counted only if the count is certain and the same for every server.
    """
    descriptions = set(map(_counted_ports, nodes))
    if len(descriptions) == 1 and "" not in descriptions:
        spread = f". {SPREAD}" if all(map(_spreads_port_types, nodes)) else ""
        return f"{descriptions.pop()}{spread}"
    kinds = []
    if any(node.nics for node in nodes):
        kinds.append("network adapters")
    if any(node.hbas for node in nodes):
        kinds.append("storage adapters")
    return and_list(kinds)


def _spreads_port_types(node: Node) -> bool:
    """Return whether a server has several types of network port, each on more than one card.

    The text says so, because ordering one card for each type would lose that redundancy.
    """
    if any(nic.card is None for nic in node.nics):
        return False
    cards_by_type = by_key((_port_type(nic), nic.card) for nic in node.nics)
    return len(cards_by_type) > 1 and all(len(set(cards)) > 1 for cards in cards_by_type.values())


def _port_type(nic: Nic) -> tuple[float, bool]:
    """Return a NIC's speed and whether it supports RDMA."""
    return nic.speed_gbps or 0, nic.rdma not in (None, "none")


def _counted_ports(node: Node) -> str:
    """List a server's ports by type, or return "" if their number or type is uncertain."""
    shares_physical_ports = len(set(map(physical_port, ports(node)))) < len(ports(node))
    network = network_ports(node)
    if shares_physical_ports or not network or not all(hba.kind for hba in node.hbas):
        return ""
    kinds = Counter(
        f"{gbps(hba.speed_gbps) if hba.speed_gbps else ''} {HBA_TYPES[hba.kind]} port".lstrip()
        for hba in node.hbas
        if hba.kind
    )
    return and_list([*network, *(count_with_noun(count, kind) for kind, count in kinds.items())])


def network_ports(node: Node) -> tuple[str, ...]:
    """Count a server's network ports by type, or return () if the speed of any is unknown."""
    is_partitioned = len(set(map(physical_port, node.nics))) < len(node.nics)
    if is_partitioned or not all(nic.speed_gbps for nic in node.nics):
        return ()
    kinds = Counter(map(_port_type, node.nics))
    return tuple(
        count_with_noun(count, f"{gbps(speed)} {'RDMA ' if has_rdma else ''}network port")
        for (speed, has_rdma), count in sorted(kinds.items())
    )
