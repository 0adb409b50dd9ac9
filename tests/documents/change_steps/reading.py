"""Finds the tasks and steps of a change."""

from planner.engine.change_plan import change_plan
from planner.engine.documents.change_steps import task_steps
from planner.engine.documents.content.steps import plain_lines


def first_task(plan, kind):
    return next(task for task in change_plan(plan).tasks if task.kind == kind)


def steps_of(plan, kind):
    return task_steps(plan, first_task(plan, kind))


def actions(steps):
    return [step.key.partition(":")[0] for step in steps]


def text_of(steps):
    return "\n".join(line for step in steps for line in plain_lines(step.body))
