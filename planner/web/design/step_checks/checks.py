"""Selects what the rules say about one step: its worst problems, and then what has passed.

A *problem* groups the findings that have one cause. It is a *fault* if it is a risk or worse, and
then gets a numbered *pin* in the drawing. A *question* groups the findings about one missing value.
"""

import hashlib
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from itertools import chain, islice

from planner.engine.change_plan.new_cluster.old_hosts import (
    cause_on_all_hosts,
    enables_compatibility,
)
from planner.engine.core.grouping import common
from planner.engine.core.paths import names_in
from planner.engine.core.plan import Plan
from planner.engine.core.running.health import faults_preventing_drain
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.text.formatting import pluralize
from planner.engine.core.text.labels import lower_first
from planner.engine.core.text.question_sentences import question_sentence
from planner.engine.core.text.subject_labels import subjects_label
from planner.engine.designer.changes.running_cluster import is_description
from planner.engine.diagrams.cluster.options import Pin
from planner.engine.documents.chapters.design.verdict_reason import lab_remark
from planner.engine.recommendation.single_fix import is_fix_likely
from planner.engine.rules import Finding, Level, Report, Rule
from planner.engine.rules.problems import Problem, as_problems, problems
from planner.web.parts.findings.fix_buttons import FixButton, fix_buttons_for
from planner.web.parts.migration_refusals import migration_refusals
from planner.web.parts.wizard_steps import passed_checks
from planner.web.parts.wizard_steps.finding_steps import is_guess, open_findings, step_of
from planner.web.parts.wizard_steps.steps import LAST, Step, steps_for

ISCSI_ON_LAN_RULES = (  # the most direct first
    "traffic.iscsi-with-other-traffic",
    "traffic.iscsi-with-heartbeat",
    "guest_networks.beside-iscsi",
    "teams.teamed-iscsi",
    "network.no-client-network",
)
USUAL_LINES = 3
MAX_FAULTS = 5
REDUNDANCY_STEPS = ("nodes", "storage", "networking")  # Their passed checks promise redundancy.
NOUNS = {  # by the name of the plan's list
    "nodes": "node",
    "nics": "NIC port",
    "hbas": "HBA port",
    "vms": "VM",
    "volumes": "volume",
    "networks": "network",
    "switches": "switch",
}


@dataclass(frozen=True, slots=True)
class Check:
    """A line below the drawing. ``level`` is a finding's level, or empty for a passed check."""

    level: str
    text: str
    title: str = ""
    remedy: str = ""
    fix: FixButton | None = None
    pin: Pin | None = None  # only for a risk or worse
    is_guess: bool = False  # whether it asks to confirm assumed values of the client's hardware
    is_refusal: bool = False  # whether it says why the migration gets no tasks
    question: Finding | None = None  # names the missing value
    problem: Problem | None = None
    label: str = ""  # replaces the level's name on a line that no count of findings includes
    before_order: str = ""  # follows the text until the hardware is ordered

    @property
    def key(self) -> str:
        """Return what identifies the line's finding in the page, or "" if it has none."""
        if self.problem:
            identity = self.problem.key
        elif self.question:
            identity = f"{self.question.subject} {self.question.missing}"
        else:
            return ""
        return hashlib.sha256(identity.encode()).hexdigest()[:12]

    @property
    def is_fix_likely(self) -> bool:
        return bool(self.pin and self.problem and is_fix_likely(self.problem))


@dataclass(frozen=True, slots=True)
class Checks:
    """The lines to show, and the number of problems that did not fit."""

    lines: list[Check]
    more: int
    faults: tuple[Problem, ...] = ()  # including those that did not fit

    @property
    def first_fault(self) -> Check | None:
        faults = (check for check in self.lines if check.pin or check.is_guess or check.is_refusal)
        return next(faults, None)

    @property
    def pins(self) -> tuple[Pin, ...]:
        return tuple(check.pin for check in self.lines if check.pin)


def step_for_checks(steps: Sequence[Step]) -> Step:
    """Return the step whose checks a page with these steps shows."""
    return steps[0] if len(steps) == 1 else LAST


def checks_for(step: Step, report: Report, *, with_questions: bool = True) -> Checks:
    """Return a step's checks. The last step shows those of the whole plan."""
    plan = report.plan
    groups = open_findings(report)
    if step is not LAST:
        groups = [group for group in groups if step_of(group[0].rule, plan) == step.slug]
    step_problems = as_problems(plan, chain.from_iterable(groups))
    faults = [problem for problem in step_problems if problem.is_fault]
    if step is not LAST:
        faults.sort(key=_cause_first)
    minor_problems = [problem for problem in step_problems if not problem.is_fault]
    questions = [group for group in groups if with_questions and group[0].missing]
    # The most urgent lines come first, and only those that fit are worked out.
    lines = chain(
        _pinned_lines(faults),
        (_guess_line(group[0].rule) for group in questions if is_guess(group[0])),
        (_problem_line(problem) for problem in minor_problems),
        (_question_line(group, plan) for group in questions if not is_guess(group[0])),
        _other_lines(step, report),
    )
    max_lines = max(USUAL_LINES, min(len(faults), MAX_FAULTS))
    shown = [*_refusal_lines(step, plan), *islice(lines, max_lines)]
    if step.slug == "nodes" and kept_hosts(plan) and not migration_refusals(plan):
        fault_count = min(len(faults), max_lines)
        shown[fault_count:fault_count] = _kept_host_lines(plan)
    more = len(step_problems) - sum(check.problem is not None for check in shown)
    return Checks(shown, more, tuple(faults))


