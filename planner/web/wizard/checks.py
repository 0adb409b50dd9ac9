"""Selects what the rules say about one step: its worst findings, and then what has passed."""

from collections.abc import Iterator
from dataclasses import dataclass, replace

from planner.core.formatting import pluralize
from planner.core.grouping import by_key, common
from planner.core.plan import Plan, names_in
from planner.designer.improvements import FAULTS, with_more_nics, with_one_more_node
from planner.rules import Finding, Level, Report, Rule
from planner.web.findings.fix_buttons import fix_buttons_for
from planner.web.wizard import passed_checks
from planner.web.wizard.steps import LAST, STEPS, Step

MAX_SHOWN = 3
NOUNS = {  # by the name of the plan's list
    "nodes": "node",
    "nics": "NIC port",
    "hbas": "HBA port",
    "vms": "VM",
    "volumes": "volume",
    "networks": "network",
}


@dataclass(frozen=True, slots=True)
class Button:
    """A submit button that offers a fix: ``set`` changes an answer, and ``fix`` previews a fix."""

    label: str
    name: str
    value: str


@dataclass(frozen=True, slots=True)
class Check:
    """A line below the drawing. ``level`` is a finding's level, or empty for a passed check."""

    level: str
    text: str
    title: str = ""
    button: Button | None = None

    @property
    def is_fault(self) -> bool:
        return self.level in FAULTS


@dataclass(frozen=True, slots=True)
class Checks:
    """The lines to show, and the number of findings that did not fit."""

    lines: list[Check]
    more: int

    @property
    def first_fault(self) -> Check | None:
        return next((each for each in self.lines if each.is_fault), None)


def steps_of(rule: Rule) -> tuple[str, ...]:
    """Return the steps that can resolve a rule's findings. Its ID counts before its package."""
    group, package = rule.id.partition(".")[0], rule.check.__module__.split(".")[-2]
    by_group = tuple(step.slug for step in STEPS if group in step.rule_groups)
    return by_group or tuple(step.slug for step in STEPS if package in step.rule_packages)


def checks_for(step: Step, report: Report) -> Checks:
    """Return a step's checks. The last step, which also stands for all steps at once, has all."""
    findings = (
        each
        for each in report.findings
        if not each.accepted
        and (step is LAST or step.slug in steps_of(each.rule))
        and not (each.missing and "certification" in steps_of(each.rule))
    )
    groups = list(by_key(((e.level, e.missing or e.rule.id), e) for e in findings).values())
    lines = [_line(group, report.plan) for group in groups[:MAX_SHOWN]]
    if lines and lines[0].is_fault and (button := _better_answer(step, report.plan)):
        lines[0] = replace(lines[0], button=button)
    if len(lines) < MAX_SHOWN:
        lines += _other_lines(step, report)
    return Checks(lines[:MAX_SHOWN], max(0, len(groups) - MAX_SHOWN))


def _line(findings: list[Finding], plan: Plan) -> Check:
    first = findings[0]
    others = len({each.subject for each in findings}) - 1
    text = f"{first.title} ({first.place})." if first.missing and first.subject else first.message
    text += f" The same applies to {pluralize(others, _other(findings))}." if others else ""
    if plan.environment == "lab" and first.level is Level.UNSUPPORTED and first.policy != "refused":
        text += " This is acceptable for a lab."
    fix = next(iter(fix_buttons_for(findings, plan)), None)
    return Check(
        first.level,
        text,
        title="" if first.level is Level.UNKNOWN else f"{first.rule.title}.",
        button=Button(f"{fix.fix.title} …", "fix", fix.token) if fix else None,
    )


def _other(findings: list[Finding]) -> str:
    """Return what to call one more of the objects that the findings are about."""
    lists = ([name for name in names_in(each.subject)[:-1] if name in NOUNS] for each in findings)
    kind = common(names[-1] if names else "" for names in lists)
    return f"other {NOUNS.get(kind or '', 'item')}"


def _better_answer(step: Step, plan: Plan) -> Button | None:
    if step.slug == "networking" and (better := with_more_nics(plan)):
        is_one_type = len(set(better.nics)) == 1
        ports = len(better.nics)
        return Button(f"Use {ports} ports", "set", f"nics={ports}") if is_one_type else None
    if step.slug == "nodes" and (better := with_one_more_node(plan)):
        return Button(f"Use {pluralize(better.nodes, 'node')}", "set", f"nodes={better.nodes}")
    return None


def _other_lines(step: Step, report: Report) -> Iterator[Check]:
    if step.shows_certification and (text := passed_checks.unchecked(report.plan)):
        yield Check(Level.UNKNOWN, text)
    yield from (Check("", text) for text in (step.passed(report) if step.passed else ()))
