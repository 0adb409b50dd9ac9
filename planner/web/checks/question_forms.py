"""Forms for answering an open question and for sending questions to someone by link.

A ``FormTopic`` asks for one or more values. Each value is an instance of the ``ClientQuestion``
model, which names a field and the paths of the objects (``places``) that one answer applies to. It
has a primary key only if it was sent by link. A custom question is free text and has no places.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Any, get_origin

from django import forms
from django.forms.boundfield import BoundWidget

from planner.engine import plan_json
from planner.engine.analysis.network_layout.proposed_addresses import proposed_addresses
from planner.engine.core.editing.assumptions import confirm, is_assumed
from planner.engine.core.field_paths import leaves
from planner.engine.core.paths import change_part, field_path, find_part, part_at
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import guessed_places
from planner.engine.core.structure import field_annotations
from planner.engine.core.text.labels import field_info
from planner.engine.core.text.subject_labels import field_at
from planner.engine.designer.questions.name_texts import read_unit
from planner.engine.schema.field_info import FieldInfo
from planner.models import ClientQuestion
from planner.services.links.client_question_answers import answer_text, class_at, note_text
from planner.services.links.client_questions import MAX_VALUES, Answer, value_key
from planner.web.checks.question_choices import LinkChoice
from planner.web.parts.findings.question_list import FormTopic, place_text
from planner.web.parts.forms.field_factory import NO_PLAN, FieldFactory
from planner.web.parts.forms.fields import ParsedField, read_list
from planner.web.parts.grid.empty_addresses import FIELDS as ADDRESSES, FILL
from planner.web.parts.public_links import PublicLinkForm

LONGEST_QUESTION = 300
LONGEST_NOTE = 2000
INPUT_CLASSES: dict[type, str] = {
    forms.Select: "form-select",
    forms.CheckboxSelectMultiple: "form-check-input",
}


@dataclass(frozen=True, slots=True)
class ValueInput:
    """The form field for one missing plan value on a question page.

    ``place`` names the plan objects that the value applies to, such as "HV01 to HV03". ``answer``
    is the text of the answer that someone gave through a question link, if any.
    """

    place: str
    field: forms.BoundField
    answer: str = ""


class QuestionForm(forms.Form):
    """Form for entering the values that answer one open question.

    If ``plan`` is given, a field that refers to a plan object, such as a network, offers the
    existing names as choices. People without an account cannot see the plan, so they type the name
    instead. Suggested IP addresses avoid those of ``others``, the project's other clusters.
    """

    def __init__(
        self,
        data: Any,
        *,
        question: FormTopic,
        plan: Plan | None = None,
        others: Sequence[Plan] = (),
    ) -> None:
        super().__init__(data)
        self.question = question
        self.values = {value_key(value): value for value in question.values}
        self.fields |= {key: _value_field(value, plan) for key, value in self.values.items()}
        self.free_addresses = dict(self._free_addresses(plan, others)) if plan else {}
        for key, address in self.free_addresses.items():
            self.fields[key].widget.attrs["placeholder"] = address

    def _free_addresses(self, plan: Plan, others: Sequence[Plan]) -> Iterator[tuple[str, str]]:
        """Yield the field key and a suggested free IP address for each address field."""
        subject_by_key = {
            key: value.places[0]
            for key, value in self.values.items()
            if value.field in ADDRESSES and value.places
        }
        if not subject_by_key:
            return
        # Suggestions have positions and questions have paths, so match them by the part itself.
        address_by_part_id = {}
        for position, suggestion in proposed_addresses(plan, others).items():
            part = part_at(plan, position[:-1])
            address_by_part_id[id(part)] = suggestion
        for key, subject in subject_by_key.items():
            part = find_part(plan, subject)
            if address := address_by_part_id.get(id(part)):
                yield key, address

    @property
    def inputs_by_field(self) -> list[tuple[FieldInfo, list[ValueInput]]]:
        """Return the form's inputs as one (field description, inputs) pair per plan field.

        Each pair has an input for every plan object, or group of objects, that is asked about.
        """
        inputs: dict[FieldInfo, list[ValueInput]] = {}
        for key, value in self.values.items():
            info = FieldInfo("Answer")
            if value.places:
                info = field_info(*field_at(value.places[0], value.field))
            place = "" if self.question.about else place_text(value.places)
            answer = answer_text(value) if value.answered_at else ""
            inputs.setdefault(info, []).append(ValueInput(place, self[key], answer))
        return list(inputs.items())

    def apply_to_plan(self, plan: Plan) -> Plan:
        """Return the plan with the entered values applied. Call ``is_valid()`` first."""
        guessed_paths = guessed_places(plan)
        entered_paths = set()
        for key, value in self.values.items():
            answer = self.cleaned_data[key]
            if not value.places:  # a custom question
                plan = _with_note(plan, note_text(value, answer) if answer else "")
                continue
            uses_suggestion = FILL in self.data and answer is None and key in self.free_addresses
            if uses_suggestion:
                answer = self.free_addresses[key]
            # An answer from a link is prefilled, so it must be applied even if nobody edited it.
            is_from_link = bool(value.pk)
            if is_from_link or uses_suggestion or key in self.changed_data:
                for place in value.places:
                    plan = change_part(plan, place, **{value.field: answer}) or plan
                    entered_paths.add(field_path(place, value.field))
        # An answer settles a guess even if it leaves the value as it is.
        settled_paths = entered_paths & guessed_paths
        return confirm(plan, settled_paths) if settled_paths else plan


class AnswerForm(QuestionForm):
    """The question form for people without an account, who can also say that they don't know."""

    note = forms.CharField(
        label="Note",
        required=False,
        max_length=LONGEST_NOTE,
        show_hidden_initial=True,
        widget=forms.Textarea(attrs={"rows": 2}),
    )
    who = forms.CharField(
        label="Your name",
        required=False,
        max_length=100,
        widget=forms.TextInput(attrs={"autocomplete": "name"}),
    )

    def __init__(self, data: Any, *, question: FormTopic, who: str) -> None:
        super().__init__(data, question=question)
        # A question has one note, which is stored with one of its values.
        values_with_notes = (value for value in question.values if value.note)
        self.value_with_note = next(values_with_notes, question.values[0])
        self.initial = {"note": self.value_with_note.note, "who": who}
        for key in self.values:  # track only this person's edits, as others may also answer
            self.fields[key].show_hidden_initial = True

    def clean_who(self) -> str:
        """Collapse the name to a single line, as the plan history shows it."""
        return " ".join(self.cleaned_data["who"].split())

    def answers(self, *, unsure: bool) -> dict[int, Answer]:
        """Return a dict of the answers, keyed by the primary key of each requested value.

        Invalid input is ignored. If ``unsure`` is true, unanswered values are marked as not known
        to the person who answers. Call ``is_valid()`` first.
        """
        answers = {}
        for key, value in self.values.items():
            answer = value.value
            if self._has_valid_change(key):
                entered_value = self.cleaned_data[key]
                answer = None if entered_value in (None, ()) else plan_json.document(entered_value)
            note = value.note
            if value is self.value_with_note and self._has_valid_change("note"):
                note = self.cleaned_data["note"]
            is_unsure = answer is None and (unsure or value.unsure)
            answers[value.pk] = Answer(answer, is_unsure, note)
        return answers

    def _has_valid_change(self, name: str) -> bool:
        return name in self.changed_data and name in self.cleaned_data


