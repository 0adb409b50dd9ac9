"""Determines the next step that is suggested on a plan's page and in the plan list.

The step depends on the stage of the project, such as draft or accepted, and on the
counts stored in the ``PlanRow``. The plan's page also names the findings involved.
"""

from collections.abc import Callable
from dataclasses import replace

from django.urls import reverse
from django.utils import timezone

from planner.engine.core.text.formatting import pluralize
from planner.models import Plan as PlanRow, User
from planner.services.offers.value import OfferValue
from planner.services.plans.verdicts import settle_verdicts
from planner.services.projects.status import ProjectStage, ProjectStatus, WaitingOn
from planner.web.project.next_step import delivery, sale
from planner.web.project.next_step.design import (
    after_risks,
    answers_step,
    completion_step,
    design_step,
)
from planner.web.project.next_step.running_cluster import assessment_step, leading_option
from planner.web.project.next_step.step import Link, NextStep

CLOSED = "This project is closed"
_STEPS: dict[ProjectStage, Callable[[PlanRow, ProjectStatus], NextStep]] = {
    "sent": sale.step_when_sent,
    "accepted": delivery.step_when_accepted,
    "ordered": delivery.step_when_ordered,
    "built": delivery.step_when_built,
    "operation": delivery.step_when_in_operation,
}


def next_step(
    row: PlanRow, status: ProjectStatus, value: OfferValue | None = None, user: User | None = None
) -> NextStep:
    """Return the action to suggest next for a plan, given how far the sale has progressed.

    ``status`` holds that progress, such as draft, accepted or ordered. ``value`` says what the
    proposal still lacks. The step's links lead into the chosen option. If the
    project awaits the approval of ``user``, the step asks for it.
    """
    if status.closed_at:
        return NextStep(CLOSED, "Its plans, prices and history are kept.")
    is_today = row.is_today
    row = leading_option(row)
    if is_today:
        settle_verdicts([row])
    if status.questions:  # from the client
        return NextStep(f"Reply to {status.who}")
    if status.unconfirmed:
        title = (
            f"Review {pluralize(status.unconfirmed, 'assumption')} that the client did not confirm"
        )
        url = reverse("plan-assumption-review", args=[row.code, status.reply])
        return NextStep(
            title, "The client's answers are not in the plan yet.", "Review answers", url
        )
    if status.lacks_option:
        return NextStep(
            "Record which option the client accepted", "The other options will become read-only."
        )
    if status.answers:  # to the team's questions
        return answers_step(row, status)
    if status.open_work:
        return delivery.open_work_step(row.chosen_option, status)
    if step := sale.approval_step(row, status, value, user):
        return step
    return _step_at_stage(row, status, value)


def _step_at_stage(row: PlanRow, status: ProjectStatus, value: OfferValue | None) -> NextStep:
    if status.is_building and status.stage in ("draft", "sent"):  # without a published proposal
        build = delivery.step_when_ordered(row, status)
        send = Link("Review and send", reverse("plan-proposal-send", args=[row.code]))
        return replace(build, alternative=send) if status.offer else build
    is_being_offered = status.stage in ("draft", "sent") and (status.offer or status.release)
    if row.is_today and not is_being_offered:
        is_sound = not (row.counts["to_resolve"] or row.counts["risk"])
        if not (is_sound and status.stage == "operation"):
            return assessment_step(row, status)
    is_open = status.stage in ("draft", "sent") and not (status.is_declined or status.has_expired)
    if is_open and value and value.differences:
        return sale.step_when_outdated(row, status, value)
    if status.stage == "draft":
        return _step_when_draft(row, status, value)
    if status.stage == "accepted" and (step := completion_step(row)):
        return step
    if value and value.delivery_by and value.delivery_by >= timezone.localdate():
        return delivery.delivery_step(row, value.delivery_by, is_new=value.has_new_delivery)
    return _STEPS[status.stage](row, status)


def _step_when_draft(row: PlanRow, status: ProjectStatus, value: OfferValue | None) -> NextStep:
    if status.release:
        return sale.step_when_published(row, status)
    if not row.is_today and (step := design_step(row, status)):
        return step
    step = sale.step_when_designed(row, status, value)
    # Risks come first only until work on the proposal has begun.
    has_proposal = value is not None
    return step if has_proposal else after_risks(step, row)


def whose_turn(row: PlanRow, status: ProjectStatus) -> str:
    """Return a label that says who has to act next, such as "Waiting on the supplier"."""
    if status.waiting_on != WaitingOn.OTHERS:
        return status.waiting_on.label
    if status.awaits_approval:
        return "Awaiting approval"
    if status.stage == "sent":
        return f"Waiting on {row.client_name or 'the client'}"
    return "Waiting on the supplier"
