"""The table of what is broken in a running cluster, and its numbers in the drawing."""

from planner.engine.core.text.formatting import pluralize
from planner.engine.diagrams.cluster.options import Pin
from planner.engine.documents.content.blocks import Heading, Table, TableCell
from planner.engine.rules import Report
from planner.engine.rules.checks.operations.health import HEALTH_RULES
from planner.engine.rules.problems import Problem, as_problems
from planner.engine.rules.report import FAULTS

MAX_ROWS = 3
MAX_FAULTS_PER_ROW = 2
HEADINGS = (Heading("Fault", 48, "text"), Heading("What to do", 52, "text"))


def fault_table(report: Report, *, brief: bool) -> tuple[Table, ...]:
    """Return the faults with their remedies. A ``brief`` table has only the worst ones."""
    problems = _observed_problems(report)
    if not problems:
        return ()
    rows = []
    omitted_count = sum(len(problem.findings) for problem in problems)
    for number, problem in enumerate(problems[:MAX_ROWS] if brief else problems, start=1):
        findings = problem.findings[:MAX_FAULTS_PER_ROW] if brief else problem.findings
        messages = " ".join(finding.message for finding in findings)
        rows.append((TableCell(f"{number}. {messages}"), TableCell(problem.remedy)))
        omitted_count -= len(findings)
    note = ""
    if omitted_count:
        note = f"The documentation lists {pluralize(omitted_count, 'more fault')}."
    return (Table("Current faults", HEADINGS, tuple(rows), note=note, dense=True),)


def fault_pins(report: Report) -> tuple[Pin, ...]:
    problems = enumerate(_observed_problems(report)[:MAX_ROWS], start=1)
    return tuple(Pin(number, problem.level, problem.parts) for number, problem in problems)


def _observed_problems(report: Report) -> tuple[Problem, ...]:
    findings = (
        finding
        for finding in report.findings
        if finding.rule.id in HEALTH_RULES and finding.level in FAULTS
    )
    return as_problems(report.plan, findings)
