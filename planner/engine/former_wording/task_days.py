"""Reads a task's days from a proposal that version 1.6.0 or earlier published."""

import re
from datetime import date

MONTHS = (
    *("January", "February", "March", "April", "May", "June"),
    *("July", "August", "September", "October", "November", "December"),
)
DAYS = re.compile(r"(?:(\d+)(?: ([A-Z]\w+))?(?: (\d{4}))? to )?(\d+) (\w+) (\d{4})")


def read_days(text: str) -> tuple[date, date] | None:
    """Return the first and the last day of a phrase such as "8 to 10 March 2027"."""
    match = DAYS.fullmatch(text)
    if match is None:
        return None
    day, month, year, last_day, last_month, last_year = match.groups()
    first = date(
        int(year or last_year), MONTHS.index(month or last_month) + 1, int(day or last_day)
    )
    return first, date(int(last_year), MONTHS.index(last_month) + 1, int(last_day))
