"""Calculates an offer's prices. The PDF, Word and Excel documents all use these totals.

Amounts are integer cents excluding VAT. Each line and the VAT are rounded once, half up, to the
offer's ``smallest_unit``.
"""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from fractions import Fraction
from math import floor
from typing import Any

from planner.engine.core.grouping import by_key
from planner.engine.offers.licenses import SMALL_PACK, SMALL_PACKS_IN_A_PACK, is_pack, split_packs
from planner.engine.offers.schema import DESIGN, Group, Offer, Phase, Piece, Price, Tax

HALF = Fraction(1, 2)
IN_TOTAL: tuple[Group, ...] = ("hardware", "licences", "services")
GOODS: tuple[Group, ...] = ("hardware", "licences")

Totals = dict[str, dict[str, Any]]


@dataclass(frozen=True, slots=True)
class PriceLine:
    """One line of the price table, with its quantity in each option.

    ``unit_price_cents`` is None if the line is not priced yet. ``phase`` is the phase number of a
    services line. ``is_extra`` marks an annual or optional line, which is listed below the total.
    ``owned`` is the additional quantity that the client already has. An ``is_optional`` line is
    ordered only if the client selects it. ``includes`` names the adapters in a server, and
    ``piece`` is the hardware or license that the line prices. ``index`` is the line's position in
    the offer's ``prices``, or None for the work in a phase.
    """

    group: Group
    name: str
    unit: str
    unit_price_cents: int | None
    quantities: Mapping[str, float]
    phase: int = 0
    is_extra: bool = False
    owned: int = 0
    is_optional: bool = False
    includes: str = ""
    piece: Piece | None = None
    index: int | None = None
    period: str = ""  # "month" or "year" if the line recurs
    smallest_unit: int = 1

    def quantity(self, key: str) -> float:
        return self.quantities.get(key, 0)

    def cents(self, key: str) -> int | None:
        """Return the line's total in cents for the option ``key``, or None if it is not priced."""
        if self.unit_price_cents is None:
            return None if self.quantity(key) else 0
        return part_of(self.unit_price_cents, self.quantity(key), self.smallest_unit)

    def annual_cents(self, key: str) -> int | None:
        """Return the total, which for a monthly line is that of twelve months."""
        cents = self.cents(key)
        return cents and 12 * cents if self.period == "month" else cents


def part_of(cents: int, factor: float, unit: int = 1) -> int:
    """Multiply an amount in cents by a factor, rounding half up to a multiple of ``unit``."""
    if unit == 1 and factor == int(factor):  # most lines, for which fractions would be slow
        return cents * int(factor)
    return round_half_up(cents * Fraction(str(factor)), unit)


def percent_of(cents: int, percent: float, unit: int = 1) -> int:
    """Return a percentage of an amount in cents, rounding half up to a multiple of ``unit``."""
    return round_half_up(cents * Fraction(str(percent)) / 100, unit)


def round_half_up(cents: Fraction, unit: int) -> int:
    return floor(cents / unit + HALF) * unit


def price_lines(offer: Offer) -> tuple[PriceLine, ...]:
    """Return the rows of an offer's price table: its items, then the work in each phase.

    The client's own hardware and rows that have no quantity in any option are omitted.
    """
    goods: list[PriceLine] = []
    for index, price in enumerate(offer.prices or ()):
        if not price.is_client_hardware:
            goods += item_lines(price, offer.smallest_unit, index)
    work: list[PriceLine] = []
    for number, phase in enumerate(offer.phases or (), start=1):
        work += phase_lines(offer, phase, number)
    return tuple(line for line in (*goods, *work) if any(line.quantities.values()))


