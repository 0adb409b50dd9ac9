"""Gives the nodes a redundant port layout, with new cards where they have too few ports.

``layout`` drafts which ports a node needs, and ``port_assignment`` maps those to its real NICs.
This module tries that with more and more expensive cards, and moves the traffic and the cables.

A *spread* says how many cards each team and the storage paths must span. The more cards, the more
robust the layout.
"""

from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from itertools import combinations_with_replacement
from typing import Any, NamedTuple

from planner.engine.analysis.network_layout.cables import STORAGE, port_groups
from planner.engine.analysis.network_layout.free_ranges import RangeTooSmallError
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.host_ports import physical_port
from planner.engine.core.hardware.known_hardware.adapters import ONBOARD
from planner.engine.core.paths import map_parts
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.running.baseline import is_client_hardware
from planner.engine.core.text.formatting import and_list, gbps
from planner.engine.core.text.name_series import next_name
from planner.engine.designer.edit import Edit
from planner.engine.designer.networks.nic_cards import MAX_NICS, nic_kind
from planner.engine.designer.networks.port_layout import FAST_GBPS
from planner.engine.designer.stages import cable_ends
from planner.engine.offers.adapter_materials import ports_to_order
from planner.engine.recommendation.change import Outcome, RecommendedChange
from planner.engine.recommendation.costs import card_cost
from planner.engine.recommendation.goals import has_two_ports_with_iscsi
from planner.engine.recommendation.remedies.draft_ports import connections_for
from planner.engine.recommendation.remedies.layout import (
    fast_migration_layout,
    redundant_layout,
    with_live_migration_on,
)
from planner.engine.recommendation.remedies.new_parts import NO_SLOT, server_change, to_buy
from planner.engine.recommendation.remedies.ordered_cards import with_cards_as_ordered
from planner.engine.recommendation.remedies.port_assignment import (
    Assignment,
    Port,
    Spread,
    assign,
    max_useful_gbps,
    needs_of,
)
from planner.engine.recommendation.remedies.port_cautions import cautions
from planner.engine.recommendation.remedies.port_names import with_apt_port_names
from planner.engine.recommendation.remedies.switch_speeds import (
    has_only_slow_switches,
    slow_switches,
    with_fast_switches,
)
from planner.engine.recommendation.remedies.upgrade_room import slot_check
from planner.engine.schema import Nic, Node

# The fields of a NIC that move to another port along with its traffic.
WIRING_FIELDS = ("team", "switch", "switch_port", "direct_cable", "cable", "mtu")
SPREADS = (  # from the most robust to the least
    Spread(team_cards=2, storage_cards=2),
    Spread(team_cards=2, storage_cards=1),
    Spread(team_cards=1, storage_cards=2),
    Spread(team_cards=1, storage_cards=1),
)
MAX_FOUR_PORT_GBPS = 25
CARD_SIZES = {1: "single-port", 2: "two-port", 4: "four-port"}
FAST_NIC = Nic(name="NIC", speed_gbps=FAST_GBPS, rdma="none", sr_iov=False)
# What the rules recommend for Storage Spaces Direct. iWARP needs no switch configuration.
POOL_NIC = Nic(name="NIC", speed_gbps=25, rdma="iwarp", sr_iov=False)
SHARED_ISCSI = (
    "This is a compromise: a node survives the loss of a port or cable, but iSCSI shares the team "
    "with other traffic, which remains a risk. A card with four ports would avoid that."
)
PIN_ISCSI = (
    "Map each iSCSI virtual NIC to its own team member with Set-VMNetworkAdapterTeamMapping, and "
    "confirm that the array's vendor supports iSCSI over SET."
)


class NewCard(NamedTuple):
    template: Nic
    port_count: int

    @property
    def cost(self) -> float:
        return card_cost([self.template] * self.port_count)


