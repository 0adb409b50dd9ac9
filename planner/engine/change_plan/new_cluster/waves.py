"""Divides the VMs into the waves in which they move to a new cluster.

This serves a replacement and a migration alike. The pilot comes first, then the VMs that keep
running, then those that stop, and last the volumes that are handed over, one at a time.

Progress and edits refer to a wave by its name, and only a save can fix its VMs (``fixed_waves``).
An unchanged plan must therefore get the same waves in every version. Better ones depend on
``work.even_waves``, which only new plans get.
"""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from datetime import date

from planner.engine.change_plan.edits.own_order import rearranged
from planner.engine.change_plan.new_cluster.copying import copy_rate, estimated_rate
from planner.engine.change_plan.new_cluster.handovers import handovers
from planner.engine.change_plan.new_cluster.host_moves import host_moves, move_inputs
from planner.engine.change_plan.new_cluster.methods import cause_for_all
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.new_cluster.moves import (
    VmMove,
    all_move_last,
    stop_cause,
    vm_moves,
    wave_of,
)
from planner.engine.change_plan.new_cluster.packing import (
    Pace,
    batches,
    divided,
    pilot_moves,
    window_hours,
    windows_per_week,
)
from planner.engine.change_plan.new_cluster.volumes import ReusedVolumes
from planner.engine.change_plan.new_cluster.wave_names import (
    PILOT,
    WAVE,
    is_numbered,
    numbered_names,
    unused_name,
)
from planner.engine.core.caching import shared_by_revisions
from planner.engine.core.plan import Plan
from planner.engine.core.text.name_ranges import natural_sorted
from planner.engine.schema import FixedWave
from planner.engine.vm_moves.appliances import retired_appliances
from planner.engine.vm_moves.choices import chosen_method, max_vms_per_wave

MAX_PILOT_SHARE = 0.25  # of the VMs of a migration


def migration_waves(old: Plan | None, new: Plan, volumes: ReusedVolumes) -> tuple[MoveVms, ...]:
    """Return the waves in their suggested order. ``old`` is None for VMware or standalone hosts."""
    pace = pace_of(old, new)
    if old:
        moves = tuple(vm_moves(old, new, volumes))
    else:
        retired = retired_appliances(new)
        moves = tuple(move for move in host_moves(new) if move.member.name not in retired)
    fixed, free = take_fixed(new.work.waves, [move for move in moves if not move.luns])
    if old:
        ordered = _in_order(fixed | _grouped(free, pace, _pilot_pace(old, new), taken_names=fixed))
    else:
        ordered = in_listed_order(fixed | _numbered(new, free, pace, fixed))
    waves = [wave_of(name, members, pace.gb_per_hour) for name, members in ordered]
    if old and volumes.handed_over:
        waves += handovers(old, new, volumes, moves, pace.gb_per_hour)
    if not waves:
        method = "hyper_v" if old else chosen_method(new)
        unlisted = wave_of("all", [], pace.gb_per_hour)
        waves = [replace(unlisted, cause=cause_for_all(old, new), method=method)]
    return with_dates_and_pilot(new, waves)


def _wave_inputs(plan: Plan) -> tuple[object, ...]:
    return move_inputs(plan), pace_of(None, plan), _pilot_pace(None, plan)


@shared_by_revisions(_wave_inputs)
def waves_from_hosts(plan: Plan) -> tuple[MoveVms, ...]:
    return migration_waves(None, plan, ReusedVolumes())


def with_dates_and_pilot(new: Plan, waves: Sequence[MoveVms]) -> tuple[MoveVms, ...]:
    dates = {
        wave.name: date.fromisoformat(wave.not_before) for wave in new.work.waves if wave.not_before
    }
    first, *later = (replace(wave, not_before=dates.get(wave.name)) for wave in waves)
    return (replace(first, is_pilot=bool(later)), *later)


