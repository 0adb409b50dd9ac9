"""Recognition of clustered backup clients by product name, for use in rules."""

import re

IBM_CLIENT = re.compile(r"\btsm\b|\btivoli\b|\b(?:spectrum|storage) protect\b", re.IGNORECASE)
BACKUP_CLIENT = re.compile(r"backup|networker|commvault|data protector", re.IGNORECASE)
CLUSTERED = re.compile(r"\bcluster(?:ed)?\b|\bgeneric (?:service|application)\b", re.IGNORECASE)


def is_clustered_backup(role: str) -> bool:
    """Return whether the host role is a backup client that fails over between cluster nodes."""
    return bool(IBM_CLIENT.search(role) or (BACKUP_CLIENT.search(role) and CLUSTERED.search(role)))
