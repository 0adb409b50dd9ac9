"""The base class of the wizard's forms, and the crispy layout objects that they share."""

from collections.abc import Iterator, Mapping
from functools import cached_property
from typing import Any, ClassVar

from crispy_forms.helper import FormHelper
from crispy_forms.layout import Div, Field, Layout, LayoutObject
from django import forms
from django.template import Context
from django.template.loader import render_to_string
from django.utils.html import format_html

from planner.core.formatting import plain_text
from planner.core.plan import VERSIONS, Plan
from planner.designer.answering import answers_of
from planner.designer.questions.answers import Answers
from planner.schema.fields import Version
from planner.web.wizard.row_table import RowTable, Values

SUGGEST = "suggest_"


class StepField(forms.BoundField):
    """A bound field that knows about its suggested value and its "Another number" field."""

    form: "StepForm"

    @property
    def selected(self) -> str:
        is_other_invalid = f"{self.name}_other" in self.form.errors
        return str(self.value()) if is_other_invalid else self.form.entered(self.name)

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
    """

    # The field that shows an error about an answer, where their names differ.
    field_of_answer: ClassVar[Mapping[str, str]] = {}
    board_template: ClassVar[str] = ""  # shown below the checks, and updated like them
    bound_field_class = StepField

    def __init__(self, plan: Plan, sent: Mapping[str, Any]) -> None:
        super().__init__({})
        self.plan, self.answers, self.sent = plan, answers_of(plan), sent
        self.shown: dict[str, str] = {}
        self.suggested: dict[str, str] = {}
        self.plain_labels: dict[str, str] = {}
        self.tables: list[RowTable] = []
        self.questions()
        self.data = {name: self.sent.get(name, text) for name, text in self.shown.items()}
        for name, field in self.fields.items():
            if f"{name}_other" in self.fields and isinstance(field, forms.ChoiceField):
                self._move_to_other(name, field)

    def _move_to_other(self, name: str, field: forms.ChoiceField) -> None:
        """Move a number that is not among a choice's options to its "Another number" field."""
        value, other = self.data[name], f"{name}_other"
        if value and not field.valid_value(value):
            self.data = {**self.data, name: self.shown[name], other: self.data[other] or value}

    def ask(
        self,
        name: str,
        field: forms.Field,
        value: str | float | None = None,
        *,
        plain_label: str = "",
    ) -> None:
        """Add a field, with the value that the plan has for it.

        Sentences use ``plain_label`` in place of a label such as "Client (optional)".
        """
        self.fields[name] = field
        self.plain_labels[name] = plain_label
        self.shown[name] = ("on" if value else "") if isinstance(value, bool) else plain_text(value)

    def ask_to_suggest(self, answer: str, label: str) -> None:
        """Add a checkbox that hands back a choice, if the user made it. A choice has no blank."""
        if self.plan.assumed and answer not in self.answers.defaults:
            self.ask(f"{SUGGEST}{answer}", forms.BooleanField(label=label, required=False))

    @property
    def version(self) -> Version:
        """Return the Windows Server version, which the page with all steps can change."""
        selected_version = self.sent.get("windows_server")
        return next(
            (version for version in VERSIONS if version == selected_version),
            self.plan.windows_server,
        )

    @property
    def suggest_fields(self) -> list[str]:
        return [name for name in self.shown if name.startswith(SUGGEST)]

    @property
    def handed_back(self) -> list[str]:
        """Return the answers that are to get their defaults again."""
        return [name.removeprefix(SUGGEST) for name in self.suggest_fields if self.has(name)]

    def questions(self) -> None:
        """Add the step's fields with ``ask``. Every subclass implements this."""
        raise NotImplementedError

    def layout(self) -> Layout:
        """Return the arrangement of the fields. Every subclass implements this."""
        raise NotImplementedError

    def change(self, answers: Answers) -> Answers:
        """Return the answers with the changed fields applied."""
        return answers

    def edit(self, plan: Plan) -> Plan:
        """Return the plan with the changed fields applied that are not answers."""
        return plan

    def suggestions(self, result: Plan) -> Values:
        """Return the values in ``result`` for the fields that the designer fills in if empty."""
        return {}

    def follow(self, result: Plan) -> None:
        """Prepare the suggestions and the ``Live`` parts for the plan that the input results in.

        While the input is invalid, ``result`` is the unchanged plan.
        """
        for name, value in self.suggestions(result).items():
            text = "" if self.entered(name) else plain_text(value)
            self.suggested[name] = self.fields[name].widget.attrs["placeholder"] = text

    def is_asked(self, name: str) -> bool:
        """Return whether a field is visible, given the other fields. See also ``wizard.css``."""
        return True

    def has(self, *names: str) -> bool:
        """Return whether the user changed any of these fields."""
        return any(
            name in self.shown
            and self.data[name].strip() != self.shown[name].strip()
            and self.is_asked(name)
            for name in names
        )

    def contested_by(self, name: str) -> tuple[str, ...]:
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

    def entered(self, name: str) -> str:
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
        return self.number(name) if self.has(name, f"{name}_other") else None

    def field_for(self, answer: str) -> str | None:
        """Return the visible field that shows an error about an answer, if the form has one."""
        name = self.field_of_answer.get(answer, answer)
        name = f"{name}_other" if self.has(f"{name}_other") else name
        return name if name in self.fields and self.is_asked(name) else None

    def field_for_part(self, answer: str, part: tuple[Any, str]) -> str | None:
        """Return the field that shows an error about one ``AnswersError.part`` of an answer."""
        return None

    def value(self, name: str) -> Any:
        """Return a field's parsed value, or None if it is empty, invalid or not in the form."""
        value = self.cleaned_data.get(name)
        return None if value == "" else value

    def clean(self) -> dict[str, Any]:
        """Drop the errors of the fields that are hidden or unchanged."""
        for name in self.shown:
            if not self.has(name):
                self.errors.pop(name, None)
        return self.cleaned_data

    @cached_property
    def helper(self) -> FormHelper:
        return _helper(self.layout())

    @cached_property
    def live_helper(self) -> FormHelper:
        """Return a helper that renders only the ``Live`` parts."""
        return _helper(Layout(*_live_parts(self.layout())))


