"""Chooses the pilot, and packs the VMs that move in the same way into waves."""

import math
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import islice

from planner.engine.analysis.waves import (
    MIB_PER_GIB,
    ORDER,
    VMS_IN_WAVE,
    MoveGroup,
    MoveRules,
    Wave,
    choose_pilot,
    fill_waves,
    join_groups,
    parts_that_fit,
)
from planner.engine.change_plan.new_cluster.moves import VmMove, stop_cause
from planner.engine.change_plan.new_cluster.wave_timing import (
    ROUNDED_TO,
    WAVE_MINUTES,
    minutes_per_vm,
)
from planner.engine.change_plan.schedule.timetable import USABLE_SHARE
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.text.quantities import GB_PER_GIB

USUAL_WINDOW_HOURS = 8
WORKING_DAYS = 5
MAX_PILOT_FACTOR = 3
MAX_BALANCED_GROUPS = 100  # With more, one small wave at the end hardly matters.
MAX_WINDOWS = 100  # about two years of weekends


def window_hours(plan: Plan) -> float:
    return (plan.work.window.hours if plan.work.window else None) or USUAL_WINDOW_HOURS


def windows_per_week(plan: Plan) -> int:
    """Without an agreed window, a wave can take the evening of any working day."""
    return len(set(plan.work.window.days if plan.work.window else ())) or WORKING_DAYS


@dataclass(frozen=True)
class Pace:
    """The limits of the waves. An older replacement has the defaults, which must not change."""

    gb_per_hour: int
    window_hours: float
    max_vms: int | None = None
    max_windows: int = MAX_WINDOWS
    is_smallest_first: bool = False
    is_even: bool = False
    window_holds_all_work: bool = False

    def rules_for(self, batch: Sequence[VmMove]) -> MoveRules:
        """Return the limits of a wave. VMs that keep running usually need no window."""
        cause = stop_cause(batch)
        usable_minutes = self.window_hours * 60 * USABLE_SHARE // ROUNDED_TO * ROUNDED_TO
        rules = MoveRules(
            mib_per_second=self.gb_per_hour / GB_PER_GIB * MIB_PER_GIB / 3600,
            window_hours=usable_minutes / 60 if cause or self.window_holds_all_work else math.inf,
            most_vms=self.max_vms,
            fixed_minutes=WAVE_MINUTES["Prepare and check a wave"],
            minutes_per_vm=minutes_per_vm(cause),
        )
        return rules.for_vms(len(batch))


def batches(moves: Iterable[VmMove]) -> list[list[VmMove]]:
    """Group the VMs by the way in which they move, starting with those that keep running.

    VMs with a blocking issue follow the others, and those that the migration itself needs are last.
    Separate VMs are listed after them all, so that the other waves keep their numbers.
    """
    found: dict[tuple[bool, bool, bool, str, bool], list[VmMove]] = {}
    for unit in units_of(moves):
        moves_last = any(move.group.moves_last for move in unit)
        is_blocked = not moves_last and any(move.group.blockers for move in unit)
        key = (
            unit[0].is_separate,
            moves_last,
            is_blocked,
            stop_cause(unit) or "",
            unit[0].keeps_files,
        )
        found.setdefault(key, []).extend(unit)
    return [found[key] for key in sorted(found)]


def pilot_moves(
    moves: Sequence[VmMove], pace: Pace, preferred: Collection[str] = ()
) -> list[VmMove]:
    """Return the applications that are marked as the pilot, or else a few simple VMs."""
    units = _preferred(units_of(moves), lambda move: not move.group.blockers)
    if marked := [move for unit in units for move in unit if move.group.is_pilot]:
        return marked
    units = _preferred(units, lambda move: not move.group.moves_last)
    units = _preferred(units, lambda move: not move.group.has_domain_controller)
    units = _preferred(units, lambda move: not move.has_unlisted_guest)
    units = _preferred(units, lambda move: not move.member.fallback_reason)
    units = _preferred(units, lambda move: "powered_off" not in move.member.issues)
    units = _preferred(units, lambda move: move.member.name in preferred)
    for batch in batches(move for unit in units for move in unit):
        chosen = _pilot_groups(_groups(batch), pace.rules_for(batch))
        names = {name for group in chosen for name in group.names}
        return [move for move in batch if move.member.name in names]
    return []


def _pilot_groups(groups: Sequence[MoveGroup], rules: MoveRules) -> tuple[MoveGroup, ...]:
    """Prefer whole groups, unless some VMs from a larger one are far quicker to copy."""
    pieces = [piece for group in groups for piece in group.pieces or (group,)]
    sample = choose_pilot(pieces, rules) or (min(pieces, key=lambda piece: piece.data_gib),)
    whole = choose_pilot(groups, rules)
    is_small = whole and _gib_per_vm(whole) <= MAX_PILOT_FACTOR * _gib_per_vm(sample)
    return whole if is_small else sample


