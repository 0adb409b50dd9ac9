"""Prints what the consultant has decided about the tasks of a change."""

from collections.abc import Iterator
from dataclasses import replace

from planner.engine.change_plan import ChangePlan, Task
from planner.engine.change_plan.edits.optional_tests import OptionalTest
from planner.engine.change_plan.model import task_numbers
from planner.engine.documents.chapters.design.resilience import in_words
from planner.engine.documents.content.blocks import Strong, Table, Text
from planner.engine.documents.content.groups import join_groups


def arrangements(change: ChangePlan, task: Task) -> Iterator[Text]:
    """Yield when a task is done and by whom, and the note on it."""
    when = change.tasks[task.number - 1].when  # ``task`` itself may lack the project's dates.
    if change.timetable:
        period = change.timetable.period_of(task.number)
        when = (
            period.title if period.window_number or not when else f"{when}, during business hours"
        )
    if when:
        yield Text((Strong("When: "), when))
    if task.done_by:
        yield Text((Strong("Done by: "), task.done_by))
    if task.note:
        first, *others = task.note.splitlines()
        yield Text((Strong("Note: "), first))
        yield from map(Text, filter(None, others))


def grouped_by_period(change: ChangePlan, table: Table) -> Table:
    """Give a table that has one row for each task a heading for each maintenance window."""
    if change.timetable is None:
        return table
    groups = []
    for period in change.timetable.periods:
        rows = [table.rows[number - 1] for number in period.task_numbers]
        groups.append((f"{period.title} ({period.load})", rows))
    grouped = join_groups(table.headings, groups)
    return replace(table, rows=grouped.rows, groups=grouped.groups)


def window_statements(change: ChangePlan, *, has_am_pm: bool = False) -> Iterator[str]:
    timetable = change.timetable
    if timetable and timetable.windows:
        count = in_words(len(timetable.windows), "maintenance window")
        yield f"The work needs {count} ({timetable.times(has_am_pm=has_am_pm)})."
        yield from timetable.warnings
    elif change.window_tasks:
        yield f"Schedule {task_numbers(change.window_tasks)} outside business hours."


def omitted_tests(change: ChangePlan) -> Iterator[Text]:
    return map(describe_omission, change.omissions)


def describe_omission(test: OptionalTest) -> Text:
    explanation = f"{test.consequence} Reason: {test.reason}"
    if test.is_usual:  # The reason says what is done instead.
        explanation = f"{test.reason} {test.consequence}"
    return Text((Strong(f"{test.statement} "), explanation))
