"""The base class of the wizard's forms."""

from collections.abc import Mapping, Sequence
from functools import cached_property
from typing import Any, ClassVar

from crispy_forms.helper import FormHelper
from crispy_forms.layout import Field, Layout
from django import forms

from planner.engine.core.plan import VERSIONS, Plan
from planner.engine.core.running.baseline import Device
from planner.engine.core.text.formatting import plain_text
from planner.engine.core.text.labels import lower_first
from planner.engine.designer.answering import answers_of
from planner.engine.designer.questions.answers import Answers
from planner.engine.schema.fields import Version
from planner.web.design.wizard.layout import checkbox, live_objects
from planner.web.design.wizard.owned_checkbox import owned_checkbox
from planner.web.design.wizard.row_table import RowTable, Values

SUGGEST_PREFIX = "suggest_"


class StepField(forms.BoundField):
    """A bound field that knows about its suggested value and its "Another number" field."""

    form: StepForm

    @property
    def selected(self) -> str:
        is_other_invalid = f"{self.name}_other" in self.form.errors
        return str(self.value()) if is_other_invalid else self.form.text(self.name)

    @property
    def aria_describedby(self) -> str:
        suggestion_id = f"{self.auto_id}_suggestion" if self.name in self.form.suggested else ""
        return f"{super().aria_describedby or ''} {suggestion_id}".strip()


