"""Arranges the tasks for the last step's list: by date, with their progress, and shortened."""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from itertools import groupby

from planner.engine.change_plan import ChangePlan, ProjectDates, Task
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import pluralize
from planner.engine.vm_moves.choices import subscription_end

MAX_LISTED_WAVES = 15
WAVES_PER_PAGE = 8


@dataclass(frozen=True)
class TaskGroup:
    title: str
    note: str
    tasks: list[Task]
    is_overfull: bool = False


@dataclass(frozen=True)
class HiddenWaves:
    """Waves that a long list leaves out. Selecting the ``nearest`` one shows the next few."""

    count: int
    nearest: Task
    is_earlier: bool


def task_groups(plan: Plan, change: ChangePlan, dates: ProjectDates | None) -> list[TaskGroup]:
    """Group the tasks by maintenance window or, without one, by their dates."""
    groups = []
    if change.timetable:
        for period in change.timetable.periods:
            tasks = [change.tasks[number - 1] for number in period.task_numbers]
            note = "" if period.window_number else _milestone(plan, change, tasks, dates)
            groups.append(TaskGroup(period.title, note or period.load, tasks, period.is_overfull))
        return groups
    for when, same_days in groupby(change.tasks, lambda task: task.when):
        tasks = list(same_days)
        groups.append(TaskGroup(when, _milestone(plan, change, tasks, dates), tasks))
    return groups


def _milestone(
    plan: Plan, change: ChangePlan, tasks: list[Task], dates: ProjectDates | None
) -> str:
    """Say how some tasks relate to the end of the subscription or to the delivery."""
    last = tasks[-1]
    if last.ends_on is None:
        return ""
    last_day, last_use = subscription_end(plan), change.last_host_task
    if last_day and last_use and last_use.ends_on and last_use in tasks:
        days = (last_day - last_use.ends_on).days
        return f"{pluralize(days, 'day')} before the subscription ends" if days > 0 else ""
    if dates and dates.delivery and last.ends_on <= dates.delivery:
        return "Before the delivery"
    return ""


def hidden_waves(change: ChangePlan, selected: Task) -> set[int]:
    """Return the numbers of the waves that are too far from the selected task to be listed."""
    numbers = [wave.number for wave in change.waves]
    if len(numbers) <= MAX_LISTED_WAVES:
        return set()
    position = sum(number < selected.number for number in numbers[:-1])
    first = position - position % WAVES_PER_PAGE
    return set(numbers) - set(numbers[first : first + WAVES_PER_PAGE])


def shortened_groups(
    groups: list[TaskGroup], hidden: set[int], selected: Task
) -> Iterator[TaskGroup | HiddenWaves]:
    """Replace each run of hidden waves with a link."""
    entries = [
        (None if task.number in hidden else index, task)
        for index, group in enumerate(groups)
        for task in group.tasks
    ]
    for index, run in groupby(entries, lambda entry: entry[0]):
        tasks = [task for _, task in run]
        if index is None:
            is_earlier = tasks[0].number < selected.number
            yield HiddenWaves(len(tasks), tasks[-1] if is_earlier else tasks[0], is_earlier)
        else:
            yield replace(groups[index], tasks=tasks)


def find_task(change: ChangePlan, text: str) -> Task | None:
    """Return the wave of the VM with this name, or else the first that the text describes."""
    wanted = text.casefold()
    names_by_key = {wave.key: [name.casefold() for name in wave.vms] for wave in change.vm_moves}
    for task in change.tasks:
        if wanted in (str(task.number), *names_by_key.get(task.key, ())):
            return task
    for task in change.waves:
        if any(wanted in name for name in (task.title.casefold(), *names_by_key[task.key])):
            return task
    return None
