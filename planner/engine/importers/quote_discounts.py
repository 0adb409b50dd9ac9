"""Compares a quote's cost columns with the others, which may hold a discount or a net price."""

from collections.abc import Mapping

from planner.engine.importers.quote_headers import (
    NET,
    NO_COST,
    TOTAL,
    is_discount,
    is_money,
    is_price,
    is_tax,
    may_be_cost,
    says,
)
from planner.engine.importers.quotes import Columns, Quote

Amounts = Mapping[int, float]  # by the index of an item's row
ROUNDING = 0.006  # of the amount, because a discount may be printed as a whole percentage


def net_columns(quote: Quote, columns: Columns) -> Columns:
    """Return the columns after a discount that leads from these to another one.

    Return no cost columns if another price is lower for no clear reason, so that the user is asked.
    """
    comparison = _Comparison(quote, columns)
    without_costs = Columns(columns.name, columns.quantity)
    for column in comparison.other_amounts:
        has_gaps = comparison.as_totals(column).keys() != comparison.used.keys()
        if comparison.is_discounted(comparison.used, comparison.as_totals(column)):
            return without_costs._replace(total=column, unit=columns.unit if has_gaps else None)
        if comparison.is_discounted(comparison.used, comparison.as_unit_costs(column)):
            return without_costs if has_gaps else without_costs._replace(unit=column)
    return (
        without_costs if any(map(comparison.is_lower_price, comparison.other_amounts)) else columns
    )


def unused_columns(quote: Quote, columns: Columns) -> list[int]:
    """Return the columns that could change the amounts that ``columns`` give."""
    comparison = _Comparison(quote, columns)
    unused = {column for column in comparison.other_amounts if comparison.may_be_net(column)}
    unused.update(filter(comparison.fills_gap, comparison.others))
    if not comparison.is_after_discount:
        unused.update(comparison.discounts)
    return sorted(unused)


def is_after_discount(quote: Quote, columns: Columns) -> bool:
    """Return whether a discount leads from a higher price to the amounts that ``columns`` give."""
    return _Comparison(quote, columns).is_after_discount


class _Comparison:
    """``used`` holds the amount of each item, and ``discounts`` the columns that may have any."""

    def __init__(self, quote: Quote, columns: Columns) -> None:
        self.quote, self.columns = quote, columns
        items = [row for row in quote.rows(columns) if row.quantity and row.cents > 0]
        items = [row for row in items if row.has_unit_cost] or items  # but no total among them
        self.quantities = {row.index: row.quantity or 1 for row in items}
        self.used = {row.index: row.cents / 100 for row in items}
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

    def _as_headed(self, column: int) -> Amounts:
        is_total = says(self.quote, column, TOTAL)
        return self.as_totals(column) if is_total else self.as_unit_costs(column)

    def is_discounted(self, gross: Amounts, net: Amounts) -> bool:
        """Return whether a column that is headed as a discount turns ``gross`` into ``net``."""
        rows = gross.keys() & net.keys()
        if not any(net[row] < gross[row] - self._rounding(row) for row in rows):
            return False
        return any(
            all(self._leads_to(gross[row], discounts.get(row, 0), net[row], row) for row in rows)
            for column, discounts in self.discounts.items()
            if is_discount(self.quote, column)
        )

    def _leads_to(self, gross: float, discount: float, net: float, row: int) -> bool:
        """Try a discount as a percentage, a fraction, an amount and an amount for each piece."""
        quantity = self.quantities[row]
        reductions = (gross * discount / 100, gross * discount, discount, discount * quantity)
        tolerance = ROUNDING * gross + self._rounding(row)
        is_price_left = net > 2 * tolerance  # Any small number is close to nothing.
        return is_price_left and any(abs(gross - less - net) <= tolerance for less in reductions)

    def _rounding(self, row: int) -> float:
        return 0.01 * self.quantities[row]

    @property
    def is_after_discount(self) -> bool:
        return any(
            self.is_discounted(gross, self.used)
            for column in (*self.others, *self.columns.costs)
            for gross in (self.as_totals(column), self._as_headed(column))
        )

    def is_lower_price(self, column: int) -> bool:
        """Return whether another price is lower. A plain "Net" can be a unit cost or a total."""
        is_net = says(self.quote, column, NET)
        amounts = self.as_totals(column) if is_net else self._as_headed(column)
        return is_price(self.quote, column) and self._is_lower(column, amounts)

    def may_be_net(self, column: int) -> bool:
        """Return whether a column holds lower amounts. A higher unit cost is a list price."""
        if self.is_lower_price(column) or self.is_discounted(self.used, self.as_totals(column)):
            return True
        return is_money(self.quote, column) and self._is_lower(column, self._as_headed(column))

    def _is_lower(self, column: int, amounts: Amounts) -> bool:
        """Return whether any amount is lower, unless it is only a unit cost of those in use."""
        unit_amounts = self.as_unit_costs(column)
        if self.is_discounted(unit_amounts, self.used):
            return False
        if all(abs(unit_amounts[row] - self.used[row]) <= self._rounding(row) for row in amounts):
            return False
        return any(amounts[row] < self.used[row] - self._rounding(row) for row in amounts)

    def fills_gap(self, column: int) -> bool:
        """Return whether a column has a price for an item that has none in the columns in use."""
        quote, quantity = self.quote, self.columns.quantity
        if quantity is None or not (may_be_cost(quote, column) and is_price(quote, column)):
            return False
        rows = (quote.numbers[index] for index in quote.body)
        unpriced = (row for row in rows if all(row[cost] is None for cost in self.columns.costs))
        return any(row[quantity] and row[column] for row in unpriced)
