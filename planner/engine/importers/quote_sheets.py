"""Finds the sheet of a distributor's workbook that holds the quote."""

from collections.abc import Sequence
from dataclasses import replace

from planner.engine.importers.quote_columns import find_columns
from planner.engine.importers.quote_headers import is_money
from planner.engine.importers.quotes import MAX_COLUMNS, MAX_ROWS, Columns, Quote, SheetDetails
from planner.engine.importers.vms.workbook import Sheet

Cells = list[list[str]]
ROWS_TO_RECOGNIZE = 100


def quote_in(sheets: Sequence[Sheet]) -> Quote:
    """Return the longest visible sheet with quantities and prices, preferring one that fits.

    Raise ``ValueError`` as ``Quote`` does.
    """
    visible = [_without_empty_rows(sheet) for sheet in sheets if not sheet.is_hidden]
    visible.sort(key=lambda sheet: len(sheet[0]), reverse=True)
    priced = [(cells, details) for cells, details in visible if _has_prices(cells)]
    candidates = priced or [(cells, details) for cells, details in visible if _start_of(cells)]
    candidates = candidates or visible or [([], SheetDetails())]
    cells, details = min(candidates, key=lambda sheet: len(sheet[0]) > MAX_ROWS)
    others = tuple(other.name for _, other in priced if other is not details)
    try:
        return Quote(cells, replace(details, other_sheets=others))
    except ValueError as error:
        if priced or len(visible) == len(sheets):
            raise
        raise ValueError(f"{error} Hidden sheets are not read.") from None


def _without_empty_rows(sheet: Sheet) -> tuple[Cells, SheetDetails]:
    hidden_numbers = set(sheet.hidden)
    cells: Cells = []
    hidden_rows = set()
    for number, row in enumerate(sheet.rows, sheet.first):
        texts = [str(cell).strip() for cell in row]
        if any(texts):
            if number in hidden_numbers:
                hidden_rows.add(len(cells))
            cells.append(texts)
    format_texts = tuple(sorted((column, text) for column, text in sheet.format_texts))
    return cells, SheetDetails(sheet.name, (), frozenset(hidden_rows), format_texts)


def _start_of(cells: Cells) -> Quote | None:
    """Return the first rows of a sheet as a quote, or None if none of them has two numbers."""
    try:
        return Quote([row[:MAX_COLUMNS] for row in cells[:ROWS_TO_RECOGNIZE]])
    except ValueError:
        return None


def _has_prices(cells: Cells) -> bool:
    quote = _start_of(cells)
    columns = find_columns(quote) if quote else Columns()
    if quote is None or columns.quantity is None:
        return False
    others = (column for column in range(quote.width) if column != columns.quantity)
    return bool(columns.costs) or any(is_money(quote, column) for column in others)
