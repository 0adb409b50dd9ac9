"""Divides the VMs into the waves in which they move to a new cluster.

All VMs of a wave move in the same way. The pilot comes first, then the VMs that keep running, then
those that stop, and last the volumes that are handed over, one at a time.

Progress and edits refer to a wave by its name, and only a save can fix its VMs (``fixed_waves``).
An unchanged plan must therefore get the same waves in every version.
"""

import math
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import islice

from planner.analysis.waves import (
    MIB_PER_GIB,
    ORDER,
    VMS_IN_WAVE,
    MoveRules,
    choose_pilot,
    fill_waves,
)
from planner.change_plan.new_cluster.copying import estimated_rate
from planner.change_plan.new_cluster.handovers import handovers
from planner.change_plan.new_cluster.methods import cause_for_all
from planner.change_plan.new_cluster.moves import (
    VmMove,
    stop_cause,
    vm_moves,
    wave_of,
)
from planner.change_plan.new_cluster.volumes import ReusedVolumes
from planner.change_plan.new_cluster.wave_names import numbered_names, unused_name
from planner.change_plan.new_cluster.wave_timing import ROUNDED_TO, WAVE_MINUTES, minutes_per_vm
from planner.change_plan.own_order import rearranged
from planner.change_plan.timetable import USABLE_SHARE
from planner.change_plan.work import GB_PER_GIB, MoveVms
from planner.core.name_ranges import natural_sorted
from planner.core.plan import Plan
from planner.schema import FixedWave

PILOT = "pilot"
USUAL_WINDOW_HOURS = 8
MAX_WINDOWS = 100  # about two years of weekends


def standalone_waves(plan: Plan) -> tuple[MoveVms, ...]:
    """Return the waves in which a new cluster's VMs arrive from standalone Hyper-V hosts."""
    return migration_waves(None, plan, ReusedVolumes())


def migration_waves(old: Plan | None, new: Plan, volumes: ReusedVolumes) -> tuple[MoveVms, ...]:
    estimate = estimated_rate(old, new)
    window_hours = new.work.window.hours if new.work.window else None
    pace = _Pace(new.work.copy_gb_per_hour or estimate, window_hours or USUAL_WINDOW_HOURS)
    moves = list(vm_moves(old, new, volumes))
    fixed, free = _take_fixed(new.work.waves, [move for move in moves if not move.luns])
    # Entering the rate that the pilot has measured must not choose another pilot.
    calculated = _grouped(free, pace, replace(pace, gb_per_hour=estimate), taken_names=fixed)
    waves = [
        wave_of(name, members, pace.gb_per_hour) for name, members in _in_order(fixed | calculated)
    ]
    if old and volumes.handed_over:
        waves += handovers(old, new, volumes, moves, pace.gb_per_hour)
    if not waves:
        return (replace(wave_of("all", [], pace.gb_per_hour), cause=cause_for_all(old, new)),)
    first, *later = waves
    return (replace(first, is_pilot=bool(later)), *later)


def in_own_order(waves: Sequence[MoveVms], keys: Sequence[str]) -> tuple[MoveVms, ...]:
    """Follow the consultant's order after the pilot. A handover waits for all copies."""
    pilot, *later = waves
    wanted = rearranged({wave.key: wave for wave in later}, keys)
    return (pilot, *sorted(wanted, key=lambda wave: bool(wave.volumes)))


@dataclass(frozen=True)
class _Pace:
    gb_per_hour: int
    window_hours: float

    def rules_for(self, batch: Sequence[VmMove]) -> MoveRules:
        """Return the limits of a wave. VMs that keep running need no window."""
        cause = batch[0].cause
        usable_minutes = self.window_hours * 60 * USABLE_SHARE // ROUNDED_TO * ROUNDED_TO
        rules = MoveRules(
            mib_per_second=self.gb_per_hour / GB_PER_GIB * MIB_PER_GIB / 3600,
            window_hours=usable_minutes / 60 if cause else math.inf,
            fixed_minutes=WAVE_MINUTES["Prepare and check a wave"],
            minutes_per_vm=minutes_per_vm(cause),
        )
        return rules.for_vms(len(batch))


