"""Parses and formats amounts of money as integer cents, with an optional currency."""

import re

from planner.engine.core.countries import COUNTRIES
from planner.engine.core.text.amounts import DIRECTION_MARKS, possible_values, unambiguous_text

MAX_CENTS = 10**12  # ten billion currency units
SIGNS = {
    "US$": "USD",
    "A$": "AUD",
    "AU$": "AUD",
    "C$": "CAD",
    "CA$": "CAD",
    "NZ$": "NZD",
    "S$": "SGD",
    "HK$": "HKD",
    "MX$": "MXN",
    "$": "USD",
    "\u20ac": "EUR",
    "\u00a3": "GBP",
    "\u20b9": "INR",
    "\u20aa": "ILS",
    "\u20a6": "NGN",
    "\u20b1": "PHP",
    "\u062f.\u0625": "AED",
    "\u0631.\u0633": "SAR",
    "\ufdfc": "SAR",
}
LETTER_SIGNS = {  # A sign with a period comes before the same sign without it.
    "Dhs": "AED",
    "Dh": "AED",
    "SFr.": "CHF",
    "Fr.": "CHF",
    "K\u010d": "CZK",
    "Ft": "HUF",
    "Rs.": "INR",
    "Rs": "INR",
    "KSh": "KES",
    "Ksh": "KES",
    "RM": "MYR",
    "z\u0142": "PLN",
    "lei": "RON",
    "SR": "SAR",
    "kr.": "SEK",
    "kr": "SEK",
    "R": "ZAR",
}
CODES = SIGNS | LETTER_SIGNS
CURRENCIES = frozenset(country.currency for country in COUNTRIES.values())
# The currencies that have no minor unit in ISO 4217. A change would alter accepted totals.
WITHOUT_CENTS = frozenset({
    "BIF", "CLP", "DJF", "GNF", "ISK", "JPY", "KMF", "KRW",
    "PYG", "RWF", "UGX", "VND", "VUV", "XAF", "XOF", "XPF",
})  # fmt: skip
UNCLEAR_CROWNS = "Enter DKK, NOK or SEK, because “kr” can be any of them."
CROWNS = frozenset({"DKK", "NOK", "SEK"})
DOLLARS = frozenset(code for sign, code in SIGNS.items() if sign.endswith("$"))
# These may touch the number. Any other code needs a space, or a part number would be an amount.
_WORDS = (*LETTER_SIGNS, *sorted(CURRENCIES))
_WORD = r"(?<![^\W\d])(?:" + "|".join(map(re.escape, _WORDS)) + r")(?![^\W\d]|\$)"
CURRENCY = re.compile("|".join((*map(re.escape, SIGNS), _WORD, r"\b(?!VAT|TVA|GST)[A-Z]{3}\b")))
_PRICE = re.compile(
    r"pri[cx]|preis|cost|kosten|co[u\u00fb]t|rate|tarif|satz|betrag|amount|montant|\b[ev]k\b",
    re.IGNORECASE,
)
# At the end of a column header: "Price (EUR)", "Preis in €", "Price, USD".
_IN_HEADER = re.compile(rf"[\s,:/-]*(?:\bin\s+|\ben\s+)?[(\[]?\s*({CURRENCY.pattern})\s*[)\]]?$")
_NO_CENTS = re.compile(r"(?<=[0-9])\s*[.,][-\u2013\u2014]+$")  # 14.000,-
ROUNDING_TOLERANCE = 1e-3  # in cents; covers the floating-point error up to MAX_CENTS


def currency_in(text: str, expected: str | None = None) -> str:
    """Return the code of the currency in ``text``, such as EUR for ``€ 100``, or "" if none."""
    match = CURRENCY.search(text)
    if match and match[0] == "$" and expected in DOLLARS:
        code = currency_in(text[match.end() :])
        return code if code in DOLLARS else expected
    if match and has_crown_sign(match[0]) and expected in CROWNS:
        return expected
    return CODES.get(match[0], match[0]) if match else ""


def has_crown_sign(text: str) -> bool:
    """Return whether ``text`` has the sign "kr", which does not say which currency it is."""
    match = CURRENCY.search(text)
    return match is not None and match[0].startswith("kr")


def without_currency(text: str) -> str:
    """Strip the currency from an amount, and any dash that stands for zero cents."""
    return _NO_CENTS.sub("", CURRENCY.sub("", text.translate(DIRECTION_MARKS)).strip())


def split_currency(header: str) -> tuple[str, str]:
    """Split a price column header such as ``Price (EUR)`` into its title and currency code.

    The currency is "" if the header has none or is not about a price.
    """
    match = _IN_HEADER.search(header.strip())
    bare = header.strip()[: match.start()] if match else ""
    if match is None or not _PRICE.search(bare):  # such as "Total RAM"
        return header, ""
    return (header, "") if has_crown_sign(match[1]) else (bare, CODES.get(match[1], match[1]))


def read_currency(text: str) -> str:
    """Parse a currency code or symbol into three capital letters, or raise ``ValueError``."""
    text = text.strip()
    text = text if has_crown_sign(text) else CODES.get(text, text)
    if len(text) != 3 or not (text.isascii() and text.isalpha()):
        raise ValueError("must be a three-letter code, such as EUR")
    return text.upper()


def read_cents(text: str) -> int:
    """Parse an amount such as ``15,480.50``, ``15.480,50 EUR`` or ``15'480`` into cents.

    A comma or period followed by three digits is a thousands separator. Raise ``ValueError`` with a
    message that is meant to follow the field's name.
    """
    figures = without_currency(text)
    values = possible_values(figures)
    if not values:
        unread = re.search(r"[^\d\s.,'-]+", figures) if re.search(r"\d", figures) else None
        advice = f". Remove “{unread[0]}”" if unread else ""
        raise ValueError(f"must be an amount, such as 15,480.50{advice}")
    cents = values[0] * 100
    if cents > MAX_CENTS:
        raise ValueError(f"must not exceed {MAX_CENTS // 100:,}")
    if abs(cents - round(cents)) > ROUNDING_TOLERANCE:
        raise ValueError("must have no more than two decimal places")
    return round(cents)


def with_decimal_sign(text: str, sign: str) -> str:
    """Rewrite an amount such as 4.375 so that a column's decimal ``sign`` cannot be misread."""
    figures = without_currency(text)
    values = possible_values(figures, sign)
    if not sign or not values or values[0] == possible_values(figures)[0]:
        return text
    return text.replace(figures, unambiguous_text(values[0]))


def cents_text(cents: int) -> str:
    """Format cents as an amount, omitting zero cents: ``15,480`` or ``15,480.50``."""
    units, fraction = divmod(cents, 100)
    return f"{units:,}.{fraction:02}" if fraction else f"{units:,}"
