"""Moves what a user entered onto a newer revision of the plan, which a colleague has saved."""

from collections.abc import Iterator, Mapping, Sequence
from itertools import product
from typing import Any, NamedTuple

from planner.core.formatting import and_list
from planner.core.plan import Plan
from planner.web.wizard.row_table import RowTable
from planner.web.wizard.step_form import StepForm
from planner.web.wizard.steps import Step


class Rebased(NamedTuple):
    """Input moved onto a newer plan.

    ``conflicts`` has a phrase for each field that both people changed, and ``lost`` has one for
    each answer whose field is gone.
    """

    sent: dict[str, Any]
    conflicts: list[str]
    lost: list[str]

    def message(self, author: str) -> str:
        """Return what the user must know before saving, or "" if the changes do not overlap."""
        if not (phrases := self.conflicts + self.lost):
            return ""
        advice = (
            "Answers for what is no longer in the plan cannot be saved. Check the answers below, "
            "and submit them again to save them as shown."
            if self.lost
            else "Your answers are still below. Submit them again to use them instead."
        )
        listing = and_list(phrases)
        return f"While you were editing, {author} changed the same answers: {listing}. {advice}"


def rebase(steps: Sequence[Step], sent: Mapping[str, Any], old: Plan, new: Plan) -> Rebased:
    """Move input that was entered for the plan ``old`` onto ``new``.

    The fields that the user left alone take the colleague's values.
    """
    merged_input, conflicts, lost = dict(sent), list[str](), list[str]()
    for kind in (step.form for step in steps if step.form):
        user_form, colleague_form = kind(old, sent), kind(new, {})
        changed = list(filter(user_form.has, user_form.shown))
        renamed = user_form.renamed_fields(new)
        merged_input |= (
            user_form.shown
            | colleague_form.shown
            | {renamed.get(name, name): user_form.data[name] for name in changed}
        )
        for table, newer in _tables_to_keep(user_form, colleague_form):
            merged_input |= {name: user_form.data[name] for name in table.names}
            changed = [name for name in changed if name not in table.names]
            if newer.stored != table.stored:
                conflicts.append(f"The list of {table.noun}s has changed")
        both = kind(new, merged_input)
        for name in changed:
            if (now := renamed.get(name, name)) in both.shown and both.is_asked(now):
                conflicts += _conflicts(name, user_form, colleague_form, renamed)
            else:
                text = user_form.describe(name, user_form.data[name])
                lost.append(
                    f"{user_form.label(name)} is no longer part of the plan (you entered {text})"
                )
        conflicts += user_form.list_conflicts(colleague_form.answers)
    merged_input.pop("add_size", None)  # its row is among the kept fields now
    return Rebased(merged_input, list(dict.fromkeys(conflicts)), lost)


def _tables_to_keep(mine: StepForm, theirs: StepForm) -> Iterator[tuple[RowTable, RowTable]]:
    """Yield each changed table that cannot be merged cell by cell, with the colleague's version.

    Among several rows, the same position may now describe something else.
    """
    for table, newer in product(mine.tables, theirs.tables):
        is_one_row = {*table.keys, *table.stored, *newer.stored} == {1}
        if table.name == newer.name and table.is_changed and not is_one_row:
            yield table, newer


def _conflicts(
    name: str, mine: StepForm, theirs: StepForm, renamed: Mapping[str, str]
) -> Iterator[str]:
    for field in mine.contested_by(name):
        if (now := renamed.get(field, field)) in theirs.shown and theirs.is_asked(now):
            text = theirs.shown[now]
            if text not in (mine.shown[field], mine.entered(field)):
                yield f"{mine.label(field)} is now {theirs.describe(now, text)}"
