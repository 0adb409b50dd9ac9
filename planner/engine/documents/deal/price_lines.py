"""Suggests a price line for each kind of purchase, and keeps it in step with the plans."""

from collections.abc import Iterator, Mapping
from dataclasses import replace

from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.documents.deal.kinds import LICENSES, PURCHASES
from planner.engine.documents.deal.needs import needed_purchases, unpriced_purchases
from planner.engine.documents.deal.products import (
    is_priced_for,
    is_same_product,
    product_name,
    products_of,
)
from planner.engine.offers.schema import DESIGN, Offer, Price, SidePurchase


def suggested_lines(offer: Offer, plans: Mapping[str, Plan]) -> Iterator[Price]:
    """Yield a line without a price for each purchase that is neither priced nor optional."""
    quantities: dict[SidePurchase, dict[str, float]] = {}
    for key, plan in plans.items():
        for kind, count in _unoffered_purchases(offer, key, plan).items():
            quantities.setdefault(kind, {})[key] = count
    for kind, quantity in quantities.items():
        purchase = PURCHASES[kind]
        for counts in _by_product(kind, quantity, plans):
            needing = [plans[key] for key in counts]
            yield Price(
                group=purchase.group,
                name=product_name(kind, needing),
                unit=purchase.unit,
                quantity=counts,
                counts=DESIGN,
                supplies=kind,
                priced_for=products_of(kind, needing),
            )


def _by_product(
    kind: SidePurchase, quantity: dict[str, float], plans: Mapping[str, Plan]
) -> list[dict[str, float]]:
    """Divide the options' quantities among lines. Only options with the same license share one."""
    if kind not in LICENSES:
        return [quantity]
    keys_by_name = by_key((product_name(kind, [plans[key]]), key) for key in quantity)
    return [{key: quantity[key] for key in keys} for keys in keys_by_name.values()]


def is_planned_purchase(line: Price) -> bool:
    """Return whether a line is a suggested one that still follows the plans."""
    is_suggested = bool(line.supplies and line.quantity) and line.counts == DESIGN
    return is_suggested and not (line.piece or line.is_extra)


def is_counted(line: Price) -> bool:
    """Return whether a suggested line has its kind's unit, unlike a lump sum from version 1.9.0."""
    if line.piece or line.supplies is None or line.counts != DESIGN:
        return False
    return line.unit != "lump sum" or line.supplies not in LICENSES


def with_planned_purchases(offer: Offer, plans: Mapping[str, Plan]) -> Offer:
    """Update the suggested lines. A line joins an option only if no other line covers it."""
    lines = list(offer.prices or ())
    for index, line in enumerate(offer.prices or ()):
        kind = line.supplies
        if line.piece or kind is None or line.counts != DESIGN:
            continue
        quantity: dict[str, float] = {}
        for key, plan in plans.items():
            if key in line.quantity:
                count = needed_purchases(plan).get(kind)
            else:
                count = _unoffered_purchases(offer, key, plan).get(kind)
                if count and kind in LICENSES and not is_priced_for(line, kind, [plan]):
                    continue
            if count:
                quantity[key] = count if is_counted(line) else line.quantity.get(key, 1)
        if quantity and is_counted(line):
            groups = _by_product(kind, quantity, plans)
            lines[index], *others = (_for_product(line, kind, counts, plans) for counts in groups)
            lines += others
        else:
            lines[index] = replace(line, quantity=quantity)
        offer = replace(offer, prices=tuple(lines))
    return offer


def _for_product(
    line: Price, kind: SidePurchase, quantity: dict[str, float], plans: Mapping[str, Plan]
) -> Price:
    """Return the line for some options. It loses its price if they need another product."""
    needing = [plans[key] for key in quantity]
    name = product_name(kind, needing)
    updated = replace(line, quantity=quantity, priced_for=products_of(kind, needing))
    if is_priced_for(line, kind, needing):
        return replace(updated, name=name) if is_same_product(line.name, name) else updated
    if line.is_client_server:
        return replace(updated, name=name)
    if line.priced_for is None:  # An upgrade removes no price, so Send only names the difference.
        return replace(line, quantity=quantity)
    return replace(updated, name=name, unit_price_cents=None, source=None, priced_on=None)


def _unoffered_purchases(offer: Offer, key: str, plan: Plan) -> dict[SidePurchase, int]:
    offered = {line.supplies for line in offer.prices or () if line.quantity.get(key)}
    unpriced = unpriced_purchases(offer, key, plan)
    return {kind: count for kind, count in unpriced.items() if kind not in offered}
