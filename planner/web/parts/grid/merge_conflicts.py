"""Presents merge conflicts between two users' edits and reads the choices that resolve them."""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from django.http import QueryDict
from django.utils import formats, timezone

from planner.engine.core.editing.merge import Conflict, Side
from planner.engine.core.structure import field_annotations, part_of
from planner.engine.core.text.formatting import NOT_DECIDED, UNDECIDED, labelled_values, value_text
from planner.engine.core.text.labels import label
from planner.models import User
from planner.services.plans.merging import ConflictChoices, StaleSaveError

PREFIX = "choice:"
SIDES: dict[str, Side] = {"mine": "mine", "theirs": "theirs"}


@dataclass(frozen=True, slots=True)
class ConflictQuestion:
    """A merge conflict as shown on the page, with its location, both values and the choice made."""

    name: str
    legend: str
    mine: str
    theirs: str
    before: str
    chosen: Side | None
    missing: bool


@dataclass(frozen=True, slots=True)
class ConflictForm:
    """The form that lists all merge conflicts of a save and names the other author."""

    heading: str
    whose: str
    version: int
    questions: tuple[ConflictQuestion, ...]

    @property
    def missing(self) -> bool:
        """Return whether the form was submitted with a conflict left unresolved."""
        return any(question.missing for question in self.questions)


def read_conflict_choices(data: QueryDict) -> ConflictChoices:
    """Read from the POST data whose value the user chose for each merge conflict.

    The result also holds the number of the plan revision that the conflicts were shown for, or 0 if
    none was posted.
    """
    seen = data.get("seen", "")
    sides = {
        key.removeprefix(PREFIX): SIDES[side]
        for key, side in data.items()
        if key.startswith(PREFIX) and isinstance(side, str) and side in SIDES
    }
    return ConflictChoices(int(seen) if re.fullmatch(r"[0-9]{1,9}", seen, re.ASCII) else 0, sides)


def choice_fields(choices: ConflictChoices) -> list[tuple[str, str]]:
    """Return the conflict choices as hidden fields, so they survive another form submission."""
    sides = [(f"{PREFIX}{key}", str(side)) for key, side in choices.sides.items()]
    return [("seen", str(choices.seen)), *sides] if sides else []


def conflict_form(error: StaleSaveError, choices: ConflictChoices, user: User) -> ConflictForm:
    """Build the form for resolving a save that conflicts with a newer revision of the plan.

    ``error`` lists the conflicts, and ``choices`` holds the user's decisions so far. Conflicts
    without a decision are flagged only after the form has been submitted once.
    """
    saved_at = timezone.localtime(error.changed_at)
    when = f"{saved_at:%H:%M}"
    if saved_at.date() != timezone.localdate():
        when = f"{formats.date_format(saved_at, 'j F Y')}, {when}"
    is_own_change = error.by is not None and error.by.pk == user.pk
    author = "You" if is_own_change else str(error.by or "Someone")
    value_label = "Value from your other window" if is_own_change else f"{author}'s value"
    elsewhere = " in another window" if is_own_change else ""
    undecided = {conflict.key for conflict in error.open}
    questions = tuple(
        ConflictQuestion(
            name=f"{PREFIX}{conflict.key}",
            legend=conflict.description,
            mine=conflict_value_text(conflict, conflict.mine),
            theirs=conflict_value_text(conflict, conflict.theirs),
            before=conflict_value_text(conflict, conflict.base) if conflict.field else "",
            chosen=choices.sides.get(conflict.key),
            missing=bool(choices.seen) and conflict.key in undecided,
        )
        for conflict in error.clashes
    )
    return ConflictForm(
        heading=f"{author} changed this plan{elsewhere} while you were editing",
        whose=f"{value_label} ({when})",
        version=error.version,
        questions=questions,
    )


def conflict_value_text(conflict: Conflict, value: Any) -> str:
    if not conflict.field:
        return "Removed" if value is None else _summarize_changes(conflict.base, value)
    return value_text(conflict.part, conflict.field, value)


def _summarize_changes(base: Any, item: Any) -> str:
    changes = "; ".join(_describe_changed_fields(base, item))
    return f"Kept, with changes: {changes}" if changes else "Kept"


def _describe_changed_fields(base: Any, item: Any) -> Iterator[str]:
    before = {leaf.key: cell for leaf, cell in labelled_values(base)}
    for leaf, cell in labelled_values(item):
        old_cell = before.get(leaf.key)
        if old_cell is None or old_cell.text != cell.text:
            old = old_cell.text if old_cell and old_cell.text != NOT_DECIDED else UNDECIDED
            yield f"{cell.label} changed from {old} to {cell.text}"
    for name in field_annotations(type(item)):
        _, is_list = part_of(type(item), name) or (None, False)
        if is_list and getattr(base, name) != getattr(item, name):
            yield f"{label(type(item).__name__, name)} changed"
