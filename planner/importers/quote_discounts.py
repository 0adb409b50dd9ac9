"""Compares a quote's cost columns with the others, which may hold a discount or a net price."""

from collections.abc import Mapping

from planner.importers.quote_headers import (
    NET,
    NO_COST,
    PRICE,
    TOTAL,
    is_discount,
    is_money,
    is_tax,
    may_be_cost,
    says,
)
from planner.importers.quotes import Columns, Quote

Amounts = Mapping[int, float]  # by the index of an item's row
ROUNDING = 0.006  # of the amount, because a discount may be printed as a whole percentage


def net_columns(quote: Quote, columns: Columns) -> Columns:
    """Return the columns after a discount that leads from these to another one.

    Return no cost columns if another merely claims to be net, so that the user is asked.
    """
    comparison = _Comparison(quote, columns)
    without_costs = Columns(columns.name, columns.quantity)
    for column in comparison.other_amounts:
        if comparison.is_discounted(comparison.used, comparison.as_totals(column)):
            return without_costs._replace(total=column)
        if comparison.is_discounted(comparison.used, comparison.as_unit_costs(column)):
            return without_costs._replace(unit=column)
    return without_costs if any(map(comparison.claims_net, comparison.other_amounts)) else columns


def unused_columns(quote: Quote, columns: Columns) -> list[int]:
    """Return the columns that could lower the amounts that ``columns`` give."""
    comparison = _Comparison(quote, columns)
    lower = [column for column in comparison.other_amounts if comparison.may_be_net(column)]
    return lower if comparison.is_after_discount else sorted((*comparison.discounts, *lower))


class _Comparison:
    """``used`` holds the amount of each item, and ``discounts`` the columns that have any."""

    def __init__(self, quote: Quote, columns: Columns) -> None:
        self.quote = quote
        items = [row for row in quote.rows(columns) if row.quantity and row.cents > 0]
        items = [row for row in items if row.has_unit_cost] or items  # but no total among them
        self.quantities = {row.index: row.quantity or 1 for row in items}
        self.used = {row.index: row.cents / 100 for row in items}
        self.is_headed_net = any(says(quote, column, NET) for column in columns.costs)
        taken = (*columns, quote.price_unit_column)
        self.others = [column for column in range(quote.width) if column not in taken]
        self.discounts = {
            column: found for column in self.others if (found := self._discounts(column))
        }
        self.other_amounts = [
            column
            for column in self.others
            if may_be_cost(quote, column) and self.as_totals(column)
        ]

    def _discounts(self, column: int) -> Amounts:
        """Return a column's discounts. A percentage under an unknown header may be one."""
        quote = self.quote
        is_headed = is_discount(quote, column)
        if not is_headed and (is_tax(quote, column) or says(quote, column, NO_COST)):
            return {}
        discounts = {}
        for row in self.used:
            if value := quote.percent(row, column) or (is_headed and quote.numbers[row][column]):
                discounts[row] = abs(value)
        return discounts

    def as_totals(self, column: int) -> Amounts:
        return {row: value for row in self.used if (value := self.quote.numbers[row][column])}

    def as_unit_costs(self, column: int) -> Amounts:
        return {row: value * self.quantities[row] for row, value in self.as_totals(column).items()}

    def is_discounted(self, gross: Amounts, net: Amounts) -> bool:
        """Return whether the discounts in one column turn ``gross`` into lower ``net`` amounts."""
        rows = gross.keys() & net.keys()
        if not any(net[row] < gross[row] - 0.01 * self.quantities[row] for row in rows):
            return False
        return any(
            all(self._leads_to(gross[row], discounts.get(row, 0), net[row], row) for row in rows)
            for discounts in self.discounts.values()
        )

    def _leads_to(self, gross: float, discount: float, net: float, row: int) -> bool:
        """Try a discount as a percentage, a fraction, an amount and an amount for each piece."""
        quantity = self.quantities[row]
        reductions = (gross * discount / 100, gross * discount, discount, discount * quantity)
        tolerance = ROUNDING * gross + 0.01 * quantity
        return any(abs(gross - reduction - net) <= tolerance for reduction in reductions)

    @property
    def is_after_discount(self) -> bool:
        return self.is_headed_net or any(
            self.is_discounted(gross, self.used)
            for column in self.others
            for gross in (self.as_totals(column), self.as_unit_costs(column))
        )

    def claims_net(self, column: int) -> bool:
        """Return whether a column is headed as net or as another price, and is lower."""
        if self.is_headed_net or self._repeats(column):
            return False
        if says(self.quote, column, NET):
            return self._is_lower(self.as_totals(column))
        return says(self.quote, column, PRICE) and self._is_lower(self._as_headed(column))

    def _as_headed(self, column: int) -> Amounts:
        is_total = says(self.quote, column, TOTAL)
        return self.as_totals(column) if is_total else self.as_unit_costs(column)

    def may_be_net(self, column: int) -> bool:
        """Return whether a column holds lower amounts. A higher unit cost is a list price."""
        if self.claims_net(column) or self.is_discounted(self.used, self.as_totals(column)):
            return True
        amounts = self._as_headed(column)
        return (
            is_money(self.quote, column) and self._is_lower(amounts) and not self._repeats(column)
        )

    def _is_lower(self, amounts: Amounts) -> bool:
        return any(
            amount < self.used[row] - 0.01 * self.quantities[row] for row, amount in amounts.items()
        )

    def _repeats(self, column: int) -> bool:
        """Return whether a column holds the unit costs of the amounts that are used."""
        amounts = self.as_unit_costs(column).items()
        return all(
            abs(amount - self.used[row]) <= 0.01 * self.quantities[row] for row, amount in amounts
        )
