"""Moves what a user entered onto a newer revision of the plan, which a colleague has saved."""

from collections.abc import Iterator, Mapping, Sequence
from itertools import product
from typing import Any, NamedTuple

from planner.core.plan import Plan
from planner.web.wizard.row_table import RowTable
from planner.web.wizard.step_form import StepForm
from planner.web.wizard.steps import Step


class Rebased(NamedTuple):
    """Input moved onto a newer plan, with a phrase for each field that both people changed."""

    sent: dict[str, Any]
    conflicts: list[str]


def rebase(steps: Sequence[Step], sent: Mapping[str, Any], old: Plan, new: Plan) -> Rebased:
    """Move input that was entered for the plan ``old`` onto ``new``.

    The fields that the user left alone take the colleague's values.
    """
    kept, conflicts = dict(sent), list[str]()
    for kind in (step.form for step in steps if step.form):
        mine, theirs = kind(old, sent), kind(new, {})
        changed = list(filter(mine.has, mine.shown))
        kept |= mine.shown | theirs.shown | {name: mine.data[name] for name in changed}
        for table, newer in _tables_to_keep(mine, theirs):
            kept |= {name: mine.data[name] for name in table.names}
            changed = [name for name in changed if name not in table.names]
            if newer.stored != table.stored:
                conflicts.append(f"The list of {table.noun}s has changed")
        conflicts += _conflicts(changed, mine, theirs, kind(new, kept))
        conflicts += mine.list_conflicts(theirs.answers)
    kept.pop("add_size", None)  # its row is among the kept fields now
    return Rebased(kept, list(dict.fromkeys(conflicts)))


def _tables_to_keep(mine: StepForm, theirs: StepForm) -> Iterator[tuple[RowTable, RowTable]]:
    """Yield each changed table that cannot be merged cell by cell, with the colleague's version.

    Among several rows, the same position may now describe something else.
    """
    for table, newer in product(mine.tables, theirs.tables):
        is_one_row = {*table.keys, *table.stored, *newer.stored} == {1}
        if table.name == newer.name and table.is_changed and not is_one_row:
            yield table, newer


def _conflicts(
    changed: Sequence[str], mine: StepForm, theirs: StepForm, both: StepForm
) -> Iterator[str]:
    for name in changed:
        if name not in both.shown or not both.is_asked(name):
            entered = mine.describe(name, mine.data[name])
            yield f"{mine.label(name)} is no longer part of the plan (you entered {entered})"
            continue
        for each in (e for e in mine.contested_by(name) if e in theirs.shown):
            text = theirs.shown[each]
            if theirs.is_asked(each) and text not in (mine.shown[each], mine.entered(each)):
                yield f"{mine.label(each)} is now {theirs.describe(each, text)}"
