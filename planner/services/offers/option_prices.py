"""Total prices of a deal's options, from the accepted release or else the current draft."""

from collections.abc import Mapping

from planner.models import Plan as PlanRow, User
from planner.offers.prices import total
from planner.offers.schema import Offer
from planner.services.offers.drafts import draft
from planner.services.offers.released import released_offer
from planner.services.offers.storing import current_offer, read_offer


def option_prices(first: PlanRow, user: User) -> tuple[Offer | None, Mapping[str, int | None]]:
    """Return a deal's offer and a mapping from option letter to total price in cents.

    ``first`` is the deal's first plan. Totals exclude VAT, and a total is None while any of its
    items is not priced. Once the client has accepted an option, the released offer is used instead
    of the draft. Return ``(None, {})`` if there is no offer.
    """
    stored = current_offer(first)
    if stored is None:
        return None, {}
    accepted = released_offer(first) if first.accepted_id else None
    if accepted:  # the accepted price stands, even if the draft changes
        return accepted, {key: total(accepted, key) for key in accepted.keys}
    offer = read_offer(stored)
    return offer, draft(first, offer, user).prepared.proposal.totals
