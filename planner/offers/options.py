"""Removes options from an offer."""

from collections.abc import Callable, Mapping
from dataclasses import replace

from planner.core.pending_purchases import has_pending_purchases
from planner.core.plan import Plan
from planner.offers.schema import Amounts, Offer, Phase


def unchanged_options(plans: Mapping[str, Plan]) -> set[str]:
    """Return the keys of the options that only describe the cluster that the others change."""
    if not any(plan.is_change for plan in plans.values()):
        return set()
    return {
        key
        for key, plan in plans.items()
        if plan.is_existing and not plan.is_change and not has_pending_purchases(plan)
    }


def with_mapped_days(phase: Phase, change: Callable[[Amounts], Amounts]) -> Phase:
    """Apply the same change to both of a phase's amounts by option."""
    after_hours_days = change(phase.after_hours_days or {}) or None
    return replace(phase, days=change(phase.days), after_hours_days=after_hours_days)


def without_options(offer: Offer, keys: set[str]) -> Offer:
    """Return the offer without the options whose letters are in ``keys``.

    Those options' quantities on the price lines and workdays in the project phases are removed too.
    """

    def drop_options(amounts: Mapping[str, float]) -> dict[str, float]:
        return {key: amount for key, amount in amounts.items() if key not in keys}

    prices = offer.prices
    if prices:
        prices = tuple(replace(price, quantity=drop_options(price.quantity)) for price in prices)
    phases = offer.phases
    if phases:
        phases = tuple(with_mapped_days(phase, drop_options) for phase in phases)
    options = tuple(option for option in offer.options if option.key not in keys)
    featured = offer.featured
    if len(options) < 2:
        featured = None
    elif featured in keys or offer.recommended in keys:
        featured = options[0].key
    return replace(
        offer,
        options=options,
        featured=featured,
        recommended=None if offer.recommended in keys else offer.recommended,
        prices=prices,
        phases=phases,
    )
