"""The waves among a plan's tasks, as the Waves page and its downloads list them."""

import datetime
from collections.abc import Iterable
from dataclasses import dataclass

from planner.engine.change_plan import ChangePlan, Task
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.new_cluster.wave_timing import copy_minutes
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import date, hours
from planner.engine.vm_moves.choices import source_platform
from planner.engine.vm_moves.methods import METHODS, MoveMethod, method_for

GUESSED_VMS = "The plan only guesses which VMs are on this wave's volumes. Check them on site."


@dataclass(frozen=True, slots=True)
class ListedWave:
    """``kept_until`` is None if the wave leaves no source VMs behind, or has no date."""

    number: int
    task: Task
    work: MoveVms
    vms: str
    kept_until: datetime.date | None
    rollback_end: Task | None

    @property
    def remarks(self) -> tuple[str, ...]:
        return (*self.work.remarks, GUESSED_VMS) if self.work.has_guessed_vms else self.work.remarks

    @property
    def downtime(self) -> str:
        minutes = self.task.downtime_minutes
        return f"About {hours(minutes / 60)}" if minutes else self.task.downtime_label

    @property
    def copy_hours(self) -> float:
        """Return the time of all copies before, during and after the cutover, without rounding."""
        work = self.work
        outside_cutover_gib = sum(
            vm.data_gib for vm in work.members if METHODS[vm.method].changes_only
        )
        return (work.copy_minutes + copy_minutes(outside_cutover_gib, work.gb_per_hour)) / 60


def listed_waves(change: ChangePlan) -> list[ListedWave]:
    waves = []
    for number, (task, work) in enumerate(zip(change.waves, change.vm_moves, strict=True), 1):
        kept_until = change.rollback_deadline(task) if work.keeps_source else None
        vms, end = change.describe_wave(work), change.rollback_end(task)
        waves.append(ListedWave(number, task, work, vms, kept_until, end))
    return waves


def kept_host_notes(change: ChangePlan) -> dict[int, list[str]]:
    """Return what each task means for failover and rollback if hosts are kept, by its number."""
    if not change.keeps_hosts:
        return {}
    notes = []
    for wave in change.waves:
        if end := change.rollback_end(wave):
            day = f" on {date(end.starts_on)}" if end.starts_on else ""
            notes.append((wave.number, f"The rollback period ends with task {end.number}{day}."))
    if last_chance := change.point_of_no_return:
        notes.append((last_chance.number, change.no_return_statement))
    for period in change.periods_without_failover:
        statement = period.statement
        notes += [(task.number, statement) for task in period.tasks]
    return by_key(notes)


def used_methods(plan: Plan, waves: Iterable[MoveVms]) -> dict[str, MoveMethod]:
    from_vmware = source_platform(plan) == "vmware"
    keys = dict.fromkeys(key for wave in waves for key in wave.methods)
    return {key: method_for(key, from_vmware=from_vmware) for key in keys}
