"""Connects an offer's phases with the tasks of its plans.

The entered durations give the earliest days for the tasks (``task_dates``). The dated tasks can
then make a phase longer (``dated_phases``), which never changes those days.
"""

import math
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from datetime import date
from typing import NamedTuple

from planner.engine.core.dates.project_dates import ProjectDates
from planner.engine.core.dates.working_days import DAY, MONDAY_TO_FRIDAY, WorkingDays
from planner.engine.offers.clauses import Clause
from planner.engine.offers.schedule import PlannedPhase, calendar, migration_phase_index, weeks_of
from planner.engine.offers.schema import CHANGE_PLAN, Offer, Phase
from planner.engine.offers.stored_texts import phase_clause

MAX_WEEKS = 5218  # a century, so that a mistyped duration stays within the calendar
MAIN_WORK = (Clause.BUILD, Clause.TESTED, Clause.IMPLEMENTATION, Clause.CHANGED)


class TaskDays(NamedTuple):
    """A task's first and last day. ``is_migration`` marks the first wave and all that follows."""

    first: date
    last: date
    is_migration: bool = False


def task_dates(offer: Offer, days: WorkingDays) -> ProjectDates:
    """Return the earliest days for the tasks of an offer whose dates were set by ``with_dates``."""
    dates = _earliest_days(_start(offer, days), _in_sequence(offer, days, {}))
    if dates.delivery and dates.waves_from is None and _awaits_recovery_host(offer):
        return replace(dates, work_from=dates.delivery + DAY)
    return dates


def _awaits_recovery_host(offer: Offer) -> bool:
    """Return whether the work needs a host that no task knows of. A version keeps its answer."""
    if offer.published:
        return bool(offer.published.task_dates and offer.published.task_dates.work_from)
    hosts = (line for line in offer.prices or () if line.supplies == "recovery_host")
    return any(line.quantity and not (line.optional or line.is_client_server) for line in hosts)


def published_task_dates(offer: Offer) -> ProjectDates | None:
    """Return the days that the tasks of a published offer followed, or None without a schedule."""
    if offer.published and (stored := offer.published.task_dates):
        if stored.delivery and not offer.published.drains_before_delivery:
            return replace(stored, drains_from=stored.delivery + DAY)
        return stored
    if not (offer.start_on and offer.valid_until):
        return None
    schedule = calendar(offer)
    dates = _earliest_days(schedule.start, schedule.phases)
    if dates.delivery:  # Until version 1.4.0, no work was offered before the delivery.
        return replace(dates, work_from=dates.delivery + DAY, drains_from=dates.delivery + DAY)
    return dates


def dated_phases(offer: Offer, days: WorkingDays, tasks: Iterable[TaskDays]) -> tuple[Phase, ...]:
    """Return the offer's phases with dates that include all of the tasks."""
    if not offer.phases:
        return ()
    work_index, waves_index = work_indexes(offer.phases)
    tasks_by_phase = group_by_phase(offer.phases, task_dates(offer, days), tasks)
    sequence = _in_sequence(offer, days, tasks_by_phase)
    if work_index < waves_index and work_index in tasks_by_phase:
        sequence[work_index] = _unrounded(sequence[work_index], days, tasks_by_phase[work_index])
    for index, own_tasks in tasks_by_phase.items():
        if index >= work_index:  # The wait for the first window is not part of the work.
            sequence[index] = replace(sequence[index], start=min(task.first for task in own_tasks))
    return tuple(
        replace(planned.phase, starts_on=planned.start.isoformat(), ends_on=planned.end.isoformat())
        for planned in sequence
    )


def dated_delivery_index(offer: Offer) -> int | None:
    """Return the position of the phase that the supplier's date ends, or None if it ends none."""
    if not (offer.delivery_on and offer.phases) or offer.has_own_waves:
        return None
    before_work = offer.phases[: work_indexes(offer.phases)[0]]
    indexes = (index for index, phase in enumerate(before_work) if phase.is_for("delivery"))
    return next(indexes, None)


def group_by_phase(
    phases: Sequence[Phase], earliest: ProjectDates, tasks: Iterable[TaskDays]
) -> dict[int, list[TaskDays]]:
    work_index, waves_index = work_indexes(phases)
    work_start = earliest.delivery + DAY if earliest.delivery else earliest.work_from
    tasks_by_phase: dict[int, list[TaskDays]] = {}
    for task in tasks:
        index = waves_index if task.is_migration else work_index
        if work_start and task.first < work_start and not task.is_migration:
            index = _preparation_index(phases, work_index)
        tasks_by_phase.setdefault(index, []).append(task)
    return tasks_by_phase


