"""The build record chapter: a chronological list of all step attempts, including failures."""

from collections import Counter, defaultdict
from dataclasses import dataclass, field, replace

from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import day
from planner.engine.documents.build_progress import TaskIndex, all_tasks
from planner.engine.documents.content.blocks import Block, Column, Text
from planner.engine.documents.content.document_info import Attempt, DocumentInfo
from planner.engine.documents.content.groups import make_grouped_table

RESULTS = {
    "done": "Done",
    "failed": "Failed",
    "restart": "Restarted (incomplete)",
    "skipped": "Skipped",
    "accepted": "Accepted by the client",
}
INTRODUCTION = (
    "This log shows when each step was performed, who performed it and what the result was. It "
    "includes failed attempts."
)
EARLIER_STEPS_NOTE = (
    " Entries marked “Earlier step” were recorded for steps or tests that this document no longer "
    "contains, and show the number that they had at the time."
)


@dataclass(slots=True)
class _Line:
    """A row of the build record, for one day's attempts at the same step with the same result.

    ``last`` is the time at which the latest of those attempts ended.
    """

    first: Attempt
    message: str
    last: str
    nodes: Counter[str] = field(default_factory=Counter)


def build_record(plan: Plan, info: DocumentInfo) -> tuple[Block, ...]:
    """Return the build record, grouped by day, with one row per step and result for all nodes."""
    days: defaultdict[str, dict[tuple[str, ...], _Line]] = defaultdict(dict)
    for attempt in sorted(info.attempts, key=lambda attempt: attempt.started):
        # The output of a successful script differs by node and adds nothing here.
        message = "" if attempt.result == "done" and attempt.script else attempt.message
        row_key = (attempt.title, attempt.step, attempt.result, message, attempt.account)
        line = days[attempt.started[:10]].setdefault(
            row_key, _Line(attempt, message, attempt.ended)
        )
        line.last = max(line.last, attempt.ended)
        line.nodes[attempt.node] += 1
    task_index = TaskIndex(all_tasks(plan) if days else (), info.attempts)
    columns: tuple[Column[_Line], ...] = (
        Column("Time", 13, _time),
        Column("Step", 34, lambda line: _step(task_index, line.first)),
        Column("Nodes", 17, lambda line: _nodes(plan, line.nodes)),
        Column("Result", 22, _result),
        Column("Performed by", 14, lambda line: line.first.account),
    )
    groups = [(day(iso_date), tuple(lines.values())) for iso_date, lines in days.items()]
    if not groups:
        return ()
    has_earlier = any(task_index.task_and_node(attempt) is None for attempt in info.attempts)
    introduction = Text(INTRODUCTION + (EARLIER_STEPS_NOTE if has_earlier else ""))
    return (introduction, replace(make_grouped_table("", groups, columns), dense=True))


def _step(task_index: TaskIndex, attempt: Attempt) -> str:
    """Return a step's recorded title after its current number, which may have changed since."""
    match = task_index.task_and_node(attempt)
    if match is None:
        return f"Earlier step {attempt.step}\u2002{attempt.title}"
    task, _ = match
    return f"{task.number}\u2002{attempt.title}"


def _time(line: _Line) -> str:
    start_date, start_time = _date_and_time(line.first.started)
    end_date, end_time = _date_and_time(line.last)
    if start_date != end_date:
        return f"{start_time}\u2013{end_time}, {day(end_date)}"
    return start_time if start_time == end_time else f"{start_time}\u2013{end_time}"


def _date_and_time(timestamp: str) -> tuple[str, str]:
    """Split an ISO timestamp into its date and its hours and minutes."""
    return timestamp[:10], timestamp[11:16]


def _nodes(plan: Plan, counts: Counter[str]) -> str:
    """Return the node names for a build record row, such as "HV01, HV02 (3 attempts)".

    ``counts`` maps each node's name to its number of attempts at the step.
    """
    one_attempt_per_node = Counter(node.name for node in plan.nodes)
    if len(counts) > 2 and counts == one_attempt_per_node:
        return f"all {len(counts)} nodes"
    return ", ".join(
        f"{name} ({count} attempts)" if count > 1 else name for name, count in counts.items()
    )


def _result(line: _Line) -> str:
    return "\n".join(filter(None, (RESULTS[line.first.result], line.message)))
