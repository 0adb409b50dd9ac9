"""The days on which work can be done, given the client's closed dates and public holidays."""

from bisect import bisect_right
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import date, timedelta

from planner.engine.core.dates.public_holidays import public_holidays, region_fault
from planner.engine.schema import ClosedDates, OwnWork
from planner.engine.schema.work import MAX_CLOSED_DATES

DAY = timedelta(days=1)
FRIDAY, SATURDAY = 4, 5
NO_REASON = "Closed"  # Every closed period needs a name of its own.
DEFAULT_NAMES = {NO_REASON, *(f"{NO_REASON} ({number + 1})" for number in range(MAX_CLOSED_DATES))}


@dataclass(frozen=True, slots=True)
class WorkingDays:
    """Monday to Friday, without the closed days. A weekend is open for maintenance windows.

    ``closed`` has the first and last day of each closed period, in order and without overlaps.
    """

    closed: tuple[tuple[date, date], ...] = ()
    regions: tuple[str, ...] = ()

    def is_closed(self, day: date) -> bool:
        index = bisect_right(self.closed, (day, date.max))
        if index and day <= self.closed[index - 1][1]:
            return True
        return any(day in public_holidays(region, day.year) for region in self.regions)

    def is_working_day(self, day: date) -> bool:
        return day.weekday() < SATURDAY and not self.is_closed(day)

    def on_or_after(self, day: date) -> date:
        while not self.is_working_day(day):
            day += DAY
        return day

    def on_or_before(self, day: date) -> date:
        while not self.is_working_day(day):
            day -= DAY
        return day

    def last_of(self, count: int, first_day: date) -> date:
        """Return the last of ``count`` working days that begin on or after ``first_day``."""
        day = self.on_or_after(first_day)
        for _ in range(count - 1):
            day = self.on_or_after(day + DAY)
        return day


MONDAY_TO_FRIDAY = WorkingDays()


def working_days(*works: OwnWork) -> WorkingDays:
    """Return the days that are open in all of these plans' ``work``."""
    regions = {work.holidays for work in works if work.holidays and not region_fault(work.holidays)}
    periods = (closed_period(closed) for work in works for closed in work.closed)
    return WorkingDays(_merged(periods), tuple(sorted(regions)))


def reason_of(period: ClosedDates) -> str:
    return "" if period.name in DEFAULT_NAMES else period.name


def closed_period(closed: ClosedDates) -> tuple[date, date]:
    last_day = closed.last_day or closed.first_day
    return date.fromisoformat(closed.first_day), date.fromisoformat(last_day)


def _merged(periods: Iterable[tuple[date, date]]) -> tuple[tuple[date, date], ...]:
    merged: list[tuple[date, date]] = []
    for first, last in sorted(periods):
        if merged and first <= merged[-1][1]:
            merged[-1] = (merged[-1][0], max(last, merged[-1][1]))
        else:
            merged.append((first, last))
    return tuple(merged)
