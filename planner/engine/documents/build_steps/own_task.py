"""The step by which a task that the consultant has added is printed and ticked off."""

from planner.engine.change_plan.model import Task
from planner.engine.core.text.typed_lists import list_items
from planner.engine.documents.build_steps.model import Step, once
from planner.engine.documents.content.steps import Caution


def own_task_step(task: Task, instructions: str) -> Step:
    cautions = [Caution("VMs stop during this task.")] if task.stops_vms else []
    actions = list_items(instructions)
    return once(
        task.title,
        where="",
        key="own-task",
        how=(*cautions, *actions),
        expected="The task is complete.",
    )
