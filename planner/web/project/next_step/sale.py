"""The steps from a finished design to the client's decision: prices, approval and sending."""

from dataclasses import replace

from django.urls import reverse

from planner.engine.core.text.formatting import date, pluralize
from planner.engine.documents.proposal.english.words import sentence
from planner.models import Plan as PlanRow, User
from planner.services.approval import needs_approval, reviews_waiting_for
from planner.services.offers.differences import describe_differences
from planner.services.offers.value import OfferValue
from planner.services.projects.status import WITH_APPROVAL, ProjectStatus
from planner.web.project.next_step.step import Link, NextStep, build_plan

CERTIFICATION_OPEN = "Hardware certification still needs to be checked before you order."


def approval_step(
    row: PlanRow, status: ProjectStatus, value: OfferValue | None, user: User | None
) -> NextStep | None:
    """Return the step that follows from an approval that is under way, or None."""
    approval = status.approval
    if approval is None or status.stage not in WITH_APPROVAL:
        return None
    is_sold = status.stage not in ("draft", "sent")
    is_revised = status.revision or (value and value.differences)
    document = "proposal" if status.offer and (is_revised or not is_sold) else "build plan"
    url = reverse("plan-proposal-send", args=[approval.plan])
    if approval.state == "pending":
        if user and reviews_waiting_for(user).filter(plan__in=PlanRow.objects.of_project(row)):
            text = f"You have been asked to approve the {document}."
            return NextStep(f"Review the {document}", text, "Review and approve", url)
        text = f"Approval of the {document} has been requested. The response will appear here."
        return NextStep(f"Waiting on {approval.who}", text, "View request", url, is_waiting=True)
    if approval.state == "returned":
        text = f"Revise the {document}, then request approval again."
        return NextStep(f"Changes requested by {approval.who}", text, "Read the comments", url)
    if is_sold or (value and not value.is_final):
        return None
    if value and value.has_lapsed_approval:
        text = "The earlier approval does not cover the current totals."
        title = "Approval lapsed: check the totals"
        return NextStep(title, text, "Review and send", url, publishes="proposal")
    text = (
        f"The {document} was approved by {approval.who}. Any further change needs a new approval."
    )
    # Setting ``publishes`` makes ``with_approval`` check whether the user needs an approval. That
    # is still necessary if only editors have approved, which is advisory.
    if status.offer:
        publishes = "proposal" if approval.is_advisory else ""
        title = "Approved: send the proposal"
        return NextStep(title, text, "Review and send", url, publishes=publishes)
    publishes = "plan" if approval.is_advisory else ""
    title = "Approved: publish the build plan"
    return NextStep(title, text, "Review and publish", url, publishes=publishes)


def with_approval(step: NextStep, row: PlanRow, user: User) -> NextStep:
    """Return ``step``, changed to ask for approval if ``user`` cannot publish without it."""
    if not step.publishes or not needs_approval(row, user, with_prices=step.publishes != "plan"):
        return step
    text = f"Your team requires a colleague's approval before you publish the {step.publishes}."
    url = reverse("plan-proposal-send", args=[row.code])
    return replace(step, text=text, button="Request approval", url=url)


def step_when_designed(row: PlanRow, status: ProjectStatus, value: OfferValue | None) -> NextStep:
    """Return the step after the design, which is a proposal only if there is a client to buy."""
    is_for_sale = row.client_name and row.environment != "lab"
    if not status.offer and not is_for_sale:
        return _step_without_proposal(row)
    if not row.client_name:
        text = "The proposal needs a client before you can send it."
        url = reverse("plan-wizard", args=[row.code, "project"])
        return NextStep("Enter the client's name", text, "Enter name", url)
    return _proposal_step(row, value)


def _certification_link(row: PlanRow) -> Link | None:
    """Return the link for checking the hardware's certification, unless that has been done."""
    if not row.counts.get("certification_open"):
        return None
    return Link("Check certification", reverse("plan-wizard", args=[row.code, "certification"]))


