"""Formats a day for a page."""

import datetime

from django.template import defaultfilters
from django.utils import timezone


def day(value: datetime.date) -> str:
    """Format a date as ``31 January``, adding the year unless it is the current one."""
    is_this_year = value.year == timezone.localdate().year
    return str(defaultfilters.date(value, "j F" if is_this_year else "j F Y"))
