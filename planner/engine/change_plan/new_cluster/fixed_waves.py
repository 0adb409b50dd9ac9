"""Fixes the VMs of waves that have progress or edits, so that a later edit cannot regroup them."""

from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import replace
from datetime import date

from planner.engine.change_plan.edits.own_order import rearranged
from planner.engine.change_plan.kept_hosts.turns import planned_turns
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.new_cluster.states import old_cluster
from planner.engine.change_plan.new_cluster.successors import vm_successors
from planner.engine.change_plan.new_cluster.volumes import reused_volumes
from planner.engine.change_plan.new_cluster.wave_names import PILOT, PILOT_STEP
from planner.engine.change_plan.new_cluster.waves import migration_waves, waves_from_hosts
from planner.engine.change_plan.starting_point import starting_point
from planner.engine.core.caching import once_per_plan, shared_by_revisions
from planner.engine.core.editing.rename_detection import find_renames, follow_path, moved_paths
from planner.engine.core.paths import names_in, path
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import without_baseline
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.same_work import without_labels
from planner.engine.core.step_keys import MIGRATION_STEP, WAVE_IN_STEP_KEY
from planner.engine.schema import Application, FixedWave, OwnWork
from planner.engine.vm_moves.choices import choices_of, wave_method


def waves_in_keys(keys: Iterable[str | None]) -> set[str]:
    """Return the names of the waves that the keys of some tasks or steps belong to."""
    return {wave_in_key(key) for key in keys if key} - {""}


def wave_in_key(key: str) -> str:
    """Return the name of the wave that a task's or a step's key belongs to, or ""."""
    if key.startswith(MIGRATION_STEP):
        return PILOT if key == PILOT_STEP else key.removeprefix(MIGRATION_STEP)
    return f":{key}".partition(WAVE_IN_STEP_KEY)[2]


def edited_waves(work: OwnWork) -> set[str]:
    keys: list[str | None] = [edit.name for edit in work.edits]
    keys += [note.name for note in work.step_notes]
    keys += [task.after for task in work.additions]
    keys += [step.after for step in work.steps]
    return waves_in_keys(keys)


@once_per_plan
def planned_waves(plan: Plan) -> tuple[MoveVms, ...]:
    """Return the waves in their suggested order, even while a blocker hides the tasks."""
    if kept_hosts(plan) and (waves := planned_turns(plan).waves):
        return waves
    if plan.moves_from_hosts:
        return waves_from_hosts(plan)
    if not (plan.baseline and plan.baseline.nodes and plan.nodes):
        return ()
    return _replacement_waves(plan)


@shared_by_revisions(without_labels)
def _replacement_waves(change: Plan) -> tuple[MoveVms, ...]:
    old, new = vm_origin(change), without_baseline(change)
    return migration_waves(old, new, reused_volumes(old, new))


@once_per_plan
def wave_contents(change: Plan) -> dict[str, FixedWave]:
    """Return what each wave moves."""
    contents = {}
    for wave in planned_waves(change):
        volumes = tuple(volume.name for volume, _ in wave.volumes)
        vms = () if volumes else wave.vms
        contents[wave.name] = FixedWave(name=wave.name, vms=vms, volumes=volumes)
    return contents


@once_per_plan
def vms_by_wave(plan: Plan) -> dict[str, frozenset[str]]:
    return {wave.name: frozenset(wave.vms) for wave in planned_waves(plan)}


def vm_renamer(before: Plan, after: Plan) -> Callable[[str], str]:
    """Return a function that gives the name by which the waves know a VM after an edit."""
    return _Renames(vm_origin(before), vm_origin(after)).vm


def all_as_fixed(plan: Plan) -> dict[str, FixedWave]:
    """Return every wave. An empty one stays, so that no other VMs inherit its name."""
    return wave_contents(plan) | {wave.name: wave for wave in plan.work.waves}


def with_waves_kept(before: Plan, after: Plan, names: Collection[str]) -> Plan:
    """Return an edited change in which the named waves move the same as before the edit."""
    if not (names or after.work.waves or choices_of(after).applications):
        return after
    renames = _Renames(vm_origin(before), vm_origin(after))
    after = _with_waves(after, map(renames.follow, after.work.waves))
    after = _with_applications(
        after, map(renames.follow_application, choices_of(after).applications)
    )
    if not names:
        return after
    earlier = all_as_fixed(before)
    # A wave that is gone keeps its name, so that no other VMs inherit its progress.
    earlier |= {name: FixedWave(name=name) for name in sorted(names) if name not in earlier}
    kept = [renames.follow(wave) for name, wave in earlier.items() if name in names]
    fixed = {wave.name for wave in after.work.waves}
    current = all_as_fixed(after)
    loses_date = any(wave.not_before and wave.name not in fixed for wave in kept)
    has_same_vms = all(
        _moves_same(wave, current.get(wave.name, FixedWave(name=wave.name))) for wave in kept
    )
    if has_same_vms and not loses_date:
        return after
    return _with_fixed(after, kept, earlier)


