"""One task of a change or a migration."""

import datetime
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from typing import Any, Literal

from planner.engine.analysis.failures.components import Component
from planner.engine.analysis.placement.drain import Drain
from planner.engine.analysis.placement.processors import processor_mismatches
from planner.engine.analysis.plan_field import PlanField
from planner.engine.change_plan.edits.optional_tests import OptionalTest
from planner.engine.change_plan.kept_hosts.sides import Sides
from planner.engine.change_plan.kept_hosts.work import EmptyHost, ReuseHost
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.schedule.timetable import (
    AS_SOON_AS_POSSIBLE,
    date_range,
    days_between,
)
from planner.engine.change_plan.work import AddNode, Kind, Own, RetireCluster, VisitNode, Work
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list, pluralize
from planner.engine.schema.work import Neighbor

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
    client_summary: str = ""  # The summary again, if part of it is only for the consultant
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
    is_urgent: bool = False
    window_of: Neighbor | None = None  # The consultant keeps it in that task's window.
    window: datetime.date | None = None
    starts_on: datetime.date | None = None
    ends_on: datetime.date | None = None
    starts_at: datetime.datetime | None = None
    planned_on: datetime.date | None = None  # the first day, had all work been done on time
    is_done: bool = False
    note: str = ""
    client_note: str = ""  # The note again, if the proposal prints it
    done_by: str = ""  # Somebody other than the consultant's firm
    is_estimate: bool = False  # The consultant has stated the downtime.
    optional_tests: tuple[OptionalTest, ...] = ()
    sides: Sides | None = field(default=None, repr=False)  # only with kept hosts
    unedited: Task | None = field(default=None, repr=False)

    @property
    def kind(self) -> Kind:
        return self.work.kind

    @property
    def is_own(self) -> bool:
        return self.kind == "own"

    @property
    def is_failure_test(self) -> bool:
        return self.kind == "validate" and self.needs_window

    @property
    def is_repair(self) -> bool:
        return self.kind == "repair"

    @property
    def stops_vms(self) -> bool:
        """Return whether any VM is known to stop."""
        return self.downtime in ("some", "all")

    @property
    def outage_days(self) -> list[datetime.date]:
        """Return the days on which VMs may stop, as far as the task has dates."""
        if self.downtime == "none" or not (self.starts_on and self.ends_on):
            return []
        return days_between(self.starts_on, self.ends_on)

    @property
    def sides_after(self) -> Sides | None:
        return self.work.sides_after if isinstance(self.work, ReuseHost) else self.sides

    @property
    def is_due_now(self) -> bool:
        """Return whether the task has no date only because it should not wait for its turn."""
        return self.starts_on is None and self.planned_on is not None

    @property
    def when(self) -> str:
        """Return a phrase such as "8 to 10 March 2027", or "" without dates."""
        if self.is_due_now:
            return AS_SOON_AS_POSSIBLE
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
        if isinstance(self.work, MoveVms | ReuseHost):
            return self.work.retired_vms
        return self.work.vms if isinstance(self.work, RetireCluster) else ()

    @property
    def downtime_label(self) -> str:
        if self.is_estimate:
            return f"{DOWNTIME_LABELS[self.downtime]} (estimate)"
        if self.is_failure_test:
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
            "host": _host_json(self.work) if isinstance(self.work, EmptyHost | ReuseHost) else None,
            "sides": self.sides.as_json() if self.sides else None,
        }


def _host_json(work: EmptyHost | ReuseHost) -> dict[str, Any]:
    moves = [{"vm": move.vm, "to": move.target, "live": not move.cause} for move in work.moves]
    return {"name": work.host.name, "node": work.node.name, "moves": moves}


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


def first_day_of(tasks: Iterable[Task]) -> datetime.date | None:
    """Return the earliest day, which need not be the first task's if work was done out of order."""
    return min(filter(None, (task.starts_on or task.planned_on for task in tasks)), default=None)


def last_day_of(tasks: Iterable[Task]) -> datetime.date | None:
    return max(filter(None, (task.ends_on for task in tasks)), default=None)
