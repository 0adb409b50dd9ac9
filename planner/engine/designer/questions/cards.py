"""Reads and writes the network cards of each kind of server.

A plan has no card objects, only NICs (ports) that name their card. Reading groups the first node's
NICs into rows. Writing matches each row with the NICs that it came from, so that they keep details
such as their model.

The answer ``cards`` is about the first node and those like it, and ``node_cards`` about the others.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import replace
from itertools import product
from typing import TYPE_CHECKING, Any, NamedTuple

from planner.engine.core.editing.assumptions import confirm, is_assumed
from planner.engine.core.grouping import by_key
from planner.engine.core.paths import Names, map_parts, path, with_value
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import existing_device
from planner.engine.core.running.kept_hosts import kept_hosts, kept_node_names
from planner.engine.core.running.ownership import existing_server
from planner.engine.core.text.name_series import next_name
from planner.engine.designer.assumptions import assume_changes, assume_values, with_entered
from planner.engine.designer.networks.nic_cards import Rdma, card_model, nic_kind, usual_nics
from planner.engine.designer.networks.unlike_cards import min_port_count, unlike_nodes
from planner.engine.designer.questions.certification import with_model
from planner.engine.rules.checks.network.bandwidth import FAST_GBPS
from planner.engine.schema import Nic, Node

if TYPE_CHECKING:
    from planner.engine.designer.questions.answers import Answers

CARD_FIELDS = ("card", "speed_gbps", "rdma")  # the fields of a NIC that a card gives
CARD_PATTERNS = [f"nodes/*/nics/*/{field}" for field in CARD_FIELDS]
# The other fields of a NIC that all ports of a card have in common
SHARED_FIELDS = ("model", "certification", "driver", "firmware", "sr_iov", "slot", "mtu", "owned")


class Card(NamedTuple):
    """A row in the table of cards. A card with two types of port has two rows.

    ``assumed`` names the ``CARD_FIELDS`` whose values are assumed.
    """

    name: str
    ports: int
    speed_gbps: float  # 0 if it is not set
    rdma: Rdma = "none"
    assumed: frozenset[str] = frozenset()

    @property
    def is_entered(self) -> bool:
        """Return whether the user confirmed that the card exists. Its speed may be assumed."""
        return "card" not in self.assumed


class NodeCards(NamedTuple):
    """The cards of a node, given by name or by index. Without any, it has those of the first."""

    node: str | int
    cards: tuple[Card, ...]


class CardPort(NamedTuple):
    """A port, with its card's row and its number on that card, both counted from 0."""

    name: str
    row: int
    number: int


def _nics_by_card(plan: Plan) -> list[list[Nic]]:
    nics = plan.nodes[0].nics if plan.nodes else ()
    return list(by_key(((nic.card, nic_kind(nic)), nic) for nic in nics).values())


def cards(plan: Plan) -> tuple[Card, ...]:
    return cards_of(plan, _nodes_like_first(plan))


def cards_of(plan: Plan, nodes: Sequence[Node]) -> tuple[Card, ...]:
    """Return the cards that these nodes all have."""
    kind = with_value(plan, "nodes", tuple(nodes))
    return tuple(_describe_card(kind, nics) for nics in _nics_by_card(kind))


def node_cards(plan: Plan) -> tuple[NodeCards, ...]:
    names = unlike_nodes(plan)
    return tuple(
        NodeCards(node.name, cards_of(plan, [node])) for node in plan.nodes if node.name in names
    )


def own_cards_of_hosts(plan: Plan) -> tuple[NodeCards, ...]:
    """Return the installed cards of the kept hosts for which the designer has ordered more."""
    entries = []
    for _, node in kept_hosts(plan):
        ordered = [
            ("nodes", node.name, "nics", nic.name) for nic in node.nics if nic.owned is False
        ]
        if ordered and all(is_assumed(plan, *names, "speed_gbps") for names in ordered):
            entries.append(NodeCards(node.name, cards_of(plan, [existing_server(node)])))
    return tuple(entries)


def _nodes_like_first(plan: Plan) -> list[Node]:
    names = unlike_nodes(plan)
    return [node for node in plan.nodes if node.name not in names]


