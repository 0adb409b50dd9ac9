"""Detects spreadsheet rows that hold no data, such as totals, notes and repeated headers."""

import math
import re
from collections.abc import Sequence
from string import ascii_letters

from planner.engine.core.text.amounts import possible_values
from planner.engine.importers.column_headers import plain_header
from planner.engine.importers.columns import Row, amount_at, text_at, texts_of

TOTALS = re.compile(
    r"((grand ?|sub-?)?totals?( g[e\u00e9]n[e\u00e9]ral)?|sums?|[\u03a3\u2211]|"
    r"(zwischen|gesamt)?summe|gesamt|insgesamt|(gesamt|teil|zwischen)?ergebnis|sous-total|somme|"
    r"averages?|mittelwert|durchschnitt|moyenne|count|anzahl|nombre)"
    r"(?![a-z0-9])"  # SUM01 and COUNT1 are names
    r"[\s:(=]*(0|[1-9][0-9]*)?\s*(vms?|machines|servers?|maschinen|serveurs|[gt]i?b)?[\s:)]*",
    re.IGNORECASE,
)
# Excel labels a subtotal with its group, as in "Prod Total", but a VM may have such a name too.
_SUM = r"(sub-?|sous-)?totals?|sum|(zwischen)?summe|gesamt|ergebnis|somme"
MAY_BE_TOTAL = re.compile(rf"^({_SUM}|all|alle|tous|overall)([\s:]|$)|\s({_SUM}):?$", re.IGNORECASE)
IS_TOTAL = "Row of totals"
IS_NAMELESS = "No name"
IS_HEADER_ROW = "Repeated header row"
IS_ONLY_A_NAME = "Name without values (possibly a note or heading)"
MIN_REPEATED_HEADERS = 2  # cells that must equal their header, since a VM may be called "Name"


def reasons_left_out(rows: Sequence[Row], headers: Row, name_index: int | None) -> list[str]:
    """Return ``reason_left_out`` for each row of a list, also recognizing its subtotals."""
    reasons = [reason_left_out(row, headers, name_index) for row in rows]
    candidates = {
        index
        for index, row in enumerate(rows)
        if not reasons[index] and MAY_BE_TOTAL.search(text_at(row, name_index))
    }
    if not candidates:
        return reasons
    summed_rows_by_index = _find_subtotals(rows, headers, reasons, candidates)
    # If the list's only subtotal adds up a single row, it may just be another VM of the same size.
    if sum(summed_rows_by_index.values()) > 1:
        for index in summed_rows_by_index:
            reasons[index] = IS_TOTAL
    return reasons


def _find_subtotals(
    rows: Sequence[Row], headers: Row, reasons: Sequence[str], candidates: set[int]
) -> dict[int, int]:
    """Map the index of each candidate that adds up rows above it to the number of those rows.

    It may add up the rows since the previous total, or all rows. Percentages are not compared,
    because a row of totals shows their average.
    """
    columns = [index for index, text in enumerate(texts_of(headers)) if "%" not in text]
    group_sums = _Sums()
    all_sums = _Sums()
    summed_rows_by_index = {}
    for index, row in enumerate(rows):
        numbers = _numbers_by_column(row, columns)
        if index in candidates:
            if group_sums.equal(numbers):
                summed_rows_by_index[index] = group_sums.rows
            elif all_sums.equal(numbers):
                summed_rows_by_index[index] = all_sums.rows
        if index in summed_rows_by_index or reasons[index]:
            group_sums = _Sums()
        elif numbers:
            group_sums.add(numbers)
            all_sums.add(numbers)
    return summed_rows_by_index


def _numbers_by_column(row: Row, columns: Sequence[int]) -> dict[int, float]:
    """Return a row's nonzero numbers without their units. An ambiguous one, like 1,500, is NaN."""
    numbers = {}
    for column in columns[: len(row)]:
        values = possible_values(amount_at(row, column).rstrip(ascii_letters))
        if any(values):
            numbers[column] = values[0] if len(values) == 1 else math.nan
    return numbers


class _Sums:
    """The running sums of some rows, by column index."""

    def __init__(self) -> None:
        self.rows = 0
        self.sums: dict[int, float] = {}

    def add(self, numbers: dict[int, float]) -> None:
        self.rows += 1
        for column, number in numbers.items():
            self.sums[column] = self.sums.get(column, 0) + number

    def equal(self, numbers: dict[int, float]) -> bool:
        """Return whether a row has these sums, apart from rounding and from unknown sums."""
        matches = []
        for column, number in numbers.items():
            total = self.sums.get(column, math.nan)
            if not math.isnan(total) and not math.isnan(number):
                matches.append(math.isclose(total, number, rel_tol=0.01))
        return bool(matches) and all(matches)


def reason_left_out(row: Row, headers: Row, name_index: int | None) -> str:
    """Return why a spreadsheet row is not data, or "" if it may be a data row.

    Rows of totals and repeated header rows are not data. ``name_index`` is the index of the name
    column. If that cell is empty or a number, a label such as "Total" is also recognized in another
    column.
    """
    name = text_at(row, name_index)
    if name and name.casefold() == text_at(headers, name_index).casefold():
        repeated_count = _count_repeated_headers(texts_of(row), texts_of(headers))
        return IS_HEADER_ROW if repeated_count >= MIN_REPEATED_HEADERS else ""
    if TOTALS.fullmatch(name):
        return IS_TOTAL
    if not name or name[0].isdigit():
        first = next(filter(None, texts_of(row)), "")
        return IS_TOTAL if TOTALS.fullmatch(first) else ""
    return ""


def has_only_a_name(row: Row) -> bool:
    """Return whether exactly one cell in a row is filled, which suggests a note or heading."""
    return len(row) - row.count("") - row.count(None) == 1


def _count_repeated_headers(texts: Sequence[str], headers: Sequence[str]) -> int:
    pairs = zip(texts, headers, strict=False)
    return sum(bool(text) and plain_header(text) == plain_header(header) for text, header in pairs)


def hidden_rows_note(sheet: str, hidden: int) -> str:
    """Return a note telling the user that rows hidden by a filter were imported too.

    The importer cannot know whether the user meant to exclude them.
    """
    rows = "1 hidden row" if hidden == 1 else f"{hidden:,} hidden rows"
    return (
        f"The import includes {rows} from the “{sheet}” sheet, possibly hidden by a filter. To "
        "exclude hidden rows, copy the visible rows to a new workbook."
    )
