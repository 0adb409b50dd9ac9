"""Finds an order of waves and hosts in which the VMs always fit, with failover where possible.

A host is erased only once the cluster needs it, so that rollback periods overlap instead of adding
up. Each attempt is greedy. If it gets stuck, the next one sorts the VMs differently or starts with
another host, so a failure does not prove that no order exists.
"""

from collections.abc import Iterator
from functools import partial
from itertools import islice
from typing import NamedTuple

from planner.engine.change_plan.effects.domain_outages import vital_controllers
from planner.engine.change_plan.kept_hosts.site import Site
from planner.engine.change_plan.kept_hosts.state import Emptying, State
from planner.engine.change_plan.kept_hosts.wave_queue import Sorting, WaveQueue, names_of
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.new_cluster.moves import VmMove

MAX_FIRST_HOSTS = 3


class Wave(NamedTuple):
    name: str
    moves: list[VmMove]


class Order(NamedTuple):
    """The hosts that are emptied for the build, and then the waves and the other hosts' names."""

    first_hosts: list[str]
    turns: list[Wave | str]


class DeadEnd(NamedTuple):
    """A state from which nothing can move. A ``started`` turn is one that no longer fits."""

    state: State
    started: bool = False


def find_order(site: Site) -> Order | DeadEnd:
    """Prefer an order that leaves a domain controller on the hosts while there is only one node."""
    if site.plan.work.even_waves and vital_controllers(site.plan):
        order = _first_order(site, holds_controller=True)
        if isinstance(order, Order):
            return order
    return _first_order(site, holds_controller=False)


def _first_order(site: Site, *, holds_controller: bool) -> Order | DeadEnd:
    sortings: tuple[Sorting, ...] = ("by_host", "usual", "largest_first")
    if site.is_clustered:
        sortings = ("usual", "by_host", "largest_first")
    dead_ends = []
    for first_hosts in _starts(site):
        for sorting in sortings:
            result = _attempt(site, first_hosts, sorting, holds_controller=holds_controller)
            if isinstance(result, Order):
                return result
            dead_ends.append(result)
    return dead_ends[0] if dead_ends else DeadEnd(State(site))


def _starts(site: Site) -> Iterator[list[str]]:
    """Yield the choices of hosts to empty before the build, starting with the best."""
    keys = {site.key_of(host, is_before_build=True): host for host in site.kept}
    started = [keys[turn.name] for turn in site.plan.work.turns if turn.name in keys]
    state = State(site)
    if started or state.nodes:
        yield started
    else:
        yield from ([first.host] for first in islice(_emptyings(state), MAX_FIRST_HOSTS))


def _emptyings(state: State, *, is_harmless: bool = False) -> Iterator[Emptying]:
    """Yield the hosts that can be emptied now. A harmless way costs no failover and no copy."""
    site = state.site

    def effort(host: str) -> tuple[bool, float]:
        moves = [site.moves[vm] for vm in state.vms_on(host)]
        is_needed = any(move.group.moves_last for move in moves)
        if site.is_clustered:
            return is_needed, site.host_rooms[host]
        return is_needed, sum(move.member.data_gib for move in moves)

    with_downtime = []
    hosts = [host for host in state.kept_hosts if not is_harmless or _can_spare(state, host)]
    for host in sorted(hosts, key=effort):
        emptying = state.emptying(host)
        if emptying and any(move.cause for move in emptying.moves):
            with_downtime.append(emptying)
        elif emptying:
            yield emptying
    if not is_harmless:
        yield from with_downtime


def _can_spare(state: State, host: str) -> bool:
    if state.site.is_clustered:
        return state.hosts_have_failover(without=host)
    return not state.vms_on(host)


def _attempt(
    site: Site, first_hosts: list[str], sorting: Sorting, *, holds_controller: bool
) -> Order | DeadEnd:
    state = State(site)
    for host in first_hosts:
        emptying = state.emptying(host)
        if emptying is None:
            return DeadEnd(state, started=True)
        state.erase(emptying)
        state.join(host)
    search = _Search(state, WaveQueue(state, sorting, holds_controller=holds_controller))
    search.queue.release_controller()
    if not search.repeat_started_turns():
        return DeadEnd(state, started=True)
    while search.queue.waves or state.kept_hosts:
        if not search.take_turn():
            return DeadEnd(state)
    return Order(first_hosts, search.turns)


class _Search:
    """Each method that tries a turn returns whether it has taken one."""

    def __init__(self, state: State, queue: WaveQueue) -> None:
        self.state = state
        self.queue = queue
        self.turns: list[Wave | str] = []

    def repeat_started_turns(self) -> bool:
        """Follow the stored turns. VMs that were added since move before their host is erased."""
        site = self.state.site
        for turn in site.plan.work.turns:
            wave = turn.name.removeprefix(f"{MoveVms.kind}.")
            if wave in self.queue.waves and not self._move(wave):
                return False
            host = site.host_with_key(turn.name)
            while host and host in self.state.hosts and not self._reuse(self.state.emptying(host)):
                free = [name for name in self.queue.waves if name not in self.queue.fixed]
                if not (free and self._move_part(free[0])):
                    return False
        return True

    def take_turn(self) -> bool:
        state = self.state
        if not self.queue.waves:
            return self._reuse(next(_emptyings(state)))
        wave = next(iter(self.queue.waves))
        if (
            self._move(wave, with_failover=True)
            or self._reuse(next(_emptyings(state, is_harmless=True), None))
            or self._move_part_to_spare_host(wave)
        ):
            return True
        # One side must do without failover. vMotion is quick, but a standalone host copies disks.
        emptying = next(_emptyings(state), None)
        is_live = emptying is not None and not any(move.cause for move in emptying.moves)
        if state.site.is_clustered and is_live:
            return self._reuse(emptying)
        return (
            self._move(wave) or self._move_part(wave) or self._reuse(emptying) or self._move_later()
        )

    def _move(self, name: str, *, with_failover: bool = False) -> bool:
        vms = names_of(self.queue.waves[name])
        if not self.state.cluster_takes(vms, with_failover=with_failover):
            return False
        self._record(Wave(name, self.queue.take(name)))
        return True

    def _move_part(self, name: str) -> bool:
        if part := self.queue.part_of(name, self.state.cluster_takes):
            self._record(Wave(self.queue.take_part(name, part), part))
        return bool(part)

    def _move_part_to_spare_host(self, name: str) -> bool:
        """Divide a wave if both sides then keep their failover while the next host is rebuilt."""
        state = self.state
        if not state.site.is_clustered:
            return False
        part = self.queue.part_of(name, partial(state.cluster_takes, with_failover=True))
        leaving = set(names_of(part))
        if not (
            part and any(state.hosts_have_failover(host, leaving) for host in state.kept_hosts)
        ):
            return False
        self._record(Wave(self.queue.take_part(name, part), part))
        return True

    def _move_later(self) -> bool:
        """Let smaller VMs go ahead, but not those that the remaining waves need."""
        for name, moves in list(self.queue.waves.items())[1:]:
            is_needed = any(move.group.moves_last for move in moves)
            if not is_needed and (self._move_part(name) or self._move(name)):
                return True
        return False

    def _record(self, wave: Wave) -> None:
        self.state.migrate(names_of(wave.moves))
        self.turns.append(wave)
        self.queue.release_controller()

    def _reuse(self, emptying: Emptying | None) -> bool:
        if emptying:
            self.state.erase(emptying)
            self.state.join(emptying.host)
            self.turns.append(emptying.host)
            self.queue.release_controller()
        return emptying is not None
