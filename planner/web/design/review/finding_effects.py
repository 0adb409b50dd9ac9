"""Works out which blockers, unsupported configurations and risks a change causes or resolves."""

from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import dataclass

from planner.engine.analysis.new_cluster import changes_vendor, is_new_cluster, upgraded_from
from planner.engine.change_plan import change_plan
from planner.engine.change_plan.kept_hosts.periods import UnprotectedPeriod, count_unprotected_vms
from planner.engine.core.hardware.known_hardware.nodes import unlisted_processor_note
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.text.formatting import and_list, pluralize
from planner.engine.rules import Finding, Level, Report
from planner.engine.rules.causes import group_by_cause
from planner.engine.rules.problems import Problem, as_problems
from planner.web.parts.findings.change_preview import ChangePreview
from planner.web.parts.migration_refusals import migration_refusals

FAULT_NOUNS = {
    Level.BLOCKER: "blocker",
    Level.UNSUPPORTED: "unsupported configuration",
    Level.RISK: "risk",
}


@dataclass(frozen=True, slots=True)
class FindingEffects:
    """The problems that a change affects, under the titles that Findings gives them.

    A problem is ``new`` if it had no finding that was as severe, and has ``spread`` if it only has
    more findings than before. It is ``resolved`` once its last finding is gone. ``of_work`` has
    the level and text of each new problem of a change or a migration, which no rule reports.
    """

    new: list[Problem]
    spread: list[Problem]
    resolved: list[Problem]
    of_work: list[tuple[Level, str]]

    @property
    def new_levels(self) -> list[Level]:
        levels = [problem.level for problem in self.new] + [level for level, _ in self.of_work]
        return sorted(levels, key=lambda level: level.rank)

    @property
    def text(self) -> str:
        """Return a phrase such as "1 new blocker and 2 new risks, 1 risk resolved"."""
        phrases = []
        if self.new_levels:
            phrases.append(_describe_counts(self.new_levels, "new "))
        if self.resolved:
            levels = [problem.level for problem in self.resolved]
            phrases.append(f"{_describe_counts(levels)} resolved")
        return ", ".join(phrases) or "no new risks"


def finding_effects(preview: ChangePreview) -> FindingEffects:
    # Each group starts with its worst finding.
    old_groups = group_by_cause(preview.before.plan, preview.before.findings)
    new_groups = group_by_cause(preview.after.plan, preview.after.findings)
    new: list[Problem] = []
    spread: list[Problem] = []
    for cause, findings in new_groups.items():
        worst = findings[0]
        if worst.level not in FAULT_NOUNS:
            continue
        old_findings = old_groups.get(cause)
        if not old_findings or worst.level.rank < old_findings[0].level.rank:
            new += as_problems(preview.after.plan, findings)
        elif _has_more_faults(findings, old_findings):
            spread += as_problems(preview.after.plan, findings)
    vanished_groups = [
        findings for cause, findings in old_groups.items() if cause not in new_groups
    ]
    of_work = list(_new_work_problems(preview.before.plan, preview.after.plan))
    return FindingEffects(new, spread, _resolved_problems(vanished_groups, preview), of_work)


def _new_work_problems(before: Plan, after: Plan) -> Iterator[tuple[Level, str]]:
    for refusal in migration_refusals(after):
        if refusal not in migration_refusals(before):
            yield Level.BLOCKER, f"The VMs cannot be migrated yet. {refusal.reason}"
    for risk in _processor_risks(after):
        if risk not in _processor_risks(before):
            yield Level.RISK, risk
    if periods := _lost_failover(after):
        old_sides = {period.side for period in _lost_failover(before)}
        if any(period.side not in old_sides for period in periods):
            vms = pluralize(count_unprotected_vms(periods), "VM")
            yield Level.RISK, f"For part of the migration, there is no failover for up to {vms}."


def _lost_failover(plan: Plan) -> list[UnprotectedPeriod]:
    periods = change_plan(plan).periods_without_failover if kept_hosts(plan) else ()
    return [period for period in periods if not period.is_as_today]


def _processor_risks(plan: Plan) -> list[str]:
    risks = []
    if upgraded_from(plan) and (note := unlisted_processor_note(plan.nodes, plan.windows_server)):
        risks.append(f"{note} Ask the server vendor about support before you order.")
    if plan.baseline and is_new_cluster(plan) and changes_vendor(plan.baseline, plan):
        risks.append("Every VM must be shut down to move between Intel and AMD processors.")
    return risks


def _resolved_problems(
    vanished_groups: list[list[Finding]], preview: ChangePreview
) -> list[Problem]:
    """Return each group's problem, unless it only changed its level or became a question."""
    new_questions = _questions(preview.after) - _questions(preview.before)
    questioned_subjects = {subject for subject, _ in new_questions}
    rules_with_new_level = {level_change.rule.id for level_change in preview.changed}
    resolved: list[Problem] = []
    for findings in vanished_groups:
        worst = findings[0]
        if worst.level not in FAULT_NOUNS or worst.rule.id in rules_with_new_level:
            continue
        if not any(finding.subject in questioned_subjects for finding in findings):
            resolved += as_problems(preview.before.plan, findings)
    return resolved


def _questions(report: Report) -> set[tuple[str, str]]:
    """Return the (object, missing value) of each open question about a particular object."""
    return {
        (finding.subject, finding.missing)
        for finding in report.all_findings
        if finding.subject and finding.missing
    }


def _has_more_faults(findings: list[Finding], old_findings: list[Finding]) -> bool:
    old_counts = _count_by_rule(old_findings)
    return any(count > old_counts[rule] for rule, count in _count_by_rule(findings).items())


def _count_by_rule(findings: Iterable[Finding]) -> Counter[str]:
    return Counter(finding.rule.id for finding in findings if finding.level in FAULT_NOUNS)


def _describe_counts(levels: Iterable[Level], adjective: str = "") -> str:
    counts = Counter(levels)
    return and_list(
        pluralize(count, adjective + FAULT_NOUNS[level]) for level, count in counts.items()
    )
