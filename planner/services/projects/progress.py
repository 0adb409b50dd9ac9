"""Counts the open steps and tests of a plan, which the project's status caches."""

from collections.abc import Collection
from dataclasses import dataclass

from planner.engine.core.same_work import same_work
from planner.engine.core.text.formatting import pluralize
from planner.engine.documents.build_progress import acceptance_progress, build_state, step_progress
from planner.engine.validation.coverage import Coverage
from planner.models import Plan as PlanRow
from planner.services.build.build_records import attempts
from planner.services.build.validation import coverage_of


@dataclass(frozen=True, slots=True, kw_only=True)
class Progress:
    """The recorded work on one plan.

    A step that a build log skipped, or a test that the client accepted, is neither done nor open.
    """

    has_begun: bool  # A step or a test has a result.
    steps: int
    done_steps: int
    open_steps: int
    tests: int
    passed_tests: int
    open_tests: int  # including the failed ones
    failed_tests: int
    accepted_tests: int
    validation: Coverage | None  # None without a report

    @property
    def failed_validations(self) -> int:
        return len(self.validation.failed) if self.validation else 0

    @property
    def is_validated(self) -> bool:
        return self.validation is not None and self.validation.has_passed


def count_progress(row: PlanRow) -> Progress:
    plan, results = same_work(row.document), attempts(row)
    steps = build_state(step_progress(plan, results))
    tests = build_state(acceptance_progress(plan, results))
    return Progress(
        has_begun=bool(results),
        steps=steps.total,
        done_steps=steps.done,
        open_steps=steps.open,
        tests=tests.total,
        passed_tests=tests.done,
        open_tests=tests.open,
        failed_tests=tests.failed,
        accepted_tests=tests.accepted,
        validation=coverage_of(row),
    )


def open_work(clusters: Collection[Progress]) -> list[str]:
    """Name what still stands between these clusters and a complete handover."""
    phrases = []
    if steps := sum(cluster.open_steps for cluster in clusters):
        phrases.append(pluralize(steps, "open step"))
    if any(cluster.validation is None for cluster in clusters):
        phrases.append("no validation report")
    elif not all(cluster.is_validated or cluster.failed_validations for cluster in clusters):
        phrases.append("incomplete validation")
    if validations := sum(cluster.failed_validations for cluster in clusters):
        phrases.append(pluralize(validations, "failed validation test"))
    if failed := sum(cluster.failed_tests for cluster in clusters):
        phrases.append(pluralize(failed, "failed acceptance test"))
    if tests := sum(cluster.open_tests for cluster in clusters) - failed:
        phrases.append(pluralize(tests, "open test"))
    return phrases
