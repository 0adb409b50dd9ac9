"""Divides the VMs into the waves in which they move to a new cluster.

All VMs of a wave move in the same way. The pilot comes first, then the VMs that keep running, then
those that stop, and last the volumes that are handed over, one at a time.

Progress and edits refer to a wave by its name, and only a save can fix its VMs (``fixed_waves``).
An unchanged plan must therefore get the same waves in every version.
"""

import math
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import count, islice

from planner.analysis.waves import (
    MIB_PER_GIB,
    ORDER,
    VMS_IN_WAVE,
    MoveRules,
    choose_pilot,
    fill_waves,
)
from planner.change_plan.durations import MINUTES, ROUNDED_TO, minutes_per_vm
from planner.change_plan.new_cluster.copying import estimated_rate
from planner.change_plan.new_cluster.methods import cause_for_all
from planner.change_plan.new_cluster.moves import VmMove, has_guessed_placement, vm_moves
from planner.change_plan.new_cluster.volumes import ReusedVolumes
from planner.change_plan.own_order import rearranged
from planner.change_plan.timetable import USABLE_SHARE
from planner.change_plan.vm_files import vm_volumes
from planner.change_plan.work import GB_PER_GIB, MoveVms, StopCause, VolumeChange
from planner.core.grouping import by_key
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
    waves = [_wave(name, members, pace) for name, members in _in_order(fixed | calculated)]
    if old and volumes.handed_over:
        waves += _handovers(old, new, volumes, moves, pace)
    if not waves:
        return (replace(_wave("all", [], pace), cause=cause_for_all(old, new)),)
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
            fixed_minutes=MINUTES["Prepare and check a wave"],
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
        waves.update(zip(_numbered_names(stem, taken_names), _divided(batch, pace), strict=False))
    if sharing:  # The plan does not say which of them share the same disk.
        waves[_unused_name("shared", taken_names)] = sharing
    return waves


def _numbered_names(stem: str, taken_names: Collection[str]) -> Iterator[str]:
    taken = {name.casefold() for name in taken_names}
    for number in count(1):
        if f"{stem}-{number}".casefold() not in taken:
            yield f"{stem}-{number}"


def _unused_name(name: str, taken_names: Collection[str]) -> str:
    return next(_numbered_names(name, taken_names)) if name in taken_names else name


def _in_order(waves: Mapping[str, list[VmMove]]) -> list[tuple[str, list[VmMove]]]:
    """Sort the waves that have VMs by the way in which they move, and then by name."""

    def rank(name: str) -> tuple[bool, bool, str, bool]:
        moves = waves[name]
        has_shared_disks = any(move.own_cause == "shared" for move in moves)
        keeps_files = all(move.keeps_files for move in moves)
        return name != PILOT, has_shared_disks, _cause(moves) or "", keeps_files

    return [(name, waves[name]) for name in sorted(natural_sorted(waves), key=rank) if waves[name]]


def _cause(moves: Sequence[VmMove]) -> StopCause | None:
    """Return what stops a wave. A fixed wave stops as a whole once any of its VMs must."""
    return next((move.cause for move in moves if move.cause), None)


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


def _handovers(
    old: Plan, new: Plan, volumes: ReusedVolumes, moves: Sequence[VmMove], pace: _Pace
) -> Iterator[MoveVms]:
    """Yield a wave for each volume, or for several if a VM spans them."""
    keys = [volume.name.casefold() for volume in volumes.handed_over]
    together = {key: frozenset([key]) for key in keys}
    for luns in {move.luns for move in moves}:
        joined = luns.union(*(together[key] for key in luns))
        together.update(dict.fromkeys(joined, joined))
    members = by_key((together[min(move.luns)], move) for move in moves if move.luns)
    with_controllers = {
        luns for luns in members if any(move.group.has_domain_controller for move in members[luns])
    }
    order = sorted(members, key=lambda luns: (luns in with_controllers, len(members[luns])))
    if empty := frozenset(keys).difference(*members):
        order.append(empty)
    is_guessed = has_guessed_placement(old)
    holders = {volume.name.casefold() for volume in vm_volumes(old)}
    for luns in order:
        changes = tuple(
            VolumeChange(old.volume_by_name[key], new.volume_by_name[key])
            for key in keys
            if key in luns
        )
        yield replace(
            _wave(_handover_name(changes, new.work.waves), members.get(luns, []), pace),
            cause="version" if cause_for_all(old, new) == "version" else "handover",
            volumes=changes,
            has_guessed_vms=is_guessed and not holders <= luns,
            is_size_known=all(move.is_size_known for move in members.get(luns, [])),
        )


def _handover_name(changes: Sequence[VolumeChange], fixed_waves: Sequence[FixedWave]) -> str:
    luns = {volume.name.casefold() for volume, _ in changes}
    for wave in fixed_waves:
        if not wave.vms and luns == {name.casefold() for name in wave.volumes}:
            return wave.name
    return _unused_name(f"volume-{changes[0].old.name}", [wave.name for wave in fixed_waves])


def _wave(name: str, moves: Sequence[VmMove], pace: _Pace) -> MoveVms:
    if not moves:
        return MoveVms(name=name, gb_per_hour=pace.gb_per_hour, is_size_known=False)
    return MoveVms(
        name=name,
        vms=tuple(natural_sorted({move.group.name for move in moves})),
        renamed_vms=tuple(
            (move.group.name, move.planned_name)
            for move in moves
            if move.planned_name != move.group.name
        ),
        cause=_cause(moves),
        keeps_files=all(move.keeps_files for move in moves),
        has_attachments=any(move.own_cause for move in moves),
        data_gib=sum(move.group.data_gib for move in moves),
        is_size_known=all(move.is_size_known for move in moves),
        gb_per_hour=pace.gb_per_hour,
    )
