"""Chooses a switch for each NIC, so that ports which back each other up do not fail together."""

from collections.abc import Callable, Collection, Sequence
from dataclasses import replace
from typing import NamedTuple

from planner.core.plan import Plan
from planner.schema import Hba, Nic, Node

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
    traffic_by_nics: dict[tuple[Nic, ...], tuple[set[str], set[str]]] = {}
    for connection in plan.connections_by_node[node.name.casefold()]:
        networks, purposes = traffic_by_nics.setdefault(connection.nics, (set(), set()))
        networks.add(connection.network.name)
        purposes.update(connection.network.purposes)
    for switch in plan.virtual_switches:
        traffic_by_nics.setdefault(plan.nics_below(node, switch.name)[0], (set(), set()))[1].add(
            "vm"
        )
    return [
        PortGroup(nics, *map(frozenset, traffic))
        for nics, traffic in traffic_by_nics.items()
        if nics
    ]


def ethernet_switches(plan: Plan, node: Node) -> list[str]:
    return [
        switch.name
        for switch in plan.switches
        if switch.kind == "ethernet" and switch.site in (None, node.site)
    ]


def switches_of(plan: Plan, network: str | None) -> list[str]:
    """Return the switches to which the nodes' NICs on a network are cabled."""
    connections = plan.connections_by_network.get((network or "").casefold(), ())
    return list(
        dict.fromkeys(
            nic.switch for connection in connections for nic in connection.nics if nic.switch
        )
    )


def with_cables(
    plan: Plan,
    node: Node,
    loose: Collection[str],
    switches_for: Callable[[PortGroup], Sequence[str]],
) -> Node:
    """Return the node with a switch for each NIC in use that is named in ``loose``.

    The order of priority is to spread a team, the ports of one card in it, the storage paths, and
    the paths between the nodes.
    """
    groups, switch_by_nic = port_groups(plan, node), {nic.name: nic.switch for nic in node.nics}
    for group in groups:
        switches = list(switches_for(group))
        if group.purposes & {"cluster", "vm"} and "management" not in group.purposes:
            switches.reverse()  # management starts on the first switch
        partners = [
            [nic for other in groups if other.purposes & kind for nic in other.nics]
            for kind in (STORAGE, BETWEEN_NODES)
            if group.purposes & kind
        ]
        for nic in (member for member in group.nics if member.name in loose and switches):
            on_card = [member for member in group.nics if nic.card and member.card == nic.card]
            ends = [
                [switch_by_nic[peer.name] for peer in peers]
                for peers in (group.nics, on_card, *partners)
            ]
            shared = {name: [end.count(name) for end in ends] for name in switches}
            switch_by_nic[nic.name] = min(shared, key=shared.__getitem__)
    nics = (replace(e, switch=switch_by_nic[e.name]) if e.name in loose else e for e in node.nics)
    return replace(node, nics=tuple(nics))
