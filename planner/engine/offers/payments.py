"""Validates an offer's payment schedule and calculates the amount of each payment."""

import re
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace

from planner.engine.core.grouping import by_key
from planner.engine.offers.prices import IN_TOTAL, percent_of
from planner.engine.offers.schema import Group, Payment

TOLERANCE = 0.1  # tolerance in percent, to allow for thirds
GROUPS_BY_WORD: dict[str, tuple[Group, ...]] = {
    "total": IN_TOTAL,
    "hardware": ("hardware",),
    "licences": ("licences",),
    "licenses": ("licences",),
    "services": ("services",),
}
SEPARATOR = re.compile(r"\s*(?:,|&|\band\b)\s*")


class InvalidPaymentError(ValueError):
    """A payment refers to an unknown price group. The message lists the valid ones."""


def parse_payment_groups(payment: Payment) -> frozenset[Group]:
    """Return the price groups, such as hardware, that an installment is a percentage of.

    Raise ``InvalidPaymentError`` if the installment names an unknown group.
    """
    words = [word for word in SEPARATOR.split(payment.of.strip().casefold()) if word]
    if not words or any(word not in GROUPS_BY_WORD for word in words):
        raise InvalidPaymentError(
            f"is “{payment.of}”, which is not a price category. Use “total”, or one or more of "
            "“hardware”, “licenses” and “services”"
        )
    return frozenset(group for word in words for group in GROUPS_BY_WORD[word])


def unpaid_percent(
    payments: Iterable[Payment], groups: Iterable[Group] = IN_TOTAL
) -> dict[Group, float]:
    """Map each price group, such as hardware, to the percentage that no installment covers.

    The value is negative for an overpaid group. Fully paid groups are omitted.
    """
    paid: defaultdict[Group, float] = defaultdict(float)
    for payment in payments:
        for group in parse_payment_groups(payment):
            paid[group] += payment.percent
    if not paid:  # An offer does not need a payment schedule.
        return {}
    unpaid = {group: round(100 - paid[group], 6) for group in groups}
    return {group: percent for group, percent in unpaid.items() if abs(percent) > TOLERANCE}


def amounts(
    payments: Sequence[Payment], sums: Mapping[Group, int], unit: int = 1
) -> tuple[int, ...]:
    """Return the amount of each installment in cents, so that they add up to the total price.

    ``sums`` maps each price group, such as hardware, to its subtotal in cents.
    """
    installments = [0] * len(payments)
    indexes_by_groups = by_key(
        (parse_payment_groups(payment), index) for index, payment in enumerate(payments)
    )
    for groups, indexes in indexes_by_groups.items():
        subtotal = sum(sums.get(group, 0) for group in groups)
        shares = _split(subtotal, [payments[index].percent for index in indexes], unit)
        for index, cents in zip(indexes, shares, strict=True):
            installments[index] = cents
    # Overlapping groups, such as "total" and "services", can still leave a rounding difference.
    if installments:
        installments[-1] += sum(sums.values()) - sum(installments)
    return tuple(installments)


def _split(cents: int, percents: Sequence[float], unit: int) -> list[int]:
    """Return percentages of an amount. If they add up to 100, the last one absorbs the rounding."""
    *earlier_percents, last_percent = percents
    shares = [percent_of(cents, percent, unit) for percent in earlier_percents]
    total_percent = sum(earlier_percents) + last_percent
    if abs(100 - total_percent) <= TOLERANCE:
        return [*shares, cents - sum(shares)]
    return [*shares, percent_of(cents, last_percent, unit)]


def without_licenses(payments: Sequence[Payment]) -> tuple[Payment, ...]:
    """Return the schedule for an offer that sells no licenses, so that no payment names them."""
    result = []
    for payment in payments:
        groups = parse_payment_groups(payment)
        if "licences" in groups and len(groups) == 2:
            (other_group,) = groups - {"licences"}
            result.append(replace(payment, of=other_group))
        else:
            result.append(payment)
    return tuple(result)
