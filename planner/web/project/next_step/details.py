"""Names the findings of a next step, for which the plan list has no room."""

from dataclasses import replace

from planner.engine.core.text.formatting import join_names, pluralize
from planner.engine.rules import Report
from planner.web.project.next_step.step import NextStep


def with_details(step: NextStep, report: Report) -> NextStep:
    if step.resolves_findings and report.to_resolve:
        return replace(step, text=_describe_findings(report))
    return step


def _describe_findings(report: Report) -> str:
    """State the most serious finding to resolve in full, and list the others by title."""
    title, *others = report.to_resolve
    first, *similar_findings = (
        finding
        for finding in report.findings
        if finding.rule.title == title and finding.missing is None
    )
    sentences = [first.message]
    if similar_findings:
        sentences.append(f"The same applies in {pluralize(len(similar_findings), 'other place')}.")
    if others:
        sentences.append(f"Also to resolve: {join_names(others, 2)}.")
    return " ".join(sentences)