@dataclass(frozen=True)
class Rewiring:
    """A step that changes the layout, and adds the ``cards`` to each node that needs them."""

    cards: tuple[NewCard, ...]
    spread: Spread
    draft_layout: Callable[[Plan], Plan | None]
    buys_switches: bool = False  # even if a running cluster's own may have fast ports

    def __call__(self, plan: Plan) -> Outcome | None:
        draft = self.draft_layout(plan)
        if draft is None:
            return None
        nodes = self.rewire_nodes(plan, draft)
        if not nodes or nodes == plan.nodes:
            return None
        new_plan = replace(draft, nodes=nodes)
        new_plan = cable_ends.plug_direct_nics.run(
            new_plan, Edit(plan, new_plan, overrides_entered=True)
        )
        if any(card.template == POOL_NIC for card in self.cards):
            new_plan = _with_live_migration_on_pool_nics(new_plan)
        if self.cards:
            new_plan = self._with_fast_migration(self._with_fast_team(new_plan))
        switch_notes: tuple[str, ...] = ()
        if self.buys_switches or (has_only_slow_switches(plan) and not plan.is_existing):
            new_plan, switch_notes = with_fast_switches(plan, new_plan)
        new_plan, renames = with_apt_port_names(plan, new_plan)
        change = self._describe(plan, new_plan)
        new_plan, rewired_plan = with_cards_as_ordered(plan, new_plan), new_plan
        if dropped := _cards_of(rewired_plan) - _cards_of(new_plan):
            notice = f"Do not order {and_list(sorted(dropped))}, which no traffic needs any more."
            change = replace(change, actions=(*change.actions, notice))
        if widened := _cards_with_more_ports(rewired_plan, new_plan):
            notice = f"The order has {and_list(widened)} in the next usual size, with a spare port."
            change = replace(change, actions=(*change.actions, notice))
        change = replace(change, actions=(*renames, *change.actions))
        if switch_notes:
            title = f"{change.title}, with switches to match"
            change = replace(change, title=title, actions=(*switch_notes, *change.actions))
        return new_plan, change

    def _with_fast_team(self, plan: Plan) -> Plan:
        """Move the VMs to the fast ports that are left over, if their switches have fast links."""
        teamed_nics = [nic for node in plan.nodes for nic in node.nics if nic.team]
        switches = {nic.switch for nic in teamed_nics if _is_slow(nic)}
        if not switches or not switches.isdisjoint(slow_switches(plan)):
            return plan
        draft = map_parts(plan, "nodes/*/nics/*", lambda _, nic: _fast(nic) if nic.team else nic)
        nodes = replace(self, cards=()).rewire_nodes(plan, draft)
        return replace(plan, nodes=nodes) if nodes else plan

    def _with_fast_migration(self, plan: Plan) -> Plan:
        """Let live migration share a fast team, which costs nothing."""
        draft = fast_migration_layout(plan) if self.spread.team_cards > 1 else None
        if draft is None:
            return plan
        nodes = replace(self, cards=()).rewire_nodes(plan, draft)
        return replace(draft, nodes=nodes) if nodes else plan

    def _describe(self, plan: Plan, new_plan: Plan) -> RecommendedChange:
        nodes = new_plan.nodes
        nodes_with_cards = [
            new for old, new in zip(plan.nodes, nodes, strict=True) if len(new.nics) > len(old.nics)
        ]
        names = [node.name for node in nodes_with_cards]
        parts = tuple(
            ("nodes", node.name, "nics", node.nics[-1].name) for node in nodes_with_cards or nodes
        )
        change = RecommendedChange("ports", "Reassign the network ports", parts=parts)
        if names:
            old_node, new_node = plan.node_by_name[names[0].casefold()], nodes_with_cards[0]
            ordered_cards, enlarged_cards = _cards_to_order(new_plan, old_node, new_node)
            cards = _cards_text(ordered_cards or self.cards)
            change = replace(
                change,
                title=f"Add {cards} to {{nodes}}",
                actions=(slot_check(plan, names), *enlarged_cards),
                objection=NO_SLOT,
            )
            ordered_with = f"{cards} in addition"
            if any(_nics_on_larger_cards(plan, node, self.cards) for node in plan.nodes):
                ordered_with = "two-port cards instead of single-port ones"
            change = server_change(plan, names, change, ordered_with=ordered_with)
        actions = (*change.actions, *cautions(plan, new_plan))
        teams = (connection.team for connection in connections_for(new_plan, "iscsi"))
        if has_two_ports_with_iscsi(new_plan) and any(
            team and team.kind == "set" for team in teams
        ):
            return replace(change, actions=(*actions, PIN_ISCSI), alternative=SHARED_ISCSI)
        return replace(change, actions=actions)

    def rewire_nodes(self, plan: Plan, draft: Plan) -> tuple[Node, ...] | None:
        """Return the draft's nodes with real ports, or None if a node has too few."""
        dedicated_nics = {(vm.dedicated_nic or "").casefold() for vm in plan.vms}

        def may_reassign(port: Nic | Port) -> bool:
            return port.name.casefold() not in dedicated_nics

        def free_ports(nics: Sequence[Nic]) -> tuple[Port, ...]:
            return tuple(Port.from_nic(nic) for nic in nics if may_reassign(nic))

        nodes = []
        for node, draft_node in zip(plan.nodes, draft.nodes, strict=True):
            needs = needs_of(draft, draft_node, self.spread)
            needs = tuple(need for need in needs if may_reassign(need.ports[0]))
            nics = node.nics
            assignment = assign(needs, free_ports(nics))
            if assignment is None:
                nics = _nics_on_larger_cards(plan, node, self.cards) or nics_with_cards(
                    node, self.cards
                )
                assignment = assign(needs, free_ports(nics))
            if assignment is None:
                return None
            nics = tuple(_without_onboard_model(node, nic) for nic in nics)
            used_nics = [nic for group in port_groups(plan, node) for nic in group.nics]
            formerly_used = {nic.name for nic in used_nics if may_reassign(nic)}
            nodes.append(_apply_assignment(draft_node, nics, assignment, formerly_used))
        return tuple(nodes)


