"""Finds single points of failure: components whose loss a failover cannot make up for.

This analysis places no VMs, so it is fast enough to run on every change to a plan. Other rules
report missing values and VMs that have no capacity on other nodes.
"""

from collections.abc import Hashable, Iterator
from dataclasses import dataclass

from planner.engine.analysis.connections.storage_paths import stack_of
from planner.engine.analysis.failures.assessment import impact_of, possible_impacts
from planner.engine.analysis.failures.components import Component, components_of, nodes_named
from planner.engine.analysis.failures.critical_stacks import critical_stacks
from planner.engine.analysis.failures.failed_components import (
    FailedComponents,
    Socket,
    failed_components,
)
from planner.engine.analysis.failures.impact import Impact
from planner.engine.analysis.failures.reachability import NodeReach, intact_reachability
from planner.engine.analysis.failures.replicas import serving_arrays
from planner.engine.analysis.failures.untraceable_traffic import (
    MANAGEMENT,
    NODES,
    STORAGE,
    VMS,
    untraceable_traffic,
)
from planner.engine.analysis.failures.vm_outcomes import SharedResults
from planner.engine.analysis.failures.vm_requirements import (
    distinct_requirements,
    immovable_requirements,
    intact_cluster,
    loses_live_migration,
)
from planner.engine.analysis.failures.volume_state import array_of_volume
from planner.engine.analysis.failures.wiring import (
    copy_networks,
    management_networks,
    wiring_kinds,
)
from planner.engine.analysis.placement.live_migration import has_protected_networks
from planner.engine.core.caching import once_per_plan
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.host_ports import card_text, physical_port, ports
from planner.engine.core.plan import Plan
from planner.engine.schema import Node, StorageArray

SHARED_KINDS = ("switch", "fabric", "controller")


@dataclass(frozen=True, slots=True)
class SinglePoint:
    """A component that is a single point of failure, with names spelled as in the plan.

    ``traffic`` pairs each type of traffic that stops with the affected nodes. ``partitions`` lists
    the groups that the nodes split into, and is empty if all can still communicate. If the
    component belongs to a node, ``nodes`` lists all nodes that have such a component, and
    ``strands_vms`` says whether VMs stay on the node without their network.
    """

    part: Component
    traffic: tuple[tuple[str, tuple[str, ...]], ...] = ()
    partitions: tuple[tuple[str, ...], ...] = ()
    nodes: tuple[str, ...] = ()
    strands_vms: bool = False


@once_per_plan
def single_points(plan: Plan) -> tuple[SinglePoint, ...]:
    """Return the plan's single points of failure, or nothing if it has fewer than two nodes.

    NICs, HBAs, cards, switches, fabrics and array controllers are checked.
    """
    if len(plan.nodes) < 2:
        return ()
    return (*_points_in_nodes(plan), *_shared_points(plan))


def worse_than_failover(cache: SharedResults, part: Component) -> Impact | None:
    """Return the impact of losing ``part`` if no spare capacity could make up for it, or None.

    A device whose location or cabling is not set keeps working.
    """
    plan = cache.plan
    broken = failed_components(plan, (part,), at_best=True)
    serious = (
        impact
        for impact in possible_impacts(plan, (part,), broken, cache)
        if impact.is_outage
        or impact.lost_data_volumes
        or impact.rerouted
        or any(traffic_lost(plan, impact))
    )
    return max(serious, key=lambda impact: impact.is_outage, default=None)


@once_per_plan
def identically_cabled(plan: Plan) -> tuple[list[Node], ...]:
    """Group the nodes for which the loss of a port or card has the same result."""
    without_vote = {name.casefold() for name in plan.quorum.no_vote}

    def likeness(node: Node) -> Hashable:
        name = node.name.casefold()
        return wiring_kinds(plan)[name], name in without_vote, *map(card_text, ports(node))

    return tuple(by_key((likeness(node), node) for node in plan.nodes).values())


def _points_in_nodes(plan: Plan) -> Iterator[SinglePoint]:
    """Yield the single points of failure in the nodes, once for all that are cabled alike."""
    for nodes in identically_cabled(plan):
        yield from _port_points(plan, nodes)


