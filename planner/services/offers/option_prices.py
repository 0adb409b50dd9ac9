"""Total prices of a project's options, from the accepted release or else the current draft."""

from collections.abc import Mapping
from typing import NamedTuple

from planner.engine.offers.prices import total
from planner.engine.offers.schema import Offer
from planner.models import Plan as PlanRow, User
from planner.services.offers.accepted import accepted_order
from planner.services.offers.drafts import Draft, draft
from planner.services.offers.options import offers_assessment
from planner.services.offers.released import released_offer
from planner.services.offers.storing import current_offer, read_offer


class OptionPrice(NamedTuple):
    """An option's total, and the offer with the quantities and days that add up to it."""

    cents: int | None
    offer: Offer


def option_prices(row: PlanRow, user: User) -> tuple[Offer | None, Mapping[str, OptionPrice]]:
    """Return a project's offer and a mapping from option letter to price.

    Totals exclude VAT, and a total is None while any of its items is not priced. Once the client
    has accepted an option, the released offer is used instead of the draft. Return ``(None, {})``
    if there is no offer, or if it offers an assessment instead of the planned changes.
    """
    first = row.proposal_plan
    stored = current_offer(first)
    if stored is None:
        return None, {}
    order = accepted_order(first)
    offer = order.offer if order else read_offer(stored)
    if offers_assessment(offer, first) and first.other_plans.exists():
        return None, {}
    if order:
        return offer, _prices_in(offer)
    current = draft(first, offer, user, all_options=True)
    return offer, {
        **_prices_in(current.prepared.proposal.offer),
        **_totals_published_without_services(first, current),
    }


def _prices_in(offer: Offer) -> dict[str, OptionPrice]:
    return {key: OptionPrice(total(offer, key), offer) for key in offer.keys}


def _totals_published_without_services(first: PlanRow, current: Draft) -> dict[str, OptionPrice]:
    """Return the published totals of the options in which only services lack a price.

    Such an option has no total in the draft, but earlier Clusterwright versions could publish it
    with one. That total is shown for as long as the draft's prices still add up to it.
    """
    unpriced_items = current.prepared.proposal.open
    lacking_services = {item.key for item in unpriced_items if item.reason == "work"}
    lacking_other_prices = {item.key for item in unpriced_items if item.reason != "work"}
    keys = lacking_services - lacking_other_prices
    if not keys:
        return {}
    published_offer = released_offer(first)
    if published_offer is None:
        return {}
    totals = {key: total(published_offer, key) for key in keys}
    return {
        key: OptionPrice(cents, published_offer)
        for key, cents in totals.items()
        if cents == total(current.offer, key)
    }
