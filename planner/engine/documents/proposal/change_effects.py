"""Compares a running cluster's failures and findings before and after a planned change."""

from collections.abc import Iterator, Mapping
from dataclasses import replace
from enum import IntEnum, auto
from typing import Literal, NamedTuple

from planner.engine.analysis.connections.storage_speed import storage_gbps
from planner.engine.analysis.failures.effects import OUTAGE
from planner.engine.change_plan.remaining_findings import after_work
from planner.engine.core.hardware.hosted_arrays import physical_arrays
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import is_client_hardware
from planner.engine.core.running.health import KINDS
from planner.engine.documents.proposal.change_scope import Measure, measures
from planner.engine.documents.proposal.facts import UNMET_REQUIREMENT_RULE, Facts
from planner.engine.documents.proposal.failures import Outcome, Subject, outcomes_of
from planner.engine.documents.proposal.fault_outcomes import outcomes_by_kind, repair_tasks
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.offers.published import FaultOutcome
from planner.engine.rules import Level
from planner.engine.rules.checks.operations.health import HEALTH_RULES
from planner.engine.rules.problems import Problem, as_problems

Status = Literal["resolved", "unconfirmed", "remains", "new"] | FaultOutcome
OPEN: tuple[Status, ...] = ("unconfirmed", "remains", "new")

SERVERS = (Measure.REPLACE_SERVERS, Measure.ADD_SERVERS, Measure.REMOVE_SERVERS)
ARRAYS = (Measure.REPLACE_ARRAYS, Measure.ADD_ARRAYS, Measure.REMOVE_ARRAYS)
SWITCHES = (Measure.ADD_SWITCHES, Measure.REPLACE_SWITCHES, Measure.REMOVE_SWITCHES)
CARDS = (Measure.ADD_NETWORK_CARDS, Measure.ADD_STORAGE_CARDS)
TAKEOVER = (*SERVERS, Measure.ADD_MEMORY, Measure.SET_WITNESS)
# The work that can change the effect of each type of failure.
AFFECTED_BY: dict[Subject, tuple[Measure, ...]] = {
    "switch": (*SWITCHES, Measure.ENABLE_MPIO),
    "connection": (*CARDS, *SERVERS, Measure.ENABLE_MPIO),
    "server": TAKEOVER,
    "controller": (Measure.ADD_CONTROLLERS, *ARRAYS, Measure.ENABLE_MPIO),
    "drive": (Measure.ADD_DRIVES, *SERVERS),
    "power": (*SWITCHES, Measure.REPLACE_SERVERS, Measure.REPLACE_ARRAYS),
    "witness": (Measure.SET_WITNESS,),
    "maintenance": TAKEOVER,
    "chassis": TAKEOVER,
    "rack": (*TAKEOVER, *ARRAYS),
    "site": (*TAKEOVER, *ARRAYS),
    "line": (Measure.SET_WITNESS,),
    "storage": ARRAYS,
}
# Sound clusters often do not survive these failures, so they are not presented as weaknesses.
RARELY_SURVIVED = frozenset({"maintenance", "rack", "site"})
FULL_VOLUME_RULES = frozenset({"space.volume-nearly-full", "space.volume-overfull"})
LOW_SPACE_RULES = FULL_VOLUME_RULES | {
    "space.volume-without-reserve",
    "space.no-room-for-snapshots",
    "storage.array-too-small",
}


class Impact(IntEnum):
    """What users notice in a failure, with the least harmful first."""

    UNCONFIRMED = auto()
    NO_SUCH_PART = auto()
    KEEPS_RUNNING = auto()
    SLOWER = auto()
    RESTARTS = auto()
    SOME_STOP = auto()
    LOSES_ACCESS = auto()
    ALL_STOP = auto()

    @property
    def is_outage(self) -> bool:
        return self > Impact.RESTARTS

    @property
    def is_survived(self) -> bool:
        return Impact.KEEPS_RUNNING <= self <= Impact.RESTARTS


class FailureChange(NamedTuple):
    subject: Subject
    today: Impact
    afterward: Impact

    @property
    def ends_weakness(self) -> bool:
        """Return whether a failure that any cluster should survive no longer causes an outage."""
        return (
            self.today.is_outage
            and self.afterward.is_survived
            and self.subject not in RARELY_SURVIVED
        )


class FindingChange(NamedTuple):
    problem: Problem
    status: Status


def failure_changes(facts: Facts) -> list[FailureChange]:
    """Return the failures whose effect changes, followed by those that still cause an outage.

    A server failure is always included, because surviving it is what a cluster is for.
    """
    changed, unchanged = [], []
    for subject in AFFECTED_BY:
        row = FailureChange(
            subject, _impact(facts.before.plan, subject), _impact(facts.plan, subject)
        )
        if subject in RARELY_SURVIVED and row.today.is_survived == row.afterward.is_survived:
            continue
        if row.today != row.afterward and max(row.today, row.afterward) > Impact.KEEPS_RUNNING:
            changed.append(row)
        elif subject == "server" or row.today.is_outage:
            unchanged.append(row)
    return changed + unchanged


