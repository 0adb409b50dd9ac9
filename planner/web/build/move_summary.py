"""Summarizes the migration waves for their page: problems, date conflicts and the timeline."""

import datetime
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import pairwise

from planner.core.formatting import date, format_rounded, pluralize
from planner.offers.schedule import Calendar
from planner.vmware.move_overview import MoveOverview
from planner.vmware.schedule import ScheduledWave
from planner.vmware.waves import USUAL_WAVES

MOSTLY = 0.7  # above this share of window time, copy speed determines the number of waves


def wave_summary(waves: Sequence[ScheduledWave], days_between: int) -> Iterator[str]:
    """Yield a sentence for each kind of problem in the wave table, or say that the waves fit."""
    rules = waves[0].wave.rules
    window = f"the {format_rounded(rules.window_hours)}-hour cutover window"
    if long_count := sum(wave.wave.exceeds_window for wave in waves):
        yield f"{_waves(long_count, 'exceeds', 'exceed')} {window}."
    else:
        yield f"Every wave fits {window}."
    if large_count := sum(wave.wave.vms > (rules.most_vms or wave.wave.vms) for wave in waves):
        yield (
            f"{_waves(large_count, 'has', 'have')} more than "
            f"{pluralize(rules.most_vms or 0, 'VM')}."
        )
    if blocked_count := sum(wave.wave.is_blocked for wave in waves):
        yield f"{_waves(blocked_count, 'is', 'are')} blocked by migration issues."
    if late_count := sum(wave.is_late for wave in waves):
        yield f"{_waves(late_count, 'is', 'are')} scheduled after your VMware subscription expires."
    gaps = [(later.day - earlier.day).days for earlier, later in pairwise(waves)]
    if (shortest := min(filter(None, gaps), default=days_between)) < days_between:
        yield (
            "Because the proposal's schedule is tight, the shortest interval between waves is "
            f"{pluralize(shortest, 'day')} instead of {days_between}."
        )
    window_share = sum(wave.wave.cutover_hours for wave in waves) / (
        rules.window_hours * len(waves)
    )
    if len(waves) > USUAL_WAVES and window_share > MOSTLY:
        yield (
            "Data transfer takes up most of the window. To reduce the number of waves, run "
            "transfers in parallel or use a method that copies data while the VMs are running."
        )


def date_conflicts(overview: MoveOverview, dates: Calendar | None) -> Iterator[str]:
    """Yield each conflict between the waves and the proposal's schedule, with its remedy.

    ``dates`` is that schedule. It is None for guests, who are not told what the proposal promises.
    """
    period, waves, entered_day = overview.period, overview.waves, overview.settings.waves.first_day
    if period is None:
        return
    if entered_day and entered_day < period.first:
        yield (
            f"The first cutover date that was entered, {date(entered_day)}, is before the cluster "
            f"is ready on {date(period.first)}. The waves start on {date(waves[0].day)} instead."
        )
    if dates is None:
        return
    if period.completion and (period.last is None or dates.migrated_by is None):
        yield _missing_phase(waves, dates, period.last, period.completion)
    elif period.completion and period.last:
        yield from _late_waves(waves, dates, period.last, period.completion)
    if sharing_count := sum(
        count for count in Counter(wave.day for wave in waves).values() if count > 1
    ):
        yield (
            f"{sharing_count} waves share a cutover date with another wave, because the proposal "
            "has too few days left for them. Run their transfers in parallel, or extend its "
            "migration phase."
        )


def _missing_phase(
    waves: Sequence[ScheduledWave],
    dates: Calendar,
    last: datetime.date | None,
    completion: datetime.date,
) -> str:
    """Return the warning that the proposal has no migration phase, with the waves that overrun."""
    text = f"The proposal ends on {date(completion)} and has no phase for the migration."
    if late_count := sum(wave.day > completion for wave in waves):
        text += f" {_waves(late_count, 'is', 'are')} scheduled after that date."
    elif last and (late_count := sum(wave.day > last for wave in waves)):
        text += f" {_after_phase(late_count, dates, last)}"
    return f"{text} Add a phase if the migration is part of the project."


def _after_phase(late_count: int, dates: Calendar, last: datetime.date) -> str:
    name = next((phase.phase.name for phase in dates.phases if phase.end == last), "migration")
    return (
        f"{_waves(late_count, 'is', 'are')} scheduled after the proposal's {name} phase, which "
        f"ends on {date(last)}."
    )


def _late_waves(
    waves: Sequence[ScheduledWave], dates: Calendar, last: datetime.date, completion: datetime.date
) -> Iterator[str]:
    """Yield a warning if waves follow ``completion``, or else ``last``, which ends their phase."""
    if late_count := sum(wave.day > completion for wave in waves):
        yield (
            f"{_waves(late_count, 'is', 'are')} scheduled after the completion date in the "
            f"proposal, {date(completion)}. Change the first cutover date or the days between "
            "waves, or extend the proposal's migration phase."
        )
    elif late_count := sum(wave.day > last for wave in waves):
        remedy = "Migrate more VMs in each wave, or extend that phase."
        yield f"{_after_phase(late_count, dates, last)} {remedy}"


def _waves(number: int, singular: str, plural: str) -> str:
    return f"{pluralize(number, 'wave')} {singular if number == 1 else plural}"


@dataclass(frozen=True, slots=True)
class Bar:
    """A row of the timeline. ``offset``, ``length`` and ``marks`` count days from its beginning."""

    name: str
    start: datetime.date
    end: datetime.date
    offset: int
    length: int
    marks: tuple[int, ...] = ()


@dataclass(frozen=True, slots=True)
class Timeline:
    """The proposal's phases, the waves and the rollback period on an axis of ``days`` days."""

    bars: tuple[Bar, ...]
    days: int


def timeline(waves: Sequence[ScheduledWave], dates: Calendar | None) -> Timeline:
    """Return the timeline of the waves, below the phases in ``dates`` if there is a proposal."""
    cutovers = [wave.day for wave in waves]
    spans = [
        *(
            (planned_phase.phase.name, planned_phase.start, planned_phase.end, [])
            for planned_phase in (dates.phases if dates else ())
        ),
        ("Cutovers", cutovers[0], cutovers[-1], cutovers),
        ("Source VMs kept for rollback", cutovers[0], waves[-1].kept_until, []),
    ]
    origin = min(start for _, start, _, _ in spans)
    bars = tuple(
        Bar(
            name,
            start,
            end,
            offset=(start - origin).days,
            length=(end - start).days + 1,
            marks=tuple((day - origin).days for day in marks),
        )
        for name, start, end, marks in spans
    )
    return Timeline(bars, max(bar.offset + bar.length for bar in bars))
