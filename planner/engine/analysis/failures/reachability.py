"""Determines which arrays, uplinks, networks and other nodes a node reaches after a failure.

An *end* is a node's physical port, together with the switch stack that it is cabled to.
"""

from collections.abc import Hashable, Mapping, Set
from dataclasses import dataclass

from planner.engine.analysis.failures.failed_components import FailedComponents, Socket
from planner.engine.analysis.failures.network_links import NetworkLinks, switch_cabling
from planner.engine.analysis.failures.wiring import (
    ArrayPath,
    ArrayPaths,
    CableEnd,
    NodeWiring,
    copy_networks,
    heartbeat_networks,
    management_networks,
    wiring_by_kind,
    wiring_kinds,
)
from planner.engine.core.caching import once_per_plan
from planner.engine.core.hardware.standby import active_ports, standby_ports
from planner.engine.core.plan import Plan
from planner.engine.schema import Node, StorageArray

Segment = tuple[Hashable, ...]  # a network's name, and a key for a connected group of its switches


@dataclass(frozen=True, slots=True)
class NodeReach:
    """The storage and networks that one node can reach, by casefolded name.

    ``arrays`` have a direct path, ``uplinks`` are the virtual switches with a working port, and
    ``networks`` are those that the host is connected to. ``heartbeat_segments`` are the connected
    network segments used for cluster communication, and ``storage_segments`` those for mirroring
    the nodes' drives. ``nics`` and ``sans`` are the dedicated NICs and virtual SANs that still work
    for their VMs. ``path_counts`` counts the paths to each array, virtual switch and network, in
    that order, keyed by type and name.
    """

    path_counts: Mapping[tuple[str, str], int]
    arrays: frozenset[str]
    uplinks: frozenset[str]
    networks: frozenset[str]
    heartbeat_segments: frozenset[Segment]
    storage_segments: frozenset[Segment]
    nics: frozenset[str]
    sans: frozenset[str]


class Reachability:
    """Calculates what each node can reach for one set of failed devices.

    Nodes with identical wiring and the same failed ports get the same result, so it is cached.
    """

    def __init__(self, plan: Plan, broken: FailedComponents) -> None:
        self._plan = plan
        self._broken = broken
        self.links = NetworkLinks(plan, broken)
        self._views: dict[Hashable, NodeReach] = {}
        self._ends: dict[int, tuple[set[CableEnd], set[CableEnd]]] = {}
        self._kinds = wiring_kinds(plan)
        self._taken_over = {array.name.casefold() for array in taken_over(plan, broken)}

    def view(self, node: Node, lost: frozenset[Socket] = frozenset()) -> NodeReach:
        """Return the storage and networks that a node reaches with the ``lost`` ports down."""
        kind = self._kinds[node.name.casefold()]
        key = (kind, lost)
        if key not in self._views:
            self._views[key] = self._build_view(wiring_by_kind(self._plan)[kind], lost)
        return self._views[key]

    def _build_view(self, wiring: NodeWiring, lost: frozenset[Socket]) -> NodeReach:
        cabled_ends, uplinked_ends = self._working_ends(wiring)
        working_ends = {end for end in cabled_ends if end.socket not in lost}
        client_facing_ends = working_ends & uplinked_ends
        management = management_networks(self._plan)

        path_counts = {}
        for array in wiring.arrays:
            path_counts["array", array.name] = self._count_paths(wiring, array, working_ends)
        for name, ends in wiring.uplinks:
            path_counts["uplink", name] = _count_working(ends, client_facing_ends)
        for name, ends in wiring.networks:
            usable_ends = client_facing_ends if name in management else working_ends
            path_counts["network", name] = _count_working(ends, usable_ends)
        return NodeReach(
            path_counts=path_counts,
            arrays=_reachable_targets(path_counts, "array"),
            uplinks=_reachable_targets(path_counts, "uplink"),
            networks=_reachable_targets(path_counts, "network"),
            heartbeat_segments=self._segments(wiring, working_ends, heartbeat_networks(self._plan)),
            storage_segments=self._segments(wiring, working_ends, copy_networks(self._plan)),
            nics=frozenset(name for name, end in wiring.nics if end in working_ends),
            sans=frozenset(name for name, end in wiring.sans if end in working_ends),
        )

    def _working_ends(self, wiring: NodeWiring) -> tuple[set[CableEnd], set[CableEnd]]:
        """Return the ports whose switch still works, and those of them that reach an uplink."""
        if id(wiring) not in self._ends:
            cabled = {end for end in wiring.ends if self._reaches_switch(wiring, end)}
            uplinked = {end for end in cabled if self.links.reaches_client(end.switch)}
            self._ends[id(wiring)] = cabled, uplinked
        return self._ends[id(wiring)]

    def _segments(
        self, wiring: NodeWiring, working_ends: Set[CableEnd], networks: Set[str]
    ) -> frozenset[Segment]:
        """Return the connected parts of the ``networks`` that a node's working ports are on."""
        segments: set[Segment] = set()
        for name, ends in wiring.networks:
            if name not in networks:
                continue
            for end in ends:
                if end not in working_ends:
                    continue
                if end.switch is not None:
                    segments.add((name, self.links.segment(name, end.switch)))
                else:
                    segments.update(
                        (name, segment) for segment in self._possible_segments(wiring, name, end)
                    )
        return frozenset(segments)

    def _possible_segments(self, wiring: NodeWiring, network: str, end: CableEnd) -> list[Hashable]:
        """Return where a port without a switch can be: on a direct cable, or any working switch."""
        if end.is_direct:
            return ["direct"]
        stacks = switch_cabling(self._plan).stacks_by_medium.get(network, ())
        segments = [
            self.links.segment(network, switch)
            for switch in stacks
            if self._reaches_switch(wiring, end._replace(switch=switch))
        ]
        return segments or ["direct"]

    def _reaches_switch(self, wiring: NodeWiring, end: CableEnd) -> bool:
        """Return whether a node can still reach the switch that its port ``end`` is cabled to.

        Return True if the port has no switch set.
        """
        if end.switch is None:
            return True
        if end.switch in self._broken.switches:
            return False
        return self.links.reaches_stack(wiring.site, end.switch)

    def _count_paths(
        self, wiring: NodeWiring, array: ArrayPaths, working_ends: Set[CableEnd]
    ) -> int:
        """Count a node's working paths to an array, given its ports that still work.

        Without MPIO, the count is 0 as soon as one path fails.
        """
        if array.name in self._broken.arrays:
            return 0
        if not self.links.are_sites_connected(wiring.site, array.site):
            return 0
        is_taken_over = array.name in self._taken_over
        paths = array.standby_paths if is_taken_over else array.paths
        if not paths:
            # A path that is not planned yet is assumed to work.
            return 1 if array.is_unplanned else 0

        count = sum(self._path_works(array.name, path, working_ends) for path in paths)
        if array.twins and not is_taken_over:
            # A standby port steps in for an active port whose switch has failed.
            twin_ports = {port for port, switch in array.twins if switch in self._broken.switches}
            twin_paths = (path for path in array.standby_paths if path.target in twin_ports)
            count += sum(self._path_works(array.name, path, working_ends) for path in twin_paths)
        if array.is_multipath:
            return count
        return count if count == len(paths) else 0

    def _path_works(self, array: str, path: ArrayPath, working_ends: Set[CableEnd]) -> bool:
        """Return whether a storage path works, given the node ports that still work."""
        if (array, path.controller) in self._broken.controllers:
            return False
        if path.is_local:
            return True
        if (array, path.target) in self._broken.targets:
            return False
        array_switch = path.switch
        if array_switch is None:
            return not working_ends.isdisjoint(path.ends)
        if array_switch in self._broken.switches:
            return False
        return any(
            end.switch in (None, array_switch)
            or self.links.are_connected(path.medium, end.switch, array_switch)
            for end in path.ends
            if end in working_ends
        )


