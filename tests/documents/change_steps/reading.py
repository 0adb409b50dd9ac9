"""Finds the tasks and steps of a change."""

from planner.engine.change_plan import change_plan
from planner.engine.documents.change_steps import task_steps
from planner.engine.documents.content.steps import plain_lines
from planner.engine.documents.printing import build_plan_document
from tests.documents.conftest import INFO
from tests.documents.corpus import texts_of


def first_task(plan, kind):
    return next(task for task in change_plan(plan).tasks if task.kind == kind)


def steps_of(plan, kind):
    return task_steps(plan, first_task(plan, kind))


def actions(steps):
    return [step.key.partition(":")[0] for step in steps]


def text_of(steps):
    return "\n".join(line for step in steps for line in plain_lines(step.body))


def printed(plan, *kinds):
    tasks = [task for task in change_plan(plan).tasks if task.kind in kinds]
    return text_of(step for task in tasks for step in task_steps(plan, task))


def first_page(plan):
    return " ".join(" ".join(texts_of(build_plan_document(plan, INFO, "summary"))).split())


def assert_in_order(printed, *phrases):
    for phrase in phrases:
        assert phrase in printed
        printed = printed.partition(phrase)[2]
