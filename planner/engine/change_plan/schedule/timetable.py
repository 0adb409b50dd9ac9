"""When the tasks of a change are done, once the client's maintenance window is known."""

import datetime
from dataclasses import dataclass

from planner.engine.core.dates.maintenance_window import WEEKDAYS, weekday_numbers
from planner.engine.core.dates.project_dates import ProjectDates
from planner.engine.core.text.formatting import and_list, clock_time, date, hours
from planner.engine.schema import MaintenanceWindow

USABLE_SHARE = 0.75  # of a window, whose rest stays free for a rollback
AS_SOON_AS_POSSIBLE = "As soon as possible"
DAY_SETS = {(0, 1, 2, 3, 4): "weekdays", (0, 1, 2, 3, 4, 5, 6): "every day"}


def days_between(first: datetime.date, last: datetime.date) -> list[datetime.date]:
    """Return every day from the first to the last, including both."""
    return [first + datetime.timedelta(days) for days in range((last - first).days + 1)]


def date_range(first: datetime.date, last: datetime.date) -> str:
    """Return a phrase such as "8 to 10 March 2027", which repeats neither month nor year."""
    if first == last:
        return date(first)
    if first.year != last.year:
        return f"{date(first)} to {date(last)}"
    if first.month != last.month:
        return f"{date(first).removesuffix(f' {first.year}')} to {date(last)}"
    return f"{first.day} to {date(last)}"


def milestone_days(dates: ProjectDates | None) -> dict[str, str]:
    """Return the days of each milestone, by its title."""
    milestones = dates.milestones if dates else ()
    return {entry.title: date_range(entry.first, entry.last) for entry in milestones}


@dataclass(frozen=True, slots=True)
class Period:
    """Consecutive tasks in one maintenance window or, without ``window_number``, between two.

    If the tasks have dates, they last from ``day`` to ``last_day``.
    """

    task_numbers: tuple[int, ...]
    minutes: int
    window_number: int = 0
    window_minutes: int = 0
    day: datetime.date | None = None
    last_day: datetime.date | None = None
    is_due_now: bool = False
    usable_share: float = USABLE_SHARE

    @property
    def title(self) -> str:
        if self.is_due_now:
            return AS_SOON_AS_POSSIBLE
        if not self.window_number:
            if self.day and self.last_day:
                return f"During business hours, {date_range(self.day, self.last_day)}"
            return "During business hours"
        if self.day is None:
            return f"Maintenance window {self.window_number}"
        return f"{WEEKDAYS[self.day.weekday()].capitalize()} {date(self.day)}"

    @property
    def load(self) -> str:
        """Return the duration of the tasks, such as "2 h 30 min of 4 h"."""
        used = hours(self.minutes / 60)
        return f"{used} of {hours(self.window_minutes / 60)}" if self.window_number else used

    @property
    def is_overfull(self) -> bool:
        return bool(self.window_number) and self.minutes > self.usable_share * self.window_minutes


@dataclass(frozen=True, slots=True)
class Timetable:
    window: MaintenanceWindow
    periods: tuple[Period, ...]
    warnings: tuple[str, ...]

    @property
    def windows(self) -> tuple[Period, ...]:
        return tuple(period for period in self.periods if period.window_number)

    def period_of(self, task_number: int) -> Period:
        return next(period for period in self.periods if task_number in period.task_numbers)

    def times(self, *, has_am_pm: bool = False) -> str:
        """Return a phrase such as "Sundays, 06:00 to 10:00"."""
        window, length = self.window, self.window.hours or 0
        numbers = tuple(weekday_numbers(window))
        names = (f"{WEEKDAYS[number].capitalize()}s" for number in numbers)
        days = DAY_SETS.get(numbers) or and_list(names)
        if window.starts is None:
            return f"{days}, for {hours(length)}"
        start = datetime.datetime.fromisoformat(f"2000-01-01T{window.starts}")
        begins = clock_time(start, has_am_pm=has_am_pm)
        if length >= 24:
            return f"{days}, for {hours(length)} from {begins}"
        ends = clock_time(start + datetime.timedelta(hours=length), has_am_pm=has_am_pm)
        return f"{days}, {begins} to {ends}"