def _unrounded(build: PlannedPhase, days: WorkingDays, tasks: Sequence[TaskDays]) -> PlannedPhase:
    """End the build with its tasks and its days of work, rather than after whole weeks."""
    if build.phase.weeks is not None:
        return build
    day_count = math.ceil(max([1, *build.phase.days.values()]))
    day_count = min(day_count, (build.end - build.start).days + 1)
    end = max(days.last_of(day_count, build.start), *(task.last for task in tasks))
    return PlannedPhase(build.phase, build.start, min(end, build.end))


def usual_end(phase: Phase, first_day: date, days: WorkingDays) -> date:
    """Return a phase's last day if no task extends it. A closed day does not count as work."""
    weekday_count = 0
    for offset in range(_calendar_days(phase)):
        weekday_count += MONDAY_TO_FRIDAY.is_working_day(first_day + offset * DAY)
    return _open_days(phase, days).last_of(weekday_count, first_day)


def _calendar_days(phase: Phase) -> int:
    if phase.source == CHANGE_PLAN:  # Its days of work may be outdated, and its tasks extend it.
        phase = replace(phase, days={})
    return round(7 * min(weeks_of(phase), MAX_WEEKS))


def _open_days(phase: Phase, days: WorkingDays) -> WorkingDays:
    """Return the days that count. Suppliers keep working while the client is closed."""
    return MONDAY_TO_FRIDAY if phase.kinds == ("delivery",) else days


def _start(offer: Offer, days: WorkingDays) -> date:
    return days.on_or_after(date.fromisoformat(offer.start_on or ""))


def _in_sequence(
    offer: Offer, days: WorkingDays, tasks_by_phase: Mapping[int, Sequence[TaskDays]]
) -> list[PlannedPhase]:
    """Date the phases in turn. They overlap only if their tasks do, or during the delivery."""
    if not offer.phases:
        return []
    work_index, waves_index = work_indexes(offer.phases)
    planned = []
    delivery_index = dated_delivery_index(offer)
    next_start = _start(offer, days)
    for index, phase in enumerate(offer.phases):
        tasks = tasks_by_phase.get(index, ())
        usual_start = _open_days(phase, days).on_or_after(next_start)
        start = min([usual_start, *(task.first for task in tasks)])
        if offer.delivery_on and index == delivery_index:
            end = max(start, date.fromisoformat(offer.delivery_on))
            planned.append(PlannedPhase(phase, start, end))
            next_start = end + DAY
            continue
        # A task that was done early does not advance the order or the delivery.
        earliest_end = usual_end(phase, start if index >= work_index else usual_start, days)
        if tasks and index == waves_index and not _has_own_length(phase):
            earliest_end = start
        end = max([earliest_end, *(task.last for task in tasks)])
        planned.append(PlannedPhase(phase, start, end))
        if tasks and index >= work_index:
            next_start = max(earlier.end for earlier in planned) + DAY
        elif _calendar_days(phase):  # An early task does not hold up the order or the delivery.
            next_start = earliest_end + DAY
    return planned


def _has_own_length(phase: Phase) -> bool:
    has_own_days = phase.source != CHANGE_PLAN and any(phase.days.values())
    return phase.weeks is not None or has_own_days


def _earliest_days(start: date, planned: Sequence[PlannedPhase]) -> ProjectDates:
    """Return the days for the tasks. Work that needs no purchase need not await the delivery."""
    if not planned:
        return ProjectDates(start)
    work_index, waves_index = work_indexes([entry.phase for entry in planned])
    deliveries = [entry for entry in planned[:work_index] if entry.phase.is_for("delivery")]
    return ProjectDates(
        start=start,
        delivery=planned[work_index - 1].end if deliveries else None,
        work_from=None if deliveries else planned[work_index].start,
        waves_from=planned[waves_index].start if waves_index > work_index else None,
    )


def work_indexes(phases: Sequence[Phase]) -> tuple[int, int]:
    """Return the positions of the phases for the build or change, and for the waves."""
    migrations = [index for index, phase in enumerate(phases) if phase.is_for("migration")]
    if not migrations:
        index = _main_phase_index(phases)
        if index is None:
            index = len(phases) - 1
        return index, index
    waves_index = migration_phase_index(phases)
    if waves_index not in migrations:
        waves_index = migrations[-1]
    index = _main_phase_index(phases[:waves_index])
    return (waves_index if index is None else index), waves_index


def _main_phase_index(phases: Sequence[Phase]) -> int | None:
    """Find the standard phase for the work, or else the user's largest one after the delivery."""
    candidates: list[int] = []
    for index, phase in enumerate(phases):
        clause = phase_clause(phase)
        if clause in MAIN_WORK:
            return index
        if phase.kinds == ("delivery",) and not any(phase.days.values()):
            candidates = []
        elif clause is None:
            candidates.append(index)
    return max(candidates, key=lambda index: sum(phases[index].days.values()), default=None)


def _preparation_index(phases: Sequence[Phase], work_index: int) -> int:
    for index, phase in enumerate(phases[:work_index]):
        if not phase.is_for("delivery"):
            return index
    return work_index
