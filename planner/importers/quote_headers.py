"""Tells from its header what a column of a quote may hold."""

import re

from planner.importers.column_headers import split_words
from planner.importers.quotes import Quote


def _words(pattern: str) -> re.Pattern[str]:
    return re.compile(pattern, re.IGNORECASE)


NAME = _words(r"descr|bezeichnung|beschreibung|d[e\u00e9]signation|omschrijving")
PRICE = _words(r"pri[cxjs]|preis|cena|cost|each|\bnet|\bek\b")
TOTAL = _words(r"totaa?l|\bext|gesamt|amount|montant|summe|betrag")
DISCOUNT = _words(r"disc(?!ounted)|rabat|remise|korting|saving")
TAX = _words(r"\b(?:vat|gst|tax|tva|mwst|ust|btw|ttc|brutto|gross)\b")
WITHOUT = _words(r"\b(?:ex|ex[ck]l\w*|before|ohne|zzgl|hors)\b")
AFTER = _words(r"\b(?:after|nach|apr[e\u00e8]s)\b")
NET = _words(r"\bnet|\bafter\b|discounted|special|dealer|reseller|\bek\b|\b(?:your|ihr|buy) pr")
NO_COST = _words(
    r"list|msrp|rrp|uvp|catalog|retail|public|\bsell|sales|margin|\bin[ck]l?\b|weight|gewicht|poids"
    r"|\bkg\b|\blbs?\b"
)
HAS_CENTS = re.compile(r"[.,]\d\d\b")


def says(quote: Quote, column: int, words: re.Pattern[str]) -> bool:
    return words.search(split_words(quote.headers[column])) is not None


def is_tax(quote: Quote, column: int) -> bool:
    header = quote.headers[column]  # Splitting its words would break up "MwSt".
    return TAX.search(header) is not None and not says(quote, column, WITHOUT)


def is_discount(quote: Quote, column: int) -> bool:
    return says(quote, column, DISCOUNT) and not says(quote, column, AFTER)


def may_be_cost(quote: Quote, column: int) -> bool:
    return not (says(quote, column, NO_COST) or is_discount(quote, column) or is_tax(quote, column))


def is_money(quote: Quote, column: int) -> bool:
    texts = (quote.cells[row][column] for row in quote.body if quote.numbers[row][column])
    return says(quote, column, PRICE) or any(map(HAS_CENTS.search, texts))