def _port_points(plan: Plan, nodes: list[Node]) -> Iterator[SinglePoint]:
    """Yield the ports and cards without which these nodes lose management or strand their VMs.

    Ports come first, and a card is not reported for the same traffic as one of its ports.
    """
    example = nodes[0]
    names = tuple(node.name for node in nodes)
    reported_sockets: dict[str, set[Socket]] = {MANAGEMENT: set(), VMS: set()}
    for part, sockets in _adapters_and_cards(example):
        before = intact_cluster(plan).views[example.name.casefold()]
        after = intact_reachability(plan).view(example, sockets)
        lost_types = _traffic_lost_on_node(plan, before, after) - untraceable_traffic(plan)
        unreported_types = [
            traffic_type
            for traffic_type in (MANAGEMENT, VMS)
            if traffic_type in lost_types and sockets.isdisjoint(reported_sockets[traffic_type])
        ]
        strands_vms = VMS in unreported_types and not _can_vms_leave(plan, before, after)
        if MANAGEMENT in unreported_types or strands_vms:
            traffic = tuple((traffic_type, names) for traffic_type in unreported_types)
            yield SinglePoint(part, traffic, nodes=names, strands_vms=strands_vms)
            for traffic_type in lost_types:
                reported_sockets[traffic_type] |= sockets


def _can_vms_leave(plan: Plan, before: NodeReach, after: NodeReach) -> bool:
    """Return whether the cluster live migrates all VMs that have lost their network on a node."""
    if not has_protected_networks(plan) or loses_live_migration(plan, before, after):
        return False
    return not any(
        requirement.loses_network(before, after) for requirement in immovable_requirements(plan)
    )


@once_per_plan
def storage_network_points(plan: Plan) -> tuple[SinglePoint, ...]:
    """Return the NICs, cards and switches without which two nodes share no storage network."""
    if not copy_networks(plan) or NODES in untraceable_traffic(plan):
        return ()
    points: list[SinglePoint] = []
    for nodes in identically_cabled(plan):
        points += _storage_port_points(plan, nodes)
    cache = SharedResults(plan)
    # A stack fails as a whole, so any one of its switches can stand for it.
    switch_by_stack = {stack_of(plan, switch.name): switch.name for switch in plan.switches}
    for stack, switch in switch_by_stack.items():
        if stack in critical_stacks(plan):
            part = Component("switch", (switch,))
            impact = worse_than_failover(cache, part)
            if impact and impact.rerouted:
                points.append(SinglePoint(part))
    return tuple(points)


def _storage_port_points(plan: Plan, nodes: list[Node]) -> Iterator[SinglePoint]:
    """Yield the ports, or else the cards, that these nodes need to mirror data to another node."""
    views = intact_cluster(plan).views
    example = nodes[0].name.casefold()
    shared_segments = {
        view.storage_segments & views[example].storage_segments
        for name, view in views.items()
        if name != example
    }
    reported_sockets: set[Socket] = set()
    for part, sockets in _adapters_and_cards(nodes[0]):
        after = intact_reachability(plan).view(nodes[0], sockets)
        loses_partner = any(
            segments and segments.isdisjoint(after.storage_segments) for segments in shared_segments
        )
        stays_in_cluster = bool(after.heartbeat_segments)
        if loses_partner and stays_in_cluster and reported_sockets.isdisjoint(sockets):
            reported_sockets |= sockets
            yield SinglePoint(part, nodes=tuple(node.name for node in nodes))


def _adapters_and_cards(node: Node) -> Iterator[tuple[Component, frozenset[Socket]]]:
    """Yield each NIC, HBA and card of a node, paired with the physical ports that fail with it."""
    for port in ports(node):
        kind = "nic" if port in node.nics else "hba"
        yield Component(kind, (node.name, port.name)), frozenset({physical_port(port)})
    cards: dict[str, list[Socket]] = {}
    spellings: dict[str, str] = {}
    for port in ports(node):
        if port.card:
            cards.setdefault(port.card.casefold(), []).append(physical_port(port))
            spellings.setdefault(port.card.casefold(), port.card)
    for card, sockets in cards.items():
        yield Component("card", (node.name, spellings[card])), frozenset(sockets)


def _traffic_lost_on_node(plan: Plan, before: NodeReach, after: NodeReach) -> set[str]:
    """Return the types of traffic (management or VM) that a failure stops on one node.

    ``before`` and ``after`` describe what the node reaches before and after the failure. The result
    is empty if the node leaves the cluster, because its VMs then fail over.
    """
    if after is before or (before.heartbeat_segments and not after.heartbeat_segments):
        return set()
    lost_traffic = set()
    managed = management_networks(plan)
    if managed & before.networks and managed.isdisjoint(after.networks):
        lost_traffic.add(MANAGEMENT)
    if any(requirement.loses_network(before, after) for requirement in distinct_requirements(plan)):
        lost_traffic.add(VMS)
    return lost_traffic