def _describe_card(plan: Plan, nics: Sequence[Nic]) -> Card:
    nic_paths = [("nodes", node.name, "nics", nic.name) for node in plan.nodes for nic in nics]
    assumed_fields = set()
    for field in CARD_FIELDS:
        if any(is_assumed(plan, *nic_path, field) for nic_path in nic_paths):
            assumed_fields.add(field)
    speed_gbps, rdma = nic_kind(nics[0])
    return Card(nics[0].card or "", len(nics), speed_gbps, rdma, frozenset(assumed_fields))


def added_card(existing: Sequence[Card], ports: int) -> Card:
    """Return one more card, whose ports are like those of the last."""
    name = next_name(f"Card {len(existing)}", (card.name for card in existing))
    return Card(name, ports, existing[-1].speed_gbps, existing[-1].rdma)


def _existing_nics_by_row(plan: Plan, new_cards: Sequence[Card]) -> list[list[Nic]]:
    """Match the plan's cards with the new ones: exactly, then by name, and the rest in order."""

    def has_same_name(card: Card, nic: Nic) -> bool:
        return card.name == (nic.card or "")

    def is_identical(card: Card, nic: Nic) -> bool:
        return has_same_name(card, nic) and nic_kind(nic) == (card.speed_gbps, card.rdma)

    unmatched = _nics_by_card(plan)
    nics_by_row: dict[int, list[Nic]] = {}
    for is_match in (is_identical, has_same_name):
        for row, card in enumerate(new_cards):
            matches = [nics for nics in unmatched if is_match(card, nics[0])]
            if matches and row not in nics_by_row:
                nics_by_row[row] = matches[0]
                unmatched.remove(matches[0])
    remaining = iter(unmatched)
    return [nics_by_row.get(row) or next(remaining, []) for row in range(len(new_cards))]


def card_ports(plan: Plan, new_cards: Sequence[Card]) -> list[CardPort]:
    """Name the cards' ports. They are numbered in order, unless the existing names must stay."""
    if _has_entered_port_details(plan) or _has_these_cards(plan, new_cards):
        return _ports_with_existing_names(plan, new_cards)
    ports: list[CardPort] = []
    for row, card in enumerate(new_cards):
        for number in range(card.ports):
            ports.append(CardPort(f"NIC{len(ports) + 1}", row, number))
    return ports


def _ports_with_existing_names(plan: Plan, new_cards: Sequence[Card]) -> list[CardPort]:
    """Return the ports in the plan's order, followed by the added ones."""
    existing_nics = _existing_nics_by_row(plan, new_cards)
    names = [nic.name for nic in plan.nodes[0].nics]
    ports = []
    for row, card in enumerate(new_cards):
        for number in range(card.ports):
            if number < len(existing_nics[row]):
                name = existing_nics[row][number].name
            else:
                name = _name_for_added_port(plan, card, names)
                names.append(name)
            ports.append(CardPort(name, row, number))
    return sorted(ports, key=lambda port: names.index(port.name))


def _name_for_added_port(plan: Plan, card: Card, used_names: Sequence[str]) -> str:
    """Return the name of a port that a change has removed from the card, or else a new name."""
    if node_today := existing_device(plan, plan.nodes[0]):
        for nic in node_today.nics:
            if (nic.card or "") == card.name and nic.name not in used_names:
                return nic.name
    return next_name(f"NIC{len(used_names)}", used_names)


def _has_entered_port_details(plan: Plan) -> bool:
    """Return whether a port's name or cabling is entered, so that it must not be renumbered."""
    node = plan.nodes[0]
    return existing_device(plan, node) is not None or any(
        getattr(nic, field) and not is_assumed(plan, "nodes", node.name, "nics", nic.name, field)
        for nic in node.nics
        for field in ("name", "switch", "switch_port", "port", "cable")
    )


def _has_these_cards(plan: Plan, new_cards: Sequence[Card]) -> bool:
    """Return whether the plan already has these cards, so that its ports keep their names.

    If the plan has a layout, neither the cards' names nor which values are assumed matter.
    """
    has_layout = bool(plan.nodes[0].interfaces)
    if not has_layout:  # An answer file counts on its ports being numbered in order.
        return tuple(new_cards) == cards(plan)
    old_cards = cards(plan)
    return len(new_cards) == len(old_cards) and all(
        map(_has_same_ports, old_cards, new_cards, strict=False)
    )


def _has_same_ports(old: Card, new: Card) -> bool:
    """Ignore a suggested speed, which follows the card's model."""
    has_same_speed = old.speed_gbps == new.speed_gbps or "speed_gbps" in old.assumed & new.assumed
    return has_same_speed and (old.ports, old.rdma) == (new.ports, new.rdma)


