"""Groups the dated tasks of an option into the few periods that fit on the first page."""

from collections.abc import Hashable, Iterable, Iterator, Sequence
from itertools import groupby

from planner.engine.change_plan import Task
from planner.engine.change_plan.upgrade_summary import upgrade_rounds
from planner.engine.core.grouping import by_key
from planner.engine.documents.proposal.dated_work import OptionWork

MAX_PERIODS = 5
Tasks = Sequence[Task]


def outages(tasks: Iterable[Task]) -> list[Task]:
    return [task for task in tasks if task.stops_vms]


def outage_minutes(task: Task) -> int:
    """Return how long a task stops VMs, or 0 if that is not known."""
    return (task.downtime_minutes or 0) if task.is_duration_known else 0


def work_periods(work: OptionWork) -> list[Tasks]:
    """Return all tasks in at most ``MAX_PERIODS`` groups, with as much detail as that allows."""
    tasks = [task for cluster in work for task in cluster.change.tasks]
    tasks.sort(key=lambda task: str(task.starts_on))
    if 0 < len(rounds := _upgrade_periods(tasks)) <= MAX_PERIODS:
        return rounds
    days = list(by_key(((task.starts_on, task.window), task) for task in tasks).values())
    stages = list(_stages(days))
    outage_days = [index if outages(day) else None for index, day in enumerate(days)]
    for keys in (range(len(days)), zip(stages, outage_days, strict=True)):
        periods = _merged(days, keys)
        if len(periods) <= MAX_PERIODS:
            return periods
    periods = _merged(days, outage_days)
    return periods if len(periods) <= MAX_PERIODS else _merged(days, stages)


def _upgrade_periods(tasks: Tasks) -> list[Tasks]:
    """Return a period for each round of upgrades and each day's outages, if there are rounds."""
    if len(upgrade_rounds(tasks)) < 2:
        return []
    keys = [(task.after.node_versions[-1], task.stops_vms and task.starts_on) for task in tasks]
    return _merged([[task] for task in tasks], keys)


def _stages(days: Sequence[Tasks]) -> Iterator[str]:
    """Yield each day's stage. The main stage has all the work that users may notice."""
    noticeable = [index for index, day in enumerate(days) if any(map(_is_noticeable, day))]
    first, last = (noticeable[0], noticeable[-1]) if noticeable else (len(days), len(days))
    is_prepared = False
    for index, day in enumerate(days):
        is_prepared = is_prepared or any(task.needs_delivery for task in day)
        if index < first:
            yield "installation" if is_prepared else "preparation"
        elif index == first:
            yield "first"
        else:
            yield "main" if index <= last else "completion"


def _is_noticeable(task: Task) -> bool:
    return task.kind == "move_vms" or task.needs_window or task.downtime != "none"


def _merged(days: Sequence[Tasks], keys: Iterable[Hashable]) -> list[Tasks]:
    """Join consecutive days that have the same key."""
    periods: list[Tasks] = []
    for _, alike in groupby(zip(keys, days, strict=True), key=lambda pair: pair[0]):
        periods.append([task for _, day in alike for task in day])
    return periods