def _shared_points(plan: Plan) -> Iterator[SinglePoint]:
    """Yield the switches, fabrics and array controllers that are single points of failure.

    Each stack is reported once, and a fabric only for traffic that none of its switches stops.
    """
    cache = SharedResults(plan)
    reported_types_by_stacks: dict[frozenset[str], set[str]] = {}
    for part, broken in _shared_candidates(plan):
        if broken.switches in reported_types_by_stacks:
            continue

        ignored_types = set(untraceable_traffic(plan))
        for switches, reported_types in reported_types_by_stacks.items():
            if switches <= broken.switches:
                ignored_types |= reported_types
        impact = impact_of(plan, (part,), broken, cache)
        traffic = {
            traffic_type: nodes
            for traffic_type, nodes in traffic_lost(plan, impact)
            if traffic_type not in ignored_types
        }
        partitions = () if NODES in ignored_types else _find_partitions(plan, impact)
        if broken.switches:
            reported_types_by_stacks[broken.switches] = set(traffic)
        if traffic or partitions:
            yield SinglePoint(part, tuple(traffic.items()), partitions)


def _shared_candidates(plan: Plan) -> Iterator[tuple[Component, FailedComponents]]:
    """Yield the switches, then the fabrics and controllers to simulate, with what each takes down.

    A failure is skipped if it depends on missing cabling, or amounts to the loss of a whole array.
    """
    for part in components_of(plan):
        if part.kind not in SHARED_KINDS:
            continue
        # An array's second controller counts even if the plan only assumes that it exists.
        broken = failed_components(plan, (part,), at_best=part.kind == "controller")
        if broken.is_open or broken.arrays:
            continue
        has_detour = part.kind == "switch" and broken.switches.isdisjoint(critical_stacks(plan))
        if not has_detour:
            yield part, broken


def _find_partitions(plan: Plan, impact: Impact) -> tuple[tuple[str, ...], ...]:
    """Return the node names in each partition after a failure splits the cluster.

    Return () if there are no more partitions than in the intact cluster.
    """
    sides = impact.state.sides
    if len(sides) <= len(intact_cluster(plan).sides):
        return ()
    return tuple(tuple(nodes_named(plan, side.nodes)) for side in sides)


def traffic_lost(plan: Plan, impact: Impact) -> Iterator[tuple[str, tuple[str, ...]]]:
    """Yield a (traffic type, node names) pair for each type of traffic that a failure stops.

    The types are management, VM and storage traffic. The names are those of the remaining nodes
    that lose it.
    """
    nodes_by_traffic = {
        MANAGEMENT: set(impact.unmanaged),
        VMS: _nodes_with_isolated_vms(plan, impact),
        STORAGE: _nodes_without_storage(plan, impact),
    }
    for traffic_type, names in nodes_by_traffic.items():
        if names:
            yield traffic_type, tuple(nodes_named(plan, names))


def _nodes_with_isolated_vms(plan: Plan, impact: Impact) -> set[str]:
    """Return the nodes whose VMs lose their network and cannot migrate to another node."""
    matcher = impact.node_matcher
    if not matcher.network_loss_checks:
        return set()
    nodes: set[str] = set()
    for requirement in distinct_requirements(plan):
        affected_nodes = {
            node
            for node, is_affected in matcher.network_loss_checks.items()
            if is_affected(requirement)
        }
        is_movable = has_protected_networks(plan) and requirement not in immovable_requirements(
            plan
        )
        has_target = affected_nodes != impact.state.running
        if is_movable and has_target:
            nodes |= affected_nodes & matcher.stranded
        else:
            nodes |= affected_nodes
    return nodes


def _nodes_without_storage(plan: Plan, impact: Impact) -> set[str]:
    """Return the nodes that lose their last path to a working array that holds volumes.

    VMs on a file server restart on a node that can still reach it, so a file server counts only if
    all nodes lose it.
    """
    nodes: set[str] = set()
    for array in plan.storage.arrays:
        if array.name.casefold() not in _arrays_with_data(plan):
            continue
        affected_nodes = {
            node for node in impact.state.remaining if _loses_array(impact, node, array)
        }
        if plan.type_of(array) != "smb" or affected_nodes == impact.state.remaining:
            nodes |= affected_nodes
    return nodes


def _loses_array(impact: Impact, node: str, array: StorageArray) -> bool:
    plan = impact.plan
    name = array.name.casefold()
    before = intact_cluster(plan).views[node]
    if name not in before.arrays or serving_arrays(plan, name) & impact.state.views[node].arrays:
        return False
    # Without MPIO, each of several paths is needed, which other rules report.
    is_multipath = plan.type_of(array) == "smb" or plan.storage.mpio.enabled is True
    return is_multipath or before.path_counts["array", name] == 1


@once_per_plan
def _arrays_with_data(plan: Plan) -> frozenset[str]:
    """Return the casefolded names of the arrays that hold a volume other than the witness disk."""
    homes = (
        array_of_volume(plan, volume)
        for volume in plan.storage.volumes
        if volume.purpose != "witness"
    )
    return frozenset(filter(None, homes))
