"""The verdict's badge, which is green only if nothing qualifies the verdict Supported."""

from typing import NamedTuple

from planner.engine.core.text.formatting import VERDICT_WORDS
from planner.engine.documents.chapters.design.verdict_reason import (
    IF_CERTIFIED_WITH_RISKS,
    SUPPORT_ENDED,
    WITH_RISKS,
)

MIGRATION_BLOCKED = "Valid, but migration blocked"


class Badge(NamedTuple):
    """``tone`` replaces the verdict's own color, and ``note`` is what the label has no room for."""

    verdict: str
    label: str
    tone: str = ""
    note: str = ""


def badge(
    verdict: str,
    *,
    has_risks: bool,
    is_unchecked: bool,
    has_ended: bool = False,
    is_refused: bool = False,
) -> Badge:
    """Return the badge, qualified by risks, certification, ended support or a refused migration."""
    if verdict == "supported" and (is_refused or has_ended):
        note = "Certification not checked" if is_unchecked else ""
        return Badge(verdict, MIGRATION_BLOCKED if is_refused else SUPPORT_ENDED, "warning", note)
    if verdict == "supported" and has_risks:
        return Badge(verdict, IF_CERTIFIED_WITH_RISKS if is_unchecked else WITH_RISKS, "warning")
    if verdict == "supported" and is_unchecked:
        return Badge(verdict, "Supported if certified", "neutral")
    return Badge(verdict, VERDICT_WORDS[verdict])
