"""Dates every task, and fills the client's maintenance windows with those that need one."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from datetime import date
from itertools import groupby, takewhile

from planner.engine.change_plan.model import ChangePlan, Task
from planner.engine.change_plan.schedule.scheduler import Scheduler
from planner.engine.change_plan.schedule.timetable import Period, Timetable
from planner.engine.change_plan.schedule.window_groups import Group
from planner.engine.change_plan.schedule.window_warnings import window_warnings
from planner.engine.change_plan.schedule.work_clock import MINUTE, Span
from planner.engine.change_plan.task import first_day_of, last_day_of
from planner.engine.core.dates.project_dates import ProjectDates
from planner.engine.core.dates.working_days import WorkingDays, working_days
from planner.engine.core.plan import Plan

ANY_MONDAY = date(2001, 1, 1)  # Without any date, only the distances matter.


def dated(change: ChangePlan, plan: Plan, dates: ProjectDates | None = None) -> ChangePlan:
    """Return the tasks of ``plan`` with their dates and windows, in their order and never split.

    Without ``dates``, the work starts in time for the earliest date of the window or of a
    wave. Without that too, the windows are only numbered. Only ``dates`` can say what day it is.
    """
    if not change.tasks:
        return change
    try:
        return _dated(change, plan, dates)
    except OverflowError:  # No date exists outside the years 1 to 9999, so they stay unknown.
        return change


def _dated(change: ChangePlan, plan: Plan, dates: ProjectDates | None) -> ChangePlan:
    if dates and dates.drains_from:
        change = _with_drains_after_delivery(change)
    scheduler = Scheduler(change, plan, dates)
    groups: Sequence[Group] = scheduler.groups
    days = working_days(plan.work)
    # Recorded progress brings dates too, but only a proposal says when the work may begin.
    counts_back = dates is None or (
        (dates.finished or dates.underway) and not (dates.delivery or dates.work_from)
    )
    if dates is None and (start := scheduler.own_start(days)):
        dates = ProjectDates(start)
    if dates:
        planned = scheduler.planned_spans(days, dates)
        groups, spans = scheduler.with_progress(days, planned)
        change = replace(change, tasks=_with_dates(scheduler, groups, planned, spans, days))
        if counts_back:
            change = _without_urgent_dates(change, scheduler.finished)
    elif scheduler.window:
        spans = scheduler.planned_spans(WorkingDays(), ProjectDates(ANY_MONDAY))
    if scheduler.window is None:
        return change
    length = scheduler.window_minutes
    periods = tuple(_periods(groups, length, change.tasks, dates.delivery if dates else None))
    warnings = tuple(window_warnings(groups, spans, length, scheduler.finished))
    return replace(change, timetable=Timetable(scheduler.window, periods, warnings))


def _with_drains_after_delivery(change: ChangePlan) -> ChangePlan:
    tasks, waits = [], False
    for task in change.tasks:
        waits = waits or task.kind == "visit_node"
        tasks.append(replace(task, needs_delivery=True) if waits else task)
    return replace(change, tasks=tuple(tasks))


def _without_urgent_dates(change: ChangePlan, finished: Collection[int]) -> ChangePlan:
    """Clear the dates up to the last urgent task, which would wait until the first window's eve."""
    early = takewhile(lambda task: not (task.window or task.needs_delivery), change.tasks)
    count = max((task.number for task in early if task.is_urgent), default=0)
    undated = (
        task if task.number in finished else replace(task, starts_on=None, ends_on=None)
        for task in change.tasks[:count]
    )
    return replace(change, tasks=(*undated, *change.tasks[count:]))


def _with_dates(
    scheduler: Scheduler,
    groups: Sequence[Group],
    planned: Sequence[Span],
    spans: Sequence[Span],
    days: WorkingDays,
) -> tuple[Task, ...]:
    """Date the tasks from the last to the first, because each is due when the next one starts."""
    tasks = []
    due_on = date.max
    for group in reversed(groups):
        open_tasks = [task for task in group.tasks if task.number not in scheduler.finished]
        first_task = (open_tasks or group.tasks)[0]
        window_day = min(spans[first_task.number - 1].start.date(), due_on)
        has_times = group.is_in_window and scheduler.window and scheduler.window.starts
        for task in reversed(group.tasks):
            start, end = spans[task.number - 1]
            if finished := scheduler.finished.get(task.number):
                first_day = last_day = finished.day
            else:
                last_day = max(start, end - MINUTE).date()
                if days.is_closed(last_day):  # A copy that overruns its window is checked later.
                    last_day = days.on_or_after(last_day)
                first_day, last_day = min(start.date(), due_on), min(last_day, due_on)
                due_on = first_day
            is_timed = has_times and not finished and start.date() == first_day
            dated_task = replace(
                task,
                starts_on=first_day,
                ends_on=last_day,
                starts_at=start if is_timed else None,
                window=(first_day if finished else window_day) if group.is_in_window else None,
                planned_on=planned[group.tasks[0].number - 1].start.date(),
                is_done=finished is not None,
            )
            tasks.append(dated_task)
    return tuple(reversed(tasks))


def _periods(
    all_groups: Sequence[Group], window_minutes: int, tasks: Sequence[Task], delivery: date | None
) -> Iterator[Period]:
    window_count = 0
    for is_in_window, groups in groupby(all_groups, lambda group: group.is_in_window):
        if not is_in_window:
            between = [tasks[group.tasks[0].number - 1] for group in groups]
            for _, run in groupby(
                between, lambda task: (task.is_due_now, delivery and task.needs_delivery)
            ):
                yield _period(list(run))
            continue
        for group in groups:
            window_count += 1
            dated_tasks = [tasks[task.number - 1] for task in group.tasks]
            yield replace(
                _period(dated_tasks),
                day=max(filter(None, (task.window for task in dated_tasks)), default=None),
                window_number=window_count,
                window_minutes=window_minutes,
                usable_share=group.usable_share,
            )


def _period(tasks: Sequence[Task]) -> Period:
    return Period(
        task_numbers=tuple(task.number for task in tasks),
        minutes=sum(task.minutes for task in tasks),
        day=first_day_of(tasks),
        last_day=last_day_of(tasks),
        is_due_now=tasks[0].is_due_now,
    )
