"""Fits the cluster's network layout to the nodes that have other cards than the first.

Networks, teams and virtual switches belong to the whole cluster, so they are laid out for the first
node. Any other kind of server then gives each of that node's teams and single ports its best match.
If it has too few ports, the host networks that can share one move to virtual NICs.
"""

from collections import Counter
from collections.abc import Sequence
from dataclasses import replace

from planner.engine.analysis.network_layout.cables import PortGroup, is_cabled_directly, port_groups
from planner.engine.core.grouping import by_key
from planner.engine.core.paths import with_value
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_node_names
from planner.engine.core.text.formatting import pluralize
from planner.engine.designer.networks.nic_cards import card_signature, has_like_cards, nic_kind
from planner.engine.designer.networks.port_layout import PATHS, has_virtual_nics
from planner.engine.designer.networks.port_traffic import fits_one_table, has_direct_nics
from planner.engine.designer.questions.question import AnswersError
from planner.engine.schema import Nic, Node


def fits_card_tables(plan: Plan) -> bool:
    """Return whether the first node's table of ports and each node's cards describe a plan."""
    if has_like_cards(plan):
        return fits_one_table(plan)
    if not plan.nodes or not all(node.nics and node.interfaces for node in plan.nodes):
        return False
    networks = {
        tuple(sorted(interface.network for interface in node.interfaces)) for node in plan.nodes
    }
    if len(networks) > 1 and not has_direct_nics(plan):
        return False
    return fits_one_table(with_first_cards(plan, unlike_nodes(plan)))


def unlike_nodes(plan: Plan) -> set[str]:
    """Return the names of the nodes that have other cards than the first."""
    return {
        node.name for node in plan.nodes if card_signature(node) != card_signature(plan.nodes[0])
    }


def with_first_cards(plan: Plan, node_names: set[str]) -> Plan:
    """Return a draft in which these nodes have the first one's NICs, and use them as it does."""
    nodes = [
        _as_twin(node, plan.nodes[0]) if node.name in node_names else node for node in plan.nodes
    ]
    return with_value(plan, "nodes", tuple(nodes))


def _as_twin(node: Node, first: Node) -> Node:
    direct_names = {nic.name for nic in first.nics if is_cabled_directly(nic)}
    # Each direct cable is a network of its own, so those are paired in order, under the key "".
    vias_by_network = by_key(
        ("" if interface.via in direct_names else interface.network, interface.via)
        for interface in first.interfaces
    )
    interfaces = []
    for interface in node.interfaces:
        vias = vias_by_network.get(interface.network) or vias_by_network.get("")
        interfaces.append(replace(interface, via=vias.pop(0)) if vias else interface)
    return replace(node, nics=first.nics, interfaces=tuple(interfaces))


def with_own_nics(plan: Plan, twin: Node, nics: Sequence[Nic]) -> Node:
    """Give a node of a ``with_first_cards`` draft its real NICs, or raise ``AnswersError``."""
    groups = sorted(port_groups(plan, twin), key=_importance)
    has_same_cards = card_signature(twin) == card_signature(replace(twin, nics=tuple(nics)))
    if has_same_cards or _has_same_ports(plan, twin, nics):
        model_by_nic = {nic.name: nic for nic in twin.nics}
    else:
        model_by_nic = _match_ports(plan, twin, groups, nics)
    new_vias = {model.name: name for name, model in model_by_nic.items()}

    interfaces = []
    for connection in plan.connections_by_node[twin.name.casefold()]:
        via = connection.interface.via
        if not any(nic.name in new_vias for nic in connection.nics):
            via = _shared_switch(plan) or via
        interfaces.append(replace(connection.interface, via=new_vias.get(via, via)))
    connected_nics = tuple(_connected_like(nic, model_by_nic.get(nic.name)) for nic in nics)
    return replace(twin, nics=connected_nics, interfaces=tuple(interfaces))


def _has_same_ports(plan: Plan, twin: Node, nics: Sequence[Nic]) -> bool:
    """Return whether a kept host has the first node's ports by name, type and grouping."""
    own = {nic.name: nic for nic in nics}
    if twin.name not in kept_node_names(plan):
        return False
    if not all(nic.name in own and nic_kind(own[nic.name]) == nic_kind(nic) for nic in twin.nics):
        return False
    own_cards = by_key((nic.card, own[nic.name].card) for nic in twin.nics)
    return all(len(set(names)) == 1 for names in own_cards.values())


def _importance(group: PortGroup) -> tuple[bool, ...]:
    """Return a sort key that puts the traffic first that needs the best ports."""
    lacks_traffic = (kind not in group.purposes for kind in ("vm", "live_migration", "management"))
    return (not group.is_for_storage, *lacks_traffic)


