"""Describes the optional items of an order alike for the team and for the client."""

from planner.engine.documents.proposal.english.order import optional_price
from planner.engine.documents.proposal.english.words import (
    has_cents,
    including,
    money,
    total_label,
)
from planner.engine.offers.prices import (
    PriceLine,
    discounted_sums,
    optional_lines,
    with_tax,
)
from planner.engine.offers.schema import Offer
from planner.models import Order


def ordered_lines(offer: Offer, order: Order) -> list[PriceLine]:
    return [line for line in optional_lines(offer) if line.index in (order.optional_items or ())]


def describe_items(offer: Offer, order: Order) -> list[str]:
    exact = has_cents(offer)
    return [
        f"{line.name} ({optional_price(offer, line, order.option_key, exact=exact)})"
        for line in ordered_lines(offer, order)
    ]


def totals_with_items(offer: Offer, order: Order) -> dict[str, str]:
    """Return the totals with the one-time optional items, to which no discount applies."""
    one_time = [line for line in ordered_lines(offer, order) if not line.period]
    if not one_time:
        return {}
    key = order.option_key
    subtotals = {group: cents or 0 for group, cents in discounted_sums(offer, key).items()}
    for line in one_time:
        subtotals[line.group] = subtotals.get(line.group, 0) + (line.cents(key) or 0)
    totals = {total_label(offer): sum(subtotals.values())}
    if offer.charged_taxes:
        totals[including(offer, "Total")] = sum(with_tax(offer, subtotals).values())
    return {label: money(cents, offer.currency) for label, cents in totals.items()}
