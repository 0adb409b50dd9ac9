"""Formats numbers, dates, money and lists for the English proposal text."""

import datetime
import re
from collections.abc import Sequence

from planner.engine.core.text import formatting
from planner.engine.core.text.formatting import MONTHS
from planner.engine.documents.proposal.facts import Facts
from planner.engine.offers.prices import (
    discount,
    has_monthly_lines,
    known_sum,
    lines_of,
    tax_amount,
    total,
    vat,
)
from planner.engine.offers.schema import Offer, Tax
from planner.engine.rules import Level

ONE_LINE = 38  # characters per line of the title on page 1
MAX_TITLES = 4  # finding titles to list
MINUS = "\u2212"
GIB_IN_A_TIB = 1024
OPEN = "not priced"  # shown for an amount that is not known yet
DISCOUNT_GROUPS = {"hardware": "hardware", "licences": "licenses", "services": "services"}
# fmt: off
NUMBERS = (
    "no", "one", "two", "three", "four", "five", "six",
    "seven", "eight", "nine", "ten", "eleven", "twelve",
)
# fmt: on
# Spaces that must not break, as in "EUR 9,000", "20%" and "12 January".
TOGETHER = re.compile(
    r"(?<=\b[A-Z]{3}) (?=\d)|"
    rf"(?<=\d) (?=%|[GT]i?B\b|[GM]bit/s|(?:{'|'.join(name[:3] for name in MONTHS)}))"
)


def number(value: int) -> str:
    """Format a number for running text, spelling it out up to twelve."""
    return NUMBERS[value] if value < len(NUMBERS) else f"{value:,}"


def count_with_noun(value: int, singular: str, plural: str = "") -> str:
    """Format a number with a singular or plural noun, such as "six servers"."""
    plural = plural or f"{singular}s"
    return f"{number(value)} {singular if value == 1 else plural}"


def vms(count: int) -> str:
    """Format a number of VMs for running text, such as "eight VMs" or "11 VMs"."""
    return count_with_noun(count, "VM") if count < 10 else f"{count:,} VMs"


def sentence(text: str) -> str:
    """Capitalize the first letter of the text, leaving the rest unchanged."""
    return text[:1].upper() + text[1:]


def short_date(day: datetime.date | str) -> str:
    parsed = datetime.date.fromisoformat(day) if isinstance(day, str) else day
    return f"{parsed.day} {month(parsed)[:3]}"


def month(day: datetime.date) -> str:
    return MONTHS[day.month - 1]


def amount(cents: int | None, *, exact: bool = False) -> str:
    """Format cents without a currency, such as "15,480".

    Decimals are shown only if they are nonzero or ``exact`` is true.
    """
    if cents is None:
        return OPEN
    text = f"{abs(cents) // 100:,}"
    if exact or cents % 100:
        text += f".{abs(cents) % 100:02}"
    return f"{MINUS}{text}" if cents < 0 else text


def money(cents: int | None, currency: str | None, *, exact: bool = False) -> str:
    text = amount(cents, exact=exact)
    return f"{currency} {text}" if currency and cents is not None else text


def has_cents(offer: Offer) -> bool:
    """Return whether any price has cents, so that amounts in all options need two decimals."""
    lines = ((line, key) for key in offer.keys for line in lines_of(offer, key))
    amounts = [cents for line, key in lines for cents in (line.unit_price_cents, line.cents(key))]
    amounts += (discount(offer, key) for key in offer.keys)
    return any((cents or 0) % 100 for cents in amounts)


def has_cents_with_tax(offer: Offer) -> bool:
    """Return ``has_cents`` for tables only. Sentences must stay, because edits refer to them."""
    taxes = (tax_amount(offer, key, tax) for key in offer.keys for tax in offer.taxes)
    return has_cents(offer) or any((cents or 0) % 100 for cents in taxes)


def discount_name(offer: Offer) -> str:
    if offer.discount_cents:
        group = offer.discount_group
        return f"Discount on {DISCOUNT_GROUPS[group]}" if group else "Discount"
    return f"Discount ({discount_rate(offer)})"


def discount_rate(offer: Offer) -> str:
    """Return a phrase such as "5%" or "5% on services"."""
    rate = percent(offer.discount_percent or 0)
    if offer.discount_cents:
        rate = money(offer.discount_cents, offer.currency)
    return f"{rate} on {DISCOUNT_GROUPS[offer.discount_group]}" if offer.discount_group else rate


def discount_amount(offer: Offer, key: str, *, exact: bool) -> str:
    """Format the discount on the option ``key`` as a negative amount."""
    cents = discount(offer, key)
    return amount(None if cents is None else -cents, exact=exact)


