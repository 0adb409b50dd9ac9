"""Computes the version of the rule pack, which shows whether a stored verdict is current."""

from __future__ import annotations

import datetime
import hashlib
from functools import cache
from pathlib import Path

from planner.engine.core.dates.lifecycle import last_lifecycle_change
from planner.engine.rules.base import PACK_DATE
from planner.paths import PACKAGE, source_files

PACK_FOLDERS = (
    "planner/engine/analysis",
    "planner/engine/core",
    "planner/data",
    "planner/engine/former_wording",
    "planner/engine/rules",
    "planner/engine/schema",
)


def pack_version(today: str = "") -> str:
    """Return the version of the rule pack on the given ISO date, which defaults to today.

    The pack version changes when the rules change, and on each date when the support status of a
    Windows Server version changes. Either can affect a verdict, so stored verdicts are checked
    again when the pack version changes.
    """
    day = today or datetime.datetime.now(datetime.UTC).astimezone().date().isoformat()
    return f"{max(PACK_DATE, last_lifecycle_change(day))}-{_digest()}"


@cache
def _digest(root: Path = PACKAGE.parent) -> str:
    """Return a short hash of the code and data that verdicts depend on."""
    digest = hashlib.sha256()
    for folder in PACK_FOLDERS:
        for file in source_files(root / folder):
            digest.update(file.relative_to(root).as_posix().encode())
            digest.update(file.read_bytes())
    return digest.hexdigest()[:10]
