"""Decides which work a plan's documents describe: a build, or the tasks of a change."""

from dataclasses import replace

from planner.engine.change_plan import ChangePlan, Task, change_plan, dated_tasks
from planner.engine.core.caching import latest_per_plan, once_per_plan
from planner.engine.core.dates.project_dates import ProjectDates
from planner.engine.core.plan import Plan
from planner.engine.documents.build_steps import BuildStage, steps
from planner.engine.documents.build_steps.migration.migration_tasks import (
    task_facts,
    with_offer_facts,
)
from planner.engine.documents.change_steps import task_steps


def work_stages(plan: Plan, *, dates: ProjectDates | None = None) -> tuple[BuildStage, ...]:
    """Return the stages of a build, or one stage for each task of a change."""
    return _change_stages(plan, dates) if plan.is_change else steps(plan, dates=dates)


@latest_per_plan
def _change_stages(plan: Plan, dates: ProjectDates | None) -> tuple[BuildStage, ...]:
    change = dated_tasks(plan, dates)
    stages = zip(_task_stages(plan), change.tasks, strict=True)
    return tuple(_with_facts(stage, change, task, dates) for stage, task in stages)


def _with_facts(
    stage: BuildStage, change: ChangePlan, task: Task, dates: ProjectDates | None
) -> BuildStage:
    facts = tuple(task_facts(change, task))
    first = (replace(step, facts=facts + step.facts) for step in stage.steps[:1])
    return with_offer_facts(replace(stage, steps=(*first, *stage.steps[1:])), dates)


@once_per_plan
def _task_stages(plan: Plan) -> tuple[BuildStage, ...]:
    return tuple(
        BuildStage(task.title, task.summary, task_steps(plan, task))
        for task in change_plan(plan).tasks
    )
