"""The form that corrects the day on which a task was finished."""

import datetime

from django import forms
from django.http import QueryDict
from django.utils import timezone

from planner.engine.change_plan import change_plan
from planner.engine.core.text.formatting import date
from planner.models import Plan as PlanRow, User
from planner.services.build.done_tasks import LoggedDayError, correct_done_day, done_tasks
from planner.web.parts.forms.planned_day import PlannedDayField, ask_about_day

MAX_DAYS_BEFORE_PLAN = 90  # A plan may have been imported after the work began.
NOT_DONE = "This task is no longer marked as done. Select another one."
PLAN_CHANGED = "The plan changed after you opened the page. Check the task, and save again."
LOGGED = (
    "An uploaded build log has another date for this task. If the log is wrong, remove it and mark "
    "its steps as done manually."
)


class CompletionForm(forms.Form):
    task = forms.ChoiceField(label="Finished task", error_messages={"invalid_choice": NOT_DONE})
    done_on = PlannedDayField(
        label="Completion date", help_text="Later tasks and rollback periods count from this day."
    )

    def __init__(self, data: QueryDict | None, *, row: PlanRow) -> None:
        super().__init__(data)
        self.row = row
        choices = _finished_tasks(row) if row.document.has_tasks else []
        self.fields["task"].choices = choices  # type: ignore[attr-defined]
        self.is_needed = self.is_bound or bool(choices)

    def clean_task(self) -> str:
        if self.data.get("version") != str(self.row.version):  # A key may mean other work by now.
            raise forms.ValidationError(PLAN_CHANGED)
        return str(self.cleaned_data["task"])

    def clean_done_on(self) -> datetime.date:
        day: datetime.date = self.cleaned_data["done_on"]
        if day > timezone.localdate():
            raise forms.ValidationError(
                "This date is in the future. Enter today or an earlier day."
            )
        if (timezone.localdate(self.row.created_at) - day).days > MAX_DAYS_BEFORE_PLAN:
            raise forms.ValidationError("This is long before the plan was created. Check the year.")
        return day

    def clean(self) -> None:
        key, day = self.cleaned_data.get("task"), self.cleaned_data.get("done_on")
        built_on = _built_on(self.row, key) if key and day else None
        if day and built_on and day < built_on:
            doubt = f"The cluster for this wave was built later, on {date(built_on)}."
            ask_about_day(self, "done_on", doubt)

    def save(self, by: User) -> bool:
        """Return whether the date was saved. If not, the form has an error that says why."""
        if self.is_valid():
            key, day = self.cleaned_data["task"], self.cleaned_data["done_on"]
            try:
                correct_done_day(row=self.row, key=key, day=day, by=by)
            except LoggedDayError:
                self.add_error("done_on", LOGGED)
        return not self.errors


def _finished_tasks(row: PlanRow) -> list[tuple[str, str]]:
    """Return the choices, starting with the last task, which is the likeliest to be corrected."""
    change = change_plan(row.document)
    done = done_tasks(row, row.document, change)
    return [
        (task.key, f"{task.title} ({date(done[task.key].date())})")
        for task in reversed(change.tasks)
        if task.key in done
    ]


def _built_on(row: PlanRow, key: str) -> datetime.date | None:
    """Return when the work before the first wave was finished, if ``key`` is that of a wave."""
    change = change_plan(row.document)
    if all(wave.key != key for wave in change.waves):
        return None
    done = done_tasks(row, row.document, change)
    build = change.tasks[: change.tasks.index(change.waves[0])]
    return max((done[task.key].date() for task in build if task.key in done), default=None)
