"""The steps after the client has accepted: ordering, building, handover and operation."""

import datetime
from dataclasses import replace

from django.urls import reverse
from django.utils import timezone

from planner.engine.core.dates.lifecycle import SUPPORT
from planner.engine.core.text.formatting import and_list, date, pluralize
from planner.engine.core.text.labels import version_name
from planner.engine.offers.schedule import Calendar
from planner.engine.schema.fields import Version
from planner.models import Plan as PlanRow, Release
from planner.services.offers.accepted import has_empty_order
from planner.services.projects.plan_stage import is_published_as_built
from planner.services.projects.status import ProjectStage, ProjectStatus
from planner.web.project.next_step.design import completion_step, questions_step
from planner.web.project.next_step.step import Link, NextStep

OVERDUE = "Answer the questions that were due before the order"
MARKS: dict[ProjectStage, str] = {  # button labels for the stages that the home page sets
    "sent": "I sent the PDF myself",
    "accepted": "Record a signed order",
}


def step_when_accepted(row: PlanRow, status: ProjectStatus) -> NextStep:
    if has_empty_order(row):
        return step_when_ordered(row, status)
    order = Link("Open the order", reverse("plan-order", args=[row.code]))
    questions = questions_step(row, "order", "Answer the open questions, then order the hardware")
    if status.is_building:  # Some steps can precede the order, so it may still be due.
        title = "Order the hardware, or mark it as ordered"
        answers = Link(questions.button, questions.url) if questions else None
        return NextStep(title, "The work has already begun.", order.text, order.url, answers)
    if questions:
        return replace(questions, alternative=order)
    text = "Send the list to your distributor, then mark it as ordered."
    return NextStep("Order the hardware", text, order.text, order.url)


def _publish_url(row: PlanRow, purpose: Release.Status) -> str:
    args = [row.code, row.version]
    return reverse("plan-documents-release", args=args, query={"purpose": purpose})


def delivery_step(row: PlanRow, delivery_by: datetime.date, *, is_new: bool) -> NextStep:
    """Return the step while the supplier has yet to deliver, unless something is due from us."""
    url = reverse("plan-order", args=[row.code], fragment="dates")
    if is_new:
        text = f"Delivery is now expected by {date(delivery_by)}."
        return NextStep("Give the client the new dates", text, "Review the new dates", url)
    if step := questions_step(row, "order", OVERDUE):
        return replace(step, text="", alternative=Link("Change the delivery date", url))
    title = f"Delivery is expected by {date(delivery_by)}"
    text = "If the supplier names another date, enter it to move the schedule."
    prepare = Link("Prepare the build", reverse("plan-documents", args=[row.code]))
    return NextStep(title, text, "Change the delivery date", url, prepare, is_waiting=True)


def step_when_ordered(row: PlanRow, status: ProjectStatus) -> NextStep:
    steps = Link("Open the steps", reverse("plan-steps", args=[row.code]))
    if status.is_building:
        return _step_while_building(row, status)
    if step := questions_step(row, "order", OVERDUE):
        return replace(step, text="", alternative=steps)
    if step := questions_step(row, "build", "Answer the open questions before the build"):
        return replace(step, text="", alternative=steps)
    title = "Carry out the change" if row.is_planned_change else "Build the cluster"
    if status.purpose:
        return NextStep(
            title, "Each step has its instructions and commands.", steps.text, steps.url
        )
    document = "change plan" if row.is_planned_change else "build plan"
    text = f"Publish the {document} first so that everyone works from the same revision."
    url = _publish_url(row, Release.Status.CONSTRUCTION)
    return NextStep(title, text, f"Publish {document}", url, steps)


def _step_while_building(row: PlanRow, status: ProjectStatus) -> NextStep:
    progress = status.progress.get(row.pk)
    if progress and (progress.failed_validations or not progress.open_steps):
        return _step_after_build(row, status)
    title = "Finish the change" if row.is_planned_change else "Finish the build"
    url = reverse("plan-steps", args=[row.code])
    return NextStep(title, "", "Continue with the steps", url, builds_cluster=True)


