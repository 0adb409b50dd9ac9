"""Says where the tasks do not fit the client's windows, or the consultant's wishes for them."""

from collections.abc import Collection, Iterator, Sequence
from itertools import pairwise
from math import ceil

from planner.engine.change_plan.model import Task, task_numbers
from planner.engine.change_plan.schedule.window_groups import Group, are_kept_together
from planner.engine.change_plan.schedule.work_clock import Span
from planner.engine.core.text.formatting import hours

MAX_MIXED_DAYS = 28
MAX_LISTED_TASKS = 4


def window_warnings(
    groups: Sequence[Group], spans: Sequence[Span], length: int, finished: Collection[int]
) -> Iterator[str]:
    tasks = [task for group in groups for task in group.tasks]
    yield from _full_windows([group for group in groups if group.is_in_window], length)
    yield from _separated_tasks(groups)
    yield from _overlaps([task for task in tasks if task.number not in finished], spans)
    yield from _mixed_versions(tasks, spans)


def _named(tasks: list[Task]) -> str:
    is_one_range = tasks[-1].number - tasks[0].number == len(tasks) - 1
    if is_one_range or len(tasks) <= MAX_LISTED_TASKS:
        return task_numbers(tasks)
    return f"task {tasks[0].number} and {len(tasks) - 1:,} later tasks"


def _full_windows(groups: Sequence[Group], length: int) -> Iterator[str]:
    if not groups:
        return
    too_long: list[Task] = []
    tight: list[Task] = []
    unknown: list[Task] = []
    for group in groups:
        if group.minutes > length:
            too_long += group.tasks
            continue
        if group.minutes > group.usable_share * length:
            tight += group.tasks
        unknown += (task for task in group.tasks if not task.is_duration_known)

    window = f"the window of {hours(length / 60)}"
    longest = max(groups, key=lambda group: group.minutes / group.usable_share)
    needed = hours(ceil(longest.minutes / longest.usable_share / 60))
    remedy = f"A window of {needed} is needed."
    if too_long:
        if longest.usable_share < 1:
            remedy = f"With time for a rollback, a window of {needed} is needed."
        yield f"{_named(too_long).capitalize()} will not fit in {window}. {remedy}"
    if tight:
        warning = f"{window.capitalize()} leaves too little time to roll back {_named(tight)}."
        yield warning if too_long else f"{warning} {remedy}"
    if unknown:
        yield f"The duration of {_named(unknown)} is unknown, and may exceed {window}."


def _separated_tasks(groups: Sequence[Group]) -> Iterator[str]:
    for earlier, later in pairwise(groups):
        last, first = earlier.tasks[-1], later.tasks[0]
        if are_kept_together(last, first) and (earlier.is_in_window or later.is_in_window):
            yield (
                f"Tasks {last.number} and {first.number} cannot share a window, because a "
                "waiting period comes between them."
            )


def _overlaps(tasks: Sequence[Task], spans: Sequence[Span]) -> Iterator[str]:
    early = [
        task
        for previous, task in pairwise(tasks)
        if spans[task.number - 1].start < spans[previous.number - 1].end
    ]
    if early:
        yield f"The agreed date of {_named(early)} leaves too little time for the preceding work."


def _mixed_versions(tasks: Sequence[Task], spans: Sequence[Span]) -> Iterator[str]:
    first = None
    for task in tasks:
        if first is None and len(task.after.node_versions) > 1:
            first = task
        elif first and task.kind == "raise_functional_level":
            length = (spans[task.number - 1].end.date() - spans[first.number - 1].start.date()).days
            if length > MAX_MIXED_DAYS:
                yield (
                    f"The cluster would run in mixed-OS mode for {length} days, from task "
                    f"{first.number} to task {task.number}. Microsoft recommends at most four "
                    "weeks, which takes longer or more frequent windows."
                )
            first = None
