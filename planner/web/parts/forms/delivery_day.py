"""Checks a new delivery date, wherever it is entered."""

import datetime

from django import forms
from django.utils import timezone

from planner.engine.core.text.formatting import date
from planner.engine.offers.schedule import calendar
from planner.models import Plan as PlanRow
from planner.services.links.proposal_links import versions_of
from planner.services.offers.released import told_offer
from planner.services.projects.orders import too_early
from planner.web.parts.forms.planned_day import ask_about_day

MAX_DELAY = datetime.timedelta(days=365)


def check_delivery(form: forms.BaseForm, row: PlanRow, saved: str | None) -> None:
    """Add an error to a bound form if its ``delivery_on`` is new, and impossible or unlikely."""
    if not form.is_valid():
        return
    entered = str(form.cleaned_data.get("delivery_on") or "")
    if entered in ("", saved):
        return
    day = datetime.date.fromisoformat(entered)
    if refusal := too_early(row.project_id, day):
        form.add_error("delivery_on", refusal)
    else:
        ask_about_day(form, "delivery_on", _doubt(row, day))


def _doubt(row: PlanRow, day: datetime.date) -> str:
    versions, today = versions_of(row), timezone.localdate()
    if versions.ordered is None and day < today:
        return "This date has passed, but the client has not ordered yet."
    told = told_offer(versions.in_force)
    delivery = calendar(told).delivery if told else None
    expected_on = max(today, delivery.end) if delivery else today
    if day > expected_on + MAX_DELAY:
        return f"This is more than a year after {date(expected_on)}."
    return ""
