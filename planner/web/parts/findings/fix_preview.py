"""Preview the fixes selected on the Findings page: where they apply and what they change."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from typing import Any

from django.http import QueryDict

from planner.engine.analysis.network_layout.proposed_addresses import without_new_conflicts
from planner.engine.core.plan import Plan
from planner.engine.rules import Finding, Report
from planner.engine.rules.fixes import FIXES, ChosenFix, Fix, FixedPlan, apply_fixes, fixes_for
from planner.web.parts.findings.fix_buttons import finding_key
from planner.web.parts.findings.open_questions import finding_place
from planner.web.parts.plan_access import OpenedPlan

MAX_PLACES = 100  # beyond this, places cannot be excluded individually


@dataclass(frozen=True, slots=True)
class FixPlace:
    """A plan object that a fix applies to. The fix skips it if ``is_excluded`` is set."""

    key: str
    name: str
    subject: str
    is_excluded: bool


@dataclass(frozen=True, slots=True)
class SelectedFix:
    """A fix selected for the findings of one rule, with every plan object that it applies to."""

    fix: Fix
    places: tuple[FixPlace, ...]

    @property
    def may_exclude(self) -> bool:
        return 1 < len(self.places) <= MAX_PLACES


def read_selected_fixes(report: Report, query: QueryDict) -> list[SelectedFix]:
    """Return the fixes that the ``fix`` and ``exclude`` query parameters in ``query`` select.

    A ``fix`` value is a fix name and a rule ID, such as ``automount-on:host.automount``. An
    ``exclude`` value names a plan object for a fix to skip. Fixes that do not apply to the plan are
    ignored.
    """
    excluded = set(query.getlist("exclude"))
    selected = []
    for token in dict.fromkeys(query.getlist("fix")):
        name, _, rule_id = token.partition(":")
        fix = FIXES.get(name)
        if fix is None or rule_id not in fix.resolves:
            continue
        places = []
        for finding in _fixable(report, fix, rule_id):
            key = f"{name}-{finding_key(finding)}"
            places.append(FixPlace(key, finding_place(finding), finding.subject, key in excluded))
        if places:
            selected.append(SelectedFix(fix, tuple(places)))
    return selected


def _fixable(report: Report, fix: Fix, rule_id: str) -> Iterable[Finding]:
    """Return the findings of the rule ``rule_id`` that the fix can resolve, one per plan object.

    If the rule has more than ``MAX_PLACES`` findings, they are all assumed to be fixable instead of
    being checked one by one.
    """
    findings = [finding for finding in report.all_findings if finding.rule.id == rule_id]
    if len(findings) <= MAX_PLACES:
        plan = report.plan
        findings = [
            finding
            for finding in findings
            if fix in fixes_for(plan, rule_id, finding.subject, finding.missing)
        ]
    return {finding.subject: finding for finding in findings}.values()


def apply_selected_fixes(
    report: Report, selected: Iterable[SelectedFix], others: Sequence[Plan]
) -> FixedPlan:
    """Apply the fixes, avoiding the IP addresses of the project's other clusters."""
    choices = [
        ChosenFix(selected_fix.fix, place.subject)
        for selected_fix in selected
        for place in selected_fix.places
        if not place.is_excluded
    ]
    fixed = apply_fixes(report.plan, choices)
    return replace(fixed, plan=without_new_conflicts(report.plan, fixed.plan, others))


def fix_preview(opened: OpenedPlan, query: QueryDict, others: Sequence[Plan]) -> dict[str, Any]:
    """Return the template context with the selected fixes and their ``result``.

    ``query`` holds the query parameters that select the fixes.
    """
    report = opened.report
    selected = read_selected_fixes(report, query)
    result = apply_selected_fixes(report, selected, others)
    return {
        "selected_fixes": selected,
        "selected_tokens": query.getlist("fix"),
        "result": result,
        "may_plan_change": opened.edits_for_team,
    }
