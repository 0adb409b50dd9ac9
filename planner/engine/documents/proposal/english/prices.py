"""Proposal section on prices and payments, and the text of the price workbook."""

import math
from collections.abc import Iterable, Iterator
from dataclasses import replace

from planner.engine.analysis.capacity.licenses import (
    licenses,
    max_guests_by_node,
    needs_rights,
    survivors_of_site_losses,
)
from planner.engine.change_plan.kept_hosts.interim_licenses import uncovered_peaks
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.rooms import site_noun
from planner.engine.core.paths import with_value
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import TIMES
from planner.engine.core.text.money import MAX_CENTS
from planner.engine.documents.content.blocks import (
    DASH,
    Block,
    Bullets,
    Heading,
    Table,
    TableCell,
    Text,
)
from planner.engine.documents.excel import Discount, PriceSheet, Tax
from planner.engine.documents.proposal.english.migration import cost_sheet
from planner.engine.documents.proposal.english.pieces import (
    OPEN_TOTAL,
    PROVIDED,
    name_for_client,
    open_price,
    price_name,
)
from planner.engine.documents.proposal.english.scope import client_hardware, for_options, free_lines
from planner.engine.documents.proposal.english.words import (
    OPEN,
    amount,
    count_with_noun,
    discount_amount,
    discount_name,
    excluding,
    has_cents_with_tax,
    including,
    number,
    percent,
    quantity,
    recurring,
    sentence,
    tax_label,
    tax_rate,
    tax_rows,
    total_label,
)
from planner.engine.documents.proposal.facts import Facts
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.offers.clauses import Clause
from planner.engine.offers.licenses import CORES_IN_A_PACK, is_pack, license_pieces
from planner.engine.offers.payments import amounts
from planner.engine.offers.prices import (
    GOODS,
    PriceLine,
    discount,
    discounted_sums,
    item_lines,
    known_sum,
    price_lines,
    sums,
    tax_amount,
    with_tax,
)
from planner.engine.offers.schema import Group, Offer, Payment
from planner.engine.offers.stored_texts import clause_of

GROUPS: dict[Group, str] = {
    "hardware": "Hardware",
    "licences": "Licenses",
    "services": "Services",
    "yearly": "Annual costs",
}
RECURRING = {"month": "Monthly costs", "year": GROUPS["yearly"]}

Row = tuple[TableCell, ...]


def prices(proposal: Proposal) -> Iterator[Block]:
    """Yield the items, totals and payments of all options, side by side."""
    offer = proposal.offer
    yield _items(offer)
    if text := " ".join(offer.price_notes or ()):
        yield Text(text, calculated="amounts")
    if proposal.open:
        yield Bullets(f"{OPEN_TOTAL}:", _reasons(proposal), calculated="amounts")
    yield from _client_hardware_note(offer)
    free_names = {price.name for price in free_lines(offer) if not price.is_client_hardware}
    free_names -= {line.name for line in price_lines(offer) if _is_included(offer, line)}
    if free_names - _client_provided_names(offer):
        yield Text(
            "Items at a price of 0 are already yours or are not charged separately.", "small"
        )
    yield from _license_note(proposal)
    yield from _extras(offer)
    yield from _payments(offer)


def _client_hardware_note(offer: Offer) -> Iterator[Text]:
    """Yield the list of the client's own hardware, if an assumption refers to it."""
    names = _client_provided_names(offer)
    items = []
    for line in offer.prices or ():
        if line.piece and line.piece.owned and line.name in names:
            name = name_for_client(price_name(line.piece), line.piece)
            keys_by_count = by_key((count, key) for key, count in line.quantity.items() if count)
            for count, keys in keys_by_count.items():
                items.append(for_options(f"{count:g} {TIMES} {name}", keys, offer))
    if items:
        yield Text(f"Hardware {PROVIDED}: {'; '.join(items)}.", "small")


def _reasons(proposal: Proposal) -> tuple[str, ...]:
    return tuple(open_price(proposal.offer, price) for price in proposal.open)


def line_name(line: PriceLine) -> str:
    """Return a price line's label for the price table.

    The label mentions how many units the client already owns, or else the line's project phase, if
    it has one.
    """
    if line.owned:
        return f"{line.name} (in addition to the {line.owned:,} you already own)"
    return f"Phase {line.phase}: {line.name}" if line.phase else line.name


