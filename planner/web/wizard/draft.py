"""What a user has entered on a page of the wizard, and the plan that would result from it."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cached_property
from typing import Any, NamedTuple, TypeVar

from planner.core.plan import Plan
from planner.sizing.answers import Answers, AnswersError
from planner.sizing.answers_in_plan import answers_of
from planner.sizing.changed_answers import change_answers
from planner.web.wizard.step_form import StepForm
from planner.web.wizard.steps import Step

Form = TypeVar("Form", bound=StepForm)


class Correction(NamedTuple):
    """An error, with the HTML ID of its field. The ID is empty for an error without a field."""

    field_id: str
    text: str


class Draft:
    """The forms of one or more steps, bound to the plan ``base``.

    ``others`` are the plans of the deal's other clusters.
    """

    def __init__(
        self,
        steps: Sequence[Step],
        base: Plan,
        sent: Mapping[str, Any],
        files: Any = None,
        others: tuple[Plan, ...] = (),
    ) -> None:
        self.steps, self.base = steps, base
        self.forms = [step.form(base, sent, files) for step in steps if step.form]
        self.before = replace(answers_of(base), others=others)
        self.general_errors: list[str] = []

    def form(self, kind: type[Form]) -> Form | None:
        return next((each for each in self.forms if isinstance(each, kind)), None)

    @property
    def answers(self) -> Answers | None:
        """Return the plan's answers with the changes applied, or None if any is invalid."""
        return self._result[0]

    @property
    def plan(self) -> Plan | None:
        """Return the changed plan, or None if there is something to correct."""
        return self._result[1]

    @cached_property
    def _result(self) -> tuple[Answers | None, Plan | None]:
        if [form for form in self.forms if not form.is_valid()]:
            return None, None
        answers = self.before
        try:
            for form in self.forms:
                answers = form.change(answers)
            plan = change_answers(self.base, answers)
        except AnswersError as error:
            self._add_error(error)
            return None, None
        for form in self.forms:
            plan = form.edit(plan)
        return answers, plan

    def _add_error(self, error: AnswersError) -> None:
        """Show an error at the answer's field, or else at the first field that was changed."""
        for form in self.forms:
            name = form.field_of_answer.get(error.field, error.field)
            name = f"{name}_other" if form.has(f"{name}_other") else name
            if name in form.fields:
                form.add_error(name, error.message)
                return
        for form, name in self.changed_fields:
            form.add_error(name, error.message)
            return
        self.general_errors.append(error.message)

    @property
    def changed_fields(self) -> Iterator[tuple[StepForm, str]]:
        return ((form, name) for form in self.forms for name in form.shown if form.has(name))

    @property
    def is_changed(self) -> bool:
        return any(self.changed_fields)

    @property
    def corrections(self) -> list[Correction]:
        """Return all errors, for the summary at the top of the page."""
        corrections = [Correction("", text) for text in self.general_errors]
        for form in self.forms:
            for name in form.errors:
                field = form[name]
                field_id = field.id_for_label or f"{field.auto_id}_0"  # the first radio button
                corrections += [Correction(field_id, f"{field.label}: {e}") for e in field.errors]
        return corrections


def rebase(steps: Sequence[Step], sent: Mapping[str, Any], old: Plan, new: Plan) -> "Rebased":
    """Move input that was entered for the plan ``old`` onto ``new``, which a colleague has saved.

    The fields that the user left alone take the colleague's values.
    """
    kept, conflicts = dict(sent), []
    for was, now in zip(*(Draft(steps, plan, sent).forms for plan in (old, new)), strict=True):
        for name, text in was.shown.items():
            label, theirs = was.fields[name].label, now.shown.get(name)
            if not was.has(name):
                if not name.startswith("vm_new"):  # which only exists because it was sent
                    kept.pop(name, None)
            elif theirs is None:
                conflicts.append(
                    f"{label} is no longer part of the plan (you entered {kept[name]})"
                )
            elif theirs != text and now.has(name):
                conflicts.append(f"{label} is now {_as_shown(now, name)}")
    return Rebased(kept, conflicts)


class Rebased(NamedTuple):
    """Input moved onto a newer plan, with a phrase for each field that both people changed."""

    sent: dict[str, Any]
    conflicts: list[str]


def _as_shown(form: StepForm, name: str) -> str:
    labels = dict(getattr(form.fields[name], "choices", ()))
    return str(labels.get(form.shown[name], form.shown[name]) or "empty")