def taken_over(plan: Plan, broken: FailedComponents) -> list[StorageArray]:
    """Return the arrays that depend on their standby controller, because no active one is left.

    Some arrays also take over if the active controller only loses its links, but not all do.
    """
    if not broken.controllers:
        return []
    return [
        array
        for array in plan.storage.arrays
        if standby_ports(array) and _active_controllers(array) <= broken.controllers
    ]


def _active_controllers(array: StorageArray) -> set[tuple[str, str]]:
    return {
        (array.name.casefold(), port.controller.casefold())
        for port in active_ports(array)
        if port.controller
    }


def _count_working(ends: tuple[CableEnd, ...], working_ends: Set[CableEnd]) -> int:
    """Return how many of the ports in ``ends`` still work, or 1 if no ports are planned."""
    return sum(end in working_ends for end in ends) if ends else 1


def _reachable_targets(ways: Mapping[tuple[str, str], int], kind: str) -> frozenset[str]:
    return frozenset(
        name for (target_kind, name), count in ways.items() if target_kind == kind and count
    )


@once_per_plan
def intact_reachability(plan: Plan) -> Reachability:
    return Reachability(plan, FailedComponents())


class ReachabilityCache:
    """Caches a ``Reachability`` for each set of failed switches, arrays, sites and links."""

    def __init__(self, plan: Plan) -> None:
        self._plan = plan
        self._by_failure: dict[Hashable, Reachability] = {}

    def without(self, broken: FailedComponents) -> Reachability:
        storage = (broken.arrays, broken.controllers, broken.targets)
        key = (broken.switches, *storage, broken.sites, broken.links)
        if not any(key):
            return intact_reachability(self._plan)
        if key not in self._by_failure:
            self._by_failure[key] = Reachability(self._plan, broken)
        return self._by_failure[key]


def lost_ports_by_node(broken: FailedComponents) -> dict[str, frozenset[Socket]]:
    ports: dict[str, set[Socket]] = {}
    for node, socket in broken.sockets:
        ports.setdefault(node, set()).add(socket)
    return {node: frozenset(sockets) for node, sockets in ports.items()}
