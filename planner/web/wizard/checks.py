"""Selects what the rules say about one step: its worst problems, and then what has passed."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from itertools import chain, islice

from planner.core.formatting import pluralize
from planner.core.grouping import common
from planner.core.labels import lower_first
from planner.core.paths import names_in
from planner.core.plan import Plan
from planner.core.question_sentences import question_sentence
from planner.core.subject_labels import subjects_label
from planner.diagrams.cluster.options import Pin
from planner.rules import Finding, Level, Report, Rule
from planner.rules.problems import Problem, as_problems, problems
from planner.web.findings.fix_buttons import FixButton, fix_buttons_for
from planner.web.wizard import passed_checks
from planner.web.wizard.finding_steps import is_guess, open_findings, step_of
from planner.web.wizard.steps import LAST, Step

USUAL_LINES, MAX_FAULTS = 3, 5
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
    is_guess: bool = False


@dataclass(frozen=True, slots=True)
class Checks:
    """The lines to show, and the number of problems and questions that did not fit."""

    lines: list[Check]
    more: int

    @property
    def first_fault(self) -> Check | None:
        return next((check for check in self.lines if check.pin or check.is_guess), None)

    @property
    def pins(self) -> tuple[Pin, ...]:
        return tuple(check.pin for check in self.lines if check.pin)


def checks_for(step: Step, report: Report) -> Checks:
    """Return a step's checks. The last step, which also stands for all steps at once, has all."""
    plan = report.plan
    groups = [
        group
        for group in open_findings(report)
        if step is LAST or step_of(group[0].rule, plan) == step.slug
    ]
    step_problems = as_problems(plan, chain.from_iterable(groups))
    faults = [problem for problem in step_problems if problem.is_fault]
    questions = [group for group in groups if group[0].missing]
    lines = chain(
        _numbered(faults),
        (_guess(group[0].rule) for group in questions if is_guess(group[0])),
        (_problem(problem) for problem in step_problems if not problem.is_fault),
        (_question(group, plan) for group in questions if not is_guess(group[0])),
        _other_lines(step, report),
    )
    max_lines = max(USUAL_LINES, min(len(faults), MAX_FAULTS))
    return Checks(list(islice(lines, max_lines)), max(0, len(groups) - max_lines))


def worst_faults(report: Report) -> Checks:
    """Return only the problems that are a risk or worse, for the plan's overview."""
    faults = [problem for problem in problems(report.plan, report) if problem.is_fault]
    return Checks(list(_numbered(faults[:USUAL_LINES])), len(faults[USUAL_LINES:]))


def _numbered(faults: Iterable[Problem]) -> Iterator[Check]:
    for number, problem in enumerate(faults, start=1):
        yield _problem(problem, Pin(number, problem.level, problem.parts))


def _problem(problem: Problem, pin: Pin | None = None) -> Check:
    first, plan = problem.findings[0], problem.plan
    text = first.message + _elsewhere(
        [finding for finding in problem.findings if finding.rule is first.rule]
    )
    headline, *others = dict.fromkeys(finding.rule.title for finding in problem.findings)
    if others and headline != problem.title:  # One message would tell only part of the problem.
        text = f"{'; '.join([headline, *map(lower_first, others)])}."
    if plan.environment == "lab" and first.level is Level.UNSUPPORTED and first.policy != "refused":
        text += " This is acceptable for a lab."
    fix = _fix(problem.findings, plan)
    return Check(problem.level, text, f"{problem.title}.", problem.remedy, fix, pin)


def _guess(rule: Rule) -> Check:
    return Check(Level.UNKNOWN, rule.remedy, f"{rule.title}.", is_guess=True)


def _question(findings: list[Finding], plan: Plan) -> Check:
    first = findings[0]
    text = question_sentence(first.subject, first.missing or "")
    if places := subjects_label(finding.subject for finding in findings if "/" in finding.subject):
        text += f" ({places})"
    return Check(Level.UNKNOWN, text, fix=_fix(findings, plan))


def _fix(findings: Iterable[Finding], plan: Plan) -> FixButton | None:
    return next(iter(fix_buttons_for(findings, plan)), None)


def _elsewhere(findings: list[Finding]) -> str:
    others = len({finding.subject for finding in findings}) - 1
    return f" The same applies to {pluralize(others, _other(findings))}." if others else ""


def _other(findings: list[Finding]) -> str:
    """Return what to call one more of the objects that the findings are about."""
    lists = (
        [name for name in names_in(finding.subject)[:-1] if name in NOUNS] for finding in findings
    )
    kind = common(names[-1] if names else "" for names in lists)
    return f"other {NOUNS.get(kind or '', 'item')}"


def _other_lines(step: Step, report: Report) -> Iterator[Check]:
    if step.shows_certification and (text := passed_checks.unchecked(report.plan)):
        yield Check(Level.UNKNOWN, text)
    yield from (Check("", text) for text in (step.passed(report) if step.passed else ()))
