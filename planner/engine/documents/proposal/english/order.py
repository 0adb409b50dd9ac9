"""The proposal's terms, and its order form with the choice of option and signature lines."""

from collections.abc import Iterable, Iterator
from dataclasses import replace

from planner.engine.core.text.formatting import TIMES, and_list, date, pluralize
from planner.engine.documents.content.blocks import (
    DASH,
    Block,
    Callout,
    Definitions,
    Heading,
    Signatures,
    Table,
    TableCell,
    Text,
)
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.proposal.english.offered_work import (
    risks_of_kept_hosts,
    tests_left_out,
)
from planner.engine.documents.proposal.english.options import is_recommended, option_name
from planner.engine.documents.proposal.english.prices import RECURRING, line_quantity
from planner.engine.documents.proposal.english.words import (
    amount,
    count_with_noun,
    excluding,
    has_cents,
    has_cents_with_tax,
    money,
    recurring,
    tax_rows,
)
from planner.engine.documents.proposal.proposal import Proposal, lacks_annual_term
from planner.engine.offers.prices import (
    PriceLine,
    annual_total,
    optional_lines,
    price_change,
    recurring_total,
)
from planner.engine.offers.schema import Offer

ORDER_FORM = "Order form"
PURCHASE_ORDER = "Purchase order number"
UNNAMED = "Name and signature"
BOX_WIDTH, PRICE_WIDTH = 6, 21
RECURRING_TERM = (
    "{} services are covered by a separate agreement, which sets out their scope, start date and "
    "term."
)


def terms(offer: Offer) -> tuple[tuple[str, str], ...]:
    """Return the title and text of each term, including those that have a field of their own."""
    days = offer.payment_days
    due = f"within {pluralize(days, 'day')} of the invoice date" if days else "on receipt"
    field_terms = (
        ("Payment", "" if days is None else f"Invoices are payable {due}."),
        ("Hardware support", _hardware_support(offer)),
        ("Support", offer.support),
        (f"{recurring(offer).capitalize()} costs", _recurring_term(offer)),
        ("Liability", offer.liability),
        ("Governing law", offer.governing_law),
    )
    listed_terms = ((term.title, term.text) for term in offer.terms or ())
    return (*listed_terms, *((title, text) for title, text in field_terms if text))


def _hardware_support(offer: Offer) -> str:
    if not offer.has_hardware_support:
        return ""
    years, level = offer.hardware_support_years, offer.hardware_support_level
    duration = f"{count_with_noun(years, 'year')} of " if years else ""
    details = f" ({level})" if level else ""
    return f"The hardware prices include {duration}manufacturer support{details}."


def _recurring_term(offer: Offer) -> str:
    return RECURRING_TERM.format(recurring(offer).capitalize()) if lacks_annual_term(offer) else ""


def order_form(proposal: Proposal, info: DocumentInfo) -> tuple[Block, ...]:
    """Return the final section, which the client signs, followed by the team's legal text."""
    offer = proposal.offer
    provider = offer.provider
    buyer = ", ".join(filter(None, (offer.client.signatory, offer.client.role)))
    return (
        _details(proposal, info),
        *_choice(proposal),
        *_optional_items(offer),
        *(Callout("", text, is_warning=True) for text in tests_left_out(proposal)),
        *(Text(text, calculated="risks") for text in risks_of_kept_hosts(proposal)),
        Signatures(
            (
                (f"For {proposal.client or 'the client'}", ("Date", _name(buyer))),
                (f"For {provider.name or 'the provider'}", ("Date", UNNAMED)),
            )
        ),
        *_imprint(info),
    )


def _details(proposal: Proposal, info: DocumentInfo) -> Definitions:
    """Return the details of the order. Those without a value are left for the client to fill in."""
    offer = proposal.offer
    day = date(offer.offered_on) if offer.offered_on else ""
    earlier = offer.replaces_order
    version = f"version {info.stamp.number}" if info.stamp else ""
    name = f"{offer.reference}, {version}" if offer.reference and version else offer.reference
    name = name or version.capitalize()
    deadline = "Valid until" if offer.revises_started_work else "Order deadline"
    details = [
        ("Proposal", ", dated ".join(filter(None, (name, day)))),
        (deadline, date(proposal.valid_until)),
        ("Client", proposal.client),
        ("Client address", offer.client.address or ""),
        (PURCHASE_ORDER, (earlier and earlier.purchase_order) or ""),
    ]
    provider = offer.provider
    if provider.address or provider.registration:
        parts = (provider.name, provider.address, provider.registration)
        details.append(("Provider", ", ".join(filter(None, parts))))
    return Definitions(tuple(details))


def _name(signatory: str) -> str:
    return f"Authorized signatory: {signatory}" if signatory else UNNAMED


def _goods(proposal: Proposal) -> str:
    return "services" if proposal.is_assessment else "products and services"


def _choice(proposal: Proposal) -> Iterator[Block]:
    """Yield the order statement and the price of each option, with checkboxes for a choice."""
    offer = proposal.offer
    if len(offer.options) > 1:
        goods, document = "option selected below", "this proposal"
    else:
        goods, document = f"{_goods(proposal)} described in this proposal", "the proposal"
    tax_note = f" All prices exclude {offer.tax}." if offer.tax and not offer.charged_taxes else ""
    yield Text(
        f"{proposal.client or 'The client'} hereby orders the {goods} from "
        f"{offer.provider.name or 'the provider'}, subject to the terms, assumptions and "
        f"exclusions in {document}.{tax_note}"
    )
    if notice := replacement_notice(offer):
        yield Text(notice, calculated="amounts")
    has_annual_costs = any(annual_total(offer, key) != 0 for key in offer.keys)
    if len(offer.keys) > 1:
        yield _option_boxes(proposal)
    yield _price_table(offer)
    if offer.price_notes:
        yield Text(" ".join(offer.price_notes), "small")
    if has_annual_costs and (term := _recurring_term(offer)):
        yield Text(term, "small")
    if None in proposal.totals.values():
        yield Text("You can place an order once all of its items have been priced.", "small")


