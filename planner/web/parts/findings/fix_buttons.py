"""The fix buttons shown next to findings, and the keys that identify findings in URLs."""

import hashlib
from collections.abc import Iterable
from dataclasses import dataclass
from itertools import islice

from planner.engine.core.plan import Plan
from planner.engine.rules import Finding
from planner.engine.rules.fixes import Fix, fixes_for

MAX_CHECKED = 20  # findings per line that are checked for available fixes


@dataclass(frozen=True, slots=True)
class FixButton:
    fix: Fix
    rule_id: str

    @property
    def token(self) -> str:
        return f"{self.fix.name}:{self.rule_id}"


def fix_buttons_for(findings: Iterable[Finding], plan: Plan) -> list[FixButton]:
    """Return one button for each fix that applies to any of the findings."""
    buttons: dict[str, FixButton] = {}
    for finding in islice(findings, MAX_CHECKED):
        for fix in fixes_for(plan, finding.rule.id, finding.subject, finding.missing):
            buttons.setdefault(fix.name, FixButton(fix, finding.rule.id))
    return list(buttons.values())


def finding_key(finding: Finding) -> str:
    """Return a short hash that identifies a finding in HTML IDs and URLs."""
    text = f"{finding.rule.id}\n{finding.level}\n{finding.subject.casefold()}"
    return hashlib.sha256(text.encode()).hexdigest()[:12]
