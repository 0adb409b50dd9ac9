"""Forms for answering an open question and for sending questions to someone by link."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, get_origin

from django import forms

from planner import plan_json
from planner.analysis.network_layout.proposed_addresses import proposed_addresses
from planner.core.assumptions import confirm
from planner.core.field_paths import leaves
from planner.core.guessed_hardware import guessed_places
from planner.core.labels import field_info
from planner.core.paths import change_part, find_part, part_at
from planner.core.plan import Plan
from planner.core.structure import field_annotations
from planner.core.subject_labels import field_at
from planner.models import Question
from planner.schema.field_info import FieldInfo
from planner.services.client_question_answers import answer_text, class_at, note_text
from planner.services.client_questions import MAX_VALUES, Answer, value_key
from planner.web.findings.question_list import OpenQuestion, place_text
from planner.web.forms.field_factory import NO_PLAN, FieldFactory
from planner.web.forms.fields import ParsedField, read_list
from planner.web.grid.empty_addresses import FIELDS as ADDRESSES, FILL
from planner.web.public_links import PublicLinkForm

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
        question: OpenQuestion,
        plan: Plan | None = None,
        others: Sequence[Plan] = (),
    ) -> None:
        super().__init__(data)
        self.question = question
        self.values = {value_key(value): value for value in question.values}
        self.fields |= {key: _field(value, plan) for key, value in self.values.items()}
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
        free = proposed_addresses(plan, others) if subject_by_key else {}
        by_part = {id(part_at(plan, place[:-1])): text for place, text in free.items()}
        for key, subject in subject_by_key.items():
            if address := by_part.get(id(find_part(plan, subject))):
                yield key, address

    @property
    def asked(self) -> list[tuple[FieldInfo, list[ValueInput]]]:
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
        guessed, entered = guessed_places(plan), set()
        for key, value in self.values.items():
            entered_value = self.cleaned_data[key]
            free = (
                self.free_addresses.get(key)
                if FILL in self.data and entered_value is None
                else None
            )
            if not value.places:
                notes = filter(
                    None, (plan.notes, entered_value and note_text(value, entered_value))
                )
                plan = replace(plan, notes="\n\n".join(notes) or None)
            elif value.pk or key in self.changed_data or free:
                for place in value.places:
                    plan = change_part(plan, place, **{value.field: free or entered_value}) or plan
                    entered.add(f"{place}/{value.field}")
        # An answer settles a guess even if it leaves the value as it is.
        return confirm(plan, entered & guessed) if entered & guessed else plan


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

    def __init__(self, data: Any, *, question: OpenQuestion, who: str) -> None:
        super().__init__(data, question=question)
        noted = [value for value in question.values if value.note]
        self.noted = (noted or question.values)[0]  # the value that holds the note
        self.initial = {"note": self.noted.note, "who": who}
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
            answer, note = value.value, value.note
            if key in self.changed_data and key in self.cleaned_data:
                entered_value = self.cleaned_data[key]
                answer = None if entered_value in (None, ()) else plan_json.document(entered_value)
            if value is self.noted and "note" in self.changed_data and "note" in self.cleaned_data:
                note = self.cleaned_data["note"]
            answers[value.pk] = Answer(answer, answer is None and (unsure or value.unsure), note)
        return answers


def _field(value: Question, plan: Plan | None) -> forms.Field:
    """Build the form field for one missing plan value.

    Without ``plan``, a reference to a plan object is typed as text rather than selected.
    """
    if not value.places:
        widget = forms.Textarea(attrs={"rows": 3, "class": "form-control"})
        return ParsedField(
            read=str,
            original=value.value,
            label=value.words,
            required=False,
            max_length=LONGEST_NOTE,
            widget=widget,
        )
    part = class_at(value.places[0], value.field)
    original = None
    if value.value is not None:
        annotation = field_annotations(part)[value.field]
        original = plan_json.part_from_document(annotation, value.value)
    if plan:  # a value already in the plan takes precedence over the answer, unless it is a guess
        guessed = guessed_places(plan)
        parts = [
            find_part(plan, place)
            for place in value.places
            if f"{place}/{value.field}" not in guessed
        ]
        plan_values = {getattr(plan_part, value.field) for plan_part in parts if plan_part} - {
            None,
            (),
        }
        if plan_values:
            original = plan_values.pop() if len(plan_values) == 1 else None
    return wizard_field(part, value.field, original, plan)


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
    field.required, field.help_text = False, ""  # the help text is shown once per group
    attrs = field.widget.attrs
    attrs.pop("placeholder", None)
    kind = INPUT_CLASSES.get(type(field.widget), "form-control")
    attrs["class"] = f"{kind} {attrs.get('class', '')}".strip()
    return field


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
        questions: Sequence[OpenQuestion],
        picked: Sequence[str],
        sent_to: Mapping[str, str],
    ) -> None:
        """Offer ``questions`` as choices, preselecting those whose slugs are in ``picked``.

        ``sent_to`` maps the slug of each question that is already on an active link to that link's
        recipient, who is named next to the choice.
        """
        super().__init__(data, initial={"label": recipient, "picked": picked})
        self.questions = {question.slug: question for question in questions if question.values}
        choices: forms.MultipleChoiceField = self.fields["picked"]  # type: ignore[assignment]
        choices.choices = [
            (
                slug,
                f"{open_question.title} (sent to {sent_to[slug]})"
                if slug in sent_to
                else open_question.title,
            )
            for slug, open_question in self.questions.items()
        ]
        if not self.questions:
            choices.widget = forms.MultipleHiddenInput()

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
        if {"own", "picked"} <= set(values):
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
    def chosen(self) -> list[Question]:
        """Return the missing values of the selected questions, then the free-text questions."""
        picked = [self.questions[slug] for slug in self.cleaned_data["picked"]]
        custom_questions = [Question(words=text) for text in self.cleaned_data["own"]]
        values = (
            value
            for open_question in picked
            for value in open_question.values
            if value.value is None
        )
        return [*values, *custom_questions]
