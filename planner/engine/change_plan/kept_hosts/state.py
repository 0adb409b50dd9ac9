"""Follows the hosts and the VMs from one turn to the next, and says which turns are possible."""

from collections.abc import Collection, Iterable
from dataclasses import replace
from typing import NamedTuple

from planner.engine.analysis.placement.model import PARTS_OF_A_GIB
from planner.engine.change_plan.effects.domain_outages import TEMPORARY_CONTROLLER_GIB
from planner.engine.change_plan.kept_hosts.fit import fits, placed, survives_failure
from planner.engine.change_plan.kept_hosts.site import NO_HOST, Site
from planner.engine.change_plan.kept_hosts.work import HostMove
from planner.engine.change_plan.new_cluster.moves import VmMove
from planner.engine.change_plan.new_cluster.old_hosts import cause_via
from planner.engine.core.running.kept_hosts import other_nodes


class Emptying(NamedTuple):
    """What becomes of the VMs that are still on a host when its turn comes."""

    host: str
    moves: tuple[HostMove, ...] = ()
    retired_vms: tuple[str, ...] = ()


class State:
    """``waiting`` maps each VM on the existing side to its host."""

    def __init__(self, site: Site) -> None:
        self.site = site
        self.hosts = list(site.hosts)
        self.nodes = [node.name for node in other_nodes(site.plan)]
        self.waiting: dict[str, str] = {}
        self.migrated: dict[str, int] = {}
        self._loads: dict[str, dict[str, int]] = {host: {} for host in site.hosts}
        self._free = dict(site.host_rooms)
        for vm in site.memory:
            self._arrive(vm, site.homes[vm])

    @property
    def kept_hosts(self) -> list[str]:
        return [host for host in self.hosts if host in self.site.kept]

    @property
    def is_migrated(self) -> bool:
        return all(vm in self.site.appliances for vm in self.waiting)

    def vms_on(self, host: str) -> list[str]:
        return list(self._loads[host])

    def move_of(self, vm: str) -> VmMove:
        """Return how a VM gets to the cluster from the host that runs it now."""
        move, host = self.site.moves[vm], self.waiting[vm]
        if host == self.site.homes[vm] or move.member.method != "hyper_v":
            return move
        cause = cause_via(self.site.plan, host, move.cause)
        return replace(move, member=replace(move.member, cause=cause))

    def host_rooms(self, without: str = "") -> list[int]:
        return [self.site.host_rooms[host] for host in self.hosts if host != without]

    def node_rooms(self) -> dict[str, int]:
        """Return the memory for migrated VMs. The first node runs any temporary controller."""
        rooms = {node: self.site.node_rooms[node] for node in self.nodes}
        if rooms and self.site.needs_temporary_controller:
            first = self.nodes[0]
            rooms[first] = max(0, rooms[first] - TEMPORARY_CONTROLLER_GIB * PARTS_OF_A_GIB)
        return rooms

    def cluster_takes(self, vms: Iterable[str], *, with_failover: bool = False) -> bool:
        sizes = [*self.migrated.values(), *self.site.sizes(vms)]
        rooms = list(self.node_rooms().values())
        if not with_failover:
            return fits(sizes, rooms)
        has_witness = self.site.plan.quorum.witness.type not in (None, "none")
        keeps_quorum = len(rooms) + has_witness > 2
        return keeps_quorum and survives_failure(sizes, rooms)

    def hosts_have_failover(self, without: str = "", leaving: Collection[str] = ()) -> bool:
        rooms = self.host_rooms(without)
        if not self.site.is_clustered or len(rooms) < 2:
            return False
        freed = sum(self.site.hosted_sizes(leaving))
        used = sum(self.host_rooms()) - sum(self._free.values()) - freed
        if used > sum(rooms) - max(rooms):
            return False
        sizes = self.site.hosted_sizes(vm for vm in self.waiting if vm not in leaving)
        return survives_failure(sizes, rooms)

    def emptying(self, host: str) -> Emptying | None:
        """Return how a host can be emptied now, with as little downtime as possible."""
        vms, targets = self.vms_on(host), self._targets(host)
        if targets is not None:
            return Emptying(host, tuple(self.site.host_move(vm, host, targets[vm]) for vm in vms))
        return Emptying(host, retired_vms=tuple(vms)) if self.is_migrated else None

    def _targets(self, host: str) -> dict[str, str] | None:
        site, vms = self.site, self._loads[host]
        free = {other: room for other, room in self._free.items() if other != host and room > 0}
        if sum(vms.values()) > sum(free.values()) or any(map(site.is_tied, vms)):
            return None
        live = {
            other: room
            for other, room in free.items()
            if not site.cause_between(site.hosts[host], site.hosts[other])
        }
        return (placed(vms, live) if live != free else None) or placed(vms, free)

    def migrate(self, vms: Iterable[str]) -> None:
        for vm in vms:
            self._leave(vm)
            self.migrated[vm] = self.site.memory[vm]

    def erase(self, emptying: Emptying) -> None:
        for vm in self.vms_on(emptying.host):
            self._leave(vm)
        for move in emptying.moves:
            self._arrive(move.vm, move.target)
        del self._free[emptying.host]
        self.hosts.remove(emptying.host)

    def join(self, host: str) -> None:
        self.nodes.append(self.site.kept[host].name)

    def _arrive(self, vm: str, host: str) -> None:
        self.waiting[vm] = host
        if host != NO_HOST:
            self._loads[host][vm] = self.site.memory[vm]
            self._free[host] -= self.site.memory[vm]

    def _leave(self, vm: str) -> None:
        host = self.waiting.pop(vm)
        if host != NO_HOST:
            self._free[host] += self._loads[host].pop(vm)
