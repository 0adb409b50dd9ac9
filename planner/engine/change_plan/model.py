"""The ordered tasks that lead from a running cluster to the planned one."""

import datetime
from collections.abc import Iterable
from dataclasses import dataclass, replace

from planner.engine.analysis.plan_field import PlanField
from planner.engine.analysis.unnamed_vms import describe_vms
from planner.engine.change_plan.edits.optional_tests import OptionalTest
from planner.engine.change_plan.kept_hosts.periods import UnprotectedPeriod, unprotected_periods
from planner.engine.change_plan.kept_hosts.sides import Sides
from planner.engine.change_plan.kept_hosts.work import EnableCompatibility, ReuseHost
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.schedule.timetable import Timetable
from planner.engine.change_plan.task import (
    DOWNTIME_LABELS,
    DomainOutage,
    Downtime,
    Task,
    first_day_of,
    last_day_of,
    moves_to_new_processors,
    task_numbers,
)
from planner.engine.change_plan.work import (
    Prepare,
)
from planner.engine.core.text.formatting import and_list, gib, hours, pluralize
from planner.engine.core.text.name_ranges import natural_sorted
from planner.engine.rules.report import Finding
from planner.engine.schema import Network

__all__ = [
    "DOWNTIME_LABELS", "ChangePlan", "Confirmation", "DomainOutage", "Downtime", "NewCluster",
    "Task", "TemporaryVlan", "moves_to_new_processors", "task_numbers",
]  # fmt: skip


@dataclass(frozen=True, slots=True)
class TemporaryVlan:
    """A network that the link between two switches carries only during the work.

    It is needed from the start of task ``first_task``. With ``needs_cable``, the link itself is
    temporary too.
    """

    network: Network
    switches: tuple[str, str]
    first_task: int
    needs_cable: bool = False


@dataclass(frozen=True, slots=True)
class Confirmation:
    """An assumption behind the stated downtime. ``how`` to check it is a sentence or a command."""

    key: str
    statement: str
    how: str
    is_command: bool = False
    client_statement: str = ""  # the statement's figures without the names of hosts


@dataclass(frozen=True, slots=True)
class NewCluster:
    """Why a change needs a new cluster, and what that must not share with the running one.

    ``shortfalls`` describe the arrays that cannot hold the volumes of both, and the way out.
    """

    reason: str
    conflicts: tuple[str, ...] = ()
    shortfalls: tuple[str, ...] = ()
    may_lack_features: bool = False  # Its processors may refuse running VMs.


