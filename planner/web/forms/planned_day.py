"""A date field for planned work, which catches a mistyped year."""

import datetime

from django import forms

from planner.core.maintenance_window import YEARS
from planner.web.forms.fields import DayField


class PlannedDayField(DayField):
    def validate(self, value: datetime.date | None) -> None:
        super().validate(value)
        if value and value.year not in YEARS:
            raise forms.ValidationError(f"Enter a year from {YEARS[0]} to {YEARS[-1]}.")
