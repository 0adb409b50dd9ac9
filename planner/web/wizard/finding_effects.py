"""Works out which blockers, unsupported configurations and risks a change causes or resolves."""

from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass

from planner.core.formatting import and_list, pluralize
from planner.rules import Finding, Level, Report
from planner.rules.causes import group_by_cause
from planner.web.findings.change_preview import ChangePreview

NOUNS = {
    Level.BLOCKER: "blocker",
    Level.UNSUPPORTED: "unsupported configuration",
    Level.RISK: "risk",
}


@dataclass(frozen=True, slots=True)
class FindingEffects:
    """The problems that a change affects, each represented by its worst finding.

    A problem is ``new`` if it had no finding that was as severe, and has ``spread`` if it only has
    more findings than before. It is ``resolved`` once its last finding is gone.
    """

    new: list[Finding]
    spread: list[Finding]
    resolved: list[Finding]

    @property
    def text(self) -> str:
        """Return a phrase such as "1 new blocker and 2 new risks, 1 risk resolved"."""
        new = [_count(self.new, "new ")] if self.new else []
        resolved = [f"{_count(self.resolved)} resolved"] if self.resolved else []
        return ", ".join([*new, *resolved]) or "no new risks"


def finding_effects(preview: ChangePreview) -> FindingEffects:
    old_groups, now = (
        group_by_cause(report.plan, report.findings) for report in (preview.before, preview.after)
    )
    new, spread = [], []
    for cause, findings in now.items():
        worst = findings[0]
        if worst.level not in NOUNS:
            continue
        if cause not in old_groups or worst.level.rank < old_groups[cause][0].level.rank:
            new.append(worst)
        elif _per_rule(findings) - _per_rule(old_groups[cause]):
            spread.append(worst)
    # A finding that has given way to an open question about the same object is not resolved.
    questioned_subjects = {
        subject for subject, _ in _questions(preview.after) - _questions(preview.before)
    }
    changed = {level_change.rule.id for level_change in preview.changed}
    resolved = [
        findings[0]
        for cause, findings in old_groups.items()
        if cause not in now and findings[0].rule.id not in changed and findings[0].level in NOUNS
        if questioned_subjects.isdisjoint(finding.subject for finding in findings)
    ]
    return FindingEffects(new, spread, resolved)


def _questions(report: Report) -> set[tuple[str, str]]:
    """Return the (object, missing value) of each open question about a particular object."""
    return {
        (finding.subject, finding.missing)
        for finding in report.all_findings
        if finding.subject and finding.missing
    }


def _per_rule(findings: Iterable[Finding]) -> Counter[str]:
    return Counter(finding.rule.id for finding in findings if finding.level in NOUNS)


def _count(findings: Iterable[Finding], adjective: str = "") -> str:
    counts = Counter(finding.level for finding in findings)
    return and_list(pluralize(count, adjective + NOUNS[level]) for level, count in counts.items())
