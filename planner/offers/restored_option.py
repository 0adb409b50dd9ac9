"""Gives an option that returns to an offer the values that it had before it was removed."""

from collections.abc import Iterator
from dataclasses import replace

from planner.core.grouping import by_key
from planner.offers.schema import Amounts, Offer, Phase, Price


def with_earlier_values(offer: Offer, earlier: Offer, key: str) -> Offer:
    """Take the texts, days and quantities of the option ``key`` from an ``earlier`` revision.

    Phases and lines that were added or renamed since then stay as they are.
    """
    restored = earlier.options[earlier.keys.index(key)]
    return replace(
        offer,
        options=tuple(restored if option.key == key else option for option in offer.options),
        phases=offer.phases and tuple(_phases(offer, earlier, key)),
        prices=offer.prices and tuple(_prices(offer, earlier, key)),
    )


def _phases(offer: Offer, earlier: Offer, key: str) -> Iterator[Phase]:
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


def _prices(offer: Offer, earlier: Offer, key: str) -> Iterator[Price]:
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
