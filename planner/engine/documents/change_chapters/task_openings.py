"""What to know before a task, or before several that follow the same procedure."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from planner.engine.change_plan import ChangePlan, Task
from planner.engine.change_plan.drawing import task_drawing
from planner.engine.change_plan.model import task_numbers
from planner.engine.change_plan.schedule.waits import removals_after_trial
from planner.engine.core.text.formatting import and_list, hours
from planner.engine.documents.change_chapters.folding.alignment import align
from planner.engine.documents.change_chapters.folding.turns import (
    Turn,
    limited,
    scope,
    with_role,
    wordings,
)
from planner.engine.documents.change_chapters.phrases import task_needs
from planner.engine.documents.chapters.design.own_decisions import arrangements
from planner.engine.documents.chapters.design.resilience import in_words
from planner.engine.documents.content.blocks import (
    Block,
    Callout,
    Heading,
    Panel,
    Panels,
    Strong,
    Table,
    TableCell,
    Text,
    Tone,
    make_trimmed_table,
)
from planner.engine.documents.content.drawn import cluster_panels

DRAWING_MM = 62
HEADINGS = (
    Heading("Task", 6, "text"),
    Heading("Node", 14, "text"),
    Heading("Work", 22, "text"),
    Heading("Partner node", 14, "text"),
    Heading("VMs", 16, "text"),
    Heading("Details", 50, "text"),
)


class Statement(NamedTuple):
    topic: str
    label: str
    text: str
    is_warning: bool = False

    def as_block(self) -> Block:
        line = (Strong(f"{self.label}: "), self.text) if self.label else self.text
        return Callout("", line, is_warning=True) if self.is_warning else Text(line)


def heading(turns: Sequence[Turn]) -> str:
    """Return a heading such as "tasks 2 to 4: Upgrade three nodes"."""
    tasks = [turn.task for turn in turns]
    titles = [task.title for task in tasks]
    nodes = in_words(len({turn.node for turn in turns}), "node")
    if len(turns) > 1:
        titles = [with_role(turn.task.title, turn.node, nodes) for turn in turns]
    title = titles[0]
    if len(set(titles)) > 1:
        title = f"Work on {nodes}" if turns[0].node else f"{title}, and similar work"
        if tasks[0].kind == "move_vms":
            title = "Migrate the VMs in waves"
    return f"{task_numbers(tasks)}: {title}"


def opening(change: ChangePlan, turns: Sequence[Turn], rollback: str) -> Iterator[Block]:
    """Say once what the tasks have in common, and the rest in a row for each.

    ``rollback`` is the number of the first step that undoes them, if there is one.
    """
    statements = {turn: list(task_statements(turn, rollback)) for turn in turns}
    first = turns[0]
    if len(turns) == 1:
        blocks = [statement.as_block() for statement in statements[first]]
        blocks[1:1] = arrangements(change, first.task)
        yield from _beside_drawing(change, first.task, blocks, "")
        return

    blocks = []
    details: dict[Turn, list[Statement]] = {turn: [] for turn in turns}
    for row in align(statements, lambda statement: (statement.topic, statement.label)):
        for text, sharers in wordings({turn: each.text for turn, each in row.items()}).items():
            statement = row[sharers[0]]
            if len(sharers) == 1 or statement.topic == "outage":
                for turn in sharers:
                    details[turn].append(statement)
            elif statement.label and len(sharers) < len(turns):
                label = f"{statement.label} in {scope(sharers)}"
                blocks.append(statement._replace(label=label, text=text).as_block())
            else:
                blocks.append(statement._replace(text=limited(text, sharers, turns)).as_block())
    yield from _beside_drawing(change, first.task, blocks, f"During task {first.task.number}")
    yield _table(change, details)


def task_statements(turn: Turn, rollback: str) -> Iterator[Statement]:
    task = turn.task
    if not task.is_own:  # Its step has the whole text.
        yield Statement("summary", "", task.summary)
        if task.reason:
            yield Statement("reason", "", task.reason)
    if needs := and_list(task_needs(task)):
        yield Statement("needs", "You need", f"{needs}.")
    if task.outcome:
        label = "Downtime" if _is_stopped_wave(task) else task.downtime_label
        yield Statement("outcome", label, task.outcome)
    if _is_stopped_wave(task) and task.is_duration_known:
        allowance = f"Allow {hours(task.minutes / 60)} for the outage and the tests."
        yield Statement("outage", "", allowance)
    if task.risk:
        yield Statement("risk", "Risk", task.risk, is_warning=True)
    if not task.is_reversible:
        yield Statement("rollback", "No rollback", task.way_back, is_warning=True)
    elif task.way_back:
        reference = f" See step {rollback}." if rollback and turn.undo_steps else ""
        yield Statement("rollback", "To roll back", task.way_back + reference)


def _is_stopped_wave(task: Task) -> bool:
    return task.kind == "move_vms" and bool(task.stopped_vms)


def _beside_drawing(
    change: ChangePlan, task: Task, blocks: Sequence[Block], title: str
) -> Sequence[Block]:
    """Put blocks beside the nodes as they are while one is drained, if any VMs move."""
    if task.drain is None or any(task.key == other.key for other in removals_after_trial(change)):
        return blocks
    cluster, options = task_drawing(task)
    options = replace(options, focus="nodes", narrow=True)
    drawing = cluster_panels({title: cluster}, DRAWING_MM, options)
    return [Panels((Panel("", tuple(blocks)), *drawing.panels))]


def _table(change: ChangePlan, details: dict[Turn, list[Statement]]) -> Table:
    rows = []
    for turn, statements in details.items():
        task = turn.task
        lines = []
        for topic, label, text, _ in statements:
            lines.append(f"{label}: {text}" if label and topic != "outcome" else text)
        lines += ["".join(block.text) for block in arrangements(change, task)]
        tone: Tone = "bad" if task.stops_vms else ""
        rows.append(
            (
                TableCell(str(task.number), "strong"),
                TableCell(turn.node, "strong"),
                TableCell("" if turn.node else task.title, "strong"),
                TableCell(turn.partner),
                TableCell(task.downtime_label, tone=tone),
                TableCell("\n".join(lines), "lines"),
            )
        )
    return replace(make_trimmed_table(HEADINGS, rows), dense=True)
