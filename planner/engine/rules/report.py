"""The result of checking a plan: its findings, their counts and the verdict."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, field, replace
from fnmatch import fnmatchcase
from functools import cached_property
from typing import Any, Literal

from planner.engine.analysis.capacity.guessed_demands import eased, with_easing_of, with_limit
from planner.engine.core.faults import check_choice
from planner.engine.core.paths import names_in
from planner.engine.core.plan import Plan
from planner.engine.core.text.subject_labels import question_key, subject_label
from planner.engine.rules.base import Level, Rule
from planner.engine.rules.causes import group_by_cause
from planner.engine.rules.fixes import fixes_for
from planner.engine.rules.stages import STAGES, Stage, is_later, stage_of
from planner.engine.schema import AcceptedFinding

FORMAT = "cluster-plan-findings/1"

Verdict = Literal["supported", "unsupported", "not_buildable", "incomplete"]
GRAVE = (Level.BLOCKER, Level.UNSUPPORTED)  # the levels that rule out the verdict Supported
FAULTS = (*GRAVE, Level.RISK)
PROBLEM_LEVELS = (*FAULTS, Level.ADVICE)  # all but the level of missing values
_DECIDING_LEVEL: dict[Verdict, Level] = {  # the level of the findings that decide the verdict
    "not_buildable": Level.BLOCKER,
    "unsupported": Level.UNSUPPORTED,
    "incomplete": Level.UNKNOWN,
}


@dataclass(slots=True)  # not frozen, as in ``base``; treat as read-only
class Finding:
    """A problem or open question that a rule reports about one object in the plan.

    For an open question, ``missing`` is the name of the field that needs a value.

    ``policy`` is ``raised`` if the team policy turned a recommendation into a risk, and ``refused``
    if it requires the finding to be fixed.
    """

    rule: Rule
    level: Level
    subject: str
    message: str
    missing: str | None
    accepted: AcceptedFinding | None
    lapsed: AcceptedFinding | None = None  # an acceptance that expired or whose subject changed
    has_expired: bool = False  # whether ``lapsed`` is past its end date
    policy: Literal["raised", "refused"] | None = None

    @property
    def place(self) -> str:
        """Return a readable subject label, such as ``HV01 / NIC2`` for ``nodes/HV01/nics/NIC2``."""
        return subject_label(self.subject)

    @property
    def title(self) -> str:
        """Return the title for lists: the rule's title, or the text of an open question."""
        return self.rule.title if self.missing is None else self.message.removesuffix(".")

    @property
    def is_waived(self) -> bool:
        """Return whether the finding is accepted, and is neither a blocker nor a required fix."""
        return bool(self.accepted) and self.level is not Level.BLOCKER and self.policy != "refused"

    def as_json(self, plan: Plan) -> dict[str, Any]:
        """Serialize this finding about ``plan`` in the ``cluster-plan-findings/1`` format."""
        acceptance = None
        if self.accepted:
            acceptance = {
                "reason": self.accepted.reason,
                "by": self.accepted.by,
                "on": self.accepted.on,
                "until": self.accepted.until,
            }
        document: dict[str, Any] = {
            "rule": self.rule.id,
            "facts": list(self.rule.facts),
            "level": str(self.level),
            "subject": self.subject,
            "missing": self.missing,
            "message": self.message,
            "remedy": self.rule.remedy,
            "source": self.rule.source.url,
            "fixes": [
                fix.name for fix in fixes_for(plan, self.rule.id, self.subject, self.missing)
            ],
            "accepted": acceptance,
        }
        if self.policy:
            document["policy"] = self.policy
        return document


