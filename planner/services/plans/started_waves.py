"""Keeps a save from changing the waves on which somebody has already worked."""

from collections.abc import Collection, Mapping
from dataclasses import replace
from datetime import date
from typing import NamedTuple

from planner.engine.change_plan import ChangePlan, change_plan, dated_tasks
from planner.engine.change_plan.kept_hosts.started_turns import turns_reached
from planner.engine.change_plan.new_cluster.dropped_vms import with_retirement_decided
from planner.engine.change_plan.new_cluster.fixed_waves import (
    edited_waves,
    vms_by_wave,
    wave_contents,
    waves_in_keys,
    with_dates_kept,
    with_methods_kept,
    with_waves_kept,
    without_fixed_vms,
)
from planner.engine.change_plan.work import BuildCluster
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.schema import StartedTurn
from planner.models import Plan as PlanRow
from planner.services.build.build_records import records_of
from planner.services.build.done_tasks import done_tasks, started_tasks
from planner.services.plans.revisions import plan_as_of
from planner.services.plans.wave_records import (
    recorded_vms,
    started_waves,
    with_started_vms,
    without_guessed_renames,
)


class WaveProgress(NamedTuple):
    started: Collection[str]  # names
    finished: Collection[str]  # the keys of tasks
    recorded: Mapping[str, frozenset[str]]


def wave_progress(row: PlanRow) -> WaveProgress:
    started, plan = started_waves(row), row.document
    if not started:
        return WaveProgress((), (), {})
    return WaveProgress(started, done_tasks(row, plan, change_plan(plan)), recorded_vms(row))


def started_turns(row: PlanRow, plan: Plan) -> tuple[StartedTurn, ...]:
    if not (kept_hosts(plan) and records_of(row).exists()):
        return ()
    change = change_plan(plan)
    if change.is_blocked:  # It has no steps that could show the progress.
        return plan.work.turns
    reached = started_tasks(row, plan, change)
    if BuildCluster.kind in reached and BuildCluster.kind not in done_tasks(row, plan, change):
        reached.remove(BuildCluster.kind)  # It can still take another server.
    return turns_reached(plan, reached)


def with_started_waves(row: PlanRow, old: Plan, new: Plan, *, is_restored: bool = False) -> Plan:
    """Return the plan to store, in which the waves with progress or edits keep their VMs.

    A wave with progress also keeps its method, and a finished one the planned date from which the
    open waves count. With kept hosts, the turns up to the last one with progress keep their order.

    Edits do not overrule a wave that ``new`` fixes itself, or the waves of a restored revision,
    which brings its own edits. Progress does, because it is not part of any revision.
    """
    if new == old:
        return new
    if is_restored:
        new = without_guessed_renames(row, old, new)
    new = with_retirement_decided(with_started_vms(row, old, new))
    if not old.has_tasks or old.is_change != new.is_change:
        return new
    started = started_waves(row)
    turns = started_turns(row, old) if kept_hosts(old) else new.work.turns
    if turns != new.work.turns:
        new = replace(new, work=replace(new.work, turns=turns))
    names = started | waves_in_keys(turn.name for turn in turns)
    if not is_restored:
        edited = edited_waves(old.work) & edited_waves(new.work)
        names |= edited - {wave.name for wave in new.work.waves}
    if absent := _absent_vms(row, old, started):
        old, new = without_fixed_vms(old, absent), without_fixed_vms(new, absent)
    new = with_waves_kept(old, new, names - _corrected_waves(row, old, new, started))
    new = with_methods_kept(old, new, names, started)
    redated = set() if is_restored else _redated_waves(old, new)
    days = _days_to_keep(row, old, new, started - redated)
    return with_dates_kept(new, names, days) if days else new


def _absent_vms(row: PlanRow, plan: Plan, started: Collection[str]) -> dict[str, set[str]]:
    """Return the VMs that a started wave lists but has not moved, so that none returns to it."""
    absent = {}
    for wave in plan.work.waves:
        if wave.name in started:
            held = {vm.casefold() for vm in vms_by_wave(plan).get(wave.name, ())}
            if names := {vm for vm in wave.vms if vm.casefold() not in held}:
                absent[wave.name] = names
    recorded = recorded_vms(row) if absent else {}
    return {wave: names.difference(recorded.get(wave, ())) for wave, names in absent.items()}


def _corrected_waves(row: PlanRow, old: Plan, new: Plan, started: Collection[str]) -> set[str]:
    """Return the started waves that the edit brings closer to their record."""
    edited = [
        wave for wave in new.work.waves if wave.name in started and wave not in old.work.waves
    ]
    records = recorded_vms(row) if edited else {}
    corrected = set()
    for wave in edited:
        held, vms = vms_by_wave(old).get(wave.name, frozenset()), set(wave.vms)
        recorded = records.get(wave.name, held)
        if vms != held and held & recorded <= vms <= held | recorded:
            corrected.add(wave.name)
    return corrected


def _redated_waves(old: Plan, new: Plan) -> set[str]:
    """Return the waves for which the edit itself enters a date."""
    days = {wave.name: wave.not_before for wave in old.work.waves}
    return {
        wave.name for wave in new.work.waves if wave.not_before not in (None, days.get(wave.name))
    }


def _days_to_keep(row: PlanRow, old: Plan, new: Plan, names: Collection[str]) -> dict[str, date]:
    """Return the days of the finished waves among ``names``, if the edit would move any of them."""
    # The tasks of a change need the rules, on which saving a design must not depend.
    if not names or (new.is_change and new.work == old.work):
        return {}
    # The dates come from the offer, whose services save plans and so depend on this module.
    from planner.services.projects.project_dates import project_dates

    dates = project_dates(row)
    change = dated_tasks(old, dates)
    old_days, new_days = _wave_days(change, names), _wave_days(dated_tasks(new, dates), names)
    moved = {name for name, day in old_days.items() if new_days.get(name) != day}
    if not moved:
        return {}
    finished = waves_in_keys(done_tasks(row, old, change)) & set(names)
    return _wave_days(change, finished) if moved & finished else {}


def _wave_days(change: ChangePlan, names: Collection[str]) -> dict[str, date]:
    days = {}
    for task, wave in zip(change.waves, change.vm_moves, strict=True):
        if wave.name in names and task.planned_on:
            days[wave.name] = task.planned_on
    return days


def was_regrouped(row: PlanRow, plan: Plan | None = None) -> bool:
    """Return whether the latest save has changed any waves beside the fixed ones."""
    plan = plan or row.document
    if not plan.work.waves or row.version <= row.history_from:
        return False
    before, after = wave_contents(plan_as_of(row, row.version - 1, plan)), wave_contents(plan)
    free_names = (before.keys() | after.keys()) - {wave.name for wave in plan.work.waves}
    return any(before.get(name) != after.get(name) for name in free_names)


def has_waves_to_free(row: PlanRow, plan: Plan) -> bool:
    """Return whether any fixed wave has neither progress nor edits."""
    unedited = {wave.name for wave in plan.work.waves} - edited_waves(plan.work)
    return bool(unedited and unedited - started_waves(row))