def _take_fixed(
    waves: Sequence[FixedWave], moves: Sequence[VmMove]
) -> tuple[dict[str, list[VmMove]], list[VmMove]]:
    """Return the VMs of each fixed wave, and the others. A VM counts where it is listed first."""
    homes = {name.casefold(): wave.name for wave in reversed(waves) for name in wave.vms}
    fixed: dict[str, list[VmMove]] = {wave.name: [] for wave in waves}
    free = []
    for move in moves:
        if home := homes.get(move.group.name.casefold()):
            fixed[home].append(move)
        else:
            free.append(move)
    return fixed, free


def _grouped(
    moves: Sequence[VmMove], pace: _Pace, pilot_pace: _Pace, taken_names: Collection[str]
) -> dict[str, list[VmMove]]:
    sharing = [move for move in moves if move.own_cause == "shared"]
    copies = [move for move in moves if move.own_cause != "shared"]
    waves = {}
    pilot = [] if PILOT in taken_names else _pilot(copies, pilot_pace)
    if pilot:
        waves[PILOT] = pilot
    for stem, batch in _batches([move for move in copies if move not in pilot]).items():
        waves.update(zip(numbered_names(stem, taken_names), _divided(batch, pace), strict=False))
    if sharing:  # The plan does not say which of them share the same disk.
        waves[unused_name("shared", taken_names)] = sharing
    return waves


def _in_order(waves: Mapping[str, list[VmMove]]) -> list[tuple[str, list[VmMove]]]:
    """Sort the waves that have VMs by the way in which they move, and then by name."""

    def rank(name: str) -> tuple[bool, bool, str, bool]:
        moves = waves[name]
        has_shared_disks = any(move.own_cause == "shared" for move in moves)
        keeps_files = all(move.keeps_files for move in moves)
        return name != PILOT, has_shared_disks, stop_cause(moves) or "", keeps_files

    return [(name, waves[name]) for name in sorted(natural_sorted(waves), key=rank) if waves[name]]


def _batches(moves: Sequence[VmMove]) -> dict[str, list[VmMove]]:
    """Group the VMs by the way in which they move, starting with those that keep running."""
    batches: dict[str, list[VmMove]] = {}
    for move in sorted(moves, key=lambda move: (move.cause or "", move.keeps_files)):
        name = move.cause or "live"
        batches.setdefault(f"{name}-share" if move.keeps_files else name, []).append(move)
    return batches


def _pilot(moves: Sequence[VmMove], pace: _Pace) -> list[VmMove]:
    candidates = [move for move in moves if not move.group.has_domain_controller]
    for batch in _batches(candidates or moves).values():
        groups = [move.group for move in batch]
        smallest = min(groups, key=lambda group: group.data_gib)
        chosen = choose_pilot(groups, pace.rules_for(batch)) or (smallest,)
        return [move for move in batch if move.group in chosen]
    return []


def _divided(batch: Sequence[VmMove], pace: _Pace) -> Iterator[list[VmMove]]:
    """Yield waves of similar size, with the less critical VMs first."""
    moves = {move.group: move for move in batch}
    rules = pace.rules_for(batch)
    sides = {side for group in moves for _, side in group.apart}
    wave_count = max(len(sides), math.ceil(len(batch) / (rules.most_vms or VMS_IN_WAVE)))
    rules = replace(rules, most_vms=math.ceil(len(batch) / wave_count))
    # VMs that must stay apart are placed first, so that none is left over for a wave of its own.
    groups = sorted(moves, key=lambda group: (not group.apart, ORDER.index(group.criticality)))
    waves = list(islice(fill_waves(groups, rules), MAX_WINDOWS + 1))
    if len(waves) > MAX_WINDOWS:  # The timetable then reports that the waves are too long.
        waves = list(fill_waves(groups, replace(rules, window_hours=math.inf)))
    for wave in waves:
        yield [moves[group] for group in wave.groups]
