"""API endpoints to request and track approvals. Reviewers give their approval in the web app."""

import datetime
from typing import Literal
from uuid import UUID

from django.http import HttpRequest
from ninja import Router, Schema, Status
from pydantic import ConfigDict, Field

from planner import models
from planner.models import Action
from planner.services import approval
from planner.web.api.access import approval_page, check_form, open_plan, refuse, user_of
from planner.web.proposal.review_forms import ReviewRequestForm

router = Router(tags=["Approval"])


class Review(Schema):
    """An approval request for a plan, and its outcome."""

    reviewer: str | None
    revision: int | None
    answer: Literal["", "approved", "returned"] = Field(
        description=(
            "The reviewer's response. Empty while the request is pending, or `returned` if the "
            "reviewer requested changes."
        )
    )
    comment: str
    asked_at: datetime.datetime
    wanted_by: datetime.date | None
    answered_at: datetime.datetime | None

    @classmethod
    def of(cls, row: models.Review) -> Review:
        """Build the response schema from a ``Review`` row."""
        copied_fields = cls.model_fields.keys() - {"reviewer", "revision"}
        return cls(
            **{name: getattr(row, name) for name in copied_fields},
            reviewer=str(row.reviewer) if row.reviewer else None,
            revision=row.revision.number if row.revision else None,
        )


class ReviewRequest(Schema):
    """A request for reviewers to approve the latest revision."""

    model_config = ConfigDict(extra="forbid")

    reviewers: list[str] = Field(
        min_length=1,
        max_length=50,
        description="The email addresses of the reviewers.",
        examples=[["bob@example.com"]],
    )
    wanted_by: datetime.date | None = None
    note: str = Field("", max_length=4000)


@router.get("plans/{uuid:code}/reviews/", response=list[Review])
def list_reviews(request: HttpRequest, code: UUID) -> list[Review]:
    """List pending approval requests, followed by completed requests, newest first."""
    opened = open_plan(request, code)
    pending = opened.filter_visible(opened.row.reviews.filter(answer=""))
    guest = user_of(request) if opened.is_guest else None
    answered = approval.all_reviews(opened.row, guest=guest)
    rows = [*pending.select_related("reviewer", "revision"), *answered]
    return [Review.of(review) for review in rows]


@router.post("plans/{uuid:code}/reviews/", response={201: list[Review]})
def request_reviews(
    request: HttpRequest, code: UUID, wanted: ReviewRequest
) -> Status[list[Review]]:
    """Email colleagues or guests to request approval of the latest revision."""
    row = open_plan(request, code, Action.EDIT).row
    user = user_of(request)
    possible_reviewers = approval.possible_reviewers(row, user)
    id_by_email = {reviewer.email.casefold(): reviewer.pk for reviewer in possible_reviewers}
    for email in wanted.reviewers:
        if email.strip().casefold() not in id_by_email:
            raise refuse("reviewers", f"{email} does not have permission to approve this plan.")
    reviewer_ids = [id_by_email[email.strip().casefold()] for email in wanted.reviewers]
    form = ReviewRequestForm(
        {**wanted.dict(), "reviewers": reviewer_ids}, reviewers=possible_reviewers
    )
    check_form(form)
    address = approval_page(request, code)
    try:
        reviews = approval.request_review(row=row, by=user, address=address, **form.cleaned_data)
    except approval.HiddenRequestError as error:
        raise refuse("reviewers", str(error)) from None
    return Status(201, [Review.of(review) for review in reviews])
