"""Checks whether a plan meets the client's requirements, including vendor support."""

from collections.abc import Iterable

from planner.engine.analysis.requirements import Answer, AnsweredRequirement, answer_requirement
from planner.engine.core.text.formatting import pluralize
from planner.engine.rules.base import RULES, Level
from planner.engine.rules.report import GRAVE, Report
from planner.engine.schema import Requirement

MAX_TITLES = 2


def answer_requirements(
    report: Report, requirements: Iterable[Requirement] | None = None
) -> tuple[AnsweredRequirement, ...]:
    """Return an ``AnsweredRequirement`` for each client requirement, saying whether it is met.

    ``report`` is the result of checking the plan against the rules. ``requirements`` defaults to
    those stored in that plan.
    """
    to_answer = report.plan.requirements if requirements is None else requirements
    support = support_answer(report)
    return tuple(
        AnsweredRequirement(
            number, requirement, answer_requirement(report.judged, requirement, support)
        )
        for number, requirement in enumerate(to_answer, start=1)
    )


def support_answer(report: Report) -> Answer:
    """Return an ``Answer`` that says whether the vendors support the checked design, and why.

    The answer is no if ``report`` has a Blocker or Unsupported finding. Otherwise it is undecided
    while any open question could lead to such a finding, even a question that is not due until a
    later project stage.
    """
    titles = list(
        dict.fromkeys(finding.rule.title for finding in report.findings if finding.level in GRAVE)
    )
    if titles:
        overflow = f" and {len(titles) - MAX_TITLES} more" if len(titles) > MAX_TITLES else ""
        return Answer(False, f"{'; '.join(titles[:MAX_TITLES])}{overflow}.")
    open_rules = {
        finding.rule.id
        for finding in report.all_findings
        if finding.level is Level.UNKNOWN and finding.rule.worst in GRAVE
    }
    if open_rules:
        number = pluralize(len(open_rules), "support check")
        return Answer(None, f"{number} cannot be completed until the open questions are answered.")
    vendor_rules = sum(RULES[rule_id].cites_microsoft for rule_id in report.passed)
    return Answer(
        True, f"The design passed {vendor_rules:,} checks based on Microsoft's documentation."
    )
