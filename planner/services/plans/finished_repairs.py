"""Finds the faults that an option's build progress shows as repaired."""

from planner.engine.change_plan import change_plan
from planner.engine.change_plan.work import Repair
from planner.engine.core.plan import Plan
from planner.engine.documents.build_progress import ONCE, step_progress
from planner.engine.schema import Observation
from planner.models import Plan as PlanRow
from planner.services.build.build_records import attempts


def unrepaired_faults(row: PlanRow, change: Plan, today: Plan) -> tuple[Observation, ...]:
    """Return Today's faults, except those whose repair was checked since they were last seen."""
    if not today.observed:
        return ()
    repaired = set()
    groups = step_progress(change, attempts(row))
    for task, group in zip(change_plan(change).tasks, groups, strict=True):
        if isinstance(task.work, Repair) and (done_on := group.tasks[0].ticked.get(ONCE)):
            repaired |= {
                (fault.kind, fault.subject) for fault in task.work.faults if fault.on <= done_on
            }
    return tuple(fault for fault in today.observed if (fault.kind, fault.subject) not in repaired)
