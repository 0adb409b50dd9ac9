"""Bills work by the day or by the hour. An offer always stores days and day rates."""

from dataclasses import replace

from planner.engine.offers.prices import part_of
from planner.engine.offers.schema import BILLED_HOURS, Offer


def hourly_rate(offer: Offer, cents_per_day: int) -> int:
    return part_of(cents_per_day, 1 / BILLED_HOURS, offer.smallest_unit)


def billed_by(unit: str, offer: Offer) -> Offer:
    """Return the offer with a "day" or an "hour" as its unit. An hour's rate is rounded."""
    if unit == "day":
        return replace(offer, labor_unit=None) if offer.labor_unit == "hour" else offer
    day_rate, night_rate = offer.day_rate_cents, offer.after_hours_rate_cents
    return replace(
        offer,
        labor_unit="hour",
        day_rate_cents=day_rate and hourly_rate(offer, day_rate) * BILLED_HOURS,
        after_hours_rate_cents=night_rate and hourly_rate(offer, night_rate) * BILLED_HOURS,
    )
