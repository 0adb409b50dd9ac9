"""Hands out business hours and maintenance windows, one after the other."""

from datetime import date, datetime, time, timedelta
from typing import NamedTuple

from planner.engine.core.dates.maintenance_window import next_window
from planner.engine.core.dates.working_days import DAY, WorkingDays
from planner.engine.schema import MaintenanceWindow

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
        return self.take_window_on(self._next_window(window, minutes).date(), window, minutes)

    def wait_for_quietest(self, window: MaintenanceWindow, minutes: int) -> None:
        """Leave work that overruns the window to the weekday on which it disturbs the least."""
        if minutes <= 60 * (window.hours or 0):
            return
        starts = [self._next_window(window, minutes)]
        for _ in window.days[1:]:
            starts.append(next_window(window, self.days, starts[-1] + MINUTE, minutes))
        self.now = min(starts, key=lambda start: self._working_time(start, minutes))
        self._is_at_work = False

    def _next_window(self, window: MaintenanceWindow, minutes: int) -> datetime:
        is_busy_today = self._is_at_work and self._is_in_business_hours()
        earliest = self._closing_time() if is_busy_today else self.now
        return next_window(window, self.days, earliest, minutes)

    def _working_time(self, start: datetime, minutes: int) -> timedelta:
        end, total = start + minutes * MINUTE, timedelta()
        for offset in range((end.date() - start.date()).days + 1):
            day = start.date() + offset * DAY
            if self.days.is_working_day(day):
                opens, closes = (
                    datetime.combine(day, hour) for hour in (OPENING_TIME, CLOSING_TIME)
                )
                total += max(min(end, closes) - max(start, opens), timedelta())
        return total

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
