"""The forms for a note on a step and for a step of the consultant's own."""

from collections.abc import Sequence
from dataclasses import asdict, replace
from typing import Any, ClassVar

from django import forms
from django.http import QueryDict

from planner.engine.documents.build_steps import BuildStage, Step
from planner.engine.schema import OwnStep, OwnWork, StepNote
from planner.engine.schema.work import MAX_STEP_NAME_LENGTH, MAX_TEXT_LENGTH
from planner.web.parts.own_work import (
    LIMIT,
    MAX_TITLE_LENGTH,
    WorkForm,
    instructions_field,
    line_field,
    text_field,
)

STEP_IS_GONE = "That step is no longer in the plan. Select another one."


class StepEntryForm(WorkForm):
    """Edits the entry called ``name`` in one list of ``OwnWork``, or adds one at ``step``."""

    noun: ClassVar[str]
    list_name: ClassVar[str]
    step_label: ClassVar[str]

    name = forms.CharField(required=False, strip=False, widget=forms.HiddenInput)

    def __init__(
        self,
        data: QueryDict | None,
        *,
        query: QueryDict,
        work: OwnWork,
        stages: Sequence[BuildStage],
    ) -> None:
        self.entries = {entry.name: entry for entry in getattr(work, self.list_name)}
        self.entry_name = (data or query).get("name", "")
        self.entry = self.entries.get(self.entry_name)
        initial: dict[str, Any] = {"step": query.get("step")}
        self.heading = f"Add a {self.noun}"
        self.save_label = f"Save {self.noun}"
        self.saved_message = f"{self.noun.capitalize()} saved."
        self.deleted_message = f"{self.noun.capitalize()} deleted."
        if self.entry:
            self.heading, self.delete_label = f"Edit your {self.noun}", f"Delete {self.noun}"
            initial = asdict(self.entry)
            initial["step"] = initial.get("after", self.entry.name)
        super().__init__(data, initial=initial)

        self.steps: dict[str, Step] = {}
        choices: list[tuple[str, Any]] = [("", "Select a step")]
        for number, stage in enumerate(stages, start=1):
            steps = {step.anchor: step for step in stage.steps if not step.is_own}
            labels = [(anchor, f"{step.number} {step.title}") for anchor, step in steps.items()]
            choices.append((f"{number} {stage.title}", labels))
            self.steps |= steps
        self.fields["step"] = forms.ChoiceField(
            label=self.step_label,
            choices=choices,
            error_messages={"required": "Select a step.", "invalid_choice": STEP_IS_GONE},
        )
        self.order_fields(["step"])

    def edited_entry(self) -> StepNote | OwnStep:
        raise NotImplementedError

    def save_in(self, work: OwnWork) -> OwnWork:
        entries = {entry.name: entry for entry in getattr(work, self.list_name)}
        entries[self.entry_name] = self.edited_entry()
        return self._with_entries(work, tuple(entries.values()))

    def delete_from(self, work: OwnWork) -> OwnWork:
        others = (entry for entry in getattr(work, self.list_name) if entry.name != self.entry_name)
        return self._with_entries(work, tuple(others))

    def _with_entries(self, work: OwnWork, entries: Any) -> OwnWork:
        return replace(work, **{self.list_name: entries})


class StepNoteForm(StepEntryForm):
    noun = "note"
    list_name = "step_notes"
    step_label = "Step"
    key_fields = ("name", "step")

    note = text_field("Note", help_text=f"It is printed above the instructions. {LIMIT}")

    def clean_step(self) -> str:
        anchor: str = self.cleaned_data["step"]
        if anchor != self.entry_name and anchor in self.entries:
            raise forms.ValidationError(
                "This step already has a note. Add your text to that one, or select another step."
            )
        return anchor

    def edited_entry(self) -> StepNote:
        anchor = self.cleaned_data["step"]
        title = self.steps[anchor].title[:MAX_TITLE_LENGTH]
        return StepNote(name=anchor, title=title, note=self.cleaned_data["note"])


class OwnStepForm(StepEntryForm):
    noun = "step"
    list_name = "steps"
    step_label = "After"
    key_fields = ("step",)

    name = forms.CharField(
        required=False, strip=False, max_length=MAX_STEP_NAME_LENGTH, widget=forms.HiddenInput
    )
    title = line_field("Title")
    text = instructions_field()
    commands = text_field(
        "Commands",
        required=False,
        css_class="mono",
        help_text="They are printed as you type them. The build kit never runs them.",
    )
    check = line_field(
        "Check", MAX_TEXT_LENGTH, required=False, help_text="Example: The service is running."
    )
    on_each_node = forms.BooleanField(label="Do this on each node", required=False)

    def save_in(self, work: OwnWork) -> OwnWork:
        is_sent_again = not self.entry_name and self.submission_id in self.entries
        return work if is_sent_again else super().save_in(work)

    def edited_entry(self) -> OwnStep:
        values = self.cleaned_data
        return OwnStep(
            # This ID depends on the revision, so a new step never inherits old progress.
            name=self.entry_name or self.submission_id,
            title=values["title"],
            after=values["step"],
            text=values["text"],
            commands=values["commands"],
            check=values["check"],
            on_each_node=values["on_each_node"] or None,
        )
