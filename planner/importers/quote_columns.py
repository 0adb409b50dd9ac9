"""Finds the columns of a quote: those in which quantity times unit cost equals the line total.

Taxes, weights and margins also multiply, so the lowest or highest column is never simply taken.
Headers only rule columns out, or decide if there is no arithmetic. Otherwise, the user is asked.
"""

import re
from collections.abc import Sequence
from itertools import permutations
from typing import NamedTuple

from planner.importers.column_headers import split_words
from planner.importers.quotes import QUANTITY_HEADER, Columns, Quote, multiplies

SAMPLED_ROWS = 30


def _words(pattern: str) -> re.Pattern[str]:
    return re.compile(pattern, re.IGNORECASE)


NAME = _words(r"descr|bezeichnung|beschreibung|d[e\u00e9]signation|omschrijving")
PRICE = _words(r"pri[cxjs]|preis|cost|each|\bnet|\bek\b")
TOTAL = _words(r"totaa?l|\bext|gesamt|amount|montant|summe|betrag")
DISCOUNT = _words(r"disc(?!ounted)|rabatt|remise|korting|saving")
TAX = _words(r"\b(?:vat|gst|tax|tva|mwst|ust|btw|ttc|brutto|gross)\b")
WITHOUT = _words(r"\b(?:ex|ex[ck]l\w*|before|ohne|zzgl|hors)\b")
AFTER = _words(r"\b(?:after|nach|apr[e\u00e8]s)\b")
NO_COST = _words(
    r"list|msrp|rrp|uvp|catalog|retail|public|\bsell|sales|margin|\bin[ck]l?\b|weight|gewicht|poids"
)
HAS_CENTS = re.compile(r"[.,]\d\d\b")


class Reading(NamedTuple):
    """Columns that multiply in ``rows`` rows, whose quantities and totals add up as given."""

    columns: Columns
    rows: int
    quantity: float
    total: float


def find_columns(quote: Quote) -> Columns:
    """Return the columns that the arithmetic proves, or else that only one header can mean."""
    numeric = []
    for column in range(quote.width):
        if any(quote.numbers[row][column] for row in quote.body):
            numeric.append(column)
    counts = [column for column in numeric if _says(quote, column, QUANTITY_HEADER)]
    amounts = [column for column in numeric if column not in counts and _may_be_cost(quote, column)]
    name = _name_column(quote)

    readings = _readings(quote, counts or numeric, amounts)
    if not readings:
        return Columns(name, _only(counts), *_costs_by_header(quote, amounts))
    # A quantity and a unit cost can swap places. The quantity is the smaller one.
    best = max(
        readings, key=lambda reading: (reading.rows, -reading.quantity, reading.columns.total)
    )
    rivals = [reading for reading in readings if reading.rows == best.rows]
    if any(reading.total != best.total for reading in rivals):
        return Columns(name, best.columns.quantity)
    return best.columns._replace(name=name)


def _says(quote: Quote, column: int, words: re.Pattern[str]) -> bool:
    return words.search(split_words(quote.headers[column])) is not None


def _is_tax(quote: Quote, column: int) -> bool:
    header = quote.headers[column]  # Splitting its words would break up "MwSt".
    return TAX.search(header) is not None and not _says(quote, column, WITHOUT)


def _is_discount(quote: Quote, column: int) -> bool:
    return _says(quote, column, DISCOUNT) and not _says(quote, column, AFTER)


def _may_be_cost(quote: Quote, column: int) -> bool:
    return not (
        _says(quote, column, NO_COST) or _is_discount(quote, column) or _is_tax(quote, column)
    )


def _name_column(quote: Quote) -> int:
    """Return the column that is headed as a description, or else the one with the most text."""

    def rank(column: int) -> tuple[bool, int]:
        rows = (row for row in quote.body if quote.numbers[row][column] is None)
        texts = {quote.cells[row][column] for row in rows}
        return _says(quote, column, NAME), sum(map(len, texts))

    return max(range(quote.width), key=rank)


def _readings(quote: Quote, counts: Sequence[int], amounts: Sequence[int]) -> list[Reading]:
    """Return each choice of columns that multiplies in most of the fullest rows."""
    rows = [quote.numbers[row] for row in quote.body]
    sample = sorted(rows, key=lambda row: sum(map(bool, row)), reverse=True)[:SAMPLED_ROWS]
    readings = []
    for count_column in counts:
        counted = [row for row in sample if row[count_column]]
        other_columns = [column for column in amounts if column != count_column]
        for unit_column, total_column in permutations(other_columns, 2):
            if reading := _try(counted, count_column, unit_column, total_column):
                readings.append(reading)
    return readings


def _try(
    rows: Sequence[Sequence[float | None]], count_column: int, unit_column: int, total_column: int
) -> Reading | None:
    proven = failed = 0
    quantities = totals = 0.0
    for row in rows:
        quantity, unit, total = row[count_column], row[unit_column], row[total_column]
        if not (quantity and unit and total):
            continue
        if quantity.is_integer() and unit != 1 and multiplies(quantity, unit, total):
            proven += 1
            quantities += quantity
            totals += total
        else:
            failed += 1
            if failed * 2 >= len(rows):
                return None
    if proven <= failed:
        return None
    return Reading(
        Columns(None, count_column, unit_column, total_column), proven, quantities, totals
    )


def _costs_by_header(quote: Quote, amounts: Sequence[int]) -> tuple[int | None, int | None]:
    """Return the columns of the unit cost and of the line total, of which one at most is known."""
    totals = [column for column in amounts if _says(quote, column, TOTAL)]
    units = [column for column in amounts if column not in totals and _is_money(quote, column)]
    has_discount = any(_is_discount(quote, column) for column in range(quote.width))
    has_tax = any(_is_tax(quote, column) for column in range(quote.width))
    if totals:  # Only a discount explains a total that does not multiply. It could include tax.
        is_net = not has_tax and (has_discount or not units)
        return None, _only(totals) if is_net else None
    unit = _only(units)
    if unit is None or has_discount or not _says(quote, unit, PRICE):
        return None, None  # Beside a discount, a price may be the one before it.
    return unit, None


def _is_money(quote: Quote, column: int) -> bool:
    texts = (quote.cells[row][column] for row in quote.body if quote.numbers[row][column])
    return _says(quote, column, PRICE) or any(map(HAS_CENTS.search, texts))


def _only(columns: Sequence[int]) -> int | None:
    return columns[0] if len(columns) == 1 else None