def item_lines(price: Price, smallest_unit: int, index: int | None = None) -> tuple[PriceLine, ...]:
    """Return an item's row, and one for 2-core packs if its licenses do not fill the last pack."""
    is_owned_deducted = all(count == price.owned for count in (price.deducted or {}).values())
    line = PriceLine(
        price.group,
        price.name,
        price.unit or "",
        price.unit_price_cents and part_of(price.unit_price_cents, 1, smallest_unit),
        {key: price.to_buy(key) for key in price.quantity},
        is_extra=price.is_extra,
        owned=(price.owned or 0) if is_owned_deducted else 0,
        is_optional=price.optional,
        includes=price.includes or "",
        piece=price.piece,
        index=index,
        period=(price.period or "year") if price.group == "yearly" else "",
        smallest_unit=smallest_unit,
    )
    if price.counts != DESIGN or price.is_extra or not (price.piece and is_pack(price.piece)):
        return (line,)
    large_packs, small_packs = {}, {}
    for key, packs in line.quantities.items():
        large_packs[key], small_packs[key] = split_packs(packs)
    if not any(small_packs.values()):
        return (line,)
    cents = price.small_pack_cents
    if cents is None and price.unit_price_cents is not None:
        cents = part_of(price.unit_price_cents, 1 / SMALL_PACKS_IN_A_PACK, smallest_unit)
    name = f"{price.name}, {SMALL_PACK}"
    return (
        replace(line, quantities=large_packs),
        replace(line, name=name, unit_price_cents=cents, quantities=small_packs, owned=0),
    )


def phase_lines(offer: Offer, phase: Phase, number: int) -> tuple[PriceLine, PriceLine]:
    """Return a phase's days at the day rate, and those at the rate for nights and weekends."""
    rate = offer.after_hours_rate_cents
    regular, after_hours = dict(phase.days), {}
    if rate is not None:
        for key, days in (phase.after_hours_days or {}).items():
            if key in regular:
                after_hours[key] = min(days, regular[key])
                regular[key] = round(regular[key] - after_hours[key], 6)

    def line(name: str, day_rate: int | None, days: Mapping[str, float]) -> PriceLine:
        units = {key: count * offer.units_per_day for key, count in days.items()}
        unit_price = offer.labor_rate(day_rate)
        return PriceLine(
            "services",
            name,
            offer.work_unit,
            unit_price,
            units,
            number,
            smallest_unit=offer.smallest_unit,
        )

    return (
        line(phase.name, offer.day_rate_cents, regular),
        line(f"{phase.name} (nights and weekends)", rate, after_hours),
    )


def has_low_night_rate(offer: Offer) -> bool:
    """Return whether the rate for nights and weekends looks like a factor or a surcharge."""
    rate = offer.after_hours_rate_cents
    return rate is not None and rate < (offer.day_rate_cents or 0)


def lines_of(offer: Offer, key: str) -> tuple[PriceLine, ...]:
    return tuple(line for line in price_lines(offer) if line.quantity(key))


def sums(offer: Offer, key: str) -> dict[Group, int | None]:
    """Map each price group, such as hardware, to its subtotal in cents for the option ``key``.

    The groups are in price table order, and those without lines are omitted. A subtotal is None if
    any of its lines is not priced.
    """
    amounts = by_key(
        (line.group, line.cents(key)) for line in lines_of(offer, key) if not line.is_extra
    )
    return {group: known_sum(amounts[group]) for group in IN_TOTAL if group in amounts}


def known_sum(amounts: Iterable[int | None]) -> int | None:
    """Return the sum of the amounts, or None if any of them is None."""
    result = 0
    for amount in amounts:
        if amount is None:
            return None
        result += amount
    return result


def is_discounted(offer: Offer, group: Group) -> bool:
    return offer.discount_group in (None, group)


def discount(offer: Offer, key: str) -> int | None:
    """Return the discount on an option in cents, or None if a discounted line is not priced."""
    subtotal = _before_discount(offer, key)
    return None if subtotal is None else _discount_on(offer, key, subtotal)


def _discount_on(offer: Offer, key: str, cents: int) -> int:
    return round_half_up(cents * _discount_share(offer, key), offer.smallest_unit)


def _before_discount(offer: Offer, key: str) -> int | None:
    return known_sum(
        cents for group, cents in sums(offer, key).items() if is_discounted(offer, group)
    )


def _discount_share(offer: Offer, key: str) -> Fraction:
    """Return the discount as an exact fraction, so that an amount is spread like a percentage."""
    if not offer.discount_cents:
        return Fraction(str(offer.discount_percent or 0)) / 100
    subtotal = _before_discount(offer, key)
    return Fraction(min(offer.discount_cents, subtotal), subtotal) if subtotal else Fraction(0)


def discounted_sums(offer: Offer, key: str) -> dict[Group, int | None]:
    return after_discount(offer, key, sums(offer, key))


