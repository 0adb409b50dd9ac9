"""Reads and writes the network cards that every node has."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Any, NamedTuple

from planner.core.assumptions import confirm, is_assumed
from planner.core.grouping import by_key
from planner.core.name_series import next_name
from planner.core.paths import Names, map_parts, path
from planner.core.plan import Plan
from planner.designer.assumptions import assume_changes, assume_fields
from planner.designer.nic_cards import Rdma, nic_kind
from planner.schema import Nic

if TYPE_CHECKING:
    from planner.designer.questions.answers import Answers

FACTS = ("card", "speed_gbps", "rdma")  # the fields of a NIC that a card gives
FIELDS = [f"nodes/*/nics/*/{fact}" for fact in FACTS]
OF_MODEL = ("model", "certification", "driver", "firmware", "sr_iov", "slot", "mtu", "owned")


class Card(NamedTuple):
    """The like ports of a card. ``suggested`` holds the ``FACTS`` that nobody entered."""

    name: str
    ports: int
    speed_gbps: float
    rdma: Rdma = "none"
    suggested: frozenset[str] = frozenset()


class CardPort(NamedTuple):
    """A port, with its card's row and its number on that card, both counted from 0."""

    name: str
    row: int
    number: int


def _nics_by_card(plan: Plan) -> list[list[Nic]]:
    nics = plan.nodes[0].nics if plan.nodes else ()
    return list(by_key(((nic.card, nic_kind(nic)), nic) for nic in nics).values())


def cards(plan: Plan) -> tuple[Card, ...]:
    def card(nics: Sequence[Nic]) -> Card:
        places = [("nodes", node.name, "nics", nic.name) for node in plan.nodes for nic in nics]
        suggested = (
            fact for fact in FACTS if any(is_assumed(plan, *names, fact) for names in places)
        )
        return Card(nics[0].card or "", len(nics), *nic_kind(nics[0]), frozenset(suggested))

    return tuple(map(card, _nics_by_card(plan)))


def added_card(present: Sequence[Card], ports: int) -> Card:
    """Return one more card, whose ports are like those of the last."""
    name = next_name(f"Card {len(present)}", (card.name for card in present))
    return Card(name, ports, present[-1].speed_gbps, present[-1].rdma)


def _present_nics(plan: Plan, new_cards: Sequence[Card]) -> list[list[Nic]]:
    """Return each card's present NICs. A card is known by its name, or else by its position."""
    unmatched, nics_by_row = _nics_by_card(plan), dict[int, list[Nic]]()
    for facts in (len(FACTS), 1, 0):
        for row, card in enumerate(new_cards):
            card_facts = (card.name, card.speed_gbps, card.rdma)[:facts]
            like = (
                group
                for group in unmatched
                if (group[0].card or "", *nic_kind(group[0]))[:facts] == card_facts
            )
            if row not in nics_by_row and (nics := next(like, None)):
                nics_by_row[row] = nics
                unmatched.remove(nics)
    return [nics_by_row.get(row, []) for row in range(len(new_cards))]


def card_ports(plan: Plan, new_cards: Sequence[Card]) -> list[CardPort]:
    """Name the cards' ports. They are numbered in order, unless the present names are in use."""
    node = plan.nodes[0]
    places = [(row, number) for row, card in enumerate(new_cards) for number in range(card.ports)]
    are_in_use = any(
        getattr(nic, key) and not is_assumed(plan, "nodes", node.name, "nics", nic.name, key)
        for nic in node.nics
        for key in ("name", "switch", "switch_port", "port", "cable")
    )
    if not are_in_use and not _has_these_cards(plan, new_cards):
        return [CardPort(f"NIC{number}", *place) for number, place in enumerate(places, 1)]
    present, names, ports = _present_nics(plan, new_cards), [nic.name for nic in node.nics], []
    for row, number in places:
        if is_new := number >= len(present[row]):
            names.append(next_name(f"NIC{len(names)}", names))
        ports.append(CardPort(names[-1] if is_new else present[row][number].name, row, number))
    return sorted(ports, key=lambda port: names.index(port.name))


def _has_these_cards(plan: Plan, new_cards: Sequence[Card]) -> bool:
    """Return whether the cards are the plan's own, or only confirm those of a suggested layout."""

    def confirmed(card: Card) -> Card:
        return card._replace(suggested=frozenset())

    if not plan.nodes[0].interfaces:  # An answer file counts on its ports being numbered in order.
        return tuple(new_cards) == cards(plan)
    return list(map(confirmed, new_cards)) == list(map(confirmed, cards(plan)))


def with_cards(plan: Plan, answers: Answers) -> Plan:
    if not (new_cards := answers.cards):
        return plan
    ports, present = card_ports(plan, new_cards), _present_nics(plan, new_cards)

    def equipped(_: Names, nics: tuple[Nic, ...]) -> tuple[Nic, ...]:
        nic_by_name = {nic.name: nic for nic in nics}
        return tuple(
            _on_card(
                nic_by_name.get(name) or Nic(name=name),
                new_cards[row],
                [nic_by_name[nic.name] for nic in present[row]],
            )
            for name, row, _ in ports
        )

    new = assume_fields(assume_changes(plan, map_parts(plan, "nodes/*/nics", equipped)), *FIELDS)
    entered = {
        path("nodes", node.name, "nics", port.name, key)
        for node in plan.nodes
        for port in ports
        for key in FACTS
        if key not in new_cards[port.row].suggested
    }
    return confirm(new, entered, FIELDS)


def _on_card(nic: Nic, card: Card, present: Sequence[Nic]) -> Nic:
    """Return a port with the facts of its card. Another type of card has yet to be certified."""
    like = nic if nic in present else next(iter(present), Nic(name=nic.name))
    facts: dict[str, Any] = {key: getattr(like, key) for key in OF_MODEL}
    if like.speed_gbps and nic_kind(like) != (card.speed_gbps, card.rdma) and not like.model:
        facts["certification"] = None
    facts["sr_iov"] = nic.sr_iov if like.sr_iov is None else like.sr_iov
    return replace(
        nic, card=card.name or None, speed_gbps=card.speed_gbps or None, rdma=card.rdma, **facts
    )
