"""Writes the steps of a change plan's tasks, with their commands, checks and rollback.

A step's key starts with its action, such as ``recable``, and does not depend on the task's number.
Commands run on ``Step.nodes``. A step without nodes is done at the place ``Step.where``.
"""

from collections.abc import Iterable

from planner.engine.change_plan.edits.keys import whole_task_key
from planner.engine.change_plan.edits.outline import recorded_names
from planner.engine.change_plan.model import Task
from planner.engine.change_plan.work import Own
from planner.engine.core.plan import Plan
from planner.engine.documents import build_steps
from planner.engine.documents.build_steps.migration.beside_cluster import built_plan
from planner.engine.documents.build_steps.model import Step
from planner.engine.documents.build_steps.name_lists import all_names
from planner.engine.documents.build_steps.nodes.temporary_controller import keep_domain_controller
from planner.engine.documents.build_steps.own_steps import with_own_steps
from planner.engine.documents.build_steps.own_task import own_task_step
from planner.engine.documents.change_steps.backups import with_backups_paused
from planner.engine.documents.change_steps.procedures import procedure, rollback
from planner.engine.documents.change_steps.repairs import anchor_key

__all__ = ["INTRODUCTION", "location", "task_steps", "way_back_steps"]
INTRODUCTION = (
    "Run the commands in Windows PowerShell as an administrator, on the node named beside the "
    "step. Paste each box as a whole, and do not continue after an error or a failed check.",
    "A <blank> stands for a value that the plan does not know or only assumes. Replace it with the "
    "real value before you paste, with text in single quotes and commas between values. "
    "Importing a cluster report into the plan fills in most blanks.",
    "Before a step that interrupts a node's network, save the task's commands in a text file on "
    "that node, because its console may not let you paste.",
)


def task_steps(plan: Plan, task: Task) -> tuple[Step, ...]:
    """Return the steps of one of the tasks of ``change_plan(plan)``."""
    if task.kind == "build_cluster":
        return tuple(step for stage in build_steps.steps(built_plan(plan)) for step in stage.steps)
    if isinstance(task.work, Own):
        steps = [own_task_step(task, task.work.instructions)]
    else:
        steps = [*keep_domain_controller(task), *procedure(plan, task)]
    lasting_key = anchor_key(plan, task) if task.is_repair else whole_task_key(task)
    numbered = _finish(steps, recorded_names(plan)[task.key], str(task.number), lasting_key)
    return with_own_steps(numbered, plan.work, task.after.nodes)


def way_back_steps(plan: Plan, task: Task) -> tuple[Step, ...]:
    """Return the steps that undo a task, or none if ``task.way_back`` says all there is to say."""
    return _finish(
        rollback(plan, task), f"undo {recorded_names(plan)[task.key]}", f"U{task.number}"
    )


def location(step: Step) -> str:
    return f"on {all_names(step.nodes)}" if step.nodes else step.where


def _finish(
    steps: Iterable[Step], task_key: str, prefix: str, lasting_key: str = ""
) -> tuple[Step, ...]:
    """Return the steps with their numbers and keys, and without the build kit's scripts."""
    finished = []
    for number, step in enumerate(with_backups_paused(steps), start=1):
        finished.append(
            Step(
                key=f"{step.key}:{task_key}",
                lasting_key=lasting_key and f"{step.key}:{lasting_key}",
                number=f"{prefix}.{number}",
                title=step.title,
                body=step.body,
                verify=step.verify,
                result=step.result,
                where=step.where,
                nodes=tuple(map(str, step.nodes)),
                is_done_once=step.is_done_once,
                optional=step.optional,
                is_handover=step.is_handover,
                sold_as=step.sold_as,
            )
        )
    return tuple(finished)
