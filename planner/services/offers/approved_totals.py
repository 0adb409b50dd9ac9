"""Compares the totals that reviewers approved with those of a proposal's current draft."""

from typing import NamedTuple

from planner.engine.documents.proposal.english.words import money
from planner.engine.offers.prices import Totals
from planner.models import OfferRevision, Review
from planner.services.approval import approvals
from planner.services.offers.drafts import Draft

NOT_RECORDED = (
    "The approval was given in an earlier version of Clusterwright, which did not record the "
    "totals and may have calculated them differently."
)
AMOUNT_NAMES = {
    "total": "total",
    "annual": "annual cost",
    "optional": "price of the optional items",
}


class DraftApprovals(NamedTuple):
    """The approvals of a draft's revisions, newest first. Lapsed ones were for other totals."""

    valid: list[Review]
    lapsed: list[Review]


def draft_approvals(revision: OfferRevision, draft: Draft) -> DraftApprovals:
    given = approvals(revision, draft.versions)
    return DraftApprovals(
        valid=[review for review in given if draft.has_totals(review.totals)],
        lapsed=[review for review in given if not draft.has_totals(review.totals)],
    )


def explain_lapse(review: Review, draft: Draft) -> str:
    """Say why a lapsed approval does not cover the draft."""
    approved: Totals | None = review.totals
    if approved is None:
        return NOT_RECORDED
    sentences = ["The proposal has been recalculated since it was approved."]
    for key, amounts in draft.totals.items():
        option = f" for option {key}" if len(approved) > 1 else ""
        for kind, approved_amount in approved[key].items():
            if approved_amount == amounts[kind]:
                continue
            if kind == "comparison":
                sentences.append("The amounts in the comparison with VMware have changed.")
            else:
                change = _describe_change(approved_amount, amounts[kind], draft.offer.currency)
                sentences.append(f"The {AMOUNT_NAMES[kind]}{option} {change}.")
    return " ".join(dict.fromkeys(sentences))


def _describe_change(before: int | None, after: int | None, currency: str | None) -> str:
    if before is None:
        return "was incomplete at the time"
    if after is None:
        return "is now incomplete"
    has_cents = bool(before % 100 or after % 100)
    old_amount = money(before, currency, exact=has_cents)
    new_amount = money(after, currency, exact=has_cents)
    return f"has changed from {old_amount} to {new_amount}"
