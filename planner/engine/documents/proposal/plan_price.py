"""Prices the hardware and licenses of a single plan from a price list."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import asdict, dataclass, replace
from decimal import Decimal
from typing import Any

from planner.engine.core.faults import ArgumentError
from planner.engine.core.plan import Plan
from planner.engine.core.text.money import MAX_CENTS
from planner.engine.documents.proposal.hardware_prices import plan_prices
from planner.engine.documents.proposal.languages import LANGUAGES
from planner.engine.offers import prices
from planner.engine.offers.licenses import SMALL_PACK
from planner.engine.offers.schema import Offer, Price

ONLY = "A"  # the key of the only option


@dataclass(frozen=True, slots=True)
class PricedLine:
    """A hardware or license line item. Its prices are None if it is not in the price list."""

    name: str
    quantity: float
    unit: str
    unit_price: float | None
    price: float | None


@dataclass(frozen=True, slots=True)
class PlanPrice:
    """The cost of a plan's hardware and licenses. ``total`` is None if any price is missing."""

    lines: tuple[PricedLine, ...]
    total: float | None

    @property
    def open(self) -> tuple[str, ...]:
        """Return the names of the line items that have no price."""
        return tuple(line.name for line in self.lines if line.price is None)

    def as_json(self) -> dict[str, Any]:
        """Return the lines, the total and the items without a price as plain values."""
        return {"lines": [*map(asdict, self.lines)], "total": self.total, "open": [*self.open]}


def price_plan(plan: Plan, price_list: Mapping[str, float | str]) -> PlanPrice:
    """Price a plan from a price list that is keyed by the item names used in proposals.

    Amounts may be strings, as read from a CSV file. Raise ``ArgumentError`` for an invalid amount.
    """
    texts = LANGUAGES["en"].texts
    cents_by_name = {name.casefold(): _cents(name, amount) for name, amount in price_list.items()}

    def apply_list_price(line: Price) -> Price:
        if line.piece is None or line.piece.lacks:
            return line
        cents = cents_by_name.get(line.name.casefold())
        small_pack_cents = cents_by_name.get(f"{line.name}, {SMALL_PACK}".casefold())
        return replace(line, unit_price_cents=cents, small_pack_cents=small_pack_cents)

    offer = Offer(prices=tuple(map(apply_list_price, plan_prices({ONLY: plan}, texts))))
    lines = tuple(
        PricedLine(
            name=line.name,
            quantity=line.quantity(ONLY),
            unit=line.unit,
            unit_price=_amount(line.unit_price_cents),
            price=_amount(line.cents(ONLY)),
        )
        for line in prices.lines_of(offer, ONLY)
    )
    return PlanPrice(lines, _amount(prices.total(offer, ONLY)))


def _cents(name: str, amount: float | str) -> int:
    try:
        cents = round(Decimal(str(amount)) * 100)
    except ArithmeticError, ValueError:
        cents = -1
    if not 0 <= cents <= MAX_CENTS:
        message = f"“{amount}” is not a valid price. Enter a number such as 14000 or 14000.50"
        raise ArgumentError(f"prices[{name}]", message)
    return cents


def _amount(cents: int | None) -> float | None:
    return None if cents is None else cents / 100
