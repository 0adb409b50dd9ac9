"""Carries out an order, and records each turn with its sides and the rollbacks that it ends."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import NamedTuple

from planner.engine.analysis.unnamed_vms import describe_vms
from planner.engine.change_plan.kept_hosts.fit import fits, placed
from planner.engine.change_plan.kept_hosts.sides import Server, Side, Sides
from planner.engine.change_plan.kept_hosts.site import Site
from planner.engine.change_plan.kept_hosts.state import Emptying, State
from planner.engine.change_plan.kept_hosts.work import EmptyHost, ReuseHost
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.new_cluster.moves import stop_cause
from planner.engine.change_plan.work import BuildCluster
from planner.engine.core.editing.renaming import without_broken_references
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names
from planner.engine.schema import Witness
from planner.engine.vm_moves.choices import choices_of, rollback_days

MAX_NAMES = 4


class Turn(NamedTuple):
    key: str
    work: EmptyHost | BuildCluster | MoveVms | ReuseHost
    sides: Sides


class ImpossibleTurnError(Exception):
    """The message says why a turn cannot come at that point."""


class Course:
    """``order`` has the waves and the names of the hosts that follow the build."""

    def __init__(
        self, site: Site, first_hosts: Sequence[str], order: Sequence[MoveVms | str]
    ) -> None:
        self.site = site
        self.turns: list[Turn] = []
        self._state = State(site)
        self._nodes_by_vm: dict[str, str] = {}
        self._returnable: dict[str, dict[str, str]] = {}  # by wave, each VM's former host
        self._can_all_return = True
        self.today = Sides(self._existing_side(), Side())
        for host in first_hosts:
            self._empty(host)
        self._cluster = cluster_of(site.plan, self._state.nodes)
        self.turns.append(Turn(BuildCluster.kind, BuildCluster(self._cluster), self._sides()))
        for turn in order:
            if isinstance(turn, MoveVms):
                self._move(self._from_current_hosts(turn))
            else:
                self._reuse(turn)
        self.end = self._sides()

    @property
    def ends_with_rollback(self) -> bool:
        """Return whether a wave can still be rolled back to hosts that are not kept."""
        return bool(self._returnable)

    def _empty(self, host: str) -> None:
        site = self.site
        work = EmptyHost(host=site.hosts[host], node=site.kept[host], moves=self._erase(host).moves)
        sides = Sides(self._existing_side(), Side(), Server(host, work.host.memory_gib))
        self.turns.append(Turn(site.key_of(host, is_before_build=True), work, sides))
        self._state.join(host)

    def _from_current_hosts(self, wave: MoveVms) -> MoveVms:
        moves = [self._state.move_of(vm) for vm in wave.vms]
        hosts = self._state.waiting
        interim = {hosts[vm] for vm in wave.vms if hosts[vm] != self.site.homes[vm]}
        return replace(
            wave,
            members=tuple(move.member for move in moves),
            cause=stop_cause(moves),
            interim_hosts=tuple(sorted(interim)),
        )

    def _move(self, wave: MoveVms) -> None:
        site, state = self.site, self._state
        rooms = state.node_rooms()
        used = dict.fromkeys(rooms, 0)
        for vm, node in self._nodes_by_vm.items():
            used[node] += site.memory[vm]
        nodes = placed({vm: site.memory[vm] for vm in wave.vms}, rooms, list(used.values()))
        if nodes is None:
            nodes = placed({vm: site.memory[vm] for vm in (*state.migrated, *wave.vms)}, rooms)
        if nodes is None:
            raise ImpossibleTurnError(
                f"In that order, {join_names(state.nodes)} would lack the memory for "
                f"{describe_vms(site.plan, wave.vms, MAX_NAMES)}. Another host must become a node "
                "first."
            )
        self._nodes_by_vm |= nodes
        self._returnable[wave.key] = {vm: state.waiting[vm] for vm in wave.vms}
        state.migrate(wave.vms)
        self.turns.append(Turn(wave.key, wave, self._sides()))

    def _reuse(self, host: str) -> None:
        site, state = self.site, self._state
        emptying = self._erase(host)
        sides = replace(self._sides(), rebuilt=Server(host, site.hosts[host].memory_gib))
        ended = self._end_rollbacks(emptying)
        state.join(host)
        before, self._cluster = self._cluster, cluster_of(site.plan, state.nodes)
        has_witness = site.plan.quorum.witness.type not in (None, "none")
        business_days = self._business_days_after(ended)
        work = ReuseHost(
            node=site.kept[host],
            setup=self._cluster,
            host=site.hosts[host],
            cluster_before=before,
            sides_after=self._sides(),
            moves=emptying.moves,
            sets_witness=has_witness and len(before.nodes) == 1,
            is_last_host=not state.hosts,
            ends_full_rollback=self._can_all_return and bool(ended),
            ends_rollback_of=ended,
            rollback_days=rollback_days(site.plan) if ended and business_days is None else 0,
            business_days=business_days or 0,
            retired_vms=emptying.retired_vms,
        )
        self._can_all_return = self._can_all_return and not ended
        self.turns.append(Turn(site.key_of(host), work, sides))

    def _business_days_after(self, wave_keys: tuple[str, ...]) -> int | None:
        """Return the short wait if it applies, which is only after Hyper-V's live migration."""
        choices = choices_of(self.site.plan)
        works = [turn.work for turn in self.turns if turn.key in wave_keys]
        waves = [work for work in works if isinstance(work, MoveVms)]
        are_live = not any(wave.needs_shutdown or wave.keeps_source for wave in waves)
        return (
            choices.kept_host_wait_days
            if waves and are_live and choices.rollback_days is None
            else None
        )

    def _erase(self, host: str) -> Emptying:
        emptying = self._state.emptying(host)
        if emptying is None:
            vms = describe_vms(self.site.plan, self._state.vms_on(host), MAX_NAMES)
            raise ImpossibleTurnError(
                f"In that order, {host} would be erased while it still runs {vms}, which no other "
                "existing host can take."
            )
        self._state.erase(emptying)
        return emptying

    def _end_rollbacks(self, emptying: Emptying) -> tuple[str, ...]:
        """Give up the waves that the remaining hosts cannot take back, starting with the oldest."""
        ended = []
        for key, homes in list(self._returnable.items()):
            if not self._can_return(homes, emptying):
                del self._returnable[key]
                ended.append(key)
        return tuple(ended)

    def _can_return(self, homes: Mapping[str, str], emptying: Emptying) -> bool:
        site, state = self.site, self._state
        all_homes = dict(state.waiting)
        for returning in self._returnable.values():
            all_homes |= returning
        if site.is_clustered:
            return fits(site.hosted_sizes(all_homes), state.host_rooms())
        vms = by_key((host, vm) for vm, host in all_homes.items())
        filled = {move.target for move in emptying.moves} & set(homes.values())
        has_room = all(sum(site.sizes(vms[host])) <= site.host_rooms[host] for host in filled)
        return has_room and emptying.host not in homes.values()

    def _existing_side(self) -> Side:
        vms = by_key((host, vm) for vm, host in self._state.waiting.items())
        servers = tuple(
            Server(host, self.site.hosts[host].memory_gib, tuple(vms.get(host, ())))
            for host in self._state.hosts
        )
        return Side(servers, self._state.hosts_have_failover())

    def _sides(self) -> Sides:
        vms = by_key((node, vm) for vm, node in self._nodes_by_vm.items())
        nodes = tuple(
            Server(node.name, node.memory_gib, tuple(vms.get(node.name, ())))
            for node in self._cluster.nodes
        )
        has_failover = self._state.cluster_takes((), with_failover=True)
        return Sides(self._existing_side(), Side(nodes, has_failover))


def cluster_of(plan: Plan, node_names: Sequence[str]) -> Plan:
    """Return the planned cluster with only some of its nodes. A single one needs no witness."""
    nodes = tuple(node for node in plan.nodes if node.name in node_names)
    if len(nodes) == len(plan.nodes):
        return plan
    # Checking the references of many VMs is slow, and only these can name a node or its NIC.
    bound = tuple(vm for vm in plan.vms if vm.owners or vm.dedicated_nic)
    cluster = without_broken_references(replace(plan, nodes=nodes, vms=bound, recovery=()))
    checked = {vm.name: vm for vm in cluster.vms}
    witness = plan.quorum.witness if len(nodes) > 1 else Witness(type="none")
    return replace(
        cluster,
        vms=tuple(checked.get(vm.name, vm) for vm in plan.vms),
        quorum=replace(cluster.quorum, witness=witness),
        recovery=plan.recovery,
        migration=plan.migration,
    )