def replacement_notice(offer: Offer) -> str:
    earlier = offer.replaces_order
    if earlier is None:
        return ""
    return (
        f"This order replaces the order of {date(earlier.accepted_on)} (version "
        f"{earlier.version}). Amounts already invoiced for it are deducted from the payments."
    )


def _option_boxes(proposal: Proposal) -> Table:
    rows = []
    for option in proposal.offer.options:
        name = option_name(option)
        if option.key == proposal.offer.best and is_recommended(proposal):
            name += " (recommended)"
        rows.append((TableCell("", "check"), TableCell(name, "strong")))
    headings = (Heading("", BOX_WIDTH, "text"), Heading("Select one option", 0, "text"))
    return replace(_table(headings, tuple(rows)), dense=True)


def _price_table(offer: Offer) -> Table:
    """Return a column of amounts for each option."""
    exact = has_cents_with_tax(offer)

    def row(label: str, amounts: Iterable[int | None]) -> tuple[TableCell, ...]:
        prices = (money(cents, offer.currency, exact=exact) for cents in amounts)
        return TableCell(label), *map(_price, prices)

    columns = [tax_rows(offer, key) for key in offer.keys]
    rows = [row(label, amounts) for label, amounts in _earlier_order_rows(offer)]
    rows += [row(label, (column[label] for column in columns)) for label in columns[0]]
    amount_to_pay = len(rows) - 1
    for period, title in RECURRING.items():
        amounts = [recurring_total(offer, key, period) for key in offer.keys]
        if any(cents != 0 for cents in amounts):
            rows.append(row(excluding(offer, title, ","), amounts))
    names = [f"Option {key}" for key in offer.keys] if len(offer.keys) > 1 else ["Amount"]
    headings = (Heading(name, PRICE_WIDTH, "number") for name in names)
    table = _table((Heading("Price", 0, "text"), *headings), tuple(rows))
    return replace(table, totals=frozenset({amount_to_pay}), dense=len(names) > 1)


def _earlier_order_rows(offer: Offer) -> Iterator[tuple[str, list[int | None]]]:
    """Yield the replaced order's price and the difference, if both totals are known."""
    earlier = offer.replaces_order
    changes = [price_change(offer, key) for key in offer.keys]
    known_changes = [cents for cents in changes if cents is not None]
    if earlier is None or len(known_changes) < len(changes):
        return
    yield excluding(offer, "Earlier order", ","), [earlier.total_cents] * len(changes)
    if max(known_changes) > 0:
        yield "Increase", [max(cents, 0) for cents in known_changes]
    if min(known_changes) < 0:
        yield "Reduction", [max(-cents, 0) for cents in known_changes]


def _optional_items(offer: Offer) -> Iterator[Block]:
    """Yield a checkbox for each optional item, with a price per option if the prices differ."""
    lines = optional_lines(offer)
    if not lines:
        return
    exact = has_cents(offer)
    differs = any(
        len({_optional_cell(offer, line, key, exact=exact) for key in offer.keys}) > 1
        for line in lines
    )
    labels = {key: f"With option {key}" for key in offer.keys} if differs else {offer.best: "Price"}
    headings = (
        Heading("", BOX_WIDTH, "text"),
        Heading("Optional item", 0, "text"),
        *(Heading(label, PRICE_WIDTH, "number") for label in labels.values()),
    )
    rows = tuple(
        (
            TableCell("", "check"),
            TableCell(line.name, "strong"),
            *(_optional_cell(offer, line, key, exact=exact) for key in labels),
        )
        for line in lines
    )
    tax_note = f" Their prices exclude {offer.tax}." if offer.charged_taxes else ""
    ordered = and_list(offer.replaces_order.optional_items) if offer.replaces_order else ""
    again = f" To keep your earlier selection, select it again: {ordered}." if ordered else ""
    yield Text(
        f"Select any optional items that you would like to add to the order.{tax_note}{again}"
    )
    yield replace(_table(headings, rows), dense=True)


def _optional_cell(offer: Offer, line: PriceLine, key: str, *, exact: bool) -> TableCell:
    if not line.quantity(key):
        return _price(DASH)
    each = amount(line.unit_price_cents, exact=exact)
    note = "" if line.quantity(key) == 1 else f"{line_quantity(line, key)} {TIMES} {each}"
    return TableCell(optional_price(offer, line, key, exact=exact), "number", note=note)


def optional_price(offer: Offer, line: PriceLine, key: str, *, exact: bool) -> str:
    """Return an optional item's price with the option ``key``, or "" if it is not available."""
    if not line.quantity(key):
        return ""
    price = money(line.cents(key), offer.currency, exact=exact)
    return f"{price} per {line.period}" if line.period else price


def _price(text: str) -> TableCell:
    return TableCell(text, "number")


def _table(headings: tuple[Heading, ...], rows: tuple[tuple[TableCell, ...], ...]) -> Table:
    """Build a table in which the column without a width takes up the remaining space."""
    free_width = 100 - sum(heading.width for heading in headings)
    sized_headings = tuple(
        Heading(heading.label, heading.width or free_width, heading.kind) for heading in headings
    )
    return Table("", sized_headings, rows)


def _imprint(info: DocumentInfo) -> Iterator[Text]:
    address = info.stamp.address if info.stamp else ""
    check = f"Verify that this version is authentic and current:\n{address}" if address else ""
    if text := "\n".join(filter(None, (info.legal, check))):
        yield Text(text, "small")
