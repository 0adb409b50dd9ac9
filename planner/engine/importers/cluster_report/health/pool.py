"""Checks the storage pool, its virtual disks and its drives."""

from planner.engine.core.paths import path
from planner.engine.core.text.formatting import join_names, pluralize
from planner.engine.importers.cluster_report.health.states import (
    NODE_PAUSED,
    STORAGE_UNHEALTHY,
    States,
    nodes_in_state,
    report_state,
    required_rows,
)
from planner.engine.importers.cluster_report.reading import Reading, RemarkKind
from planner.engine.importers.cluster_report.report import Values

# "Unknown" means that a pool is read-only, or that a drive does not respond.
UNHEALTHY_OR_UNKNOWN: States = STORAGE_UNHEALTHY | {"unknown": True, 5: True}
WARNING = ("warning", "1")
IN_MAINTENANCE = {"in maintenance mode", "starting maintenance mode", "stopping maintenance mode"}
DETACHED_BY_POLICY: States = {"bypolicy": True, 2: True}


def check_pool(reading: Reading) -> None:
    if reading.plan["storage"].get("type") != "storage_spaces_direct":
        return
    for pool in required_rows(reading, reading.cluster, "Get-StoragePool"):
        _check_health(reading, pool, UNHEALTHY_OR_UNKNOWN, "storage", "The storage pool")
    for disk in required_rows(reading, reading.cluster, "Get-VirtualDisk"):
        if disk.choice("DetachedReason", DETACHED_BY_POLICY):
            continue
        volume = reading.volumes.get(disk.folded("FriendlyName"))
        subject = path("storage", "volumes", volume) if volume else "storage"
        name = disk.text("FriendlyName")
        part = f"The virtual disk {name}" if name else "A virtual disk"
        _check_health(reading, disk, STORAGE_UNHEALTHY, subject, part)


def _check_health(reading: Reading, row: Values, states: States, subject: str, part: str) -> None:
    is_warning = row.folded("HealthStatus") in WARNING
    is_expected = is_warning and bool(nodes_in_state(reading, NODE_PAUSED))
    report_state(
        reading,
        "pool_unhealthy",
        subject,
        row.choice("HealthStatus", states),
        part=part,
        problem="has reduced resilience" if is_warning else "is not healthy",
        detail="This is expected while a node is paused." if is_expected else None,
        is_minor=is_expected,
    )


def is_retired(drive: Values) -> bool:
    """Return whether the pool has stopped using a drive, which may still report good health."""
    return drive.folded("Usage") in ("retired", "4")


def check_drives(reading: Reading, node: str, drives: list[Values]) -> None:
    """Check a node's pool drives. They report a warning while they are in maintenance mode."""
    subject = path("nodes", node)
    is_paused = node.casefold() in nodes_in_state(reading, NODE_PAUSED)
    faulty_names = []
    retired_count = sum(map(is_retired, drives))
    for drive in drives:
        name = drive.text("SerialNumber") or drive.text("FriendlyName") or "without a name"
        state = drive.folded("HealthStatus")
        is_faulty = drive.choice("HealthStatus", UNHEALTHY_OR_UNKNOWN)
        statuses = {status.casefold() for status in drive.texts("OperationalStatus")}
        if is_retired(drive):
            faulty_names.append(name)
            text = f"Drive {name} in {node} is retired, so it adds no capacity."
            advice = "Replace the drive, or return it to use if it was retired by mistake."
            reading.remark(RemarkKind.FAULT, subject, f"drive {name}", text, advice=advice)
        elif state in WARNING and (is_paused or statuses & IN_MAINTENANCE):
            reading.health.record("drive_unhealthy", subject, None)
        elif is_faulty:
            faulty_names.append(name)
            text = f"Drive {name} in {node} is not healthy (status: {state})."
            advice = "Replace the drive."
            reading.remark(RemarkKind.FAULT, subject, f"drive {name}", text, advice=advice)
        else:
            reading.health.record("drive_unhealthy", subject, is_faulty)
        if state and is_faulty is None:
            text = f"The drive status “{drive.text('HealthStatus')}” on {node} is not known."
            reading.remark(RemarkKind.UNREAD, subject, f"drive status {state}", text)
    if faulty_names:
        noun = "drive" if len(faulty_names) == 1 else "drives"
        detail = f"This affected {noun} {join_names(faulty_names)}."
        if retired_count:
            detail += f" The capacity excludes {pluralize(retired_count, 'retired drive')}."
        reading.health.record("drive_unhealthy", subject, True, detail)
    elif not drives:
        reading.health.record("drive_unhealthy", subject, None)
