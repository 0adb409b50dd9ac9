"""Finds the columns of a quote: those in which quantity times unit cost equals the line total.

Taxes, weights and margins also multiply, so the lowest or highest column is never simply taken.
Headers only rule columns out, or decide if there is no arithmetic. Otherwise, the user is asked.
"""

from collections.abc import Sequence
from itertools import permutations
from typing import NamedTuple

from planner.engine.importers.quote_discounts import is_after_discount, net_columns
from planner.engine.importers.quote_headers import (
    NAME,
    PRICE,
    TOTAL,
    is_discount,
    is_money,
    is_tax,
    may_be_cost,
    says,
)
from planner.engine.importers.quotes import QUANTITY_HEADER, Columns, Quote, multiplies

SAMPLED_ROWS = 30


class Reading(NamedTuple):
    """Columns that multiply in ``rows`` rows, whose quantities and totals add up as given."""

    columns: Columns
    rows: int
    quantity: float
    total: float


def find_columns(quote: Quote) -> Columns:
    """Return the columns that the arithmetic proves, or else that only one header can mean."""
    return net_columns(quote, _find_amounts(quote))


def _find_amounts(quote: Quote) -> Columns:
    numeric = []
    for column in range(quote.width):
        if any(quote.numbers[row][column] for row in quote.body):
            numeric.append(column)
    counts = [column for column in numeric if says(quote, column, QUANTITY_HEADER)]
    amounts = [column for column in numeric if column not in counts and may_be_cost(quote, column)]
    name = _name_column(quote)

    readings = _readings(quote, counts or numeric, amounts)
    if not readings:
        return Columns(name, _only(counts), *_costs_by_header(quote, _only(counts), amounts))

    def rank(reading: Reading) -> tuple[int, float, bool, int]:
        # A quantity and a unit cost can swap places. The quantity is the smaller one.
        total_column = reading.columns.costs[-1]
        return reading.rows, -reading.quantity, says(quote, total_column, TOTAL), total_column

    best = max(readings, key=rank)
    rivals = [reading for reading in readings if reading.rows == best.rows]
    if any(reading.total != best.total for reading in rivals):
        return Columns(name, best.columns.quantity)
    return best.columns._replace(name=name)


def _name_column(quote: Quote) -> int:
    """Return the column that is headed as a description, or else the one with the most text."""

    def rank(column: int) -> tuple[bool, int]:
        rows = (row for row in quote.body if quote.numbers[row][column] is None)
        texts = {quote.cells[row][column] for row in rows}
        return says(quote, column, NAME), sum(map(len, texts))

    return max(range(quote.width), key=rank)


def _readings(quote: Quote, counts: Sequence[int], amounts: Sequence[int]) -> list[Reading]:
    """Return each choice of columns that multiplies in most of the fullest rows."""
    rows = sorted(quote.body, key=lambda row: sum(map(bool, quote.numbers[row])), reverse=True)
    readings = []
    for count_column in counts:
        counted = [row for row in rows[:SAMPLED_ROWS] if quote.numbers[row][count_column]]
        other_columns = [column for column in amounts if column != count_column]
        for unit_column, total_column in permutations(other_columns, 2):
            if reading := _try(quote, counted, count_column, unit_column, total_column):
                readings.append(reading)
    return readings


def _try(
    quote: Quote, rows: Sequence[int], count_column: int, unit_column: int, total_column: int
) -> Reading | None:
    columns = Columns(None, count_column, unit_column, total_column)
    proven = failed = 0
    quantities = totals = 0.0
    for index in rows:
        row = quote.numbers[index]
        quantity, unit, total = row[count_column], row[unit_column], row[total_column]
        if not (quantity and unit and total):
            continue
        pieces = quote.pieces_per_price(index, columns)
        if quantity.is_integer() and unit != 1 and multiplies(quantity, unit, total, pieces):
            proven += 1
            quantities += quantity
            totals += total
        else:
            failed += 1
            if failed * 2 >= len(rows):
                return None
    if proven <= failed:
        return None
    return Reading(columns, proven, quantities, totals)


def _costs_by_header(
    quote: Quote, quantity: int | None, amounts: Sequence[int]
) -> tuple[int | None, int | None]:
    """Return the columns of the unit cost and of the line total, of which one at most is known."""
    totals = [column for column in amounts if says(quote, column, TOTAL)]
    units = [column for column in amounts if column not in totals and is_money(quote, column)]
    units = [column for column in units if column != quote.price_unit_column] or units
    has_discount = any(is_discount(quote, column) for column in range(quote.width))
    has_tax = any(is_tax(quote, column) for column in range(quote.width))
    if totals:  # Only a discount explains a total that does not multiply. It could include tax.
        is_net = not has_tax and (has_discount or not units)
        return None, _only(totals) if is_net else None
    unit = _only(units)
    if unit is None or not says(quote, unit, PRICE):
        return None, None
    if has_discount and not is_after_discount(quote, Columns(None, quantity, unit)):
        return None, None
    return unit, None


def _only(columns: Sequence[int]) -> int | None:
    return columns[0] if len(columns) == 1 else None
