"""What the options of a deal cost: as accepted, else as the proposal has them now."""

from collections.abc import Mapping

from planner.models import Plan as PlanRow, User
from planner.offers.prices import total
from planner.offers.schema import Offer
from planner.services.offers.drafts import draft
from planner.services.offers.released import released_offer
from planner.services.offers.storing import current_offer, read_offer


def option_prices(first: PlanRow, user: User) -> tuple[Offer | None, Mapping[str, int | None]]:
    """The offer, and the total of each option in cents without VAT; None while a price is open."""
    stored = current_offer(first)
    if stored is None:
        return None, {}
    accepted = released_offer(first) if first.accepted_id else None
    if accepted:  # the price holds, whatever becomes of the draft
        return accepted, {key: total(accepted, key) for key in accepted.keys}
    offer = read_offer(stored)
    return offer, draft(first, offer, user).prepared.proposal.totals
