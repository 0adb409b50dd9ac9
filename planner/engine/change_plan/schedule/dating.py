"""Gives the tasks of a plan, or of a project's clusters, the dates that follow from an offer."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import date

from planner.engine.change_plan.model import ChangePlan
from planner.engine.change_plan.planning import change_plan
from planner.engine.change_plan.schedule.windows import dated
from planner.engine.core.caching import once_per_plan
from planner.engine.core.dates.project_dates import ProjectDates, RecordedWork
from planner.engine.core.dates.working_days import DAY
from planner.engine.core.plan import Plan
from planner.engine.schema.work import FIRST_WINDOW

MAX_CACHED_DATES = 4  # for each plan


def dated_tasks(plan: Plan, dates: ProjectDates | None) -> ChangePlan:
    """Return one cluster's tasks. Without ``dates``, they follow the plan's own earliest dates."""
    if dates is None:
        return change_plan(plan)
    dates = dates.with_milestones(())  # No task depends on them.
    results = _results(plan)
    change = results.get(dates)
    if change is None:
        if len(results) >= MAX_CACHED_DATES:
            results.clear()
        change = results[dates] = dated(change_plan(plan), plan, dates)
    return change


@once_per_plan
def _results(_plan: Plan) -> dict[ProjectDates, ChangePlan]:
    return {}


def entered_days(plan: Plan) -> dict[str, date]:
    """Return the earliest dates of the waves by name, and that of the ``FIRST_WINDOW``."""
    days = {wave.name: wave.not_before for wave in plan.work.waves}
    if plan.work.window:
        days[FIRST_WINDOW] = plan.work.window.first_day
    return {name: date.fromisoformat(day) for name, day in days.items() if day}


def first_entered_day(plan: Plan) -> date | None:
    return min(entered_days(plan).values(), default=None)


def short_notice_dates(plan: Plan, planned_on: date) -> ProjectDates | None:
    """Start on ``planned_on`` if the preparation for the plan's first date would precede that day.

    If that first date has passed, the work is taken to be under way, and keeps its dates.
    """
    first_day = first_entered_day(plan)
    if first_day is None or first_day < planned_on:
        return None
    start = change_plan(plan).starts_on
    return ProjectDates(planned_on) if start and start < planned_on else None


def dated_clusters(
    plans: Sequence[Plan], dates: ProjectDates | None, progress: Sequence[RecordedWork] = ()
) -> list[ChangePlan]:
    """Return the tasks of a project's clusters on one calendar, as each one's progress moves it."""
    return list(map(dated_tasks, plans, current_dates(plans, dates, progress), strict=False))


def current_dates(
    plans: Sequence[Plan], dates: ProjectDates | None, progress: Sequence[RecordedWork]
) -> list[ProjectDates | None]:
    """Return the ``cluster_dates`` with the tasks that are finished in each cluster.

    The clusters may share their old hosts, so a late wave of any of them keeps those running.
    """
    planned = cluster_dates(plans, dates)
    if not any(map(any, progress)):
        return planned
    current = []
    for dates_of_cluster, work in zip(planned, progress, strict=True):
        current.append(dates_of_cluster.with_progress(*work) if dates_of_cluster else None)
    rollback_ends = [
        change.rollback_until for change in map(dated_tasks, plans, current, strict=False)
    ]
    for index, own in enumerate(current):
        if own and own.retire_from:
            other_ends = filter(None, (*rollback_ends[:index], *rollback_ends[index + 1 :]))
            current[index] = replace(own, retire_from=max((own.retire_from, *other_ends)))
    return current


def cluster_dates(plans: Sequence[Plan], dates: ProjectDates | None) -> list[ProjectDates | None]:
    """Return dates with which each cluster's build and waves follow those of the previous one.

    The clusters may take their VMs from the same hosts, so those are retired only at the end.
    """
    if len(plans) == 1:
        return [dates]
    all_dates = []
    retirement_days = []
    for plan in plans:
        change = dated_tasks(plan, dates)
        if dates is None and change.starts_on:
            dates = ProjectDates(change.starts_on)
        all_dates.append(dates)
        if change.rollback_until:
            retirement_days.append(change.rollback_until)
        if dates and change.waves:
            dates = replace(
                dates,
                work_from=_day_after(change, change.waves[0].number - 1),
                waves_from=_day_after(change, change.waves[-1].number),
            )
    retire_from = max(retirement_days, default=None)
    return [replace(own, retire_from=retire_from) if own else None for own in all_dates]


def _day_after(change: ChangePlan, task_number: int) -> date | None:
    ends = [task.ends_on for task in change.tasks[:task_number] if task.ends_on]
    return max(ends) + DAY if ends else None
