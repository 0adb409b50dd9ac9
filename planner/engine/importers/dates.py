"""Parser for dates in the formats that people type and spreadsheets export."""

import datetime
import re
from collections.abc import Iterable

from planner.engine.core.text.formatting import day
from planner.engine.importers.column_headers import plain_header

NOT_A_DATE = "must be a date such as 2025-11-30"
FIRST_DAY = datetime.date(1899, 12, 30)  # day 0 in Excel
_MONTH_PREFIXES = (
    "jan, feb fev, mar, apr avr, may mai, jun juin, jul juil, aug aou, sep, oct okt, nov, dec dez"
)
MONTHS = {
    name: month
    for month, names in enumerate(_MONTH_PREFIXES.split(","), 1)
    for name in names.split()
}
_YEAR = r"(?P<year>[0-9]{4}|[0-9]{2})"
_LETTER = r"[^\W\d_]"
_COMPACT = re.compile(r"(20[0-9]{2})([0-9]{2})([0-9]{2})")  # 20251130
_YEAR_FIRST = re.compile(r"([0-9]{4})[-/.]([0-9]{1,2})[-/.]([0-9]{1,2})(?:[T ].*)?")  # 2025-11-30
_YEAR_LAST = re.compile(  # 30.11.2025 or 11/30/25
    r"(?P<first>[0-9]{1,2})(?P<separator>[-/.])(?P<second>[0-9]{1,2})(?P=separator)"
    rf"{_YEAR}(?: .*)?"
)
_WITH_MONTH_NAME = re.compile(  # 30-Nov-25 or Sunday, November 30th, 2025
    rf"(?:{_LETTER}+, )?"
    r"(?:(?P<day_before>[0-9]{1,2})(?:st|nd|rd|th|er)?[-. ]*)?"
    rf"(?P<month>{_LETTER}{{3,}})[-. ]*"
    r"(?:(?P<day_after>[0-9]{1,2})(?:st|nd|rd|th)?,? )?"
    rf"{_YEAR}"
)


def day_comes_first(texts: Iterable[str]) -> bool | None:
    """Return whether a column's dates put the day first, as in 13/11/2025, or None if unclear."""
    matches = (_YEAR_LAST.fullmatch(text.strip()) for text in texts)
    orders = {_is_day_first(match) for match in matches if match} - {None}
    return orders.pop() if len(orders) == 1 else None


def read_date(text: str, *, day_first: bool | None = None) -> str:
    """Parse a date and return it in ISO format.

    Raise ``ValueError`` if the date is invalid, or if it is ambiguous (such as 11/3/2025) and
    ``day_first`` is None. The message is worded to follow the field name.
    """
    text = text.strip()
    if re.fullmatch(r"[3-7][0-9]{4}", text):  # an Excel serial date, 1982 or later
        return (FIRST_DAY + datetime.timedelta(days=int(text))).isoformat()
    if match := _COMPACT.fullmatch(text) or _YEAR_FIRST.fullmatch(text):
        return _iso(*match.groups())
    if match := _YEAR_LAST.fullmatch(text):
        return _read_year_last(match, default_day_first=day_first)
    if match := _WITH_MONTH_NAME.fullmatch(text):
        return _read_with_month_name(match)
    raise ValueError(NOT_A_DATE)


def _is_day_first(match: re.Match[str]) -> bool | None:
    """Return whether a match of ``_YEAR_LAST`` starts with the day, or None if that is unclear."""
    if match["separator"] == "." or int(match["first"]) > 12:
        return True
    return False if int(match["second"]) > 12 else None


def _read_year_last(match: re.Match[str], *, default_day_first: bool | None) -> str:
    first, second, year = match.group("first", "second", "year")
    day_first = _is_day_first(match)
    if day_first is None:
        day_first = default_day_first
    if day_first is None and first != second:
        us_date = _iso(year, first, second)
        uk_date = _iso(year, second, first)
        raise ValueError(
            f"could mean {day(us_date)} or {day(uk_date)}. Enter the date as {us_date} or {uk_date}"
        )
    return _iso(year, second, first) if day_first else _iso(year, first, second)


def _read_with_month_name(match: re.Match[str]) -> str:
    name = plain_header(match["month"])
    month = MONTHS.get(name[:4]) or MONTHS.get(name[:3])
    days = [text for text in match.group("day_before", "day_after") if text]
    if month is None or len(days) != 1:
        raise ValueError(NOT_A_DATE)
    return _iso(match["year"], str(month), days[0])


def _iso(year: str, month: str, day: str) -> str:
    try:
        full = int(year) + (2000 if len(year) == 2 else 0)
        return datetime.date(full, int(month), int(day)).isoformat()
    except ValueError:
        raise ValueError(NOT_A_DATE) from None