class StepForm(forms.Form):
    """The questions of one step, filled in from a plan.

    Only the fields that the user changes count. A value that the plan already has is never an
    error, and a step whose fields are untouched leaves the plan exactly as it is.

    A subclass declares its fields in ``questions`` and arranges them in ``layout``. It applies
    them either as answers, in ``change``, or to the plan itself, in ``edit``.

    The form is always bound. ``data`` holds each field's text from the request (``sent``), or else
    its text from the plan (``initial_texts``). A choice of numbers may have a companion field,
    ``NAME_other``, in which the user can type another number.
    """

    # The field that shows an error about an answer, where their names differ.
    field_of_answer: ClassVar[Mapping[str, str]] = {}
    board_template: ClassVar[str] = ""  # shown below the checks, and updated like them
    # The kinds of device that the step describes. A change records whether it keeps them.
    device_kinds: ClassVar[tuple[type, ...]] = ()
    bound_field_class = StepField

    def __init__(self, plan: Plan, sent: Mapping[str, Any]) -> None:
        super().__init__({})
        self.plan = plan
        self.answers = answers_of(plan)
        self.keeps_hardware = False  # The draft sets this.
        self.sent = sent
        self.initial_texts: dict[str, str] = {}
        self.suggested: dict[str, str] = {}  # the assumed values, shown as placeholders
        self.plain_labels: dict[str, str] = {}
        self.tables: list[RowTable] = []
        self.questions()
        self.data = {name: self.sent.get(name, text) for name, text in self.initial_texts.items()}
        for name, field in self.fields.items():
            if f"{name}_other" in self.fields and isinstance(field, forms.ChoiceField):
                self._move_to_other(name, field)

    def _move_to_other(self, name: str, field: forms.ChoiceField) -> None:
        """Move a number that is not among a choice's options to its "Another number" field."""
        value = self.data[name]
        other = f"{name}_other"
        if value and not field.valid_value(value):
            self.data = {
                **self.data,
                name: self.initial_texts[name],
                other: self.data[other] or value,
            }

    def ask(
        self,
        name: str,
        field: forms.Field,
        value: str | float | bool | None = None,
        *,
        plain_label: str = "",
    ) -> None:
        """Add a field, with the value that the plan has for it.

        Sentences use ``plain_label`` in place of a label such as "Client (optional)".
        """
        self.fields[name] = field
        self.plain_labels[name] = plain_label
        if isinstance(value, bool):
            value = "on" if value else ""
        self.initial_texts[name] = plain_text(value)

    def ask_to_choose(
        self,
        name: str,
        field: forms.ChoiceField,
        value: str | float | None,
        answer: str,
        *,
        in_change: bool = False,
    ) -> None:
        """Add a choice without preselecting our guess, so that choosing it counts as an answer.

        A change preselects what Today assumes, unless the answer also belongs ``in_change``.
        """
        is_guess = answer in self.answers.defaults and (in_change or not self.plan.is_change)
        self.ask(name, field, None if is_guess else value)
        if is_guess and value:
            guess = lower_first(self.describe(name, plain_text(value)))
            field.help_text = f"Until you choose, we assume {guess}."

    def ask_if_owned(
        self, name: str, label: str, devices: Sequence[Device], is_owned: bool | None
    ) -> None:
        """Add a checkbox for the client's hardware. In a running cluster, that is all of it."""
        if not self.plan.is_existing:
            self.ask(name, owned_checkbox(label, devices), is_owned)

    def optional_checkbox(self, name: str) -> Field | None:
        return checkbox(name) if name in self.fields else None

    def override_input(self, name: str, text: str) -> None:
        """Treat a field as if it had been sent with this text. Call this from ``questions``."""
        self.sent = {**self.sent, name: text}

    def preset_input(self, name: str, text: str) -> None:
        """Do the same as ``override_input``, unless the request has a text for the field."""
        if name not in self.sent:
            self.override_input(name, text)

    def bind_added_fields(self) -> None:
        """Give their initial texts to the fields that were added after ``questions``."""
        self.data = {**self.initial_texts, **self.data}

    def ask_to_suggest(self, answer: str, label: str) -> None:
        """Add a checkbox that resets an entered choice, since radio buttons cannot be cleared."""
        if self.plan.assumed and not self.plan.is_existing and answer not in self.answers.defaults:
            self.ask(f"{SUGGEST_PREFIX}{answer}", forms.BooleanField(label=label, required=False))

    @property
    def version(self) -> Version:
        """Return the Windows Server version, which the page with all steps can change."""
        selected_version = self.sent.get("windows_server")
        for version in VERSIONS:
            if version == selected_version:
                return version
        return self.plan.windows_server

    @property
    def suggest_fields(self) -> list[str]:
        return [name for name in self.initial_texts if name.startswith(SUGGEST_PREFIX)]

    @property
    def answers_to_reset(self) -> list[str]:
        """Return the answers that are to get their defaults again."""
        return [
            name.removeprefix(SUGGEST_PREFIX)
            for name in self.suggest_fields
            if self.is_changed(name)
        ]

    def questions(self) -> None:
        """Add the step's fields with ``ask``. Every subclass implements this."""
        raise NotImplementedError

    def layout(self) -> Layout:
        """Return the arrangement of the fields. Every subclass implements this."""
        raise NotImplementedError

    def exchange(self, plan: Plan) -> Plan:
        """Return a planned change with the kept and new devices that the answers are about."""
        return plan

    def change(self, answers: Answers) -> Answers:
        """Return the answers with the changed fields applied."""
        return answers

    def edit(self, plan: Plan) -> Plan:
        """Return the plan with the changed fields applied that are not answers."""
        return plan

    def suggestions(self, result: Plan) -> Values:
        """Return the values in ``result`` for the fields that the designer fills in if empty."""
        return {}

    def show_result(self, result: Plan) -> None:
        """Prepare the suggestions and the ``Live`` parts for the plan that the input results in.

        While the input is invalid, ``result`` is the unchanged plan.
        """
        for name, value in self.suggestions(result).items():
            text = "" if self.text(name) else plain_text(value)
            self.suggested[name] = self.fields[name].widget.attrs["placeholder"] = text

    def is_asked(self, name: str) -> bool:
        """Return whether a field applies, given the others. If not, ``wizard.css`` hides it."""
        return True

    def is_visible(self, name: str) -> bool:
        """Return whether the form has a field, and the other fields do not hide it."""
        return name in self.fields and self.is_asked(name)

    @property
    def changed_names(self) -> list[str]:
        """Return the names of the visible fields that the user changed."""
        return [name for name in self.fields if self.is_changed(name)]

    def is_changed(self, *names: str) -> bool:
        """Return whether the user changed any of these fields."""
        return any(
            name in self.initial_texts
            and self.data[name].strip() != self.initial_texts[name].strip()
            and self.is_asked(name)
            for name in names
        )

    def conflicting_fields(self, name: str) -> tuple[str, ...]:
        """Return the fields in which a colleague's change conflicts with an answer in this one."""
        return (name.removesuffix("_other"),)

    def renamed_fields(self, newer: Plan) -> Mapping[str, str]:
        """Return the new name of each field whose row a colleague renamed in the ``newer`` plan."""
        return {}

    def ambiguous_fields(self) -> list[str]:
        """Return the fields that may have described something else in another version's form."""
        return []

    def list_conflicts(self, newer: Answers) -> list[str]:
        """Describe the changes in the ``newer`` answers that a replaced list would overwrite."""
        return []

    def text(self, name: str) -> str:
        """Return a field's text. For a choice, its "Another number" field takes precedence."""
        return str(self.data.get(f"{name}_other", "").strip() or self.data[name].strip())

    def label(self, name: str) -> str:
        """Return a field's label for use in a sentence."""
        name = name.removesuffix("_other")
        return self.plain_labels.get(name) or str(self.fields[name].label)

    def describe(self, name: str, text: str) -> str:
        """Return a field's ``text`` as the user reads it, which for a choice is its label."""
        labels = dict(getattr(self.fields[name], "choices", ()))
        return str(labels.get(text, text) or "empty")

    def number(self, name: str) -> float | None:
        """Return the number in a choice's "Another number" field, or else in the field itself."""
        other = self.value(f"{name}_other")
        value = self.value(name) if other is None else other
        return None if value is None else float(value)

    def new_number(self, name: str) -> float | None:
        """Return a choice's ``number`` if the user changed it, and otherwise None."""
        return self.number(name) if self.is_changed(name, f"{name}_other") else None

    def field_for(self, answer: str) -> str | None:
        """Return the visible field that shows an error about an answer, if the form has one."""
        name = self.field_of_answer.get(answer, answer)
        if self.is_changed(f"{name}_other"):
            return f"{name}_other"
        return name if self.is_visible(name) else None

    def field_for_part(self, answer: str, part: tuple[Any, str]) -> str | None:
        """Return the field that shows an error about one ``AnswersError.part`` of an answer."""
        return None

    def value(self, name: str) -> Any:
        """Return a field's parsed value, or None if it is empty, invalid or not in the form."""
        value = self.cleaned_data.get(name)
        return None if value == "" else value

    def clean(self) -> dict[str, Any]:
        """Drop the errors of the fields that are hidden or unchanged."""
        for name in self.initial_texts:
            if not self.is_changed(name):
                self.errors.pop(name, None)
        return self.cleaned_data

    @cached_property
    def helper(self) -> FormHelper:
        return _helper(self.layout())

    @cached_property
    def live_helper(self) -> FormHelper:
        """Return a helper that renders only the ``Live`` parts."""
        return _helper(Layout(*live_objects(self.layout())))


def _helper(layout: Layout) -> FormHelper:
    helper = FormHelper()
    helper.form_tag = False
    helper.disable_csrf = True
    helper.include_media = False
    helper.layout = layout
    return helper