def _helper(layout: Layout) -> FormHelper:
    helper = FormHelper()
    helper.form_tag, helper.disable_csrf, helper.include_media = False, True, False
    helper.layout = layout
    return helper


def choice(name: str) -> Field:
    """Lay out a ``Choice`` field."""
    return Field(name, template="wizard/_choice.html")


def checkbox(name: str) -> Field:
    """Lay out a ``Checkbox`` field."""
    return Field(name, template="wizard/_checkbox.html")


def side_by_side(*fields: Any, only: str = "") -> Div:
    """Lay out fields in a row. ``only`` names the answer that they depend on in ``wizard.css``."""
    return Div(*fields, css_class=f"row-of {only}".strip())


def stacked(*parts: Any) -> Layout:
    """Lay out the parts that are not None, one below the other."""
    return Layout(*(part for part in parts if part is not None))


class Include(LayoutObject):
    """A template inside a form's layout, which renders the fields ``names`` itself."""

    def __init__(self, template: str, *names: str, **values: Any) -> None:
        self.template, self.fields, self.values = template, list(names), values

    def render(self, form: Any, context: Context, **options: Any) -> str:
        form.rendered_fields.update(self.fields)
        return render_to_string(self.template, {**context.flatten(), **self.values})  # type: ignore[dict-item]  # the keys are names


class Live(LayoutObject):
    """A part of a layout that is updated while the user types. See ``StepForm.follow``."""

    def __init__(self, html_id: str, *fields: Any) -> None:
        self.html_id, self.fields = html_id, list(fields)

    def render(self, form: Any, context: Context, **options: Any) -> str:
        return format_html(
            '<div id="{}" hx-swap-oob="innerHTML" data-live>{}</div>',
            self.html_id,
            self.get_rendered_fields(form, context, **options),  # type: ignore[no-untyped-call]
        )


def _live_parts(layout: Any) -> Iterator[Live]:
    for part in getattr(layout, "fields", ()):
        yield from [part] if isinstance(part, Live) else _live_parts(part)


def rows(table: RowTable, title: str, add: str) -> Include:
    """Lay out a table under a title, with a button labeled ``add``."""
    return Include("wizard/_row_table.html", *table.names, table=table, title=title, add=add)


def note(text: str, page: str, link: str) -> Include:
    """Describe what a step cannot express, with a link to the plan's page that can."""
    return Include("wizard/_note.html", text=text, page=page, link=link)


class MoreOptions(LayoutObject):
    """The step's teaching note, followed by its less common fields.

    They are folded unless one has changed, or holds an earlier answer (``is_answered``).
    """

    def __init__(self, *fields: Any, is_answered: bool = False) -> None:
        self.is_answered = is_answered
        self.fields = [field for field in fields if field is not None]

    def render(self, form: Any, context: Context, **options: Any) -> str:
        names = [field.name for field in self.get_field_names()]  # type: ignore[no-untyped-call]
        values = {
            **context.flatten(),
            "fields": self.get_rendered_fields(form, context, **options),  # type: ignore[no-untyped-call]
            "is_open": self.is_answered
            or form.has(*names)
            or any(name in form.errors for name in names),
        }
        return render_to_string("wizard/_more_options.html", values)  # type: ignore[arg-type]  # the keys are names
