"""Finds the currencies that a quote names, whether in codes, signs or words."""

import re
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from planner.engine.core.text.money import CURRENCIES, CURRENCY, LETTER_SIGNS, currency_in
from planner.engine.importers.quotes import Columns, Quote, QuoteRow

# A plain dollar or crown becomes its sign, which stands for whichever one the proposal has.
NAMES = {
    "USD": r"(?:U\.?S\.?|United States|American)[ -]?(?:dollars?|funds|\$)"
    r"|dollars? (?:US|am[e\u00e9]ricains?)",
    "CAD": r"Canadian (?:dollars?|funds)|dollars? canadiens?|CDN ?\$?",
    "AUD": r"Australian dollars?",
    "NZD": r"(?:New Zealand|NZ) dollars?",
    "SGD": r"Singapore dollars?",
    "HKD": r"Hong Kong dollars?",
    "$": r"dollars?",
    "EUR": r"(?<=\b[ie]n )euros?|euros?(?![ -](?!pri)\w)",  # but not a "Euro plug"
    "GBP": r"(?:pounds? |(?<=\bin ))sterling|sterling(?! \w)|(?:British |UK |GB |(?<=\bin ))pounds?"
    r"|^\W*pounds?$",
    "CHF": r"Swiss francs?|(?:Schweizer )?Franken|francs? suisses?",
    "DKK": r"Danish kron\w+|danske kroner",
    "NOK": r"Norwegian kron\w+|norske kroner",
    "SEK": r"Swedish kron\w+|svenska kronor",
    "kr": r"kron[eo]r",
    "PLN": r"z[l\u0142]otys?",
    "CZK": r"korun[ay]?",
    "HUF": r"forints?",
    "RON": r"Romanian le[iu]",
    "ILS": r"shekels?",
    "INR": r"rupees?",
    "MYR": r"ringgit",
    "MXN": r"Mexican pesos?|pesos mexicanos",
    "PHP": r"Philippine pesos?",
    "ZAR": r"(?:South African|(?<=\bin)) rands?|^\W*rand$",
    "NGN": r"naira",
    "KES": r"Kenyan? shillings?",
    "AED": r"dirhams?",
    "SAR": r"riyals?",
    "BRL": r"R\$|Brazilian rea(?:l|is)",
    "JPY": r"(?:Japanese |(?<=\bin ))yen|^\W*yen$|\u00a5",
    "CNY": r"yuan|renminbi|RMB",
}
_NAME = re.compile(
    "|".join(rf"(?<![^\W\d])({words})(?![^\W\d])" for words in NAMES.values()), re.IGNORECASE
)
_KNOWN = CURRENCIES.union(NAMES)
_LABEL = re.compile(
    r"\b(?:curr(?:ency)?(?: code)?|ccy|w\u00e4hrung|devise|valuta)\b\W*", re.IGNORECASE
)
MAX_LABEL_WORDS = 4  # without a colon. A longer text is a note.
_BANK = re.compile(r"\b(?:IBAN|BIC|SWIFT)\b", re.IGNORECASE)  # An account has its own currency.
_PLAIN_NUMBER = re.compile(r"[\d.,]*")
_UNCLEAR_SIGN = re.compile(r"(?<![A-Z])\$|\bkr\b")


class QuoteCurrency(NamedTuple):
    """What a quote says about its currency, compared with the one that is expected.

    Its label, headers, amounts or totals name the ``others``. Further ones are only in the number
    formats (``formatted_as``), or ``noted`` in the given texts. ``is_named`` is true if the quote
    clearly names the expected one.
    """

    others: set[str]
    formatted_as: set[str]
    noted: dict[str, str]
    is_named: bool

    @property
    def hinted(self) -> set[str]:
        return self.formatted_as | self.noted.keys()