def _with_note(plan: Plan, note: str) -> Plan:
    paragraphs = filter(None, (plan.notes, note))
    return replace(plan, notes="\n\n".join(paragraphs) or None)


def _value_field(value: ClientQuestion, plan: Plan | None) -> forms.Field:
    """Build the form field for one missing plan value.

    Without ``plan``, a reference to a plan object is typed as text rather than selected.
    """
    if not value.places:  # a custom question
        widget = forms.Textarea(attrs={"rows": 3, "class": "form-control"})
        return ParsedField(
            read=str,
            original=value.value,
            label=value.words,
            required=False,
            max_length=LONGEST_NOTE,
            widget=widget,
        )
    part_class = class_at(value.places[0], value.field)
    original = None
    if value.value is not None:
        annotation = field_annotations(part_class)[value.field]
        original = plan_json.part_from_document(annotation, value.value)
    # The plan takes precedence over the answer. If its objects disagree, the field starts empty.
    if plan and (plan_values := _values_in_plan(plan, value)):
        original = plan_values.pop() if len(plan_values) == 1 else None
    return wizard_field(part_class, value.field, original, plan)


def _values_in_plan(plan: Plan, value: ClientQuestion) -> set[Any]:
    """Return the distinct values that the plan has in the places asked about, except guesses."""
    guessed_paths = guessed_places(plan)
    plan_values = set()
    for place in value.places:
        is_guess = field_path(place, value.field) in guessed_paths
        if not is_guess and (part := find_part(plan, place)):
            plan_values.add(getattr(part, value.field))
    return plan_values - {None, ()}


