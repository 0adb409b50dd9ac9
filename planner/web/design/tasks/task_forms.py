"""The forms for a task's values, an own task, and a test to leave out."""

from collections.abc import Iterable, Sequence
from dataclasses import asdict, replace
from itertools import count

from django import forms
from django.http import QueryDict

from planner.engine.change_plan import Task, change_plan
from planner.engine.change_plan.edits import editing
from planner.engine.change_plan.edits.keys import own_key
from planner.engine.change_plan.edits.own_edits import STATED_DOWNTIMES, statable_downtimes
from planner.engine.change_plan.model import DOWNTIME_LABELS, Downtime
from planner.engine.core.plan import Plan
from planner.engine.core.text.typed_times import read_minutes
from planner.engine.schema import OwnTask, OwnWork, TaskEdit
from planner.engine.schema.work import MAX_MINUTES
from planner.web.parts.forms.fields import ParsedField
from planner.web.parts.own_work import (
    LIMIT,
    MAX_TITLE_LENGTH,
    WorkForm,
    instructions_field,
    line_field,
    text_field,
)

TASK_IS_GONE = "That task is no longer in the plan. Select another one."
NOTE_PLACES = (("plan", "The plan only"), ("proposal", "The plan and the proposal"))
SHARED_WINDOWS = (
    ("", "As calculated"),
    ("previous", "Keep in the window of the previous task"),
    ("next", "Keep in the window of the next task"),
)


class TaskForm(WorkForm):
    """Edits what the plan's ``work`` says about the task or test with the key ``task_key``."""

    key = forms.CharField(required=False, strip=False, widget=forms.HiddenInput)

    def __init__(self, data: QueryDict | None, *, query: QueryDict, plan: Plan) -> None:
        self.task_key = (data or query).get("key", "")
        self.plan, self.work, self.change = plan, plan.work, change_plan(plan)
        super().__init__(data, initial={"key": self.task_key, "after": query.get("after")})
        self.set_up()

    def set_up(self) -> None:
        raise NotImplementedError

    def offer_shared_window(self) -> None:
        """Ask whether a task stays with its neighbor, if there are windows or an earlier answer."""
        if self.work.window or self.initial.get("window_of"):
            self.fields["window_of"] = forms.ChoiceField(
                label="Maintenance window",
                required=False,
                choices=SHARED_WINDOWS,
                help_text="For example, keep the client's test in the window of the cutover.",
            )


def _task_field(label: str, tasks: Sequence[Task]) -> forms.ChoiceField:
    choices = [(task.key, f"{task.number}. {task.title}") for task in tasks]
    return forms.ChoiceField(
        label=label,
        choices=[("", "Select a task"), *choices],
        error_messages={"required": "Select a task.", "invalid_choice": TASK_IS_GONE},
    )


def _duration_field(*, required: bool) -> ParsedField:
    return ParsedField(
        read=_read_duration,
        label="Duration in minutes",
        required=required,
        help_text="Examples: 45 or 1 h 30 min.",
    )


def _read_duration(text: str) -> int:
    minutes = read_minutes(text)
    if not 1 <= minutes <= MAX_MINUTES:
        raise ValueError(f"must be from 1 to {MAX_MINUTES:,}")
    return minutes


def _done_by_field() -> ParsedField:
    return line_field(
        "Done by",
        required=False,
        help_text="Leave this empty if your firm does it. Work that others do is not billed, and "
        "the proposal lists it as the client's responsibility.",
    )


class TaskEditForm(TaskForm):
    key_fields = ("key", "target")
    save_label = "Save task"
    saved_message = "Task saved."

    note = text_field("Note", required=False, help_text=LIMIT)
    note_in = forms.ChoiceField(label="Print the note in", required=False, choices=NOTE_PLACES)
    minutes = _duration_field(required=False)
    done_by = _done_by_field()

    def set_up(self) -> None:
        edit = editing.find_edit(self.work, self.task_key)
        self.initial.update(asdict(edit))
        self.initial["note_in"] = "proposal" if edit.note and not edit.note_in_plan_only else "plan"
        self.tasks = {task.key: task for task in self.change.tasks}
        if task := self.tasks.get(self.task_key):
            self.heading = f"Edit task {task.number}: {task.title}"
            self.delete_label, self.deleted_message = "Reset task", "Task reset."
            self._offer_estimates(task.unedited or task)
        else:
            self.heading = "Move or delete your edit"
            name = f"“{edit.title}”" if edit.title else "The task"
            self.introduction = f"{name} is no longer in the plan."
            self.delete_label, self.deleted_message = "Delete edit", "Edit deleted."
            self.initial["note"] = "\n".join(filter(None, (edit.note, edit.omitted_because)))
            self.fields["target"] = _task_field("Move to", self.change.calculated_tasks)
            self.order_fields(["target"])
            if not self.task_key:  # Its task changed or disappeared while the form was open.
                self.heading, self.introduction = "Move your edit to another task", ""
            if self.data.get("downtime"):
                self._offer_downtimes(STATED_DOWNTIMES, "As calculated")
        self.offer_shared_window()
        if edit not in self.work.edits:
            self.delete_label = ""

    def _offer_estimates(self, calculated: Task) -> None:
        if calculated.is_duration_known:
            suggestion = f"Leave this empty to use the suggested {calculated.minutes:,} minutes."
            self.fields["minutes"].help_text = suggestion
        default_label = f"{DOWNTIME_LABELS[calculated.downtime]} (calculated)"
        self._offer_downtimes(statable_downtimes(calculated), default_label)

    def _offer_downtimes(self, downtimes: Iterable[Downtime], default_label: str) -> None:
        choices = [(downtime, DOWNTIME_LABELS[downtime]) for downtime in downtimes]
        self.fields["downtime"] = forms.ChoiceField(
            label="Downtime",
            required=False,
            choices=[("", default_label), *choices],
            help_text="Any other choice is printed as your estimate. You cannot state less "
            "downtime than the calculation shows.",
            error_messages={
                "invalid_choice": "The calculation shows at least this much downtime. Select one "
                "of the listed choices."
            },
        )

    def clean_target(self) -> str:
        key: str = self.cleaned_data["target"]
        if editing.find_edit(self.work, key) in self.work.edits:
            raise forms.ValidationError(
                "You have already edited this task. Add your text there, or select another task."
            )
        return key

    def save_in(self, work: OwnWork) -> OwnWork:
        values = self.cleaned_data
        task = self.tasks[values.get("target", self.task_key)]
        downtime = values.get("downtime", editing.find_edit(work, self.task_key).downtime)
        if task.key != self.task_key:
            work = self.delete_from(work)
            self.task_key = task.key
        note_in = values["note_in"] or self.initial["note_in"]
        edit = TaskEdit(
            name=task.key,
            title=task.title[:MAX_TITLE_LENGTH],
            note=values["note"],
            note_in_plan_only=True if values["note"] and note_in == "plan" else None,
            minutes=values["minutes"],
            downtime=downtime or None,
            window_of=values.get("window_of") or None,
            done_by=values["done_by"],
        )
        return editing.with_edit(work, edit)

    def delete_from(self, work: OwnWork) -> OwnWork:
        return editing.with_edit(work, TaskEdit(name=self.task_key))


