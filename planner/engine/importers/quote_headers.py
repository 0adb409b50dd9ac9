"""Tells from its header what a column of a quote may hold."""

import re

from planner.engine.importers.column_headers import split_words
from planner.engine.importers.quotes import Quote


def _words(pattern: str) -> re.Pattern[str]:
    return re.compile(pattern, re.IGNORECASE)


NAME = _words(r"descr|bezeichnung|beschreibung|d[e\u00e9]signation|omschrijving")
PRICE = _words(r"pri[cxjs]|preis|cena|cost|each|\bnet|\bek\b")
TOTAL = _words(r"totaa?l|\bext|gesamt|amount|montant|summe|betrag|importe")
DISCOUNT = _words(r"disc(?!ounted)|rabat|remise|korting|saving|descuento|\bdto\b|sconto|nachlass")
TAX = _words(r"\b(?:vat|gst|tax|tva|mwst|ust|btw|iva|moms|ttc|brutto|gross)\b")
WITHOUT = _words(r"\b(?:ex|ex[ck]l\w*|before|ohne|zzgl|hors)\b")
AFTER = _words(r"\b(?:after|nach|apr[e\u00e8]s)\b")
NET = _words(r"\bnet(?:t?o\w*)?\b|\bafter\b|discounted|\bek\b")
# Every word in the header of another price, unlike "Cost center" or "Delivery cost"
PRICE_WORDS = _words(
    r"\w*pr(?:ice|eis|ix|ijs|ecio)|cena|cost|net(?:t?o\w*)?|unit|each|ext(?:ended)?|line|total|amount"
    r"|gesamt|betrag|ek|your|ihr|buy|special|bid|deal(?:er)?|reseller|after|discount(?:ed)?|po"
    r"|rabacie|importe|value|(?-i:[A-Z]{3})"
)
NO_COST = _words(
    r"list|msrp|rrp|uvp|pvp|catalog|retail|public|\bsell|sales|margin|\bin[ck]l?\b|weight|gewicht|poids"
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


def is_price(quote: Quote, column: int) -> bool:
    """Return whether a column is headed as the price of the item itself."""
    words = re.findall(r"[^\W\d]+", split_words(quote.headers[column]))
    is_headed = says(quote, column, PRICE) or says(quote, column, NET)
    return is_headed and all(map(PRICE_WORDS.fullmatch, words))


def is_money(quote: Quote, column: int) -> bool:
    texts = (quote.cells[row][column] for row in quote.body if quote.numbers[row][column])
    return says(quote, column, PRICE) or any(map(HAS_CENTS.search, texts))
