"""A date field for planned work, which catches a mistyped year."""

import datetime

from django import forms

from planner.engine.core.dates.maintenance_window import YEARS
from planner.web.parts.forms.fields import DayField


class PlannedDayField(DayField):
    def validate(self, value: datetime.date | None) -> None:
        super().validate(value)
        if value and value.year not in YEARS:
            raise forms.ValidationError(f"Enter a year from {YEARS[0]} to {YEARS[-1]}.")


def ask_about_day(form: forms.BaseForm, name: str, doubt: str) -> None:
    """Hold back a day that is possible but unlikely, until the user submits it a second time.

    The form's template includes ``parts/_checked_day.html``, which posts the day that was asked
    about.
    """
    day = str(form.cleaned_data[name])
    if doubt and form.data.get("checked_day") != day:
        vars(form)["checked_day"] = day
        form.add_error(name, f"{doubt} Check the date, or submit it again to keep it.")
