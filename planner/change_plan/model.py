"""The ordered tasks that lead from a running cluster to the planned one."""

import datetime
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, Literal

from planner.analysis.failures.components import Component
from planner.analysis.placement.drain import Drain
from planner.analysis.placement.processors import processor_mismatches
from planner.analysis.plan_field import PlanField
from planner.analysis.unnamed_vms import describe_vms
from planner.change_plan.new_cluster.move_vms import MoveVms
from planner.change_plan.optional_tests import OptionalTest
from planner.change_plan.timetable import Timetable, date_range
from planner.change_plan.work import AddNode, Kind, Own, Prepare, RetireCluster, VisitNode, Work
from planner.core.formatting import and_list, gib, pluralize
from planner.core.name_ranges import natural_sorted
from planner.core.plan import Plan
from planner.rules.report import Finding
from planner.schema import Network
from planner.schema.work import Neighbor

Downtime = Literal["none", "some", "all", "unknown"]
DomainOutage = Literal["certain", "possible"]
DOWNTIME_LABELS: dict[Downtime, str] = {
    "none": "No downtime",
    "some": "Some VMs stop",
    "unknown": "Downtime unknown",
    "all": "All VMs stop",
}  # mildest first


@dataclass(frozen=True, kw_only=True)
class Task:
    """One piece of work, after which the cluster is stable.

    ``subject`` is the name of the device, or else of the cluster. ``before`` and ``after`` are
    plans without a baseline. ``down`` lists the components of ``before`` that are out of service
    meanwhile, and ``drain`` says where a drained node's VMs go. With ``memory_to_free_gib``, the
    client can choose which VMs stop, and ``stopped_vms`` is only an example.

    The texts are whole sentences, and are empty if there is nothing to say. ``outcome`` explains
    the downtime, ``reason`` the task's place in the order, and ``risk`` what one more failure would
    do. ``way_back`` says how to roll back or, unless ``is_reversible``, why that is impossible.

    The plan refers to a task by its ``key``. If the consultant has edited the task, ``unedited``
    has the calculated values. ``window`` is the date of its maintenance window, and
    ``starts_at`` its own time in that window. Whatever is unknown about its times is None.
    """

    number: int
    key: str = ""
    work: Work = field(repr=False)
    subject: str
    title: str
    summary: str
    before: Plan = field(repr=False)
    after: Plan = field(repr=False)
    minutes: int
    is_duration_known: bool = True  # If not, ``minutes`` omits copying disks of unknown size.
    downtime: Downtime = "none"
    stopped_vms: tuple[str, ...] = ()
    memory_to_free_gib: int = 0
    missing_values: tuple[PlanField, ...] = ()  # They would decide an unknown downtime.
    down: tuple[Component, ...] = ()
    drain: Drain | None = field(default=None, repr=False)
    outcome: str = ""
    reason: str = ""
    risk: str = ""
    way_back: str = ""
    is_reversible: bool = True
    needs_window: bool = False  # VMs may stop or redundancy is reduced
    has_single_path: bool = False  # The work itself leaves a node with one path to an array.
    domain_outage: DomainOutage | None = None  # whether it stops all domain controllers
    attended_minutes: int | None = None
    downtime_minutes: int | None = None
    needs_delivery: bool = False  # It uses something that has to be bought.
    window_of: Neighbor | None = None  # The consultant keeps it in that task's window.
    window: datetime.date | None = None
    starts_on: datetime.date | None = None
    ends_on: datetime.date | None = None
    starts_at: datetime.datetime | None = None
    note: str = ""
    client_note: str = ""  # The note again, if the proposal prints it
    done_by: str = ""  # Somebody other than the consultant's firm
    is_estimate: bool = False  # The consultant has stated the downtime.
    optional_tests: tuple[OptionalTest, ...] = ()
    unedited: "Task | None" = field(default=None, repr=False)

    @property
    def kind(self) -> Kind:
        return self.work.kind

    @property
    def is_own(self) -> bool:
        return self.kind == "own"

    @property
    def is_repair(self) -> bool:
        return self.kind == "repair"

    @property
    def when(self) -> str:
        """Return a phrase such as "8 to 10 March 2027", or "" without dates."""
        return date_range(self.starts_on, self.ends_on) if self.starts_on and self.ends_on else ""

    @property
    def ends_at(self) -> datetime.datetime | None:
        if self.starts_at is None:
            return None
        return self.starts_at + datetime.timedelta(minutes=self.minutes)

    @property
    def advance_copy_minutes(self) -> int:
        """Return the length of an unattended copy that must end before the task starts."""
        return self.work.advance_copy_minutes if isinstance(self.work, MoveVms) else 0

    @property
    def background_copy_minutes(self) -> int:
        """Return the length of an unattended copy that follows the task."""
        return self.work.background_copy_minutes if isinstance(self.work, MoveVms) else 0

    @property
    def background_copy_ends_at(self) -> datetime.datetime | None:
        if self.ends_at is None:
            return None
        return self.ends_at + datetime.timedelta(minutes=self.background_copy_minutes)

    @property
    def has_guessed_vms(self) -> bool:
        """Return whether ``stopped_vms`` only stands for the VMs on some volumes."""
        return isinstance(self.work, MoveVms) and self.work.has_guessed_vms

    @property
    def retired_vms(self) -> tuple[str, ...]:
        if isinstance(self.work, MoveVms):
            return self.work.retired_vms
        return self.work.vms if isinstance(self.work, RetireCluster) else ()

    @property
    def downtime_label(self) -> str:
        if self.is_estimate:
            return f"{DOWNTIME_LABELS[self.downtime]} (estimate)"
        if self.kind == "validate" and self.needs_window:
            return "Maintenance window"
        if self.downtime == "some" and not (self.memory_to_free_gib or self.has_guessed_vms):
            return pluralize(len(self.stopped_vms), "VM stops", "VMs stop")
        return DOWNTIME_LABELS[self.downtime]

    @property
    def mixes_processors(self) -> bool:
        """Return whether the task brings processors whose features may differ from the others'."""
        if isinstance(self.work, AddNode):
            model = self.work.node.processor.model
        elif isinstance(self.work, VisitNode) and self.work.changes_processors:
            model = self.work.new.processor.model
        else:
            return False
        is_alike = model and all(node.processor.model == model for node in self.before.nodes)
        return not (is_alike or self.after.live_migration.processor_compatibility)

    def as_json(self) -> dict[str, Any]:
        return {
            "number": self.number,
            "key": self.key,
            "kind": self.kind,
            "subject": self.subject,
            "title": self.title,
            "summary": self.summary,
            "downtime": self.downtime,
            "stopped_vms": list(self.stopped_vms),
            "memory_to_free_gib": self.memory_to_free_gib,
            "minutes": self.minutes,
            "duration_known": self.is_duration_known,
            "needs_window": self.needs_window,
            "window": self.window.isoformat() if self.window else None,
            "starts_on": self.starts_on.isoformat() if self.starts_on else None,
            "ends_on": self.ends_on.isoformat() if self.ends_on else None,
            "attended_minutes": self.attended_minutes,
            "downtime_minutes": self.downtime_minutes,
            "needs_delivery": self.needs_delivery,
            "downtime_estimated": self.is_estimate,
            "instructions": self.work.instructions if isinstance(self.work, Own) else "",
            "note": self.note,
            "done_by": self.done_by,
            "outcome": self.outcome,
            "reason": self.reason,
            "risk": self.risk,
            "rollback": self.way_back,
            "reversible": self.is_reversible,
            "retired_vms": list(self.retired_vms),
            "wave": _wave_json(self.work) if isinstance(self.work, MoveVms) else None,
        }


