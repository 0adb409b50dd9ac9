"""Replaces the cards that keep a team from becoming a SET team, so that it keeps all its ports."""

from collections import Counter
from collections.abc import Sequence
from dataclasses import replace

from planner.engine.core.hardware.known_hardware.adapters import ONBOARD
from planner.engine.core.plan import Plan
from planner.engine.core.running.added_parts import cards_of, differs, is_uncertified
from planner.engine.core.text.name_series import next_name
from planner.engine.schema import Hba, Nic, NicTeam, Node


def with_matching_cards(plan: Plan, team: NicTeam) -> Plan:
    """Give each node one model of card for a team, wherever exchanging cards is all it takes."""
    return replace(plan, nodes=tuple(_with_one_model(node, team) for node in plan.nodes))


def _with_one_model(node: Node, team: NicTeam) -> Node:
    members = [nic for nic in node.nics if (nic.team or "").casefold() == team.name.casefold()]
    for kept in _best_first(node, members):
        odd_nics = [nic for nic in members if differs(nic.model, kept.model)]
        odd_cards = [card for card in cards_of(node) if any(nic in card for nic in odd_nics)]
        if all(_can_replace(port, kept) for card in odd_cards for port in card):
            for card in odd_cards:
                node = _with_card_like(node, card, kept)
            break
    return node


def _best_first(node: Node, members: Sequence[Nic]) -> list[Nic]:
    """Prefer the node's most common model, and then the higher model number, as likely newer."""
    port_counts = Counter(nic.model for nic in node.nics)
    usable = [nic for nic in members if nic.model and not is_uncertified(nic)]
    return sorted(usable, key=lambda nic: (port_counts[nic.model], nic.model), reverse=True)


def _can_replace(port: Nic | Hba, kept: Nic) -> bool:
    """Return whether a port can be taken out, and one like ``kept`` can do all that it does."""
    if not isinstance(port, Nic) or port.card in (None, kept.card) or _is_onboard(port):
        return False
    loses_rdma = port.rdma not in (None, "none", kept.rdma)
    loses_sr_iov = port.sr_iov and not kept.sr_iov
    return port.speed_gbps == kept.speed_gbps and not (loses_rdma or loses_sr_iov)


def _is_onboard(nic: Nic) -> bool:
    return bool(ONBOARD.search(nic.card or ""))


def _with_card_like(node: Node, old_ports: Sequence[Nic | Hba], kept: Nic) -> Node:
    """Exchange a card. The new ports take over the names, teams and cables of the old ones."""
    card_names = {nic.card for nic in node.nics if nic.card}
    name = next_name(f"Card {len(card_names)}", card_names)

    def successor(nic: Nic) -> Nic:
        return replace(
            nic,
            card=name,
            model=kept.model,
            rdma=kept.rdma,
            sr_iov=kept.sr_iov,
            driver=kept.driver,
            firmware=kept.firmware,
            certification=kept.certification,
        )

    nics = tuple(successor(nic) if nic in old_ports else nic for nic in node.nics)
    return replace(node, nics=nics)
