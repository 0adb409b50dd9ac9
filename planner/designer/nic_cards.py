"""The types of NIC port, and how a node's ports are spread over dual-port cards."""

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import replace
from itertools import count, cycle, islice
from math import ceil
from typing import Literal, cast

from planner.core.name_series import extend_names
from planner.core.paths import Names, map_parts
from planner.core.plan import Plan, at_least
from planner.schema import Nic

Rdma = Literal["none", "roce_v2", "iwarp"]
NicKind = tuple[float, Rdma]  # Gbit/s and RDMA type

USUAL_NIC_PORTS = 4
MAX_NICS = 16
PORTS_PER_CARD = 2
SPEEDS_OF_ONE_CARD = ({1, 10}, {10, 25}, {40, 100})  # Gbit/s of 10GBASE-T, SFP28 and QSFP28 ports


def nic_kind(nic: Nic) -> NicKind:
    """Return a NIC's speed and RDMA type. The speed is 0 if it is not set."""
    return nic.speed_gbps or 0, cast("Rdma", nic.rdma or "none")


def has_like_nics(plan: Plan) -> bool:
    """Return whether all nodes have the same NIC ports, by speed and RDMA type."""
    return len({tuple(map(nic_kind, node.nics)) for node in plan.nodes}) <= 1


def has_like_cards(plan: Plan) -> bool:
    """Return whether all nodes have the same NIC ports, with the same names on the same cards."""
    return (
        len(
            {tuple((nic.name, nic.card, nic_kind(nic)) for nic in node.nics) for node in plan.nodes}
        )
        == 1
    )


def usual_nics(plan: Plan) -> tuple[NicKind, ...]:
    speed_gbps = 25 if at_least(plan.windows_server, "2016") else 10
    uses_rdma = plan.storage.type == "storage_spaces_direct"
    return ((speed_gbps, "iwarp" if uses_rdma else "none"),) * USUAL_NIC_PORTS


def with_spread_nics(plan: Plan, kinds: Sequence[NicKind]) -> Plan:
    """Give every node these ports on dual-port cards, reusing its present ports in order."""

    def spread(_: Names, nics: tuple[Nic, ...]) -> tuple[Nic, ...]:
        names = extend_names([nic.name for nic in nics] or ["NIC1"], len(kinds))
        ports = (*nics, *(Nic(name=name) for name in names[len(nics) :]))
        facts = zip(ports, cards_for(kinds), kinds, strict=False)
        return tuple(
            replace(nic, card=card, speed_gbps=gbps, rdma=rdma) for nic, card, (gbps, rdma) in facts
        )

    return map_parts(plan, "nodes/*/nics", spread)


def cards_for(kinds: Sequence[NicKind]) -> list[str]:
    """Return a card for each port, with the ports of one type on at least two cards.

    A pair of ports fills only half of its two cards, so another pair takes the other half if one
    card model can provide both.
    """
    numbers = count(1)
    cards: dict[NicKind, list[int]] = {}
    half_full: list[NicKind] = []
    for kind, number in Counter(kinds).items():
        is_pair = number == PORTS_PER_CARD
        other = next(
            (candidate for candidate in half_full if is_pair and _fit_one_card(candidate, kind)),
            None,
        )
        if other:
            half_full.remove(other)
            cards[kind] = cards[other]
        else:
            needed = max(min(number, 2), ceil(number / PORTS_PER_CARD))
            cards[kind] = list(islice(numbers, needed))
            half_full += [kind] if is_pair else []
    turns = {kind: cycle(card_numbers) for kind, card_numbers in cards.items()}
    return [f"Card {next(turns[kind])}" for kind in kinds]


def _fit_one_card(kind: NicKind, other: NicKind) -> bool:
    """Return whether the card for the faster of two ports can also provide the slower one."""
    speeds, rdma = {kind[0], other[0]}, {kind[1], other[1]} - {"none"}
    return len(rdma) <= 1 and (len(speeds) == 1 or speeds in SPEEDS_OF_ONE_CARD)


def has_mixed_cards(nics: Iterable[Nic]) -> bool:
    """Return whether ports of different types share a card."""
    kinds = {(nic.card, nic.speed_gbps, nic.rdma) for nic in nics}
    return len(kinds) > len({card for card, _, _ in kinds})
