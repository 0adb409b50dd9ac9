"""Finds the networks that must pass between two switches only while cables are being moved."""

from collections.abc import Iterator, Mapping
from dataclasses import replace

from planner.analysis.connections.switch_links import switch_links
from planner.analysis.connections.switch_networks import (
    faces_client,
    lacks_link,
    link_networks,
    linked_groups,
    switches_by_network,
)
from planner.change_plan.model import TemporaryVlan
from planner.core.plan import Plan
from planner.schema import Network

Crossing = tuple[str, frozenset[str]]  # the names of a network and of two switches


def temporary_vlans(
    start: Plan, target: Plan, states: Mapping[int, Plan]
) -> tuple[TemporaryVlan, ...]:
    """``states`` has the running cluster after each task, by the task's number."""
    lasting = {_crossing(vlan) for plan in (start, target) for vlan in _between_switches(plan)}
    vlans: dict[Crossing, TemporaryVlan] = {}
    for number, cluster in states.items():
        for vlan in _between_switches(cluster):
            if _crossing(vlan) not in lasting:
                vlans.setdefault(_crossing(vlan), replace(vlan, first_task=number))
    return tuple(sorted(vlans.values(), key=lambda vlan: (vlan.switches, vlan.network.vlan or 0)))


def _crossing(vlan: TemporaryVlan) -> Crossing:
    return vlan.network.name, frozenset(vlan.switches)


def _between_switches(plan: Plan) -> Iterator[TemporaryVlan]:
    for link in switch_links(plan):
        if not link.stacked:  # A stack carries every VLAN.
            for network in link_networks(plan, link):
                yield TemporaryVlan(network, (link.a, link.b), 0)
    for network in plan.networks:
        # Storage and cluster traffic must not take a detour through the client's network.
        if lacks_link(plan, network) or not faces_client(network):
            islands = _islands(plan, network)
            for switch in islands[1:]:
                yield TemporaryVlan(network, (islands[0], switch), 0, needs_cable=True)


def _islands(plan: Plan, network: Network) -> list[str]:
    """Return one switch from each group of linked switches that has ports on a network."""
    first_switches: dict[frozenset[str], str] = {}
    for switch in plan.switches:
        if switch.name in switches_by_network(plan)[network.name]:
            first_switches.setdefault(linked_groups(plan)[switch.name], switch.name)
    return list(first_switches.values())