@dataclass(frozen=True, kw_only=True)
class ChangePlan:
    """The tasks of a change. There are none if nothing takes work, or if the change is blocked.

    ``blockers`` are the findings that the change introduces. ``obstacles`` say in sentences why no
    safe order exists, and what to do about it. ``order_refusal`` says why the tasks are not in the
    consultant's order, and ``omissions`` are the tests that the consultant leaves out.
    """

    tasks: tuple[Task, ...] = ()
    temporary_vlans: tuple[TemporaryVlan, ...] = ()
    confirmations: tuple[Confirmation, ...] = ()
    blockers: tuple[Finding, ...] = ()
    obstacles: tuple[str, ...] = ()
    new_cluster: NewCluster | None = None
    suggested_order: tuple[str, ...] = ()  # keys
    order_refusal: str = ""
    order_adds_downtime: bool = False
    omissions: tuple[OptionalTest, ...] = ()
    omitted_validation: Task | None = None
    timetable: Timetable | None = None

    def find(self, key: str) -> Task | None:
        return next((task for task in self.tasks if task.key == key), None)

    @property
    def starts_on(self) -> datetime.date | None:
        return first_day_of(self.tasks)

    @property
    def ends_on(self) -> datetime.date | None:
        return last_day_of(self.tasks)

    @property
    def retirement(self) -> Task | None:
        return next((task for task in reversed(self.tasks) if task.kind == "retire_cluster"), None)

    @property
    def rollback_until(self) -> datetime.date | None:
        """Return the day from which no wave can be rolled back."""
        waves = self.waves if self.keeps_hosts else self.waves[-1:]
        return max(filter(None, map(self.rollback_deadline, waves)), default=None)

    def rollback_end(self, wave: Task) -> Task | None:
        """Return the task that erases what a wave's rollback needs, or updates its VMs."""
        for task in self.tasks:
            if _updates_vms_of(task, wave):
                return task
            if isinstance(task.work, ReuseHost) and wave.key in task.work.ends_rollback_of:
                return task
        return self.retirement

    def rollback_deadline(self, wave: Task) -> datetime.date | None:
        end = self.rollback_end(wave)
        return end.starts_on if end else None

    @property
    def keeps_hosts(self) -> bool:
        return bool(self.tasks) and self.tasks[0].sides is not None

    @property
    def point_of_no_return(self) -> Task | None:
        """Return the task after which the VMs can no longer all return to the existing hosts."""
        for task in self.tasks:
            is_restart = isinstance(task.work, EnableCompatibility)
            if is_restart and any(_updates_vms_of(task, wave) for wave in self.waves):
                return task
            if isinstance(task.work, ReuseHost) and task.work.ends_full_rollback:
                return task
        return self.retirement

    @property
    def no_return_statement(self) -> str:
        """Return a sentence about the point of no return, if the migration keeps hosts."""
        task = self.point_of_no_return
        if task is None or not self.keeps_hosts:
            return ""
        when = f" ({task.when})" if task.when else ""
        if isinstance(task.work, EnableCompatibility):
            return f"Once task {task.number}{when} updates its VMs, they cannot be rolled back."
        hosts = task.work.host.name if isinstance(task.work, ReuseHost) else "the remaining hosts"
        result = "no VM can" if task is self.last_host_task else "the VMs can no longer all"
        return f"Once task {task.number}{when} erases {hosts}, {result} be rolled back."

    @property
    def last_host_task(self) -> Task | None:
        """Return the task that takes the last existing host out of service."""
        for task in self.tasks:
            if isinstance(task.work, ReuseHost) and task.work.is_last_host:
                return task
        return self.retirement

    @property
    def periods_without_failover(self) -> tuple[UnprotectedPeriod, ...]:
        return unprotected_periods(self.tasks)

    def sides_before(self, task: Task) -> Sides | None:
        return self.tasks[task.number - 2].sides_after if task.number > 1 else task.sides

    @property
    def calculated_tasks(self) -> tuple[Task, ...]:
        return tuple(task for task in self.tasks if not task.is_own)

    @property
    def is_blocked(self) -> bool:
        return bool(self.blockers or self.obstacles)

    @property
    def shortfalls(self) -> tuple[str, ...]:
        return self.new_cluster.shortfalls if self.new_cluster else ()

    @property
    def waves(self) -> tuple[Task, ...]:
        return tuple(task for task in self.tasks if task.kind == "move_vms")

    @property
    def vm_moves(self) -> tuple[MoveVms, ...]:
        """Return the work of the ``waves``."""
        return tuple(task.work for task in self.tasks if isinstance(task.work, MoveVms))

    @property
    def stops_all_in_waves(self) -> bool:
        """Return whether every VM stops on its way to a new cluster, but never all at once."""
        if not self.waves or any(task.downtime == "all" for task in self.tasks):
            return False
        stopped_count = sum(len(wave.stopped_vms) for wave in self.waves)
        return 0 < stopped_count == sum(len(wave.vms) for wave in self.vm_moves)

    @property
    def blocking_reasons(self) -> tuple[str, ...]:
        return (*dict.fromkeys(finding.message for finding in self.blockers), *self.obstacles)

    @property
    def downtime(self) -> Downtime:
        """Return the worst downtime of any task. Only ``all`` is worse than ``unknown``."""
        if self.is_blocked:
            return "unknown"
        if self.stops_all_in_waves:
            return "all"
        downtimes: list[Downtime] = ["none", *(task.downtime for task in self.tasks)]
        return max(downtimes, key=list(DOWNTIME_LABELS).index)

    @property
    def stopped_vms(self) -> tuple[str, ...]:
        return tuple(natural_sorted({vm for task in self.tasks for vm in task.stopped_vms}))

    @property
    def memory_to_free_gib(self) -> int:
        """Return the largest shortfall of memory, or 0 if any task must stop particular VMs."""
        amounts = [task.memory_to_free_gib for task in self.tasks if task.stopped_vms]
        return max(amounts, default=0) if all(amounts) and not self.stops_unnamed_vms else 0

    @property
    def stops_unnamed_vms(self) -> bool:
        """Return whether VMs are expected to stop that ``stopped_vms`` may lack."""
        return any(
            (task.is_estimate or task.has_guessed_vms) and task.downtime == "some"
            for task in self.tasks
        )

    @property
    def stops_vms(self) -> bool:
        return self.downtime == "all" or bool(self.stopped_vms) or self.stops_unnamed_vms

    @property
    def missing_values(self) -> tuple[PlanField, ...]:
        return tuple(dict.fromkeys(value for task in self.tasks for value in task.missing_values))

    @property
    def vms_to_stop(self) -> str:
        """Return a phrase such as "4 VMs", for a change that stops only some."""
        if self.memory_to_free_gib:
            return f"VMs with at least {gib(self.memory_to_free_gib)} of memory in total"
        if any(task.has_guessed_vms for task in self.tasks):
            return "some VMs"
        vms = pluralize(len(self.stopped_vms), "VM")
        if self.stops_unnamed_vms:
            return f"at least {vms}" if self.stopped_vms else "some VMs"
        return vms

    @property
    def estimate_caveat(self) -> str:
        """Return a sentence if the downtime of any task is stated rather than calculated."""
        tasks = [task for task in self.tasks if task.is_estimate]
        return f"The downtime of {task_numbers(tasks)} is an estimate." if tasks else ""

    @property
    def minutes(self) -> int:
        return sum(task.minutes for task in self.tasks)

    @property
    def duration(self) -> str:
        return hours(self.minutes / 60)

    @property
    def duration_caveat(self) -> str:
        """Return a sentence if ``minutes`` is incomplete."""
        tasks = [task for task in self.tasks if not task.is_duration_known]
        if not tasks:
            return ""
        return f"The estimate excludes copying disks of unknown size in {task_numbers(tasks)}."

    @property
    def window_tasks(self) -> tuple[Task, ...]:
        """Return the tasks to do outside business hours."""
        return tuple(task for task in self.tasks if task.needs_window)

    @property
    def preparation(self) -> Prepare:
        return next((task.work for task in self.tasks if isinstance(task.work, Prepare)), Prepare())

    def describe_vms(self, names: Iterable[str], max_items: int | None = None) -> str:
        """Name or count VMs by their rows at the start, since the waves divide those rows."""
        return describe_vms(self.tasks[0].before, names, max_items)

    def describe_wave(self, wave: MoveVms) -> str:
        return wave.vms_by_place if wave.has_guessed_vms else self.describe_vms(wave.vms)

    def describe_stopped(self, *tasks: Task, max_items: int | None = None) -> str:
        """Name the VMs that some tasks stop, or their volumes if the names would be a guess."""
        names: set[str] = set()
        places = []
        for task in tasks:
            if isinstance(task.work, MoveVms) and task.has_guessed_vms:
                places.append(task.work.vms_by_place)
            else:
                names.update(task.stopped_vms)
        return and_list(filter(None, (self.describe_vms(names, max_items), *places)))

    def after_repairs(self, statement: str) -> str:
        """Qualify a statement about downtime if it holds only once the cluster is repaired."""
        repairs = self.preparation.repairs
        if not repairs:
            return statement
        faults = "fault is" if len(repairs) == 1 else "faults are"
        return f"{statement} This assumes that the current {faults} repaired first."

    @property
    def full_validation(self) -> Task | None:
        return next((task for task in self.tasks if task.kind == "full_validation"), None)

    @property
    def without_full_validation(self) -> ChangePlan:
        """Return the change itself, without the validation that can be scheduled separately."""
        tasks = tuple(task for task in self.tasks if task.kind != "full_validation")
        return replace(self, tasks=tasks)

    @property
    def processor_caveat(self) -> str:
        """Return a sentence if the stated downtime relies on live migration to other processors."""
        change = self.without_full_validation
        has_unproven_waves = bool(self.new_cluster and self.new_cluster.may_lack_features) and any(
            not wave.needs_shutdown for wave in self.vm_moves
        )
        if change.downtime == "all" or not (
            has_unproven_waves or moves_to_new_processors(change.tasks)
        ):
            return ""
        subject = "Any VM that cannot move to the new processors while running"
        if has_unproven_waves:
            return f"{subject} needs a shutdown, which may last until it has moved."
        return f"{subject} needs a short shutdown."

    @property
    def downtime_statement(self) -> str:
        """Return the answer to "Will anything go down?" without the names of the VMs."""
        if self.is_blocked:
            return "The downtime is unknown, because the change cannot be carried out as planned."
        change = self.without_full_validation
        sentences = []
        if stopping := [task for task in change.tasks if task.stops_vms]:
            vms = "All VMs" if change.downtime == "all" else change.vms_to_stop
            verb = "must stop" if len(stopping) == 1 else "must stop at least once"
            if len(stopping) > 1 and all(task.kind == "move_vms" for task in stopping):
                verb = "must stop once, one wave at a time,"
            sentences.append(f"{vms[0].upper()}{vms[1:]} {verb} during {task_numbers(stopping)}.")
        if unknown := [task for task in change.tasks if task.downtime == "unknown"]:
            if unknown[0].kind == "move_vms":
                sentences.append("VMs may have to stop while they move to the new cluster.")
            else:
                sentences.append(f"The downtime of {task_numbers(unknown)} is unknown.")
        if caveat := self.processor_caveat:
            sentences = sentences or ["No downtime is planned for the change itself."]
            sentences.append(caveat)
        if validation := self.full_validation:
            sentences = sentences or ["The change itself stops no VM."]
            vms = "all VMs" if validation.downtime == "all" else "the VMs on the array"
            sentences.append(
                f"Microsoft asks for a full validation afterward (task {validation.number}), which "
                f"stops {vms} and can be scheduled separately."
            )
        statement = self.after_repairs(" ".join(sentences) or "No VM has to stop.")
        return f"{statement} {self.estimate_caveat}".strip()


def _updates_vms_of(task: Task, wave: Task) -> bool:
    if not (isinstance(task.work, EnableCompatibility) and isinstance(wave.work, MoveVms)):
        return False
    # Version 1.5.0 planned this task before the waves, where it updated no VM.
    was_done_on_hosts = task.ends_on and wave.starts_on and task.ends_on < wave.starts_on
    shares_vms = not set(task.work.vms).isdisjoint(wave.work.vms)
    return task.work.updates_versions and shares_vms and not was_done_on_hosts
