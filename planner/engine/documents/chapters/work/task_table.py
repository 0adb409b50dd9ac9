"""The table of the tasks of a change or a migration, and the deadlines that they miss."""

from collections.abc import Iterator

from planner.engine.change_plan import ChangePlan, Task
from planner.engine.change_plan.schedule.deadlines import missed_deadlines
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import hours
from planner.engine.documents.content.blocks import Callout, Heading, Table, TableCell, Tone

HEADINGS = (
    Heading("No.", 4, "text"),
    Heading("Task", 34, "text"),
    Heading("VMs", 18, "text"),
    Heading("Time", 12, "text"),
    Heading("Rollback", 32, "text"),
)


def task_table(change: ChangePlan, remark: str = "") -> Table:
    """Return one row for each task. With a timetable, ``grouped_by_period`` adds the dates."""
    first_numbers = {task.way_back: task.number for task in reversed(change.tasks)}
    rows = []
    for task in change.tasks:
        details = (
            "" if change.timetable else task.when,
            task.done_by and f"Done by: {task.done_by}",
        )
        rows.append(
            (
                TableCell(str(task.number), "strong"),
                TableCell(task.title, "strong", note=" · ".join(filter(None, details))),
                TableCell(task.downtime_label, tone=_tone(task)),
                TableCell(hours(task.minutes / 60) if task.is_duration_known else "Unknown"),
                TableCell(_rollback(task, first_numbers[task.way_back])),
            )
        )
    total = f"The work takes about {change.duration}."
    note = " ".join(filter(None, (total, change.duration_caveat, remark)))
    return Table("Order of work", HEADINGS, tuple(rows), note=note, dense=True)


def _rollback(task: Task, first_number: int) -> str:
    if not task.is_reversible:
        return "Not possible"
    is_repeated = task.way_back and first_number != task.number
    return f"As for task {first_number}" if is_repeated else task.way_back


def _tone(task: Task) -> Tone:
    if task.stops_vms:
        return "bad"
    return "caution" if task.downtime == "unknown" or task.is_failure_test else "good"


def deadline_notices(plan: Plan, change: ChangePlan) -> Iterator[Callout]:
    for missed in missed_deadlines(plan, change):
        yield Callout("Missed deadline", f"{missed.statement} {missed.remedy}", is_warning=True)
