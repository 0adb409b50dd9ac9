"""What the finished tasks mean for the open ones, which they can delay but never bring forward."""

from collections.abc import Mapping, Sequence
from datetime import date, datetime, time
from itertools import pairwise

from planner.engine.change_plan.schedule.window_groups import Group
from planner.engine.change_plan.schedule.work_clock import MINUTE, Span
from planner.engine.change_plan.task import Task
from planner.engine.core.dates.project_dates import FinishedTask, Underway

ANY_TIME = datetime.combine(date.min, time.min)


class Progress:
    """The ``finished`` tasks by number, and the times that were ``planned`` for the ``groups``.

    Tasks beyond the end of ``planned`` may start as early as they can.
    """

    def __init__(
        self,
        finished: Mapping[int, FinishedTask],
        groups: Sequence[Group],
        planned: Sequence[Span],
        underway: Underway | None = None,
    ) -> None:
        self._finished, self._planned, self._underway = finished, planned, underway
        self._last_finished = max(finished, default=0)
        self.recorded = {
            number: _on_day(planned[number - 1], task.day) for number, task in finished.items()
        }
        self._planned_starts: dict[int, datetime] = {}
        for group in groups:
            numbers = [task.number for task in group.tasks]
            if numbers[0] <= len(planned):
                self._planned_starts |= dict.fromkeys(numbers, planned[numbers[0] - 1].start)

    def left_over(self, groups: Sequence[Group], spans: Sequence[Span]) -> set[int]:
        """Return the open tasks that follow one whose window was used, and is over."""
        numbers = set()
        for group in groups:
            elapsed_minutes = 0
            for task, following in pairwise(group.tasks):
                elapsed_minutes += task.minutes
                window_start = spans[following.number - 1].start - elapsed_minutes * MINUTE
                done = self._finished.get(task.number)
                if done and done.is_window_over and done.day >= window_start.date():
                    numbers.add(following.number)
        return numbers - self._finished.keys()

    def is_finished(self, group: Group) -> bool:
        return all(task.number in self._finished for task in group.tasks)

    def free_at(self, task: Task, *, is_in_window: bool) -> datetime:
        """Return when work can follow a finished task, which may be on the same day."""
        recorded = self.recorded[task.number]
        if is_in_window or task.kind == "move_vms":
            return recorded.end
        # If later work is done, this task has held up nothing, however late it was marked.
        return recorded.start if task.number == self._last_finished else ANY_TIME

    def earliest_start(self, group: Group, window_minutes: int) -> datetime:
        """Return the planned start, or that of a later window in which the group was begun."""
        moments = [self._planned_starts.get(task.number, ANY_TIME) for task in group.tasks]
        for task in group.tasks:
            if finished := self._finished.get(task.number):
                moments.append(datetime.combine(finished.day, time.min) - window_minutes * MINUTE)
        return max(moments)

    def open_from(self, group: Group, *, is_in_window: bool) -> datetime:
        """Return the start of today, unless the group keeps the start on which it was begun."""
        today = self._today_for(group)
        if self._underway and any(task.key in self._underway.begun for task in group.tasks):
            has_missed_window = (
                is_in_window and self._planned[group.tasks[-1].number - 1].end < today
            )
            return today if has_missed_window else ANY_TIME
        return today

    def overdue_until(self, group: Group, span: Span) -> datetime | None:
        """Return the start of today, if work that is still open should have ended before."""
        today = self._today_for(group)
        return today if span.end <= today else None

    def _today_for(self, group: Group) -> datetime:
        # A task that was passed over holds up nothing, because later work is already done.
        if self._underway is None or group.tasks[-1].number <= self._last_finished:
            return ANY_TIME
        return datetime.combine(self._underway.today, time.min)

    def allows(self, group: Group, agreed_day: date) -> bool:
        """Return whether a group was planned for its agreed day, and no late work prevents that."""
        first = group.tasks[0].number
        days = [task.day for number, task in self._finished.items() if number < first]
        days.append(self._planned_starts.get(first, ANY_TIME).date())
        days.append(self.open_from(group, is_in_window=True).date())
        return max(days) <= agreed_day


def _on_day(planned: Span, day: date) -> Span:
    """Return the time of a finished task. On another day than planned, it takes that whole day."""
    morning, night = datetime.combine(day, time.min), datetime.combine(day, time.max)
    if planned.start.date() <= day <= planned.end.date():
        return Span(max(planned.start, morning), min(planned.end, night))
    return Span(morning, night)


NO_PROGRESS = Progress({}, (), ())
