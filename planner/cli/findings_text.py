"""The text output of ``check``: problems with their remedies, and then the open questions."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from planner.engine.core.grouping import by_key
from planner.engine.core.paths import names_in
from planner.engine.core.plan import Plan
from planner.engine.core.text.name_ranges import abbreviate_names
from planner.engine.core.text.question_sentences import question_sentence
from planner.engine.core.text.subject_labels import question_key, subjects_label
from planner.engine.rules import RULES, Finding, Level, Rule
from planner.engine.rules.base import always
from planner.engine.rules.facts import source
from planner.engine.rules.problems import Problem, as_problems
from planner.engine.schema import AcceptedFinding

MAX_MESSAGES = 3  # per rule; the other findings are only named
MAX_PLACES = 12  # names or ranges; the rest are only counted
NOUNS = {
    Level.BLOCKER: ("blocker", "blockers"),
    Level.UNSUPPORTED: ("unsupported", "unsupported"),
    Level.RISK: ("risk", "risks"),
    Level.ADVICE: ("recommendation", "recommendations"),
    Level.UNKNOWN: ("missing value", "missing values"),
}
POLICY = {"refused": " (team policy: must be fixed)", "raised": " (raised by team policy)"}


def read_finding(data: Mapping[str, Any]) -> Finding:
    """Restore a finding from a server's report. A newer server may have additional rules."""
    level = Level(data["level"])
    rule = RULES.get(data["rule"]) or Rule(
        id=data["rule"],
        level=level,
        title=data["rule"],
        why="",
        remedy=data["remedy"],
        source=source("DERIVED"),
        facts=(),
        origin=source("DERIVED").origin,
        tests=(),
        applies=always,
        check=lambda _: iter(()),
    )
    subject = data["subject"]
    accepted = AcceptedFinding(rule=rule.id, subject=subject) if data["accepted"] else None
    return Finding(
        rule, level, subject, data["message"], data["missing"], accepted, policy=data.get("policy")
    )


def finding_lines(plan: Plan, findings: Sequence[Finding]) -> Iterator[str]:
    for problem in as_problems(plan, findings):
        yield from _problem_lines(problem)
    questions = by_key(
        (question_key(finding.subject, finding.missing), finding)
        for finding in findings
        if finding.missing
    )
    for group in questions.values():
        question = question_sentence(group[0].subject, group[0].missing or "")
        # A subject of one step, such as "cluster", would add nothing to the question.
        subjects = [finding.subject for finding in group if len(names_in(finding.subject)) > 1]
        if subjects:
            question += f" ({subjects_label(subjects)})"
        yield f"  {_level(group)}: {question}"
        yield f"    {_rule_ids(group)}"


def _problem_lines(problem: Problem) -> Iterator[str]:
    yield f"  {_level(problem.findings)}: {problem.title}."
    heading_says_accepted = all(finding.accepted for finding in problem.findings)
    groups = by_key(
        ((finding.rule.id, bool(finding.accepted)), finding) for finding in problem.findings
    )
    for (_rule_id, is_accepted), group in groups.items():
        note = " (accepted)" if is_accepted and not heading_says_accepted else ""
        yield from (f"    {finding.message}{note}" for finding in group[:MAX_MESSAGES])
        if omitted := group[MAX_MESSAGES:]:
            places = abbreviate_names([finding.place for finding in omitted], MAX_PLACES)
            yield f"    {len(omitted):,} more: {places}.{note}"
    yield f"    What to do: {problem.remedy} {_rule_ids(problem.findings)}"


def _level(findings: Sequence[Finding]) -> str:
    """Return the level of a group of findings, noting any acceptance and team policy."""
    text, _plural = NOUNS[findings[0].level]
    if all(finding.accepted for finding in findings):
        text += " (accepted)"
    for policy, note in POLICY.items():
        if any(finding.policy == policy for finding in findings):
            return text + note
    return text


def _rule_ids(findings: Sequence[Finding]) -> str:
    return f"[{', '.join(dict.fromkeys(finding.rule.id for finding in findings))}]"
