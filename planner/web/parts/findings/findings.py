"""Prepare findings for display: grouped by rule, each with a link to where it can be fixed."""

from collections.abc import Iterable
from dataclasses import dataclass, field

from planner.engine.core.grouping import by_key
from planner.engine.core.text.formatting import pluralize
from planner.engine.documents.chapters.design.verdict_reason import NO_VERDICT, lab_remark
from planner.engine.rules import Finding, Level, Report, Rule
from planner.engine.rules.report import PROBLEM_LEVELS, count_findings
from planner.services.projects.plan_stage import PlanStage
from planner.web.parts.findings.fix_buttons import FixButton, finding_key, fix_buttons_for
from planner.web.parts.findings.fix_links import PlanLinks
from planner.web.parts.findings.open_questions import finding_place
from planner.web.parts.migration_refusals import supported_unless_refused

# Levels that can be accepted. A blocker prevents the build, and an open question is not a known
# risk.
ACCEPTABLE = (Level.UNSUPPORTED, Level.RISK, Level.ADVICE)
ACCEPTED_TOGETHER = 100  # findings that can be accepted with one reason


@dataclass(frozen=True, slots=True)
class LinkedFinding:
    """A finding with a link to the page where it is fixed. The URL is resolved lazily."""

    finding: Finding
    links: PlanLinks = field(repr=False)

    @property
    def url(self) -> str:
        return self.links.url(self.finding)

    @property
    def place(self) -> str:
        return finding_place(self.finding)

    @property
    def key(self) -> str:
        return finding_key(self.finding)


@dataclass(frozen=True, slots=True)
class FoldedFindings:
    """The findings of one rule at one level, shown as a single line with a count."""

    level: Level
    findings: tuple[LinkedFinding, ...]

    @property
    def rule(self) -> Rule:
        return self.findings[0].finding.rule

    @property
    def places(self) -> list[LinkedFinding]:
        by_place: dict[str, LinkedFinding] = {}
        for linked in self.findings:
            by_place.setdefault(linked.finding.subject, linked)
        return list(by_place.values())

    @property
    def anchored(self) -> list[tuple[str, LinkedFinding]]:
        """Return an (HTML ID, finding) pair for each finding.

        If several findings are about the same plan object, only the first gets an ID. The others
        get "".
        """
        used_keys: set[str] = set()
        anchors = []
        for linked in self.findings:
            anchors.append(("" if linked.key in used_keys else f"f-{linked.key}", linked))
            used_keys.add(linked.key)
        return anchors

    @property
    def first(self) -> LinkedFinding:
        """Return the first finding, which is shown expanded if it is the only one."""
        return self.findings[0]

    @property
    def key(self) -> str:
        return self.first.key

    @property
    def offers(self) -> list[FixButton]:
        links = self.first.links
        return fix_buttons_for((linked.finding for linked in self.findings), links.plan)

    @property
    def accepted(self) -> bool:
        return all(linked.finding.accepted for linked in self.findings)

    @property
    def to_accept(self) -> list[LinkedFinding]:
        """Return the findings that the user can accept in one step, one per plan object.

        Findings that are already accepted are skipped, and at most ``ACCEPTED_TOGETHER`` are
        returned. The list is empty if findings of this level cannot be accepted.
        """
        if self.level not in ACCEPTABLE:
            return []
        by_subject: dict[str, LinkedFinding] = {}
        for linked in self.findings:
            if not linked.finding.accepted:
                by_subject.setdefault(linked.finding.subject.casefold(), linked)
        return list(by_subject.values())[:ACCEPTED_TOGETHER]


def fold_findings(findings: Iterable[Finding], links: PlanLinks) -> list[FoldedFindings]:
    """Group findings by level and rule, keeping the order in which they are already sorted."""
    groups = by_key(
        ((finding.level, finding.rule.id), LinkedFinding(finding, links)) for finding in findings
    )
    return [FoldedFindings(level, tuple(group)) for (level, _), group in groups.items()]


def level_counts(findings: Iterable[Finding]) -> list[tuple[Level, int]]:
    """Return a (level, number of findings) pair for each finding level with a nonzero count."""
    counts = count_findings(findings)
    return [(level, counts[level]) for level in PROBLEM_LEVELS if counts[level]]


def verdict_sentence(report: Report, stage: PlanStage = PlanStage.DESIGN) -> str:
    """Return the verdict as a sentence, plus another if the team policy requires fixes.

    For an Incomplete verdict, the text ends by introducing ``missing_answer``.
    """
    text = _verdict(report, stage)
    if policy := policy_sentence(report):
        return f"{policy} {text}" if report.verdict == "incomplete" else f"{text} {policy}"
    return text


def policy_sentence(report: Report) -> str:
    violated_rules = {finding.rule.id for finding in report.findings if finding.policy == "refused"}
    if not violated_rules:
        return ""
    fixes = pluralize(len(violated_rules), "fix", "fixes")
    return f"Your team policy requires {fixes} before you proceed."


def _verdict(report: Report, stage: PlanStage) -> str:
    if report.verdict == "not_buildable":
        blockers = pluralize(report.points[Level.BLOCKER], "blocker")
        if report.plan.is_existing or stage.exists:
            return f"The configuration is not valid because of {blockers}."
        return f"The cluster cannot be built as planned because of {blockers}."
    if report.verdict == "unsupported":
        return _unsupported_sentence(report, stage)
    if report.verdict == "incomplete":
        return NO_VERDICT
    return supported_unless_refused(report, exists=stage.exists)


def build_plan_heading(report: Report, stage: PlanStage = PlanStage.DESIGN) -> str:
    """Say whether a plan is ready. A lab's lack of support hides neither questions nor risks."""
    if stage.exists:
        return "The cluster is in operation" if stage.is_running else "The cluster has been built"
    if not report.acceptable or report.is_incomplete:
        return "Your build plan needs attention"
    heading = "Your build plan is ready"
    if report.verdict == "unsupported":
        heading += " for a lab"
    if any(not finding.is_waived for finding in report.at(Level.RISK)):
        heading += ", with risks"
    return heading


def _unsupported_sentence(report: Report, stage: PlanStage) -> str:
    count = report.points[Level.UNSUPPORTED]
    cause = f"{pluralize(count, 'finding')} {'makes' if count == 1 else 'make'}"
    lab = lab_remark(report.findings) if report.acceptable else ""
    if not report.plan.nodes:
        return f"The plan has no nodes yet, and {cause} it unsupported.{lab}"
    if report.may_be_blocked:
        return f"The plan is not complete yet, and {cause} it unsupported.{lab}"
    state = "has been built" if stage.exists else "can be built"
    if report.plan.is_existing or stage.is_running:
        state = "is running"
    return f"The cluster {state}, but {cause} it unsupported.{lab}"
