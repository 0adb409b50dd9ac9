"""Looks up the fault that somebody described in Today, which an option does not store."""

from planner.models import Plan as PlanRow
from planner.services.permissions import is_known_member


def typed_fault(row: PlanRow) -> str:
    """Return the description for an option that a team member has opened, and otherwise ""."""
    if not is_known_member(row) or row.is_today or not row.project.first_plan.is_today:
        return ""
    baseline = row.document.baseline
    days = {fault.on for fault in baseline.observed if fault.kind == "other"} if baseline else set()
    if not days:
        return ""
    faults = row.project.first_plan.document.observed
    return " ".join(
        fault.detail or "" for fault in faults if fault.kind == "other" and fault.on in days
    )
