"""Moves a published schedule for a late delivery or late tasks, and finds its milestones."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from datetime import date
from itertools import islice

from planner.engine.core.dates.project_dates import Milestone
from planner.engine.core.dates.working_days import DAY, WorkingDays
from planner.engine.offers.clauses import Clause
from planner.engine.offers.schedule import Calendar, PlannedPhase, calendar
from planner.engine.offers.schema import Offer, Phase
from planner.engine.offers.stored_texts import phase_clause
from planner.engine.offers.task_dates import (
    MAIN_WORK,
    TaskDays,
    dated_phases,
    group_by_phase,
    published_task_dates,
    task_dates,
    work_indexes,
)

MILESTONE_PHASES: dict[Clause | None, str] = {
    **dict.fromkeys(MAIN_WORK, "build"),
    **dict.fromkeys((Clause.MIGRATION, Clause.MIGRATED), "migration"),
    **dict.fromkeys((Clause.DEPLOYMENT, Clause.DEPLOYED), "deployment"),
    **dict.fromkeys((Clause.HANDOVER, Clause.HANDED_OVER), "handover"),
}


def rescheduled(published: Offer, edited: Offer, days: WorkingDays) -> Offer | None:
    """Date a published offer again, without its tasks, or return None if nothing would move.

    ``edited`` is the same offer with another start, delivery date or durations.
    """
    if edited == published or published.has_own_waves:
        return None
    phases = dated_phases(edited, days, ())
    if _periods(phases) == _periods(dated_phases(published, days, ())):
        return None
    offer = replace(edited, phases=phases)
    if offer.migration:
        offer = replace(offer, migration=replace(offer.migration, waves=()))
    if offer.published and offer.published.task_dates:
        texts = replace(offer.published, task_dates=task_dates(edited, days))
        offer = replace(offer, published=texts)
    return offer


def _periods(phases: Sequence[Phase]) -> list[tuple[str | None, str | None]]:
    return [(phase.starts_on, phase.ends_on) for phase in phases]


def with_spare_time(offer: Offer, published: Offer, days: WorkingDays) -> Offer:
    """Let the work end no earlier than published, unless it is advanced or its weeks change.

    The published phases suit every option, so the ordered one may have time to spare for a delay.
    The phases after the work follow it with their current durations.
    """
    work_index, waves_index = work_indexes(offer.phases or ())
    count = waves_index + 1
    usual = zip(dated_phases(offer, days, ()), dated_phases(published, days, ()), strict=True)
    for index, (edited, former) in enumerate(islice(usual, count)):
        is_advanced = str(edited.ends_on) < str(former.ends_on)
        if is_advanced or (index >= work_index and edited.weeks != former.weeks):
            return offer
    phases = []
    busy_until = date.min
    for new, old in zip(calendar(offer).phases[:count], calendar(published).phases, strict=False):
        start, end = max(new.start, old.start), max(new.end, old.end)
        phases.append(replace(new.phase, starts_on=str(start), ends_on=str(end)))
        busy_until = max(busy_until, end)
    later = (offer.phases or ())[count:]
    rest = replace(offer, phases=later, start_on=str(busy_until + DAY), delivery_on=None)
    return replace(offer, phases=(*phases, *dated_phases(rest, days, ())))


def with_delays(offer: Offer, days: WorkingDays, tasks: Iterable[TaskDays]) -> Offer:
    """Extend each phase of a published offer to its last task, and postpone those that follow.

    As long as no task ends after its phase, every phase ends as offered.
    """
    earliest = published_task_dates(offer)
    if not (offer.phases and earliest) or offer.has_own_waves:
        return offer
    tasks_by_phase = group_by_phase(offer.phases, earliest, tasks)
    work_index, _ = work_indexes(offer.phases)
    phases = []
    busy_until = date.min
    for index, planned in enumerate(calendar(offer).phases):
        start, end = planned.start, planned.end
        if own_tasks := tasks_by_phase.get(index):
            first_day = min(task.first for task in own_tasks)
            start = first_day if index >= work_index else min(start, first_day)
            end = max(end, *(task.last for task in own_tasks))
        elif start <= busy_until:
            start = days.on_or_after(busy_until + DAY)
            end = days.last_of(_working_days_in(planned, days), start)
        if end > planned.end and index >= work_index:  # Early tasks do not hold up the delivery.
            busy_until = max(busy_until, end)
        phases.append(replace(planned.phase, starts_on=str(start), ends_on=str(end)))
    return replace(offer, phases=tuple(phases))


def _working_days_in(planned: PlannedPhase, days: WorkingDays) -> int:
    offsets = range((planned.end - planned.start).days + 1)
    return max(1, sum(days.is_working_day(planned.start + offset * DAY) for offset in offsets))


def milestones(schedule: Calendar, *, has_tasks: bool) -> Iterator[Milestone]:
    """Yield the dates that no task has. Without tasks, these include the work itself."""
    if not schedule.phases:
        return
    if schedule.delivery and schedule.order_by:
        yield Milestone("order", schedule.order_by, schedule.order_by)
        yield Milestone("delivery", schedule.delivery.end, schedule.delivery.end)
    found: dict[str, Milestone] = {}
    for planned in schedule.phases:
        key = MILESTONE_PHASES.get(phase_clause(planned.phase))
        if key == "handover" or (key and not has_tasks):
            first_day = found[key].first if key in found else planned.start
            found[key] = Milestone(key, first_day, planned.end)
    yield from found.values()
    if MILESTONE_PHASES.get(phase_clause(schedule.phases[-1].phase)) != "handover":
        yield Milestone("end", schedule.end, schedule.end)
