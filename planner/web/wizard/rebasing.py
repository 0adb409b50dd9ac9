"""Moves what a user entered onto a newer revision of the plan, which a colleague has saved."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from planner.core.plan import Plan
from planner.web.wizard.step_form import StepForm
from planner.web.wizard.steps import Step


class Rebased(NamedTuple):
    """Input moved onto a newer plan, with a phrase for each field that both people changed."""

    sent: dict[str, Any]
    conflicts: list[str]


def rebase(
    steps: Sequence[Step], sent: Mapping[str, Any], old: Plan, new: Plan, files: Any = None
) -> Rebased:
    """Move input that was entered for the plan ``old`` onto ``new``.

    The fields that the user left alone take the colleague's values.
    """
    kept, conflicts = dict(sent), list[str]()
    for kind in (step.form for step in steps if step.form):
        mine, theirs = kind(old, sent, files), kind(new, {})
        for name, text in mine.shown.items():
            kept[name] = mine.data[name] if mine.states(name) else theirs.shown.get(name, text)
        conflicts += _conflicts(mine, theirs, kind(new, kept))
        conflicts += mine.upload_conflicts(theirs.answers)
    kept.pop("add_size", None)  # its row is among the kept fields now
    return Rebased(kept, list(dict.fromkeys(conflicts)))


def _conflicts(mine: StepForm, theirs: StepForm, both: StepForm) -> Iterator[str]:
    for name in filter(mine.states, mine.shown):
        if name not in both.shown or not both.is_asked(name):
            entered = mine.describe(name, mine.data[name])
            yield f"{mine.label(name)} is no longer part of the plan (you entered {entered})"
            continue
        for each in (e for e in mine.contested_by(name) if e in theirs.shown):
            text = theirs.shown[each]
            if theirs.is_asked(each) and text not in (mine.shown[each], mine.entered(each)):
                yield f"{mine.label(each)} is now {theirs.describe(each, text)}"
