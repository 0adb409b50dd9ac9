"""Lets a cost go wherever its price goes when a vendor or a model is filled in.

The costs are derived on reading, so no stored key changes.
"""

from collections.abc import Mapping
from dataclasses import replace

from planner.engine.core.plan import Plan
from planner.engine.offers.cost_edits import has_listed_cost, listed_key
from planner.engine.offers.margin import Costs, cost_key
from planner.engine.offers.pieces import priced_quantities
from planner.engine.offers.same_product import line_before_naming, same_products
from planner.engine.offers.schema import Offer, Price


def with_carried_costs(costs: Costs, saved: Offer, plans: Mapping[str, Plan]) -> Costs:
    """Add the cost of each planned item that has one only under fewer names."""
    lines = saved.prices or ()
    line_by_piece = {line.piece: line for line in lines}
    carried = dict(costs)
    for plan in plans.values():
        for piece in priced_quantities(plan):
            source = line_by_piece.get(piece) or line_before_naming(lines, piece, plans)
            if source is None or cost_key(line := replace(source, piece=piece)) in costs:
                continue
            variants = (replace(line, piece=earlier) for earlier in same_products(plan, piece))
            costed = [variant for variant in variants if cost_key(variant) in costs]
            if any(_gave_its_price(line_by_piece.get(other.piece), source) for other in costed):
                carried |= _cost_under(line, costed[0], costs)  # That lacks the fewest names.
    return carried


def with_renamed_costs(costs: Costs, saved: Offer, current: Offer) -> Costs:
    """Add the cost of each purchase that has kept its price under a new name."""
    carried = dict(costs)
    for former, line in zip(saved.prices or (), current.prices or (), strict=False):
        has_price = line.unit_price_cents is not None
        if has_price and cost_key(former) in costs and cost_key(line) not in costs:
            carried |= _cost_under(line, former, costs)
    return carried


def _cost_under(line: Price, former: Price, costs: Costs) -> Costs:
    cost = costs[cost_key(former)]
    is_listed = has_listed_cost(former, costs)
    return {cost_key(line): cost} | ({listed_key(line): cost} if is_listed else {})


def _gave_its_price(earlier: Price | None, source: Price) -> bool:
    """Return whether ``source`` is the line ``earlier``, or was saved with that line's price.

    A model that replaced another was priced anew, and so gets no cost.
    """
    if earlier is source:
        return True
    if earlier is None or earlier.unit_price_cents is None:
        return False
    return (earlier.unit_price_cents, earlier.priced_on) == (
        source.unit_price_cents,
        source.priced_on,
    )