def _step_without_proposal(row: PlanRow) -> NextStep:
    step = build_plan(row)
    if row.is_planned_change:
        return step
    certification_link = _certification_link(row)
    text = f"{CERTIFICATION_OPEN} {step.text}" if certification_link else step.text
    if row.environment == "lab":
        return replace(step, title="Build the lab", text=text, alternative=certification_link)
    url = reverse("plan-wizard", args=[row.code, "project"])
    client_link = Link("Add a client for a proposal", url)
    return replace(step, title="Review the build plan", text=text, alternative=client_link)


def _proposal_step(row: PlanRow, value: OfferValue | None) -> NextStep:
    certification_link = _certification_link(row)
    url = reverse("plan-proposal", args=[row.code])
    if value is None:
        title = f"Create a proposal for {row.client_name}"
        text = f"Add prices and dates. {CERTIFICATION_OPEN if certification_link else ''}".strip()
        return NextStep(title, text, "Open proposal", url, certification_link)
    if value.open_prices:
        title = f"Enter {pluralize(value.open_prices, 'missing price')}"
        text = "The proposal can be sent once every item in it is priced."
        return NextStep(title, text, "Enter prices", url, certification_link)
    url = reverse("plan-proposal-send", args=[row.code])
    if not value.is_final:
        text = "The proposal cannot be sent while it has open items."
        return NextStep("Finish the proposal", text, "Show open items", url, certification_link)
    title = f"Send the proposal to {row.client_name}"
    advice = CERTIFICATION_OPEN if certification_link else "Publish it to get the client link."
    text = f"The proposal is ready. {advice}"
    return NextStep(title, text, "Review and send", url, certification_link, publishes="proposal")


def _version_name(status: ProjectStatus) -> str:
    """Return the name of the version for the client, such as "proposal version 2"."""
    kind = "proposal" if status.proposal_id else "build plan"
    return f"{kind} version {status.release}"


def step_when_published(row: PlanRow, status: ProjectStatus) -> NextStep:
    """Return the step for a version that has been published but has not reached the client."""
    name = _version_name(status)
    url = reverse("plan-proposal-send", args=[row.code])
    if status.has_expired:
        text = f"{name.capitalize()} expired on {date(status.until)} before it was sent."
        return NextStep("Publish a new version", text, "Review and send", url)
    if not status.proposal_id:
        query = {"shown": "released"}
        url = reverse("plan-access", args=[row.code], query=query, fragment="new-link")
    text = "This version has been published, but the client has no link to it yet."
    title = f"Send {name} to {row.client_name or 'the client'}"
    return NextStep(title, text, "Get a client link", url)


def step_when_outdated(row: PlanRow, status: ProjectStatus, value: OfferValue) -> NextStep:
    title = f"{sentence(describe_differences(value.differences))} from {_version_name(status)}"
    text = f"Publish a new version so that {row.client_name or 'the client'} gets your changes."
    url = reverse("plan-proposal-send", args=[row.code])
    return NextStep(title, text, "Review and send", url, publishes="proposal")


def step_when_sent(row: PlanRow, status: ProjectStatus) -> NextStep:
    client = row.client_name or "the client"
    name = _version_name(status).capitalize()
    send_url = reverse("plan-proposal-send", args=[row.code])
    revise = ("Open proposal", reverse("plan-proposal", args=[row.code]))
    if not status.offer:
        revise = ("Review and publish", send_url)
    if status.is_declined:
        document = "proposal" if status.offer else "build plan"
        return NextStep(f"Revise and resend the {document}", "", *revise)
    if status.has_expired:
        text = f"{name} expired on {date(status.until)}. To extend it, publish a new version."
        return NextStep(f"Follow up with {client}", text, *revise)
    title = (
        f"Decision from {client} due by {date(status.until)}"
        if status.until
        else f"Awaiting a decision from {client}"
    )
    if not status.has_link:
        text = f"{name} has been sent. Record the decision when you receive it."
        return NextStep(title, text, is_waiting=True)
    if not status.proposal_id:
        send_url = reverse("plan-access", args=[row.code], fragment="links")
    text = f"{name} has been sent. The client's response will appear here."
    return NextStep(title, text, "Show client link", send_url, is_waiting=True)
