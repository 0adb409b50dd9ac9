"""Adds the consultant's notes and own steps to the steps of a build or a change."""

from collections.abc import Iterable, Iterator
from dataclasses import replace
from string import ascii_lowercase

from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.text.typed_lists import list_items
from planner.engine.documents.build_steps.model import DESK, EVERY_NODE, Step
from planner.engine.documents.content.steps import Commands, instructions
from planner.engine.schema import Node, OwnStep, OwnWork, StepNote

DEFAULT_CHECK = "The step is complete."


def with_own_steps(
    steps: Iterable[Step], work: OwnWork, nodes: tuple[Node, ...]
) -> tuple[Step, ...]:
    """Return numbered steps with their notes, each followed by its own steps.

    An own step after step 5.2 is numbered 5.2a, so that no other step or script is renumbered.
    """
    notes = {note.name: note.note for note in work.step_notes}
    followers = by_key((own.after, own) for own in work.steps)
    combined = []
    for step in steps:
        note = notes.get(step.anchor)
        combined.append(replace(step, note=note) if note else step)
        for index, own in enumerate(followers.get(step.anchor, ())):
            combined.append(_as_step(own, step.number + _letters(index), nodes))
    return tuple(combined)


def misplaced(plan: Plan, steps: Iterable[Step]) -> Iterator[StepNote | OwnStep]:
    """Yield the notes and own steps that are not printed, because their step is gone."""
    anchors = {step.anchor for step in steps if not step.is_own}
    for note in plan.work.step_notes:
        if note.name not in anchors:
            yield note
    for own in plan.work.steps:
        if own.after not in anchors:
            yield own


def logged_title(title: str) -> str:
    """Return a title that a spreadsheet does not take for a formula when it opens a build log."""
    return title.lstrip("=+-@ ")


def _letters(index: int) -> str:
    repeats, position = divmod(index, len(ascii_lowercase))
    return ascii_lowercase[position] * (repeats + 1)


def _as_step(own: OwnStep, number: str, nodes: tuple[Node, ...]) -> Step:
    actions = list_items(own.text or "")
    commands = Commands(tuple((own.commands or "").splitlines()), is_verbatim=True)
    return Step(
        key=f"own:{own.name}",
        lasting_key=own.name,
        number=number,
        title=own.title or own.name,
        body=instructions((*actions, commands)),
        result=own.check or DEFAULT_CHECK,
        where=EVERY_NODE if own.on_each_node else DESK,
        nodes=tuple(node.name for node in nodes) if own.on_each_node else (),
        is_own=True,
    )
