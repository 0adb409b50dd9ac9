"""Merges a user's edit of the costs with the stored ones, and keeps the calculated prices in step.

A price follows its cost for as long as it equals that cost plus the markup.
"""

from collections.abc import Collection
from dataclasses import dataclass, replace

from planner.engine.offers.margin import Costs, cost_key, cost_of, follows_cost, marked_up
from planner.engine.offers.schema import Offer, Price


def listed_key(line: Price) -> str:
    """Return the key under which a proposal notes that it took a cost from the price list."""
    return f"listed-{cost_key(line)}"


def has_listed_cost(line: Price, costs: Costs) -> bool:
    cost = cost_of(line, costs)
    return cost is not None and cost == costs.get(listed_key(line))


def as_listed_cost(line: Price, costs: Costs) -> Costs:
    """Return what to store for a line's cost from the price list, if that gives its price."""
    if line.unit_price_cents is None or not follows_cost(line, costs):
        return {}
    return dict.fromkeys((cost_key(line), listed_key(line)), costs[cost_key(line)])


def no_longer_following(before: Offer, after: Offer, costs: Costs) -> list[str]:
    """Return the lines whose price followed its cost ``before``, but is now another."""
    priced = (line for line in before.prices or () if line.unit_price_cents is not None)
    followed = {cost_key(line) for line in priced if follows_cost(line, costs)}
    typed = (line for line in after.prices or () if not follows_cost(line, costs))
    return [line.name for line in typed if cost_key(line) in followed]


@dataclass(frozen=True, slots=True)
class CostEdit:
    """The costs and markups that a page has ``shown``, and those that the user ``changed`` there.

    The page has calculated the prices of the lines whose cost key is in ``priced``.
    """

    shown: Costs
    changed: Costs
    priced: Collection[str]

    def costs_for(self, line: Price) -> Costs:
        """Return the costs from which the page has calculated a line's price, if it has."""
        return {**self.shown, **self.changed} if cost_key(line) in self.priced else self.shown

    def merged_with(self, stored: Costs, edited: Offer) -> Costs:
        """Return the costs to store, including each listed one that a price was calculated from."""
        costs = {**stored, **self.changed}
        for line in edited.prices or ():
            if cost_key(line) not in costs:
                costs |= as_listed_cost(line, self.costs_for(line))
        return costs


@dataclass(frozen=True, slots=True)
class Repricing:
    """Recalculates the prices after ``edited`` has been merged with the ``stored`` offer."""

    edit: CostEdit
    edited: Offer
    stored: Offer
    stored_costs: Costs
    costs: Costs
    today: str

    def apply(self, merged: Offer) -> Offer:
        if not merged.prices:
            return merged
        return replace(merged, prices=tuple(map(self._reprice, merged.prices)))

    def _reprice(self, line: Price) -> Price:
        cents = marked_up(line, self.costs)
        if cents in (None, line.unit_price_cents) or not self._followed(line):
            return line
        priced_on = self.today if line.piece else None
        return replace(line, unit_price_cents=cents, source=None, priced_on=priced_on)

    def _followed(self, line: Price) -> bool:
        """Judge a line by the costs of whichever offer it came from."""
        origins = ((self.edited, self.edit.costs_for(line)), (self.stored, self.stored_costs))
        return all(
            follows_cost(line, costs) for offer, costs in origins if line in (offer.prices or ())
        )
