"""Reorders the dates of a finished proposal for readers who write the month first.

This comes last, because edits are matched by their text. Only dates with the name of a month are
recognized, and not those in the fields that users type. Times are formatted where they are
written.
"""

import re
from collections.abc import Callable, Iterable
from html import escape

from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import MONTHS
from planner.engine.documents.content.document import Document, change_texts
from planner.engine.documents.proposal.typed_texts import typed_texts
from planner.engine.offers.schema import Offer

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


def with_date_style(document: Document, offer: Offer, plans: Iterable[Plan] = ()) -> Document:
    if not offer.has_month_first:
        return document
    return change_texts(document, _reorder_around(typed_texts(offer, plans)))


def html_with_date_style(
    html: str, offer: Offer, plans: Iterable[Plan] = (), others: Iterable[str] = ()
) -> str:
    """Reorder the dates on a page, which may show ``others`` among the texts that users typed."""
    if not offer.has_month_first:
        return html
    reorder = _reorder_around(map(escape, (*typed_texts(offer, plans), *others)))
    return TEXT_BETWEEN_TAGS.sub(lambda text: reorder(text[0]), html)


def _reorder_around(typed: Iterable[str]) -> Callable[[str], str]:
    """Return ``month_first`` for all but the ``typed`` texts, however their lines are broken."""
    lines = {line for text in typed for line in text.splitlines() if DATE.search(line)}
    if not lines:
        return month_first
    patterns = (r"\s+".join(map(re.escape, line.split())) for line in lines)
    longest_first = "|".join(sorted(patterns, key=len, reverse=True))
    kept = re.compile(rf"(?<!\w)({longest_first})(?!\w)")

    def reorder(text: str) -> str:
        parts = kept.split(text)
        parts[::2] = map(month_first, parts[::2])
        return "".join(parts)

    return reorder
