"""Finds the smallest fix for one problem, and leaves the plan's other problems for later."""

from collections.abc import Callable, Iterable
from dataclasses import dataclass, field, replace
from functools import cache, lru_cache

from planner.engine.core.plan import Plan
from planner.engine.recommendation.remedies import all_remedies
from planner.engine.recommendation.result import Recommendation
from planner.engine.recommendation.search import first_trial, recommend_from
from planner.engine.recommendation.trial import FaultKey, fault_key
from planner.engine.rules import Finding, Level, Report
from planner.engine.rules.problems import Problem
from planner.engine.rules.report import FAULTS

Faults = frozenset[FaultKey]


@dataclass(frozen=True)
class FixSearch:
    """The searches on one plan, with the ``report`` that ``check`` made for it.

    The ``related`` problems may have to be resolved together, such as those of the network.
    ``others`` are the project's other clusters. Equal searches share their results.
    """

    plan: Plan
    check: Callable[[Plan], Report]
    report: Report = field(compare=False)
    related: tuple[Problem, ...] = field(compare=False)
    others: tuple[Plan, ...] = ()

    def has_fix(self, problem: Problem) -> bool:
        """Return whether a problem has a fix. One search tells this for all related problems."""
        return has_remedy(problem) and bool(_resolved(problem, self._fix_for_all()))

    def smallest_fix(self, problem: Problem) -> Recommendation | None:
        """Return the changes that resolve as much of a problem as possible, with no new fault."""
        faults = _faults(problem.findings)
        fix = _search(self, faults)
        resolved = _resolved(problem, fix)
        if resolved != faults:
            # A second iSCSI path, for example, may need iSCSI to get ports of its own first.
            wider_fix = self._fix_for_all()
            if _resolved(problem, wider_fix) > resolved:
                return self._needed_part(wider_fix, problem)
        return fix if resolved else None

    def _fix_for_all(self) -> Recommendation:
        findings = (finding for problem in self.related for finding in problem.findings)
        return _search(self, _faults(findings))

    def _needed_part(self, fix: Recommendation, problem: Problem) -> Recommendation:
        """Leave out the changes that only serve other problems."""
        known_faults = _faults(self.report.findings)
        for change in reversed(fix.changes):
            keys = [other.key for other in fix.changes if other.key != change.key]
            if not keys:
                continue
            shorter = fix.select(keys)
            has_new_fault = bool(_faults(shorter.report.findings) - known_faults)
            if _resolved(problem, shorter) >= _resolved(problem, fix) and not has_new_fault:
                fix = shorter
        return fix


def has_remedy(problem: Problem) -> bool:
    """Return whether a search has anything to try for a problem."""
    rules = _rules_with_remedies()
    return any(finding.rule.id.startswith(rules) for finding in problem.findings)


def is_fix_likely(problem: Problem) -> bool:
    """Estimate ``has_fix`` without a search. A lab gets purchases only for its blockers."""
    may_buy = problem.plan.environment != "lab" or problem.level is Level.BLOCKER
    return may_buy and has_remedy(problem)


@cache
def _rules_with_remedies() -> tuple[str, ...]:
    return tuple(rule for remedy in all_remedies((), ()) for rule in remedy.rules)


@lru_cache(maxsize=16)  # A fix is offered, opened and applied in separate requests.
def _search(search: FixSearch, faults: Faults) -> Recommendation:
    """Recommend changes as if all other findings had been accepted."""

    def check(plan: Plan) -> Report:
        return search.report if plan is search.plan else search.check(plan)

    start = first_trial(search.plan, check, search.others)
    other_findings = frozenset(map(fault_key, search.report.findings)) - faults
    start = replace(start, accepted_at_start=other_findings)
    return recommend_from(search.plan, start, search.others)


def _faults(findings: Iterable[Finding]) -> Faults:
    return frozenset(fault_key(finding) for finding in findings if finding.level in FAULTS)


def _resolved(problem: Problem, fix: Recommendation) -> Faults:
    return _faults(problem.findings) - _faults(fix.report.findings)
