"""Parses the ``date`` argument of the API's check and document functions."""

import datetime

from clusterwright.arguments import wrong_type
from planner.engine.core.faults import ArgumentError
from planner.engine.schema.fields import normalize_date

Date = str | datetime.date


def day_of(date: Date | None) -> str:
    """Return ``date`` validated and in ISO format (2026-01-31), or today's UTC date if None."""
    if date is None:
        return datetime.datetime.now(datetime.UTC).date().isoformat()
    if isinstance(date, datetime.date):
        return date.isoformat()[:10]  # without the time of a datetime
    if not isinstance(date, str):
        raise wrong_type("date", date, "a date or a string such as 2026-01-31")
    try:
        return normalize_date(date)
    except ValueError as error:
        raise ArgumentError("date", f"“{date}” {error}") from None
