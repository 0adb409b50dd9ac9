"""Instructions from a runbook lose their own numbers, because the documents number each line."""

from planner.engine.change_plan import change_plan
from planner.engine.documents.build_steps.own_steps import with_own_steps
from planner.engine.documents.build_steps.own_task import own_task_step
from planner.engine.schema import OwnStep, OwnTask, OwnWork
from tests.change_plan.own_work import improved, with_work

MARKERS = ("1. ", "2) ", "(3) ", "4.", "Step 5: ", "5.1\t", " b) ", "- ", "\uf0b7\t", "6. * [ ] ")
UNMARKED = (
    "10.0.0.1 must respond.",
    "2.5 Gbit/s is enough.",
    "3 jobs must be idle.",
    "-Force is not needed.",
    "*.vhdx files stay.",
    "A. Jones signs off.",
    "Step 2 may be repeated.",
)


def test_own_tasks_and_steps_drop_only_the_list_markers():
    text = "\n".join([*(f"{marker}Stop the agent." for marker in MARKERS), "", *UNMARKED])
    plan = with_work(improved(), additions=(OwnTask(name="Agent", after="prepare", text=text),))
    task = next(task for task in change_plan(plan).tasks if task.title == "Agent")

    task_step = own_task_step(task, task.work.instructions)
    work = OwnWork(steps=(OwnStep(name="agent", after=task_step.anchor, text=text),))
    _, own_step = with_own_steps([task_step], work, ())

    assert task_step.body == own_step.body == ("Stop the agent.",) * len(MARKERS) + UNMARKED
    assert task.summary == "Stop the agent."
