"""Tests for parsing dates in the formats that spreadsheets produce."""

import datetime

import pytest
from hypothesis import given, settings, strategies as st

from planner.engine.importers.dates import day_comes_first, read_date

FORMS = (
    "%Y-%m-%d",
    "%Y/%m/%d",
    "%d.%m.%Y",
    "%d-%b-%y",
    "%d %B %Y",
    "%B %d, %Y",
    "%Y-%m-%d 00:00:00",
)


@settings(max_examples=80)
@given(st.dates(datetime.date(2000, 1, 1), datetime.date(2099, 12, 31)), st.sampled_from(FORMS))
def test_date_round_trips_through_every_unambiguous_format(date, form):
    assert read_date(date.strftime(form)) == date.isoformat()


@pytest.mark.parametrize(
    ("text", "date"),
    [
        ("13/11/2025", "2025-11-13"),
        ("11/13/2025", "2025-11-13"),
        ("3/3/2025", "2025-03-03"),
        ("3.11.25", "2025-11-03"),
        ("45964", "2025-11-03"),
        ("3. M\u00e4rz 2025", "2025-03-03"),
        ("3 ao\u00fbt 2025", "2025-08-03"),
        ("3 juillet 2025", "2025-07-03"),
        ("1er mars 2025", "2025-03-01"),
        ("Monday, November 3rd, 2025", "2025-11-03"),
        ("20251103", "2025-11-03"),
    ],
)
def test_unambiguous_date_is_parsed_in_various_formats_and_languages(text, date):
    assert read_date(text) == date


def test_ambiguous_date_is_rejected_with_message_naming_both_possible_dates():
    with pytest.raises(ValueError, match="Enter the date as 2025-11-03 or 2025-03-11") as asked:
        read_date("11/3/2025")

    assert "could mean 3 November 2025 or 11 March 2025" in str(asked.value)


def test_day_month_order_is_inferred_from_other_dates_in_column():
    assert day_comes_first(["11/3/2025", "11/13/2025"]) is False
    assert day_comes_first(["11/3/2025", "13/11/2025"]) is True
    assert day_comes_first(["11/13/2025", "13/11/2025"]) is None
    assert read_date("11/3/2025", day_first=False) == "2025-11-03"


@pytest.mark.parametrize("text", ["", "soon", "2025-13-01", "31.02.2025", "2025", "May 2025"])
def test_invalid_date_is_rejected_with_message_showing_valid_example(text):
    with pytest.raises(ValueError, match="such as 2025-11-30"):
        read_date(text)
