"""The fields for closed dates and for the region of public holidays."""

import re
from collections.abc import Iterable
from itertools import count
from typing import Any

from django import forms

from planner.core.public_holidays import region_fault
from planner.importers.dates import read_date
from planner.schema import ClosedDates
from planner.schema.fields import normalize_line
from planner.schema.work import MAX_CLOSED_DATES
from planner.web.forms.fields import ParsedField

EXAMPLE = "Freeze: 2027-12-20 to 2028-01-07"
MAX_NAME_LENGTH = 190  # which leaves room for the number of a repeated name
DATE = (
    r"\d{4}[-/.]\d\d?[-/.]\d\d?|\d\d?[-/.]\d\d?[-/.](?:\d{4}|\d\d)"
    r"|\d\d?\.? [^\W\d]{3,9}\.? \d{4}|[^\W\d]{3,9}\.? \d\d?,? \d{4}"
)
UNTIL = r"(?:to|until|through)\b|[-\u2013\u2014]|\.\."
# Only a name before a colon may have digits. Elsewhere, they could be part of a date.
LINE = re.compile(
    r"(?:(?P<name>.+): ?|(?P<name_before>[^\d:]+?),? )??"
    rf"(?:from )?(?P<first>{DATE})(?: ?(?:{UNTIL}) ?(?P<last>{DATE}))?"
    r"(?:[:,;]? (?P<name_after>\D+))?",
    re.IGNORECASE,
)
OPEN_ENDED = re.compile(
    rf"\b(?:from|after|before|onwards?)\b|\b(?:{UNTIL})(?!\w)| - ", re.IGNORECASE
)


def holidays_field(purpose: str, **options: Any) -> ParsedField:
    return ParsedField(
        read=_read_region,
        label="Public holidays",
        required=False,
        help_text=f"{purpose} Enter the ISO code of a region, such as DE-BY, GB-ENG or US-TX. "
        "A country alone, such as NL, gives only its national holidays.",
        **options,
    )


def _read_region(text: str) -> str:
    region = normalize_line(text).upper()
    if fault := region_fault(region):
        raise ValueError(fault)
    return region


def closed_dates_field() -> ParsedField:
    return ParsedField(
        read=_read_closed_dates,
        label="Closed dates",
        required=False,
        empty=(),
        widget=forms.Textarea({"rows": 3}),
        help_text=f"Write one day or period per line, as in “{EXAMPLE}”. The name is optional.",
    )


def show_closed_dates(periods: Iterable[ClosedDates]) -> str:
    lines = []
    for closed in periods:
        days = " to ".join(filter(None, (closed.first_day, closed.last_day)))
        lines.append(f"{closed.name}: {days}")
    return "\n".join(lines)


def _read_closed_dates(text: str) -> tuple[ClosedDates, ...]:
    periods: dict[str, ClosedDates] = {}
    for number, line in enumerate(map(normalize_line, text.splitlines()), 1):
        if not line:
            continue
        if len(periods) == MAX_CLOSED_DATES:
            raise ValueError(f"can have at most {MAX_CLOSED_DATES} lines")
        try:
            name, first_day, last_day = _read_line(" ".join(line.split()))
        except ValueError as error:
            raise ValueError(f"in line {number} {error}") from None
        unique_name, repeats = name, count(2)
        while unique_name.casefold() in periods:
            unique_name = f"{name} ({next(repeats)})"
        closed = ClosedDates(name=unique_name, first_day=first_day, last_day=last_day)
        periods[unique_name.casefold()] = closed
    return tuple(periods.values())


def _read_line(line: str) -> tuple[str, str, str | None]:
    match = LINE.fullmatch(line) if len(line) <= 2 * MAX_NAME_LENGTH else None
    days = line.removeprefix(match["name"] or "") if match else line
    if match is None or (not match["last"] and OPEN_ENDED.search(days)):
        raise ValueError(f"must be one complete date or period, as in “{EXAMPLE}”")
    name = " ".join(filter(None, match.group("name", "name_before", "name_after"))).strip()
    if len(name) > MAX_NAME_LENGTH:
        raise ValueError(f"can have a name of at most {MAX_NAME_LENGTH} characters")
    last_day = read_date(match["last"]) if match["last"] else None
    return name or "Closed", read_date(match["first"]), last_day
