"""Prints a large migration's waves as table rows, since a step for each fills hundreds of pages."""

from collections.abc import Iterable, Iterator
from itertools import groupby

from planner.engine.documents.build_steps.migration.wave_steps import DOWNTIME, METHOD, ROLLBACK
from planner.engine.documents.build_steps.model import Step
from planner.engine.documents.content.blocks import Block, Heading, Table, TableCell
from planner.engine.documents.content.steps import StepBlock, plain_lines

MAX_FULL_WAVES = 40
HEADINGS = (
    Heading("Step", 8, "text"),
    Heading("Wave", 52, "text"),
    Heading("Method and rollback", 20, "text"),
    Heading("Downtime", 13, "text"),
    Heading("Done", 7, "check"),
)


def with_short_waves(blocks: Iterable[Block], steps: Iterable[Step]) -> Iterator[Block]:
    """Yield a stage's blocks. Of very many waves, only the first of each kind stays a full step."""
    waves = {step.number: step for step in steps if METHOD in dict(step.facts)}
    models = dict(_models(waves.values())) if len(waves) > MAX_FULL_WAVES else {}

    def is_repeated(block: Block) -> bool:
        return isinstance(block, StepBlock) and block.number in models

    for are_repeated, run in groupby(blocks, is_repeated):
        if are_repeated:
            rows = (
                _row(block, waves[block.number], models[block.number])
                for block in run
                if isinstance(block, StepBlock)
            )
            yield Table("", HEADINGS, tuple(rows), dense=True)
        else:
            yield from run


def _models(waves: Iterable[Step]) -> Iterator[tuple[str, str]]:
    """Pair a wave's number with that of an earlier one with the same procedure and rollback."""
    first_numbers: dict[object, str] = {}
    for wave in waves:
        kind = (wave.references, dict(wave.facts)[ROLLBACK], wave.result)
        first_number = first_numbers.setdefault(kind, wave.number)
        if first_number != wave.number and not wave.note:
            yield wave.number, first_number


def _row(block: StepBlock, wave: Step, model_number: str) -> tuple[TableCell, ...]:
    facts = dict(wave.facts)
    details = [
        f"{label}: {value}"
        for label, value in wave.facts
        if label not in (METHOD, DOWNTIME, ROLLBACK)
    ]
    details += plain_lines(wave.body[: -len(wave.references)])
    done_on = block.boxes[0].done_on
    return (
        TableCell(wave.number),
        TableCell("\n".join(details), "lines", lead=wave.title),
        TableCell(f"{facts[METHOD]}, as in step {model_number}"),
        TableCell(facts[DOWNTIME]),
        TableCell(done_on, "text" if done_on else "check"),
    )
