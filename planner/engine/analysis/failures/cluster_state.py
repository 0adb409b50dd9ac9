"""Determines which nodes keep running after components fail."""

from collections.abc import Hashable
from dataclasses import dataclass

from planner.engine.analysis.disjoint_sets import DisjointSets
from planner.engine.analysis.failures.failed_components import FailedComponents, Socket
from planner.engine.analysis.failures.reachability import (
    NodeReach,
    Reachability,
    ReachabilityCache,
    intact_reachability,
    lost_ports_by_node,
)
from planner.engine.analysis.failures.replicas import serving_arrays
from planner.engine.analysis.failures.wiring import (
    heartbeat_networks,
    management_networks,
    node_wiring,
)
from planner.engine.analysis.preferred_site import nodes_outside_preferred_site
from planner.engine.analysis.quorum.dynamic_quorum import (
    Partition,
    Votes,
    initial_votes,
    possible_survivors,
    recount_votes,
)
from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan
from planner.engine.schema import Node, Volume

NO_PORTS: frozenset[Socket] = frozenset()


@dataclass(frozen=True, slots=True)
class ClusterState:
    """The partitions and running nodes of the cluster after a failure. Names are casefolded.

    ``powered`` lists the nodes that have not failed themselves. ``running`` holds the nodes of the
    partition that keeps quorum, and is empty if the cluster stops. ``votes`` are the votes used to
    decide quorum. ``sides`` are the partitions, which are groups of nodes that can communicate.
    ``by_chance`` means that the outcome depends on chance and could be better than this state.
    ``views`` maps each powered node to the networks and storage that it still reaches.
    """

    broken: FailedComponents
    powered: tuple[str, ...]
    running: frozenset[str]
    sides: tuple[Partition, ...]
    votes: Votes
    by_chance: bool
    views: dict[str, NodeReach]

    @property
    def remaining(self) -> frozenset[str]:
        """Return the running nodes, or the powered nodes if the cluster has stopped."""
        return self.running or frozenset(self.powered)


def cluster_states(
    plan: Plan,
    broken: FailedComponents,
    reachability_cache: ReachabilityCache,
    before: ClusterState | None = None,
) -> tuple[ClusterState, ...]:
    """Return the states that the cluster can end up in when the ``broken`` components are down.

    ``before`` is the state after earlier failures, if there were any. If chance decides which
    partition survives, there is one state per partition. The states are sorted by the number and
    then the names of the running nodes, so the order of the nodes in the plan has no effect. If the
    cluster may stop, only the stopped state is returned.
    """
    reach = reachability_cache.without(broken)
    ports = lost_ports_by_node(broken)
    views: dict[str, NodeReach] = {}
    members: list[Node] = []
    for node in plan.nodes:
        name = node.name.casefold()
        if name not in broken.nodes:
            views[name] = reach.view(node, ports.get(name, NO_PORTS))
            was_member = before is None or name in before.running
            if was_member:
                members.append(node)
    groups = _partition_nodes(plan, reach, members, views)
    sides = tuple(
        Partition(
            frozenset(node.name.casefold() for node in group),
            not broken.witness and _reaches_witness(plan, reach, group, views),
        )
        for group in groups
    )
    votes = _initial_votes(plan) if before is None else _recalculate_votes(before)
    survivors = possible_survivors(votes, sides)

    return tuple(
        ClusterState(
            broken=broken,
            powered=tuple(views),
            running=nodes,
            sides=sides,
            votes=votes,
            by_chance=len(survivors) > 1,
            views=views,
        )
        for nodes in _possible_running_nodes(sides, survivors)
    )


def _possible_running_nodes(
    sides: tuple[Partition, ...], survivors: frozenset[int | None]
) -> list[frozenset[str]]:
    """Return the nodes of each partition that may survive, or no nodes if the cluster may stop."""
    if None in survivors:
        return [frozenset()]
    node_sets = [side.nodes for index, side in enumerate(sides) if index in survivors]
    return sorted(node_sets, key=lambda nodes: (len(nodes), sorted(nodes)))


@once_per_plan
def _initial_votes(plan: Plan) -> Votes:
    return initial_votes(plan, nodes_outside_preferred_site(plan))


