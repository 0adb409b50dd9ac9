"""Dates the waves as earlier versions did, within the proposal's period for the migration."""

import datetime
from collections.abc import Sequence
from dataclasses import dataclass
from itertools import accumulate, pairwise

from planner.engine.analysis.waves import Wave
from planner.services.former_moves.settings import USUAL, WaveSettings

NOTICE_DAYS = 28  # default lead time from today to the first wave
THURSDAY, SATURDAY = 3, 5
DAY = datetime.timedelta(days=1)


@dataclass(frozen=True, slots=True)
class MovePeriod:
    """The days that a proposal has for the migration.

    ``first`` follows the build and its tests, ``last`` ends the migration phase, and ``completion``
    ends the project. The last two are None if the proposal does not limit the waves.
    """

    first: datetime.date
    last: datetime.date | None = None
    completion: datetime.date | None = None


def wave_days(
    waves: Sequence[Wave], settings: WaveSettings, today: datetime.date, period: MovePeriod | None
) -> list[datetime.date]:
    """Return the day of each wave, at shorter intervals if the usual ones would overrun ``period``.

    An entered date that is too early is postponed by whole weeks. An entered interval, or a date
    after the end of the project, is kept even though the waves then finish late.
    """
    # A cutover on Thursday leaves Friday for fixes.
    earliest = period.first if period else today + NOTICE_DAYS * DAY
    days_until_thursday = (THURSDAY - earliest.weekday()) % 7
    first = settings.first_day or earliest + days_until_thursday * DAY
    while period and first < period.first:
        first += 7 * DAY
    days = [first + steps * settings.days_between * DAY for steps in _intervals_before(waves)]
    if not (days and period and period.last and period.completion):
        return days
    ends_in_time = days[-1] <= period.last
    has_own_interval = settings.days_between != USUAL.days_between
    starts_after_project = settings.first_day is not None and first > period.completion
    if ends_in_time or has_own_interval or starts_after_project:
        return days
    start = first if settings.first_day else period.first
    with_weekends = settings.first_day is not None and first.weekday() >= SATURDAY
    return _spread(len(days), start, period.last, period.completion, with_weekends=with_weekends)


def _intervals_before(waves: Sequence[Wave]) -> list[int]:
    """Return the number of intervals between the first wave and each wave.

    The interval is doubled after the pilot, which measures the copy speed. It is also doubled
    before the first wave that has blockers, to leave time for resolving them.
    """
    steps = []
    for index, (previous, wave) in enumerate(pairwise(waves)):
        follows_pilot = index == 0
        is_first_blocked = wave.is_blocked and not previous.is_blocked
        steps.append(2 if follows_pilot or is_first_blocked else 1)
    return list(accumulate(steps, initial=0)) if waves else []


def _spread(
    count: int,
    first: datetime.date,
    last: datetime.date,
    completion: datetime.date,
    *,
    with_weekends: bool,
) -> list[datetime.date]:
    """Spread ``count`` waves evenly over the working days from ``first`` to ``last``.

    If those are too few, the working days until ``completion`` are added. Waves share a day only if
    even that is not enough. ``with_weekends`` is for users who chose a weekend for the first wave.
    """
    all_days = [first + number * DAY for number in range((completion - first).days + 1)]
    usable = [day for day in all_days if with_weekends or day.weekday() < SATURDAY] or all_days
    in_phase = [day for day in usable if day <= last]
    days = in_phase if len(in_phase) >= count else usable[:count]
    last_index = len(days) - 1
    intervals = max(1, count - 1)
    return [days[last_index * wave // intervals] for wave in range(count)]