def price_with_vat(offer: Offer, key: str) -> str:
    """Format the total price of the option ``key``, and then with any tax that is charged."""
    cents = total(offer, key)
    tax = vat(offer, key)
    if cents is None:
        return OPEN
    text = excluding(offer, money(cents, offer.currency))
    if tax is not None and offer.charged_taxes:
        text += f", {including(offer, amount(cents + tax))}"
    return text


def excluding(offer: Offer, text: str, separator: str = "") -> str:
    """Add a phrase such as "excluding VAT", unless the client pays no tax."""
    return f"{text}{separator} excluding {offer.tax}" if offer.tax else text


def including(offer: Offer, text: str, separator: str = "") -> str:
    names = formatting.and_list(tax.name for tax in offer.charged_taxes)
    return f"{text}{separator} including {names}"


def total_label(offer: Offer) -> str:
    return excluding(offer, "Total")


def tax_label(tax: Tax) -> str:
    return f"{sentence(tax.name)} ({tax_rate(tax)})"


def tax_rows(offer: Offer, key: str) -> dict[str, int | None]:
    """Return the last rows of every table of totals: the net total, each tax and their sum."""
    rows = {total_label(offer): total(offer, key)}
    for tax in offer.charged_taxes:
        rows[tax_label(tax)] = tax_amount(offer, key, tax)
    if offer.charged_taxes:
        rows[including(offer, "Total")] = known_sum(rows.values())
    return rows


def unless_edited(offer: Offer, former: str, text: str) -> str:
    """Return the ``former`` wording of a passage if a user has edited that, so the edit holds."""
    return former if any(edit.replaces == former for edit in offer.edits or ()) else text


def recurring(offer: Offer) -> str:
    """Return the adjective for the offer's costs that are paid again and again."""
    return "recurring" if has_monthly_lines(offer) else "annual"


def tax_rate(tax: Tax) -> str:
    """Format the rate with all of its decimals, and say if it spares the services."""
    rate = f"{tax.percent or 0:g}%"
    return f"{rate} on hardware and licenses" if tax.is_on_goods else rate


def percent(value: float) -> str:
    return f"{formatting.number(value)}%"


def storage_size(gib: float) -> str:
    """Format a storage size with an ordinary space, because price names are read back."""
    return formatting.storage_size(gib).replace(formatting.NARROW, " ")


def quantity(value: float, unit: str) -> str:
    """Format a quantity with its pluralized unit, such as "6 licenses" or "2.5 days".

    The stored unit "piece" is omitted, and "licence" is shown with its US spelling.
    """
    unit = "" if unit in ("piece", "pieces") else unit.replace("licence", "license")
    count = f"{value:,.3f}".rstrip("0").rstrip(".")
    if not unit or value == 1 or not unit[-1].isalpha() or unit.endswith("s"):
        return f"{count} {unit}".rstrip()
    return f"{count} {unit}{'es' if unit.endswith(('x', 'ch', 'sh')) else 's'}"


def wrap_title(title: str) -> str:
    """Insert a line break near the middle of a title that needs two lines.

    A break after punctuation is preferred. Shorter and longer titles are returned unchanged.
    """
    blanks = [index for index, character in enumerate(title) if character == " "]
    if not ONE_LINE < len(title) <= 2 * ONE_LINE or "\n" in title or not blanks:
        return title

    def distance(index: int) -> float:
        return abs(index - len(title) / 2) - (8 if title[index - 1] in ",:;" else 0)

    best = min(blanks, key=distance)
    return f"{title[:best]}\n{title[best + 1 :]}"


def join_with_or(names: Sequence[str]) -> str:
    """Join names in the form "A, B or C"."""
    return " or ".join(filter(None, [", ".join(names[:-1]), *names[-1:]]))


def options_named(keys: Sequence[str]) -> str:
    """Return a phrase such as "option A" or "options A and B"."""
    return f"{'options' if len(keys) > 1 else 'option'} {formatting.and_list(keys)}"


def titles(facts: Facts, level: Level) -> str:
    """Return the titles of a plan's findings of severity ``level``, separated by semicolons.

    After ``MAX_TITLES`` titles, the list ends with a count such as "three more".
    """
    all_titles = facts.titles(level)
    text = "; ".join(all_titles[:MAX_TITLES])
    if len(all_titles) > MAX_TITLES:
        text += f"; {number(len(all_titles) - MAX_TITLES)} more"
    return text


def growth(facts: Facts) -> str:
    """Describe the growth that the design allows for, such as "33% over three years"."""
    years = facts.growth_years
    period = f" over {count_with_noun(years, 'year')}" if years else ""
    return percent(facts.growth_percent) + period
