"""The recommended changes, the plan with them, and the problems that remain."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Any

from planner.engine.change_plan import change_plan
from planner.engine.change_plan.guesses import OpenGuess, open_guesses
from planner.engine.change_plan.guesses.headroom import with_headroom
from planner.engine.core.faults import check_choice
from planner.engine.core.plan import Plan
from planner.engine.core.running.health import describe_fault, remedy_for, serious_faults
from planner.engine.core.running.pending_purchases import with_marks
from planner.engine.offers.purchases import purchases
from planner.engine.recommendation.change import RecommendedChange, Step
from planner.engine.recommendation.considerations import Consideration, considerations
from planner.engine.recommendation.declining import DeclinedChange, describe_declined
from planner.engine.recommendation.goals import is_order
from planner.engine.recommendation.procedures import missing_procedures
from planner.engine.recommendation.trial import Trial, fault_key
from planner.engine.rules import Finding, Report
from planner.engine.rules.problems import Problem, problems
from planner.engine.schema import Observation

FORMAT = "cluster-plan-changes/1"
STOPPED_EARLY = "The search reached its limit, so more changes may be recommended after these."
CHANGED_ORDER = "Nothing has been bought yet, so these purchases are changes to the order."


@dataclass(frozen=True)
class Recommendation:
    """The result of ``recommend``. If it ``stopped_early``, further changes may be possible."""

    _original: Plan
    _before: Trial
    _after: Trial
    _changes: Mapping[Step, RecommendedChange]
    stopped_early: bool
    _declined: tuple[RecommendedChange, ...] = ()
    _first_choices: Collection[str] = ()
    _is_selection_empty: bool = False

    @property
    def declined(self) -> tuple[DeclinedChange, ...]:
        """Return the changes that would be recommended if the user had not declined them."""
        return tuple(
            describe_declined(change, self._after, self.changes, self._first_choices)
            for change in self._declined
        )

    @property
    def changes(self) -> tuple[RecommendedChange, ...]:
        """Return the changes, worst problem first, but each after those that it builds on."""
        return tuple(self._changes.values())

    @cached_property
    def missing_procedures(self) -> Mapping[str, str]:
        """Map the key of each change that is not selected by default to the reason."""
        reasons = missing_procedures(self._after)
        others = [change.key for change in self.changes if change.key not in reasons]
        if reasons and others:  # The other changes get different tasks by themselves.
            reasons.update(self.select(others).missing_procedures)
        return reasons

    @property
    def default_keys(self) -> tuple[str, ...]:
        """Return the changes to select. On a running cluster, they must have a procedure."""
        keys = (change.key for change in self.changes)
        return tuple(key for key in keys if key not in self.missing_procedures)

    @property
    def repairs(self) -> tuple[Observation, ...]:
        """Return the running cluster's faults, which come before any change to its design."""
        return tuple(serious_faults(self._original.baseline or self._original))

    @property
    def notes(self) -> tuple[str, ...]:
        """Return what the reader should know about the changes as a whole."""
        notes = []
        if is_order(self._before.plan) and self._has_purchases and self.changes_order_list:
            notes.append(CHANGED_ORDER)
        if self.stopped_early:
            notes.append(STOPPED_EARLY)
        return tuple(notes)

    @cached_property
    def changes_order_list(self) -> bool:
        return purchases(self._before.plan) != purchases(self._after.plan)

    @property
    def _has_purchases(self) -> bool:
        return any(change.purchases for change in self.changes)

    @property
    def considerations(self) -> tuple[Consideration, ...]:
        """Return what the client should decide or know, beyond the changes."""
        return considerations(self.report, has_purchases=self._has_purchases)

    @property
    def downtime(self) -> str:
        """Say which VMs of a running cluster must stop for the changes, if there are changes."""
        plan = self._after.plan
        if not self.changes or not plan.is_change:
            return ""
        return change_plan(plan).after_repairs(_downtime(plan))

    @property
    def guesses(self) -> tuple[OpenGuess, ...]:
        """Return the guesses on which the price and the downtime of the changes depend."""
        plan = self._after.plan
        return with_headroom(open_guesses(plan), plan, self.report.eased)

    @property
    def further_guesses(self) -> list[OpenGuess]:
        """Return the guesses that become open questions only once the changes are planned."""
        asked = [guess.fact for guess in open_guesses(self._original)]
        return [guess for guess in self.guesses if guess.fact not in asked]

    @cached_property
    def plan(self) -> Plan:
        """Return the plan with the changes. A running cluster gains a baseline and marks."""
        if self._is_selection_empty:
            return self._original
        plan = self._after.plan
        return with_marks(plan) if plan.is_change and not self._original.is_change else plan

    @property
    def report(self) -> Report:
        """Return the findings of the plan with the changes."""
        return self._after.report

    @property
    def remaining(self) -> tuple[Problem, ...]:
        """Return the blockers, unsupported findings and risks that the changes leave."""
        return tuple(
            problem for problem in problems(self._after.plan, self.report) if problem.is_fault
        )

    @property
    def unsolved(self) -> tuple[Problem, ...]:
        """Return the remaining problems of the design for which there is no change to decline."""
        declined = {fault_key(fault) for change in self._declined for fault in change.resolves}
        return tuple(
            problem
            for problem in self.remaining
            if not problem.is_observed and declined.isdisjoint(map(fault_key, problem.findings))
        )

    def select(self, keys: Collection[str]) -> Recommendation:
        """Apply only the changes with these keys, and check the result again.

        A change is left out if it depends on one that is not selected. Raise ``ArgumentError`` for
        an unknown key.
        """
        all_keys = tuple(change.key for change in self.changes)
        for key in keys:
            check_choice("change", key, all_keys)
        if keys and all(key in keys for key in all_keys):
            return self
        # Replay the steps in the order of the search, which differs from the order of the list.
        steps = [
            step for step, main in self._after.main_steps.items() if self._changes[main].key in keys
        ]
        trial = self._before.without_cache().after(steps)

        selected_changes = {}
        for step, change in self._changes.items():
            if step not in trial.changes:
                continue
            resolves = [fault for fault in change.resolves if fault_key(fault) not in trial.faults]
            selected_changes[step] = replace(
                trial.changes[step],
                purchases=trial.purchases[step],
                reason=change.reason,
                evidence=change.evidence,
                explanation=change.explanation,
                assumptions=change.assumptions,
                purchase_notes=change.purchase_notes,
                resolves=tuple(resolves),
            )
        return replace(self, _after=trial, _changes=selected_changes, _is_selection_empty=not keys)

    def as_json(self) -> dict[str, Any]:
        return {
            "format": FORMAT,
            "repairs": [
                {
                    "kind": fault.kind,
                    "subject": fault.subject,
                    "on": fault.on,
                    "text": describe_fault(fault),
                    "remedy": remedy_for(fault),
                }
                for fault in self.repairs
            ],
            "changes": [
                {
                    "key": change.key,
                    "title": change.title,
                    "reason": change.reason,
                    "evidence": change.evidence,
                    "explanation": change.explanation,
                    "assumptions": [premise._asdict() for premise in change.assumptions],
                    "alternative": change.alternative,
                    "objection": change.objection,
                    "missing_procedure": self.missing_procedures.get(change.key, ""),
                    "actions": list(change.actions),
                    "purchases": [purchase._asdict() for purchase in change.purchases],
                    "purchase_notes": list(change.purchase_notes),
                    "resolves": list(map(_reference, change.resolves)),
                }
                for change in self.changes
            ],
            "declined": [change._asdict() for change in self.declined],
            "remaining": [
                {
                    "level": str(problem.level),
                    "title": problem.title,
                    "evidence": problem.findings[0].message,
                    "remedy": problem.remedy,
                    "findings": list(map(_reference, problem.findings)),
                }
                for problem in self.remaining
            ],
            "considerations": [point._asdict() for point in self.considerations],
            "downtime": self.downtime,
            "assumptions": [guess.as_json() for guess in self.guesses],
            "notes": list(self.notes),
            "verdict": self.report.verdict,
            "questions": self.report.question_count,
            "stopped_early": self.stopped_early,
        }


def _reference(finding: Finding) -> dict[str, str]:
    return {"rule": finding.rule.id, "subject": finding.subject, "level": str(finding.level)}


def _downtime(plan: Plan) -> str:
    work = change_plan(plan)
    change = work.without_full_validation
    if change.downtime == "unknown":
        return "The downtime is not known yet. Agree on a window in which VMs may stop."
    if change.downtime == "all":
        return "All VMs must stop for part of the work."
    if change.downtime == "some":
        stopping = f"For part of the work, {change.vms_to_stop} must stop."
        return f"{stopping} {work.processor_caveat}".strip()
    if work.processor_caveat:
        validation = " The validation afterward needs downtime." if work.full_validation else ""
        return work.processor_caveat + validation
    if work.full_validation:
        return "Only the validation afterward needs downtime."
    return "No VM has to stop for the work."
