"""Recognition of clustered backup clients and in-guest backups by product name."""

import re

from planner.engine.core.plan import Plan

IBM_CLIENT = re.compile(r"\btsm\b|\btivoli\b|\b(?:spectrum|storage) protect\b", re.IGNORECASE)
BACKUP_CLIENT = re.compile(r"backup|networker|commvault|data protector", re.IGNORECASE)
CLUSTERED = re.compile(r"\bcluster(?:ed)?\b|\bgeneric (?:service|application)\b", re.IGNORECASE)
IN_GUEST_BACKUP = re.compile(
    r"\bin(?:side)?[- ](?:the )?(?:guest|vm)s?\b|\bguest[- ](?:level|agent)", re.IGNORECASE
)


def backs_up_inside_guests(plan: Plan) -> bool:
    """Return whether the plan says that backups run inside the VMs, and not on the hosts."""
    return bool(IN_GUEST_BACKUP.search(plan.operations.backup_product or ""))


def is_clustered_backup(role: str) -> bool:
    """Return whether the host role is a backup client that fails over between cluster nodes."""
    return bool(IBM_CLIENT.search(role) or (BACKUP_CLIENT.search(role) and CLUSTERED.search(role)))
