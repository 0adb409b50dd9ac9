"""Compares two check reports to find the new and the resolved findings.

``compare_findings`` groups them into lines for a list of changes. ``finding_changes`` returns the
individual findings, and tells a finding whose level changed from a new one.
"""

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from itertools import pairwise
from typing import Any

from planner.engine.comparison.change_lines import short_names
from planner.engine.core.editing.rename_detection import LISTS
from planner.engine.core.grouping import by_key
from planner.engine.core.paths import names_in, part_at, path
from planner.engine.core.plan import Plan
from planner.engine.rules import Finding, Level, Report, Rule
from planner.engine.rules.finding_order import order_by_cause

Key = tuple[str, str, str | None, Level]
RuleKey = tuple[str, str]
NewNames = dict[tuple[str, str], str]  # by list name and casefolded old name
# Lists whose members are named after the object they refer to, such as a network's interfaces.
NAMED_AFTER = {"networks": ("interfaces", "addresses")}


@dataclass(frozen=True, slots=True)
class FindingLine:
    """A group of new or resolved findings with the same rule and level, shown as one line."""

    level: Level
    rule: Rule
    findings: tuple[Finding, ...]

    @property
    def title(self) -> str:
        return "; ".join(dict.fromkeys(finding.title for finding in self.findings))

    @property
    def where(self) -> str:
        """Return the names of the objects that the findings concern, or "" for the plan."""
        return short_names(finding.place if finding.subject else "" for finding in self.findings)


@dataclass(frozen=True, slots=True)
class FindingsComparison:
    """Two check reports with the findings that are ``new`` and ``resolved``."""

    before: Report
    after: Report
    new: tuple[FindingLine, ...]
    resolved: tuple[FindingLine, ...]


def compare_findings(
    before: Report, after: Report, names: Mapping[str, str] | None = None
) -> FindingsComparison:
    """Return the findings that are new and resolved between two reports.

    A finding whose level changed counts as both. ``names`` holds the new names of renamed items
    (see ``changes.new_names``), so that their findings still match.
    """
    names = names or {}
    old = {_key(finding, names) for finding in before.findings}
    new = {_key(finding, {}) for finding in after.findings}
    return FindingsComparison(
        before,
        after,
        new=_lines(finding for finding in after.findings if _key(finding, {}) not in old),
        resolved=_lines(finding for finding in before.findings if _key(finding, names) not in new),
    )


def _key(finding: Finding, names: Mapping[str, str]) -> Key:
    subject = _follow_renames(finding.subject, names) if names else finding.subject
    return finding.rule.id, subject.casefold(), finding.missing, finding.level


def _follow_renames(subject: str, names: Mapping[str, str]) -> str:
    """Return the object path ``subject``, such as ``nodes/HV01``, with renames applied.

    ``names`` maps the old, casefolded path of each renamed item to its new name.
    """
    steps: list[str] = []
    for step in names_in(subject):
        steps.append(names.get(path(*steps, step).casefold(), step))
    return path(*steps)


def _lines(findings: Iterable[Finding]) -> tuple[FindingLine, ...]:
    groups = by_key(((finding.level, finding.rule.id), finding) for finding in findings)
    return tuple(
        FindingLine(level, members[0].rule, tuple(members))
        for (level, _), members in groups.items()
    )


@dataclass(frozen=True, slots=True)
class FindingChanges:
    """The findings that were resolved, were introduced or changed level between two reports."""

    resolved: tuple[Finding, ...]
    introduced: tuple[Finding, ...]
    changed: tuple[tuple[Finding, Finding], ...]


def finding_changes(before: Report, after: Report) -> FindingChanges:
    """Compare the findings of two versions of a plan.

    A finding still matches if its subject was renamed or if only the numbers in its message
    changed.
    """
    names = _detect_renames(before.plan, after.plan)
    old = _group_by_rule_and_subject(before.findings, names)
    new = _group_by_rule_and_subject(after.findings, {})
    resolved: list[Finding] = []
    introduced: list[Finding] = []
    changed: list[tuple[Finding, Finding]] = []
    for key in dict.fromkeys((*old, *new)):
        old_findings, new_findings = _drop_matching(old.get(key, []), new.get(key, []))
        # Of the rest, an old and a new finding at different levels are one whose level changed.
        while old_findings and new_findings and old_findings[0].level is not new_findings[0].level:
            changed.append((old_findings.pop(0), new_findings.pop(0)))
        resolved += old_findings
        introduced += new_findings
    return FindingChanges(_sort_findings(resolved), _sort_findings(introduced), tuple(changed))


def _drop_matching(old: list[Finding], new: list[Finding]) -> tuple[list[Finding], list[Finding]]:
    """Return the old and the new findings without those that appear in both lists.

    All of the findings must come from the same rule and concern the same plan object. Findings with
    the same message are paired first, and the others regardless of their message.
    """
    for key_of in (_exact_key, _loose_key):
        if old and new:
            old, new = _unmatched(old, new, key_of), _unmatched(new, old, key_of)
    return old, new


def _exact_key(finding: Finding) -> tuple[Any, ...]:
    return finding.level, finding.missing, finding.message


def _loose_key(finding: Finding) -> tuple[Any, ...]:
    return finding.level, finding.missing


def _unmatched(
    findings: list[Finding], others: list[Finding], key_of: Callable[[Finding], tuple[Any, ...]]
) -> list[Finding]:
    """Return the findings without a match in ``others``, each of which can match only once."""
    unmatched_keys = list(map(key_of, others))
    remaining = []
    for finding in findings:
        if key_of(finding) in unmatched_keys:
            unmatched_keys.remove(key_of(finding))
        else:
            remaining.append(finding)
    return remaining


def _group_by_rule_and_subject(
    findings: Iterable[Finding], names: NewNames
) -> dict[RuleKey, list[Finding]]:
    groups: dict[RuleKey, list[Finding]] = {}
    for finding in findings:
        subject = _rename_subject(finding.subject, names) if names else finding.subject
        groups.setdefault((finding.rule.id, subject.casefold()), []).append(finding)
    return groups


def _detect_renames(before: Plan, after: Plan) -> NewNames:
    """Find the items renamed between two plans, and map (list name, old name) to the new name.

    A rename is detected only if the list has the same length in both plans and the new name is at
    the position of the old name.
    """
    names: NewNames = {}
    for place, kind in LISTS:
        old_items = part_at(before, place)
        new_items = part_at(after, place)
        if old_items is new_items or len(old_items) != len(new_items):
            continue
        current_names = {item.name.casefold() for item in new_items}
        list_names = (place[-1], *NAMED_AFTER.get(kind, ()))
        for old_item, new_item in zip(old_items, new_items, strict=True):
            old_name = old_item.name.casefold()
            if old_name not in current_names:
                for list_name in list_names:
                    names[list_name, old_name] = new_item.name
    return names


def _rename_subject(subject: str, names: NewNames) -> str:
    steps = names_in(subject)
    new_steps = [steps[0]]
    for previous_step, step in pairwise(steps):
        new_steps.append(names.get((previous_step, step.casefold()), step))
    return path(*new_steps)


def _sort_findings(findings: list[Finding]) -> tuple[Finding, ...]:
    """Sort findings as a report does: worst level first, and causes before their effects."""
    rule_ids = order_by_cause({finding.rule.id for finding in findings})
    position_by_rule = {rule_id: position for position, rule_id in enumerate(rule_ids)}

    def report_order(finding: Finding) -> tuple[int, int, str]:
        return finding.level.rank, position_by_rule[finding.rule.id], finding.subject

    return tuple(sorted(findings, key=report_order))