def _with_live_migration_on_pool_nics(plan: Plan) -> Plan:
    """Let live migration use the new storage ports, which are the nodes' only fast ones."""
    names = [
        network.name
        for network in plan.networks_for("smb")
        if network.cluster_use == "cluster_only"
        and len(plan.connections_by_network[network.name.casefold()]) >= len(plan.nodes)
    ]
    return with_live_migration_on(plan, names) if names else plan


def rewirings(plan: Plan, others: Sequence[Plan], *, isolates_iscsi: bool) -> Iterator[Rewiring]:
    """Yield the most robust layout for each purchase, unless a cheaper one was as robust."""
    # A step keeps the function that makes its draft, because it may later run on a changed plan.
    draft_by_function: dict[Callable[[Plan], Plan | None], Plan] = {}
    for converged in _convergence_levels(plan):
        draft_layout = partial(
            _draft_layout, converged=converged, others=others, isolates_iscsi=isolates_iscsi
        )
        if draft := draft_layout(plan):
            draft_by_function[draft_layout] = draft

    def first_feasible(cards: tuple[NewCard, ...], spreads: Sequence[Spread]) -> Rewiring | None:
        for spread in spreads:
            for make_draft, drafted_plan in draft_by_function.items():
                rewiring = Rewiring(cards, spread, make_draft)
                if rewiring.rewire_nodes(plan, drafted_plan):
                    return rewiring
        return None

    spreads_to_try: Sequence[Spread] = SPREADS
    for cards in _card_purchases(plan):
        if step := first_feasible(cards, spreads_to_try):
            yield step
            # A more expensive purchase is worth it only for a more robust spread.
            spreads_to_try = SPREADS[: SPREADS.index(step.spread)]


def fast_rewiring(plan: Plan, others: Sequence[Plan]) -> Rewiring | None:
    """Return the cheapest layout that has all traffic on fast ports of two cards."""
    converged = _convergence_levels(plan)[-1]

    def draft_layout(slow_plan: Plan) -> Plan | None:
        draft = _draft_layout(slow_plan, converged, others, isolates_iscsi=True)
        return draft and map_parts(draft, "nodes/*/nics/*", lambda _, nic: _fast(nic))

    draft = draft_layout(plan)
    for cards in _card_purchases(plan):
        rewiring = Rewiring(cards, SPREADS[0], draft_layout, buys_switches=True)
        if draft and rewiring.rewire_nodes(plan, draft):
            return rewiring
    return None


def _cards_with_more_ports(before: Plan, after: Plan) -> list[str]:
    names = {nic.name for node in before.nodes for nic in node.nics}
    added = (nic for node in after.nodes for nic in node.nics if nic.name not in names)
    return sorted({nic.card for nic in added if nic.card})


def _cards_of(plan: Plan) -> set[str]:
    return {nic.card for node in plan.nodes for nic in node.nics if nic.card}


