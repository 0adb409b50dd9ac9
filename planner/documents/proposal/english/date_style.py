"""Reorders the dates of a finished proposal for readers who write the month first.

This comes last, because edits are matched by their text. Only dates with the name of a month are
recognized. Times are formatted where they are written.
"""

import re

from planner.core.formatting import MONTHS
from planner.documents.content.document import Document, change_texts
from planner.offers.schema import Offer

MONTH = "|".join((*MONTHS, *(name[:3] for name in MONTHS)))
DAY = r"(?:[12][0-9]|3[01]|[1-9])"
# Without a year, a capital letter after the month is more likely an address, as in 12 May Street.
DATE = re.compile(
    rf"(?<![\w.,:/-])(?P<days>{DAY}(?:(?:\sto\s|\sand\s|[\u2013-]){DAY})?)[ \u00a0]"
    rf"(?P<month>{MONTH})\b(?:[ \u00a0](?P<year>20[0-9][0-9])\b|(?! [A-Z]))"
)
# Attributes and text areas are left alone, because forms post them back.
TEXT_BETWEEN_TAGS = re.compile(r"(?<=>)[^<]+(?=<(?!/textarea))")


def month_first(text: str) -> str:
    """Turn "22 to 24 March 2027" into "March 22 to 24, 2027"."""
    return DATE.sub(_reorder, text)


def _reorder(match: re.Match[str]) -> str:
    year = f", {match['year']}" if match["year"] else ""
    return f"{match['month']}\u00a0{match['days']}{year}"


def with_date_style(document: Document, offer: Offer) -> Document:
    return change_texts(document, month_first) if offer.has_month_first else document


def html_with_date_style(html: str, offer: Offer) -> str:
    if not offer.has_month_first:
        return html
    return TEXT_BETWEEN_TAGS.sub(lambda text: month_first(text[0]), html)
