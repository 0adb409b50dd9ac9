"""The form for accepting a finding."""

from __future__ import annotations

import datetime
from typing import cast

from django import forms
from django.http import QueryDict
from django.utils import timezone


class AcceptForm(forms.Form):
    """Form for accepting a finding: who accepts it, why, and until when."""

    rule = forms.CharField(widget=forms.HiddenInput(), max_length=200, required=False)
    reason = forms.CharField(
        label="Reason (printed in the build plan)",
        max_length=2000,
        widget=forms.Textarea(attrs={"rows": 2}),
        error_messages={
            "required": (
                "Enter a reason for accepting the finding. The reason will be printed in the "
                "build plan."
            )
        },
    )
    by = forms.CharField(label="Accepted by", max_length=200)
    until = forms.DateField(
        label="Accepted until (optional)",
        required=False,
        help_text="Leave blank to accept the finding indefinitely.",
        widget=forms.DateInput(attrs={"type": "date"}, format="%Y-%m-%d"),
        error_messages={"invalid": "Enter the date in YYYY-MM-DD format, such as 2027-06-30."},
    )

    @property
    def subjects(self) -> list[str]:
        """Return the paths of the plan objects, such as ``nodes/HV01``, to accept findings for."""
        return cast(QueryDict, self.data).getlist("subject")

    @property
    def keys(self) -> list[str]:
        """Return the keys of the findings to accept, which may belong to several rules."""
        return cast(QueryDict, self.data).getlist("finding")

    @property
    def offered_keys(self) -> list[str]:
        """Return the keys of all locations that the user could select."""
        return cast(QueryDict, self.data).getlist("offered")

    def clean(self) -> None:
        if self.offered_keys and not self.keys:
            raise forms.ValidationError("Select at least one location.")

    def clean_until(self) -> datetime.date | None:
        until: datetime.date | None = self.cleaned_data["until"]
        if until is not None and until < timezone.localdate():
            raise forms.ValidationError(
                "This date is in the past. Enter today's date or a later date."
            )
        return until
