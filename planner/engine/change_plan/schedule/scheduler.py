"""Finds the time of each task, from a start or from the date of the first window."""

from bisect import bisect_left
from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from datetime import date, datetime, time

from planner.engine.change_plan.model import ChangePlan, Task
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.schedule.progress import NO_PROGRESS, Progress
from planner.engine.change_plan.schedule.timetable import USABLE_SHARE
from planner.engine.change_plan.schedule.waits import planned_waits
from planner.engine.change_plan.schedule.window_groups import (
    Group,
    following_waves,
    one_by_one,
    window_groups,
)
from planner.engine.change_plan.schedule.work_clock import MINUTE, Span, WorkClock
from planner.engine.core.dates.maintenance_window import (
    WEEKDAYS,
    is_open,
    next_window,
    window_faults,
)
from planner.engine.core.dates.project_dates import ProjectDates
from planner.engine.core.dates.working_days import DAY, SATURDAY, WorkingDays
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.schema import MaintenanceWindow
from planner.engine.schema.work import FIRST_WINDOW

# Until the client names a window, each wave that stops VMs takes the evening of a working day.
EVENINGS = MaintenanceWindow(days=WEEKDAYS[:SATURDAY], starts="18:00", hours=1)
FRIDAYS = replace(EVENINGS, days=EVENINGS.days[-1:])
MAX_OVERNIGHT_MINUTES = USABLE_SHARE * 14 * 60  # from 18:00 until work begins at 8:00


def needs_weekend(task: Task) -> bool:
    """Return whether a wave stops VMs, and would leave no time to roll back before the morning."""
    is_cutover = task.kind == "move_vms" and task.stops_vms
    return is_cutover and task.minutes > MAX_OVERNIGHT_MINUTES


