"""Chooses a switch for each NIC, so that ports which back each other up do not fail together."""

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import replace
from typing import NamedTuple

from planner.engine.core.plan import Plan
from planner.engine.schema import Hba, Nic, Node

STORAGE = frozenset({"iscsi", "smb"})
TO_CLIENTS = frozenset({"management", "vm"})
BETWEEN_NODES = frozenset({"management", "cluster"})


class PortGroup(NamedTuple):
    """A NIC or the members of a team, with the host networks and the traffic that they carry."""

    nics: tuple[Nic, ...]
    networks: frozenset[str]
    purposes: frozenset[str]

    @property
    def is_for_storage(self) -> bool:
        return bool(self.purposes & STORAGE) and not self.purposes & TO_CLIENTS


def is_cabled_directly(port: Nic | Hba) -> bool:
    """Return whether a port is cabled to another node or to an array, without a switch."""
    return port.switch is None and bool(port.direct_cable or port.switch_port)


def port_groups(plan: Plan, node: Node) -> list[PortGroup]:
    """Return a node's NICs that are in use, grouped by team."""
    uses_by_nics: dict[tuple[Nic, ...], tuple[set[str], set[str]]] = {}
    for connection in plan.connections_by_node[node.name.casefold()]:
        networks, purposes = uses_by_nics.setdefault(connection.nics, (set(), set()))
        networks.add(connection.network.name)
        purposes.update(connection.network.purposes)
    for switch in plan.virtual_switches:
        nics = plan.nics_below(node, switch.name).nics
        _, purposes = uses_by_nics.setdefault(nics, (set(), set()))
        purposes.add("vm")
    return [
        PortGroup(nics, frozenset(networks), frozenset(purposes))
        for nics, (networks, purposes) in uses_by_nics.items()
        if nics
    ]


def ethernet_switches(plan: Plan, node: Node) -> list[str]:
    return [
        switch.name
        for switch in plan.switches
        if switch.kind == "ethernet" and switch.site in (None, node.site)
    ]


def switches_of(plan: Plan, network: str | None, site: str | None = None) -> list[str]:
    """Return the switches to which the nodes' NICs on a network are cabled.

    If ``site`` has nodes on the network, only those count.
    """
    connections = plan.connections_by_network.get((network or "").casefold(), ())
    local = [connection for connection in connections if site and connection.node.site == site]
    switches = [
        nic.switch for connection in local or connections for nic in connection.nics if nic.switch
    ]
    return list(dict.fromkeys(switches))


def with_cables(
    plan: Plan,
    node: Node,
    nics_to_cable: Collection[str],
    switches_for: Callable[[PortGroup], Sequence[str]],
) -> Node:
    """Return the node with a switch for each of the named NICs that is in use.

    Each NIC gets the switch that has the fewest of its peers, the NICs that back it up.
    """
    groups = port_groups(plan, node)
    switch_by_nic = {nic.name: nic.switch for nic in node.nics}
    for group in groups:
        switches = list(switches_for(group))
        if group.purposes & {"cluster", "vm"} and "management" not in group.purposes:
            switches.reverse()  # management starts on the first switch
        for nic in group.nics:
            if switches and nic.name in nics_to_cable:
                peer_sets = _peer_sets(nic, group, groups)
                switch_by_nic[nic.name] = _least_shared_switch(switches, peer_sets, switch_by_nic)
    nics = tuple(
        replace(nic, switch=switch_by_nic[nic.name]) if nic.name in nics_to_cable else nic
        for nic in node.nics
    )
    return replace(node, nics=nics)


def _peer_sets(nic: Nic, group: PortGroup, groups: Sequence[PortGroup]) -> list[Sequence[Nic]]:
    """Return the sets of NICs to spread over the switches, the most important first.

    They are the NIC's team, the team's ports on its card, the storage paths, and the paths between
    the nodes.
    """
    on_same_card = [peer for peer in group.nics if nic.card and peer.card == nic.card]
    peer_sets: list[Sequence[Nic]] = [group.nics, on_same_card]
    for purposes in (STORAGE, BETWEEN_NODES):
        if group.purposes & purposes:
            paths = [other for other in groups if other.purposes & purposes]
            peer_sets.append([peer for path in paths for peer in path.nics])
    return peer_sets


def _least_shared_switch(
    switches: Sequence[str], peer_sets: list[Sequence[Nic]], switch_by_nic: Mapping[str, str | None]
) -> str:
    def peer_counts(switch: str) -> list[int]:
        return [sum(switch_by_nic[peer.name] == switch for peer in peers) for peers in peer_sets]

    return min(switches, key=peer_counts)
