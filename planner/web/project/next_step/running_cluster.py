"""The steps for a running cluster: its assessment, and recording a change that was carried out."""

from django.urls import reverse

from planner.models import Plan as PlanRow
from planner.services.projects.status import ProjectStatus
from planner.services.projects.status_cache import status_of
from planner.web.project.next_step.step import Link, NextStep


def leading_option(row: PlanRow) -> PlanRow:
    """Return the plan that the next step is about. Today defers to its first option."""
    if status_of(row.project).is_assessment_only:
        return row.proposal_plan
    row = row.chosen_option
    if not row.is_today:
        return row
    options = [plan for plan in row.project.plans.all() if plan.letter and not plan.deleted_at]
    return min(options, key=lambda plan: (not plan.completed_in, plan.letter), default=row)


def assessment_step(row: PlanRow, status: ProjectStatus | None = None) -> NextStep:
    """Return the step for a Today without options. ``status`` is None for guests."""
    if not row.counts["nodes"]:
        url = reverse("plan-wizard", args=[row.code, "nodes"])
        text = "Enter the servers, storage and networks that the client runs today."
        return NextStep("Describe the cluster", text, "Open the wizard", url)
    url = reverse("plan-wizard-result", args=[row.code])
    text = "The assessment shows the cluster's weaknesses and the changes that would resolve them."
    if status and status.proposal_id and status.stage == "accepted":
        return NextStep("Deliver the assessment", text, "Open assessment", url)
    offer = Link("Offer only the assessment", reverse("plan-proposal", args=[row.code]))
    may_offer = status and row.client_name
    return NextStep(
        "Review the assessment", text, "Open assessment", url, offer if may_offer else None
    )
