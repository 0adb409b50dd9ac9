"""Removes options from an offer, and restores them."""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import replace

from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.running.pending_purchases import has_pending_purchases
from planner.engine.offers.schema import Amounts, Offer, Phase, Price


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


def with_earlier_values(offer: Offer, earlier: Offer, key: str) -> Offer:
    """Take the texts, days and quantities of the option ``key`` from an ``earlier`` revision.

    Phases and lines that were added or renamed since then stay as they are.
    """
    restored = earlier.options[earlier.keys.index(key)]
    return replace(
        offer,
        options=tuple(restored if option.key == key else option for option in offer.options),
        phases=offer.phases and tuple(_restored_phases(offer, earlier, key)),
        prices=offer.prices and tuple(_restored_prices(offer, earlier, key)),
    )


def _restored_phases(offer: Offer, earlier: Offer, key: str) -> Iterator[Phase]:
    earlier_phases = by_key((phase.name, phase) for phase in earlier.phases or ())
    for phase in offer.phases or ():
        namesakes = earlier_phases.get(phase.name)
        yield _with_earlier_days(phase, namesakes.pop(0), key) if namesakes else phase


def _with_earlier_days(phase: Phase, earlier: Phase, key: str) -> Phase:
    days = _with_amount(phase.days, earlier.days, key)
    after_hours = _with_amount(phase.after_hours_days or {}, earlier.after_hours_days or {}, key)
    # Entered days would be recalculated if the phase still followed the plans.
    has_entered_days = key in earlier.days and not earlier.follows_plan
    source = None if has_entered_days and earlier.source != phase.source else phase.source
    return replace(phase, days=days, after_hours_days=after_hours or None, source=source)


def _restored_prices(offer: Offer, earlier: Offer, key: str) -> Iterator[Price]:
    earlier_lines = by_key((_item(line), line) for line in earlier.prices or ())
    for line in offer.prices or ():
        if same_items := earlier_lines.get(_item(line)):
            quantity = _with_amount(line.quantity, same_items.pop(0).quantity, key)
            yield replace(line, quantity=quantity)
        else:
            yield line


def _item(line: Price) -> tuple[object, ...]:
    return line.name, line.unit, line.piece


def _with_amount(amounts: Amounts, earlier: Amounts, key: str) -> Amounts:
    others = {letter: amount for letter, amount in amounts.items() if letter != key}
    return {**others, key: earlier[key]} if key in earlier else others
