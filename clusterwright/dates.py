"""The day that a check or a document is for."""

import datetime

from planner.core.faults import ArgumentError
from planner.schema.fields import normalize_date


def day_of(date: str | None) -> str:
    """Return a date such as 2026-01-31, today if none is given."""
    if date is None:
        return datetime.datetime.now(datetime.UTC).date().isoformat()
    try:
        return normalize_date(date)
    except ValueError as error:
        raise ArgumentError("date", f'"{date}" {error}') from None
