"""The ways in which a quote names its currency."""

from typing import NamedTuple


class Currency(NamedTuple):
    """``format_text`` is what the ``cell_format`` prints beside a number."""

    code: str
    words: tuple[str, ...]
    amounts: tuple[str, ...]
    cell_format: str
    format_text: str


# A plain "$" or "kr" is missing, because no reader can tell whose dollars or crowns they are.
CURRENCIES = [
    Currency(
        "USD",
        ("US Dollar", "U.S. dollars", "United States Dollars"),
        ("US${}", "USD {}", "${} USD"),
        "[$$-409]#,##0.00",
        "US$",
    ),
    Currency(
        "CAD",
        ("Canadian Dollar", "Canadian dollars", "Canadian funds"),
        ("C${}", "CA${}", "{} CAD"),
        "[$CAD] #,##0.00",
        "CAD",
    ),
    Currency(
        "EUR",
        ("Euro", "euros", "EURO"),
        ("\u20ac{}", "{} \u20ac", "{} EUR"),
        "#,##0.00 [$\u20ac-407]",
        "\u20ac",
    ),
    Currency(
        "GBP",
        ("Pound Sterling", "British pounds", "Sterling"),
        ("\u00a3{}", "GBP {}"),
        "[$\u00a3-809]#,##0.00",
        "\u00a3",
    ),
    Currency("CHF", ("Swiss Franc", "Schweizer Franken"), ("CHF {}",), '"CHF" #,##0.00', "CHF"),
    Currency("AUD", ("Australian Dollar",), ("A${}", "AUD {}"), "[$AUD] #,##0.00", "AUD"),
    Currency("SEK", ("Swedish Krona", "svenska kronor"), ("{} SEK",), '#,##0.00 "SEK"', "SEK"),
]
# A quote in another currency is refused if it says so in one of these places.
STATEMENTS = ["label", "header", "amounts", "currency column"]
# Here the page may ask instead, because a total in another currency can be only for information.
HINTS = ["total", "note", "format"]
LABELS = [
    "Currency: {}",
    "Currency|{}",
    "Quote currency:||{}",
    "Quote no.|Q-20417|Currency|{}",
    "Quote|Valid for|Currency\nQ-20417|One month|{}",
    "W\u00e4hrung: {}",
    "Devise :|{}",
]
NOTES = [
    "All prices are in {}.",
    "Prices in {}, excluding tax",
    "All amounts are quoted in {} and are valid for 30 days.",
    "Alle Preise in {} zzgl. MwSt.",
]
# These mention another currency on a quote that is in the proposal's.
ASIDES = [
    "Prices may change with the {} exchange rate.",
    "Payments in {} go to our second bank account.",
    "Currency fluctuations against the {} may change these prices.",
]