def causes(facts: Facts, change: FailureChange) -> tuple[Measure, ...]:
    """Return the work to name beside a failure. Rewiring comes first if redundancy is lost."""
    is_worse = change.today.is_survived and change.afterward > change.today
    is_rewired = Measure.CHANGE_NETWORK in measures(facts.plan)
    if change.subject == "connection" and is_worse and is_rewired:
        return (Measure.CHANGE_NETWORK,)
    if change.subject == "switch" and measures(facts.plan).keys().isdisjoint(SWITCHES):
        # The switches stay, so it is the new connections to them that count.
        return (*CARDS, Measure.ENABLE_MPIO)
    return AFFECTED_BY[change.subject]


def offered_outcomes(proposal: Proposal, key: str) -> Mapping[str, FaultOutcome]:
    """Return what becomes of each kind of fault. Up to 1.4.0, published versions did not say."""
    if not proposal.is_published:
        return outcomes_by_kind(proposal.facts[key].plan)
    work = proposal.offer.published.work.get(key) if proposal.offer.published else None
    return work.fault_outcomes if work else {}


def impacts_after_repairs(facts: Facts) -> dict[Subject, Impact]:
    """Return the effect of each failure on today's cluster once only the repairs are done."""
    today = facts.before.plan
    repaired_kinds = {fault.kind for fault in repair_tasks(facts.plan)}
    remaining = tuple(fault for fault in today.observed if fault.kind not in repaired_kinds)
    repaired = replace(today, observed=remaining)
    return {subject: _impact(repaired, subject) for subject in AFFECTED_BY}


def _impact(plan: Plan, subject: Subject) -> Impact:
    impacts = [_rate(outcome) for outcome in outcomes_of(plan, subject)]
    worst = max(impacts, default=Impact.NO_SUCH_PART)
    return Impact.UNCONFIRMED if Impact.UNCONFIRMED in impacts and not worst.is_outage else worst


def _rate(outcome: Outcome) -> Impact:
    if outcome.is_open:
        return Impact.UNCONFIRMED
    if outcome.effect == OUTAGE:
        return Impact.LOSES_ACCESS if outcome.is_unreachable else Impact.ALL_STOP
    if outcome.cut_off:
        return Impact.LOSES_ACCESS
    if outcome.stopped:
        return Impact.SOME_STOP
    if outcome.restarted:
        return Impact.RESTARTS
    return Impact.SLOWER if outcome.slow else Impact.KEEPS_RUNNING


def finding_changes(facts: Facts, outcomes: Mapping[str, FaultOutcome]) -> Iterator[FindingChange]:
    """Yield today's faults with what becomes of them, and then those that the change adds."""
    today, afterward = _faults(facts.before), _faults(facts)
    # A fault is not resolved merely because a value that its rule needs is no longer set.
    undecided = _undecided_rules(facts) - _undecided_rules(facts.before)
    for key, problem in today.items():
        if problem.is_observed and (outcome := outcomes.get(KINDS[HEALTH_RULES.index(key)])):
            yield FindingChange(problem, outcome)
        elif key in afterward:
            yield FindingChange(afterward[key], "remains")
        elif any(finding.rule.id in undecided for finding in problem.findings):
            yield FindingChange(problem, "unconfirmed")
        else:
            yield FindingChange(problem, "resolved")
    yield from (FindingChange(afterward[key], "new") for key in afterward if key not in today)


def _faults(facts: Facts) -> dict[str, Problem]:
    """Return the faults by cause, including accepted ones, because accepting resolves nothing."""
    findings = (
        finding
        for finding in after_work(facts.report).findings
        if finding.rule.id != UNMET_REQUIREMENT_RULE
    )
    return {
        problem.key: problem for problem in as_problems(facts.plan, findings) if problem.is_fault
    }


def _undecided_rules(facts: Facts) -> set[str]:
    return {finding.rule.id for finding in facts.report.at(Level.UNKNOWN)}


def relieves_full_volume(facts: Facts) -> bool:
    """Return whether a volume is running out of space today, and none is after the change."""
    statuses = {
        change.status
        for change in finding_changes(facts, {})
        if any(finding.rule.id in FULL_VOLUME_RULES for finding in change.problem.findings)
    }
    return statuses == {"resolved"}


def gains_needed_space(facts: Facts) -> bool:
    """Return whether the storage has less free space than it should today, and enough afterward."""

    def is_short(state: Facts) -> bool:
        findings = (finding for finding in state.report.findings if not finding.missing)
        return any(finding.rule.id in LOW_SPACE_RULES for finding in findings)

    return is_short(facts.before) and not is_short(facts)


def keeps_array(plan: Plan) -> bool:
    """Return whether one of the client's arrays stays, whose port speeds no plan records."""
    return any(is_client_hardware(plan, array) for array in physical_arrays(plan))


def faster_storage(proposal: Proposal) -> tuple[float, float] | None:
    """Return the storage network's speed today and afterward, if it is known to rise."""
    if proposal.is_published:
        return proposal.offer.published.storage_gbps if proposal.offer.published else None
    facts = proposal.best
    if facts.baseline is None or keeps_array(facts.plan):
        return None
    today, afterward = storage_gbps(facts.before.plan), storage_gbps(facts.plan)
    return (today, afterward) if today and afterward and afterward > today else None
