"""Applies steps to a plan, and checks the result."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field, replace
from functools import cached_property

from planner.core.ownership import with_purchases_marked
from planner.core.plan import Plan
from planner.recommendation.change import RecommendedChange, Step
from planner.rules import Finding, Level, Report
from planner.rules.report import FAULTS

FaultKey = tuple[str, str, Level]


def fault_key(finding: Finding) -> FaultKey:
    return finding.rule.id, finding.subject, finding.level


@dataclass(frozen=True)
class Trial:
    """A plan after some steps, with the change that each step made."""

    plan: Plan
    check: Callable[[Plan], Report]
    complete: Callable[[Plan, Plan], Plan]  # takes the plan before and after a step
    inherited: frozenset[FaultKey] | None = None
    changes: dict[Step, RecommendedChange] = field(default_factory=dict)
    _next: dict[Step, Trial] = field(default_factory=dict)

    def after(self, steps: Iterable[Step]) -> Trial:
        """Take further steps, skipping those that do not apply. No step is worked out twice."""
        trial = self
        for step in steps:
            if step not in trial._next:
                trial._next[step] = trial._after(step)
            trial = trial._next[step]
        return trial

    def alone(self) -> Trial:
        """Return a copy that does not keep the further trials in memory."""
        return replace(self, _next={})

    def _after(self, step: Step) -> Trial:
        if (changed := step(self.plan)) is None:
            return self
        plan = with_purchases_marked(self.plan, self.complete(self.plan, changed[0]))
        changes = {**self.changes, step: changed[1]}
        sized = {key: change.sized_for(plan) for key, change in changes.items()}
        return Trial(plan, self.check, self.complete, self._accepted, sized)

    @cached_property
    def report(self) -> Report:
        return self.check(self.plan)

    @cached_property
    def _accepted(self) -> frozenset[FaultKey]:
        """Return what the user accepted in the first plan, even if a change makes that lapse."""
        if self.inherited is not None:
            return self.inherited
        return frozenset(
            fault_key(finding) for finding in self.report.findings if finding.is_waived
        )

    @cached_property
    def faults(self) -> dict[FaultKey, Finding]:
        all_faults = {
            fault_key(finding): finding
            for finding in self.report.findings
            if finding.level in FAULTS
        }
        return {key: finding for key, finding in all_faults.items() if key not in self._accepted}

    @property
    def severity(self) -> list[int]:
        """Return a sort key by which better plans come first."""
        counts = Counter(level for _, _, level in self.faults)
        return [counts[level] for level in FAULTS]

    def improves(self, other: Trial) -> bool:
        """Return whether faults are gone, with none added and none turned into an open question.

        Questions that wait until the hardware is ordered, such as its certification, do not count.
        """
        resolved_rules = {rule for rule, _, _ in other.faults.keys() - self.faults.keys()}
        is_proven = resolved_rules.isdisjoint(self._open_rules - other._open_rules)
        return is_proven and self.faults.keys() < other.faults.keys()

    @property
    def _open_rules(self) -> set[str]:
        return {
            finding.rule.id
            for finding in self.report.for_stage("proposal").findings
            if finding.missing
        }
