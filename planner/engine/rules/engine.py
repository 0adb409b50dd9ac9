"""The rule engine: ``check(plan)`` runs every rule against a plan and returns a ``Report``."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from operator import attrgetter

from planner.engine.core.caching import latest_per_plan
from planner.engine.core.dates.lifecycle import last_lifecycle_change
from planner.engine.core.editing.accepted_findings import subject_state
from planner.engine.core.editing.renaming import respell_references
from planner.engine.core.faults import ArgumentError
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names
from planner.engine.core.text.labels import version_name
from planner.engine.core.text.subject_labels import open_question_text
from planner.engine.rules.base import PACK_DATE, RULES, Level, Problem, Rule, Unknown
from planner.engine.rules.checks.operations.health import HEALTH_RULES
from planner.engine.rules.finding_order import order_by_cause
from planner.engine.rules.guesses import without_guesses
from planner.engine.rules.report import Finding, Report
from planner.engine.rules.stages import Stage
from planner.engine.rules.team_policy import NO_POLICY, TeamPolicy
from planner.engine.schema import AcceptedFinding
from planner.engine.schema.fields import Version, normalize_date


def check(
    plan: Plan,
    policy: TeamPolicy = NO_POLICY,
    today: str = "",
    stage: Stage | None = None,
    *,
    eases: bool = True,
) -> Report:
    """Check the plan against every rule and return the report.

    The same plan always produces the same findings in the same order. ``today`` is the ISO date
    used to check Windows Server support and the expiry of accepted findings. Without it, no
    acceptance expires and support is checked as of the rule pack's date. If ``stage`` is given,
    open questions that are due later do not count. Without ``eases``, the assumed growth and vCPU
    limit count as facts, as they do in a proposal that version 1.6.0 or earlier published.

    Raise ``ArgumentError`` for an unknown stage or a malformed date.
    """
    if today:
        try:
            normalize_date(today)
        except ValueError as error:
            raise ArgumentError("today", f'"{today}" {error}') from None
    plan_without_policy = respell_references(plan)
    plan = policy.apply_to(plan_without_policy)
    by_rank_and_rule: dict[tuple[int, str], list[Finding]] = {}
    passed: list[str] = []
    not_applicable: list[str] = []
    acceptances = {
        (acceptance.rule, acceptance.subject.casefold()): acceptance for acceptance in plan.accepted
    }
    versions = frozenset((plan.windows_server, *plan.node_versions))
    team_limit = policy.vcpus_per_core_limit
    for rule in RULES.values():
        # This is True, False, or an open question if it depends on a value that is not set.
        applies = rule.holds_for_any(versions) and rule.applies(plan)
        if applies is False:
            not_applicable.append(rule.id)
            continue
        if isinstance(applies, Unknown):
            results: list[Problem | Unknown] = [applies]
        else:
            results = list(rule.findings(plan, today or PACK_DATE))
            results = without_guesses(rule, plan, results, team_limit) if eases else results
        findings = _findings(rule, plan, results) if results else []
        if not findings:
            passed.append(rule.id)
        if policy is not NO_POLICY:
            findings = _apply_team_policy(policy, findings)
        if acceptances:
            _apply_acceptances(plan, findings, acceptances, today)
        for level in {finding.level for finding in findings}:
            by_rank_and_rule[level.rank, rule.id] = [
                finding for finding in findings if finding.level is level
            ]
    report = Report(
        plan=plan_without_policy,
        judged=plan,
        team_vcpu_limit=team_limit,
        environment=plan.environment,
        findings=_sort_findings(by_rank_and_rule),
        passed=tuple(sorted(passed)),
        not_applicable=tuple(sorted(not_applicable)),
    )
    return report.for_stage(stage) if stage else report


def checking_day(plan: Plan, today: str) -> str:
    """Return the earliest day that gives today's findings, so that a cached report lasts.

    That is the last day on which a Windows Server version's support status changed. Only a plan in
    which the acceptance of a finding can expire needs today's date.
    """
    can_expire = any(accepted_finding.until for accepted_finding in plan.accepted)
    return today if can_expire else last_lifecycle_change(today)


@latest_per_plan
def shared_check(plan: Plan, terms: tuple[TeamPolicy, str]) -> Report:
    """Check a plan for a policy and a day once, for the pages and the proposal alike."""
    return check(plan, *terms)


def _apply_acceptances(
    plan: Plan,
    findings: Iterable[Finding],
    accepted: Mapping[tuple[str, str], AcceptedFinding],
    today: str,
) -> None:
    """Set ``accepted`` or ``lapsed`` on each of the ``findings`` that a user has accepted.

    ``accepted`` holds the plan's acceptances, keyed by rule ID and case-folded path of the object
    concerned. An acceptance has lapsed if it expired before the ISO date ``today`` or if that
    object has changed since it was accepted.
    """
    for finding in findings:
        acceptance = accepted.get((finding.rule.id, finding.subject.casefold()))
        if acceptance is None:
            continue
        has_expired = bool(acceptance.until and acceptance.until < today)
        if has_expired or _has_changed_since(acceptance, plan, finding):
            finding.lapsed = acceptance
            finding.has_expired = has_expired
        else:
            finding.accepted = acceptance


def _has_changed_since(acceptance: AcceptedFinding, plan: Plan, finding: Finding) -> bool:
    """Return whether a finding's subject or level differs from what the acceptance recorded."""
    if not acceptance.state:  # Nothing was recorded.
        return False
    levels = [finding.level]
    if finding.level is Level.ADVICE:
        # Whoever accepted a risk has also accepted it as a recommendation.
        levels.append(Level.RISK)
    return all(subject_state(plan, finding.subject, level) != acceptance.state for level in levels)