def step_when_built(row: PlanRow, status: ProjectStatus) -> NextStep:
    # The first validation report makes a project "built", although steps may follow it.
    if status.is_building and not is_published_as_built(row):
        return _step_while_building(row, status)
    return _step_after_build(row, status)


def _step_after_build(row: PlanRow, status: ProjectStatus) -> NextStep:
    progress = status.progress.get(row.pk)
    url = reverse("plan-validation", args=[row.code])
    sign_off = Link("Open the sign-off", reverse("plan-handover", args=[row.code]))
    if progress is None or progress.validation is None:
        text = "Microsoft supports a cluster only if it has passed validation."
        return NextStep("Upload the validation report", text, "Upload report", url, sign_off)
    if failed := progress.failed_validations:
        title = f"Resolve {pluralize(failed, 'failed test')}, then run validation again"
        return NextStep(title, "", "View report", url)
    if not progress.is_validated:
        text = "No report covers all of this plan's nodes and tests."
        return NextStep("Complete the validation", text, "View report", url, sign_off)
    url = reverse("plan-acceptance-tests", args=[row.code])
    if progress.failed_tests:
        title = f"Resolve {pluralize(progress.failed_tests, 'failed acceptance test')}"
        text = "Repeat each test, or record that the client accepts its result."
        return NextStep(title, text, "Open the tests", url, sign_off)
    if progress.has_begun and progress.open_tests:
        title = f"Run {pluralize(progress.open_tests, 'acceptance test')}"
        return NextStep(title, "", "Open the tests", url, sign_off)
    clusters = (status.progress[plan_id] for plan_id in status.cluster_ids if plan_id != row.pk)
    if any(cluster.open_steps for cluster in clusters):
        return NextStep("Finish the other clusters", "", "Show the open work", sign_off.url)
    if step := questions_step(row, "handover", "Answer the open questions, then hand over"):
        return replace(step, alternative=sign_off)
    # The as-built documentation of a change is that of Today.
    if not (row.is_planned_change or is_published_as_built(row)):
        text = "It gives the operations team an accurate record of what was built."
        url = _publish_url(row, Release.Status.AS_BUILT)
        title = "Publish the as-built documentation"
        return NextStep(title, text, "Review and publish", url, sign_off)
    return _handover_step(row)


def _handover_step(row: PlanRow) -> NextStep:
    text = "Today still describes the cluster as it was." if row.is_planned_change else ""
    url = reverse("plan-handover", args=[row.code])
    return NextStep("Hand over to operations", text, "Open the sign-off", url)


def open_work_step(row: PlanRow, status: ProjectStatus) -> NextStep:
    title = f"In operation with {and_list(status.open_work)}"
    text = "Record the remaining work, or close the project."
    return NextStep(title, text, "Show the open work", reverse("plan-handover", args=[row.code]))


def step_when_in_operation(row: PlanRow, status: ProjectStatus) -> NextStep:
    """Return the findings to resolve, or else the end of support for the Windows Server version."""
    if row.is_planned_change and not row.completed_in:
        return _handover_step(row)
    if row.counts["to_resolve"] and (step := completion_step(row)):
        return step
    version: Version = row.windows_server  # type: ignore[assignment]  # checked when it was saved
    end = SUPPORT[version].extended
    verb = "ended" if end < timezone.localdate().isoformat() else "ends"
    return NextStep(f"Support for {version_name(version)} {verb} on {date(end)}")


def with_deadline(step: NextStep, dates: Calendar | None) -> NextStep:
    """Return the ``step`` for an accepted proposal with the day by which to order."""
    if dates is None or not (dates.delivery and dates.order_by):
        return step
    arrives = date(dates.delivery.end)
    text = f"Place the order by {date(dates.order_by)} so that everything arrives by {arrives}."
    if dates.order_by < timezone.localdate():
        text = f"The order deadline for delivery by {arrives} was {date(dates.order_by)}."
    if step.asks:  # The title says all about the questions.
        return replace(step, text=text)
    return replace(step, text=f"{text} {step.text}".strip())
