"""Finds the ports that back each other up, and the switch that can back up another."""

from collections.abc import Iterator
from typing import Literal, NamedTuple

from planner.engine.analysis.connections.storage_paths import fabric_of, network_of
from planner.engine.analysis.connections.switch_networks import switches_by_network, uplinked
from planner.engine.analysis.network_layout.cables import port_groups
from planner.engine.core.grouping import by_key
from planner.engine.core.paths import Names
from planner.engine.core.plan import Plan
from planner.engine.schema import Node, StorageArray, Switch

Role = Literal["lan", "storage"]


class CabledPort(NamedTuple):
    """A port of a node or an array. ``network`` is set only for a storage path."""

    path: Names
    switch: str | None
    network: str | None


class RedundantGroup(NamedTuple):
    """Ports that should not fail together."""

    ports: list[CabledPort]
    is_for_storage: bool

    @property
    def switches(self) -> set[str | None]:
        return {port.switch for port in self.ports}

    @property
    def has_several_networks(self) -> bool:
        return len({port.network for port in self.ports}) > 1


def redundant_groups(plan: Plan) -> Iterator[RedundantGroup]:
    for node in plan.nodes:
        yield from _node_groups(plan, node)
    for array in plan.storage.arrays:
        yield from _array_groups(plan, array)


def _node_groups(plan: Plan, node: Node) -> Iterator[RedundantGroup]:
    """Yield each team, and then the single storage NICs, the other single NICs and the HBAs."""
    storage_nics = []
    other_nics = []
    for group in port_groups(plan, node):
        is_storage_path = group.is_for_storage and len(group.nics) == 1
        network = min(group.networks) if is_storage_path else None
        ports = [
            CabledPort(("nodes", node.name, "nics", nic.name), nic.switch, network)
            for nic in group.nics
        ]
        if len(ports) > 1:
            yield RedundantGroup(ports, group.is_for_storage)
        elif is_storage_path:
            storage_nics += ports
        else:
            other_nics += ports
    yield RedundantGroup(storage_nics, is_for_storage=True)
    yield RedundantGroup(other_nics, is_for_storage=False)
    hbas = [
        CabledPort(("nodes", node.name, "hbas", hba.name), hba.switch, hba.network)
        for hba in node.hbas
        if hba.switch
    ]
    yield RedundantGroup(hbas, is_for_storage=True)


def _array_groups(plan: Plan, array: StorageArray) -> Iterator[RedundantGroup]:
    """Yield a group for each controller, or one for the array if a controller has only one port."""
    ports_by_controller = by_key((port.controller, port) for port in array.ports if port.switch)
    port_lists = list(ports_by_controller.values())
    if any(len(ports) == 1 for ports in port_lists):
        port_lists = [list(array.ports)]
    for ports in port_lists:
        members = []
        for port in ports:
            network = network_of(plan, port)
            path = ("storage", "arrays", array.name, "ports", port.name)
            members.append(CabledPort(path, port.switch, network.name if network else None))
        yield RedundantGroup(members, is_for_storage=True)


def groups_on_one_switch(plan: Plan, kind: str) -> dict[Switch, list[RedundantGroup]]:
    """Return, for each switch of a kind, the groups of several ports that depend on it alone."""
    groups_by_switch: dict[Switch, list[RedundantGroup]] = {}
    for group in redundant_groups(plan):
        if len(group.ports) > 1 and len(group.switches) == 1:
            switch = _find_switch(plan, group.ports[0].switch)
            if switch and switch.kind == kind:
                groups_by_switch.setdefault(switch, []).append(group)
    return groups_by_switch


def partner_of(plan: Plan, name: str | None) -> str | None:
    """Return the name of the switch that is best suited to back up this one, if there is any.

    The first choice is an independent switch with the same role. The second is a linked switch that
    is in use, and the last is another member of the same stack.
    """
    switch = _find_switch(plan, name)
    if switch is None:
        return None
    roles = _switch_roles(plan)
    peers = _peers(plan, switch)
    independent = [peer for peer in peers if fabric_of(plan, peer.name) != fabric_of(plan, name)]
    for peer in independent:
        if _can_share_role(plan, switch, peer, roles):
            return peer.name
    for peer in independent:
        if _are_linked(switch, peer) and peer.name in roles:
            return peer.name
    for peer in peers:
        if peer.kind == "ethernet" and peer not in independent:
            return peer.name
    return None


def _switch_roles(plan: Plan) -> dict[str | None, Role]:
    """Return the role of each switch that is in use. A storage switch carries nothing else."""
    roles: dict[str | None, Role] = {}
    for group in redundant_groups(plan):
        for name in group.switches:
            if group.is_for_storage:
                roles.setdefault(name, "storage")
            else:
                roles[name] = "lan"
    return roles


def _can_share_role(
    plan: Plan, switch: Switch, peer: Switch, roles: dict[str | None, Role]
) -> bool:
    """Return whether a peer has the switch's role, or is an unused switch of the same model."""
    role = roles.get(switch.name, "storage")
    if switch.kind == "ethernet" and role == "lan" and not _share_lan(plan, switch, peer):
        return False  # A team needs the same LAN on both switches.
    if peer.name in roles:
        return roles[peer.name] == role
    is_for_bmcs = any(node.management_switch == peer.name for node in plan.nodes)
    return peer.model == switch.model and not is_for_bmcs


def _find_switch(plan: Plan, name: str | None) -> Switch | None:
    return plan.switch_by_name.get((name or "").casefold())


def _peers(plan: Plan, switch: Switch) -> list[Switch]:
    return [
        other
        for other in plan.switches
        if other is not switch and other.kind == switch.kind and other.site == switch.site
    ]


def _are_linked(first: Switch, second: Switch) -> bool:
    return second.name in first.connected_to or first.name in second.connected_to


def _share_lan(plan: Plan, first: Switch, second: Switch) -> bool:
    if _are_linked(first, second):
        return True
    switches_on_lan = set(uplinked(plan))
    for network in plan.networks_for("management", "vm"):
        switches_on_lan.update(switches_by_network(plan)[network.name])
    return first.name in switches_on_lan and second.name in switches_on_lan