@dataclass(frozen=True)
class Report:
    """The result of checking a plan against the rules.

    Findings are sorted by severity, and causes come before their effects. If the plan was checked
    for a project ``stage``, such as the proposal, ``later`` holds the open questions that can wait
    until after that stage. ``judged`` is the plan that the rules evaluated, with the team policy's
    stricter values applied.
    """

    plan: Plan = field(repr=False, compare=False)
    judged: Plan = field(repr=False, compare=False)
    environment: str
    findings: tuple[Finding, ...]
    passed: tuple[str, ...]
    not_applicable: tuple[str, ...]
    team_vcpu_limit: float | None = field(default=None, kw_only=True, repr=False, compare=False)
    stage: Stage | None = None
    later: tuple[Finding, ...] = ()

    @property
    def all_findings(self) -> tuple[Finding, ...]:
        """Return the current findings, followed by the questions deferred to a later stage."""
        return (*self.findings, *self.later)

    @property
    def is_certification_later(self) -> bool:
        """Return whether any hardware certification question is deferred to a later stage."""
        return any(map(_asks_for_certification, self.later))

    @property
    def is_certification_open(self) -> bool:
        """Return whether any hardware certification question is open, now or for a later stage."""
        return any(map(_asks_for_certification, self.all_findings))

    @property
    def is_incomplete(self) -> bool:
        """Return whether a decisive question is open, even if a worse fact decides the verdict."""
        return any(finding.rule.worst in GRAVE for finding in self.at(Level.UNKNOWN))

    @property
    def may_be_blocked(self) -> bool:
        """Return whether the answer to an open question could still reveal a blocker.

        The verdict Unsupported takes precedence over open questions, so it does not by itself mean
        that the cluster can be built.
        """
        return any(finding.rule.worst is Level.BLOCKER for finding in self.at(Level.UNKNOWN))

    @cached_property
    def counts(self) -> dict[str, int]:
        """Return the number of findings for each level, including levels without findings."""
        counts = {str(level): 0 for level in Level}
        for finding in self.findings:
            counts[finding.level] += 1
        return counts

    @cached_property
    def question_count(self) -> int:
        """Return the number of open questions, counting each missing field only once.

        It does not matter how many objects lack the field.
        """
        return _count_questions(self.findings)

    @cached_property
    def later_count(self) -> int:
        """Return the number of open questions that are deferred to a later stage."""
        return _count_questions(self.later)

    @cached_property
    def questions_by_stage(self) -> dict[Stage, int]:
        """Map each project stage to the number of open questions that become due at it.

        For the proposal stage, only questions whose rule could report a Blocker or Unsupported
        finding are counted, because only they can change the verdict. Most design questions cannot.
        """
        due: dict[Stage, set[tuple[str, str, str]]] = {stage: set() for stage in STAGES}
        for finding in self.all_findings:
            if finding.missing is not None:
                stage = stage_of(finding.missing)
                if stage != "proposal" or finding.rule.worst in GRAVE:
                    due[stage].add(question_key(finding.subject, finding.missing))
        return {stage: len(questions) for stage, questions in due.items()}

    @cached_property
    def to_resolve(self) -> list[str]:
        """Return the titles of the rules whose findings make the plan unacceptable.

        A plan for a lab environment does not need vendor support, so findings at the Unsupported
        level do not make it unacceptable.
        """
        if self.acceptable:
            return []
        level_by_verdict = {"not_buildable": Level.BLOCKER, "unsupported": Level.UNSUPPORTED}
        deciding_level = level_by_verdict.get(self.verdict)
        titles = (
            finding.rule.title
            for finding in self.findings
            if finding.level is deciding_level or finding.policy == "refused"
        )
        return list(dict.fromkeys(titles))

    @cached_property
    def points(self) -> dict[str, int]:
        """Map each severity level to the number of problems that people are shown.

        Unlike in ``counts``, findings with the same cause count once, at their worst level, and so
        do open questions about the same field.
        """
        levels = [group[0].level for group in group_by_cause(self.plan, self.findings).values()]
        counts = {str(level): levels.count(level) for level in Level}
        return {**counts, Level.UNKNOWN: self.question_count}

    @cached_property
    def verdict(self) -> Verdict:
        if self.counts[Level.BLOCKER]:
            return "not_buildable"
        if self.counts[Level.UNSUPPORTED]:
            return "unsupported"
        if self.is_incomplete:
            return "incomplete"
        return "supported"

    @cached_property
    def eased(self) -> Plan:
        """Return the plan with only as much of its guessed demands as the hardware has room for."""
        judged = eased(self.judged, self.team_vcpu_limit)
        if judged is self.judged:
            return self.plan
        return with_easing_of(self.plan, self.judged, judged)

    @property
    def for_forecast(self) -> Plan:
        """Return the plan with the eased vCPU limit, but with its growth per year."""
        return with_limit(self.plan, self.eased.capacity.vcpus_per_core_limit)

    @cached_property
    def grounds(self) -> tuple[str, ...]:
        """Return the IDs of the rules whose findings determine the verdict.

        Rules whose findings must be fixed under the team policy are included too.
        """
        deciding_level = _DECIDING_LEVEL.get(self.verdict)
        rule_ids = set()
        for finding in self.findings:
            if deciding_level is Level.UNKNOWN:  # Only the questions of grave rules count.
                decides = finding.level is Level.UNKNOWN and finding.rule.worst in GRAVE
            else:
                decides = finding.level is deciding_level
            if decides or finding.policy == "refused":
                rule_ids.add(finding.rule.id)
        return tuple(sorted(rule_ids))

    @property
    def has_faults(self) -> bool:
        """Return whether a blocker, unsupported finding or risk is still to be resolved."""
        return any(finding.level in FAULTS and not finding.is_waived for finding in self.findings)

    @property
    def acceptable(self) -> bool:
        """Return whether the plan passes, given its verdict and the team policy.

        The verdict must be Supported, although a lab plan may also be Unsupported. A plan never
        passes if it has a finding that the team policy requires to be fixed.
        """
        if any(finding.policy == "refused" for finding in self.findings):
            return False
        if self.environment == "lab":
            return self.verdict in ("supported", "unsupported")
        return self.verdict == "supported"

    def for_stage(self, stage: Stage) -> Report:
        """Return a copy of the report as it applies at the given project stage.

        Open questions that are due after ``stage`` move from ``findings`` to ``later``. Raise
        ``ArgumentError`` if the stage is unknown.
        """
        check_choice("stage", stage, STAGES)
        due: list[Finding] = []
        later: list[Finding] = []
        for finding in self.all_findings:
            if finding.missing is not None and is_later(finding.missing, stage):
                later.append(finding)
            else:
                due.append(finding)
        return replace(self, findings=tuple(due), later=tuple(later), stage=stage)

    def about(self, *patterns: str) -> tuple[Finding, ...]:
        """Return the findings about the plan objects that match a pattern, or their children.

        A pattern is an object's path in the plan, in which ``*`` matches any single name, such as
        ``nodes/*/nics``.
        """
        return tuple(
            finding
            for finding in self.findings
            if any(_matches_pattern(finding.subject, pattern) for pattern in patterns)
        )

    def at(self, level: Level | str) -> tuple[Finding, ...]:
        return tuple(finding for finding in self.findings if finding.level == level)

    @property
    def obsolete_acceptances(self) -> list[AcceptedFinding]:
        """Return the acceptances stored in the plan whose findings no longer occur."""
        open_findings = {
            (finding.rule.id, finding.subject.casefold()) for finding in self.all_findings
        }
        acceptances = self.plan.accepted
        return [
            acceptance
            for acceptance in acceptances
            if (acceptance.rule, acceptance.subject.casefold()) not in open_findings
        ]

    def as_json(self) -> dict[str, Any]:
        """Serialize the report in the ``cluster-plan-findings/1`` format."""
        stage_fields = {"stage": self.stage, "later": self.later_count} if self.stage else {}
        return {
            "format": FORMAT,
            **stage_fields,
            "verdict": self.verdict,
            "acceptable": self.acceptable,
            "counts": self.counts,
            "questions": self.question_count,
            "findings": [finding.as_json(self.plan) for finding in self.findings],
            "passed": list(self.passed),
            "not_applicable": list(self.not_applicable),
        }


def _asks_for_certification(finding: Finding) -> bool:
    return "certification" in names_in(finding.missing or "")


def count_findings(findings: Iterable[Finding]) -> dict[str, int]:
    """Count findings by level, where all locations that one rule reports are one finding."""
    reported = {(finding.level, finding.rule.id) for finding in findings}
    levels = [level for level, _rule_id in reported]
    return {str(level): levels.count(level) for level in Level}


def _count_questions(findings: Iterable[Finding]) -> int:
    return len(
        {
            question_key(finding.subject, finding.missing)
            for finding in findings
            if finding.missing is not None
        }
    )


def _matches_pattern(subject: str, pattern: str) -> bool:
    """Return whether a path starts with the names in a pattern. Further names are ignored."""
    names = names_in(subject)
    name_patterns = names_in(pattern)
    return len(names) >= len(name_patterns) and all(
        map(fnmatchcase, names, name_patterns, strict=False)
    )
