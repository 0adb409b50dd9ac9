"""Decides the marks of a job's stages, for the header, the home page and the list of plans.

A stage gets its tick only from its own evidence, and never because a later one has begun.
"""

from dataclasses import replace

from django.utils import timezone

from planner.engine.core.text.formatting import and_list, pluralize
from planner.engine.rules import Level
from planner.services.offers.accepted import has_empty_order
from planner.services.projects.plan_stage import PlanStage
from planner.services.projects.status import ProjectStatus
from planner.web.parts.days import day
from planner.web.parts.project_options import describe_design
from planner.web.parts.stages.job import Job
from planner.web.parts.stages.mark import Mark, State, attention
from planner.web.parts.stages.page_marks import (
    findings_mark,
    operation_mark,
    questions_mark,
    steps_mark,
)
from planner.web.parts.wizard_steps import first_run
from planner.web.parts.wizard_steps.steps import BEFORE_LAST, WITH_QUESTIONS

NOT_CHOSEN = Mark("passed", "Not chosen")


def stage_marks(job: Job) -> dict[str, Mark]:
    """Return a mark for each stage that the job has for this user, by the stage's title."""
    design = _design(job)
    marks = {"Design": design, "Checks": _checks(job, design)}
    if not job.is_guest:
        marks["Proposal"] = _proposal(job, job.sale) if job.sale else NOT_CHOSEN
    if job.is_description:
        return marks | {"Documents": Mark("neutral", "As-built documentation and validation")}
    for title, mark_of in (("Order", _order), ("Build", _build), ("Handover", _handover)):
        marks[title] = NOT_CHOSEN if job.stage.is_not_chosen else _unless_closed(job, mark_of(job))
    return marks


def _unless_closed(job: Job, mark: Mark) -> Mark:
    """Take the urgency from a mark, because a closed project asks for nothing."""
    if job.is_closed and mark.state in ("current", "attention"):
        return Mark("passed", mark.summary)
    return mark


def _design(job: Job) -> Mark:
    problems, counts = job.design.problems, job.row.counts
    if not counts["nodes"]:
        return Mark("current", "No nodes yet")
    vms = pluralize(job.design.vms, "VM") if job.design.vms else "but no VMs yet"
    summary = f"{describe_design(job.row)}, {vms}"
    steps = BEFORE_LAST if job.design.moves_from_hosts else WITH_QUESTIONS
    if unvisited := [step for step in first_run.unvisited(job.row) if step in steps]:
        summary = f"Not reviewed: {and_list(step.title for step in unvisited)}"
    if Level.BLOCKER in problems or counts["refused"]:
        return attention(summary, Level.BLOCKER)
    if unvisited or not job.design.vms:
        has_moved_on = job.stage > PlanStage.DESIGN or job.has_begun
        return Mark("passed" if has_moved_on else "current", summary)
    return Mark("done", summary)


def _checks(job: Job, design: Mark) -> Mark:
    findings = findings_mark(job)
    if not findings.is_done:
        return findings
    if not design.is_done:
        return Mark("passed" if design.state == "passed" else "ahead", "The design is not complete")
    was_built = job.stage.is_in_operation and not job.is_description
    if was_built and (count := sum(job.questions.values())):
        return Mark("passed", f"{pluralize(count, 'question was', 'questions were')} not answered")
    return _unless_closed(job, questions_mark(job)) if job.due_count else findings


def _proposal(job: Job, sale: ProjectStatus) -> Mark:
    has_moved_on = job.stage.is_agreed and not job.is_description
    if not (sale.offer or sale.release):
        return Mark("passed", "Not used") if has_moved_on else Mark("ahead", "Not started")
    if sale.questions:
        return _unless_closed(
            job, attention(f"{pluralize(sale.questions, 'question')} from the client")
        )
    if sale.is_assessment_only and not job.row.is_today:
        return Mark("ahead", "Only the assessment was ordered")
    if sale.is_acceptance_implied:
        return Mark("passed", "No acceptance recorded" if sale.release else "Not sent")
    if accepted_at := sale.dates.get("accepted"):
        return Mark("done", f"Accepted on {day(timezone.localdate(accepted_at))}", at=accepted_at)
    mark = _undecided_proposal(sale)
    if sale.stage == "operation" or (has_moved_on and not sale.proposal_id):
        return Mark("passed", f"{mark.summary}, not accepted")
    return _unless_closed(job, mark)


def _undecided_proposal(sale: ProjectStatus) -> Mark:
    if sale.declined_at:
        return attention(f"Declined on {day(timezone.localdate(sale.declined_at))}")
    if sale.until and sale.has_expired:
        return attention(f"Expired on {day(sale.until)}")
    if sent_at := sale.dates.get("sent"):
        return Mark("current", f"Sent on {day(timezone.localdate(sent_at))}")
    return Mark("current", "Published, but not sent" if sale.release else "Draft")


def _order(job: Job) -> Mark:
    if job.sale is None:  # The order would tell a guest about the sale.
        return Mark("neutral", "The list of hardware and licenses")
    if ordered_at := job.sale.dates.get("ordered"):
        return Mark("done", f"Ordered on {day(timezone.localdate(ordered_at))}", at=ordered_at)
    if job.design.buys_nothing and has_empty_order(job.row):
        return Mark("neutral", "Nothing to order")
    if job.is_past_build or (job.stage.has_begun and job.sale.stage != "accepted"):
        return Mark("passed", "Not marked as ordered")
    return Mark("current" if job.stage.is_agreed else "ahead", "Not ordered")


def _build(job: Job) -> Mark:
    mark = steps_mark(job.progress, is_past=job.is_past_build)
    if job.progress and job.progress.failed_validations and mark.state == "current":
        return attention(f"{mark.summary}, and validation failed", Level.BLOCKER)
    unfinished = sum(bool(progress.open_steps) for progress in job.clusters.values())
    if mark.is_done and unfinished:
        others = pluralize(unfinished, "other cluster has", "other clusters have")
        state: State = "passed" if job.stage.is_in_operation else "current"
        return replace(mark, state=state, summary=f"This cluster is built, but {others} open steps")
    return mark


def _handover(job: Job) -> Mark:
    clusters = job.clusters.values()
    if not job.stage.is_in_operation:
        if failed := sum(work.failed_validations for work in clusters):
            return attention(f"{pluralize(failed, 'validation test')} failed", Level.BLOCKER)
        if failed := sum(work.failed_tests for work in clusters):
            return attention(f"{pluralize(failed, 'acceptance test')} failed", Level.BLOCKER)
        has_no_open_step = job.has_begun and not any(work.open_steps for work in clusters)
        return Mark(
            "current" if job.is_past_build or has_no_open_step else "ahead", "Not in operation"
        )
    marked_at = job.sale.dates.get("operation") if job.sale else None
    is_that_day = (
        job.sale and marked_at and timezone.localdate(marked_at) == job.sale.in_operation_on
    )
    return replace(operation_mark(job), at=marked_at if is_that_day else None)