class Scheduler:
    """Groups the tasks once, and can then place them on any calendar."""

    def __init__(self, change: ChangePlan, plan: Plan, dates: ProjectDates | None = None) -> None:
        self._tasks = change.tasks
        finished = {task.key: task for task in dates.finished} if dates else {}
        self.finished = {
            task.number: finished[task.key] for task in change.tasks if task.key in finished
        }
        self._underway = dates.underway if dates else None
        self._brought_forward: set[int] = set()
        window = plan.work.window
        self.window = window if window and not any(window_faults(window)) else None
        self.window_minutes = round(60 * (self.window.hours or 0)) if self.window else 0
        self._waits = by_key((wait.task_number, wait) for wait in planned_waits(change))
        self._not_before: dict[int, date] = {}
        self._agreed_days: dict[int, date] = {}
        self._single_waves: set[int] = set()
        self._following_waves = set(following_waves(change, plan))
        self._read_waves(change, plan)
        self.groups = self._grouped(change.tasks)
        if self.window and self.window.first_day:
            self._hold_first_window(date.fromisoformat(self.window.first_day), plan)

    def _read_waves(self, change: ChangePlan, plan: Plan) -> None:
        fixed_waves = {wave.name: wave for wave in plan.work.waves}
        for task, work in zip(change.waves, change.vm_moves, strict=True):
            wave = fixed_waves.get(work.name)
            # A fixed wave may be over, and a migration limits the VMs that move in one window.
            if wave or plan.moves_from_hosts:
                self._single_waves.add(task.number)
            if wave and work.not_before:
                self._not_before[task.number] = work.not_before
                if wave.name in plan.work.brought_forward:
                    self._brought_forward.add(task.number)
                if wave.keeps_date:
                    self._agreed_days[task.number] = self._not_before[task.number]

    def _grouped(self, tasks: Sequence[Task], left_over: Collection[int] = ()) -> list[Group]:
        if self.window is None:
            return one_by_one(tasks)
        waiting = set(self._waits)
        with_own_day = self._not_before.keys() - self._following_waves
        kept_before = {task.number + 1 for task in tasks if task.window_of == "next"}
        # The preparation is a phase of its own, because its results can still change the plan.
        after_preparation = {task.number + 1 for task in tasks if task.kind == "prepare"}
        for task in tasks:
            has_own_day = task.number in with_own_day
            starts_window = has_own_day or task.advance_copy_minutes
            starts_window = starts_window or task.number in left_over
            if self.window.holds_all_work and task.number in after_preparation:
                starts_window = True
            if starts_window and task.number not in kept_before and task.window_of != "previous":
                waiting.add(task.number)
        capacity = USABLE_SHARE * self.window_minutes
        single_waves = set(self._single_waves)
        for number in self._following_waves:
            single_waves -= {number - 1, number}
        return window_groups(tasks, waiting, single_waves, self.window, capacity)

    def _hold_first_window(self, first_day: date, plan: Plan) -> None:
        """Apply the window's earliest date. It also holds back a migration that stops no VM."""
        windows = [group.tasks[0].number for group in self.groups if group.is_in_window]
        waves = [group.tasks[0].number for group in self.groups if _has_wave(group)]
        numbers = windows + waves if plan.moves_from_hosts else windows or waves
        agreed_earlier = [number for number, day in self._agreed_days.items() if day < first_day]
        last_agreed = max(agreed_earlier, default=0)
        numbers = [number for number in numbers if number > last_agreed]
        if agreed_earlier and not numbers:
            return
        first = min(numbers, default=1)
        self._not_before[first] = max(first_day, self._not_before.get(first, first_day))
        if FIRST_WINDOW in plan.work.brought_forward:
            self._brought_forward.add(first)

    def own_start(self, days: WorkingDays) -> date | None:
        """Return the first earliest date, brought forward as far as the preceding tasks need."""
        if not self._not_before:
            return None
        number = min(self._not_before)
        groups = [group for group in self.groups if group.tasks[0].number <= number]
        day = max(self._not_before.get(task.number, date.min) for task in groups[-1].tasks)
        target = self._take(groups[-1], WorkClock(days, day))[0].start

        def is_in_time(lead_days: int) -> bool:
            spans = self._spans(groups, days, ProjectDates(day - lead_days * DAY), {})
            index = groups[-1].tasks[0].number - 1
            if number in self._agreed_days:
                return all(span.end.date() < day for span in spans[:index])
            return spans[index].start <= target

        enough_days = 1
        while not is_in_time(enough_days):
            enough_days *= 2
        return day - bisect_left(range(enough_days), True, key=is_in_time) * DAY

    def planned_spans(self, days: WorkingDays, dates: ProjectDates) -> list[Span]:
        """Return the time of each task. Only a wave that keeps its date overlaps earlier work.

        Finished work counts only where the consultant has used it to bring a date forward.
        """
        spans = self._spans(self.groups, days, dates, self._agreed_days)
        for number in sorted(self._brought_forward):
            finished = {key: task for key, task in self.finished.items() if key < number}
            if not finished or self._not_before[number] >= spans[number - 1].start.date():
                continue
            is_installed = any(self._tasks[key - 1].needs_delivery for key in finished)
            limits = ProjectDates(
                start=min(dates.start, *(task.day for task in finished.values())),
                delivery=None if is_installed else dates.delivery,
                retire_from=dates.retire_from,
            )
            progress = Progress(finished, self.groups, spans[: number - 1])
            sooner = self._spans(self.groups, days, limits, self._agreed_days, progress)
            if sooner[number - 1].start < spans[number - 1].start:
                spans[number - 1 :] = sooner[number - 1 :]
        return spans

    def with_progress(
        self, days: WorkingDays, planned: Sequence[Span]
    ) -> tuple[Sequence[Group], Sequence[Span]]:
        """Return the groups and times once late or overdue work has delayed what follows it."""
        has_missed_day = self._underway and planned[0].start.date() < self._underway.today
        if not (self.finished or has_missed_day):
            return self.groups, planned
        progress = Progress(self.finished, self.groups, planned, self._underway)
        first_days = [task.day for task in self.finished.values()]
        dates = ProjectDates(min([*first_days, *(span.start.date() for span in planned)]))
        spans = self._spans(self.groups, days, dates, self._agreed_days, progress)
        left_over = progress.left_over(self.groups, spans)
        if not left_over:
            return self.groups, spans
        groups = self._grouped(self._tasks, left_over)
        return groups, self._spans(groups, days, dates, self._agreed_days, progress)

    def _spans(
        self,
        groups: Sequence[Group],
        days: WorkingDays,
        dates: ProjectDates,
        agreed_days: dict[int, date],
        progress: Progress = NO_PROGRESS,
    ) -> list[Span]:
        clock = WorkClock(days, dates.start)
        window = self.window or EVENINGS
        spans: list[Span] = []
        last_wave = Span(clock.now, clock.now)
        copied_at = clock.now
        preparation = WorkClock(days, dates.start)  # Later waves are prepared between cutovers.
        last_waves: dict[int, Span] = {}  # the latest wave up to each wave's task number
        for group in groups:
            if not last_waves:
                preparation.wait_until(clock.now)
            is_finished = progress.is_finished(group)
            if not is_finished:
                prepared_at = _prepare_conversions(group, preparation, dates)
            agreed = _agreed_day(group, agreed_days)
            has_happened = any(task.number in self.finished for task in group.tasks)
            if is_finished:
                spans += (progress.recorded[task.number] for task in group.tasks)
            elif (
                agreed
                and _is_reachable(agreed, last_wave, dates)
                and progress.allows(group, agreed)
                and (has_happened or is_open(window, days, agreed, group.minutes))
            ):
                start = clock.take_window_on(agreed, window, group.minutes)
                spans += _in_sequence(group.tasks, start)
            else:
                clock.wait_until(copied_at)
                if spans and group.tasks[0].number in self._waits:
                    clock.wait_until(spans[-1].end)  # A trial is never cut short.
                self._wait(group, clock, dates, last_wave, last_waves)
                clock.wait_until(prepared_at)
                spans += self._take_open(group, clock, progress)
            for task in group.tasks:
                if recorded := progress.recorded.get(task.number):
                    spans[task.number - 1] = recorded
                    free_at = progress.free_at(task, is_in_window=_takes_window(group))
                    clock.resume_at(free_at, is_at_work=not _takes_window(group))
                if task.kind == "move_vms":
                    span = spans[task.number - 1]
                    last_wave = last_waves[task.number] = max(last_wave, span)
                    copied_at = span.end + task.background_copy_minutes * MINUTE
        return spans

    def _wait(
        self,
        group: Group,
        clock: WorkClock,
        dates: ProjectDates,
        last_wave: Span,
        last_waves: dict[int, Span],
    ) -> None:
        """Let the time pass until a group can begin. A copy in advance can run during a trial."""
        copy_start = clock.now
        for wait in self._waits.get(group.tasks[0].number, ()):
            if wait.wave_number and wait.business_days:  # A copy may end as a business day begins.
                clock.wait_for_day(last_waves[wait.wave_number].end.date() + DAY)
            clock.wait_business_days(wait.business_days)
            if wait.days_after_waves:
                wave = last_waves[wait.wave_number] if wait.wave_number else last_wave
                clock.wait_for_day(wave.start.date() + (wait.days_after_waves + 1) * DAY)
                clock.wait_until(wave.end + wait.days_after_waves * DAY)
        for task in group.tasks:
            ready_on = max(_project_limits(task, dates))
            clock.wait_for_day(max(ready_on, self._not_before.get(task.number, ready_on)))
            if task.advance_copy_minutes:
                copy_start = max(copy_start, datetime.combine(ready_on, time.min))
                copy_start += task.advance_copy_minutes * MINUTE
                clock.wait_until(copy_start)

    def _take_open(self, group: Group, clock: WorkClock, progress: Progress) -> list[Span]:
        """Take the time for work that is still open, which cannot end before today."""
        is_in_window = _takes_window(group)
        earliest = progress.earliest_start(group, self.window_minutes)
        clock.resume_at(earliest, is_at_work=not is_in_window)
        clock.wait_until(progress.open_from(group, is_in_window=is_in_window))
        spans = self._take(group, clock)
        if today := progress.overdue_until(group, spans[-1]):
            clock.wait_until(today)
            spans[-1] = Span(spans[-1].start, clock.take_business_hours(1, 0).end)
        return spans

    def _take(self, group: Group, clock: WorkClock) -> list[Span]:
        task = group.tasks[0]
        if _takes_window(group):
            window = self.window or self._evenings(task, clock)
            if window.spares_working_hours and _has_wave(group):
                clock.wait_for_quietest(window, group.minutes)
            start = clock.take_window(window, group.minutes)
            return list(_in_sequence(group.tasks, start))
        if task.needs_window or task.kind in ("move_vms", "validate"):
            clock.wait_for_enough_time(task.minutes)
        attended = task.minutes if task.attended_minutes is None else task.attended_minutes
        return [clock.take_business_hours(attended, max(task.minutes - attended, 0))]

    def _evenings(self, task: Task, clock: WorkClock) -> MaintenanceWindow:
        """Return the evenings that suit a wave. One that was done sooner awaited no Friday."""
        if not needs_weekend(task) or task.number in self._not_before:
            return EVENINGS
        friday = next_window(FRIDAYS, clock.days, clock.now, task.minutes).date()
        finished = self.finished.get(task.number)
        return EVENINGS if finished and finished.day < friday else FRIDAYS


