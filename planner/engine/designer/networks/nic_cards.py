"""The types of NIC port, and how a node's ports are spread over dual-port cards."""

import re
from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import replace
from itertools import count, cycle, islice
from math import ceil
from typing import Literal, cast

from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.known_hardware.adapters import find_adapter
from planner.engine.core.hardware.similar_nodes import NodeGroup
from planner.engine.core.paths import Names, map_parts
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.running.kept_hosts import kept_node_names
from planner.engine.core.text.name_series import extend_names
from planner.engine.schema import Nic, Node

Rdma = Literal["none", "roce_v2", "iwarp"]
NicKind = tuple[float, Rdma]  # Gbit/s and RDMA type

USUAL_NIC_PORTS = 4
MAX_NICS = 16
PORTS_PER_CARD = 2
SPEEDS_OF_ONE_CARD = ({1, 10}, {10, 25}, {40, 100})  # Gbit/s of 10GBASE-T, SFP28 and QSFP28 ports
CARD_MODEL = re.compile(
    r"\b(?:Broadcom|Chelsio|Cisco|Emulex|HPE?|Intel|Marvell|Mellanox|NVIDIA|QLogic)"
    r"(?: [a-z][a-z-]*)*? "  # a product line, such as FastLinQ
    r"(?![124]0+ ?(?:[gm]|base))"  # A speed is not a model number.
    r"(?:ConnectX-\d(?: (?:Lx|Dx|Ex|Pro)\b)?|[a-z]*\d{3}[\w+-]*)",
    re.IGNORECASE,
)


def card_model(name: str) -> str | None:
    """Return the vendor and model in a card's name, such as "Intel X710" in "Intel X710 slot 2"."""
    match = CARD_MODEL.search(name)
    adapter = find_adapter(name)
    if adapter and not (match and find_adapter(match[0]) == adapter):
        return adapter.name
    return match[0] if match else None


def nic_kind(nic: Nic) -> NicKind:
    """Return a NIC's speed and RDMA type. The speed is 0 if it is not set."""
    return nic.speed_gbps or 0, cast("Rdma", nic.rdma or "none")


def has_like_nics(plan: Plan) -> bool:
    """Return whether all nodes have the same NIC ports, by speed and RDMA type."""
    return len({tuple(map(nic_kind, node.nics)) for node in plan.nodes}) <= 1


def has_like_cards(plan: Plan) -> bool:
    """Return whether all nodes have the same NIC ports, with the same names on the same cards."""
    return len({card_signature(node) for node in plan.nodes}) == 1


def card_signature(node: Node) -> tuple[tuple[str, str | None, NicKind], ...]:
    return tuple((nic.name, nic.card, nic_kind(nic)) for nic in node.nics)


def server_kinds(plan: Plan) -> list[NodeGroup]:
    """Group the nodes that can be expected to have the same cards. Their memory does not matter."""
    has_own_servers = plan.is_existing or any(node.owned for node in plan.nodes)

    def kind(node: Node) -> tuple[object, ...]:
        processor = (node.processor.vendor, node.processor.model, node.processor.cores)
        is_added = has_own_servers and node.owned is False
        is_kept = node.name in kept_node_names(plan)
        return node.model, processor, is_added, is_kept, card_signature(node)

    nodes_by_kind = by_key((kind(node), node) for node in plan.nodes)
    return [NodeGroup(tuple(nodes)) for nodes in nodes_by_kind.values()]


def usual_nics(plan: Plan) -> tuple[NicKind, ...]:
    speed_gbps = 25 if at_least(plan.windows_server, "2016") else 10
    uses_rdma = plan.storage.type == "storage_spaces_direct"
    return ((speed_gbps, "iwarp" if uses_rdma else "none"),) * USUAL_NIC_PORTS


def with_spread_nics(plan: Plan, kinds: Sequence[NicKind]) -> Plan:
    """Give every node these ports on dual-port cards, reusing its existing ports in order."""
    cards = cards_for(kinds)

    def replace_nics(_: Names, old_nics: tuple[Nic, ...]) -> tuple[Nic, ...]:
        names = extend_names([nic.name for nic in old_nics] or ["NIC1"], len(kinds))
        nics = []
        for index, (speed_gbps, rdma) in enumerate(kinds):
            nic = old_nics[index] if index < len(old_nics) else Nic(name=names[index])
            nics.append(replace(nic, card=cards[index], speed_gbps=speed_gbps, rdma=rdma))
        return tuple(nics)

    return map_parts(plan, "nodes/*/nics", replace_nics)


def cards_for(kinds: Sequence[NicKind]) -> list[str]:
    """Return a card for each port, with the ports of one type on at least two cards.

    Four 25 Gbit/s ports get the cards 1, 2, 1, 2. Two such ports also need two cards, but fill only
    half of each. A pair of another type, such as 10 Gbit/s, takes the other halves if one card
    model can provide both types.
    """
    card_numbers = count(1)
    cards_by_kind: dict[NicKind, list[int]] = {}
    on_half_full_cards: list[NicKind] = []
    for kind, port_count in Counter(kinds).items():
        is_pair = port_count == PORTS_PER_CARD
        partner = next((other for other in on_half_full_cards if _fit_one_card(other, kind)), None)
        if is_pair and partner:
            cards_by_kind[kind] = cards_by_kind[partner]
            on_half_full_cards.remove(partner)
        elif is_pair:
            cards_by_kind[kind] = list(islice(card_numbers, 2))
            on_half_full_cards.append(kind)
        else:
            cards_by_kind[kind] = list(islice(card_numbers, ceil(port_count / PORTS_PER_CARD)))
    alternating_cards = {kind: cycle(cards) for kind, cards in cards_by_kind.items()}
    return [f"Card {next(alternating_cards[kind])}" for kind in kinds]


def _fit_one_card(*kinds: NicKind) -> bool:
    """Return whether one card model can provide ports of these types."""
    speeds = {speed for speed, _ in kinds}
    rdma_types = {rdma for _, rdma in kinds if rdma != "none"}
    return len(rdma_types) <= 1 and (len(speeds) == 1 or speeds in SPEEDS_OF_ONE_CARD)


def has_mixed_cards(nics: Iterable[Nic]) -> bool:
    """Return whether ports of different types share a card."""
    kinds_by_card = by_key((nic.card, (nic.speed_gbps, nic.rdma)) for nic in nics)
    return any(len(set(kinds)) > 1 for kinds in kinds_by_card.values())
