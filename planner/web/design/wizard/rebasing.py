"""Moves what a user entered onto a newer revision of the plan, which a colleague has saved.

This is a three-way merge of form fields. A field that the user changed keeps the user's text, and
every other field takes its text from the newer plan.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.web.design.wizard.row_table import RowTable
from planner.web.design.wizard.step_form import StepForm
from planner.web.design.wizard.step_forms import FORMS
from planner.web.parts.wizard_steps.steps import Step


class Rebased(NamedTuple):
    """Input moved onto a newer plan.

    ``conflicts`` has a phrase for each field that both people changed, and ``lost`` has one for
    each answer whose field is gone.
    """

    sent: dict[str, Any]
    conflicts: list[str]
    lost: list[str]

    @property
    def phrases(self) -> list[str]:
        return self.conflicts + self.lost

    def message(self, authors: Iterable[str]) -> str:
        """Return what the user must know before saving, if the changes overlap."""
        who = and_list(list(dict.fromkeys(authors)) or ["someone"])
        if self.lost:
            advice = (
                "Answers for what is no longer in the plan cannot be saved. Check the answers "
                "below, and submit them again to save them as shown."
            )
        else:
            advice = "Your answers are still below. Submit them again to use them instead."
        listing = and_list(self.phrases)
        return f"While you were editing, {who} changed the same answers: {listing}. {advice}"


def rebase(steps: Sequence[Step], sent: Mapping[str, Any], old: Plan, new: Plan) -> Rebased:
    """Move input that was entered for the plan ``old`` onto ``new``."""
    merged_input = dict(sent)
    conflicts: list[str] = []
    lost_answers = []
    for step in steps:
        if not step.has_form:
            continue
        form_class = FORMS[step.slug]
        merge = _FormMerge(user_form=form_class(old, sent), colleague_form=form_class(new, {}))
        merged_input |= merge.merged_texts()
        merged_form = form_class(new, merged_input)

        conflicts += merge.table_conflicts()
        for name in merge.changed_single_fields():
            if merged_form.is_visible(merge.new_name(name)):
                conflicts += merge.field_conflicts(name)
            else:
                lost_answers.append(merge.describe_lost_answer(name))
        conflicts += merge.user_form.list_conflicts(merge.colleague_form.answers)

    merged_input.pop("add_size", None)  # The VM row that this button adds is already merged.
    return Rebased(merged_input, list(dict.fromkeys(conflicts)), lost_answers)


class _FormMerge:
    """Compares one step's form as the user submitted it with the same form for the newer plan."""

    def __init__(self, user_form: StepForm, colleague_form: StepForm) -> None:
        self.user_form = user_form
        self.colleague_form = colleague_form
        self.renamed_fields = user_form.renamed_fields(colleague_form.plan)
        self.colleague_tables = {table.name: table for table in colleague_form.tables}
        self.whole_tables = [table for table in user_form.tables if self._must_stay_whole(table)]

    def _must_stay_whole(self, table: RowTable) -> bool:
        """Return whether the user's table replaces the colleague's, instead of merging by cell.

        Rows are identified by position. If there are several, they may no longer correspond.
        """
        colleague_table = self.colleague_tables.get(table.name)
        if colleague_table is None or not table.is_changed:
            return False
        row_keys = {*table.keys, *table.stored, *colleague_table.stored}
        return len(row_keys) > 1

    def new_name(self, name: str) -> str:
        """Return a field's name in the newer plan, where its VM may have been renamed."""
        return self.renamed_fields.get(name, name)

    def merged_texts(self) -> dict[str, str]:
        texts = self.user_form.initial_texts | self.colleague_form.initial_texts
        for name in self.user_form.changed_names:
            texts[self.new_name(name)] = self.user_form.data[name]
        for table in self.whole_tables:
            for name in table.names:
                texts[name] = self.user_form.data[name]
        return texts

    def changed_single_fields(self) -> list[str]:
        """Return the fields that the user changed outside the tables that stay whole."""
        table_fields = {name for table in self.whole_tables for name in table.names}
        return [name for name in self.user_form.changed_names if name not in table_fields]

    def table_conflicts(self) -> Iterator[str]:
        for table in self.whole_tables:
            if self.colleague_tables[table.name].stored != table.stored:
                yield f"The list of {table.noun}s has changed"

    def field_conflicts(self, changed_name: str) -> Iterator[str]:
        """Describe the colleague's changes that conflict with one of the user's."""
        for name in self.user_form.conflicting_fields(changed_name):
            new_name = self.new_name(name)
            if not self.colleague_form.is_visible(new_name):
                continue
            original_text = self.user_form.initial_texts[name]
            user_text = self.user_form.text(name)
            colleague_text = self.colleague_form.initial_texts[new_name]
            if colleague_text not in (original_text, user_text):
                value = self.colleague_form.describe(new_name, colleague_text)
                yield f"{self.user_form.label(name)} is now {value}"

    def describe_lost_answer(self, name: str) -> str:
        value = self.user_form.describe(name, self.user_form.data[name])
        return f"{self.user_form.label(name)} is no longer part of the plan (you entered {value})"