class OwnTaskForm(TaskForm):
    key_fields = ("after",)
    heading = "Add a task"
    save_label = "Save task"
    saved_message = "Task saved."
    deleted_message = "Task deleted."

    title = line_field("Title")
    text = instructions_field()
    minutes = _duration_field(required=True)
    downtime = forms.ChoiceField(
        label="Downtime",
        choices=[(each, DOWNTIME_LABELS[each]) for each in STATED_DOWNTIMES],
        widget=forms.RadioSelect,
        help_text="This task is not simulated, so its downtime is printed as your estimate.",
    )
    done_by = _done_by_field()

    def set_up(self) -> None:
        others = [task for task in self.change.tasks if task.key != self.task_key]
        self.fields["after"] = _task_field("After", others)
        if own := editing.find_own_task(self.work, self.task_key):
            self._show(own)
        self.offer_shared_window()

    def _show(self, own: OwnTask) -> None:
        self.heading, self.delete_label = "Edit your task", "Delete task"
        self.initial.update(asdict(own) | {"title": own.title or own.name})
        if task := self.change.find(self.task_key):
            self.initial["after"] = self.change.tasks[task.number - 2].key

    def save_in(self, work: OwnWork) -> OwnWork:
        values = self.cleaned_data
        old = editing.find_own_task(work, self.task_key)
        name = old.name if old else _unused_name(work, values["title"])
        task = OwnTask(
            name=name,
            title=None if values["title"] == name else values["title"],
            after=values["after"],
            text=values["text"],
            minutes=values["minutes"],
            downtime=values["downtime"],
            window_of=values.get("window_of") or None,
            done_by=values["done_by"],
        )
        if old is None:
            task = self._already_added(work, task) or task
        self.task_key = own_key(task)
        if old and "after" in self.changed_data:
            work = editing.without_own_task(work, old)
        return editing.with_own_task(work, task)

    def _already_added(self, work: OwnWork, task: OwnTask) -> OwnTask | None:
        """Return the task that this form has added if it was sent before."""
        for own in work.additions:
            is_new = editing.find_own_task(self.seen_work, own_key(own)) is None
            has_same_title = (own.title or own.name) == (task.title or task.name)
            if is_new and has_same_title and own == replace(task, name=own.name, title=own.title):
                return own
        return None

    def delete_from(self, work: OwnWork) -> OwnWork:
        own = editing.find_own_task(work, self.task_key)
        return editing.without_own_task(work, own) if own else work


def _unused_name(work: OwnWork, title: str) -> str:
    taken = {own.name.casefold() for own in work.additions}
    name, numbers = title, count(2)
    while name.casefold() in taken:
        suffix = f" ({next(numbers)})"
        name = title[: MAX_TITLE_LENGTH - len(suffix)] + suffix
    return name


class OmissionForm(TaskForm):
    heading = "Leave out a test"
    introduction = "This test is no longer in the plan."
    save_label = "Leave out the test"
    saved_message = "The test is left out."
    deleted_message = "The test is back in the plan."

    reason = text_field(
        "Reason", help_text=f"It is printed with the consequence, above the signature. {LIMIT}"
    )

    def set_up(self) -> None:
        tests = [test for task in self.change.tasks for test in task.optional_tests]
        self.tests = {test.key: test for test in (*tests, *self.change.omissions)}
        if test := self.tests.get(self.task_key):
            self.heading = f"Leave out the {test.name}"
            self.introduction = test.consequence
            self.initial["reason"] = test.reason
            self.delete_label = "Restore the test" if test.reason else ""

    def clean(self) -> None:
        if self.task_key not in self.tests:
            raise forms.ValidationError("There is no such test to leave out. Select Cancel.")

    def save_in(self, work: OwnWork) -> OwnWork:
        edit = editing.find_edit(work, self.task_key)
        title = edit.title or f"Run the {self.tests[self.task_key].name}"
        reason = self.cleaned_data["reason"]
        return editing.with_edit(work, replace(edit, title=title, omitted_because=reason))

    def delete_from(self, work: OwnWork) -> OwnWork:
        edit = editing.find_edit(work, self.task_key)
        return editing.with_edit(work, replace(edit, omitted_because=None))