def _is_slow(nic: Nic) -> bool:
    return 0 < (nic.speed_gbps or 0) < FAST_GBPS


def _fast(nic: Nic) -> Nic:
    return replace(nic, speed_gbps=FAST_GBPS) if _is_slow(nic) else nic


def shared_port_rewirings(plan: Plan, others: Sequence[Plan]) -> Iterator[Rewiring]:
    """Yield layouts for servers that take no card, in which even storage shares the VMs' team."""
    if at_least(plan.oldest_version, "2016"):
        converged = _convergence_levels(plan)[-1] | STORAGE
        draft_layout = partial(
            _draft_layout, converged=converged, others=others, isolates_iscsi=True
        )
        for team_cards in (2, 1):
            yield Rewiring((), Spread(team_cards, storage_cards=1), draft_layout)


def _convergence_levels(plan: Plan) -> list[frozenset[str]]:
    """Return the sets of traffic that may share the VMs' team, the smaller one first."""
    if at_least(plan.oldest_version, "2012"):
        return [frozenset({"management"}), frozenset({"management", "cluster", "live_migration"})]
    # An older virtual switch has only one adapter for the host.
    return [frozenset(), frozenset({"management"})]


def _draft_layout(
    plan: Plan, converged: frozenset[str], others: Sequence[Plan], *, isolates_iscsi: bool
) -> Plan | None:
    try:
        return redundant_layout(plan, converged, others, isolates_iscsi=isolates_iscsi)
    except RangeTooSmallError:  # The problem is then listed as remaining.
        return None


def _card_purchases(plan: Plan) -> list[tuple[NewCard, ...]]:
    """Return the ways to add up to two cards to a node, the cheapest (none at all) first."""
    card_types = []
    for nic in _nic_types_to_buy(plan, plan.nodes[0]):
        port_counts = {2, 4} if (nic.speed_gbps or 0) <= MAX_FOUR_PORT_GBPS else {2}
        own_counts = _port_counts_of_model(plan.nodes[0], nic.model) or port_counts
        for count in sorted(port_counts | own_counts):
            template = nic if count in own_counts else to_buy(nic, same_model=False)
            card_types.append(NewCard(template, count))

    max_new_ports = max(0, MAX_NICS - max(len(node.nics) for node in plan.nodes))
    purchases = []
    for card_count in (0, 1, 2):
        for cards in combinations_with_replacement(card_types, card_count):
            if sum(card.port_count for card in cards) <= max_new_ports:
                purchases.append(cards)
    return sorted(purchases, key=lambda cards: sum(card.cost for card in cards))


def _port_counts_of_model(node: Node, model: str | None) -> set[int]:
    """Return the sizes of a node's add-in cards of a model. Another size is another model."""
    ports_by_card = by_key(
        (nic.card, physical_port(nic))
        for nic in node.nics
        if model and nic.model == model and nic.card and not ONBOARD.search(nic.card)
    )
    return {len(set(ports)) for ports in ports_by_card.values()} & CARD_SIZES.keys()


def _nic_types_to_buy(plan: Plan, node: Node) -> list[Nic]:
    """Return fast types of NIC, and slow ones if the node or one of its switches has no others."""
    no_wiring: dict[str, Any] = dict.fromkeys((*WIRING_FIELDS, "port", "slot"))
    # One NIC of each kind serves as the template for a new card.
    nic_by_kind = {Port.from_nic(nic).kind: nic for nic in node.nics if nic.speed_gbps}
    nics = [replace(to_buy(nic), **no_wiring) for nic in nic_by_kind.values()]
    if fast_nics := [nic for nic in nics if (nic.speed_gbps or 0) >= FAST_GBPS]:
        has_slow_switch = any(max_useful_gbps(plan, nic) < FAST_GBPS for nic in node.nics)
        return nics if has_slow_switch else fast_nics
    if plan.has_storage("storage_spaces_direct"):
        return [*nics, POOL_NIC]
    return [*nics, FAST_NIC]


