"""The label and the sentences that explain a verdict in documents, on pages and in terminals."""

from collections import Counter
from collections.abc import Iterable

from planner.engine.core.text.formatting import VERDICT_WORDS, and_list, pluralize
from planner.engine.core.text.labels import version_name
from planner.engine.rules import Finding, Level, Report
from planner.engine.rules.causes import group_by_cause
from planner.engine.rules.checks.nodes.certification import components
from planner.engine.rules.report import GRAVE, count_findings

NOT_CERTIFIED = "certification.not-certified"
MIXED_VENDORS = "nodes.mixed-processor-makes"
OUT_OF_SUPPORT = "lifecycle.out-of-support"
SUPPORT_ENDED = "Valid, but out of support"
NO_VERDICT = "There is no verdict until this question is answered:"
WITH_RISKS = "Supported, with risks"
IF_CERTIFIED_WITH_RISKS = "Supported if certified, with risks"


def verdict_label(report: Report) -> str:
    """Return the verdict in words, qualified by the end of support, risks or certification."""
    if report.verdict == "supported" and _has_ended_support(report):
        return SUPPORT_ENDED
    if report.verdict == "supported" and report.counts[Level.RISK]:
        return IF_CERTIFIED_WITH_RISKS if report.is_certification_later else WITH_RISKS
    if report.verdict == "supported" and report.is_certification_later:
        return "Supported if the hardware is certified"
    return VERDICT_WORDS[report.verdict]


def decisive_questions(report: Report) -> list[Finding]:
    """Return the questions that can wait until a later stage but may still change the verdict."""
    return [finding for finding in report.later if finding.rule.worst in GRAVE]


def _has_ended_support(report: Report) -> bool:
    return any(finding.rule.id == OUT_OF_SUPPORT for finding in report.findings)


def describe_ended_support(report: Report, *, exists: bool = False) -> str:
    """Return a sentence saying that support for the plan's Windows Server version has ended.

    The sentence explains the verdict. It is "" if the report has no such finding.
    """
    if not _has_ended_support(report):
        return ""
    windows = version_name(report.plan.windows_server)
    return f"{_all_clear(report, exists=exists)}, but Microsoft support for {windows} has ended."


def supported_sentence(report: Report, *, exists: bool = False) -> str:
    """Return the verdict text for a supported plan, with any caveats.

    The caveats are the end of Windows support, risks, hardware certification and validation.
    ``exists`` says that the plan of a new cluster has been carried out.
    """
    if text := describe_ended_support(report, exists=exists):
        if report.points[Level.RISK] > 1:  # the end of support is itself a risk
            text += f" The design has {_risks(report)}."
        if report.is_certification_later:
            text += " Hardware certification has not been confirmed yet."
        return text
    opening = _all_clear(report, exists=exists)
    if report.counts[Level.RISK]:
        noun = "cluster" if exists or report.plan.is_existing else "plan"
        all_clear = _all_clear(report, as_planned=False, exists=exists)
        opening = f"{all_clear}, but the {noun} has {_risks(report)}"
    return f"{opening}. {support_conditions(report)}"


def support_conditions(report: Report) -> str:
    certified = "its hardware is certified and " if report.is_certification_later else ""
    return f"Microsoft supports a cluster only if {certified}it passes validation."


def _risks(report: Report) -> str:
    total = report.points[Level.RISK]
    unaccepted_risks = [finding for finding in report.at(Level.RISK) if not finding.is_waived]
    unaccepted_count = len(group_by_cause(report.plan, unaccepted_risks))
    if not unaccepted_count:
        return pluralize(total, "accepted risk")
    return pluralize(unaccepted_count, "risk" if unaccepted_count == total else "unaccepted risk")


def _all_clear(report: Report, *, as_planned: bool = True, exists: bool = False) -> str:
    if exists or report.plan.is_existing:
        return "The configuration is valid"
    if not as_planned:
        return "The cluster can be built"
    # This imports the designer and the change planner, which ``check`` starts faster without.
    from planner.engine.documents.open_questions.placeholders import IN_COMMANDS, open_placeholders

    if any(guess.fact in IN_COMMANDS for guess in open_placeholders(report.plan)):
        return "The cluster can be built once the placeholder names and addresses are replaced"
    return "The cluster can be built as planned"


def why_not_buildable(report: Report) -> str:
    """Return the verdict, followed by the first blocker and the number of blockers."""
    verdict = "The cluster cannot be built as planned"
    if report.plan.is_existing:
        verdict = "The configuration is not valid"
    return f"{verdict}. {_state_first(report.at(Level.BLOCKER))}"


def why_unsupported(report: Report) -> str:
    """Return the verdict with the uncertified hardware, or else with the first finding."""
    findings = report.at(Level.UNSUPPORTED)
    subjects = {finding.subject for finding in findings if finding.rule.id == NOT_CERTIFIED}
    if not subjects:
        return f"This configuration is not vendor-supported. {_state_first(findings)}"
    others = len({finding.rule.id for finding in findings} - {NOT_CERTIFIED})
    suffix = f", and for {pluralize(others, 'other reason')}" if others else ""
    hardware = describe_uncertified(report, subjects)
    return f"Microsoft will not support this cluster because {hardware}{suffix}."


def lab_remark(findings: Iterable[Finding]) -> str:
    """Return the sentence that excuses a lack of support, unless live migration fails too."""
    if any(finding.rule.id == MIXED_VENDORS and not finding.missing for finding in findings):
        return ""
    return " This is acceptable for a lab."


def _state_first(findings: tuple[Finding, ...]) -> str:
    count = sum(count_findings(findings).values())
    suffix = f" This is one of {count:,} such findings." if count > 1 else ""
    return f"{findings[0].message}{suffix}"


def describe_uncertified(report: Report, subjects: set[str]) -> str:
    """Return a clause such as "its servers and 2 of its NICs are not certified"."""
    hardware = components(report.judged)
    totals = Counter(component.kind for component in hardware)
    affected = Counter(component.kind for component in hardware if component.subject in subjects)
    if affected == totals:
        return "none of the hardware is certified"
    names = []
    for kind, count in affected.items():
        noun = f"its {kind}" if totals[kind] == 1 else f"its {kind}s"
        names.append(noun if count == totals[kind] else f"{count} of {noun}")
    return f"{and_list(names)} {'is' if affected.total() == 1 else 'are'} not certified"
