"""The waves that are still to come. They are packed as usual, and divided where a turn needs it."""

from bisect import bisect_left
from collections.abc import Callable, Collection, Iterable, Sequence
from itertools import chain
from typing import Literal

from planner.engine.change_plan.kept_hosts.site import NO_HOST
from planner.engine.change_plan.kept_hosts.state import State
from planner.engine.change_plan.new_cluster.moves import VmMove, all_move_last
from planner.engine.change_plan.new_cluster.packing import batches, divided, units_of
from planner.engine.change_plan.new_cluster.wave_names import PILOT, WAVE, numbered_names
from planner.engine.change_plan.new_cluster.waves import (
    in_listed_order,
    migration_pilot,
    pace_of,
    take_fixed,
    without_moves,
)
from planner.engine.core.grouping import by_key

Sorting = Literal["usual", "by_host", "largest_first"]


def names_of(moves: Iterable[VmMove]) -> list[str]:
    return [move.member.name for move in moves]


def _last_controller(moves: Sequence[VmMove]) -> list[VmMove]:
    """Return the last domain controller, with any VMs that cannot be separated from it."""
    for unit in reversed(units_of(moves)):
        if any(move.group.has_domain_controller for move in unit):
            return unit
    return []


class WaveQueue:
    """``waves`` has the VMs of each wave by its name, starting with the next one.

    A domain controller can be ``held`` out of them, so that the VMs on the existing hosts do not
    depend on a cluster with one node.
    """

    def __init__(self, state: State, sorting: Sorting, *, holds_controller: bool) -> None:
        site = state.site
        self._state = state
        self._sorting = sorting
        self._pace = pace_of(None, site.plan)
        moves = [state.move_of(vm) for vm in site.moves if vm not in site.appliances]
        self.fixed, free = take_fixed(site.plan.work.waves, moves)
        self._taken_names: set[str] = set()
        sets = self._sets(free)
        preferred = names_of(sets[0]) if sets and sorting == "by_host" else []
        pilot = migration_pilot(site.plan, free, self.fixed, set(preferred))
        packed = [wave for vms in sets for wave in self._packed(without_moves(vms, pilot))]
        self.held = _last_controller(list(chain(*packed))) if holds_controller else []
        others = (without_moves(wave, self.held) for wave in packed)
        self.waves = self._named(pilot, filter(None, others))

    def release_controller(self) -> None:
        """Queue the held controller once a second node has joined, or with the last other VMs."""
        if not self.held:
            return
        free = {name: moves for name, moves in self.waves.items() if name not in self.fixed}
        pilot = free.pop(PILOT, [])
        moves = [*chain(*free.values()), *self.held]
        if len(self._state.nodes) > 1 or self._is_last_wave():
            packed = [wave for vms in self._sets(moves) for wave in self._packed(vms)]
            self.waves, self.held = self._named(pilot, packed), []

    def _is_last_wave(self) -> bool:
        """Return whether the held controller can leave together with all VMs that need it."""
        names = [name for name, moves in self.waves.items() if not all_move_last(moves)]
        if len(names) != 1 or names[0] in (PILOT, *self.fixed):
            return not names
        moves = [*self.waves[names[0]], *self.held]
        wave_count = sum(len(self._packed(vms)) for vms in self._sets(moves))
        return wave_count == 1 and self._state.cluster_takes(names_of(moves))

    def take(self, name: str) -> list[VmMove]:
        self._taken_names.add(name)
        return self.waves.pop(name)

    def part_of(self, name: str, fits: Callable[[Collection[str]], bool]) -> list[VmMove]:
        """Return as much of a wave as fits, without separating VMs that must move together."""
        if name in self.fixed:
            return []
        units = units_of(self.waves[name])
        if self._sorting == "largest_first":
            units.sort(key=self._memory, reverse=True)

        def overflows(last: int) -> bool:
            return not fits(names_of(chain(*units[: last + 1])))

        count = bisect_left(range(len(units)), True, key=overflows)
        part = list(chain(*units[:count]))
        too_much = float("inf")
        for unit in units[count:]:
            if self._memory(unit) >= too_much:
                continue
            if fits(names_of((*part, *unit))):
                part += unit
            else:
                too_much = self._memory(unit)
        return part

    def take_part(self, name: str, part: Sequence[VmMove]) -> str:
        """Take some of a wave's VMs, and return the name of the wave that they form."""
        free = {other: moves for other, moves in self.waves.items() if other not in self.fixed}
        part_name, index = next(iter(free)), list(free).index(name)
        packed = list(free.values())
        packed[index] = without_moves(packed[index], part)
        if self._sorting == "usual":
            joined = self._packed(list(chain(*packed[index : index + 2])))
            if len(joined) == 1:
                packed[index : index + 2] = joined
        self._taken_names.add(part_name)
        self.waves = self._named([], filter(None, packed))
        return part_name

    def _named(
        self, pilot: list[VmMove], packed: Iterable[list[VmMove]]
    ) -> dict[str, list[VmMove]]:
        waves = {name: moves for name, moves in self.fixed.items() if name not in self._taken_names}
        if pilot:
            waves[PILOT] = pilot
        names = numbered_names(WAVE, {*self.fixed, *self._taken_names})
        in_naming_order = sorted(packed, key=lambda moves: moves[0].is_separate)
        waves.update(zip(names, in_naming_order, strict=False))
        return dict(in_listed_order(waves))

    def _packed(self, moves: Sequence[VmMove]) -> list[list[VmMove]]:
        return [wave for batch in batches(moves) for wave in divided(batch, self._pace)]

    def _sets(self, moves: list[VmMove]) -> list[list[VmMove]]:
        """Return the sets of VMs that are packed one after the other."""
        if self._sorting == "usual":
            return [moves]
        hosts = [*sorted(self._state.hosts, key=self._host_rank), NO_HOST]
        units = units_of(moves)
        ranked = []
        usual = [move for move in moves if not move.is_separate]
        average = self._memory(usual) / max(len(units_of(usual)), 1)
        for unit in units:
            if any(move.group.moves_last for move in unit):
                rank = len(hosts)
            elif self._sorting == "by_host":
                rank = min(hosts.index(self._state.waiting[vm]) for vm in names_of(unit))
            else:
                rank = 0 if self._memory(unit) > average else 1
            ranked += [(rank, move) for move in unit]
        sets = by_key(ranked)
        return [sets[rank] for rank in sorted(sets)]

    def _host_rank(self, host: str) -> tuple[bool, bool, int]:
        """Start with the host that can become a node soonest."""
        site = self._state.site
        moves = [site.moves[vm] for vm in self._state.vms_on(host)]
        is_needed = any(move.group.moves_last for move in moves)
        return host not in site.kept, is_needed, self._memory(moves)

    def _memory(self, moves: Iterable[VmMove]) -> int:
        return sum(self._state.site.sizes(names_of(moves)))
