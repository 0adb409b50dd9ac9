"""Finds the tasks that the build progress shows as finished."""

from planner.change_plan import ChangePlan
from planner.core.grouping import by_key
from planner.core.plan import Plan
from planner.documents.build_progress import step_progress
from planner.models import Plan as PlanRow
from planner.services.build_records import attempts


def done_tasks(row: PlanRow, plan: Plan, change: ChangePlan) -> set[str]:
    """Return the keys of the tasks whose steps are all done."""
    recorded = attempts(row)
    if not recorded:
        return set()
    results = []
    for index, stage in enumerate(step_progress(plan, recorded)):
        for progress in stage.tasks:
            if plan.is_change:
                results.append((change.tasks[index].key, progress.is_done))
            elif progress.step:
                results.append((progress.step.task_key, progress.is_done))
    done = {key for key, are_done in by_key(results).items() if all(are_done)}
    arrays = {task.key for task in change.tasks if task.kind == "install_array"}
    # A build plan installs all arrays in one step.
    return done | arrays if plan.moves_from_hosts and done & arrays else done
