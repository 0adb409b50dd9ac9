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
FIELDS = [f"nodes/*/nics/*/{each}" for each in FACTS]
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
        places = [("nodes", node.name, "nics", e.name) for node in plan.nodes for e in nics]
        suggested = (e for e in FACTS if any(is_assumed(plan, *at, e) for at in places))
        return Card(nics[0].card or "", len(nics), *nic_kind(nics[0]), frozenset(suggested))

    return tuple(map(card, _nics_by_card(plan)))


def added_card(present: Sequence[Card], ports: int) -> Card:
    """Return one more card, whose ports are like those of the last."""
    name = next_name(f"Card {len(present)}", (each.name for each in present))
    return Card(name, ports, present[-1].speed_gbps, present[-1].rdma)


def _present_nics(plan: Plan, wanted: Sequence[Card]) -> list[list[Nic]]:
    """Return each card's present NICs. A card is known by its name, or else by its position."""
    left, found = _nics_by_card(plan), dict[int, list[Nic]]()
    for facts in (len(FACTS), 1, 0):
        for row, card in enumerate(wanted):
            own = (card.name, card.speed_gbps, card.rdma)[:facts]
            like = (e for e in left if (e[0].card or "", *nic_kind(e[0]))[:facts] == own)
            if row not in found and (nics := next(like, None)):
                found[row] = nics
                left.remove(nics)
    return [found.get(row, []) for row in range(len(wanted))]


def card_ports(plan: Plan, wanted: Sequence[Card]) -> list[CardPort]:
    """Name the cards' ports. They are numbered in order, unless the present names are in use."""
    node = plan.nodes[0]
    places = [(row, number) for row, card in enumerate(wanted) for number in range(card.ports)]
    are_in_use = any(
        getattr(nic, key) and not is_assumed(plan, "nodes", node.name, "nics", nic.name, key)
        for nic in node.nics
        for key in ("name", "switch", "switch_port", "port", "cable")
    )
    if not are_in_use and not _has_these_cards(plan, wanted):
        return [CardPort(f"NIC{n}", *place) for n, place in enumerate(places, 1)]
    present, names, ports = _present_nics(plan, wanted), [nic.name for nic in node.nics], []
    for row, number in places:
        if is_new := number >= len(present[row]):
            names.append(next_name(f"NIC{len(names)}", names))
        ports.append(CardPort(names[-1] if is_new else present[row][number].name, row, number))
    return sorted(ports, key=lambda port: names.index(port.name))


def _has_these_cards(plan: Plan, wanted: Sequence[Card]) -> bool:
    """Return whether the cards are the plan's own, or only confirm those of a suggested layout."""

    def confirmed(card: Card) -> Card:
        return card._replace(suggested=frozenset())

    if not plan.nodes[0].interfaces:  # An answer file counts on its ports being numbered in order.
        return tuple(wanted) == cards(plan)
    return list(map(confirmed, wanted)) == list(map(confirmed, cards(plan)))


def with_cards(plan: Plan, answers: Answers) -> Plan:
    if not (wanted := answers.cards):
        return plan
    ports, present = card_ports(plan, wanted), _present_nics(plan, wanted)

    def equipped(_: Names, nics: tuple[Nic, ...]) -> tuple[Nic, ...]:
        own = {nic.name: nic for nic in nics}
        return tuple(
            _on_card(
                own.get(name) or Nic(name=name), wanted[row], [own[e.name] for e in present[row]]
            )
            for name, row, _ in ports
        )

    new = assume_fields(assume_changes(plan, map_parts(plan, "nodes/*/nics", equipped)), *FIELDS)
    entered = {
        path("nodes", node.name, "nics", port.name, key)
        for node in plan.nodes
        for port in ports
        for key in FACTS
        if key not in wanted[port.row].suggested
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