def _as_entered(rows: Sequence[Card]) -> list[Card]:
    return [card._replace(assumed=frozenset()) for card in rows]


def with_cards(plan: Plan, answers: Answers) -> Plan:
    if not answers.cards:
        return plan
    nodes = _nodes_like_first(plan)
    if plan.connections:  # A first layout is designed for identical nodes.
        own_cards = _cards_by_node(plan, answers)
        nodes = [node for node in nodes if not own_cards.get(node.name)]
    return _with_cards_in(plan, nodes, answers.cards, card_ports(plan, answers.cards))


def with_node_cards(plan: Plan, answers: Answers) -> Plan:
    plan = _with_speed_of_hosts(plan, _cards_by_node(plan, answers))
    for name, own_cards in _cards_by_node(plan, answers).items():
        node = plan.node_by_name[name.casefold()]
        rows = tuple(_with_usual_ports(card, plan) for card in own_cards)
        if not rows or _as_entered(rows) == _as_entered(cards(plan)):
            if name in unlike_nodes(plan) or rows:
                plan = _with_cards_in(
                    plan, [node], rows or cards(plan), card_ports(plan, cards(plan))
                )
        elif rows != cards_of(plan, [node]):
            plan = _with_own_cards(plan, node, rows)
    return plan


def _has_suggested_cards(plan: Plan) -> bool:
    is_new = not plan.nodes[0].owned
    return is_new and all("speed_gbps" in card.assumed for card in cards(plan))


def _with_speed_of_hosts(plan: Plan, own_cards: Mapping[str, Sequence[Card]]) -> Plan:
    """Slow the suggested cards down to those of the kept hosts, before the two are matched."""
    speeds = [
        max((card.speed_gbps for card in rows), default=0)
        for name, rows in own_cards.items()
        if name in kept_node_names(plan)
    ]
    speed_gbps = min((speed for speed in speeds if speed >= FAST_GBPS), default=None)
    if speed_gbps is None or not _has_suggested_cards(plan):
        return plan
    rows = [card._replace(speed_gbps=min(card.speed_gbps, speed_gbps)) for card in cards(plan)]
    return _with_cards_in(plan, _nodes_like_first(plan), rows, card_ports(plan, cards(plan)))


def _with_own_cards(plan: Plan, node: Node, own_rows: Sequence[Card]) -> Plan:
    """Give a node its cards. A kept host's ports are named like those of the first node.

    The cards that it lacks are ordered, unless it has enough ports to serve beside entered cards.
    """
    rows = list(cards(plan))
    first_ports = card_ports(plan, rows)
    own_ports = _stand_ins(rows, first_ports, own_rows)
    ordered = [port for port in first_ports if port.name not in own_ports]
    has_enough = sum(card.ports for card in own_rows) >= min_port_count(plan)
    keeps_own_layout = ordered and has_enough and not _has_suggested_cards(plan)
    if node.name not in kept_node_names(plan) or keeps_own_layout:
        ports = card_ports(replace(plan, nodes=(node,)), own_rows)
        return _with_cards_in(plan, [node], own_rows, ports)

    ports = [own_ports.get(port.name, port) for port in first_ports]
    for row, card in enumerate(rows):
        if any(own.name.casefold() == card.name.casefold() for own in own_rows):
            rows[row] = card._replace(name=added_card([*rows, *own_rows], card.ports).name)
    used = {(port.row, port.number) for port in own_ports.values()}
    for row, card in enumerate(own_rows, len(rows)):
        for number in range(card.ports):
            if (row, number) not in used:
                name = next_name(f"NIC{len(ports)}", [port.name for port in ports])
                ports.append(CardPort(name, row, number))
    plan = _with_cards_in(plan, [node], [*rows, *own_rows], ports)
    paths = (("nodes", node.name, "nics", port.name, "owned") for port in ordered)
    return with_entered(plan, dict.fromkeys(paths, False))


