"""Fits the implementation phase of a change to its waits and the client's maintenance windows."""

import datetime
import math
from collections.abc import Mapping
from dataclasses import replace

from planner.change_plan import ChangePlan, change_plan
from planner.change_plan.waits import planned_waits
from planner.change_plan.windows import with_windows
from planner.core.plan import Plan
from planner.documents.proposal.change_days import suggested_days
from planner.documents.proposal.visits import as_days
from planner.offers.clauses import Clause
from planner.offers.schedule import (
    DAY,
    DAYS_PER_WEEK,
    WEEK,
    PlannedPhase,
    calendar,
    next_working_day,
    weeks_of,
)
from planner.offers.schema import Offer, Phase
from planner.offers.stored_texts import phase_clause


def with_unbilled_time(phase: Phase, plans: Mapping[str, Plan]) -> Phase:
    """Extend the implementation by the waits and the work of others, unless its weeks are set."""
    if phase.weeks is not None or not _is_implementation(phase):
        return phase
    for key, plan in plans.items():
        if plan.is_change and (unbilled_days := _unbilled_days(change_plan(plan))):
            days = unbilled_days + (phase.days.get(key) or suggested_days(phase, plan) or 0)
            phase = replace(phase, weeks=max(weeks_of(phase), math.ceil(days / DAYS_PER_WEEK)))
    return phase


def _unbilled_days(work: ChangePlan) -> float:
    minutes = sum(task.minutes for task in work.tasks if task.done_by and task.kind != "prepare")
    return as_days(minutes) + sum(wait.business_days for wait in planned_waits(work))


def with_time_for_windows(offer: Offer, plans: Mapping[str, Plan]) -> Offer:
    """Make the implementation in a dated offer last until every option's last task is done."""
    planned = _implementation(offer)
    if planned is None:
        return offer
    last_day = planned.end
    for plan in plans.values():
        timetable = _starting_on(planned.start, plan).timetable if plan.is_change else None
        if timetable and timetable.windows and (first_day := timetable.windows[0].day):
            last_day = max(last_day, first_day + (timetable.calendar_days - 1) * DAY)
    if last_day == planned.end:
        return offer
    weeks = math.ceil((next_working_day(last_day) + DAY - planned.start) / WEEK)
    phases = (
        replace(phase, weeks=weeks) if phase is planned.phase else phase
        for phase in offer.phases or ()
    )
    return replace(offer, phases=tuple(phases))


def scheduled_work(offer: Offer, plan: Plan) -> ChangePlan:
    """Return the change plan, with any dates postponed until the offer lets the work start."""
    if not (plan.work.window and plan.work.window.first_day):
        return change_plan(plan)
    return _starting_on((_implementation(offer) or calendar(offer)).start, plan)


def _starting_on(day: datetime.date, plan: Plan) -> ChangePlan:
    """Date the windows so that the tasks before the first one can be done from ``day`` on."""
    work = change_plan(plan)
    if work.timetable is None or not work.window_tasks:
        return work
    first = work.window_tasks[0].number
    earlier_tasks = (task for task in work.tasks if task.number < first and task.kind != "prepare")
    lead_days = math.ceil(as_days(sum(task.minutes for task in earlier_tasks)))
    lead_days += sum(
        wait.business_days for wait in planned_waits(work) if wait.task_number <= first
    )
    for _ in range(lead_days):
        day = next_working_day(day) + DAY
    window = work.timetable.window
    first_day = max(day.isoformat(), window.first_day or "")
    return with_windows(work, replace(window, first_day=first_day))


def _implementation(offer: Offer) -> PlannedPhase | None:
    phases = calendar(offer).phases
    return next((planned for planned in phases if _is_implementation(planned.phase)), None)


def _is_implementation(phase: Phase) -> bool:
    return phase_clause(phase) in (Clause.IMPLEMENTATION, Clause.CHANGED)