def _headings(offer: Offer, title: str, *, itemized: bool = True) -> tuple[Heading, ...]:
    """Return a column for each option. A single one leaves room for quantities and unit prices."""
    unit = f" in {offer.currency}" if offer.currency else ""
    labels = [f"Option {key}{unit}" for key in offer.keys]
    if len(labels) == 1:
        labels = (
            ["Quantity", f"Unit price{unit}", f"Total{unit}"] if itemized else [f"Amount{unit}"]
        )
    columns = (Heading(label, 19, "number") for label in labels)
    return Heading(title, 100 - 19 * len(labels), "text"), *columns


def _items(offer: Offer) -> Table:
    lines_by_group = by_key((line.group, line) for line in price_lines(offer) if not line.is_extra)
    option_sums = [sums(offer, key) for key in offer.keys]
    exact = has_cents_with_tax(offer)
    rows: list[Row] = []
    heading_indexes = set()
    total_indexes = set()

    def add_total(label: str, amounts: Iterable[int | None]) -> None:
        total_indexes.add(len(rows))
        rows.append(_row(offer, label, [amount(cents, exact=exact) for cents in amounts]))

    for group, title in GROUPS.items():
        lines = lines_by_group.get(group)
        if not lines:
            continue
        heading_indexes.add(len(rows))
        rows.append(_row(offer, title))
        rows += [_line(offer, line, exact=exact) for line in lines]
        if len(lines) > 1:
            add_total(f"{title} subtotal", [subtotals.get(group, 0) for subtotals in option_sums])
    if offer.has_discount:
        if len(lines_by_group) > 1:
            full_prices = [known_sum(subtotals.values()) for subtotals in option_sums]
            add_total("Subtotal before discount", full_prices)
        discounts = [discount_amount(offer, key, exact=exact) for key in offer.keys]
        rows.append(_row(offer, discount_name(offer), discounts))
    columns = [tax_rows(offer, key) for key in offer.keys]
    for label in columns[0]:
        cents = [column[label] for column in columns]
        if label in map(tax_label, offer.charged_taxes):
            rows.append(_row(offer, label, (amount(tax, exact=exact) for tax in cents)))
        else:
            add_total(label, cents)
    return Table(
        "",
        _headings(offer, "Item"),
        tuple(rows),
        totals=frozenset(total_indexes),
        groups=frozenset(heading_indexes),
        dense=True,
    )


def _is_per_period(line: PriceLine) -> bool:
    """Return whether a line's unit is its period, so that its quantity counts items, not years."""
    return bool(line.period) and line.unit.casefold() in (line.period, f"{line.period}s")


def unit_price(line: PriceLine, *, exact: bool) -> str:
    price = amount(line.unit_price_cents, exact=exact)
    names_period = line.period == "month" or _is_per_period(line)
    has_price = line.unit_price_cents is not None
    return f"{price} per {line.period}" if names_period and has_price else price


def line_quantity(line: PriceLine, key: str) -> str:
    return quantity(line.quantity(key), "" if _is_per_period(line) else line.unit)


def _client_provided_names(offer: Offer) -> set[str]:
    """Return the names of the lines that the offer assumes the client provides."""
    is_assumed = Clause.CLIENT_HARDWARE in map(clause_of, offer.assumptions or ())
    return {price.name for price in client_hardware(offer)} if is_assumed else set()


def _description(offer: Offer, line: PriceLine) -> str:
    """Return a line's label, which also says if the client provides the item."""
    name = line_name(line)
    if line.piece is None:
        return name
    name = name_for_client(name, line.piece)
    if line.unit_price_cents == 0 and line.name in _client_provided_names(offer):
        return f"{name} ({PROVIDED})"
    # A server's name may end with its adapters, to tell it from similar servers. They are dropped
    # if the "Includes" note below the name does that already.
    has_unique_note = sum(other.includes == line.includes for other in price_lines(offer)) == 1
    if line.includes and has_unique_note:
        for adapter in reversed(line.piece.inside):
            name = name.removesuffix(f", {adapter}")
    return name


def _is_included(offer: Offer, line: PriceLine) -> bool:
    """Return whether a line is for new drives that come in the price of their server."""
    is_new_drive = line.piece is not None and line.piece.kind == "drive" and not line.piece.owned
    return bool(offer.edition) and is_new_drive and line.unit_price_cents == 0


def _line(offer: Offer, line: PriceLine, *, exact: bool) -> Row:
    price = unit_price(line, exact=exact)
    cells = [
        TableCell(_description(offer, line), note=line.includes and f"Includes {line.includes}.")
    ]
    for key in offer.keys:
        count = line_quantity(line, key)
        cost = amount(line.cents(key), exact=exact)
        note = f"{count} {TIMES} {price}"
        if _is_included(offer, line):
            price, cost, note = "", "Included", f"Quantity: {count}"
        if len(offer.keys) == 1:
            cells += (TableCell(text, "number") for text in (count, price, cost))
        elif line.quantity(key):
            cells.append(TableCell(cost, "number", note=note))
        else:
            cells.append(TableCell(DASH, "number"))
    return tuple(cells)