def nics_with_cards(node: Node, cards: Sequence[NewCard]) -> tuple[Nic, ...]:
    nics = list(node.nics)
    hba_cards = {hba.card or "" for hba in node.hbas}
    for card in cards:
        nic_cards = {nic.card or "" for nic in nics}
        card_name = next_name(f"Card {len(nic_cards)}", nic_cards | hba_cards)
        for _ in range(card.port_count):
            name = next_name(f"NIC{len(nics)}", (nic.name for nic in nics))
            nics.append(replace(card.template, name=name, card=card_name))
    return tuple(nics)


def _nics_on_larger_cards(plan: Plan, node: Node, cards: Sequence[NewCard]) -> tuple[Nic, ...]:
    """Put the added ports on a new server's single-port cards, or return () if they do not fit."""
    if is_client_hardware(plan, node):
        return ()
    port_counts = Counter(nic.card for nic in node.nics)
    lone_nics = [
        nic
        for nic in node.nics
        if nic.card and port_counts[nic.card] == 1 and not (nic.model or ONBOARD.search(nic.card))
    ]
    nics = list(node.nics)
    for added in nics_with_cards(node, cards)[len(nics) :]:
        partner = next((nic for nic in lone_nics if nic_kind(nic) == nic_kind(added)), None)
        if partner is None:
            return ()
        lone_nics.remove(partner)
        nics.append(replace(added, card=partner.card))
    return tuple(nics)


def _without_onboard_model(node: Node, nic: Nic) -> Nic:
    """Leave a new card's model open if the node has that model only on its mainboard."""
    cards = [other.card or "" for other in node.nics if other.model == nic.model]
    if nic in node.nics or not all(map(ONBOARD.search, cards)):
        return nic
    return replace(nic, model=None, certification=None)


def _apply_assignment(
    draft_node: Node, nics: Sequence[Nic], assignment: Assignment, formerly_used: set[str]
) -> Node:
    """Move the traffic and the cables to the assigned NICs, and unplug those that are left over."""
    draft_by_real_name = {
        assignment[nic.name]: nic for nic in draft_node.nics if nic.name in assignment
    }
    no_wiring: dict[str, Any] = dict.fromkeys(WIRING_FIELDS)
    new_nics = []
    for nic in nics:
        if nic.name in draft_by_real_name:
            new_nics.append(_wire_like(nic, draft_by_real_name[nic.name]))
        elif nic.name in formerly_used:
            new_nics.append(replace(nic, **no_wiring))
        else:
            new_nics.append(nic)

    real_names = {draft_name.casefold(): name for draft_name, name in assignment.items()}
    interfaces = tuple(
        replace(interface, via=real_names.get(interface.via.casefold(), interface.via))
        for interface in draft_node.interfaces
    )
    return replace(draft_node, nics=tuple(new_nics), interfaces=interfaces)


def _wire_like(nic: Nic, draft_nic: Nic) -> Nic:
    """Give a NIC the draft's wiring. It keeps its cable if that leads to the right switch."""
    wiring = {field: getattr(draft_nic, field) for field in WIRING_FIELDS}
    if draft_nic.name != nic.name and draft_nic.switch:
        keeps_cable = nic.switch == draft_nic.switch
        wiring["switch_port"] = nic.switch_port if keeps_cable else None
        wiring["cable"] = nic.cable if keeps_cable else None
    return replace(nic, **wiring)


def _cards_to_order(plan: Plan, old: Node, new: Node) -> tuple[list[NewCard], list[str]]:
    """Return a node's added cards as the order list has them, and notes on others that grow."""
    old_names = {nic.card for nic in old.nics}
    added, notes = [], []
    for name, nics in by_key((nic.card, nic) for nic in new.nics if nic.card).items():
        port_count = ports_to_order(plan, new, nics)
        if name not in old_names:
            added.append(NewCard(nics[0], port_count))
        elif port_count > len(nics):
            notes.append(
                f"Order {name} as a {_size_text(port_count)} card too, because the cards of a SET "
                "team must be identical."
            )
    return added, notes


def _size_text(port_count: int) -> str:
    return (CARD_SIZES | {3: "three-port"}).get(port_count, f"{port_count}-port")


def _cards_text(cards: Sequence[NewCard]) -> str:
    kinds: Counter[str] = Counter()
    for card in cards:
        kinds[f"{_size_text(card.port_count)} {gbps(card.template.speed_gbps)} card"] += 1
    return and_list(f"a {kind}" if count == 1 else f"two {kind}s" for kind, count in kinds.items())
