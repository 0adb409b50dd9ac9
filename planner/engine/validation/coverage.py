"""Decides whether the uploaded Test-Cluster reports show that a cluster has passed validation."""

from collections.abc import Collection, Iterable
from dataclasses import dataclass

from planner.engine.core.plan import Plan
from planner.engine.validation.comparison import REPORTED_SEVERITY
from planner.engine.validation.forecast.catalog import find_test, tests_of
from planner.engine.validation.forecast.engine import why_skipped
from planner.engine.validation.report import ReportedOutcome, ValidationReport
from planner.engine.validation.report_mismatches import name_key, report_mismatches


@dataclass(frozen=True, slots=True, kw_only=True)
class Coverage:
    """The latest result of each test. A change's steps run the storage tests separately."""

    matches_plan: bool  # One of the reports is for exactly the plan's nodes and their versions.
    failed: tuple[str, ...]
    missing: int  # the required tests that have neither failed nor passed on those nodes

    @property
    def has_passed(self) -> bool:
        return self.matches_plan and not (self.failed or self.missing)


def coverage(
    plan: Plan, oldest_first: Iterable[ValidationReport], omitted: Collection[str]
) -> Coverage:
    """Combine a plan's reports. ``omitted`` are the categories that its steps leave out."""
    matches_plan = False
    passed: set[str] = set()
    failed: dict[str, str] = {}
    failed_on: dict[str, set[str]] = {}
    for report in oldest_first:
        is_matching = not report_mismatches(plan, report)
        matches_plan |= is_matching
        nodes = set(map(name_key, report.machines))
        for result in report.results:
            test = find_test(result.category, result.name)
            key = test.id if test else result.name
            if result.outcome is ReportedOutcome.FAILED:
                failed[key], failed_on[key] = result.name, nodes
                passed.discard(key)
            elif result.outcome in REPORTED_SEVERITY:
                if is_matching or failed_on.get(key, nodes) <= nodes:
                    failed.pop(key, None)
                if is_matching:
                    passed.add(key)
    missing = _required_tests(plan, omitted) - passed - failed.keys()
    return Coverage(matches_plan=matches_plan, failed=tuple(failed.values()), missing=len(missing))


def _required_tests(plan: Plan, omitted: Collection[str]) -> set[str]:
    """Return the IDs of the tests that the forecast expects to run, and that a source confirms."""
    required = set()
    for test, _ in tests_of(plan.windows_server):
        is_known = plan.windows_server not in test.unconfirmed_in
        if is_known and test.category not in omitted and why_skipped(plan, test) is None:
            required.add(test.id)
    return required
