"""Calculates what an option costs per month as a lease, and over a term."""

from fractions import Fraction
from math import ceil

from planner.engine.offers.client_request import LEASE_BASIS
from planner.engine.offers.prices import annual_total, round_half_up, total
from planner.engine.offers.schema import Offer


def monthly_payment(offer: Offer, key: str, rate: float) -> int | None:
    cents = total(offer, key)
    if cents is None:
        return None
    return round_half_up(cents * Fraction(str(rate)) / LEASE_BASIS, offer.smallest_unit)


def term_total(offer: Offer, key: str, months: int, rate: float | None) -> int | None:
    """Return the price or the lease's payments, with the recurring costs of each started year."""
    cents = monthly_payment(offer, key, rate) if rate else total(offer, key)
    annual_cents = annual_total(offer, key)
    if cents is None or annual_cents is None:
        return None
    return cents * (months if rate else 1) + annual_cents * ceil(months / 12)
