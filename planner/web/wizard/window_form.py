"""The form for when work can be done: the client's window, closed dates and public holidays."""

from dataclasses import asdict, replace

from django import forms
from django.utils import timezone

from planner.core.closed_dates import calendar_faults
from planner.core.formatting import date
from planner.core.maintenance_window import WEEKDAYS, window_faults
from planner.core.typed_times import read_hours, read_time_of_day
from planner.models import Team
from planner.schema import MaintenanceWindow, OwnWork
from planner.services.teams.holidays import default_region
from planner.web.forms.calendar_fields import closed_dates_field, holidays_field, show_closed_dates
from planner.web.forms.fields import DayField, ParsedField, show_number
from planner.web.wizard.task_forms import TaskForm

MISSING = {
    "days": "Select at least one day.",
    "starts": "Enter the time at which the window starts.",
    "hours": "Enter the length of the window.",
}
WINDOW_FIELDS = (*MISSING, "first_day", "holds_all_work", "holds_waves")
CLOSED_DAYS = "No work is scheduled on closed dates or public holidays."


class WindowForm(TaskForm):
    heading = "Maintenance window and closed dates"
    introduction = (
        "Tasks that stop VMs or reduce redundancy are grouped into the client's windows, in their "
        f"order. {CLOSED_DAYS} You can enter those without a window."
    )
    save_label = "Save window and dates"
    saved_message = "Maintenance window and closed dates saved."
    deleted_message = "Maintenance window removed."

    days = forms.MultipleChoiceField(
        label="Days of the window",
        required=False,
        choices=[(day, day.capitalize()) for day in WEEKDAYS],
        widget=forms.CheckboxSelectMultiple,
    )
    starts = ParsedField(
        read=read_time_of_day,
        label="Start time",
        required=False,
        help_text="Examples: 22:00 or 10 PM.",
    )
    hours = ParsedField(
        read=read_hours,
        label="Length in hours",
        required=False,
        help_text="A quarter of each window stays free for a rollback.",
    )
    first_day = DayField(
        label="Earliest date",
        required=False,
        help_text="The first window is on or after this date. The tasks also follow the "
        "proposal's start and delivery. Without either, windows are numbered.",
    )
    holds_all_work = forms.BooleanField(
        label="Do all work on running servers in the window",
        required=False,
        help_text="This includes checks and other tasks without downtime. Only building a new "
        "cluster and preparing VMs for conversion remain in business hours.",
    )
    holds_waves = forms.BooleanField(label="Do live migrations in the window too", required=False)
    closed = closed_dates_field()
    holidays = holidays_field("These apply at the client's site.")

    def set_up(self) -> None:
        self.initial.update(closed=show_closed_dates(self.work.closed), holidays=self.work.holidays)
        has_tasks = self.plan.has_tasks or self.change.tasks
        if window := self.work.window:
            self.initial.update(asdict(window), hours=show_number(window.hours or 0))
            self.delete_label = "Remove window"
            if not (has_tasks or window.holds_all_work):
                del self.fields["holds_all_work"]
        elif not has_tasks:
            self.heading, self.introduction = "Closed dates and public holidays", CLOSED_DAYS
            self.save_label, self.saved_message = "Save dates", "Closed dates saved."
            for name in WINDOW_FIELDS:
                del self.fields[name]
        if not (window and window.holds_waves):  # It is for migrations from version 1.4.0.
            self.fields.pop("holds_waves", None)

    def suggest_defaults(self, team: Team) -> None:
        if not (self.work.window or self.work.closed or self.work.holidays):
            self.initial["holidays"] = default_region(team)

    def clean(self) -> None:
        if any(self.data.get(name, "").strip() for name in WINDOW_FIELDS if name in self.fields):
            self._check_window()
        work = self.save_in(OwnWork())
        for place, fault in calendar_faults(work):
            match place:
                case ("closed", int(index), str(field)):
                    subject = f"The {field.replace('_', ' ')} of “{work.closed[index].name}”"
                    self.add_error("closed", f"{subject} {fault}.")
                case (str(field),):
                    self.add_error(field, f"{self.fields[field].label} {fault}.")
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
        )

    def save_in(self, work: OwnWork) -> OwnWork:
        return replace(
            work,
            window=self._window(),
            closed=self.cleaned_data.get("closed", ()),
            holidays=self.cleaned_data.get("holidays"),
        )

    def delete_from(self, work: OwnWork) -> OwnWork:
        return replace(work, window=None)
