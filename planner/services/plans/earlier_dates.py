"""Records that somebody has used finished work to bring a wave or the first window forward.

A date that merely becomes possible later moves nothing, because the client expects the planned one.
"""

from dataclasses import replace
from datetime import date

from planner.engine.change_plan import ProjectDates
from planner.engine.change_plan.schedule.dating import dated_tasks, entered_days
from planner.engine.core.plan import Plan
from planner.models import Plan as PlanRow
from planner.services.build.build_records import records_of


def with_dates_brought_forward(row: PlanRow, old: Plan, new: Plan) -> Plan:
    """List those of an edit's dates in ``work.brought_forward`` that make the tasks earlier."""
    old_days, days = entered_days(old), entered_days(new)
    requested = set(new.work.brought_forward) - set(old.work.brought_forward)
    entered = [name for name in days if name in requested or days[name] != old_days.get(name)]
    kept = tuple(name for name in new.work.brought_forward if name in days and name not in entered)
    plan = _with_names(new, kept)
    if not (entered and records_of(row).exists()):
        return plan
    # The dates come from the offer, whose services save plans and so depend on this module.
    from planner.services.projects.project_dates import project_dates

    dates = project_dates(row)
    for name in entered:
        earlier = _with_names(plan, (*plan.work.brought_forward, name))
        if _planned_days(earlier, dates) != _planned_days(plan, dates):
            plan = earlier
    return new if plan == new else plan


def _with_names(plan: Plan, names: tuple[str, ...]) -> Plan:
    if names == plan.work.brought_forward:
        return plan
    return replace(plan, work=replace(plan.work, brought_forward=names))


def _planned_days(plan: Plan, dates: ProjectDates | None) -> list[date | None]:
    return [task.planned_on for task in dated_tasks(plan, dates).tasks]
