"""Counts the open steps and tests of a plan, which the project's status caches."""

from dataclasses import dataclass

from planner.documents.build_progress import acceptance_progress, build_state, step_progress
from planner.models import Plan as PlanRow, ValidationFile
from planner.services.build_records import attempts
from planner.validation.report import ReportedOutcome


@dataclass(frozen=True, slots=True, kw_only=True)
class Progress:
    """The recorded work on one plan. A step that a build log skipped is neither done nor open."""

    has_begun: bool  # A step or a test has a result.
    steps: int
    done_steps: int
    open_steps: int
    tests: int
    open_tests: int
    failed: int | None  # the failed tests in the newest validation report, if there is one


def count_progress(row: PlanRow, newest_report: ValidationFile | None) -> Progress:
    results = attempts(row)
    steps = build_state(step_progress(row.document, results))
    tests = build_state(acceptance_progress(row.document, results))
    return Progress(
        has_begun=bool(results),
        steps=steps.total,
        done_steps=steps.done,
        open_steps=steps.open,
        tests=tests.total,
        open_tests=tests.open,
        failed=newest_report.counts.get(ReportedOutcome.FAILED, 0) if newest_report else None,
    )
