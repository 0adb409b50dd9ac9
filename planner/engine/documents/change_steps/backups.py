"""Pauses the backup jobs for only the part of a task that could break a running backup."""

from collections.abc import Iterable

from planner.engine.documents.build_steps.model import Step, once

CONSOLE = "the backup console"
DISRUPTIONS = {
    "check-upgrade-readiness",
    "stop-vms",
    "drain-node",
    "retire-drives",
    "add-node",
    "remove-node",
    "disconnect-iscsi",
    "recable",
    "test-switches",
}
RETURNS_TO_SERVICE = {"connect-iscsi", "resume-node", "put-into-service", "start-vms"}
PAUSE = once(
    "Pause the backups",
    CONSOLE,
    key="pause-backups",
    how="Check that the last backup of every VM has succeeded, and pause the jobs. If you stop for "
    "the day, resume them until you return.",
    expected="No backup is running.",
)
RESUME = once(
    "Resume the backups",
    CONSOLE,
    key="resume-backups",
    how="Resume the jobs, and run any that were missed.",
    expected="Every job is scheduled again.",
)


def with_backups_paused(steps: Iterable[Step]) -> list[Step]:
    work = list(steps)
    first = last = None
    for index, step in enumerate(work):
        if first is None and step.action in DISRUPTIONS:
            first = index
        if step.action in DISRUPTIONS | RETURNS_TO_SERVICE:
            last = index
        elif step.action == "check-pool":  # From here on, the pool can take days to rebalance.
            break
    if first is None or last is None:
        return work
    return [*work[:first], PAUSE, *work[first : last + 1], RESUME, *work[last + 1 :]]
