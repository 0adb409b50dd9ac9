"""Compares the values, findings and verdicts of two checked plans."""

from dataclasses import asdict, dataclass
from typing import Any

from planner.engine.comparison.change_lines import ChangeLine, change_lines
from planner.engine.comparison.changed_values import changed_value
from planner.engine.comparison.changes import changes, new_names
from planner.engine.comparison.findings import FindingLine, FindingsComparison, compare_findings
from planner.engine.comparison.summary import changes_summary
from planner.engine.rules import Report


@dataclass(frozen=True, slots=True, kw_only=True)
class PlanComparison:
    """The changed values and the changed findings between two plans."""

    lines: tuple[ChangeLine, ...]
    finding_changes: FindingsComparison

    @property
    def summary(self) -> str:
        """Return a short summary of the changed values, or "" if nothing changed."""
        return changes_summary(self.finding_changes.before.plan, self.finding_changes.after.plan)

    def as_json(self) -> dict[str, Any]:
        """Return the comparison as JSON-serializable data for the command line and the API."""
        findings = self.finding_changes
        return {
            "summary": self.summary,
            "changes": [asdict(changed_value(line)) for line in self.lines],
            "verdict_before": findings.before.verdict,
            "verdict_after": findings.after.verdict,
            "new_findings": [_finding(line) for line in findings.new],
            "resolved_findings": [_finding(line) for line in findings.resolved],
        }


def compare_plans(before: Report, after: Report) -> PlanComparison:
    """Compare two plans and their findings, given the check report of each."""
    changed = tuple(changes(before.plan, after.plan))
    return PlanComparison(
        lines=tuple(change_lines(changed)),
        finding_changes=compare_findings(before, after, new_names(changed)),
    )


def _finding(line: FindingLine) -> dict[str, str]:
    return {
        "rule": line.rule.id,
        "level": str(line.level),
        "title": line.title,
        "where": line.where,
    }