def _recalculate_votes(before: ClusterState) -> Votes:
    """Return the quorum votes, recalculated for the nodes that are running in ``before``."""
    side = next((side for side in before.sides if side.nodes == before.running), None)
    return before.votes if side is None else recount_votes(before.votes, side)


def _partition_nodes(
    plan: Plan, reach: Reachability, nodes: list[Node], views: dict[str, NodeReach]
) -> list[list[Node]]:
    """Split the nodes into partitions whose members can communicate, in plan order.

    Nodes communicate if they share a network segment, directly or through other nodes. A router
    counts as one more segment, which spans all sites that are still connected.
    """
    unconnected_nodes = _nodes_without_heartbeat(plan)
    has_router = is_routed(plan)
    nodes_by_segments: dict[frozenset[Hashable], list[Node]] = {}
    for node in nodes:
        name = node.name.casefold()
        segments: frozenset[Hashable] = views[name].heartbeat_segments
        # A node whose networks are not planned yet is assumed to reach the router.
        reaches_router = name in unconnected_nodes or (segments and has_router)
        if reaches_router:
            segments |= {("routed", reach.links.site(node.site))}
        if not segments:
            segments = frozenset({name})  # an isolated node is a partition of its own
        nodes_by_segments.setdefault(segments, []).append(node)

    connected = DisjointSets()
    for segments in nodes_by_segments:
        connected.join(segments)
    partitions: dict[Hashable, list[Node]] = {}
    for segments, members in nodes_by_segments.items():
        any_segment = next(iter(segments))
        partitions.setdefault(connected.of(any_segment), []).extend(members)
    return list(partitions.values())


@once_per_plan
def _nodes_without_heartbeat(plan: Plan) -> frozenset[str]:
    """Return the nodes that have no connection to a heartbeat network in the plan yet."""
    heartbeats = heartbeat_networks(plan)
    nodes = set()
    for name in plan.node_by_name:
        networks = {network for network, ends in node_wiring(plan, name).networks if ends}
        if networks.isdisjoint(heartbeats):
            nodes.add(name)
    return frozenset(nodes)


@once_per_plan
def is_routed(plan: Plan) -> bool:
    """Return whether the nodes need a router to communicate.

    This is the case if their networks do not join them all, or if some nodes have no network.
    """
    reach = intact_reachability(plan)
    islands = DisjointSets()
    for node in plan.nodes:
        islands.join([node.name, *sorted(reach.view(node).heartbeat_segments, key=repr)])
    return len({islands.of(node.name) for node in plan.nodes}) > 1


def _reaches_witness(
    plan: Plan, reach: Reachability, nodes: list[Node], views: dict[str, NodeReach]
) -> bool:
    witness = plan.quorum.witness
    if witness.type in ("disk", "disk_only"):
        disk = witness_disk(plan)
        if disk is None or disk.array is None:
            return True
        arrays = serving_arrays(plan, disk.array.casefold())
        return any(arrays & views[node.name.casefold()].arrays for node in nodes)
    if witness.on_cluster and len(nodes) < len(plan.nodes):
        return False  # In the worst case, the witness ran on one of the missing nodes.
    if not reach.links.reaches_witness({node.site for node in nodes}):
        return False
    return any(_keeps_management(plan, node, views[node.name.casefold()]) for node in nodes)


def _keeps_management(plan: Plan, node: Node, view: NodeReach) -> bool:
    """Return whether a node reaches a management network, which is assumed if none is planned."""
    management = management_networks(plan)
    if management & view.networks:
        return True
    is_planned = any(network in management for network, _ in node_wiring(plan, node.name).networks)
    return not is_planned


def witness_disk(plan: Plan) -> Volume | None:
    """Return the volume named as the disk witness, or else the first witness volume by name."""
    name = (plan.quorum.witness.volume or "").casefold()
    for volume in plan.storage.volumes:
        if volume.name.casefold() == name:
            return volume
    candidates = (volume for volume in plan.storage.volumes if volume.purpose == "witness")
    return min(candidates, key=lambda volume: volume.name, default=None)
