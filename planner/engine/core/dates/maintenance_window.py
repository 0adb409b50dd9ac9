"""Checks the client's weekly maintenance window, and finds the days on which it is open."""

import datetime
import math
from collections.abc import Iterator
from itertools import pairwise
from typing import get_args

from planner.engine.core.dates.working_days import DAY, WorkingDays
from planner.engine.schema import MaintenanceWindow
from planner.engine.schema.work import Weekday

WEEKDAYS: tuple[Weekday, ...] = get_args(Weekday)
MIN_HOURS = 0.5
MINUTES_PER_DAY = 24 * 60
MAX_OPEN_MINUTES = 7 * MINUTES_PER_DAY
YEARS = range(2000, 2100)


def weekday_numbers(window: MaintenanceWindow) -> list[int]:
    return sorted({WEEKDAYS.index(day) for day in window.days})


def is_open(
    window: MaintenanceWindow, days: WorkingDays, day: datetime.date, minutes: int = 0
) -> bool:
    """Return whether a window that starts on ``day`` touches no closed day.

    Work of ``minutes`` that overruns the window counts too, for up to a week.
    """
    start = datetime.time.fromisoformat(window.starts or "00:00")
    length = min(max(round(60 * (window.hours or 0)), minutes), MAX_OPEN_MINUTES)
    day_count = math.ceil((60 * start.hour + start.minute + length) / MINUTES_PER_DAY)
    return not any(days.is_closed(day + number * DAY) for number in range(day_count))


def next_window(
    window: MaintenanceWindow, days: WorkingDays, earliest: datetime.datetime, minutes: int = 0
) -> datetime.datetime:
    """Return the start of the first open window from ``earliest`` on."""
    weekdays = weekday_numbers(window)
    start = datetime.time.fromisoformat(window.starts or "00:00")
    day = earliest.date() if earliest.time() <= start else earliest.date() + DAY
    while not (day.weekday() in weekdays and is_open(window, days, day, minutes)):
        day += DAY
    return datetime.datetime.combine(day, start)


def window_faults(window: MaintenanceWindow) -> Iterator[tuple[str, str]]:
    """Yield each field that makes a window impossible, with what it must be."""
    days = weekday_numbers(window)
    if not days:
        yield "days", "must include at least one day of the week"
    elif window.hours:
        limit = 24 * min(later - earlier for earlier, later in pairwise((*days, days[0] + 7)))
        if window.hours > limit:
            yield "hours", f"can be at most {limit} hours, because the next window starts then"
    if (window.hours or 0) < MIN_HOURS:
        yield "hours", f"must be at least {MIN_HOURS} hours"
    if window.first_day and datetime.date.fromisoformat(window.first_day).year not in YEARS:
        yield "first_day", f"must be in the years {YEARS[0]} to {YEARS[-1]}"
