"""The form for when work can be done: the client's window, closed dates and public holidays."""

from collections.abc import Collection, Sequence
from dataclasses import asdict, replace
from typing import cast

from django import forms
from django.http import QueryDict
from django.utils import timezone

from planner.engine.core.dates.closed_dates import calendar_faults
from planner.engine.core.dates.maintenance_window import WEEKDAYS, window_faults
from planner.engine.core.text.formatting import date
from planner.engine.core.text.typed_times import read_hours, read_time_of_day
from planner.engine.schema import MaintenanceWindow, OwnWork
from planner.engine.schema.work import MAX_CLOSED_DATES
from planner.models import Team
from planner.services.teams.holidays import default_region
from planner.web.design.tasks.closed_periods import (
    PeriodForm,
    PeriodTexts,
    merge_rows,
    posted_rows,
    read_periods,
    stored_rows,
)
from planner.web.design.tasks.task_forms import TaskForm
from planner.web.parts.forms.fields import ParsedField, labeled_errors, show_number
from planner.web.parts.forms.holiday_fields import ask_for_holidays, clean_holidays
from planner.web.parts.forms.planned_day import PlannedDayField

MISSING = {
    "days": "Select at least one day.",
    "starts": "Enter the time at which the window starts.",
    "hours": "Enter the length of the window.",
}
WINDOW_FIELDS = (*MISSING, "first_day", "holds_all_work", "holds_waves")


class WindowForm(TaskForm):
    saved_message = "Dates saved."

    days = forms.MultipleChoiceField(
        label="Maintenance window",
        required=False,
        choices=[(day, day.capitalize()) for day in WEEKDAYS],
        widget=forms.CheckboxSelectMultiple,
    )
    starts = ParsedField(read=read_time_of_day, label="Starts at", required=False)
    hours = ParsedField(read=read_hours, label="Hours", required=False)
    first_day = PlannedDayField(label="Not before", required=False)
    holds_all_work = forms.BooleanField(
        label="Do all work on running servers in the window",
        required=False,
        help_text="This includes checks and other tasks without downtime.",
    )
    holds_waves = forms.BooleanField(label="Do live migrations in the window too", required=False)

    def set_up(self) -> None:
        if "delete" in self.data:  # The rest of the form is saved as usual.
            data = cast(QueryDict, self.data).copy()
            for name in WINDOW_FIELDS:
                data.pop(name, None)
            data.setdefault("holidays", self.work.holidays or "")
            self.data = data
            self.saved_message = "Maintenance window removed."
        self._ask_for_periods()
        ask_for_holidays(self, self.work.holidays)
        has_tasks = self.plan.has_tasks or self.change.tasks
        if window := self.work.window:
            self.initial.update(asdict(window), hours=show_number(window.hours or 0))
            self.delete_label = "Remove window"
            if not (has_tasks or window.holds_all_work):
                del self.fields["holds_all_work"]
        elif not has_tasks:
            for name in WINDOW_FIELDS:
                del self.fields[name]
        if not (window and window.holds_waves):  # It is for migrations from version 1.4.0.
            self.fields.pop("holds_waves", None)

    def _ask_for_periods(self) -> None:
        rows = stored_rows(self.work.closed)
        if "closed_from" in self.data:
            rows = posted_rows(cast(QueryDict, self.data))
        self.periods = [
            PeriodForm(number, row) for number, row in enumerate(rows or [PeriodTexts()], start=1)
        ]
        if "add_period" in self.data:
            self.periods[-1].fields["closed_from"].widget.attrs["autofocus"] = True

    def merge_lists(self, data: QueryDict, seen: OwnWork) -> Sequence[str]:
        if "closed_from" in data:
            return merge_rows(data, seen.closed, self.work.closed)
        return ()

    def is_valid(self) -> bool:
        return super().is_valid() and all(period.is_valid() for period in self.periods)

    @property
    def corrections(self) -> list[tuple[str, str]]:
        """Return each error with the HTML ID of its field, which is empty for a general error."""
        corrections = [("", str(error)) for error in self.non_field_errors()]
        for field in self:
            corrections += [(field.auto_id, error) for error in labeled_errors(field)]
        for period in self.periods:
            for field in period:
                for error in labeled_errors(field):
                    corrections.append((field.auto_id, f"Closed period {period.number}, {error}"))
        return corrections

    def suggest_defaults(self, team: Team) -> None:
        if not (self.work.window or self.work.closed or self.work.holidays):
            ask_for_holidays(self, default_region(team))

    def clean(self) -> None:
        if any(self.data.get(name, "").strip() for name in WINDOW_FIELDS if name in self.fields):
            self._check_window()
        clean_holidays(self)
        work = self.save_in(OwnWork())
        if len(work.closed) > MAX_CLOSED_DATES:
            self.add_error(None, f"Closed dates can have at most {MAX_CLOSED_DATES} periods.")
        for _, fault in calendar_faults(work):  # The fields have found all other faults.
            self.add_error(None, f"Closed dates {fault}.")
        first_day = self.cleaned_data.get("first_day")
        if first_day and first_day < timezone.localdate():
            self.warning = (
                f"The earliest date, {date(first_day)}, is in the past. Correct it unless the "
                "work has already begun."
            )

    def _check_window(self) -> None:
        for name, message in MISSING.items():
            if name not in self.errors and self.cleaned_data[name] in (None, []):
                self.add_error(name, message)
        if window := self._window():
            for name, fault in window_faults(window):
                self.add_error(name, f"{self.fields[name].label} {fault}.")

    def _window(self) -> MaintenanceWindow | None:
        values = self.cleaned_data
        if not values.get("days") or any(name in self.errors for name in WINDOW_FIELDS):
            return None
        return MaintenanceWindow(
            days=tuple(day for day in WEEKDAYS if day in values["days"]),
            starts=values["starts"],
            hours=round(values["hours"], 4),
            first_day=values["first_day"] and values["first_day"].isoformat(),
            holds_all_work=values.get("holds_all_work") or None,
            holds_waves=values.get("holds_waves") or None,
            spares_working_hours=self._spares_working_hours(values["days"]),
        )

    def _spares_working_hours(self, days: Collection[str]) -> bool | None:
        """Leave a stored choice of weekdays as it is, because its dates may have been agreed."""
        stored = self.work.window
        if stored and set(stored.days) == set(days):
            return stored.spares_working_hours
        return len(days) > 1 or None

    def save_in(self, work: OwnWork) -> OwnWork:
        return replace(
            work,
            window=self._window(),
            closed=read_periods(self.periods),
            holidays=self.cleaned_data["holidays"] or None,
        )
