"""Finds the connections that a half-changed cluster lacks."""

from collections.abc import Hashable, Iterator
from itertools import combinations
from typing import NamedTuple

from planner.engine.analysis.connections.array_cables import normalize
from planner.engine.analysis.connections.storage_paths import is_at_partner_site
from planner.engine.analysis.failures.reachability import NodeReach
from planner.engine.analysis.failures.vm_requirements import distinct_requirements, intact_cluster
from planner.engine.analysis.failures.volume_state import array_of_volume
from planner.engine.analysis.placement.live_migration import migration_networks
from planner.engine.change_plan.effects.live_paths import live_ports, reached_ports
from planner.engine.change_plan.effects.states import States
from planner.engine.core.caching import once_per_plan
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.schema import Nic, Node, StorageArray

LIVE_MIGRATION = "live migration"


class Gap(NamedTuple):
    """A missing connection. It ``is_fatal`` if the work itself would cut running VMs off.

    If Today or the plan lacks the connection too, it may only be missing from the description.
    """

    clause: str
    is_fatal: bool
    affects_only_drains: bool = False


def missing_connections(states: States, cluster: Plan) -> Iterator[Gap]:
    """Yield the connections that today's cluster has, but a later state lacks."""
    yield from _missing_paths(states, cluster)
    yield from _missing_uplinks(states, cluster)
    yield from _missing_networks(states, cluster)


def _missing_paths(states: States, cluster: Plan) -> Iterator[Gap]:
    start = states.start
    for node, array in _needed_paths(cluster):
        if not array.ports or live_ports(cluster, node, array, states.inferences):
            continue
        old_node = start.node_by_name.get(node.name.casefold())
        old_array = start.array_by_name.get(array.name.casefold())
        if not old_array or not old_node or reached_ports(start, old_node, old_array):
            is_fatal = _has_described_paths(states, node, array)
            yield Gap(f"{node.name} would have no path to {array.name}", is_fatal)


def _needed_paths(plan: Plan) -> Iterator[tuple[Node, StorageArray]]:
    in_use = {array_of_volume(plan, volume) for volume in plan.storage.volumes}
    for key, array in plan.array_by_name.items():
        for node in plan.nodes:
            if key in in_use and not is_at_partner_site(plan, node, array):
                yield node, array


def _has_described_paths(states: States, node: Node, array: StorageArray) -> bool:
    """Return whether a node and an array each have paths wherever Today or the plan needs them."""
    for plan in (states.start, states.target):
        is_connected = _path_table(plan)
        of_node = [found for (name, _), found in is_connected.items() if name == node.name]
        of_array = [found for (_, name), found in is_connected.items() if name == array.name]
        if not all(of_node) or (of_array and not any(of_array)):
            return False
    return True


@once_per_plan
def _path_table(plan: Plan) -> dict[tuple[str, str], bool]:
    return {
        (node.name, array.name): bool(reached_ports(plan, node, array))
        for node, array in _needed_paths(plan)
    }


def _missing_uplinks(states: States, cluster: Plan) -> Iterator[Gap]:
    start = states.start
    in_use = {name for needs in distinct_requirements(start) for name in needs.uplinks}
    for key, switch in cluster.virtual_switch_by_name.items():
        if key in in_use and _has_uplinks(start, key):
            for node in cluster.nodes:
                if not cluster.nics_below(node, key).nics:
                    clause = f"the VMs would have no network on {switch.name} of {node.name}"
                    yield Gap(clause, _has_uplinks(states.target, key))


def _has_uplinks(plan: Plan, virtual_switch: str) -> bool:
    return all(plan.nics_below(node, virtual_switch).nics for node in plan.nodes)


def _missing_networks(states: States, cluster: Plan) -> Iterator[Gap]:
    separated_today = _separated_nodes(states, states.start)
    for traffic, nodes in _separated_nodes(states, cluster).items():
        if traffic not in separated_today:
            is_temporary = traffic not in _separated_nodes(states, states.target)
            clause = f"{nodes} would share no {traffic} network"
            if traffic == LIVE_MIGRATION:
                yield Gap(clause, is_fatal=False, affects_only_drains=True)
            else:
                yield Gap(clause, is_temporary)


def _separated_nodes(states: States, cluster: Plan) -> dict[str, str]:
    """Return the first two nodes that cannot exchange each kind of traffic."""
    views = intact_cluster(cluster).views
    # A new cluster network is open to live migration until it is excluded.
    migration = {network.name.casefold() for network in migration_networks(cluster)}
    for key, network in cluster.network_by_name.items():
        if key not in states.start.network_by_name and network.cluster_use != "none":
            migration.add(key)
    peers = {node.name: _storage_peers(states, cluster, node) for node in cluster.nodes}
    separated: dict[str, str] = {}
    pairs = combinations(cluster.nodes, 2)
    if all(len(names) == len(peers) for names in peers.values()):
        # Two nodes are enough to stand for all that reach the same networks.
        alike = by_key((_reach(views[node.name.casefold()]), node.name) for node in cluster.nodes)
        examples = {name for names in alike.values() for name in names[:2]}
        pairs = combinations([node for node in cluster.nodes if node.name in examples], 2)
    for first, second in pairs:
        one, other = views[first.name.casefold()], views[second.name.casefold()]
        shared = {
            "cluster": one.heartbeat_segments & other.heartbeat_segments,
            "storage": one.storage_segments & other.storage_segments,
            LIVE_MIGRATION: one.networks & other.networks & migration,
        }
        if second.name not in peers[first.name] or first.name not in peers[second.name]:
            shared["storage"] = frozenset()
        for traffic, networks in shared.items():
            if not networks:
                separated.setdefault(traffic, f"{first.name} and {second.name}")
    return separated


def _reach(view: NodeReach) -> Hashable:
    return view.heartbeat_segments, view.storage_segments, view.networks


def _storage_peers(states: States, cluster: Plan, node: Node) -> set[str]:
    """Return the nodes at the far ends of a node's storage cables, or all if that is not known."""
    described_ports = _storage_nics(states.start).keys() | _storage_nics(states.target).keys()
    nics = _storage_nics(cluster)
    network_by_far_end = {
        "" if nic.switch else normalize(nic.switch_port): network
        for owner, nic, network in nics.values()
        if owner == node.name
    }
    if not network_by_far_end or not network_by_far_end.keys() <= described_ports:
        return {other.name for other in cluster.nodes}
    return {
        owner
        for name, (owner, _, network) in nics.items()
        if network_by_far_end.get(name) == network
    }


@once_per_plan
def _storage_nics(plan: Plan) -> dict[str, tuple[str, Nic, str]]:
    """Return each NIC for SMB with its node and network, by a cable's name for it: "hv02 nic3"."""
    return {
        normalize(f"{link.node.name} {nic.name}"): (link.node.name, nic, link.network.name)
        for link in plan.connections
        if "smb" in link.network.purposes
        for nic in link.nics
    }
