"""Registry of proposal languages, each implemented by a package with the same functions."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass

from planner.engine.documents.content.document import Document
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.excel import PriceSheet
from planner.engine.documents.proposal import english
from planner.engine.documents.proposal.english.standard_texts import TEXTS
from planner.engine.documents.proposal.facts import Facts
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.documents.proposal.standard_texts import StandardTexts
from planner.engine.offers.open_prices import OpenPrice
from planner.engine.offers.schema import Offer


@dataclass(frozen=True, slots=True)
class Language:
    """The standard texts and rendering functions for one proposal language.

    ``money`` formats cents in a currency, and None as a missing price. ``open_price`` explains why
    a price is missing, and ``open_total`` is the heading for those explanations.
    ``optional_chapters`` returns the chapters that may be omitted. ``is_recommended`` returns
    whether there is a reason to recommend an option.
    """

    texts: StandardTexts
    placeholder_values: Callable[[Offer, Facts], Mapping[str, str]]
    document: Callable[[Proposal, DocumentInfo, str], Document]
    price_sheet: Callable[[Proposal], PriceSheet]
    money: Callable[[int | None, str | None], str]
    open_total: str
    open_price: Callable[[Offer, OpenPrice], str]
    is_recommended: Callable[[Proposal], bool]
    optional_chapters: Callable[[Proposal], Mapping[str, str]]


LANGUAGES = {
    "en": Language(
        TEXTS,
        english.placeholder_values,
        english.document,
        english.price_sheet,
        english.money,
        english.OPEN_TOTAL,
        english.open_price,
        english.is_recommended,
        english.optional_chapters,
    ),
}