def _row(offer: Offer, label: str, amounts: Iterable[str] = ()) -> Row:
    """Return a row of an itemized table that has ``amounts`` in its last columns."""
    texts = [*amounts]
    blanks = [""] * (len(_headings(offer, label)) - 1 - len(texts))
    return TableCell(label), *(TableCell(text, "number") for text in (*blanks, *texts))


def _license_note(proposal: Proposal) -> Iterator[Text]:
    """Yield one note for all options, in which a sentence names those that it is limited to."""
    offer = proposal.offer
    notes = by_key(
        (text, key) for key in offer.keys for text in _packs(offer, key, proposal.facts.get(key))
    )
    if notes:
        yield Text(
            " ".join(for_options(text, keys, offer) for text, keys in notes.items()), "small"
        )


def _packs(offer: Offer, key: str, facts: Facts | None) -> Iterator[str]:
    """Yield a note on what the license packs cover, if the option includes any."""
    lines = [
        price
        for price in offer.prices or ()
        if price.piece and is_pack(price.piece) and not price.is_extra
    ]
    packs = [
        (price.piece.model, price.quantity[key])
        for price in lines
        if price.piece and price.quantity.get(key, 0) > (price.deducted or {}).get(key, 0)
    ]
    if not packs:
        return
    count = math.ceil(sum(pack_count for _, pack_count in packs))
    has_small_packs = any(len(item_lines(price, 1)) > 1 for price in lines) or any(
        price.priced_for and price.supplies in ("recovery_license", "sql_server")
        for price in offer.prices or ()
    )
    exception = ", unless it is listed as a 2-core pack" if has_small_packs else ""
    yield (
        f"Windows Server is licensed per core, with a minimum of 16 cores per server. "
        f"Each pack covers {CORES_IN_A_PACK} cores{exception}."
    )
    if all("Datacenter" in model for model, _ in packs):
        yield "The Datacenter edition also covers all Windows Server VMs on these servers."
    elif all("Standard" in model for model, _ in packs):
        yield (
            "With the Standard edition, a server needs one full set of core licenses for every "
            "two Windows Server VMs that it may have to run."
        )
        if facts and len(facts.clusters) == 1:
            yield from _licensed_vms(facts, count)


def _licensed_vms(facts: Facts, packs: int) -> Iterator[str]:
    """Yield the number of VMs behind a quantity of Standard packs, if it is the planned one."""
    plan = facts.plan
    if survivors_of_site_losses(plan) and packs == _planned_packs(_in_one_site(plan)):
        plan = _in_one_site(plan)  # Earlier versions published quantities on this basis.
    down = facts.plan.capacity.node_failures_to_tolerate
    today = max(max_guests_by_node(plan).values(), default=0)
    if packs != _planned_packs(plan) or not today:
        return
    grown = max(node.guests for node in licenses(plan, down).nodes)
    when = f"with {count_with_noun(down, 'server')} down, " if 0 < down < facts.servers else ""
    if survivors_of_site_losses(plan):
        servers = f"{count_with_noun(down, 'server')} or " if when else ""
        when = f"with {servers}one {site_noun(plan)} down, "
    after_growth = f", or {number(grown)} after the planned growth" if grown > today else ""
    guests = count_with_noun(today, "Windows Server VM")
    if uncovered_peaks(facts.plan):
        when = f"once the cluster is complete, {when}"
    yield sentence(f"{when}no server needs to run more than {guests}{after_growth}.")
    unconfirmed = [vm.guest_os or "" for vm in plan.vms if not facts.is_known(vm, "guest_os")]
    if unconfirmed and all(map(needs_rights, unconfirmed)):
        yield "VMs whose operating system is not specified are counted as Windows Server VMs."


def _planned_packs(plan: Plan) -> int:
    return sum(count for piece, count in license_pieces(plan).items() if is_pack(piece))


def _in_one_site(plan: Plan) -> Plan:
    baseline = _in_one_site(plan.baseline) if plan.baseline else None
    return replace(with_value(plan, "nodes/*/site", None), baseline=baseline)