def wizard_field(part: type, name: str, original: Any, plan: Plan | None) -> forms.Field:
    """Build an optional form field for the question pages.

    It edits the field ``name`` of the plan dataclass ``part``, and ``original`` is the current
    value.
    """
    leaf = next(leaf for leaf in leaves(part) if leaf.path == (name,))
    is_list = get_origin(leaf.bare) is tuple
    if leaf.ref and (plan is None or is_list):
        field: forms.Field = ParsedField(
            read=read_list(None, commas=True) if is_list else str,
            show=", ".join if is_list else str,
            original=original,
            label=field_info(leaf.part, name).label,
            max_length=200,
        )
    else:
        field = FieldFactory(plan or NO_PLAN).make(leaf, original)
    if name == "organizational_unit" and isinstance(field, ParsedField):
        read_text, domain = field.read, _entered_domain(plan or NO_PLAN)
        field.read = lambda text: read_text(read_unit(text, domain))
    field.required = False
    field.help_text = ""  # the help text is shown once per group
    attrs = field.widget.attrs
    attrs.pop("placeholder", None)
    kind = INPUT_CLASSES.get(type(field.widget), "form-control")
    attrs["class"] = f"{kind} {attrs.get('class', '')}".strip()
    return field


def _entered_domain(plan: Plan) -> str | None:
    return None if is_assumed(plan, "directory", "domain") else plan.directory.domain


class QuestionLinkForm(PublicLinkForm):
    """Form for creating a link through which someone without an account answers questions.

    The user enters the recipient and how long the link is valid, selects from the plan's open
    questions, and can add free-text questions.
    """

    field_order = ("label", "picked", "own", "days", "password")

    label = forms.CharField(
        label="Recipient",
        max_length=100,
        help_text="This name is shown above the questions.",
        widget=forms.TextInput(attrs={"autocomplete": "off"}),
    )
    own = forms.CharField(
        label="Custom questions",
        required=False,
        help_text="Enter one question per line. The answers are added to the plan's notes.",
        widget=forms.Textarea(attrs={"rows": 3}),
    )
    picked = forms.MultipleChoiceField(
        label="Questions",
        required=False,
        widget=forms.CheckboxSelectMultiple,
        error_messages={
            "invalid_choice": (
                "The plan has changed, and one of the selected questions is no longer open. "
                "Review your selection."
            )
        },
    )

    def __init__(
        self,
        data: Any = None,
        *,
        recipient: str,
        choices: Sequence[LinkChoice],
        picked: Sequence[str],
    ) -> None:
        """Offer the ``choices``, preselecting those whose slugs are in ``picked``."""
        super().__init__(data, initial={"label": recipient, "picked": picked})
        self.values_by_slug = {choice.slug: choice.values for choice in choices}
        field: forms.MultipleChoiceField = self.fields["picked"]  # type: ignore[assignment]
        field.choices = [(choice.slug, choice.label) for choice in choices]
        self.other_slugs = {choice.slug for choice in choices if not choice.is_open_question}
        if not choices:
            field.widget = forms.MultipleHiddenInput()

    @property
    def open_boxes(self) -> list[BoundWidget]:
        return [box for box in self["picked"] if box.data["value"] not in self.other_slugs]

    @property
    def other_boxes(self) -> list[BoundWidget]:
        """Return the checkboxes for values that no open question asks for."""
        return [box for box in self["picked"] if box.data["value"] in self.other_slugs]

    @property
    def has_other_selection(self) -> bool:
        return any(box.data["selected"] for box in self.other_boxes)

    def clean_own(self) -> list[str]:
        lines = [" ".join(line.split()) for line in self.cleaned_data["own"].splitlines()]
        questions = list(dict.fromkeys(filter(None, lines)))
        too_long = next(
            (question for question in questions if len(question) > LONGEST_QUESTION), None
        )
        if too_long:
            raise forms.ValidationError(
                f"The question “{too_long[:60]}…” is {len(too_long)} characters long. Shorten it "
                f"to {LONGEST_QUESTION} characters or fewer."
            )
        return questions

    def clean(self) -> dict[str, Any]:
        """Require at least one question and at most ``MAX_VALUES`` values."""
        values = self.cleaned_data
        if "own" in values and "picked" in values:
            count = len(self.chosen)
            if not count:
                raise forms.ValidationError(
                    "Select at least one question, or enter a custom question."
                )
            if count > MAX_VALUES:
                raise forms.ValidationError(
                    f"The selected questions have {count} answer fields, which exceeds the limit "
                    f"of {MAX_VALUES} per link. Select fewer questions."
                )
        return values

    @property
    def chosen(self) -> list[ClientQuestion]:
        """Return the missing values of the selected questions, then the free-text questions."""
        missing_values = []
        for slug in self.cleaned_data["picked"]:
            missing_values += self.values_by_slug[slug]
        custom_questions = [ClientQuestion(words=text) for text in self.cleaned_data["own"]]
        return missing_values + custom_questions
