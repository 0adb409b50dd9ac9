"""Formats timestamps for messages and the activity log."""

import datetime

from django.utils import timezone

from planner.engine.core.text import formatting


def date_text(timestamp: datetime.datetime) -> str:
    """Format the local date of a timestamp as ``31 January 2026``."""
    return formatting.date(timezone.localdate(timestamp))