def find_currency(
    quote: Quote, columns: Columns, rows: Sequence[QuoteRow], expected: str
) -> QuoteCurrency:
    def others_in(texts: Iterable[str], *, in_prose: bool = False) -> set[str]:
        codes = (_currencies(text, expected, in_prose=in_prose) for text in texts)
        return set[str]().union(*codes) - {expected}

    def is_named_in(texts: list[str]) -> bool:
        clear_texts = (_UNCLEAR_SIGN.sub("", _with_codes(text)) for text in texts)
        return any(expected in _currencies(text, expected) for text in clear_texts)

    stated = [*_labels(quote, range(quote.body.start)), *_cost_texts(quote, columns, rows)]
    footers = [row.name for row in rows if row.is_total and not row.is_hidden]
    footers += _labels(quote, quote.body)
    if not is_named_in(stated + footers):  # Otherwise, another total is only for information.
        stated += footers
    formats = [text for column, text in quote.sheet.format_texts if column in columns.costs]
    notes = list(_notes(quote, columns))
    noted: dict[str, str] = {}
    for text in notes:
        noted = dict.fromkeys(others_in([text], in_prose=True), text) | noted
    is_named = is_named_in(stated + notes + formats)
    return QuoteCurrency(others_in(stated), others_in(formats), noted, is_named)


def _with_codes(text: str) -> str:
    if _PLAIN_NUMBER.fullmatch(text):  # Most cells are, and the search for names is slow.
        return text
    codes = list(NAMES)
    return _NAME.sub(lambda match: f" {codes[(match.lastindex or 1) - 1]} ", text)


def _currencies(text: str, expected: str, *, in_prose: bool = False) -> set[str]:
    """Return the currencies in a text. In prose, "SR" or "Ft" is far more often something else."""
    text = _with_codes(text)
    codes = set()
    for match in CURRENCY.finditer(text):
        if not (in_prose and match[0] in LETTER_SIGNS):
            codes.add(currency_in(text[match.start() :], expected))
    return codes & _KNOWN  # but not "NET"


def _labels(quote: Quote, indexes: range) -> Iterator[str]:
    """Yield what follows a label such as "Currency" in some rows, or else what is below it."""
    for index in indexes:
        cells = quote.cells[index]
        if index in quote.sheet.hidden_rows or any(map(_BANK.search, cells)):
            continue
        for column, text in enumerate(cells):
            match = _LABEL.search(text)
            if match is None or (":" not in match[0] and len(text.split()) > MAX_LABEL_WORDS):
                continue
            if index == quote.body.start - 1:
                yield from (quote.cells[row][column] for row in quote.body)
            following = (text[match.end() :], *cells[column + 1 :])
            value = _with_codes(next(filter(None, following), "")).strip()
            if currency := CURRENCY.match(value):
                yield value if len(value.split()) <= 2 else currency[0]
            elif match.end() == len(text) and index + 1 < len(quote.cells):
                yield quote.cells[index + 1][column]


def _cost_texts(quote: Quote, columns: Columns, rows: Sequence[QuoteRow]) -> Iterator[str]:
    """Yield the costs, their headers, and any currency that has a cell of its own beside them."""
    indexes = [row.index for row in rows if row.is_item or not row.is_hidden]
    for column in columns.costs:
        yield quote.headers[column]
        for index in indexes:
            if quote.numbers[index][column]:
                cells = quote.cells[index]
                yield cells[column]
                yield from _KNOWN.intersection(cells[max(0, column - 1) : column + 2])


def _notes(quote: Quote, columns: Columns) -> Iterator[str]:
    """Yield the texts above the header, and those in the rows without a quantity."""
    for index, cells in enumerate(quote.cells):
        has_quantity = columns.quantity is not None and quote.numbers[index][columns.quantity]
        is_item = index in quote.body and has_quantity
        if not (is_item or index == quote.body.start - 1 or index in quote.sheet.hidden_rows):
            numbers = quote.numbers[index] if index in quote.body else [None] * quote.width
            yield from (text for text, number in zip(cells, numbers, strict=True) if number is None)
