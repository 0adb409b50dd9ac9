"""Turns findings into problems: one for each cause, with the worst effect first."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from enum import IntEnum, auto

from planner.engine.analysis.connections.storage_paths import stack_of
from planner.engine.analysis.failures.assessment import assess
from planner.engine.analysis.failures.components import Component
from planner.engine.analysis.failures.single_points import worse_than_failover
from planner.engine.analysis.failures.vm_outcomes import SharedResults
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.rules.base import Level
from planner.engine.rules.causes import CARDS, PORTS, Cause, group_by_cause, nodes_of
from planner.engine.rules.checks.failures.survival import switch_label
from planner.engine.rules.checks.operations.health import HEALTH_RULES
from planner.engine.rules.finding_parts import parts_of, ports_of
from planner.engine.rules.port_layout import depends_on_guessed_layout
from planner.engine.rules.report import FAULTS, Finding, Report

MAX_MARKED_FINDINGS = 64  # findings per problem, which is enough for one on every node


class Harm(IntEnum):
    """What one failure can do because of a problem, worst first."""

    ALL_VMS_STOP = auto()
    ALL_VMS_UNREACHABLE = auto()
    SOME_VMS_STAY_DOWN = auto()
    CONNECTION_LOST = auto()
    OTHER = auto()


HARMS = {  # by the key of the cause, unless a simulated failure shows something worse
    "storage.single-controller": Harm.ALL_VMS_STOP,
    "smb.single-server": Harm.ALL_VMS_STOP,
    "iscsi.windows-target": Harm.ALL_VMS_STOP,
    "quorum.disk-only": Harm.ALL_VMS_STOP,
    "voters.one-left": Harm.ALL_VMS_STOP,
    "survival.one-chassis": Harm.ALL_VMS_STOP,
    "survival.one-rack": Harm.ALL_VMS_STOP,
    "node-count": Harm.ALL_VMS_STOP,
    "memory": Harm.SOME_VMS_STAY_DOWN,
    "capacity.vm-fits-lost-nodes-only": Harm.SOME_VMS_STAY_DOWN,
    "fitting.no-place-after-failures": Harm.SOME_VMS_STAY_DOWN,
    "reserve.none-for-a-site": Harm.SOME_VMS_STAY_DOWN,
    "survival.one-feed": Harm.CONNECTION_LOST,
    "single_points.single-switch": Harm.CONNECTION_LOST,
    "paths.single-path": Harm.CONNECTION_LOST,
    "paths.one-card": Harm.CONNECTION_LOST,
    CARDS.key: Harm.CONNECTION_LOST,
    PORTS.key: Harm.CONNECTION_LOST,
}


@dataclass(frozen=True, slots=True)
class Problem:
    """The findings that have one cause, starting with the most severe.

    This is what users see as one problem. ``base.Problem`` is a single result of one rule.
    """

    cause: Cause
    harm: Harm
    title: str
    remedy: str
    findings: tuple[Finding, ...]
    plan: Plan = field(repr=False, compare=False)

    @property
    def key(self) -> str:
        """Return an identifier that stays the same for as long as the cause exists."""
        return self.cause.key

    @property
    def level(self) -> Level:
        return self.findings[0].level

    @property
    def is_fault(self) -> bool:
        """Return whether the problem is a risk or worse."""
        return self.level in FAULTS

    @property
    def is_observed(self) -> bool:
        """Return whether a part was found broken, which calls for a repair and not a new design."""
        return self.key in HEALTH_RULES

    @property
    def layout_caveat(self) -> str:
        """Return a sentence if the problem exists only with the assumed use of the NIC ports."""
        if depends_on_guessed_layout(self.plan, self.findings[0]):
            return "This is based on an assumed port layout."
        return ""

    @property
    def parts(self) -> tuple[str, ...]:
        """Return the paths of the hardware to mark in the drawing."""
        if self.cause.switches:
            return tuple(path("switches", name) for name in self.cause.switches)
        paths = (
            part
            for finding in self.findings[:MAX_MARKED_FINDINGS]
            for part in parts_of(finding, self.plan)
        )
        return tuple(dict.fromkeys(paths))


def problems(plan: Plan, report: Report) -> tuple[Problem, ...]:
    """Return the problems that need attention, without open questions and accepted findings."""
    return as_problems(plan, (finding for finding in report.findings if not finding.is_waived))


def as_problems(plan: Plan, findings: Iterable[Finding]) -> tuple[Problem, ...]:
    """Group findings by cause, and sort the groups by level and then by the harm they can do."""
    groups = group_by_cause(plan, findings)
    unsorted = [_problem(plan, cause, group) for cause, group in groups.items()]
    return tuple(sorted(unsorted, key=_urgency))


def _urgency(problem: Problem) -> tuple[int, int]:
    """Return a sort key that puts broken parts first, and orders the rest by level and harm.

    Blockers keep the report's order, because failures do not matter until the cluster can be built.
    """
    if problem.is_observed and problem.is_fault:
        return -1, HEALTH_RULES.index(problem.key)
    if problem.level is Level.BLOCKER:
        return problem.level.rank, 0
    return problem.level.rank, problem.harm


def _problem(plan: Plan, cause: Cause, findings: Sequence[Finding]) -> Problem:
    """Describe a cause and its findings, with the most specific title that is available.

    The title is that of the most severe rule, or that of the cause if several rules are involved. A
    title that names the switch is better, and one that describes a simulated outage is best.
    """
    worst_rule = findings[0].rule
    title = worst_rule.title
    remedy = worst_rule.remedy
    if any(finding.rule.id != worst_rule.id for finding in findings):
        title = cause.title or title
        remedy = cause.remedy or remedy
    stacks = {stack_of(plan, name) for name in cause.switches}
    if len(stacks) == 1:
        title = f"No redundancy for {switch_label(plan, cause.switches[0])}"
    harm = _usual_harm(plan, cause)
    name_by_component = dict(_components_to_simulate(plan, cause, findings))
    for component, name in name_by_component.items():
        if outage := _outage(plan, component):
            harm, consequence = outage
            title = f"If {name} fails, {consequence}"
            break
    return Problem(cause, harm, title, remedy, tuple(findings), plan)


def _usual_harm(plan: Plan, cause: Cause) -> Harm:
    if cause.key == "witness" and len(plan.nodes) == 2:
        return Harm.ALL_VMS_STOP
    return Harm.CONNECTION_LOST if cause.switches else HARMS.get(cause.key, Harm.OTHER)


def _components_to_simulate(
    plan: Plan, cause: Cause, findings: Sequence[Finding]
) -> Iterator[tuple[Component, str]]:
    """Yield the components whose failure shows what a cause can do, with their names."""
    for switch in cause.switches:
        yield Component("switch", (switch,)), switch_label(plan, switch)
    if cause is CARDS and findings[0].level in FAULTS:
        node = nodes_of(plan, findings[0])[0]
        for port in ports_of(findings[0], plan, node):
            if port.card:
                yield Component("card", (node.name, port.card)), "one network card"


def _outage(plan: Plan, part: Component) -> tuple[Harm, str] | None:
    """Rate and describe the outage that a component's failure causes, without placing any VMs."""
    impact = worse_than_failover(SharedResults(plan), part)
    if impact is None or not impact.is_outage or assess([impact]).is_undecided:
        return None
    if not impact.state.running:
        return Harm.ALL_VMS_STOP, "the cluster stops"
    if impact.node_matcher.isolates_all_vms and not impact.node_matcher.stops_all_vms:
        return Harm.ALL_VMS_UNREACHABLE, "users can lose access to all VMs"
    return Harm.ALL_VMS_STOP, "all VMs stop"
