"""What a user has entered on a page of the wizard, and the plan that would result from it."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import cached_property
from typing import Any, NamedTuple, TypeVar

from planner.engine.core.plan import Plan
from planner.engine.core.running.device_origins import with_origins_recorded
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.design import design
from planner.engine.designer.questions.answers import Answers
from planner.engine.designer.questions.project import with_growth
from planner.engine.designer.questions.question import AnswersError
from planner.engine.sizing.plan_limits import limit_fault
from planner.web.design.wizard.step_form import StepForm
from planner.web.design.wizard.step_forms import FORMS
from planner.web.parts.forms.fields import labeled_errors
from planner.web.parts.wizard_steps.steps import WITH_QUESTIONS, Step

Form = TypeVar("Form", bound=StepForm)
DEPENDENT_CHOICES = ("nodes", "card_1_rdma")  # Their defaults depend on earlier steps.


class Correction(NamedTuple):
    """An error, with the HTML ID of its field. The ID is empty for an error without a field.

    ``error_id`` identifies the error across live checks. It is empty for the errors of saving,
    such as a conflict, which a live check does not look for.
    """

    field_id: str
    text: str
    error_id: str = ""


class Draft:
    """The forms of one or more steps, bound to the plan ``base``.

    ``others`` are the plans of the project's other clusters. With ``keeps_hardware``, the answers
    resize nothing that they do not name.
    """

    def __init__(
        self,
        steps: Sequence[Step],
        base: Plan,
        sent: Mapping[str, Any],
        others: tuple[Plan, ...] = (),
        *,
        keeps_hardware: bool = False,
    ) -> None:
        self.steps = steps
        self.base = base
        self.forms = [FORMS[step.slug](base, sent) for step in steps if step.has_form]
        for form in self.forms:
            form.keeps_hardware = keeps_hardware
        self.keeps_hardware = keeps_hardware
        self.before = replace(answers_of(base), others=others)
        self._sent = sent
        self.general_errors: list[str] = []
        self._design_error = ""

    def form(self, kind: type[Form]) -> Form | None:
        return next((form for form in self.forms if isinstance(form, kind)), None)

    @property
    def answers(self) -> Answers | None:
        """Return the plan's answers with the changes applied, or None if any is invalid."""
        answers, _ = self._result
        return answers

    @property
    def plan(self) -> Plan | None:
        """Return the changed plan, or None if there is something to correct."""
        _, plan = self._result
        return plan

    @cached_property
    def resized_plan(self) -> Plan | None:
        """Return the plan whose hardware follows the answers, if that differs from ``plan``."""
        if not self.keeps_hardware:
            return None
        plan = Draft(self.steps, self.base, self._sent, self.before.others).plan
        return None if plan == self.plan else plan

    def retyped(self, plan: Plan) -> Plan | None:
        """Return the changed ``plan`` with the former text typed into each edited field again."""
        former_texts = {}
        for form, name in self.changed_fields:
            field = name.removesuffix("_other")
            former_texts[field] = form.initial_texts[field]
        return Draft(self.steps, plan, former_texts, self.before.others).plan

    def repeated_on(self, plan: Plan) -> Plan | None:
        """Return another plan with the same text typed into each edited field.

        Return None if that plan's forms refuse an answer, or do not ask for all of them. The fields
        are only counted, because a number of nodes may become the quantity in a table of servers.
        """
        texts = {name: form.data[name] for form, name in self.changed_fields}
        repeated = Draft(self.steps, plan, texts)
        return repeated.plan if len(repeated.changed_fields) >= len(texts) else None

    @cached_property
    def _result(self) -> tuple[Answers | None, Plan | None]:
        """Validate the forms and design the plan, once. This also adds the errors to the forms."""
        invalid_forms = [form for form in self.forms if not form.is_valid()]  # validates them all
        if invalid_forms:
            return None, None
        try:
            base = self.exchanged
            answers = replace(answers_of(base), others=self.before.others)
            for form in self.forms:
                answers = form.change(answers.with_defaults(*form.answers_to_reset))
            self._check_limits(answers)
            plan = change_answers(base, replace(answers, keeps_hardware=self.keeps_hardware))
        except AnswersError as error:
            self._add_error(error)
            return None, None
        edited = plan
        for form in self.forms:
            edited = form.edit(edited)
        if edited != plan:
            plan = design(plan, edited, answers.others, keeps_hardware=self.keeps_hardware)
        return answers, plan

    @cached_property
    def exchanged(self) -> Plan:
        """Return ``base`` with the kept and new devices that the valid forms ask for."""
        plan = self.base
        for form in self.forms:
            if plan.is_change and form.changed_names:
                plan = form.exchange(with_origins_recorded(plan, form.device_kinds))
        return plan

    def _check_limits(self, answers: Answers) -> None:
        """Refuse a workload that is too large, before any time is spent on its design."""
        requested_plan = replace(self.base, vms=answers.vms)
        if answers.growth_percent != self.before.growth_percent:
            requested_plan = with_growth(requested_plan, answers)
        if message := limit_fault(self.base, requested_plan):
            answer_to_correct = "growth_percent" if answers.vms == self.before.vms else "vms"
            raise AnswersError(answer_to_correct, message)

    def _add_error(self, error: AnswersError) -> None:
        """Show an error at the answer's field, or else at the first field that was changed."""
        for form in self.forms:
            cell = form.field_for_part(error.field, error.part) if error.part else None
            if name := cell or form.field_for(error.field):
                form.add_error(name, error.message)
                return
        message = f"{self._where_asked(error.field)} {error.message}".lstrip()
        if self.changed_fields:
            form, name = self.changed_fields[0]
            form.add_error(name, message)
        else:
            self.general_errors.append(message)
            self._design_error = message

    def _where_asked(self, answer: str) -> str:
        """Return a sentence that names the other step that asks for an answer, or ""."""
        for step in WITH_QUESTIONS:
            if step in self.steps:
                continue
            form = FORMS[step.slug](self.base, {})
            if name := form.field_for(answer):
                return f"First change “{form.label(name)}” on the {step.title} step."
        return ""

    @property
    def changed_fields(self) -> list[tuple[StepForm, str]]:
        return [(form, name) for form in self.forms for name in form.changed_names]

    @property
    def is_changed(self) -> bool:
        return any(form.changed_names for form in self.forms)

    def followed_defaults(self, plan: Plan) -> list[str]:
        """Return a phrase for each untouched choice that has another value in the new ``plan``."""
        if len(self.steps) == 1:
            return []
        phrases = []
        for form in self.forms:
            new_form = type(form)(plan, {})
            for name in DEPENDENT_CHOICES:
                if not form.is_visible(name) or form.is_changed(name, f"{name}_other"):
                    continue
                new_text = new_form.initial_texts.get(name)
                if new_text is not None and new_text != form.text(name):
                    phrases.append(f"{form.label(name)} is now {new_form.describe(name, new_text)}")
        return phrases

    @property
    def corrections(self) -> list[Correction]:
        """Return all errors, for the summary at the top of the page."""
        corrections = [
            Correction("", text, "design_error" if text == self._design_error else "")
            for text in self.general_errors
        ]
        for form in self.forms:
            for name in form.errors:
                field = form[name]
                field_id = field.id_for_label or f"{field.auto_id}_0"  # the first radio button
                for error in labeled_errors(field):
                    corrections.append(Correction(field_id, error, f"{field.auto_id}_error"))
        return corrections
