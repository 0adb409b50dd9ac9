"""Selects what the rules say about one step: its worst findings, and then what has passed."""

from collections.abc import Iterator
from dataclasses import dataclass, replace

from planner.analysis.failures import FailureResult, simulate_failure
from planner.analysis.failures.effects import OUTAGE, Outage
from planner.analysis.failures.single_points import single_points
from planner.core.assumptions import is_assumed
from planner.core.caching import once_per_plan
from planner.core.formatting import pluralize
from planner.core.grouping import common
from planner.core.plan import Plan, names_in
from planner.designer.improvements import FAULTS, with_one_more_node
from planner.diagrams.cluster.options import Pin
from planner.rules import Finding, Level, Report
from planner.rules.checks.failures.survival import one_unit
from planner.web.findings.fix_buttons import fix_buttons_for
from planner.web.wizard import passed_checks
from planner.web.wizard.finding_parts import parts_of, single_switches
from planner.web.wizard.finding_steps import is_guess, open_findings, step_of
from planner.web.wizard.steps import LAST, Step

USUAL_LINES, MAX_FAULTS = 3, 5
MAX_PINNED = 64  # findings per line, which is enough for one on every node
# With these rules, one failure can stop all VMs or leave some of them down. Worst first.
BY_EFFECT = (
    "storage.single-controller",
    "smb.single-server",
    "quorum.two-nodes-alone",
    "quorum.disk-only",
    "paths.one-switch",
    "reach.array-on-one-switch",
    "survival.team-on-one-switch",
    "capacity.too-little-memory-after-failures",
    "fitting.no-place-after-failures",
)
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
    pin: Pin | None = None  # only for a risk or worse
    is_guess: bool = False


@dataclass(frozen=True, slots=True)
class Checks:
    """The lines to show, and the number of findings that did not fit."""

    lines: list[Check]
    more: int

    @property
    def first_fault(self) -> Check | None:
        return next((each for each in self.lines if each.pin or each.is_guess), None)

    @property
    def pins(self) -> tuple[Pin, ...]:
        return tuple(each.pin for each in self.lines if each.pin)


def checks_for(step: Step, report: Report) -> Checks:
    """Return a step's checks. The last step, which also stands for all steps at once, has all."""
    plan = report.plan
    groups = [
        sorted(group, key=lambda finding: _urgency(finding, plan))
        for group in open_findings(report)
        if step is LAST or step_of(group[0].rule, plan) == step.slug
    ]
    groups.sort(key=lambda group: _urgency(group[0], plan))
    faults = sum(group[0].level in FAULTS for group in groups)
    room = max(USUAL_LINES, min(faults, MAX_FAULTS))
    lines = [_line(group, number, plan) for number, group in enumerate(groups[:room], start=1)]
    for index, line in enumerate(lines):  # One switch can be behind several findings.
        if line.title and any(each.title == line.title for each in lines[:index]):
            lines[index] = replace(line, title=f"{groups[index][0].rule.title}.")
    if faults and step.slug == "nodes" and (button := _one_more_node(plan)):
        lines[0] = replace(lines[0], button=button)
    if len(lines) < room:
        lines += _other_lines(step, report)
    return Checks(lines[:room], max(0, len(groups) - room))


def _urgency(finding: Finding, plan: Plan) -> tuple[int, int]:
    """Return a sort key by level and effect. Guessed hardware comes before recommendations."""
    rule, rank = finding.rule.id, finding.level.rank
    if is_guess(finding):
        return Level.ADVICE.rank, -1
    if _outage(finding, plan):
        return rank, -1
    return rank, BY_EFFECT.index(rule) if rule in BY_EFFECT else len(BY_EFFECT)


def _outage(finding: Finding, plan: Plan) -> str:
    """Return a sentence on the outage that a finding's switch can cause, or "" if there is none."""
    outages = (_switch_outages(plan).get(name) for name in single_switches(finding, plan))
    return next(filter(None, outages), "")


@once_per_plan
def _switch_outages(plan: Plan) -> dict[str, str]:
    switches = (each.part for each in single_points(plan) if each.part.kind == "switch")
    return {
        switch.last: f"If {one_unit(plan, switch.last)} fails, {_consequence(result)}."
        for switch in switches
        if (result := simulate_failure(plan, [switch])).label == OUTAGE
    }


def _consequence(result: FailureResult) -> str:
    if result.outage in (Outage.NO_NODES, Outage.NO_QUORUM):
        return "the cluster stops"
    return "users cannot reach any VM" if result.outage is Outage.UNREACHABLE else "all VMs stop"


def _line(findings: list[Finding], number: int, plan: Plan) -> Check:
    first = findings[0]
    if is_guess(first):
        return Check(first.level, first.rule.remedy, f"{first.rule.title}.", is_guess=True)
    others = len({each.subject for each in findings}) - 1
    text = f"{first.title} ({first.place})." if first.missing and first.subject else first.message
    if outage := _outage(first, plan):  # which need not apply to the other switches
        text = " ".join(each.message for each in findings)
    elif others:
        text += f" The same applies to {pluralize(others, _other(findings))}."
    if plan.environment == "lab" and first.level is Level.UNSUPPORTED and first.policy != "refused":
        text += " This is acceptable for a lab."
    fix = next(iter(fix_buttons_for(findings, plan)), None)
    parts = (part for each in findings[:MAX_PINNED] for part in parts_of(each, plan))
    return Check(
        first.level,
        text,
        title="" if first.missing else outage or f"{first.rule.title}.",
        button=Button(f"{fix.fix.title} …", "fix", fix.token) if fix else None,
        pin=Pin(number, first.level, tuple(parts)) if first.level in FAULTS else None,
    )


def _other(findings: list[Finding]) -> str:
    """Return what to call one more of the objects that the findings are about."""
    lists = ([name for name in names_in(each.subject)[:-1] if name in NOUNS] for each in findings)
    kind = common(names[-1] if names else "" for names in lists)
    return f"other {NOUNS.get(kind or '', 'item')}"


def _one_more_node(plan: Plan) -> Button | None:
    """Offer another node if that helps, unless the user has described the servers."""
    are_suggested = all(
        not node.owned and is_assumed(plan, "nodes", node.name, "memory_gib") for node in plan.nodes
    )
    if are_suggested and (better := with_one_more_node(plan)):
        return Button(f"Use {pluralize(better.nodes, 'node')}", "set", f"nodes={better.nodes}")
    return None


def _other_lines(step: Step, report: Report) -> Iterator[Check]:
    if step.shows_certification and (text := passed_checks.unchecked(report.plan)):
        yield Check(Level.UNKNOWN, text)
    yield from (Check("", text) for text in (step.passed(report) if step.passed else ()))
