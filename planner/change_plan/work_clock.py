"""Hands out business hours and maintenance windows, one after the other."""

from datetime import date, datetime, time, timedelta
from typing import NamedTuple

from planner.core.maintenance_window import next_window
from planner.core.working_days import DAY, WorkingDays
from planner.schema import MaintenanceWindow

OPENING_TIME, CLOSING_TIME = time(9), time(17)
TASK_MINUTES_PER_DAY = 360  # which leaves time for coordination and delays
MINUTE = timedelta(minutes=1)
TASK_MINUTE = timedelta(hours=CLOSING_TIME.hour - OPENING_TIME.hour) / TASK_MINUTES_PER_DAY


class Span(NamedTuple):
    start: datetime
    end: datetime


class WorkClock:
    """``now`` is the moment at which everything that was handed out is over."""

    def __init__(self, days: WorkingDays, first_day: date) -> None:
        self.days = days
        self.now = datetime.combine(first_day, time.min)
        self._is_at_work = False  # A business day has begun, and its rest can be used.

    def wait_until(self, moment: datetime) -> None:
        self.now = max(self.now, moment)

    def resume_at(self, moment: datetime, *, is_at_work: bool) -> None:
        """Wait until ``moment``, at which a business day may already be under way."""
        if moment >= self.now:
            self.now, self._is_at_work = moment, is_at_work

    def wait_for_day(self, day: date) -> None:
        self.wait_until(datetime.combine(day, time.min))

    def wait_business_days(self, count: int) -> None:
        if count:
            last_day = self.days.last_of(count, self._next_morning().date())
            self.now = datetime.combine(last_day, CLOSING_TIME)

    def wait_for_enough_time(self, minutes: int) -> None:
        """Leave work of up to a day to the next morning, unless it can be finished today."""
        if minutes <= TASK_MINUTES_PER_DAY:
            end = self._resume_work() + minutes * TASK_MINUTE
            if end > self._closing_time():
                self.now = self._closing_time()

    def take_business_hours(self, attended_minutes: int, unattended_minutes: int) -> Span:
        """Spend working time. A copy then continues by night, and is checked on a working day."""
        start = self._resume_work()
        remaining = attended_minutes * TASK_MINUTE
        while self.now + remaining > self._closing_time():
            remaining -= self._closing_time() - self.now
            self.now = self._closing_time()
            self._resume_work()
        self.now += remaining
        if unattended_minutes:
            self.now += unattended_minutes * MINUTE
            self._resume_work()
        return Span(start, self.now)

    def take_window(self, window: MaintenanceWindow, minutes: int) -> datetime:
        """Return the start of the next open window, and use it up."""
        if self._is_at_work and self._is_in_business_hours():
            self.now = self._closing_time()
        start = next_window(window, self.days, self.now, minutes)
        return self.take_window_on(start.date(), window, minutes)

    def take_window_on(self, day: date, window: MaintenanceWindow, minutes: int) -> datetime:
        start = datetime.combine(day, time.fromisoformat(window.starts or "00:00"))
        self.now = start + max(minutes * MINUTE, timedelta(hours=window.hours or 0))
        self._is_at_work = False
        return start

    def _resume_work(self) -> datetime:
        if not (self._is_at_work and self._is_in_business_hours()):
            self.now = self._next_morning()
        self._is_at_work = True
        return self.now

    def _is_in_business_hours(self) -> bool:
        is_daytime = OPENING_TIME <= self.now.time() < CLOSING_TIME
        return is_daytime and self.days.is_working_day(self.now.date())

    def _closing_time(self) -> datetime:
        return datetime.combine(self.now.date(), CLOSING_TIME)

    def _next_morning(self) -> datetime:
        day = self.now.date() if self.now.time() <= OPENING_TIME else self.now.date() + DAY
        return datetime.combine(self.days.on_or_after(day), OPENING_TIME)
