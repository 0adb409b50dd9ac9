"""A date field for planned work, which catches a mistyped year."""

import datetime

from django import forms

from planner.web.forms.fields import DayField

MIN_YEAR, MAX_YEAR = 2000, 2199


class PlannedDayField(DayField):
    def validate(self, value: datetime.date | None) -> None:
        super().validate(value)
        if value and not MIN_YEAR <= value.year <= MAX_YEAR:
            raise forms.ValidationError(f"Enter a year from {MIN_YEAR} to {MAX_YEAR}.")
