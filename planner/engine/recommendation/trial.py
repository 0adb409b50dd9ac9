"""Applies steps to a plan, and checks the result.

A *fault* is a blocker, an unsupported finding or a risk that the user has not accepted. A volume
that will fill up counts too, and ``goals`` has the exceptions.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Collection, Iterable
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import NamedTuple

from planner.engine.core.plan import Plan
from planner.engine.offers.purchases import Purchase, purchases_by_step
from planner.engine.recommendation.change import RecommendedChange, Step
from planner.engine.recommendation.costs import hardware_cost
from planner.engine.recommendation.goals import Goals
from planner.engine.rules import Finding, Level, Report
from planner.engine.rules.report import FAULTS

REPLACEMENTS = frozenset({"replace-cluster", "replace-servers", "replace-array"})
UPGRADES = frozenset((
    "memory", "processors", "ports", "port-layout", "hba", "controller", "space", "larger-drives",
    "cache", "replace-cards", "numa-memory", "rdma",
))  # fmt: skip
# Once a purchase is declined, what can be done without it gets a key of its own.
KEYS_WITHOUT_PURCHASE = {"ports": "port-layout", "space": "extend-volumes"}
USE_DATACENTER = (
    "Use Datacenter edition on all nodes. It covers any number of Windows VMs, and at list prices "
    "costs less than the Standard licenses that the nodes would need."
)


class FaultKey(NamedTuple):
    """Identifies a fault across trials, even if the numbers in its message change."""

    rule_id: str
    subject: str
    level: Level


def fault_key(finding: Finding) -> FaultKey:
    return FaultKey(finding.rule.id, finding.subject, finding.level)


def _is_part_of(change: RecommendedChange, other: RecommendedChange) -> bool:
    """Return whether a change only upgrades devices that the other one replaces."""
    if change.key not in UPGRADES or other.key not in REPLACEMENTS or not change.parts:
        return False
    return all(
        any(part[: len(device)] == device for device in other.parts) for part in change.parts
    )


@dataclass(frozen=True, eq=False)
class Trial:
    """A plan after some steps, with the change that each step made.

    Each trial caches the trials that follow from it, so no series of steps is checked twice.
    """

    plan: Plan
    check: Callable[[Plan], Report]
    complete: Callable[[Plan, Plan], Plan]  # takes the plan before and after a step
    declined: Collection[str] = ()  # the keys of the changes that must not be made
    goals: Goals = field(default_factory=Goals)
    accepted_at_start: frozenset[FaultKey] | None = None  # None in the first trial
    steps: dict[Step, RecommendedChange] = field(default_factory=dict)
    earlier_plans: tuple[Plan, ...] = ()  # the plan before each change
    _next_trials: dict[Step, Trial] = field(default_factory=dict)

    def after(self, steps: Iterable[Step]) -> Trial:
        """Return the trial after further steps, or this very trial if none of them applies."""
        trial = self
        for step in steps:
            if step not in trial._next_trials:
                trial._next_trials.setdefault(step, trial._take_step(step))  # Threads share trials.
            trial = trial._next_trials[step]
        return trial

    def steps_except(self, excluded: Step) -> list[Step]:
        return [step for step, main in self.main_steps.items() if main is not excluded]

    @cached_property
    def main_steps(self) -> dict[Step, Step]:
        """Map each step to itself, or to the replacement whose specification it improves."""
        return {step: self._replacement_with(change) or step for step, change in self.steps.items()}

    def _replacement_with(self, change: RecommendedChange) -> Step | None:
        return next(
            (step for step, other in self.steps.items() if _is_part_of(change, other)), None
        )

    @cached_property
    def changes(self) -> dict[Step, RecommendedChange]:
        """Return the changes as the user sees them, with a replacement in its final size."""
        changes: dict[Step, RecommendedChange] = {}
        for step, main in self.main_steps.items():
            if step is main:
                changes[step] = self.steps[step]
            elif main in changes:
                actions = dict.fromkeys((*changes[main].actions, *self.steps[step].actions))
                changes[main] = replace(changes[main], actions=tuple(actions))
        return changes

    def plans_around(self, step: Step) -> tuple[Plan, Plan]:
        plans = (*self.earlier_plans, self.plan)
        index = list(self.steps).index(step)
        return plans[index], plans[index + 1]

    def buys_hardware(self, step: Step) -> bool:
        before, after = self.plans_around(step)
        return hardware_cost(after) > hardware_cost(before)

    def without_cache(self) -> Trial:
        """Return a copy that does not keep the further trials in memory."""
        return replace(self, _next_trials={})

    def _take_step(self, step: Step) -> Trial:
        outcome = None if step in self.steps else step(self.plan)
        if outcome is None:
            return self
        plan, change = outcome
        if change.key in self.declined and not change.objection:
            change = replace(change, key=KEYS_WITHOUT_PURCHASE.get(change.key, change.key))
        if change.key in self.declined and not self._replacement_with(change):
            return self
        # What the designer suggests for a request does not count as entered.
        completed = self.complete(plan if change.request else self.plan, plan)
        if completed.edition != plan.edition:
            change = replace(change, actions=(*change.actions, USE_DATACENTER))
        return replace(
            self,
            plan=completed,
            accepted_at_start=self._accepted_keys,
            steps=self.steps | {step: change},
            earlier_plans=(*self.earlier_plans, self.plan),
            _next_trials={},
        )

    @cached_property
    def purchases(self) -> dict[Step, tuple[Purchase, ...]]:
        start, *changed_plans = (*self.earlier_plans, self.plan)
        lines: dict[Step, dict[str, Purchase]] = {step: {} for step in self.changes}
        for step, purchases in zip(
            self.steps, purchases_by_step(start, changed_plans), strict=True
        ):
            by_item = lines[self.main_steps[step]]
            for purchase in purchases:
                earlier = by_item[purchase.item].quantity if purchase.item in by_item else 0
                by_item[purchase.item] = purchase.with_quantity(earlier + purchase.quantity)
        return {step: tuple(by_item.values()) for step, by_item in lines.items()}

    @cached_property
    def report(self) -> Report:
        return self.check(self.plan)

    @cached_property
    def _accepted_keys(self) -> frozenset[FaultKey]:
        """Return the findings accepted in the original plan. They stay accepted in every trial."""
        if self.accepted_at_start is not None:
            return self.accepted_at_start
        return frozenset(
            fault_key(finding) for finding in self.report.findings if finding.is_waived
        )

    @cached_property
    def faults(self) -> dict[FaultKey, Finding]:
        return {
            fault_key(finding): finding
            for finding in self.report.findings
            if self.goals.include(self.report.judged, finding)
            and fault_key(finding) not in self._accepted_keys
        }

    def faults_not_in(self, other: Trial) -> list[Finding]:
        return [fault for key, fault in self.faults.items() if key not in other.faults]

    @property
    def severity(self) -> list[int]:
        """Return the number of faults at each level, worst first. Better plans sort first."""
        counts = Counter(key.level for key in self.faults)
        return [counts[level] for level in (*FAULTS, Level.ADVICE)]

    def improves(self, other: Trial) -> bool:
        """Return whether faults are gone, with none added and none turned into an open question."""
        resolved_rules = {fault.rule.id for fault in other.faults_not_in(self)}
        newly_open_rules = self._open_rules - other._open_rules
        if resolved_rules & newly_open_rules:
            return False
        return bool(resolved_rules) and not self.faults_not_in(other)

    @property
    def _open_rules(self) -> set[str]:
        """Return the rules with open questions, except those that can wait until ordering."""
        findings = self.report.for_stage("proposal").findings
        return {finding.rule.id for finding in findings if finding.missing}
