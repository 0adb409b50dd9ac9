"""Determines whether a Storage Spaces Direct volume stays online after nodes and drives fail.

Each copy or parity stripe is in a different fault domain. A failed drive counts like a failed node,
because every volume has some of its data on every drive.
"""

from collections import Counter
from dataclasses import dataclass
from functools import cached_property
from itertools import zip_longest
from math import inf

from planner.engine.analysis.capacity.storage_pool import drive_roles, pool_volumes
from planner.engine.analysis.fault_domains import pool_domains
from planner.engine.analysis.quorum.pool_quorum import has_majority, tolerated_server_failures
from planner.engine.analysis.resiliency import FOR_TWO_SERVERS, RACK_LEVEL, TOLERATES
from planner.engine.core.caching import once_per_plan
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.running.unread_nodes import nodes_with_unknown_drives
from planner.engine.schema import Volume


@once_per_plan
def _pool_nodes(plan: Plan) -> frozenset[str]:
    unknown = nodes_with_unknown_drives(plan)
    with_drives = [node for node in plan.nodes if node.drives or node.name in unknown]
    return frozenset(node.name.casefold() for node in with_drives or plan.nodes)


@once_per_plan
def _capacity_drives(plan: Plan) -> float:
    """Return the number of capacity drives in the pool, or infinity if that is not known."""
    counts = (drive.count or inf for node in plan.nodes for drive in drive_roles(node).capacity)
    return sum(counts) or inf


def tolerated_failures(volume: Volume) -> int:
    """Return how many fault domains can fail, assuming the weakest resiliency if none is set."""
    return TOLERATES.get(volume.resiliency or "", 1)


@dataclass(frozen=True)
class PoolDamage:
    """The storage pool with only the ``remaining`` nodes running and some ``drives`` failed.

    Each drive is given by the casefolded names of its node and its group of drives.
    """

    plan: Plan
    remaining: frozenset[str]
    drives: frozenset[tuple[str, str]]

    @cached_property
    def nodes_down(self) -> frozenset[str]:
        return _pool_nodes(self.plan) - self.remaining

    @cached_property
    def drives_down(self) -> Counter[str]:
        """Count the failed drives in each node that is still running."""
        return Counter(node for node, _ in self.drives if node in self.remaining)

    @cached_property
    def damaged_domains(self) -> int:
        """Count the fault domains with a failure. In a single server, these are its drives."""
        if len(_pool_nodes(self.plan)) == 1:
            return len(self.drives)
        domains = pool_domains(self.plan)
        shared_domains = {domains[node] for node in self._damaged_nodes if node in domains}
        nodes_without_domain = self._damaged_nodes.difference(domains)
        return len(shared_domains) + len(nodes_without_domain)

    @property
    def _damaged_nodes(self) -> frozenset[str]:
        return self.nodes_down.union(self.drives_down)

    def is_online(self, volume: Volume) -> bool:
        return bool(self.remaining) and self.has_quorum(volume) and self.has_copy(volume)

    def has_quorum(self, volume: Volume) -> bool:
        """Return whether the pool keeps its majority of drives.

        Microsoft documents that a nested volume survives a failed drive on top of a failed node,
        and a rack-level nested mirror a failed node on top of a failed rack.
        """
        if volume.resiliency == RACK_LEVEL and pool_domains(self.plan):
            return True
        is_nested = volume.resiliency in FOR_TWO_SERVERS
        failed_drives = 0 if is_nested else self.drives_down.total()
        return has_majority(self.plan, self.remaining, failed_drives)

    def has_copy(self, volume: Volume) -> bool:
        """Return whether all of a volume's data is still available somewhere."""
        if self.drives and len(self.drives) >= _capacity_drives(self.plan):
            return False
        if volume.resiliency in FOR_TWO_SERVERS:
            intact = _pool_nodes(self.plan) - self.nodes_down
            return len(self.nodes_down) <= 1 and any(map(self._repairs_itself, intact))
        if volume.resiliency == RACK_LEVEL and (racks := pool_domains(self.plan)):
            # Each rack holds two copies, so one running rack with at most one failure is enough.
            failures_by_rack = Counter(racks.get(node) for node in self._damaged_nodes)
            running_racks = {rack for node, rack in racks.items() if node in self.remaining}
            return any(failures_by_rack[rack] <= 1 for rack in running_racks)
        return self.damaged_domains <= tolerated_failures(volume)

    def _repairs_itself(self, node: str) -> bool:
        """Return whether a node's half of a nested volume survives the node's failed drives.

        It tolerates one capacity drive. A cache drive holds the writes of several capacity drives.
        """
        if not self.drives_down[node]:
            return True
        cache = drive_roles(self.plan.node_by_name[node]).cache
        lost_cache = any((node, drive.name.casefold()) in self.drives for drive in cache)
        return self.drives_down[node] == 1 and not lost_cache


def pool_tolerates(plan: Plan, failures: int) -> bool:
    """Return whether all pool volumes stay online whichever ``failures`` nodes are down.

    The worst case for the copies takes one node from each fault domain in turn.
    """
    domains = by_key((pool_domains(plan).get(node), node) for node in sorted(_pool_nodes(plan)))
    in_turns = [node for turn in zip_longest(*domains.values()) for node in turn if node]
    damage = PoolDamage(plan, frozenset(in_turns[failures:]), frozenset())
    has_copies = all(map(damage.has_copy, pool_volumes(plan)))
    return has_copies and failures <= tolerated_server_failures(plan)