def _extras(offer: Offer) -> Iterator[Block]:
    """Yield the table of annual and optional items, which are not included in the total."""
    exact = has_cents_with_tax(offer)
    lines = [line for line in price_lines(offer) if line.is_extra]
    if not lines:
        return
    rows: list[Row] = []
    heading_indexes = set()
    optional_lines = [line for line in lines if line.is_optional]
    fixed_lines = [line for line in lines if not line.is_optional]
    lines_by_heading = {
        RECURRING["month"]: [line for line in fixed_lines if line.period == "month"],
        RECURRING["year"]: [line for line in fixed_lines if line.period == "year"],
        "Optional items": [line for line in optional_lines if not line.period],
        f"Optional {recurring(offer)} costs": [line for line in optional_lines if line.period],
    }
    for name, extras in lines_by_heading.items():
        if extras:
            heading_indexes.add(len(rows))
            rows += [_row(offer, name), *(_line(offer, line, exact=exact) for line in extras)]
    headings = _headings(offer, "Not included in the total")
    yield Table("", headings, tuple(rows), groups=frozenset(heading_indexes), dense=True)


def _payments(offer: Offer) -> Iterator[Block]:
    """Yield the payment schedule, without the payments that are 0 in every option."""
    net = {key: _installments(offer, key) for key in offer.keys}
    due = {key: _installments(offer, key, is_gross=True) for key in offer.keys}
    exact = has_cents_with_tax(offer)
    rows = []
    for index, payment in enumerate(offer.payments or ()):
        if all(net[key][index] == 0 for key in offer.keys):
            continue
        cells = []
        for key in offer.keys:
            is_taxed = net[key][index] != due[key][index]
            note = f"{amount(net[key][index], exact=exact)} before tax" if is_taxed else ""
            cells.append(TableCell(amount(due[key][index], exact=exact), "number", note=note))
        rows.append((TableCell(payment_name(payment)), *cells))
    if rows:
        basis = including if offer.charged_taxes else excluding
        headings = _headings(offer, basis(offer, "Payment schedule", ","), itemized=False)
        yield Table("", headings, tuple(rows), dense=True)
        if offer.replaces_order:
            note = (
                "Amounts already invoiced for the earlier order are deducted from these payments."
            )
            yield Text(note, "small", calculated="amounts")


def _installments(offer: Offer, key: str, *, is_gross: bool = False) -> tuple[int | None, ...]:
    payments = offer.payments or ()
    subtotals = discounted_sums(offer, key)
    if None in subtotals.values():
        # Any large amount shows which payments are for groups that the option does not have.
        shares = amounts(payments, dict.fromkeys(subtotals, MAX_CENTS))
        return tuple(None if share else 0 for share in shares)
    net = {group: cents or 0 for group, cents in subtotals.items()}
    return amounts(payments, with_tax(offer, net) if is_gross else net, offer.smallest_unit)


def payment_name(payment: Payment) -> str:
    basis = "the total" if payment.of == "total" else payment.of.replace("licence", "license")
    return f"{percent(payment.percent)} of {basis} {payment.when}"


def _sheet_taxes(offer: Offer) -> Iterator[Tax]:
    for tax in offer.charged_taxes:
        yield Tax(
            label=f"{sentence(tax.name)} {tax_rate(tax)}",
            percent=tax.percent or 0,
            cents=tuple(tax_amount(offer, key, tax) for key in offer.keys),
            groups=GOODS if tax.is_on_goods else (),
        )


def price_sheet(proposal: Proposal) -> PriceSheet:
    offer = proposal.offer
    unit = f" in {offer.currency}" if offer.currency else ""
    names = [f" {key}" if len(offer.keys) > 1 else "" for key in offer.keys]
    headers = (
        *("Group", "Item", "Unit", f"Price{unit}"),
        *(f"Quantity{name}" for name in names),
        *(f"Total{name}{unit}" for name in names),
    )
    discount_row = None
    if offer.has_discount:
        discounts = tuple(discount(offer, key) for key in offer.keys)
        discount_row = Discount(
            discount_name(offer),
            offer.discount_percent or 0,
            discounts,
            offer.discount_group,
            offer.discount_cents,
        )
    return PriceSheet(
        title="Prices",
        about=" for ".join(filter(None, ("Prices", proposal.client))),
        author=offer.provider.name or "",
        made_on=offer.offered_on or "",
        headers=headers,
        keys=offer.keys,
        groups=GROUPS,
        monthly=RECURRING["month"],
        lines=tuple((line_name(line), line) for line in price_lines(offer)),
        total=total_label(offer),
        totals=tuple(proposal.totals[key] for key in offer.keys),
        taxes=tuple(_sheet_taxes(offer)),
        gross_total=including(offer, "Total"),
        discount=discount_row,
        decimals=2 if offer.smallest_unit == 1 else 0,
        extras="Not included in the total",
        open=OPEN,
        notes=(f"{OPEN_TOTAL}:", *_reasons(proposal)) if proposal.open else (),
        costs=cost_sheet(offer.migration, offer.tax_label),
    )
