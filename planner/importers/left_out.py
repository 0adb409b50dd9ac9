"""Rows of a table that are no entries, in every list that people keep in a spreadsheet."""

import re
from collections.abc import Sequence

from planner.importers.column_headers import plain_header
from planner.importers.columns import Row, text_at, texts_of

TOTALS = re.compile(
    r"((grand ?|sub-?)?totals?( g[e\u00e9]n[e\u00e9]ral)?|sums?|[\u03a3\u2211]|"
    r"(zwischen|gesamt)?summe|gesamt|insgesamt|ergebnis|sous-total|somme|averages?|mittelwert|durchschnitt|moyenne|count|anzahl|nombre)"
    r"[\s:(=]*[0-9]*\s*(vms?|machines|servers?|maschinen|serveurs|[gt]i?b)?[\s:)]*",
    re.IGNORECASE,
)
IS_TOTAL = "Row of totals"
IS_HEADS = "Repeated header row"
IS_ONLY_A_NAME = "Only a name and no values, like a note or heading"
MIN_HEADS = 2  # equal to their headers; a VM may be called "Name"


def reason_left_out(row: Row, heads: Row, at: int | None) -> str:
    """Why a row is no entry, "" where it may be one; ``at`` is the column of names.

    The word "Total" may be in another column, where that of names has a number or nothing.
    """
    name = text_at(row, at)
    if name and name.casefold() == text_at(heads, at).casefold():
        return IS_HEADS if _equal_heads(texts_of(row), texts_of(heads)) >= MIN_HEADS else ""
    if TOTALS.fullmatch(name):
        return IS_TOTAL
    if not name or name[0].isdigit():
        first = next(filter(None, texts_of(row)), "")
        return IS_TOTAL if TOTALS.fullmatch(first) else ""
    return ""


def has_only_a_name(row: Row) -> bool:
    """Whether just one cell is filled: a note, where other rows have values."""
    return len(row) - row.count("") - row.count(None) == 1


def _equal_heads(texts: Sequence[str], heads: Sequence[str]) -> int:
    pairs = zip(texts, heads, strict=False)
    return sum(bool(text) and plain_header(text) == plain_header(head) for text, head in pairs)


def hidden_rows_note(sheet: str, hidden: int) -> str:
    """The remark on rows that a filter hides: their reader cannot know whether they count."""
    rows = "1 row is" if hidden == 1 else f"{hidden:,} rows are"
    return (
        f"{rows} hidden in the sheet {sheet}, as by a filter, and read too. To leave them out, "
        "copy the visible rows to a new workbook."
    )
