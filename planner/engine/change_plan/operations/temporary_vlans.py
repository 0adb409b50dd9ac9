"""Finds the networks that must pass between two switches only while cables are being moved."""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace

from planner.engine.analysis.connections.switch_links import switch_links
from planner.engine.analysis.connections.switch_networks import (
    faces_client,
    lacks_link,
    link_networks,
    linked_groups,
    switches_by_network,
)
from planner.engine.analysis.disjoint_sets import DisjointSets
from planner.engine.change_plan.model import TemporaryVlan
from planner.engine.core.plan import Plan
from planner.engine.schema import Network

Crossing = tuple[str, frozenset[str]]  # the names of a network and of two switches


def temporary_vlans(
    start: Plan, target: Plan, states: Mapping[int, Plan]
) -> tuple[TemporaryVlan, ...]:
    """``states`` has the running cluster after each task, by the task's number."""
    lasting = {
        _crossing(vlan): vlan for plan in (start, target) for vlan in _between_switches(plan)
    }
    on_links = [vlan for vlan in lasting.values() if not vlan.needs_cable]
    vlans: dict[Crossing, TemporaryVlan] = {}
    for number, cluster in states.items():
        for vlan in _between_switches(cluster):
            if _crossing(vlan) in lasting or _crossing(vlan) in vlans:
                continue
            if not (vlan.needs_cable and _closes_loop(cluster, vlan, [*on_links, *vlans.values()])):
                vlans[_crossing(vlan)] = replace(vlan, first_task=number)
    return tuple(sorted(vlans.values(), key=lambda vlan: (vlan.switches, vlan.network.vlan or 0)))


def _closes_loop(cluster: Plan, cable: TemporaryVlan, allowed: Iterable[TemporaryVlan]) -> bool:
    """Return whether a network already passes between a cable's ends, where it is ``allowed``."""
    joined = DisjointSets()
    links = set()
    for link in switch_links(cluster):
        links.add(frozenset((link.a, link.b)))
        if link.stacked:
            joined.join((link.a, link.b))
    switches = {switch.name for switch in cluster.switches}
    for vlan in allowed:
        ends = frozenset(vlan.switches)
        is_cabled = ends <= switches if vlan.needs_cable else ends in links
        if is_cabled and vlan.network.name == cable.network.name:
            joined.join(vlan.switches)
    first, second = cable.switches
    return joined.of(first) == joined.of(second)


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