def _stand_ins(
    rows: Sequence[Card], ports: Sequence[CardPort], own_rows: Sequence[Card]
) -> dict[str, CardPort]:
    """Find a host's card for each of the first node's. Its rows are counted after ``rows``."""
    taken = [0] * len(own_rows)
    stand_ins = {}
    for row, card in enumerate(rows):
        kind = _best_kind(card, own_rows)
        suitable = [
            index
            for index, own in enumerate(own_rows)
            if (own.speed_gbps, own.rdma) == kind and own.ports - taken[index] >= card.ports
        ]
        if not suitable:
            continue
        index = min(suitable, key=taken.__getitem__)
        for port in ports:
            if port.row == row:
                stand_ins[port.name] = CardPort(port.name, len(rows) + index, taken[index])
                taken[index] += 1
    return stand_ins


def _best_kind(card: Card, own_rows: Sequence[Card]) -> tuple[float, Rdma] | None:
    """Return the speed and RDMA type that most ports have which are as good as the card's."""
    ports_by_kind: Counter[tuple[float, Rdma]] = Counter()
    for own in own_rows:
        if own.speed_gbps >= card.speed_gbps and card.rdma in ("none", own.rdma):
            ports_by_kind[own.speed_gbps, own.rdma] += own.ports
    return max(ports_by_kind, key=ports_by_kind.__getitem__, default=None)


def _cards_by_node(plan: Plan, answers: Answers) -> dict[str, tuple[Card, ...]]:
    """Return the answer ``node_cards`` by name, for the further nodes that the plan still has."""
    return {
        node.name: entry.cards
        for index, node in enumerate(plan.nodes[1:], 1)
        for entry in answers.node_cards
        if entry.node in (node.name, index)
    }


def _with_usual_ports(card: Card, plan: Plan) -> Card:
    """Fill in the type of a card that is left to the designer."""
    if card.speed_gbps or "speed_gbps" not in card.assumed:
        return card
    speed_gbps, rdma = usual_nics(plan)[0]
    return card._replace(speed_gbps=speed_gbps, rdma=rdma)


def _with_cards_in(
    plan: Plan, nodes: Sequence[Node], rows: Sequence[Card], ports: Sequence[CardPort]
) -> Plan:
    """Replace the NICs of nodes that have the same cards."""
    node_names = [node.name for node in nodes]
    existing_nics = _existing_nics_by_row(replace(plan, nodes=tuple(nodes)), rows)

    def replace_nics(_: Names, node: Node) -> Node:
        if node.name not in node_names:
            return node
        nic_by_name = {nic.name: nic for nic in node.nics}
        new_nics = []
        for port in ports:
            card_nics = [nic_by_name[nic.name] for nic in existing_nics[port.row]]
            nic = nic_by_name.get(port.name) or Nic(name=port.name)
            new_nics.append(_put_on_card(nic, rows[port.row], card_nics))
        return replace(node, nics=tuple(new_nics))

    plan = assume_changes(plan, map_parts(plan, "nodes/*", replace_nics))
    return _mark_entered_fields(plan, node_names, rows, ports)


def _mark_entered_fields(
    plan: Plan, node_names: Sequence[str], rows: Sequence[Card], ports: Sequence[CardPort]
) -> Plan:
    """Mark each port's ``CARD_FIELDS`` as entered or assumed, as they are in its card's row."""
    all_values = []
    entered_paths = set()
    for node_name, port, field in product(node_names, ports, CARD_FIELDS):
        names = ("nodes", node_name, "nics", port.name, field)
        all_values.append(names)
        if field not in rows[port.row].assumed:
            entered_paths.add(path(*names))
    return confirm(assume_values(plan, all_values), entered_paths, CARD_PATTERNS)


def _put_on_card(nic: Nic, card: Card, card_nics: Sequence[Nic]) -> Nic:
    """Return a port with the values of its card, whose existing ports are ``card_nics``."""
    if nic in card_nics:
        template = nic
    elif card_nics:
        template = card_nics[0]
    else:
        template = Nic(name=nic.name)
    is_other_type = template.speed_gbps and nic_kind(template) != (card.speed_gbps, card.rdma)
    if is_other_type and not template.model:
        template = replace(template, certification=None)  # It applied to the former type of card.
    if card.name != template.card and (model := card_model(card.name)):
        has_own_model = template.model not in (None, card_model(template.card or ""))
        template = template if has_own_model else with_model(template, model)
    values: dict[str, Any] = {field: getattr(template, field) for field in SHARED_FIELDS}
    if template.sr_iov is None:
        values["sr_iov"] = nic.sr_iov
    return replace(
        nic, card=card.name or None, speed_gbps=card.speed_gbps or None, rdma=card.rdma, **values
    )
