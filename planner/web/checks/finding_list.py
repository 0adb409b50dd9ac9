"""What the Findings page lists: the verdict as a heading, and each problem once, with its fix."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from urllib.parse import urlencode

from planner.engine.core.text.formatting import pluralize
from planner.engine.diagrams.cluster.options import Pin
from planner.engine.documents.chapters.design.verdict_reason import (
    describe_ended_support,
    lab_remark,
    support_conditions,
)
from planner.engine.recommendation import RecommendedChange
from planner.engine.recommendation.single_fix import is_fix_likely
from planner.engine.rules import Finding, Level, Report
from planner.engine.rules.problems import Problem, as_problems
from planner.services.projects.plan_stage import PlanStage
from planner.web.design.step_checks.checks import folded_message
from planner.web.parts.findings.findings import (
    ACCEPTED_TOGETHER,
    FoldedFindings,
    LinkedFinding,
    fold_findings,
    policy_sentence,
)
from planner.web.parts.findings.fix_buttons import FixButton
from planner.web.parts.findings.fix_links import PlanLinks
from planner.web.parts.migration_refusals import migration_refusals


@dataclass(frozen=True, slots=True)
class Entry:
    """A problem. ``changes`` are the recommended changes that resolve it, if they were searched.

    Each change is named once. ``shares_fix_with`` is the number of the fault that has the others.
    """

    problem: Problem
    folds: list[FoldedFindings]
    pin: Pin | None
    changes: Sequence[RecommendedChange] | None
    settings: Sequence[FixButton]
    own_changes: Sequence[RecommendedChange]
    shares_fix_with: int | None

    @property
    def messages(self) -> list[str]:
        """Return one sentence for each rule, however many places it applies to."""
        messages = []
        for fold in self.folds:
            messages.append(folded_message([linked.finding for linked in fold.findings]))
        return messages

    @property
    def has_fix(self) -> bool:
        return bool(self.settings or self.changes)

    @property
    def may_have_fix(self) -> bool:
        return self.changes is None and self.problem.is_fault and is_fix_likely(self.problem)

    @property
    def change_query(self) -> str:
        return urlencode([("change", change.key) for change in self.changes or ()])

    @property
    def to_accept(self) -> list[LinkedFinding]:
        return [linked for fold in self.folds for linked in fold.to_accept]

    @property
    def to_withdraw(self) -> list[LinkedFinding]:
        places = [linked for fold in self.folds for linked in fold.places[:ACCEPTED_TOGETHER]]
        return [linked for linked in places if linked.finding.accepted]


def entries_for(
    findings: Iterable[Finding], links: PlanLinks, changes: Sequence[RecommendedChange] | None
) -> list[Entry]:
    """Return the problems, worst first. The faults get the same numbers as in the wizard."""
    entries: list[Entry] = []
    number = 0
    number_by_change: dict[str, int] = {}  # the fault that names each change
    for problem in as_problems(links.plan, findings):
        folds = fold_findings(problem.findings, links)
        pin = None
        if problem.is_fault and not problem.findings[0].is_waived:
            number += 1
            pin = Pin(number, problem.level, problem.parts)
        needed = None if changes is None else _changes_for(problem, changes)
        own = [change for change in needed or () if change.key not in number_by_change]
        shared = number_by_change[needed[-1].key] if needed and not own else None
        settings = {button.token: button for fold in folds for button in fold.offers}
        if pin and not settings:
            number_by_change |= {change.key: number for change in own}
        entries.append(Entry(problem, folds, pin, needed, list(settings.values()), own, shared))
    return entries


def _changes_for(problem: Problem, changes: Sequence[RecommendedChange]) -> list[RecommendedChange]:
    places = _places(problem.findings)
    return [change for change in changes if places & _places(change.resolves)]


def _places(findings: Iterable[Finding]) -> set[tuple[str, str]]:
    return {(finding.rule.id, finding.subject) for finding in findings}


def verdict_heading(report: Report, stage: PlanStage, entries: Sequence[Entry]) -> str:
    """State the verdict. ``entries`` are the problems that nobody has accepted."""
    subject = "cluster" if stage.exists else "design"
    if report.verdict == "not_buildable":
        count = report.points[Level.BLOCKER]
        if stage.exists:
            return f"The cluster has {pluralize(count, 'blocker')}"
        return f"{pluralize(count, 'blocker')} {'prevents' if count == 1 else 'prevent'} the build"
    if report.verdict == "unsupported":
        count = report.points[Level.UNSUPPORTED]
        cause = f"{pluralize(count, 'problem')} {'makes' if count == 1 else 'make'}"
        return f"{cause} the {subject} unsupported"
    risks = sum(entry.problem.is_fault for entry in entries)
    if report.verdict == "incomplete":
        found = f"We found {pluralize(risks, 'risk')} so far"
        return found if risks else "There is no verdict yet"
    if migration_refusals(report.plan):
        return "The VMs cannot be migrated yet"
    opening = "The cluster is running" if stage.is_running else f"The {subject} is valid"
    if risks:
        return f"{opening}, but has {pluralize(risks, 'risk')}"
    if accepted := report.points[Level.RISK]:
        return f"{opening}, with {pluralize(accepted, 'accepted risk')}"
    return f"We found no {'risks' if entries else 'problems'} in the {subject}"


def verdict_remarks(report: Report, entries: Sequence[Entry]) -> str:
    """Return what the heading leaves out: how many faults have a fix, and any conditions."""
    remarks = [policy_sentence(report), _fix_count(entries)]
    if report.verdict == "unsupported" and report.acceptable:
        remarks.append(lab_remark(report.findings).strip())
    if report.verdict == "supported" and not describe_ended_support(report):
        remarks.append(support_conditions(report))
    return " ".join(filter(None, remarks))


def _fix_count(entries: Sequence[Entry]) -> str:
    faults = [entry for entry in entries if entry.problem.is_fault]
    fixable = sum(entry.has_fix for entry in faults)
    if not fixable:
        return ""
    if fixable < len(faults):
        return f"{fixable} of the {len(faults)} problems {'has' if fixable == 1 else 'have'} a fix."
    if fixable > 1 and all(entry.shares_fix_with for entry in faults[1:]):
        return f"One fix resolves {'both' if fixable == 2 else 'all of them'}."
    return "There is a fix." if fixable == 1 else "Each numbered problem has a fix."
