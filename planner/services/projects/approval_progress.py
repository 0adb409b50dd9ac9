"""Works out how far the approval of a project has come, for its next step and for the plan list."""

import datetime
from collections import defaultdict
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import Literal

from django.db.models import F, OuterRef, Q

from planner.engine.core.text.formatting import and_list
from planner.models import ALLOWED, Action, Offer, Plan as PlanRow, Review
from planner.models.plans import role_on_plan
from planner.services.clients.client_change import of_present_client

Answer = Review.Answer
State = Literal["pending", "approved", "returned"]


@dataclass(frozen=True, slots=True)
class ApprovalProgress:
    """The state of an approval, the names of the reviewers that it refers to, and when it began.

    ``plan`` is the code of the plan on which the approval was requested. ``is_advisory`` is true
    if only editors have approved.
    """

    state: State
    who: str
    since: datetime.datetime
    plan: str
    is_advisory: bool = False
    last_activity: datetime.datetime | None = None


def reviews_by_project(projects: Collection[int]) -> dict[int, list[Review]]:
    """Return the reviews on all plans of each project, keyed by the project's ID.

    Pending requests come first, then the answers, newest first. A request is left out if its
    reviewer can no longer answer it.
    """
    role = role_on_plan(OuterRef("reviewer"), "plan", "plan__team")
    can_answer = Q(role__in=ALLOWED[Action.APPROVE], reviewer__is_active=True)
    reviews = (
        Review.objects.filter(plan__project__in=projects)
        .alias(role=role)
        .filter(~Q(answer=Answer.NONE) | can_answer, plan__deleted_at=None)
        .select_related("reviewer", "plan", "revision", "offer_revision")
        .defer("offer_revision__document")
        .order_by(F("answered_at").desc(nulls_first=True), "pk")
    )
    by_project: dict[int, list[Review]] = defaultdict(list)
    for review in of_present_client(reviews, "plan"):
        by_project[review.plan.project_id].append(review)
    return by_project


def approval_progress(
    reviews: Sequence[Review],
    *,
    plans: Sequence[PlanRow],
    offer: Offer | None,
    after: datetime.datetime,
) -> ApprovalProgress | None:
    """Return the state of the approval that is under way, or None if there is none.

    ``reviews`` comes from ``reviews_by_project``, and ``plans`` are the project's plans. If
    ``offer`` is given, an answer counts only if it covers that offer as it is now. ``after`` is the
    time of the last publication, which ends an approval.
    """
    latest_by_reviewer: dict[int | None, Review] = {}
    for review in reviews:
        if _last_activity(review) <= after:
            continue
        if review.answer == Answer.NONE or _is_current(review, plans, offer):
            latest_by_reviewer.setdefault(review.reviewer_id, review)

    latest_reviews = latest_by_reviewer.values()
    returned = [review for review in latest_reviews if review.answer == Answer.RETURNED]
    approved = [review for review in latest_reviews if review.answer == Answer.APPROVED]
    pending = [review for review in latest_reviews if review.answer == Answer.NONE]
    if returned:
        return _progress("returned", returned)
    has_binding_approval = any(not review.is_advisory for review in approved)
    if pending and not has_binding_approval:
        return _progress("pending", pending)
    return _progress("approved", approved) if approved else None


def _progress(state: State, reviews: Sequence[Review]) -> ApprovalProgress:
    return ApprovalProgress(
        state=state,
        who=and_list(sorted(str(review.reviewer or "a former member") for review in reviews)),
        since=min(map(_last_activity, reviews)),
        plan=str(reviews[0].plan.code),
        is_advisory=all(review.is_advisory for review in reviews),
        last_activity=max(map(_last_activity, reviews)),
    )


def _last_activity(review: Review) -> datetime.datetime:
    return review.answered_at or review.asked_at


def _is_current(review: Review, plans: Sequence[PlanRow], offer: Offer | None) -> bool:
    """Return whether nothing that the reviewer saw has been changed since they answered."""
    if offer is None:
        return review.revision is not None and review.revision.number == review.plan.version
    reviewed_offer = review.offer_revision
    if reviewed_offer is None:
        return False
    if reviewed_offer.offer_id != offer.pk:
        return False
    if reviewed_offer.number != offer.version:
        latest = offer.revisions.filter(number=offer.version)
        if not latest.filter(unchanged_since__lte=reviewed_offer.number).exists():
            return False
    versions = _current_versions(plans)
    return all(versions.get(key) == number for key, number in review.plans.items())


def _current_versions(plans: Sequence[PlanRow]) -> dict[str, int]:
    """Return revision numbers as ``Review.plans`` has them, such as {"A": 7, "cluster SQL": 3}."""
    versions: dict[str, int] = {}
    for plan in sorted(plans, key=lambda plan: plan.is_today):  # Today is A only if no option is.
        versions.setdefault(plan.letter or "A", plan.version)  # the first plan without a letter
        if plan.cluster:
            versions[f"cluster {plan.cluster}"] = plan.version
    return versions
