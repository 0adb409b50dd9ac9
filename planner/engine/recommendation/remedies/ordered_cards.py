"""Makes the cards of new servers in a changed plan those that the order list will ask for."""

from dataclasses import replace

from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import is_client_hardware
from planner.engine.core.text.name_series import next_name
from planner.engine.offers.adapter_materials import ports_to_order, used_cards
from planner.engine.schema import Nic


def with_cards_as_ordered(before: Plan, after: Plan) -> Plan:
    """Drop the cards that a change leaves unused, and give the others all of their ports."""
    nodes = []
    for old, node in zip(before.nodes, after.nodes, strict=True):
        if is_client_hardware(before, old):
            nodes.append(node)
            continue
        idle = used_cards(before, old) - used_cards(after, node)
        nics = [nic for nic in node.nics if nic.card not in idle]
        for card in by_key((nic.card, nic) for nic in tuple(nics) if nic.card).values():
            for _ in range(ports_to_order(after, node, card) - len(card)):
                names = [nic.name for nic in (*node.nics, *nics)]
                nics.append(_spare_port(card[0], next_name(f"NIC{len(nics)}", names)))
        nodes.append(replace(node, nics=tuple(nics)))
    return replace(after, nodes=tuple(nodes))


def _spare_port(twin: Nic, name: str) -> Nic:
    return Nic(
        name=name, card=twin.card, speed_gbps=twin.speed_gbps, rdma=twin.rdma, sr_iov=twin.sr_iov
    )