def after_discount(
    offer: Offer, key: str, amounts: Mapping[Group, int | None]
) -> dict[Group, int | None]:
    """Return amounts by group after an option's discount, so that they add up to their total.

    Rounding each subtotal separately could miss the total by a cent. Each group therefore gets the
    amount by which it raises the discounted running total.
    """
    subtotals: dict[Group, int | None] = {}
    running_total = 0
    for group, cents in amounts.items():
        if cents is None or not is_discounted(offer, group):
            subtotals[group] = cents
            continue
        before = discounted(offer, key, group, running_total)
        running_total += cents
        subtotals[group] = discounted(offer, key, group, running_total) - before
    return subtotals


def discounted(offer: Offer, key: str, group: Group, cents: int) -> int:
    """Return an amount in cents after any discount on its price group."""
    if not is_discounted(offer, group):
        return cents
    return cents - _discount_on(offer, key, cents)


def total(offer: Offer, key: str) -> int | None:
    """Return an option's discounted total in cents, excluding VAT and annual and optional lines.

    Return None if any line is not priced. Use ``offers.open_prices`` to check whether the
    lines cover everything that the plan needs.
    """
    return known_sum(discounted_sums(offer, key).values())


def annual_total(offer: Offer, key: str) -> int | None:
    """Return an option's annual costs without optional items, or None if any is not priced."""
    lines = lines_of(offer, key)
    return known_sum(
        line.annual_cents(key) for line in lines if line.period and not line.is_optional
    )


def recurring_total(offer: Offer, key: str, period: str) -> int | None:
    lines = lines_of(offer, key)
    return known_sum(
        line.cents(key) for line in lines if line.period == period and not line.is_optional
    )


def has_monthly_lines(offer: Offer) -> bool:
    return any(price.period and any(price.quantity.values()) for price in offer.prices or ())


def optional_lines(offer: Offer) -> tuple[PriceLine, ...]:
    """Return the items that the client can add to the order."""
    return tuple(line for line in price_lines(offer) if line.is_optional)


def all_totals(offer: Offer) -> Totals:
    """Return each option's total, annual costs and optional items in cents, to store as JSON."""
    optional = optional_lines(offer)
    return {
        key: {
            "total": total(offer, key),
            "annual": annual_total(offer, key),
            "optional": known_sum(line.cents(key) for line in optional),
        }
        for key in offer.keys
    }


def price_change(offer: Offer, key: str) -> int | None:
    """Return by how much an option exceeds the order that it replaces, if both are known."""
    earlier_cents = offer.replaces_order.total_cents if offer.replaces_order else None
    cents = total(offer, key)
    return None if earlier_cents is None or cents is None else cents - earlier_cents


def tax_amount(offer: Offer, key: str, tax: Tax) -> int | None:
    """Return one tax on an option, or None without its rate or a complete total."""
    subtotals = discounted_sums(offer, key)
    if tax.percent is None or None in subtotals.values():
        return None
    groups = GOODS if tax.is_on_goods else IN_TOTAL
    taxed = sum(subtotals.get(group) or 0 for group in groups)
    return percent_of(taxed, tax.percent, offer.smallest_unit)


def vat(offer: Offer, key: str) -> int | None:
    """Return all tax on an option, or None without any rate or a complete total."""
    rated = [tax for tax in offer.taxes if tax.percent is not None]
    return known_sum(tax_amount(offer, key, tax) for tax in rated) if rated else None


def with_tax(offer: Offer, subtotals: Mapping[Group, int]) -> dict[Group, int]:
    """Add each tax to each subtotal, rounding the running sum so that the shares add up to it."""
    gross = dict(subtotals)
    for tax in offer.charged_taxes:
        taxed = 0
        for group, cents in subtotals.items():
            if group in GOODS or not tax.is_on_goods:
                gross[group] -= percent_of(taxed, tax.percent or 0, offer.smallest_unit)
                taxed += cents
                gross[group] += percent_of(taxed, tax.percent or 0, offer.smallest_unit)
    return gross


def missing_prices(offer: Offer) -> Iterator[tuple[str, str, str]]:
    """Yield (path in the document, item name, field to fill in) for each missing price.

    Items that cannot be priced yet because the plan lacks a value are skipped.
    """
    for index, price in enumerate(offer.prices or ()):
        if price.piece and price.piece.lacks:
            continue
        if price.unit_price_cents is None and any(price.quantity.values()):
            yield f"prices[{index}]", price.name, "unit_price_cents"
    has_work_days = any(any(phase.days.values()) for phase in offer.phases or ())
    if has_work_days and offer.day_rate_cents is None:
        yield "day_rate_cents", "the day rate", "day_rate_cents"
