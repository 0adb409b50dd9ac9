"""Checks the client's closed dates and the region of its public holidays."""

from collections.abc import Iterator
from datetime import datetime, time

from planner.engine.core.dates.maintenance_window import YEARS, next_window, window_faults
from planner.engine.core.dates.public_holidays import region_fault
from planner.engine.core.dates.working_days import closed_period, working_days
from planner.engine.schema import OwnWork

MAX_GAP_DAYS = 365
Fault = tuple[tuple[str | int, ...], str]


def calendar_faults(work: OwnWork) -> Iterator[Fault]:
    """Yield the position in ``work`` of each impossible value, with what is wrong."""
    if work.holidays and (fault := region_fault(work.holidays)):
        yield ("holidays",), fault
    period_faults = list(_period_faults(work))
    yield from period_faults
    if not period_faults and (fault := _gap_fault(work)):
        yield ("closed",), fault


def _period_faults(work: OwnWork) -> Iterator[Fault]:
    for index, closed in enumerate(work.closed):
        first, last = closed_period(closed)
        if first.year not in YEARS or last.year not in YEARS:
            field = "last_day" if first.year in YEARS else "first_day"
            yield ("closed", index, field), f"must be in the years {YEARS[0]} to {YEARS[-1]}"
        elif last < first:
            yield ("closed", index, "last_day"), f"must not be before the first day, {first}"


def _gap_fault(work: OwnWork) -> str:
    days = working_days(work)
    window = work.window if work.window and not any(window_faults(work.window)) else None
    for first, last in days.closed:
        reopenings = {}
        if window:
            after = datetime.combine(last, time.min)
            reopenings["maintenance window"] = next_window(window, days, after).date()
        reopenings["working day"] = days.on_or_after(last)
        for noun, day in reopenings.items():
            if (day - first).days > MAX_GAP_DAYS:
                return (
                    f"would leave no {noun} for more than a year from {first}. Shorten "
                    "the closed dates, or start the work later instead"
                )
    return ""