def _gib_per_vm(groups: Sequence[MoveGroup]) -> float:
    return sum(group.data_gib for group in groups) / sum(group.vms for group in groups)


def _preferred(units: list[list[VmMove]], suits: Callable[[VmMove], bool]) -> list[list[VmMove]]:
    return [unit for unit in units if all(map(suits, unit))] or units


def divided(batch: Sequence[VmMove], pace: Pace) -> Iterator[list[VmMove]]:
    """Yield waves of similar size, with the less critical VMs first."""
    rules, groups = pace.rules_for(batch), _groups(batch)
    groups.sort(key=_by_size if pace.is_smallest_first else _by_criticality)
    waves = list(islice(_filled(groups, rules, pace), pace.max_windows + 1))
    if len(waves) > pace.max_windows:  # The timetable then reports that the waves are too long.
        waves = list(_filled(groups, replace(rules, window_hours=math.inf), pace))
    moves = {move.member.name: move for move in batch}
    for wave in waves:
        yield [moves[name] for group in wave.groups for name in group.names]


def _by_criticality(group: MoveGroup) -> tuple[float, ...]:
    """Place VMs that must stay apart first, so that none is left over for a wave of its own."""
    return not group.apart, ORDER.index(group.criticality)


def _by_size(group: MoveGroup) -> tuple[float, ...]:
    """Leave the large VMs until the method is routine. Domain controllers fill the first waves."""
    is_controller = group.vms == 1 and group.has_domain_controller
    return not is_controller, ORDER.index(group.criticality), group.data_gib / group.vms


def _filled(groups: Sequence[MoveGroup], rules: MoveRules, pace: Pace) -> Iterator[Wave]:
    parts = [part for group in groups for part in _parts(group, rules, pace)]
    are_single_vms = all(part.vms == 1 for part in parts)
    if are_single_vms:
        sides = {side for part in parts for _, side in part.apart}
        wave_count = max(len(sides), math.ceil(len(parts) / (rules.most_vms or VMS_IN_WAVE)))
        rules = replace(rules, most_vms=math.ceil(len(parts) / wave_count))
    if len(parts) <= MAX_BALANCED_GROUPS and (pace.is_even or not are_single_vms):
        rules = _balanced(parts, rules)
    return fill_waves(parts, rules)


def _parts(group: MoveGroup, rules: MoveRules, pace: Pace) -> list[MoveGroup]:
    parts = parts_that_fit(group, rules)
    if not pace.is_even or len(parts) == 1:
        return parts
    even_parts = parts_that_fit(group, replace(rules, most_vms=math.ceil(group.vms / len(parts))))
    return even_parts if len(even_parts) == len(parts) else parts


def _balanced(groups: Sequence[MoveGroup], rules: MoveRules) -> MoveRules:
    """Lower the limit on VMs as far as that adds no wave."""
    waves = list(fill_waves(groups, rules))
    sizes = [wave.vms for wave in waves]
    for limit in range(
        math.ceil(sum(sizes) / len(waves)), min(max(sizes), rules.most_vms or VMS_IN_WAVE)
    ):
        lowered = replace(rules, most_vms=limit)
        if len(list(fill_waves(groups, lowered))) <= len(waves):
            return lowered
    return rules


def units_of(moves: Iterable[VmMove]) -> list[list[VmMove]]:
    return list(by_key((move.unit or move.member.name, move) for move in moves).values())


def _groups(batch: Sequence[VmMove]) -> list[MoveGroup]:
    """Return a group for each bundle, whose pieces are its units."""
    bundles: dict[str, list[MoveGroup]] = {}
    for unit in units_of(batch):
        first = unit[0]
        piece = first.group
        if len(unit) > 1:
            piece = replace(ranked_group(first.unit, [move.group for move in unit]), pieces=())
        bundles.setdefault(first.bundle or first.member.name, []).append(piece)
    return [
        ranked_group(name, pieces) if len(pieces) > 1 else pieces[0]
        for name, pieces in bundles.items()
    ]


def ranked_group(name: str, pieces: Sequence[MoveGroup]) -> MoveGroup:
    """Join some groups into one that is as critical as the most critical of them."""
    criticality = max((piece.criticality for piece in pieces), key=ORDER.index)
    return replace(join_groups(name, pieces), criticality=criticality, is_pilot=pieces[0].is_pilot)
