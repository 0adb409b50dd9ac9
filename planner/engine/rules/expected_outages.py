"""Tells the outages that a sound design accepts from those that are a risk."""

from planner.engine.rules.report import Report

# Most clusters have all of their data on one array, and all of their servers in one rack. Losing
# either is a risk only if one of these rules reports it.
RISK_RULES = {
    "array": ("iscsi.windows-target", "smb.single-server"),
    "rack": ("survival.one-rack",),
}


def is_expected_outage(kind: str, report: Report) -> bool:
    """Return whether it is no risk that all VMs stop when a component of this kind fails."""
    if kind not in RISK_RULES:
        return False
    problems = (finding for finding in report.findings if finding.missing is None)
    return not any(finding.rule.id in RISK_RULES[kind] for finding in problems)