def without_fixed_vms(plan: Plan, vms: Mapping[str, Collection[str]]) -> Plan:
    """Take VMs off the lists of the fixed waves, whose names are the keys."""
    waves = []
    for wave in plan.work.waves:
        removed = vms.get(wave.name, ())
        waves.append(replace(wave, vms=tuple(vm for vm in wave.vms if vm not in removed)))
    return _with_waves(plan, waves)


def with_methods_kept(
    before: Plan, after: Plan, names: Collection[str], started: Collection[str]
) -> Plan:
    """Let the ``started`` waves keep their method, unless the edit gives them their own.

    Fixing one wave can regroup the others, so all that have one of the ``names`` are fixed with it.
    """
    if not (before.moves_from_hosts and after.moves_from_hosts):
        return after
    methods = {}
    for name in started:
        if (method := wave_method(before, name)) != wave_method(after, name):
            methods[name] = method
    if not methods:
        return after
    waves = [
        replace(wave, method=wave.method or methods.get(wave.name))
        for wave in _fixed_with(after, names)
    ]
    return _with_waves(after, waves)


def with_dates_kept(plan: Plan, names: Collection[str], days: Mapping[str, date]) -> Plan:
    """Fix the named waves, and hold those in ``days`` on their day."""
    waves = {wave.name: wave for wave in _fixed_with(plan, names)}
    for name in days.keys() & waves.keys():
        waves[name] = replace(waves[name], not_before=days[name].isoformat(), keeps_date=True)
    return _with_waves(plan, waves.values())


def _fixed_with(plan: Plan, names: Collection[str]) -> tuple[FixedWave, ...]:
    """Return the fixed waves together with the named ones."""
    waves = all_as_fixed(plan)
    named = [wave for name, wave in waves.items() if name in names]
    return _with_fixed(plan, named, waves).work.waves


def _with_fixed(after: Plan, kept: Collection[FixedWave], order: Iterable[str]) -> Plan:
    fixed = {wave.name for wave in after.work.waves}
    kept_vms = {name for wave in kept for name in wave.vms}
    waves = {}
    for wave in after.work.waves:
        other_vms = tuple(name for name in wave.vms if name not in kept_vms)
        waves[wave.name.casefold()] = replace(wave, vms=other_vms)
    for wave in kept:
        stored = waves.get(wave.name.casefold(), replace(wave, method=None))
        waves[wave.name.casefold()] = replace(
            stored, name=wave.name, vms=wave.vms, volumes=wave.volumes
        )
    if all(wave.name in fixed for wave in kept):
        return _with_waves(after, waves.values())
    return _with_waves(after, rearranged(waves, [name.casefold() for name in order]))


def is_regrouped(key: str, before: Plan, after: Plan) -> bool:
    """Return whether a task's or a step's key belongs to a wave that now moves something else."""
    for name in waves_in_keys([key]):
        old, new = wave_contents(before).get(name), wave_contents(after).get(name)
        if old and new and old != new:
            renames = _Renames(vm_origin(before), vm_origin(after))
            return not _moves_same(renames.follow(old), new)
    return False


def _moves_same(wave: FixedWave, other: FixedWave) -> bool:
    return set(wave.vms) == set(other.vms) and set(wave.volumes) == set(other.volumes)


def _with_waves(plan: Plan, waves: Iterable[FixedWave]) -> Plan:
    work = replace(plan.work, waves=tuple(waves))
    return plan if work == plan.work else replace(plan, work=work)


def _with_applications(plan: Plan, applications: Iterable[Application]) -> Plan:
    choices = replace(choices_of(plan), applications=tuple(applications))
    return plan if choices == choices_of(plan) else replace(plan, migration=choices)


def vm_origin(plan: Plan) -> Plan:
    """Return the plan that lists the VMs under the names that the waves use."""
    return _running_cluster(plan) if plan.is_change else plan


@once_per_plan
def _running_cluster(change: Plan) -> Plan:
    return old_cluster(starting_point(change))


class _Renames:
    """The new names of a running cluster's VMs and volumes after a correction."""

    def __init__(self, before: Plan, after: Plan) -> None:
        names = {rename.old: rename.new for rename in find_renames(before, after, ("vms",))}
        names |= vm_successors(before, after)
        self._vms = {old.casefold(): new for old, new in names.items() if old != new}
        self._paths = moved_paths(before, after)

    def follow(self, wave: FixedWave) -> FixedWave:
        volumes = tuple(map(self._volume, wave.volumes))
        return replace(wave, vms=tuple(map(self.vm, wave.vms)), volumes=volumes)

    def follow_application(self, application: Application) -> Application:
        return replace(application, vms=tuple(map(self.vm, application.vms)))

    def vm(self, name: str) -> str:
        return self._vms.get(name.casefold(), name)

    def _volume(self, name: str) -> str:
        return names_in(follow_path(path("storage", "volumes", name), self._paths))[-1]