def _prepare_conversions(group: Group, clock: WorkClock, dates: ProjectDates) -> datetime:
    """Spend the business hours that precede a cutover, and return when they end."""
    prepared_at = datetime.combine(dates.start, time.min)
    for task in group.tasks:
        if isinstance(task.work, MoveVms) and task.work.preparation_minutes:
            clock.wait_for_day(max(_project_limits(task, dates)))
            prepared_at = clock.take_business_hours(task.work.preparation_minutes, 0).end
    return prepared_at


def _agreed_day(group: Group, agreed_days: dict[int, date]) -> date | None:
    days = [agreed_days[task.number] for task in group.tasks if task.number in agreed_days]
    return max(days, default=None)


def _is_reachable(day: date, last_wave: Span, dates: ProjectDates) -> bool:
    is_delivered = dates.delivery is None or dates.delivery < day
    return is_delivered and last_wave.start.date() <= day


def _takes_window(group: Group) -> bool:
    return group.is_in_window or (group.tasks[0].needs_window and _has_wave(group))


def _has_wave(group: Group) -> bool:
    return any(task.kind == "move_vms" for task in group.tasks)


def _project_limits(task: Task, dates: ProjectDates) -> Iterator[date]:
    yield dates.start
    if dates.delivery and task.needs_delivery:
        yield dates.delivery + DAY
    if dates.work_from and not (task.kind == "prepare" or task.is_repair or task.is_own):
        yield dates.work_from
    if dates.waves_from and task.kind == "move_vms":
        yield dates.waves_from
    if dates.retire_from and task.kind == "retire_cluster":
        yield dates.retire_from


def _in_sequence(tasks: Sequence[Task], start: datetime) -> Iterator[Span]:
    for task in tasks:
        end = start + task.minutes * MINUTE
        yield Span(start, end)
        start = end
