"""Letting days pass, in which nobody changes anything."""

from datetime import timedelta

from django.utils import timezone

from tests.second_week.invariants import DATE_INVARIANTS, time_moves_no_date
from tests.web.design.pages import browser_of


def pass_days(week, days):
    if days <= 0:
        return
    week.clock.shift(timedelta(days))
    week.log(f"It is now {timezone.localdate():%A, %d %B %Y}")
    for person in week.people:  # Their sessions have expired.
        person.browser = browser_of(person.user)
    week.remember()
    week.look_at_dates()
    for invariant in (time_moves_no_date, *DATE_INVARIANTS):
        invariant(week)
