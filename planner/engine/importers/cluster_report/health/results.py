"""Collects the results of a report's health checks, and updates the plan's faults from them."""

from dataclasses import replace

from planner.engine.core.paths import find_value, names_in
from planner.engine.core.plan import Plan
from planner.engine.schema import Observation
from planner.engine.schema.health import FaultKind

Key = tuple[FaultKind, str]  # with the casefolded subject


class HealthResults:
    """What was faulty, healthy or unreadable on ``day``, by kind of fault and subject."""

    def __init__(self, day: str) -> None:
        self.day = day
        self.is_partial = False
        self._faults: dict[Key, Observation] = {}
        self._healthy: set[Key] = set()
        self._unread: set[Key] = set()

    def record(
        self,
        kind: FaultKind,
        subject: str,
        is_faulty: bool | None,
        detail: str | None = None,
        *,
        is_minor: bool = False,
    ) -> None:
        """Record a check, with None for a state that is missing, pending or malformed.

        If a subject is checked several times, as for each drive of a node, the worst result counts.
        """
        key = (kind, subject.casefold())
        if is_faulty is None:
            self._unread.add(key)
            self.is_partial = True
        elif not is_faulty:
            self._healthy.add(key)
        elif key not in self._faults or (self._faults[key].minor and not is_minor):
            self._faults[key] = Observation(
                kind=kind, subject=subject, on=self.day, detail=detail, minor=is_minor or None
            )

    def has_fault(self, subject: str, *kinds: FaultKind) -> bool:
        return any((kind, subject.casefold()) in self._faults for kind in kinds)

    def applied_to(self, plan: Plan, before: Plan) -> Plan:
        """Return ``plan``, which is ``before`` with the report's values, with its current faults.

        Only the description of a running cluster has faults.
        """
        if not plan.is_existing or plan.is_change:
            return plan
        is_outdated = self.day < (plan.health_checked_on or "")
        if is_outdated and plan.health_source != "manual":
            return plan
        faults = dict(self._faults)
        healthy = self._healthy - self._unread
        for fault in plan.observed:
            key = (fault.kind, fault.subject.casefold())
            would_be_listed = not self.is_partial or _has_part(before, fault.subject)
            is_gone = would_be_listed and not _has_part(plan, fault.subject)
            if fault.on > self.day:
                faults[key] = fault
            elif key not in healthy and not is_gone:
                faults.setdefault(key, fault)
        plan = replace(plan, observed=tuple(faults.values()))
        if is_outdated:
            return plan
        return replace(
            plan,
            health_checked_on=self.day,
            health_source="partial_report" if self.is_partial else "report",
        )


def _has_part(plan: Plan, subject: str) -> bool:
    return find_value(plan, names_in(subject)) is not None
