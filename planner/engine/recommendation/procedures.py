"""Finds the recommended changes that the change plan cannot carry out on a running cluster."""

from collections.abc import Iterator, Sequence

from planner.engine.change_plan import Task, change_plan
from planner.engine.change_plan.effects.vm_files import FIXED_AT_CREATION
from planner.engine.change_plan.operations.differences import Difference, differences
from planner.engine.change_plan.operations.lun_replacement import lun_shortfall, replacement_lun
from planner.engine.change_plan.operations.routines import Routine
from planner.engine.change_plan.starting_point import starting_point
from planner.engine.change_plan.work import Manual
from planner.engine.core.plan import Plan
from planner.engine.recommendation.trial import Trial

NO_PROCEDURE = (
    "The change plan has no procedure for doing this on a running cluster, so agree on the steps, "
    "the downtime and the rollback before you quote it."
)
ERASES_VOLUME = "Formatting a volume erases its data."


def missing_procedures(trial: Trial) -> dict[str, str]:
    """Map the key of each change without a workable procedure to the reason."""
    if not (trial.steps and trial.plan.is_change):
        return {}
    if change_plan(trial.plan).is_blocked:
        return _blocking_change(trial)
    reasons: dict[str, str] = {}
    for step, main in trial.main_steps.items():
        edits = list(differences(*trial.plans_around(step)))
        for task in change_plan(trial.plan).tasks:
            for reason in _reasons(trial.plan, task, edits):
                reasons.setdefault(trial.changes[main].key, reason)
    return reasons


def _blocking_change(trial: Trial) -> dict[str, str]:
    """Return the change after which there are no tasks, unless the plan was blocked before."""
    for step, main in reversed(trial.main_steps.items()):
        before, after = trial.plans_around(step)
        if not change_plan(before).is_blocked:
            return {trial.changes[main].key: change_plan(after).blocking_reasons[0]}
    return {}


def _reasons(plan: Plan, task: Task, edits: Sequence[Difference]) -> Iterator[str]:
    """Yield why a task is no procedure for those of the edits that it covers."""
    work = task.work
    if isinstance(work, Manual) and not isinstance(work, Routine):
        for manual in work.differences:
            if any(_overlap(manual, edit) for edit in edits):
                erases = manual.is_in(*FIXED_AT_CREATION)
                yield f"{ERASES_VOLUME} {NO_PROCEDURE}" if erases else NO_PROCEDURE
    elif task.downtime != "none" and (lun := replacement_lun(work)):
        reformatted = [edit.names[2] for edit in edits if edit.is_in(*FIXED_AT_CREATION)]
        shortfall = lun_shortfall(starting_point(plan).cluster, task.before, work)
        if shortfall and lun.name in reformatted:
            yield shortfall


def _overlap(first: Difference, second: Difference) -> bool:
    """Return whether two differences are at the same place, or one is within the other."""
    depth = min(len(first.names), len(second.names))
    return first.names[:depth] == second.names[:depth]
