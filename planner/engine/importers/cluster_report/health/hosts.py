"""Checks each node's system drive and the date of its last update."""

from planner.engine.core.paths import path
from planner.engine.core.text.formatting import date, short_gib
from planner.engine.importers.cluster_report.health.states import report_state
from planner.engine.importers.cluster_report.reading import GIB, Reading
from planner.engine.importers.cluster_report.report import Answers, Values

MIN_FREE_GIB = 10
MAX_DAYS_WITHOUT_UPDATE = 90


def check_hosts(reading: Reading) -> None:
    for node, answers in reading.nodes:
        _check_system_drive(reading, node["name"], answers)
        _check_updates(reading, node["name"], answers)


def _check_system_drive(reading: Reading, name: str, answers: Answers) -> None:
    system = answers.one("Win32_OperatingSystem") or Values({})
    letter = system.folded("SystemDrive")[:1] or "c"
    free_bytes = None
    for volume in answers.rows("Get-Volume") or ():
        if volume.folded("DriveLetter") == letter and volume.number("Size"):
            free_bytes = volume.number("SizeRemaining")
    if free_bytes is None:
        reading.health.record("system_drive_full", path("nodes", name), None)
        return
    free = short_gib(free_bytes / GIB)
    report_state(
        reading,
        "system_drive_full",
        path("nodes", name),
        free_bytes < MIN_FREE_GIB * GIB,
        part=f"The system drive of {name}",
        problem=f"has only {free} free",
        detail=f"It had {free} free.",
    )


def _check_updates(reading: Reading, name: str, answers: Answers) -> None:
    """Check the newest update. An update without a date may be the newest one."""
    updates = answers.rows("Get-HotFix") or ()
    days = [day for update in updates if (day := update.day("InstalledOn"))]
    if not days:
        return
    is_overdue = (reading.report.read_at.date() - max(days)).days >= MAX_DAYS_WITHOUT_UPDATE
    if is_overdue and len(days) < len(updates):
        return
    report_state(
        reading,
        "updates_overdue",
        path("nodes", name),
        is_overdue,
        part=name,
        problem=f"was last updated on {date(max(days))}",
        detail=f"The last update was installed on {date(max(days))}.",
        is_minor=True,
    )
