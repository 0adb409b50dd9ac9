"""The facts that decide the order: the memory of all servers and VMs, and where the VMs run."""

from collections.abc import Iterable, Mapping
from dataclasses import replace

from planner.engine.analysis.placement.model import node_room, node_rooms, vm_instances
from planner.engine.change_plan.effects.domain_outages import controller_vms, stops_all_controllers
from planner.engine.change_plan.effects.vm_versions import SOURCE_VERSIONS
from planner.engine.change_plan.kept_hosts.fit import placed
from planner.engine.change_plan.kept_hosts.work import EmptyHost, HostMove, ReuseHost
from planner.engine.change_plan.new_cluster.host_moves import host_moves
from planner.engine.change_plan.new_cluster.old_hosts import hosts_of, processor_cause
from planner.engine.change_plan.new_cluster.wave_names import numbered_names
from planner.engine.change_plan.new_cluster.wave_timing import StopCause
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import existing_hosts, kept_hosts
from planner.engine.core.workload.vm_origins import migrated_rows
from planner.engine.schema import Growth, Node, OldHost
from planner.engine.vm_moves.appliances import retired_appliances, unlisted_appliances
from planner.engine.vm_moves.choices import source_platform

NO_HOST = ""  # the home of a physical server


class Site:
    """Memory is in the unit of ``analysis.placement``, and excludes each server's reserve.

    With ``is_clustered``, the existing hosts share their datastores and restart each other's VMs.
    The ``appliances`` are in no wave. The ``homes`` of the ``unlocated`` VMs are assumed.
    """

    def __init__(self, plan: Plan) -> None:
        self.plan = plan
        self.hosts = {host.name: host for host in existing_hosts(plan)}
        self._ids = _host_ids(plan)
        self.kept = {host.name: node for host, node in kept_hosts(plan)}
        self.is_clustered = source_platform(plan) == "vmware" and len(self.hosts) > 1
        self.host_rooms = {name: host_room(plan, host) for name, host in self.hosts.items()}
        self.node_rooms = {
            node.name: room.memory for node, room in zip(plan.nodes, node_rooms(plan), strict=True)
        }
        self._vms, moves = vm_instances(replace(plan, vms=migrated_rows(plan))), host_moves(plan)
        if unlisted := unlisted_appliances(plan):
            only_unlisted = replace(plan, vms=unlisted)
            self._vms = self._vms | vm_instances(only_unlisted)
            moves += host_moves(only_unlisted)
        self.memory = {name: vm.kind.memory for name, vm in self._vms.items()}
        self.moves = {move.member.name: move for move in moves}
        self.appliances = retired_appliances(plan)
        self.needs_temporary_controller = self._stops_domain()
        self.homes: dict[str, str] = {}
        for name, instance in self._vms.items():
            host, *others = hosts_of(plan, instance.vm)
            # Servers that an earlier version imported have no origin, and keep their turns.
            if instance.vm.origin == "physical":
                self.homes[name] = NO_HOST
            elif not others:
                self.homes[name] = host.name
        self.unlocated = tuple(name for name in self.memory if name not in self.homes)
        self.homes |= self._assumed_homes()

    def key_of(self, host: str, *, is_before_build: bool = False) -> str:
        kind = EmptyHost.kind if is_before_build else ReuseHost.kind
        return f"{kind}.{self._ids[host]}"

    def host_with_key(self, key: str) -> str | None:
        for host in self.kept:
            if key in (self.key_of(host), self.key_of(host, is_before_build=True)):
                return host
        return None

    def sizes(self, vms: Iterable[str]) -> list[int]:
        return [self.memory[vm] for vm in vms]

    def hosted_sizes(self, vms: Iterable[str]) -> list[int]:
        """Return the sizes of those that take memory on an existing host."""
        return self.sizes(vm for vm in vms if self.homes[vm] != NO_HOST)

    def is_tied(self, vm: str) -> bool:
        """Return whether only a wave can take a VM off its host, together with its devices."""
        row = self._vms[vm].vm
        has_device = row.source is not None and "host_device" in row.source.traits
        return has_device or self.moves[vm].own_cause is not None

    def host_move(self, vm: str, source: str, target: str) -> HostMove:
        cause = self.cause_between(self.hosts[source], self.hosts[target])
        member = self.moves[vm].member
        if self.is_clustered:
            return HostMove(
                vm, target, cause=cause or ("shared" if "shared_disk" in member.issues else None)
            )
        return HostMove(vm, target, member.data_gib, member.is_size_known, cause)

    def cause_between(self, source: OldHost, target: OldHost) -> StopCause | None:
        cause = processor_cause([source.processor], [target.processor])
        if self.is_clustered:  # EVC, which is checked on site, bridges the generations.
            return cause if cause == "vendor" else None
        old, new = source.windows_server, target.windows_server
        if old and new and old not in SOURCE_VERSIONS[new]:
            return "version"
        return "domain" if False in (source.in_domain, target.in_domain) else cause

    def _stops_domain(self) -> bool:
        """Look at each VM that stops, and at the fixed waves, which can combine controllers."""
        stopped = {name for name, move in self.moves.items() if move.cause}
        groups = [(name,) for name in stopped & controller_vms(self.plan)]
        fixed = [wave.vms for wave in self.plan.work.waves if stopped.intersection(wave.vms)]
        return any(stops_all_controllers(self.plan, vms) for vms in (*groups, *fixed))

    def _assumed_homes(self) -> dict[str, str]:
        """Spread the unlocated VMs evenly. A host whose turn has started keeps its own."""
        unlocated = set(self.unlocated)
        open_hosts = list(self.hosts)
        settled: dict[str, str] = {}
        for turn in self.plan.work.turns:
            if (host := self.host_with_key(turn.name)) and host in open_hosts:
                open_hosts.remove(host)
                settled.update({vm: host for vm in turn.vms if vm in unlocated})
        usual = self._spread(self.homes, self.hosts)
        if settled == {vm: host for vm, host in usual.items() if host not in open_hosts}:
            return usual
        return settled | self._spread(self.homes | settled, open_hosts or self.hosts)

    def _spread(self, known: Mapping[str, str], hosts: Iterable[str]) -> dict[str, str]:
        free = {host: self.host_rooms[host] for host in hosts}
        for vm, host in known.items():
            if host in free:
                free[host] -= self.memory[vm]
        vms = {vm: memory for vm, memory in self.memory.items() if vm not in known}
        homes = placed(vms, free)
        if homes is None:  # The VMs run today, so their memory is dynamic or overcommitted.
            homes = {}
            for vm in sorted(vms, key=vms.__getitem__, reverse=True):
                homes[vm] = max(free, key=free.__getitem__)
                free[homes[vm]] -= vms[vm]
        return homes


def _host_ids(plan: Plan) -> dict[str, str]:
    """Return IDs in the listed order. A started host keeps its ID, which its progress uses."""
    names = [host.name for host in existing_hosts(plan)]
    ids: dict[str, str] = {}
    for turn in plan.work.turns:
        host_id = turn.name.partition(".")[2]
        if turn.host and turn.host in names and host_id not in ids.values():
            ids[turn.host] = host_id
    unused = numbered_names("host", list(ids.values()))
    return {name: ids.get(name) or next(unused) for name in names}


def host_room(plan: Plan, host: OldHost) -> int:
    return node_room(plan, Node(name=host.name, memory_gib=host.memory_gib), Growth()).memory
