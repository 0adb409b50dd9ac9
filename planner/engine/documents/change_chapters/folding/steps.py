"""Merges the steps of similar tasks."""

import re
from collections.abc import Hashable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, NamedTuple

from planner.engine.core.grouping import by_key
from planner.engine.documents.build_steps.model import Step, as_unit
from planner.engine.documents.change_chapters.folding.alignment import align
from planner.engine.documents.change_chapters.folding.arguments import split_command
from planner.engine.documents.change_chapters.folding.turns import Turn, limited, wordings
from planner.engine.documents.change_chapters.folding.variables import TaskVariables
from planner.engine.documents.content.steps import Caution, Checklist, Commands, Instruction

ASSIGNED = re.compile(r"(?:^ *|; )\$(\w+) = ")
ONLY_VARIABLES = re.compile(r"(?:\$[\w.]+|[ =,;])+")


class Part(NamedTuple):
    """An instruction, the turns that follow it, and the loaded values that it reads."""

    instruction: Instruction
    turns: tuple[Turn, ...]
    values: tuple[str, ...] = ()


@dataclass(frozen=True)
class SharedStep:
    """A step as it is printed for one or more tasks. ``originals`` has each task's own step."""

    originals: Mapping[Turn, Step]
    number: str
    title: str
    parts: tuple[Part, ...]
    verify: str
    result: str
    note: str


@dataclass(frozen=True)
class Likeness:
    """Keys that are equal for steps or instructions that differ only in nodes and arguments."""

    node_names: re.Pattern[str]

    def of_step(self, step: Step) -> Hashable:
        action = step.key if step.is_own else step.action
        return action, self.of_part(step.title), split_command(step.verify).code, step.optional

    def of_part(self, part: Instruction) -> Hashable:
        if isinstance(part, Commands):
            return Commands, part.label, *(split_command(line).code for line in part.lines)
        if isinstance(part, Checklist):
            return Checklist, part.headers
        if isinstance(part, Caution):
            return Caution, self.of_part(part.text)
        return self.node_names.sub("", part)


def flat_body(step: Step) -> list[Instruction]:
    """Return a step's instructions, with the leads of its commands as actions of their own."""
    body: list[Instruction] = []
    for part in step.body:
        if isinstance(part, Commands):
            label = "" if step.nodes == (part.label,) else part.label
            body += filter(None, (part.lead, replace(part, lead="", label=label)))
        else:
            body.append(part)
    return body


def merge_steps(
    steps: Mapping[Turn, Sequence[Step]], likeness: Likeness, variables: TaskVariables
) -> Iterator[SharedStep]:
    for row in align(steps, likeness.of_step):
        for title, turns in wordings({turn: step.title for turn, step in row.items()}).items():
            originals = {turn: row[turn] for turn in turns}
            bodies = {turn: flat_body(step) for turn, step in originals.items()}
            parts: list[Part] = []
            for instructions in align(bodies, likeness.of_part):
                parts += _merge_instructions(instructions, variables)
            notes = by_key((step.note, turn) for turn, step in originals.items())
            results = wordings({turn: step.result for turn, step in originals.items()})
            yield SharedStep(
                originals,
                row[turns[0]].number,
                title,
                tuple(_with_guards(parts, variables)),
                variables.merge({turn: step.verify for turn, step in originals.items()}),
                _paragraph(results, turns),
                _paragraph(notes, turns),
            )


def _paragraph(texts: Mapping[str, Sequence[Turn]], everyone: Sequence[Turn]) -> str:
    return " ".join(limited(text, turns, everyone) for text, turns in texts.items() if text)


def _merge_instructions(parts: Mapping[Turn, Any], variables: TaskVariables) -> Iterator[Part]:
    """Merge instructions of the same type and likeness."""
    first = next(iter(parts.values()))
    if isinstance(first, Commands) and first.is_verbatim:
        yield Part(first, tuple(parts))
    elif isinstance(first, Commands) and _are_own_lists(parts):
        for turn, box in parts.items():
            lines = tuple(variables.merge({turn: line}) for line in box.lines)
            yield Part(replace(box, lines=lines), (turn,))
    elif isinstance(first, Commands):
        lines = tuple(
            variables.merge({turn: part.lines[index] for turn, part in parts.items()})
            for index in range(len(first.lines))
        )
        yield Part(replace(first, lines=lines), tuple(parts))
    elif isinstance(first, Checklist):
        table = _merge_checklists(parts)
        if len(parts) > 1:
            owner = table.headers[0].lower()
            yield Part(f"Use only the rows of the {owner} that you are working on.", tuple(parts))
        yield Part(table, tuple(parts))
    elif isinstance(first, Caution):
        for text, turns in wordings({turn: part.text for turn, part in parts.items()}).items():
            yield Part(Caution(text), tuple(turns))
    else:
        for text, turns in wordings(parts).items():
            yield Part(text, tuple(turns))


def _are_own_lists(boxes: Mapping[Turn, Commands]) -> bool:
    """Return whether boxes only list each task's items, such as the VMs of a wave.

    Variables would save nothing there. A node's values are different, because many steps use them.
    """
    lines = [line for box in boxes.values() for line in box.lines if line not in as_unit().lines]
    return not any(turn.node for turn in boxes) and len(set(lines)) == len(lines)


def _merge_checklists(checklists: Mapping[Turn, Checklist]) -> Checklist:
    first, *others = checklists.values()
    if not others:
        return first
    is_by_node = len({turn.node for turn in checklists}) == len(checklists)
    rows: list[tuple[str, ...]] = []
    for turn, checklist in checklists.items():
        owner = turn.node if is_by_node else str(turn.task.number)
        rows += [(owner, *row) for row in checklist.rows]
    return Checklist(("Node" if is_by_node else "Task", *first.headers), tuple(rows))


def _with_guards(parts: Sequence[Part], variables: TaskVariables) -> Iterator[Part]:
    """Guard each box. A node's own line only copies values, so the next boxes check the copies."""
    copies: set[str] = set()
    for part in parts:
        box = part.instruction
        if not isinstance(box, Commands) or box.is_verbatim:
            yield part
            continue
        assigned = {name for line in box.lines for name in ASSIGNED.findall(line)}
        guarded = variables.guarded(box.lines, copies - assigned)
        may_be_unset = guarded != box.lines or any(is_blank for _, is_blank in box.runs)
        only_copies = may_be_unset and all(map(_only_assigns, box.lines))
        if only_copies:
            copies |= assigned
        printed = box if only_copies and box.label else replace(box, lines=guarded)
        yield Part(printed, part.turns, variables.used_in(box.lines))


def _only_assigns(line: str) -> bool:
    return bool(ONLY_VARIABLES.fullmatch("".join(split_command(line).code)))
