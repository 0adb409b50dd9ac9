"""Links the build steps of a migration to its tasks, and adds the consultant's own tasks."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace

from planner.engine.change_plan import ChangePlan, Task
from planner.engine.change_plan.schedule.timetable import milestone_days
from planner.engine.change_plan.work import (
    BuildCluster,
    InstallArray,
    InstallSwitches,
    Own,
    Prepare,
)
from planner.engine.core.dates.project_dates import CLIENT_VMS, MILESTONES, ProjectDates
from planner.engine.documents.build_steps.migration.hyper_v_migration import FIRST_STEP
from planner.engine.documents.build_steps.model import BuildStage, Step
from planner.engine.documents.build_steps.own_task import own_task_step

REVIEW_VMS = "review-source-vms"
VM_CREATION = ("create-vms", "make-vms-available")
# Every other step before the migration belongs to the build.
TASK_KINDS = {
    "resolve-findings": Prepare.kind,
    "check-certifications": Prepare.kind,
    "check-free-names": Prepare.kind,
    "check-storage-networks": Prepare.kind,
    "check-esxi-hosts": Prepare.kind,
    "schedule-full-validation": Prepare.kind,
    REVIEW_VMS: Prepare.kind,
    "connect-switches": InstallSwitches.kind,
    "rack-storage": InstallArray.kind,
}
ARRANGEMENTS = ("When", "Done by", "Note")  # the labels of ``task_facts``


def task_facts(change: ChangePlan, task: Task) -> Iterator[tuple[str, str]]:
    if when := _when(change, task):
        yield "When", when
    if task.done_by:
        yield "Done by", task.done_by
    if task.note:
        yield "Note", task.note


def _when(change: ChangePlan, task: Task) -> str:
    if task.starts_at and task.ends_at:
        return f"{task.when}, from {task.starts_at:%H:%M} to {task.ends_at:%H:%M}"
    if change.timetable:
        return task.when or change.timetable.period_of(task.number).title
    if task.needs_window:
        return f"{task.when}, outside business hours" if task.when else "Outside business hours"
    return task.when


def in_task(steps: Iterable[Step], change: ChangePlan, task: Task) -> Iterator[Step]:
    """Yield a task's steps, the first of which shows its date and the consultant's note."""
    facts = tuple(task_facts(change, task))
    for step in steps:
        yield replace(step, task_key=task.key, facts=facts + step.facts)
        facts = ()


def offer_facts(step: Step, dates: ProjectDates | None) -> tuple[tuple[str, str], ...]:
    """Return what the proposal decides about a step: the handover's date, or whose work it is."""
    if step.is_handover and (days := milestone_days(dates).get(MILESTONES["handover"])):
        return (("When", days),)
    if step.key in VM_CREATION and dates and CLIENT_VMS in (dates.sold or ()):
        return (("Done by", "The client"),)
    if not step.sold_as:
        return ()
    if dates is None or dates.sold is None:
        return (("Done by", "As agreed with the client"),)
    return (("Done by", "The engineer" if step.sold_as in dates.sold else "The client"),)


def with_offer_facts(stage: BuildStage, dates: ProjectDates | None) -> BuildStage:
    """Add the ``offer_facts``. The handover stays in its task, which it may have finished."""
    steps = []
    for step in stage.steps:
        if facts := offer_facts(step, dates):
            others = (fact for fact in step.facts if fact[0] not in dict(facts))
            steps.append(replace(step, facts=(*facts, *others)))
        else:
            steps.append(step)
    return replace(stage, steps=tuple(steps))


def with_tasks(stages: Sequence[BuildStage], change: ChangePlan) -> Iterator[BuildStage]:
    return with_own_tasks(list(with_task_keys(stages, change)), change)


def with_own_tasks(stages: Sequence[BuildStage], change: ChangePlan) -> Iterator[BuildStage]:
    """Yield the stages, with each own task after the last step of the task that precedes it."""
    last_steps = {step.task_key: step.key for stage in stages for step in stage.steps}
    followers: dict[str | None, list[Step]] = {}
    previous_step = None
    for task in change.tasks:
        if isinstance(task.work, Own):
            followers.setdefault(previous_step, []).append(_own_step(change, task, task.work))
        else:
            previous_step = last_steps.get(task.key, previous_step)
    for stage in stages:
        steps = followers.pop(None, [])
        for step in stage.steps:
            steps += [step, *followers.pop(step.key, ())]
        yield replace(stage, steps=tuple(steps))


def with_task_keys(stages: Sequence[BuildStage], change: ChangePlan) -> Iterator[BuildStage]:
    first_keys: dict[str | None, str] = {task.kind: task.key for task in reversed(change.tasks)}
    is_built = False
    for stage in stages:
        steps = []
        for step in stage.steps:
            is_built = is_built or step.key == FIRST_STEP
            key = first_keys.get(TASK_KINDS.get(step.key), BuildCluster.kind)
            steps.append(step if is_built or step.task_key else replace(step, task_key=key))
        yield replace(stage, steps=tuple(steps))


def _own_step(change: ChangePlan, task: Task, work: Own) -> Step:
    step = own_task_step(task, work.instructions)
    facts = list(task_facts(change, task))
    if task.way_back:
        facts.append(("Rollback", task.way_back))
    return replace(step, key=f"{step.key}:{task.key}", task_key=task.key, facts=tuple(facts))