def _wave_json(wave: MoveVms) -> dict[str, Any]:
    return {
        "vms": list(wave.vms),
        "vms_guessed": wave.has_guessed_vms,
        "pilot": wave.is_pilot,
        "copied_gib": round(wave.data_gib) if wave.is_size_known else None,
        "gb_per_hour": wave.gb_per_hour,
        "handed_over_volumes": [volume.name for volume, _ in wave.volumes],
        "name": wave.name,
        "method": wave.method,
        "method_label": wave.method_label,
        "live": not wave.needs_shutdown,
        "advance_copy_minutes": wave.advance_copy_minutes,
        "background_copy_minutes": wave.background_copy_minutes,
        "remarks": list(wave.remarks),
        "members": [member.as_json() for member in wave.members],
    }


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
    timetable: Timetable | None = None

    def find(self, key: str) -> Task | None:
        return next((task for task in self.tasks if task.key == key), None)

    @property
    def starts_on(self) -> datetime.date | None:
        return self.tasks[0].starts_on if self.tasks else None

    @property
    def ends_on(self) -> datetime.date | None:
        return self.tasks[-1].ends_on if self.tasks else None

    @property
    def retirement(self) -> Task | None:
        return next((task for task in reversed(self.tasks) if task.kind == "retire_cluster"), None)

    @property
    def rollback_until(self) -> datetime.date | None:
        """Return the day on which the old hosts are retired, which ends every wave's rollback."""
        return self.retirement.starts_on if self.retirement else None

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
    def without_full_validation(self) -> "ChangePlan":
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
        return "Any VM that cannot move to the new processors while running needs a short shutdown."

    @property
    def downtime_statement(self) -> str:
        """Return the answer to "Will anything go down?" without the names of the VMs."""
        if self.is_blocked:
            return "The downtime is unknown, because the change cannot be carried out as planned."
        change = self.without_full_validation
        sentences = []
        if stopping := [task for task in change.tasks if task.downtime in ("some", "all")]:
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


def moves_to_new_processors(tasks: Sequence[Task]) -> bool:
    """Return whether a drain expects running VMs to move to processors of another model.

    That usually works, but a newer processor can lack a feature that an older one has.
    """
    new_nodes: list[str] = []
    for task in tasks:
        if task.drain and task.downtime != "all" and task.subject not in new_nodes:
            for target in new_nodes:
                mismatch = processor_mismatches(task.before).get((task.subject, target))
                if mismatch is None or mismatch.missing:
                    return True
        if task.mixes_processors:
            new_nodes.append(task.subject)
    return False


def task_numbers(tasks: list[Task] | tuple[Task, ...]) -> str:
    """Refer to tasks in a sentence, as in ``task 2``, ``tasks 2 and 5`` or ``tasks 3 to 6``."""
    numbers = [task.number for task in tasks]
    if len(numbers) > 2 and numbers[-1] - numbers[0] == len(numbers) - 1:
        return f"tasks {numbers[0]} to {numbers[-1]}"
    return f"{'task' if len(numbers) == 1 else 'tasks'} {and_list(map(str, numbers))}"
