"""The list of steps, which shows the state of the whole plan on every page of the wizard."""

from collections.abc import Sequence
from typing import Any, NamedTuple

from planner.core.formatting import pluralize
from planner.core.grouping import by_key
from planner.core.plan import Plan
from planner.rules import Finding, Level, Report
from planner.rules.report import GRAVE
from planner.web.wizard.finding_steps import is_guess, open_findings, step_of
from planner.web.wizard.steps import LAST, STEPS, Step

FAULT_NOUNS = {  # worst first
    Level.BLOCKER: ("blocker", "blockers"),
    Level.UNSUPPORTED: ("unsupported", "unsupported"),
    Level.RISK: ("risk", "risks"),
}


class Stop(NamedTuple):
    """A step in the list. ``level`` is that of the findings that ``note`` counts, if it does."""

    step: Step
    note: str = ""
    level: Level | None = None
    is_done: bool = False


def navigation(step: Step, report: Report, *, is_first_run: bool) -> dict[str, Any]:
    """Return the template context for a step's place in the wizard."""
    plan, index = report.plan, STEPS.index(step)
    answered = STEPS[:index] if is_first_run else [other for other in STEPS if other is not step]
    findings = by_key((step_of(group[0].rule, plan), group[0]) for group in open_findings(report))
    return {
        "step": step,
        "number": index + 1,
        "lesson": step.lesson_for(plan),
        "previous": STEPS[index - 1] if index else None,
        "next": STEPS[index + 1] if step is not LAST else None,
        "stops": [
            _stop(other, plan, findings.get(other.slug, ()), is_answered=other in answered)
            for other in STEPS
        ],
    }


def _stop(step: Step, plan: Plan, findings: Sequence[Finding], *, is_answered: bool) -> Stop:
    """Mark a step that has a fault even if it is still ahead, and sum it up once it is answered."""
    for level, nouns in FAULT_NOUNS.items():
        if count := sum(finding.level is level for finding in findings):
            return Stop(step, pluralize(count, *nouns), level)
    if not (is_answered and step.summary):
        return Stop(step)
    if count := sum(
        is_guess(finding) or finding.rule.worst in GRAVE for finding in findings if finding.missing
    ):
        return Stop(step, pluralize(count, "question"), Level.UNKNOWN)
    summary = step.summary(plan)
    return Stop(step, summary.brief, is_done=not summary.is_open)
