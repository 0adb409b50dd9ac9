"""Finds the periods in which some VMs could not restart after a server has failed."""

import datetime
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, get_args

from planner.engine.analysis.unnamed_vms import describe_vms
from planner.engine.change_plan.kept_hosts.sides import Side, SideName
from planner.engine.change_plan.schedule.timetable import date_range
from planner.engine.change_plan.task import Task, first_day_of, last_day_of, task_numbers
from planner.engine.core.text.formatting import pluralize
from planner.engine.core.text.name_ranges import natural_sorted

PLACES: dict[SideName, str] = {"existing": "the existing hosts", "cluster": "the new cluster"}


@dataclass(frozen=True, slots=True)
class UnprotectedPeriod:
    """Consecutive tasks, and the waits between them, in which one side has no failover.

    A period without a ``side`` covers both. ``today`` has the hosts before the project, and
    ``most_on_one_server`` counts the VMs that the failure of a single server can stop.
    """

    side: SideName | None
    tasks: tuple[Task, ...] = field(repr=False)
    vms: tuple[str, ...]
    today: Side = field(repr=False)
    most_on_one_server: int

    @property
    def is_as_today(self) -> bool:
        """Return whether the VMs had no failover before the project either."""
        return self.today.is_unprotected

    @property
    def crowding(self) -> str:
        """Return a sentence if VMs that never had failover are more exposed than they are today."""
        count = self.most_on_one_server
        if not self.is_as_today or count <= self.today.most_on_one_server:
            return ""
        vms = f"up to {count:,} VMs"
        if count == len(self.today.vms):
            vms = "both VMs" if count == 2 else f"all {count:,} VMs"
        return f"Unlike today, {vms} share one server for part of that time."

    @property
    def starts_on(self) -> datetime.date | None:
        return first_day_of(self.tasks)

    @property
    def ends_on(self) -> datetime.date | None:
        return last_day_of(self.tasks)

    @property
    def statement(self) -> str:
        when = task_numbers(self.tasks)
        if self.starts_on and self.ends_on:
            when += f" ({date_range(self.starts_on, self.ends_on)})"
        vms = f"up to {pluralize(len(self.vms), 'VM')}"
        if len(self.vms) == 1:  # This is usually vCenter, after the last wave.
            vms = describe_vms(self.tasks[0].before, self.vms)
        is_unchanged = self.is_as_today and self.side != "cluster"
        as_today = ", as is the case today" if is_unchanged else ""
        place = f" on {PLACES[self.side]}" if self.side else ""
        sentence = f"During {when}, there is no failover for {vms}{place}{as_today}."
        return f"{sentence} {self.crowding}".strip()

    def as_json(self) -> dict[str, Any]:
        return {
            "side": self.side,
            "tasks": [task.number for task in self.tasks],
            "vms": list(self.vms),
            "starts_on": self.starts_on.isoformat() if self.starts_on else None,
            "ends_on": self.ends_on.isoformat() if self.ends_on else None,
            "as_today": self.is_as_today,
            "statement": self.statement,
        }


def unprotected_periods(tasks: Sequence[Task]) -> tuple[UnprotectedPeriod, ...]:
    today = tasks[0].sides if tasks else None
    if today is None:
        return ()
    periods = []
    for side in get_args(SideName):
        for run in _runs(tasks, side):
            states = [task.sides.named(side) for task in run if task.sides]
            vms = tuple(natural_sorted({vm for state in states for vm in state.vms}))
            most = max(state.most_on_one_server for state in states)
            periods.append(UnprotectedPeriod(side, run, vms, today.existing, most))
    return tuple(sorted(periods, key=lambda period: period.tasks[0].number))


def count_unprotected_vms(periods: Sequence[UnprotectedPeriod]) -> int:
    return len({name for period in periods for name in period.vms})


def joined_periods(periods: Sequence[UnprotectedPeriod]) -> list[UnprotectedPeriod]:
    """Join the periods that overlap, for summaries that need not tell the two sides apart."""
    joined: list[UnprotectedPeriod] = []
    for period in periods:
        if joined and period.tasks[0].number <= joined[-1].tasks[-1].number:
            joined[-1] = _join(joined[-1], period)
        else:
            joined.append(period)
    return joined


def _join(first: UnprotectedPeriod, second: UnprotectedPeriod) -> UnprotectedPeriod:
    later_tasks = (task for task in second.tasks if task.number > first.tasks[-1].number)
    return replace(
        first,
        side=None,
        tasks=(*first.tasks, *later_tasks),
        vms=tuple(natural_sorted({*first.vms, *second.vms})),
        most_on_one_server=max(first.most_on_one_server, second.most_on_one_server),
    )


def _runs(tasks: Sequence[Task], name: SideName) -> Iterator[tuple[Task, ...]]:
    """Yield each period's tasks. The task that restores failover still belongs to it."""
    run: list[Task] = []
    for task in tasks:
        if task.sides is None or task.sides_after is None:
            continue
        if run or task.sides.named(name).is_unprotected:
            run.append(task)
        if run and not task.sides_after.named(name).is_unprotected:
            yield tuple(run)
            run = []
    if run:
        yield tuple(run)