def _apply_team_policy(policy: TeamPolicy, findings: Iterable[Finding]) -> list[Finding]:
    """Return the findings after dropping, raising or flagging them as the team policy says.

    Recommendations of ignored rules are dropped, and those of raised rules become risks. A finding
    that the team requires to be fixed gets its ``policy`` attribute set to ``refused``.
    """
    remaining = [
        finding for finding in findings if not policy.silences(finding.rule.id, finding.level)
    ]
    for finding in remaining:
        if finding.level is Level.UNKNOWN:
            continue
        if finding.level is Level.ADVICE and finding.rule.id in policy.raised:
            finding.level = Level.RISK
            finding.policy = "raised"
        if finding.rule.id in policy.refused:
            finding.policy = "refused"
    return remaining


def _sort_findings(by_rank_and_rule: dict[tuple[int, str], list[Finding]]) -> tuple[Finding, ...]:
    """Return all findings sorted by severity, then causes before effects, then object path.

    ``by_rank_and_rule`` maps (severity rank, rule ID) to that rule's findings of that severity.
    """
    findings: list[Finding] = []
    for level in Level:
        rule_ids = {rule_id for rank, rule_id in by_rank_and_rule if rank == level.rank}
        observed = [rule_id for rule_id in HEALTH_RULES if rule_id in rule_ids]
        for rule_id in (*observed, *order_by_cause(rule_ids.difference(observed))):
            rule_findings = by_rank_and_rule[level.rank, rule_id]
            findings += sorted(rule_findings, key=attrgetter("subject", "message"))
    return tuple(findings)


def _findings(
    rule: Rule,
    plan: Plan,
    results: Iterable[Problem | Unknown],
) -> list[Finding]:
    """Turn a rule's results into findings.

    A problem is dropped if the rule has no level for the Windows Server version concerned.
    """
    findings: list[Finding] = []
    plan_level = rule.level_for(plan.windows_server)
    for result in results:
        subject = result.subject
        if isinstance(result, Unknown):
            field = result.field
            message = open_question_text(subject, field, is_assumed=result.is_assumed)
            findings.append(Finding(rule, Level.UNKNOWN, subject, message, field, None))
            continue
        level = rule.level_for(result.version) if result.version else plan_level
        if level is not None:
            level = Level.ADVICE if result.is_minor else level
            message = result.message
            if plan_level is None and result.version and not result.names_version:
                # The rule applies only because some nodes differ from the plan's version.
                message += _nodes_running_text(plan, result.version)
            findings.append(Finding(rule, level, subject, message, None, None))
    return findings


def _nodes_running_text(plan: Plan, version: Version) -> str:
    """Return a sentence naming the nodes that run ``version``, or "" if none does."""
    nodes = [node.name for node in plan.nodes if plan.version_of(node) == version]
    if not nodes:
        return ""
    return f" {join_names(nodes)} {'runs' if len(nodes) == 1 else 'run'} {version_name(version)}."
