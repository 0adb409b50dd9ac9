"""The months around a plan's work, with its working days, windows and closed days."""

from calendar import Calendar
from datetime import date, timedelta
from typing import NamedTuple

from planner.engine.change_plan.schedule.timetable import date_range
from planner.engine.core.dates.maintenance_window import weekday_numbers
from planner.engine.core.dates.public_holidays import public_holidays
from planner.engine.core.dates.working_days import (
    DAY,
    SATURDAY,
    closed_period,
    reason_of,
    working_days,
)
from planner.engine.schema import ClosedDates, OwnWork

MIN_MONTHS = 2
MAX_MONTHS = 6


class Day(NamedTuple):
    date: date
    kind: str  # "work", "window", "closed" or ""


class Month(NamedTuple):
    first_day: date
    weeks: list[list[Day | None]]  # None stands for a day of another month.


def describe_period(period: ClosedDates) -> str:
    days = date_range(*closed_period(period))
    return f"{period.name} ({days})" if reason_of(period) else days


class WorkCalendar:
    def __init__(self, work: OwnWork, today: date) -> None:
        self.work = work
        self.today = today
        self.open_days = working_days(work)
        self.workdays: set[date] = set()
        self.windows: set[date] = set()

    def add_work(self, first: date, last: date) -> None:
        days = (first + offset * DAY for offset in range((last - first).days + 1))
        self.workdays.update(filter(self.open_days.is_working_day, days))
        # A task that is done may have been recorded on a weekend.
        self.workdays.update(day for day in (first, last) if not self.open_days.is_closed(day))

    @property
    def busy_days(self) -> set[date]:
        return self.workdays | self.windows

    @property
    def duration(self) -> str:
        return date_range(min(self.busy_days), max(self.busy_days))

    @property
    def months(self) -> list[Month]:
        """Return the months of the work. If there are too many, past ones are left out first."""
        if not self.busy_days:
            return []
        first, last = min(self.busy_days), max(self.busy_days)
        starts = [first.replace(day=1)]
        while len(starts) < MIN_MONTHS or starts[-1] < last.replace(day=1):
            starts.append((starts[-1] + timedelta(days=31)).replace(day=1))
        while len(starts) > MAX_MONTHS and starts[1] <= self.today:
            del starts[0]
        return [self._month(start) for start in starts[:MAX_MONTHS]]

    def _month(self, first_day: date) -> Month:
        weeks = []
        for week in Calendar().monthdatescalendar(first_day.year, first_day.month):
            weeks.append([self._day(day) if day.month == first_day.month else None for day in week])
        return Month(first_day, weeks)

    def _day(self, day: date) -> Day:
        if day in self.windows:
            return Day(day, "window")
        if day in self.workdays:
            return Day(day, "work")
        return Day(day, "closed" if self.open_days.is_closed(day) else "")

    @property
    def _span(self) -> tuple[date, date]:
        """Return the days on which the work could have been done, or else the coming year."""
        if not self.busy_days:
            return self.today, self.today + timedelta(days=364)
        first = self.open_days.on_or_before(min(self.busy_days) - DAY) + DAY
        if self.work.window and self.work.window.first_day:
            first = min(first, max(self.today, date.fromisoformat(self.work.window.first_day)))
        return first, max(self.busy_days)

    @property
    def holidays(self) -> list[str]:
        """Name the public holidays that take a working day or a window away."""
        first, last = self._span
        window_days = list(weekday_numbers(self.work.window)) if self.work.window else []
        names = []
        for region in self.open_days.regions:
            for year in range(first.year, last.year + 1):
                for day, name in sorted(public_holidays(region, year).items()):
                    is_usable = day.weekday() < SATURDAY or day.weekday() in window_days
                    if is_usable and first <= day <= last:
                        names.append(f"{name} ({day.day} {day:%B})")
        return names

    def _interrupts_work(self, period: ClosedDates) -> bool:
        first, last = self._span
        closed_from, closed_to = closed_period(period)
        return bool(self.busy_days) and closed_from <= last and first <= closed_to

    @property
    def skipped(self) -> list[str]:
        return [
            *self.holidays,
            *map(describe_period, filter(self._interrupts_work, self.work.closed)),
        ]

    @property
    def other_periods(self) -> list[str]:
        """Name the closed periods outside the work, among which a mistyped year stands out."""
        periods = self.work.closed
        return [describe_period(period) for period in periods if not self._interrupts_work(period)]
