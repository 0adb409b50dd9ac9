"""Preview how a change to a plan affects its findings, before the change is saved."""

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from uuid import UUID

from planner.engine.comparison.findings import finding_changes
from planner.engine.rules import Finding, Level, Report, Rule
from planner.engine.rules.report import PROBLEM_LEVELS
from planner.web.parts.findings.findings import FoldedFindings, fold_findings
from planner.web.parts.findings.fix_links import PlanLinks
from planner.web.parts.findings.open_questions import UnsetField, questions_of


@dataclass(frozen=True, slots=True)
class LevelChange:
    """A rule whose findings change level, with the number of objects affected."""

    rule: Rule
    before: Level
    after: Level
    places: int


@dataclass(frozen=True, slots=True)
class ChangePreview:
    """The check reports before and after a change, with their differences.

    Findings are grouped by rule, and open questions by field.
    """

    before: Report
    after: Report
    resolved: list[FoldedFindings]  # findings that the change resolves
    introduced: list[FoldedFindings]  # findings that it introduces
    changed: list[LevelChange]
    answered: list[UnsetField]
    new_questions: list[UnsetField]  # questions that it raises

    @property
    def levels(self) -> list[tuple[str, int, int]]:
        """Return a (finding level, count before, count after) tuple for each level in use."""
        old_counts, new_counts = self.before.points, self.after.points
        return [
            (str(level), old_counts[level], new_counts[level])
            for level in PROBLEM_LEVELS
            if old_counts[level] or new_counts[level]
        ]

    @property
    def silent(self) -> bool:
        """Return whether the change affects no finding and no open question."""
        return not (
            self.resolved or self.introduced or self.changed or self.answered or self.new_questions
        )


def preview_changes(before: Report, after: Report, code: UUID) -> ChangePreview:
    """Return how the findings and open questions differ between two rule check reports.

    ``before`` is the report of the current plan and ``after`` that of the changed plan. ``code`` is
    the plan's UUID, which is used in links.
    """
    changed = finding_changes(before, after)
    old_links = PlanLinks(before.plan, code)
    new_links = PlanLinks(after.plan, code)
    open_before = questions_of(before.findings, old_links)
    open_after = questions_of(after.findings, new_links)
    return ChangePreview(
        before,
        after,
        resolved=fold_findings(_without_open_questions(changed.resolved), old_links),
        introduced=fold_findings(_without_open_questions(changed.introduced), new_links),
        changed=_count_level_changes(changed.changed),
        answered=_only_in(open_before, open_after),
        new_questions=_only_in(open_after, open_before),
    )


def _without_open_questions(findings: Iterable[Finding]) -> list[Finding]:
    return [finding for finding in findings if finding.level is not Level.UNKNOWN]


def _count_level_changes(pairs: Sequence[tuple[Finding, Finding]]) -> list[LevelChange]:
    rules = {new.rule.id: new.rule for _, new in pairs}
    counts = Counter((new.rule.id, old.level, new.level) for old, new in pairs)
    return [
        LevelChange(rules[rule_id], old_level, new_level, count)
        for (rule_id, old_level, new_level), count in counts.items()
    ]


def _only_in(questions: list[UnsetField], others: list[UnsetField]) -> list[UnsetField]:
    other_keys = {(question.section.slug, question.label) for question in others}
    return [
        question
        for question in questions
        if (question.section.slug, question.label) not in other_keys
    ]
