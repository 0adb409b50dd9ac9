"""Parses the ``date`` argument of the API's check and document functions."""

import datetime

from planner.core.faults import ArgumentError
from planner.schema.fields import normalize_date


def day_of(date: str | None) -> str:
    """Return ``date`` validated and in ISO format (2026-01-31), or today's UTC date if None."""
    if date is None:
        return datetime.datetime.now(datetime.UTC).date().isoformat()
    try:
        return normalize_date(date)
    except ValueError as error:
        raise ArgumentError("date", f"“{date}” {error}") from None