def _shared_switch(plan: Plan) -> str | None:
    """Return a virtual switch on which the host may have further virtual NICs."""
    if not has_virtual_nics(plan):
        return None
    shared = (
        switch for switch in plan.virtual_switches if switch.allow_management_os and switch.via
    )
    return next((switch.name for switch in shared), None)


def _match_ports(
    plan: Plan, twin: Node, groups: Sequence[PortGroup], nics: Sequence[Nic]
) -> dict[str, Nic]:
    """Map the name of each NIC that gets a duty to the twin's NIC that has this duty."""
    counts = _port_counts(plan, twin, groups, len(nics))
    # A virtual switch names its uplink for all nodes.
    uplinks = {switch.via for switch in plan.virtual_switches}
    model_by_nic = {nic.name: nic for nic in twin.nics if nic.name in uplinks}
    if missing := sorted(model_by_nic.keys() - {nic.name for nic in nics}):
        message = (
            f"The VMs use {missing[0]} on every node, but {twin.name} has no such port. Add a "
            "card, or put the VMs on a team."
        )
        raise AnswersError("node_cards", message)

    free_nics = [nic for nic in nics if nic.name not in model_by_nic]
    storage_nics: list[Nic] = []
    for group, count in zip(groups, counts, strict=True):
        if not count or group.nics[0].name in uplinks:
            continue
        peers = storage_nics if group.is_for_storage else []
        candidates = _best_kind(free_nics, group, count)
        for model in _alternating_switches(group.nics)[: min(count, len(candidates))]:
            nic = _on_least_used_card(candidates, peers)
            model_by_nic[nic.name] = model
            peers.append(nic)
            candidates.remove(nic)
            free_nics.remove(nic)
    return model_by_nic


def _port_counts(plan: Plan, twin: Node, groups: Sequence[PortGroup], total: int) -> list[int]:
    """Share out the ports: first one for each group that needs its own, and then a second."""
    counts = [1 if _needs_own_port(plan, group) else 0 for group in groups]
    if sum(counts) > total:
        message = (
            f"{twin.name} has {pluralize(total, 'port')}, but this layout needs at least "
            f"{sum(counts)}. Add a card, or let more traffic share a port."
        )
        raise AnswersError("node_cards", message)
    for limit in (PATHS, total):
        for index, group in enumerate(groups):
            counts[index] = min(len(group.nics), limit, counts[index] + total - sum(counts))
    return counts


def min_port_count(plan: Plan) -> int:
    """Return the fewest ports with which a node can carry the first one's layout."""
    return sum(_needs_own_port(plan, group) for group in port_groups(plan, plan.nodes[0]))


def _needs_own_port(plan: Plan, group: PortGroup) -> bool:
    if group.is_for_storage or "vm" in group.purposes or not _shared_switch(plan):
        return True
    return any(nic.team or is_cabled_directly(nic) for nic in group.nics)


def _best_kind(free_nics: Sequence[Nic], group: PortGroup, count: int) -> list[Nic]:
    """Return the free ports of the kind that suits a group, whose members must be alike."""
    _, group_rdma = nic_kind(group.nics[0])

    def suitability(nics: list[Nic]) -> tuple[int, bool, float]:
        speed_gbps, rdma = nic_kind(nics[0])
        speaks_same_rdma = "smb" in group.purposes and group_rdma != "none" and rdma == group_rdma
        return min(len(nics), count, PATHS), speaks_same_rdma, speed_gbps

    return max(by_key((nic_kind(nic), nic) for nic in free_nics).values(), key=suitability)


def _alternating_switches(nics: Sequence[Nic]) -> list[Nic]:
    """Order a team's members so that even its first two are on different switches."""
    nics_by_switch = by_key((nic.switch, nic) for nic in nics)
    return sorted(nics, key=lambda nic: nics_by_switch[nic.switch].index(nic))


def _on_least_used_card(candidates: Sequence[Nic], peers: Sequence[Nic]) -> Nic:
    used = Counter(nic.card for nic in peers)
    free = Counter(nic.card for nic in candidates)
    return min(candidates, key=lambda nic: (used[nic.card], -free[nic.card]))


def _connected_like(nic: Nic, model: Nic | None) -> Nic:
    """Give a NIC the team and the switch of its model. Later stages complete the cable."""
    model = model or Nic(name=nic.name)
    stays_on_switch = nic.switch and nic.switch == model.switch
    return replace(
        nic,
        team=model.team,
        switch=model.switch,
        switch_port=nic.switch_port if stays_on_switch else None,
        direct_cable=is_cabled_directly(model) or None,
    )
