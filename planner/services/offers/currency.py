"""Changes an offer's currency. Amounts are never converted."""

from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple

from planner.engine.core.price_list import ListedPrice
from planner.engine.offers.labor import billed_by
from planner.engine.offers.schema import Offer
from planner.models import Plan as PlanRow
from planner.services.offers.offer_defaults import (
    PRICE_LIST,
    known_day_rates,
    with_known_prices,
)
from planner.services.offers.tax_defaults import suggested_tax_name
from planner.services.offers.work_estimates import EARLIER_PROPOSAL
from planner.services.teams.company import company_of


class CurrencyChange(NamedTuple):
    offer: Offer
    has_cleared_prices: bool = False
    has_unconverted_prices: bool = False


def follow_currency(
    before: Offer, after: Offer, row: PlanRow, entered: Sequence[ListedPrice]
) -> CurrencyChange:
    """Look up the remembered prices again if an edit changes the currency. Typed ones stay."""
    if not after.currency or after.currency == before.currency:
        return CurrencyChange(after)
    company = company_of(row.team)
    if after.tax_name == before.tax_name == suggested_tax_name(company, before.currency):
        after = replace(after, tax_name=suggested_tax_name(company, after.currency))
    lines = _follow_lines(before, after)
    rates = _follow_rates(before, lines.offer, row)
    old_budget, budget = (offer.request and offer.request.budget_cents for offer in (before, after))
    keeps_budget = bool(budget) and budget == old_budget
    return CurrencyChange(
        with_known_prices(rates.offer, row.team, entered),
        lines.has_cleared_prices or rates.has_cleared_prices,
        lines.has_unconverted_prices or rates.has_unconverted_prices or keeps_budget,
    )


def _follow_lines(before: Offer, after: Offer) -> CurrencyChange:
    former_amounts = {(line.name, line.unit_price_cents) for line in before.prices or ()}
    has_cleared_prices = has_unconverted_prices = False
    lines = []
    for line in after.prices or ():
        if (line.piece or line.supplies) and line.source in (PRICE_LIST, EARLIER_PROPOSAL):
            has_cleared_prices = True
            if line.piece:  # Without their line, cables are excluded again.
                lines.append(replace(line, unit_price_cents=None, source=None, priced_on=None))
            continue
        lines.append(line)
        if line.unit_price_cents and (line.name, line.unit_price_cents) in former_amounts:
            has_unconverted_prices = True
    offer = replace(after, prices=after.prices and tuple(lines))
    return CurrencyChange(offer, has_cleared_prices, has_unconverted_prices)


def _follow_rates(before: Offer, after: Offer, row: PlanRow) -> CurrencyChange:
    """Look up a remembered day rate again, and clear the night rate that came with it."""
    day_rate, night_rate = after.day_rate_cents or 0, after.after_hours_rate_cents
    keeps_day_rate = bool(day_rate) and day_rate == before.day_rate_cents
    keeps_night_rate = bool(night_rate) and night_rate == before.after_hours_rate_cents
    if keeps_day_rate and before.currency and day_rate in known_day_rates(row, before.currency):
        offer = replace(
            after,
            day_rate_cents=next(known_day_rates(row, after.currency or ""), None),
            after_hours_rate_cents=None if keeps_night_rate else night_rate,
        )
        return CurrencyChange(billed_by(offer.work_unit, offer), has_cleared_prices=True)
    return CurrencyChange(after, has_unconverted_prices=keeps_day_rate or keeps_night_rate)