def in_own_order(waves: Sequence[MoveVms], keys: Sequence[str]) -> tuple[MoveVms, ...]:
    """Follow the consultant's order after the pilot. A handover waits for all copies."""
    pilot, *later = waves
    wanted = rearranged({wave.key: wave for wave in later}, keys)
    return (pilot, *sorted(wanted, key=lambda wave: bool(wave.volumes)))


def pace_of(old: Plan | None, new: Plan) -> Pace:
    pace = Pace(copy_rate(old, new), window_hours(new))
    if new.work.window and new.work.window.holds_all_work:
        pace = replace(pace, window_holds_all_work=True)
    if new.work.even_waves:
        pace = replace(pace, is_even=True, is_smallest_first=True)
    if old:
        return pace
    return replace(
        pace,
        max_vms=max_vms_per_wave(new),
        max_windows=pace.max_windows * windows_per_week(new),
        is_smallest_first=True,
    )


def _pilot_pace(old: Plan | None, new: Plan) -> Pace:
    """Entering the rate that the pilot has measured must not choose another pilot."""
    return replace(pace_of(old, new), gb_per_hour=estimated_rate(old, new))


def take_fixed(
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
    moves: Sequence[VmMove], pace: Pace, pilot_pace: Pace, taken_names: Collection[str]
) -> dict[str, list[VmMove]]:
    sharing = [move for move in moves if move.own_cause == "shared"]
    copies = [move for move in moves if move.own_cause != "shared"]
    waves = {}
    pilot = [] if PILOT in taken_names else pilot_moves(copies, pilot_pace)
    if pilot:
        waves[PILOT] = pilot
    for batch in batches(without_moves(copies, pilot)):
        cause = batch[0].cause or "live"
        stem = f"{cause}-share" if batch[0].keeps_files else cause
        waves.update(zip(numbered_names(stem, taken_names), divided(batch, pace), strict=False))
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


def migration_pilot(
    plan: Plan,
    moves: Sequence[VmMove],
    fixed: Mapping[str, list[VmMove]],
    preferred: Collection[str] = (),
) -> list[VmMove]:
    """Choose among the free VMs. If named waves hold most VMs, their first is the pilot."""
    moves = [move for move in moves if not move.is_separate]
    named_count = sum(len(members) for name, members in fixed.items() if not is_numbered(name))
    if PILOT in map(str.casefold, fixed) or named_count > len(moves):
        return []
    pace = _pilot_pace(None, plan)
    share = max(1, int(MAX_PILOT_SHARE * len(moves)))
    return pilot_moves(moves, replace(pace, max_vms=min(share, pace.max_vms or share)), preferred)


def _numbered(
    plan: Plan, moves: Sequence[VmMove], pace: Pace, fixed: Mapping[str, list[VmMove]]
) -> dict[str, list[VmMove]]:
    pilot = migration_pilot(plan, moves, fixed)
    waves = {PILOT: pilot} if pilot else {}
    names = numbered_names(WAVE, fixed)
    for batch in batches(without_moves(moves, pilot)):
        for members in divided(batch, pace):
            waves[next(names)] = members
    return waves


def in_listed_order(waves: Mapping[str, list[VmMove]]) -> list[tuple[str, list[VmMove]]]:
    """Keep the order of a migration's named waves, and sort the numbered ones.

    A wave that is added later still precedes the backup server and vCenter, which it needs.
    """

    def rank(name: str) -> tuple[bool, bool, bool]:
        is_separate = all(move.is_separate for move in waves[name])
        return name.casefold() != PILOT, all_move_last(waves[name]), not is_separate

    names = rearranged(
        {name: name for name in waves}, natural_sorted(set(filter(is_numbered, waves)))
    )
    return [(name, waves[name]) for name in sorted(names, key=rank) if waves[name]]


def without_moves(moves: Sequence[VmMove], taken: Sequence[VmMove]) -> list[VmMove]:
    names = {move.member.name for move in taken}
    return [move for move in moves if move.member.name not in names]
