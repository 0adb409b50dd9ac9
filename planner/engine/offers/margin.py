"""Calculates selling prices and the margin from costs, which an offer itself never holds."""

import hashlib
import json
from collections import Counter
from collections.abc import Mapping
from dataclasses import asdict
from typing import NamedTuple

from planner.engine.offers.prices import after_discount, item_lines, known_sum, part_of, percent_of
from planner.engine.offers.schema import Group, Offer, Price

Costs = Mapping[str, float | None]  # cents by ``cost_key``, and percentages by ``markup_key``
MARKUP_PREFIX = "markup-"


class Margin(NamedTuple):
    cents: int
    sales_cents: int


def cost_key(line: Price) -> str:
    """Return the key of a line's cost, which stays with its configuration or else its name.

    The key is stored, so it must not change when ``Piece`` gains a field.
    """
    identity = line.name
    if line.piece:
        values = {name: value for name, value in asdict(line.piece).items() if value}
        identity = json.dumps(values, sort_keys=True)
    return f"cost-{hashlib.sha256(identity.encode()).hexdigest()[:10]}"


def markup_key(group: str) -> str:
    return f"{MARKUP_PREFIX}{group}"


def cost_of(line: Price, costs: Costs) -> int | None:
    cents = costs.get(cost_key(line))
    return None if cents is None else round(cents)


def marked_up(line: Price, costs: Costs) -> int | None:
    """Return the price that follows from a cost. Without a markup, it would reveal the cost."""
    cost, markup = cost_of(line, costs), costs.get(markup_key(line.group))
    return None if cost is None or markup is None else cost + percent_of(cost, markup)


def follows_cost(line: Price, costs: Costs, *, has_new_cost: bool = False) -> bool:
    """Return whether a line's price is calculated. Any other price counts as typed.

    A price from the price list or an earlier proposal gives way to a cost that is being entered.
    """
    is_calculated = line.unit_price_cents in (None, marked_up(line, costs))
    return is_calculated or (has_new_cost and bool(line.source))


def margin(offer: Offer, key: str, costs: Costs) -> Margin | None:
    """Return the margin after the discount on those lines in the total that have a cost."""
    sales: Counter[Group] = Counter()
    paid = 0
    for line in offer.prices or ():
        cost = cost_of(line, costs)
        cents = known_sum(row.cents(key) for row in item_lines(line, offer.smallest_unit))
        if cost is not None and cents is not None and not line.is_extra:
            sales[line.group] += cents
            paid += part_of(cost, line.to_buy(key))
    net = sum(cents or 0 for cents in after_discount(offer, key, sales).values())
    return Margin(net - paid, net) if net or paid else None
