"""Checks each VM's state, checkpoints and replication."""

from planner.engine.core.paths import path
from planner.engine.core.text.formatting import date, pluralize
from planner.engine.importers.cluster_report.health.states import (
    REPLICA_UNHEALTHY,
    ROLE_FAILED,
    States,
    report_state,
    required_rows,
)
from planner.engine.importers.cluster_report.reading import Reading, identifier
from planner.engine.importers.cluster_report.report import Values

VM_CRITICAL: States = {
    **dict.fromkeys(("running", 2, "off", 3, "saved", 6, "paused", 9), False),
    **dict.fromkeys(range(32785, 32793), True),  # critical in every version of Hyper-V
}
IS_REPLICA: States = dict.fromkeys(("replica", 2, "testreplica", 3, "extendedreplica", 4), True)
MIN_CHECKPOINTS_FOR_ADVICE = 2  # A running backup has one.
MIN_CHECKPOINTS_FOR_RISK = 10
MAX_CHECKPOINT_DAYS = 7


def check_vms(reading: Reading) -> None:
    groups = required_rows(reading, reading.cluster, "Get-ClusterGroup")
    roles = {identifier(group.text("VmID")): group for group in groups if group.text("VmID")}
    for answers in reading.report.nodes:
        if "Get-VM" in answers.failed:
            reading.health.is_partial = True
        for vm in required_rows(reading, answers, "Get-VM"):
            name = vm.text("Name") or "VM"
            subject = _subject(reading, name)
            role = roles.pop(identifier(vm.text("Id")), None)
            _check_state(reading, name, subject, _has_failed(vm, role))
            _check_checkpoints(reading, name, subject, vm)
            _check_replication(reading, name, subject, vm)
    for role in roles.values():  # No node lists a VM whose configuration cannot be loaded.
        name = role.text("Name") or "VM"
        if role.choice("State", ROLE_FAILED):
            _check_state(reading, name, _subject(reading, name), True)


def _subject(reading: Reading, name: str) -> str:
    return path("vms", reading.vms.get(name.casefold(), name))


def _has_failed(vm: Values, role: Values | None) -> bool | None:
    results = [vm.folded("State").endswith("critical") or vm.choice("State", VM_CRITICAL)]
    if role is not None:
        results.append(role.choice("State", ROLE_FAILED))
    elif vm.flag("IsClustered"):
        results.append(None)
    if any(results):
        return True
    return None if None in results else False


def _check_state(reading: Reading, name: str, subject: str, has_failed: bool | None) -> None:
    if has_failed is None:  # A remark for each VM would bury the others.
        reading.health.record("vm_failed", subject, None)
        return
    report_state(
        reading,
        "vm_failed",
        subject,
        has_failed,
        part=name,
        problem="has failed or is in a critical state",
    )


def _check_checkpoints(reading: Reading, name: str, subject: str, vm: Values) -> None:
    """Check the longest chain of checkpoints, except for a replica's recovery points.

    Backup products keep replicas as VMs that are off, so such a VM is never more than minor.
    """
    drives = vm.rows("Get-VMHardDiskDrive") or ()
    files = [
        drive for drive in drives if drive.text("Path") and drive.integer("DiskNumber") is None
    ]
    counts = [file.integer("Checkpoints") for file in files]
    if None in counts or vm.rows("Get-VMHardDiskDrive") is None:
        reading.health.record("old_checkpoints", subject, None)
    count = max(filter(None, counts), default=0)
    if not count or vm.choice("ReplicationMode", IS_REPLICA):
        reading.health.record("old_checkpoints", subject, False)
        return
    days = [day for row in vm.rows("Get-VMSnapshot") or () if (day := row.day("CreationTime"))]
    description = pluralize(count, "checkpoint")
    is_old = False
    if days:
        description += f", dating back to {date(min(days))}"
        is_old = (reading.report.read_at.date() - min(days)).days >= MAX_CHECKPOINT_DAYS
    report_state(
        reading,
        "old_checkpoints",
        subject,
        is_old or count >= MIN_CHECKPOINTS_FOR_ADVICE,
        part=name,
        problem=f"has {description}",
        detail=f"It had {description}.",
        is_minor=count < MIN_CHECKPOINTS_FOR_RISK or vm.folded("State") in ("off", "3"),
    )


def _check_replication(reading: Reading, name: str, subject: str, vm: Values) -> None:
    if "ReplicationHealth" not in vm:  # Scripts before version 1.2 did not collect it.
        return
    is_warning = vm.folded("ReplicationHealth") in ("warning", "2")
    report_state(
        reading,
        "replica_unhealthy",
        subject,
        vm.choice("ReplicationHealth", REPLICA_UNHEALTHY),
        part=f"Replication of {name}",
        problem="has a warning" if is_warning else "is in a critical state",
        is_minor=is_warning,
    )
