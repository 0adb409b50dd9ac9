"""Compares the cost of staying on the current platform with migrating at the offer's prices.

The two scenarios are called ``stay`` and ``move``. They are compared over several periods, whose
lengths are in ``years``, and ``period`` is always an index into those. With ``years=(3, 5)``, a
line's ``amounts_cents`` is (stay for 3 years, move for 3, stay for 5, move for 5).
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

from planner.engine.core.text.formatting import pluralize
from planner.engine.offers.licenses import DESKTOPS
from planner.engine.offers.prices import (
    PriceLine,
    discount,
    discounted,
    known_sum,
    part_of,
    price_lines,
)
from planner.engine.offers.schema import Group, Migration, MoveCost, Offer
from planner.engine.offers.stored_texts import without_former_costs

OFFERED: dict[Group, str] = {"hardware": "Hardware", "licences": "Licenses", "services": "Services"}
OWN = "prices of this proposal"  # the stored key that marks the offer's own cost lines
FOR_DESKTOPS, YEARLY = "Windows desktop licenses", "Annual costs in this proposal"
DISCOUNT = "Discount in this proposal"
Totals = tuple[int | None, int | None]


def with_offered_costs(offer: Offer) -> Offer:
    """Return the offer with its recommended option's prices in the migration cost comparison.

    The comparison is omitted while a running cost is unknown, because it would have no totals.
    """
    migration = offer.migration
    if migration is None or not migration.costs:
        return offer
    migration = without_former_costs(migration)
    costs = () if unpriced_costs(migration) else move_costs(offer, migration)
    month = pays_off_in_month(costs, migration.years) if costs else None
    return replace(offer, migration=replace(migration, costs=costs, pays_off_in_month=month))


def unpriced_costs(migration: Migration | None) -> list[str]:
    """Return the names of the running costs that lack an amount."""
    costs = without_former_costs(migration).costs if migration else ()
    return [cost.item for cost in costs if cost.source != OWN and None in cost.amounts_cents]


def move_costs(offer: Offer, migration: Migration) -> tuple[MoveCost, ...]:
    """Return the lines of the table that compares the costs of staying and of migrating.

    The running costs in ``migration`` are followed by the offer's own prices. Return () if the two
    use different currencies.
    """
    if migration.currency != offer.currency:
        return ()
    running_costs = (cost for cost in migration.costs if cost.source != OWN)
    return (*running_costs, *_offer_cost_lines(offer, migration))


def _offer_cost_lines(offer: Offer, migration: Migration) -> Iterator[MoveCost]:
    """Yield a line for each price group of the recommended option, such as hardware."""
    groups: dict[str, list[PriceLine]] = {}
    for line in price_lines(offer):
        if not line.quantity(offer.best) or line.is_optional:
            continue
        is_desktop = line.piece and line.piece.model == DESKTOPS
        name = FOR_DESKTOPS if is_desktop else OFFERED.get(line.group, YEARLY)
        groups.setdefault(name, []).append(line)
    renewed: list[tuple[Group, int]] = []  # what staying would also cost
    for name in (*OFFERED.values(), FOR_DESKTOPS):
        if name in groups:
            cost = _group_cost(offer, migration, name, groups[name])
            renewed.append((groups[name][0].group, cost.amounts_cents[0] or 0))
            yield cost
    if deduction := discount(offer, offer.best):
        stay = sum(discounted(offer, offer.best, group, cents) - cents for group, cents in renewed)
        amounts = (stay, -deduction) * len(migration.years)
        yield MoveCost(item=DISCOUNT, amounts_cents=amounts, paid_months=(0, 0), source=OWN)
    if YEARLY in groups:
        yield _group_cost(offer, migration, YEARLY, groups[YEARLY])


def _group_cost(offer: Offer, migration: Migration, name: str, lines: list[PriceLine]) -> MoveCost:
    """Return the line for one price group. It has no amounts while any price is missing."""
    is_yearly = name == YEARLY
    prices = [line.annual_cents(offer.best) for line in lines]
    subtotal = sum(cents or 0 for cents in prices)
    stay = 0
    if name == FOR_DESKTOPS:  # These licenses are needed on both platforms.
        stay = subtotal
    elif name == OFFERED["hardware"] and migration.replaces_hosts:
        stay = _server_cents(offer)
    amounts: list[int | None] = []
    for years in migration.years:
        move = subtotal * years if is_yearly else subtotal
        amounts += (None, None) if None in prices else (stay, move)
    months_paid = None if is_yearly else 0  # None is the whole period, and 0 a one-time payment
    notes = (_note(offer, line, offer.best, yearly=is_yearly) for line in lines)
    missing_prices = pluralize(prices.count(None), "price")
    return MoveCost(
        item=name,
        note=", ".join(filter(None, notes)) or None,
        amounts_cents=tuple(amounts),
        paid_months=(months_paid, months_paid),
        source=OWN,
        open=f"this proposal is missing {missing_prices}" if None in prices else None,
    )


def _note(offer: Offer, line: PriceLine, key: str, *, yearly: bool) -> str:
    """Return the note for a price line of the option ``key`` in the migration cost comparison.

    If the client already owns some of the licenses, the note has the form "8 required, 2 already
    owned".
    Otherwise it is the line's name if ``yearly`` is true, and "" for a one-time cost.
    """
    if line.owned and offer.prices and line.index is not None:
        required = offer.prices[line.index].quantity[key]  # including any 2-core packs
        return f"{required:g} required, {line.owned} already owned"
    return line.name if yearly else ""


def _server_cents(offer: Offer) -> int:
    return sum(
        part_of(price.unit_price_cents or 0, price.quantity.get(offer.best, 0))
        for price in offer.prices or ()
        if price.piece and price.piece.kind == "server" and not price.is_extra
    )


def totals(costs: Sequence[MoveCost], period: int) -> Totals:
    """Return (cost of staying, cost of migrating) in cents, summed over the lines ``costs``.

    ``period`` is an index into the periods compared, such as three and five years. A total is None
    while any of its lines is not priced.
    """
    stay = [cost.amounts_cents[2 * period] for cost in costs]
    move = [cost.amounts_cents[2 * period + 1] for cost in costs]
    return known_sum(stay), known_sum(move)


@dataclass(frozen=True, slots=True)
class _PaymentSchedule:
    """The payment schedule for one cost item, on either the current or the new platform.

    ``once`` is paid upfront, and then ``monthly`` is paid until the total reaches ``maximum``.
    """

    once: float
    monthly: float
    maximum: float

    def after(self, month: int) -> float:
        return min(self.maximum, self.once + self.monthly * month)


def _spread_payment(cents: int, months: int | None, period_months: int) -> _PaymentSchedule:
    """Spread ``cents`` evenly over ``months`` months, but no further than the period compared.

    None means the whole period. With 0 months, the amount is paid upfront.
    """
    months = period_months if months is None else min(months, period_months)
    if months == 0:
        return _PaymentSchedule(once=cents, monthly=0, maximum=cents)
    return _PaymentSchedule(once=0, monthly=cents / months, maximum=cents)


def _payment_schedules(
    cost: MoveCost, years: Sequence[int], period: int
) -> tuple[_PaymentSchedule, _PaymentSchedule]:
    """Return the payment schedules of one cost item as a (staying, migrating) pair.

    ``years`` holds the lengths of the periods compared, and ``period`` is the index of the one to
    use.
    """
    if cost.paid_months is None and tuple(years) == (3, 5):
        return _former_payment_schedules(cost)
    stay, move = cost.amounts_cents[2 * period : 2 * period + 2]
    stay_months, move_months = cost.paid_months or (None, None)
    period_months = 12 * years[period]
    return (
        _spread_payment(stay or 0, stay_months, period_months),
        _spread_payment(move or 0, move_months, period_months),
    )


def _former_payment_schedules(cost: MoveCost) -> tuple[_PaymentSchedule, _PaymentSchedule]:
    """Derive both payment schedules for an older cost line that has only 3- and 5-year totals."""
    stay_3, move_3, stay_5, move_5 = (cents or 0 for cents in cost.amounts_cents)
    stay = _schedule_from_totals(stay_3, stay_5)
    move = _schedule_from_totals(move_3, move_5)
    ends_with_migration = stay.monthly and not move.monthly
    if ends_with_migration:  # It is paid at the same rate until the last VM is migrated.
        move = _PaymentSchedule(once=0, monthly=stay.monthly, maximum=move_5)
    return stay, move


def _schedule_from_totals(after_3_years: int, after_5_years: int) -> _PaymentSchedule:
    """Take the monthly rate from the last 24 of the 60 months. The rest was paid upfront."""
    monthly = (after_5_years - after_3_years) / 24
    return _PaymentSchedule(after_5_years - 60 * monthly, monthly, maximum=after_5_years)


def by_month(
    costs: Sequence[MoveCost], years: Sequence[int] = (3, 5), period: int = -1
) -> list[tuple[float, float]]:
    """Return a (stay, migrate) pair of cumulative costs in cents for each month.

    The list starts with month 0, which holds the upfront costs, and covers ``years[period]`` years.
    """
    period %= len(years)
    lines = [_payment_schedules(cost, years, period) for cost in costs]
    return [
        (sum(stay.after(month) for stay, _ in lines), sum(move.after(month) for _, move in lines))
        for month in range(12 * years[period] + 1)
    ]


def pays_off_in_month(
    costs: Sequence[MoveCost], years: Sequence[int] = (3, 5), period: int = -1
) -> int | None:
    """Return the break-even month, from which migrating never costs more than staying.

    Return None if it is not reached within the period or a total is incomplete. The default period
    is the longest one.
    """
    if None in totals(costs, period % len(years)):
        return None
    first_month = None
    cumulative_costs = by_month(costs, years, period)
    for month in reversed(range(1, len(cumulative_costs))):
        stay, move = cumulative_costs[month]
        if round(stay) < round(move):
            break
        first_month = month
    return first_month
