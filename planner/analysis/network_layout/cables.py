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
    carried: dict[tuple[Nic, ...], tuple[set[str], set[str]]] = {}
    for each in plan.connections_by_node[node.name.casefold()]:
        networks, purposes = carried.setdefault(each.nics, (set(), set()))
        networks.add(each.network.name)
        purposes.update(each.network.purposes)
    for switch in plan.virtual_switches:
        carried.setdefault(plan.nics_below(node, switch.name)[0], (set(), set()))[1].add("vm")
    return [PortGroup(nics, *map(frozenset, each)) for nics, each in carried.items() if nics]


def ethernet_switches(plan: Plan, node: Node) -> list[str]:
    return [e.name for e in plan.switches if e.kind == "ethernet" and e.site in (None, node.site)]


def switches_of(plan: Plan, network: str | None) -> list[str]:
    """Return the switches to which the nodes' NICs on a network are cabled."""
    connections = plan.connections_by_network.get((network or "").casefold(), ())
    return list(dict.fromkeys(e.switch for each in connections for e in each.nics if e.switch))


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
    groups, chosen = port_groups(plan, node), {nic.name: nic.switch for nic in node.nics}
    for group in groups:
        switches = list(switches_for(group))
        if group.purposes & {"cluster", "vm"} and "management" not in group.purposes:
            switches.reverse()  # management starts on the first switch
        partners = [
            [nic for each in groups if each.purposes & kind for nic in each.nics]
            for kind in (STORAGE, BETWEEN_NODES)
            if group.purposes & kind
        ]
        for nic in (each for each in group.nics if each.name in loose and switches):
            on_card = [each for each in group.nics if nic.card and each.card == nic.card]
            ends = [[chosen[e.name] for e in each] for each in (group.nics, on_card, *partners)]
            shared = {name: [each.count(name) for each in ends] for name in switches}
            chosen[nic.name] = min(shared, key=shared.__getitem__)
    nics = (replace(e, switch=chosen[e.name]) if e.name in loose else e for e in node.nics)
    return replace(node, nics=tuple(nics))
