"""The list of steps, which shows the state of the whole plan on every page of the wizard."""

from collections.abc import Sequence
from typing import Any

from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import pluralize
from planner.engine.rules import Finding, Level, Report
from planner.engine.rules.report import GRAVE
from planner.web.parts.migration_refusals import migration_refusals
from planner.web.parts.stages.mark import Mark, attention
from planner.web.parts.step_bar import Stop
from planner.web.parts.wizard_steps.differences import differences
from planner.web.parts.wizard_steps.finding_steps import is_guess, open_findings, step_of
from planner.web.parts.wizard_steps.steps import Step, steps_for

FAULT_NOUNS = {  # worst first
    Level.BLOCKER: ("blocker", "blockers"),
    Level.UNSUPPORTED: ("unsupported", "unsupported"),
    Level.RISK: ("risk", "risks"),
}


def navigation(step: Step, report: Report, unvisited: Sequence[Step] = ()) -> dict[str, Any]:
    """Return the template context for a step's place in the wizard."""
    plan = report.plan
    index = steps_for(plan).index(step)
    stops = step_bar(step, report, unvisited)
    return {
        "step": step,
        "prompt": step.prompt_for(plan),
        "number": index + 1,
        "lesson": step.lesson_for(plan),
        "previous": stops[index - 1] if index else None,
        "next": stops[index + 1] if index + 1 < len(stops) else None,
        "stops": stops,
    }


def step_bar(current: Step | None, report: Report, unvisited: Sequence[Step]) -> list[Stop]:
    plan = report.plan
    worst_findings = [group[0] for group in open_findings(report)]
    findings_by_slug = by_key((step_of(finding.rule, plan), finding) for finding in worst_findings)
    stops = []
    for step in steps_for(plan):
        findings = findings_by_slug.get(step.slug, [])
        is_answered = step is not current and step not in unvisited
        mark = _mark(step, plan, findings, is_answered=is_answered)
        stops.append(Stop(step.slug, step.title_for(plan), step.path, mark, step is current))
    return stops


def _mark(step: Step, plan: Plan, findings: Sequence[Finding], *, is_answered: bool) -> Mark:
    """Mark a step that has a fault even if it is still ahead, and sum it up once it is answered."""
    levels = [finding.level for finding in findings]
    levels += [Level.BLOCKER for refusal in migration_refusals(plan) if refusal.step == step.slug]
    for level, (singular, plural) in FAULT_NOUNS.items():
        if count := levels.count(level):
            return attention(pluralize(count, singular, plural), level)
    if not (is_answered and step.summary):
        return Mark("ahead", differences(plan).get(step.slug, ""))
    if any(_is_important_question(finding) for finding in findings):
        return attention("Needs answers", Level.UNKNOWN)
    summary = step.summary(plan)
    brief = differences(plan).get(step.slug, summary.brief)
    return Mark("ahead" if summary.is_open else "done", brief)


def _is_important_question(finding: Finding) -> bool:
    return bool(finding.missing) and (is_guess(finding) or finding.rule.worst in GRAVE)
