"""Prints a kept host's step as a table row if an earlier host's step says the same.

Commands, tables and warnings about erasure are never left for the engineer to adapt.
"""

import re
from collections.abc import Hashable, Iterable, Iterator, Mapping, Sequence
from itertools import groupby
from typing import NamedTuple

from planner.engine.change_plan import change_plan
from planner.engine.change_plan.kept_hosts.work import ReuseHost
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.documents.build_steps.handover import ACCEPTANCE
from planner.engine.documents.build_steps.migration.kept_hosts.servers import RELABEL
from planner.engine.documents.build_steps.model import Step
from planner.engine.documents.build_steps.name_lists import all_names, name_pattern
from planner.engine.documents.content.blocks import Block, Heading, Table, TableCell
from planner.engine.documents.content.steps import Caution, StepBlock

ALWAYS_IN_FULL = (
    ACCEPTANCE,
    "approve-erasure",
    "confirm-empty",
    "mask-host",
    "release-switch-ports",
    RELABEL,
    "install",
)
HEADINGS = (
    Heading("Step", 15, "text"),
    Heading("Action", 36, "text"),
    Heading("Instructions", 42, "text"),
    Heading("Done", 7, "check"),
)


class Repetition(NamedTuple):
    """The number of an earlier step, its place among all steps, and the servers to use instead."""

    number: str
    position: int
    servers: str


def repeated_steps(plan: Plan, steps: Sequence[Step]) -> Iterator[tuple[str, Repetition]]:
    """Pair the number of each repeated step with the earlier step that has its instructions."""
    if not kept_hosts(plan):
        return
    joins = {
        task.key: task.work for task in change_plan(plan).tasks if isinstance(task.work, ReuseHost)
    }
    positions = {step.number: position for position, step in enumerate(steps)}
    models: dict[Hashable, Step] = {}
    relabeled: set[str] = set()  # the tasks whose steps now call the host by its node's name
    for step in steps:
        work = joins.get(step.task_key)
        if step.action == RELABEL:
            relabeled.add(step.task_key)
        if work is None or step.action in ALWAYS_IN_FULL or step.note or step.facts:
            continue
        own_names = name_pattern((work.host.name, work.node.name))
        model = models.setdefault(_content(step, own_names), step)
        if model is step:
            continue
        earlier = joins[model.task_key]
        swap = f"{work.node.name} in place of {earlier.node.name}"
        if step.task_key not in relabeled:
            swap = f"{work.host.name} in place of {earlier.host.name}"
        elif len(step.nodes) > 1:
            swap = all_names(step.nodes)
        yield step.number, Repetition(model.number, positions[model.number], swap)


def _content(step: Step, own_names: re.Pattern[str]) -> Hashable:
    """Return a key that is equal for steps whose texts differ only in their own server's names."""
    parts: list[Hashable] = [step.action, step.verify]
    for part in (*step.body, step.result):
        text = part.text if isinstance(part, Caution) else part
        parts.append(own_names.sub("", text) if isinstance(text, str) else text)
    return tuple(parts)


def with_short_hosts(blocks: Iterable[Block], repeats: Mapping[str, Repetition]) -> Iterator[Block]:
    def is_repeated(block: Block) -> bool:
        return isinstance(block, StepBlock) and block.number in repeats

    for are_repeated, run in groupby(blocks, is_repeated):
        if are_repeated:
            steps = (block for block in run if isinstance(block, StepBlock))
            rows = (_row(neighbors, repeats) for neighbors in _neighbors(steps, repeats))
            yield Table("", HEADINGS, tuple(rows), dense=True)
        else:
            yield from run


def _neighbors(
    blocks: Iterable[StepBlock], repeats: Mapping[str, Repetition]
) -> list[list[StepBlock]]:
    """Group the steps that repeat consecutive ones with the same servers."""
    groups: list[list[StepBlock]] = []
    expected = None
    for block in blocks:
        _, position, servers = repeats[block.number]
        if (position, servers) != expected:
            groups.append([])
        groups[-1].append(block)
        expected = position + 1, servers
    return groups


def _row(blocks: Sequence[StepBlock], repeats: Mapping[str, Repetition]) -> tuple[TableCell, ...]:
    first, last = blocks[0].number, blocks[-1].number
    numbers, earlier = first, f"step {repeats[first].number}"
    if len(blocks) > 1:
        numbers = f"{first} to {last}"
        earlier = f"steps {repeats[first].number} to {repeats[last].number}"
    days = [box.done_on for block in blocks for box in block.boxes]
    done_on = days[-1] if all(days) else ""
    return (
        TableCell(numbers),
        TableCell(". ".join(block.title for block in blocks)),
        TableCell(f"Repeat {earlier} with {repeats[first].servers}."),
        TableCell(done_on, "text" if done_on else "check"),
    )
