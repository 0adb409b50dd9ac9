"""Groups the attended time of tasks into visits, each of which is billed in half days."""

import math
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import date, time
from typing import Literal, NamedTuple

from planner.engine.change_plan import ChangePlan, Task
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.schedule.waits import planned_waits
from planner.engine.change_plan.schedule.work_clock import TASK_MINUTES_PER_DAY
from planner.engine.core.dates.maintenance_window import weekday_numbers
from planner.engine.core.dates.working_days import SATURDAY
from planner.engine.core.grouping import by_key
from planner.engine.schema import MaintenanceWindow

FIRST_WORKING_HOUR, LAST_WORKING_HOUR = 8, 18  # as in the proposal's standard assumptions
VisitKind = Literal["business_hours", "after_hours", "vm_preparation"]


@dataclass(frozen=True, slots=True)
class Visit:
    """Work that is done in one go, and may take several days. ``minutes`` is the attended time."""

    kind: VisitKind
    tasks: tuple[Task, ...]
    minutes: int

    @property
    def days(self) -> float:
        return as_days(self.minutes)


class _Slot(NamedTuple):
    first_task: int
    kind: VisitKind


def as_days(minutes: float) -> float:
    return math.ceil(2 * minutes / TASK_MINUTES_PER_DAY) / 2


def after_hours_days(visits: Sequence[Visit]) -> float:
    return sum(visit.days for visit in visits if visit.kind == "after_hours")


def visits_for(change: ChangePlan, tasks: Sequence[Task]) -> list[Visit]:
    """Return the visits for some of a change's tasks, without the work that others do.

    VMs are prepared for their conversion while they run, so that work needs no visit per wave.
    """
    slots = dict(_slots(change))
    billed = [task for task in tasks if not task.done_by]
    visits: list[Visit] = []
    for group in by_key((slots[task.number].first_task, task) for task in billed).values():
        tasks_by_kind = by_key((slots[task.number].kind, task) for task in group)
        # Until the client names a window, a short job is taken to be done in one evening.
        if len(tasks_by_kind) > 1 and sum(map(billed_minutes, group)) <= TASK_MINUTES_PER_DAY:
            tasks_by_kind = {"after_hours": group}
        for kind, alike in tasks_by_kind.items():
            minutes = sum(billed_minutes(task) - _preparation_minutes(task) for task in alike)
            visits.append(Visit(kind, tuple(alike), minutes))
    if waves := tuple(filter(_preparation_minutes, billed)):
        visits.append(Visit("vm_preparation", waves, sum(map(_preparation_minutes, waves))))
    return visits


def billed_minutes(task: Task) -> int:
    if task.done_by:
        return 0
    return task.minutes if task.attended_minutes is None else task.attended_minutes


def _preparation_minutes(task: Task) -> int:
    minutes = task.work.preparation_minutes if isinstance(task.work, MoveVms) else 0
    # An entered duration can leave less attended time than the preparation alone would take.
    return minutes if minutes < billed_minutes(task) else 0


def _slots(change: ChangePlan) -> Iterator[tuple[int, _Slot]]:
    """Yield each task's number with its visit.

    Each maintenance window is a visit, and so is each wave outside one. The tasks in between share
    a visit unless a wait separates them. With kept hosts, the preparation and each outage are
    visits too, because days of other work lie between them.
    """
    windows = _window_slots(change)
    after_waits = {wait.task_number for wait in planned_waits(change)}
    first_task = 1
    for task in change.tasks:
        is_apart = change.keeps_hosts and (task.kind == "prepare" or task.needs_window)
        is_own_visit = task.kind == "move_vms" or is_apart
        if is_own_visit or task.number in after_waits:
            first_task = task.number
        slot = _Slot(first_task, "after_hours" if task.needs_window else "business_hours")
        yield task.number, windows.get(task.number, slot)
        if is_own_visit or task.number in windows:
            first_task = task.number + 1


def _window_slots(change: ChangePlan) -> dict[int, _Slot]:
    slots: dict[int, _Slot] = {}
    if change.timetable:
        for period in change.timetable.windows:
            kind = _window_kind(change.timetable.window, period.day)
            slots |= dict.fromkeys(period.task_numbers, _Slot(period.task_numbers[0], kind))
    return slots


def _window_kind(window: MaintenanceWindow, day: date | None) -> VisitKind:
    weekday = day.weekday() if day else min(weekday_numbers(window))
    if window.starts is None or weekday >= SATURDAY:
        return "after_hours"
    start = time.fromisoformat(window.starts)
    end_hour = start.hour + start.minute / 60 + (window.hours or 0)
    is_daytime = start.hour >= FIRST_WORKING_HOUR and end_hour <= LAST_WORKING_HOUR
    return "business_hours" if is_daytime else "after_hours"
