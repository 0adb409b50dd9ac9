"""Lays out the steps of a procedure, with a checkbox for each task that has them."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from planner.engine.core.dates.project_dates import ProjectDates
from planner.engine.documents.build_steps.command_line import wrapped
from planner.engine.documents.build_steps.migration.migration_tasks import offer_facts
from planner.engine.documents.change_chapters.folding.procedures import Procedure
from planner.engine.documents.change_chapters.folding.steps import Part, SharedStep
from planner.engine.documents.change_chapters.folding.turns import limited, scope, wordings
from planner.engine.documents.change_steps import location
from planner.engine.documents.content.boxes import strip_common_prefix
from planner.engine.documents.content.steps import (
    Caution,
    Checkbox,
    Commands,
    Instruction,
    StepBlock,
)

MAX_REPEATED_LINES = 8  # a longer step refers to its first occurrence


class StepWriter:
    """Writes steps in the order in which they are printed. ``boxes`` are by step number."""

    def __init__(
        self, boxes: Mapping[str, tuple[Checkbox, ...]], dates: ProjectDates | None
    ) -> None:
        self._boxes = boxes
        self._dates = dates
        self._first_numbers: dict[tuple[Instruction, ...], str] = {}

    def steps(self, procedure: Procedure) -> Iterator[StepBlock]:
        for step, references in _in_printed_order(procedure):
            block = self.block(step, procedure)
            shortened = self._without_repetition(block)
            yield replace(shortened, body=(*references, *shortened.body))
            self._first_numbers.setdefault(block.body, block.number)

    def undo_steps(self, procedure: Procedure) -> Iterator[StepBlock]:
        undo_blocks = [self.block(step, procedure) for step in procedure.undo_steps]
        blocks = [self.block(step, procedure) for step in procedure.steps]
        for block in _without_common_ending(undo_blocks, blocks):
            yield replace(self._without_repetition(block), boxes=(Checkbox(),))

    def block(self, step: SharedStep, procedure: Procedure) -> StepBlock:
        original = next(iter(step.originals.values()))
        return StepBlock(
            step.number,
            step.title,
            wrapped(line for part in step.parts for line in _instructions(part, step)),
            tags=tuple(_tags(step, procedure)),
            verify=step.verify,
            result=step.result,
            boxes=tuple(self._labeled_boxes(step, procedure)),
            note=step.note,
            facts=offer_facts(original, self._dates),
        )

    def _labeled_boxes(self, step: SharedStep, procedure: Procedure) -> Iterator[Checkbox]:
        """Label each task's box with its node or, if that would be ambiguous, its task."""
        nodes = strip_common_prefix([turn.node for turn in procedure.turns])
        is_by_node = all(nodes) and len(set(nodes)) == len(nodes)
        for turn, node in zip(procedure.turns, nodes, strict=True):
            if original := step.originals.get(turn):
                for box in self._boxes.get(original.number, ()):
                    label = f"Task {turn.task.number} {box.label}".strip()
                    if is_by_node and not box.label:
                        label = node
                    yield replace(box, label=label) if len(nodes) > 1 else box

    def _without_repetition(self, block: StepBlock) -> StepBlock:
        """Refer to an earlier step with exactly the same instructions, but repeat its warnings."""
        line_count = sum(len(part.lines) for part in block.body if isinstance(part, Commands))
        if line_count <= MAX_REPEATED_LINES or block.body not in self._first_numbers:
            return block
        warnings = (part for part in block.body if isinstance(part, Caution))
        reference = f"Follow the instructions of step {self._first_numbers[block.body]}."
        return replace(block, body=(*warnings, reference))


def _in_printed_order(procedure: Procedure) -> Iterator[tuple[SharedStep, list[str]]]:
    """Pair each step with references to the optional ones that later tasks do before it.

    Those are printed after the first task's steps, so that the numbers stay in order.
    """
    first = procedure.turns[0]
    remaining = list(procedure.steps)
    postponed, references = [], []
    while any(first in step.originals for step in remaining):
        step = remaining.pop(0)
        if first not in step.originals and all(own.optional for own in step.originals.values()):
            postponed.append(step)
            references.append(f"In {scope(step.originals)}, first do step {step.number} if needed.")
        else:
            yield step, references
            references = []
    for step in (*postponed, *remaining):
        yield step, []


def _tags(step: SharedStep, procedure: Procedure) -> Iterator[str]:
    places = {turn: location(original) for turn, original in step.originals.items()}
    for place, turns in wordings(places).items():
        if place:
            yield place if len(turns) == len(places) else f"{place} in {scope(turns)}"
    if len(places) < len(procedure.turns):
        yield f"only in {scope(places)}"
    if any(original.optional for original in step.originals.values()):
        yield "optional"


def _instructions(part: Part, step: SharedStep) -> Iterator[Instruction]:
    """Yield an instruction, and say which tasks it is for unless all of the step's follow it."""
    instruction, turns = part.instruction, part.turns
    if len(turns) == len(step.originals):
        yield instruction
    elif isinstance(instruction, str):
        yield limited(instruction, turns, step.originals)
    elif isinstance(instruction, Caution):
        yield Caution(limited(instruction.text, turns, step.originals))
    elif isinstance(instruction, Commands):
        label = ", ".join(filter(None, (f"Only in {scope(turns)}", instruction.label)))
        yield replace(instruction, label=label)
    else:
        yield from (f"Use this table only in {scope(turns)}.", instruction)


def _without_common_ending(
    undo_steps: Sequence[StepBlock], steps: Sequence[StepBlock]
) -> Sequence[StepBlock]:
    """Replace the last steps of a rollback with a reference, if the task ends with the same."""
    count = 0
    for undo, step in zip(reversed(undo_steps), reversed(steps), strict=False):
        if replace(undo, number=step.number, boxes=step.boxes, note=step.note) != step:
            break
        count += 1
    if count < 2:
        return undo_steps
    reference = StepBlock(
        undo_steps[-count].number,
        "Return to service",
        (f"Follow steps {steps[-count].number} to {steps[-1].number}.",),
        result="Each of their checks passes.",
    )
    return (*undo_steps[:-count], reference)
