"""Decides which work a plan's documents describe: a build, or the tasks of a change."""

from planner.change_plan import change_plan
from planner.core.caching import once_per_plan
from planner.core.plan import Plan
from planner.core.project_dates import ProjectDates
from planner.documents.build_steps import BuildStage, steps
from planner.documents.change_steps import task_steps


def work_stages(plan: Plan, *, dates: ProjectDates | None = None) -> tuple[BuildStage, ...]:
    """Return the stages of a build, or one stage for each task of a change."""
    if plan.is_change:
        return _task_stages(plan)
    return steps(plan, dates=dates)


@once_per_plan
def _task_stages(plan: Plan) -> tuple[BuildStage, ...]:
    return tuple(
        BuildStage(task.title, task.summary, task_steps(plan, task))
        for task in change_plan(plan).tasks
    )
