"""Warns about fixed waves that cannot work, and about a method or a window that suits badly."""

from collections import Counter
from collections.abc import Iterator, Sequence
from math import ceil

from planner.engine.change_plan.model import ChangePlan
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.new_cluster.packing import window_hours, windows_per_week
from planner.engine.change_plan.new_cluster.shared_disks import separated_vms, separation_message
from planner.engine.change_plan.schedule.timetable import USABLE_SHARE
from planner.engine.change_plan.work import PrepareMigration
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names, pluralize
from planner.engine.schema import OwnWork
from planner.engine.vm_moves.choices import choices_of, chosen_method
from planner.engine.vm_moves.methods import METHODS, SHORTER_CUTOVER

MANY_WEEKS = 26
MANY_WINDOWS = 75
WEEKS_PER_MONTH = 52 / 12


def migrated_plan(change: ChangePlan) -> Plan | None:
    """Return the plan that some tasks belong to, if they are those of a migration."""
    return change.tasks[0].after if isinstance(change.preparation, PrepareMigration) else None


def wave_warnings(change: ChangePlan, work: OwnWork) -> Iterator[str]:
    if not change.waves:
        return
    if work.waves:
        yield from _overruled_waves(change, work)
        homes = {vm: wave.name for wave in change.vm_moves if not wave.volumes for vm in wave.vms}
        yield from map(separation_message, separated_vms(change.waves[0].before, homes))
    if plan := migrated_plan(change):
        yield from _unsuitable_method(plan, change.vm_moves)
        yield from _many_windows(plan, change)


def _overruled_waves(change: ChangePlan, work: OwnWork) -> Iterator[str]:
    homes = {name.casefold(): wave.name for wave in change.vm_moves for name in wave.vms}
    listings = Counter(name for wave in work.waves for name in set(map(str.casefold, wave.vms)))
    for wave in work.waves:
        elsewhere = [vm for vm in wave.vms if homes.get(vm.casefold(), wave.name) != wave.name]
        if repeated := [vm for vm in elsewhere if listings[vm.casefold()] > 1]:
            yield (
                f"The plan lists {join_names(repeated)} in more than one wave, and the entry in "
                f"“{wave.name}” has no effect. List each VM only once in work.waves."
            )
        if taken := [vm for vm in elsewhere if listings[vm.casefold()] == 1]:
            yield (
                f"The fixed wave “{wave.name}” no longer moves {join_names(taken)}, because "
                "another task does. Check where those VMs run before you continue."
            )


def _unsuitable_method(plan: Plan, waves: Sequence[MoveVms]) -> Iterator[str]:
    wanted, used = choices_of(plan).method, chosen_method(plan)
    if wanted and wanted != used:
        yield (
            f"The method “{METHODS[wanted].title}” does not work with the existing hosts, so the "
            f"waves use “{METHODS[used].title}.” Choose a method that suits those hosts."
        )
    members = [member for wave in waves for member in wave.members]
    reasons = Counter(member.fallback_reason for member in members if member.fallback_reason)
    if reasons.total() > max(1, len(members) / 2):
        reason, _ = reasons.most_common()[0]
        yield (
            f"The method cannot move {reasons.total():,} of the {len(members):,} VMs, so they are "
            f"copied offline. {reason} Consider another method."
        )


def _many_windows(plan: Plan, change: ChangePlan) -> Iterator[str]:
    """Count the windows, including those that overlong waves would need if they were divided."""
    count = len(change.timetable.windows if change.timetable else change.window_tasks)
    usable_minutes = USABLE_SHARE * 60 * window_hours(plan)
    for wave in change.vm_moves:
        if wave.downtime_minutes > 60 * window_hours(plan) and wave.vms:
            count += min(len(wave.vms), ceil(wave.downtime_minutes / usable_minutes)) - 1
    weeks = count / windows_per_week(plan)
    if weeks <= MANY_WEEKS and count <= MANY_WINDOWS:
        return
    remedy = "Agree on longer or more frequent windows"
    if not METHODS[chosen_method(plan)].changes_only:
        remedy += f", or {SHORTER_CUTOVER}"
    yield (
        f"The migration needs {count:,} maintenance windows, which take about "
        f"{pluralize(round(weeks / WEEKS_PER_MONTH), 'month')}. {remedy}."
    )
