"""Converts between the settings of the cost comparison and their record in an offer."""

from dataclasses import fields, replace
from typing import Any

from planner.engine.offers.schema import ComparedPrice, Comparison
from planner.engine.sizing.prices import Price
from planner.engine.vmware.costs import ITEMS
from planner.engine.vmware.move_settings import CostSettings

ASSUMPTIONS = tuple(field.name for field in fields(Comparison) if field.name != "prices")


def _quoted_price(key: str, price: ComparedPrice) -> Price:
    return Price(
        item=ITEMS[key].title,
        amount=price.amount,
        currency=price.currency,
        unit=ITEMS[key].unit,
        date=price.priced_on,
        source=price.source or "",
        kind="quote",
        confirmed=True,
    )


def with_comparison(settings: CostSettings, comparison: Comparison | None) -> CostSettings:
    """Replace what the comparison covers. The currency and license prices belong to the sizing."""
    if comparison is None:
        return settings
    prices = {key: price for key, price in settings.prices.items() if key not in ITEMS}
    for key, compared in comparison.prices.items():
        prices[key] = _quoted_price(key, compared)
    assumptions = {name: getattr(comparison, name) for name in ASSUMPTIONS}
    return replace(settings, prices=prices, **assumptions)


def comparison_in(settings: CostSettings) -> Comparison:
    prices: dict[Any, ComparedPrice] = {}
    for key in ITEMS:
        if price := settings.prices.get(key):
            prices[key] = ComparedPrice(
                amount=price.amount,
                currency=price.currency,
                priced_on=price.date,
                source=price.source or None,
            )
    return Comparison(prices=prices, **{name: getattr(settings, name) for name in ASSUMPTIONS})