def _kept_host_lines(plan: Plan) -> Iterator[Check]:
    kept = kept_hosts(plan)
    host = kept[0].host.name if len(kept) == 1 else "each kept host"
    yield Check(
        "", f"The other servers have enough memory for all VMs while {host} is reinstalled."
    )
    if enables_compatibility(plan) and not cause_on_all_hosts(plan):
        text = "Processor compatibility mode can be turned on only while a VM is off."
        yield Check(Level.RISK, text, "Each VM needs one restart.", label="Downtime")


def _refusal_lines(step: Step, plan: Plan) -> Iterator[Check]:
    for refusal in migration_refusals(plan):
        if step is LAST or refusal.step == step.slug:
            title = "The VMs cannot be migrated yet."
            yield Check(Level.BLOCKER, refusal.reason, title, is_refusal=True)


def worst_faults(report: Report) -> Checks:
    """Return only the problems that are a risk or worse, for the plan's overview."""
    all_problems = problems(report.plan, report)
    shown = [problem for problem in all_problems if problem.is_fault][:USUAL_LINES]
    return Checks(list(_pinned_lines(shown)), len(all_problems) - len(shown))


def _cause_first(problem: Problem) -> tuple[int, int]:
    """Put iSCSI on a LAN port first within its level, or its many effects would crowd it out."""
    rank = -1 if problem.is_observed else problem.level.rank
    if problem.key in ISCSI_ON_LAN_RULES:
        return rank, ISCSI_ON_LAN_RULES.index(problem.key)
    return rank, len(ISCSI_ON_LAN_RULES)


def _pinned_lines(faults: Iterable[Problem]) -> Iterator[Check]:
    for number, problem in enumerate(faults, start=1):
        yield _problem_line(problem, Pin(number, problem.level, problem.parts))


def _problem_line(problem: Problem, pin: Pin | None = None) -> Check:
    first = problem.findings[0]
    plan = problem.plan
    same_rule_findings = [finding for finding in problem.findings if finding.rule is first.rule]
    text = folded_message(same_rule_findings)
    headline, *others = dict.fromkeys(finding.rule.title for finding in problem.findings)
    if others and headline != problem.title:  # One message would tell only part of the problem.
        text = f"{'; '.join([headline, *map(lower_first, others)])}."
    if plan.environment == "lab" and first.level is Level.UNSUPPORTED and first.policy != "refused":
        text += lab_remark(problem.findings)
    # A fix would describe the running cluster as repaired. Its assessment plans the change instead.
    fix = None if is_description(plan) else _first_fix(problem.findings, plan)
    remedy = f"{problem.layout_caveat} {problem.remedy}".lstrip()
    if problem.is_observed:  # The assessment lists the repairs below its headline.
        remedy = ""
    return Check(problem.level, text, f"{problem.title}.", remedy, fix, pin, problem=problem)


def _guess_line(rule: Rule) -> Check:
    return Check(Level.UNKNOWN, rule.remedy, f"{rule.title}.", is_guess=True)


def _question_line(findings: list[Finding], plan: Plan) -> Check:
    first = findings[0]
    text = question_sentence(first.subject, first.missing or "")
    part_paths = [finding.subject for finding in findings if len(names_in(finding.subject)) > 1]
    if label := subjects_label(part_paths):
        text += f" ({label})"
    return Check(Level.UNKNOWN, text, fix=_first_fix(findings, plan), question=first)


def _first_fix(findings: Iterable[Finding], plan: Plan) -> FixButton | None:
    return next(iter(fix_buttons_for(findings, plan)), None)


def folded_message(findings: list[Finding]) -> str:
    """Return the first message of one rule's findings, with the number of other places."""
    return findings[0].message + _other_subjects_text(findings)


def _other_subjects_text(findings: list[Finding]) -> str:
    other_count = len({finding.subject for finding in findings}) - 1
    if not other_count:
        return ""
    noun = common(_noun_for(finding.subject) for finding in findings) or "item"
    return f" The same applies to {pluralize(other_count, f'other {noun}')}."


def _noun_for(subject: str) -> str:
    """Return the noun for the innermost list in a path, such as "NIC port"."""
    *parent_names, _ = names_in(subject)
    for name in reversed(parent_names):
        if name in NOUNS:
            return NOUNS[name]
    return "item"


def passed_lines(report: Report) -> Iterator[Check]:
    """Yield the main thing that each step has verified, starting with the plan as a whole."""
    for step in (LAST, *(step for step in steps_for(report.plan) if step is not LAST)):
        yield from islice((line for line in _other_lines(step, report) if not line.level), 1)


def _other_lines(step: Step, report: Report) -> Iterator[Check]:
    if step.shows_certification and (text := passed_checks.unchecked(report.plan)):
        advice = "" if is_description(report.plan) else passed_checks.BEFORE_ORDER
        yield Check(Level.UNKNOWN, text, label="Not checked", before_order=advice)
    relies_on_broken_part = step.slug in REDUNDANCY_STEPS and faults_preventing_drain(report.plan)
    if step.passed and not relies_on_broken_part:
        for text in step.passed(report):
            yield Check("", text)
