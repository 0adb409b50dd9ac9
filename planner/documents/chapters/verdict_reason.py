"""The sentence that tells the reader of a build plan why its verdict is a bad one."""

from collections import Counter

from planner.core.formatting import and_list, pluralize
from planner.rules import Finding, Level, Report
from planner.rules.checks.nodes.certification import components

NOT_CERTIFIED = "certification.not-certified"


def why_not_buildable(report: Report) -> str:
    """Return a sentence that names the first blocker and counts the others."""
    reason = _name_first(report.at(Level.BLOCKER))
    return f"The cluster cannot be built or will not work because of {reason}."


def why_unsupported(report: Report) -> str:
    """Return a sentence that names the uncertified hardware, or else the first finding."""
    findings = report.at(Level.UNSUPPORTED)
    subjects = {each.subject for each in findings if each.rule.id == NOT_CERTIFIED}
    if not subjects:
        return f"The cluster is not vendor-supported because of {_name_first(findings)}."
    others = len({each.rule.id for each in findings}) - 1
    more = f", and for {pluralize(others, 'other reason')}" if others else ""
    hardware = _describe_uncertified(report, subjects)
    return f"Microsoft will not support this cluster because {hardware}{more}."


def _name_first(findings: tuple[Finding, ...]) -> str:
    others = len({each.rule.id for each in findings}) - 1
    more = f" and {pluralize(others, 'other')}" if others else ""
    return f"the finding “{findings[0].rule.title}”{more}"


def _describe_uncertified(report: Report, subjects: set[str]) -> str:
    """Return a clause such as "its servers and 2 of its NICs are not certified"."""
    hardware = components(report.judged)
    totals = Counter(each.kind for each in hardware)
    affected = Counter(each.kind for each in hardware if each.subject in subjects)
    names = []
    for kind, count in affected.items():
        whole = f"its {kind}" if totals[kind] == 1 else f"its {kind}s"
        names.append(whole if count == totals[kind] else f"{count} of {whole}")
    return f"{and_list(names)} {'is' if affected.total() == 1 else 'are'} not certified"
