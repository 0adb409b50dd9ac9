"""The marks of the pages in the step bars of Checks, Build and Handover."""

from collections.abc import Callable

from planner.engine.core.text.formatting import and_list, pluralize
from planner.engine.rules import Level
from planner.services.projects.progress import Progress, open_work
from planner.web.parts import navigation
from planner.web.parts.days import day
from planner.web.parts.navigation import Page
from planner.web.parts.stages.job import Job
from planner.web.parts.stages.mark import Mark, attention
from planner.web.parts.wizard_steps.step_marks import FAULT_NOUNS


def page_mark(page: Page, job: Job) -> Mark:
    return _MARKS[page](job) if page in _MARKS else Mark("neutral", page.hint)


def findings_mark(job: Job) -> Mark:
    problems, counts = job.design.problems, job.row.counts
    if not counts["nodes"]:
        return Mark("ahead", "Nothing to check yet")
    if levels := [level for level in FAULT_NOUNS if level in problems]:
        faults = (pluralize(problems[level], *FAULT_NOUNS[level]) for level in levels)
        return attention(", ".join(faults), levels[0])
    if counts["refused"]:
        return attention("The migration is blocked", Level.BLOCKER)
    if job.design.is_incomplete:
        return attention("The verdict needs answers", Level.UNKNOWN)
    if job.row.verdict == "unsupported":
        return Mark("done", "Unsupported, but accepted")
    if counts["to_resolve"]:  # by the team's policy
        return attention(f"{pluralize(counts['to_resolve'], 'finding')} to resolve")
    if counts[Level.RISK]:
        return Mark("done", pluralize(counts[Level.RISK], "accepted risk"))
    advice = problems.get(Level.ADVICE)
    return Mark("done", pluralize(advice, "recommendation") if advice else "No problems")


def questions_mark(job: Job) -> Mark:
    if job.due_count:
        summary = f"{pluralize(job.due_count, 'question')} before the {job.milestone}"
        return attention(summary, Level.UNKNOWN)
    if job.questions:
        return Mark("neutral", "None are due")
    return Mark("done", "None are open")


def steps_mark(progress: Progress | None, *, is_past: bool) -> Mark:
    if progress and not progress.steps:
        return Mark("neutral", "No steps")
    if not (progress and progress.has_begun):
        return Mark("passed", "No steps recorded") if is_past else Mark("ahead", "Not started")
    summary = f"{progress.done_steps} of {pluralize(progress.steps, 'step')} done"
    if progress.open_steps:
        return Mark("passed" if is_past else "current", summary)
    skipped = progress.steps - progress.done_steps
    return Mark("done", f"{summary}, {skipped} skipped" if skipped else summary)


def validation_mark(progress: Progress | None, *, is_past: bool) -> Mark:
    if progress is None or progress.validation is None:
        return Mark("passed" if is_past else "ahead", "No report")
    validation = progress.validation
    if validation.has_passed:
        return Mark("done", "No test failed")
    if validation.failed:
        return attention(f"{pluralize(len(validation.failed), 'test')} failed", Level.BLOCKER)
    if not validation.matches_plan:
        return attention("No report shows the planned cluster")
    return attention(f"{pluralize(validation.missing, 'test')} not run")


def tests_mark(progress: Progress | None, *, is_past: bool) -> Mark:
    if progress and not progress.tests:
        return Mark("neutral", "No tests")
    if progress and progress.failed_tests:
        return attention(f"{pluralize(progress.failed_tests, 'test')} failed", Level.BLOCKER)
    if progress is None or progress.open_tests == progress.tests:
        return Mark("passed", "No tests recorded") if is_past else Mark("ahead", "Not started")
    summary = f"{progress.passed_tests} of {pluralize(progress.tests, 'test')} passed"
    if progress.accepted_tests:
        summary += f", {progress.accepted_tests} accepted by the client"
    if progress.open_tests:
        return Mark("passed" if is_past else "current", summary)
    return Mark("done", summary)


def _own_validation_mark(job: Job) -> Mark:
    if job.is_description:
        return Mark("neutral", "Test-Cluster and drift")
    return validation_mark(job.progress, is_past=job.stage.is_in_operation)


def in_operation_text(job: Job) -> str:
    """Return "In operation", with the day unless the user is a guest."""
    since = job.sale.in_operation_on if job.sale else None
    return f"In operation since {day(since)}" if since else "In operation"


def operation_mark(job: Job) -> Mark:
    """Return the mark of a job that is in operation, which names what it went ahead without."""
    missing = open_work(job.clusters.values()) if job.clusters else ["no validation report"]
    if missing:
        return Mark("passed", f"{in_operation_text(job)}, with {and_list(missing)}")
    return Mark("done", in_operation_text(job))


def _sign_off_mark(job: Job) -> Mark:
    if job.stage.is_in_operation:
        return Mark(operation_mark(job).state, in_operation_text(job))
    return Mark("ahead", "Not in operation")


_MARKS: dict[Page, Callable[[Job], Mark]] = {
    navigation.FINDINGS: findings_mark,
    navigation.QUESTIONS: questions_mark,
    navigation.STEPS: lambda job: steps_mark(job.progress, is_past=job.is_past_build),
    navigation.VALIDATION: _own_validation_mark,
    navigation.TESTS: lambda job: tests_mark(job.progress, is_past=job.stage.is_in_operation),
    navigation.SIGN_OFF: _sign_off_mark,
}
