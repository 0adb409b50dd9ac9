"""Puts a task for each kind of current fault first, since the others assume a healthy cluster."""

from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple

from planner.engine.change_plan.model import ChangePlan, Task
from planner.engine.change_plan.operations.backlog import cluster_name
from planner.engine.change_plan.task_list import TaskList
from planner.engine.change_plan.wording import describe
from planner.engine.change_plan.work import Repair
from planner.engine.core.grouping import by_key
from planner.engine.core.paths import is_within, path
from planner.engine.core.plan import Plan
from planner.engine.core.running.health import (
    describe_fault,
    faults_preventing_drain,
    serious_faults,
    summarize_faults,
)
from planner.engine.core.running.lasting_faults import subject_after
from planner.engine.schema import Observation
from planner.engine.schema.health import FaultKind

# Despite these faults, the VMs can still leave the hardware that a change retires.
ENDED_BY_REPLACEMENT = ("witness_offline", "path_lost", "link_down", "session_not_persistent")
DO_NOT_WAIT = "Do this as soon as possible. The later tasks rely on it."
MINUTES_PER_FURTHER_PART = 30
MAX_TIMED_PARTS = 8  # Any more share a cause, or are repaired in parallel.


class RepairType(NamedTuple):
    """``minutes`` is an allowance for diagnosing and repairing one part, without any waiting."""

    title: str
    minutes: int


# An evaluation edition has no repair, because it needs a license and perhaps a new installation.
REPAIRS: dict[FaultKind, RepairType] = {
    "volume_offline": RepairType("Bring the offline storage online", 120),
    "node_down": RepairType("Bring every node back into the cluster", 240),
    "storage_disconnected": RepairType("Reconnect the storage", 120),
    "witness_offline": RepairType("Repair the witness", 60),
    "pool_unhealthy": RepairType("Repair the storage pool", 120),
    "vm_failed": RepairType("Recover each failed VM", 60),
    "network_down": RepairType("Repair the cluster network", 120),
    "path_lost": RepairType("Restore the storage paths", 60),
    "link_down": RepairType("Restore each lost link", 60),
    "drive_unhealthy": RepairType("Check or replace each unhealthy drive", 120),
    "cluster_name_offline": RepairType("Bring the cluster name online", 60),
    "volume_redirected": RepairType("Restore direct access to the storage", 60),
    "session_not_persistent": RepairType("Make the iSCSI sessions persistent", 30),
    "other": RepairType("Repair the reported fault", 120),
    "system_drive_full": RepairType("Free up system drive space", 30),
    "replica_unhealthy": RepairType("Repair the replication", 60),
    "old_checkpoints": RepairType("Delete old checkpoints", 30),
    "node_paused": RepairType("Resume each paused node", 30),
}


def needs_repairs(today: Plan) -> bool:
    faults = (*faults_preventing_drain(today), *serious_faults(today))
    return any(fault.kind in REPAIRS for fault in faults)


def with_repairs(plan: Plan, change: ChangePlan) -> ChangePlan:
    """Insert the repairs before the preparation, whose checks need a healthy cluster."""
    today = plan.baseline
    if today is None or not today.observed or not change.tasks:
        return change
    preparation, *later = change.tasks
    required = tuple(
        fault
        for fault in faults_preventing_drain(today)
        if not _is_replaced_in_time(plan, fault, later)
    )
    to_repair, others = list(required), []
    for fault in serious_faults(today):
        if fault in required:
            continue
        if fault.kind in REPAIRS and subject_after(plan, fault):
            to_repair.append(fault)
        else:
            others.append(fault)

    repairs = [
        _repair_task(Repair(tuple(faults), holds_up_work=faults[0] in required), preparation.before)
        for faults in by_key((fault.kind, fault) for fault in to_repair).values()
    ]
    work = replace(change.preparation, repairs=required, other_faults=tuple(others))
    preparation = replace(preparation, work=work, summary=describe(work, preparation.after).summary)
    schedule = TaskList(today)
    schedule.extend((*repairs, preparation, *later))
    vlans = tuple(
        replace(vlan, first_task=vlan.first_task + len(repairs)) for vlan in change.temporary_vlans
    )
    return replace(change, tasks=tuple(schedule.tasks), temporary_vlans=vlans)


def prepared_cluster(tasks: Sequence[Task]) -> Plan:
    """Return the running cluster as the tasks after the preparation find it."""
    return next(task.after for task in tasks if task.kind == "prepare")


def _repair_task(work: Repair, cluster: Plan) -> Task:
    first = work.faults[0]
    title, minutes = REPAIRS[first.kind]
    minutes += MINUTES_PER_FURTHER_PART * len(work.faults[1:MAX_TIMED_PARTS])
    return Task(
        number=0,
        key=f"{work.kind}.{first.kind}",
        work=work,
        subject=cluster_name(cluster),
        title=title,
        summary=describe_fault(first) if len(work.faults) == 1 else summarize_faults(work.faults),
        before=cluster,
        after=cluster,
        minutes=minutes,
        attended_minutes=minutes,
        downtime_minutes=0,
        is_urgent=True,
        reason=DO_NOT_WAIT if work.holds_up_work else "",
    )


def _is_replaced_in_time(plan: Plan, fault: Observation, tasks: Sequence[Task]) -> bool:
    """Return whether a broken part is replaced before any task relies on redundancy."""
    if fault.kind not in ENDED_BY_REPLACEMENT or subject_after(plan, fault):
        return False
    for task in tasks:
        if task.kind == "set_witness" and fault.kind == "witness_offline":
            return True
        if task.kind == "remove_node" and is_within(fault.subject, path("nodes", task.subject)):
            return True
        if task.kind == "move_vms":
            return True
        if task.down or task.drain or task.needs_window:
            return False
    return False
