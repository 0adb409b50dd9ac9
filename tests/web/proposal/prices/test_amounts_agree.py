"""A proposal's amounts add up to the cent, and are the same on every page and in every file.

The expected amounts are calculated here, without the product's price functions.
"""

import io
import random
import re
from dataclasses import replace
from decimal import ROUND_HALF_UP, Decimal
from functools import cache

import lxml.html
import openpyxl
import pypdfium2
import pytest
from django.urls import reverse

from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.deal.price_lines import suggested_lines
from planner.engine.documents.html import document_html
from planner.engine.documents.pdf.child import typesetter
from planner.engine.documents.proposal.english.publishing import offer_to_publish
from planner.engine.documents.proposal.preparation import document, prepare, price_workbook
from planner.engine.documents.word.writer import write_word
from planner.engine.importers.vms.files import read_inventory
from planner.engine.offers import offer_json
from planner.engine.offers.bill_of_materials import bill_of_materials
from planner.engine.offers.margin import cost_key, margin, marked_up, markup_key
from planner.engine.offers.materials import OWNED
from planner.engine.offers.move_costs import YEARLY
from planner.engine.offers.prices import total
from planner.engine.offers.schema import Migration, MoveCost, Payment, Price
from planner.services.links import sharing
from planner.services.offers.options import options_of
from planner.services.offers.storing import create_offer, current_offer, save_offer
from planner.services.plans.saving import create_plan
from tests.documents.proposal.reading import Html, no_pictures, plain, sheet, word_text
from tests.support.builders import example
from tests.support.exports import rvtools, vm_row
from tests.support.offers import TODAY, offer_for
from tests.support.pages import form_data
from tests.support.projects import release
from tests.support.purchases import answered, client_hardware, in_price_units
from tests.support.vm_imports import add_export
from tests.web.proposal.changes import draft_of

pytestmark = pytest.mark.slow

INFO = DocumentInfo(made_on=TODAY.isoformat())
GROUPS = ("hardware", "licences", "services")
MARKUP = '=1+1 <u>"GST"</u> & Co'
RENEWAL = MoveCost(item="VMware", amounts_cents=(300, 0, 500, 0), paid_months=(None, None))
DESIGNS = {
    "fibre channel": lambda: example("article-fc"),
    "two rooms": lambda: example("two-rooms-2025"),
    "kept host": lambda: example("kept-host-2025"),
    "added node": lambda: answered(client_hardware(is_running=True), nodes=4),
}


@cache
def small_plan():
    return quick_start({"scenario": "vmware_migration", "vms": "4 x 2/8/100", "nodes": 2})


def random_offer(seed, plans, **changes):
    chance = random.Random(seed)  # noqa: S311 - no secret

    def cents():
        return chance.randint(1, 2_000_000)

    def quantities():
        return {key: chance.randint(1, 40) / 4 for key in plans}

    offer = offer_for(plans)
    lines = [
        *offer.prices,
        *(line for line in suggested_lines(offer, plans) if seed % 2),
        *(Price(group=group, name=f"Other {group}", quantity=quantities()) for group in GROUPS),
        Price(group="hardware", name="Spare", quantity=quantities(), optional=True),
        Price(group="yearly", name="Monitoring", quantity=quantities()),
        Price(group="yearly", name="Patching", quantity=quantities(), period="month"),
    ]
    share, basis = chance.choice((12.5, 30, 50)), chance.choice(("total", "services"))
    payments = (
        Payment(percent=100, of="hardware and licences", when="on delivery"),
        Payment(percent=share, of=basis, when="on order"),
        Payment(percent=100 - share, of=basis, when="on acceptance"),
    )
    offer = replace(
        offer,
        currency="USD",
        prices=tuple(replace(line, unit_price_cents=cents()) for line in lines),
        phases=tuple(replace(phase, days=quantities(), source=None) for phase in offer.phases),
        day_rate_cents=cents(),
        discount_percent=chance.choice((None, 2.5, 7, 12.25, 33.33)),
        discount_group=chance.choice((None, None, None, *GROUPS)),
        vat_percent=chance.choice((7, 8.875, 10, 14.975)),
        tax_name=chance.choice(("sales tax", "GST")),
        tax_on=chance.choice((None, "everything", "goods", "goods")),
        payments=payments[1:] if basis == "total" else payments,
    )
    if seed % 3 == 1:  # The larger amounts exceed what is discounted.
        discount_cents = chance.choice((150_000, cents(), 1_000 * cents()))
        offer = replace(offer, discount_percent=None, discount_cents=discount_cents)
    if seed % 5 == 0:
        second_on = "everything" if offer.tax_on == "goods" else "goods"
        second = {"second_tax_percent": chance.choice((7, 9.975)), "second_tax_on": second_on}
        offer = replace(offer, second_tax_name="PST", **second)
    elif seed % 7 == 3:
        offer = replace(offer, vat_percent=0)
    if seed % 4 >= 2:
        offer = replace(offer, labor_unit="hour", day_rate_cents=8 * chance.randint(1, 30_000))
    return replace(offer, **changes)


def exact(number):
    return Decimal(str(number or 0))


def rounded(number, places=2):
    return exact(number).quantize(Decimal(10) ** -places, ROUND_HALF_UP)


def share_of(amount, percent):
    return rounded(amount * exact(percent) / 100)


def billed_lines(offer, key):
    """Yield the group, unit price and quantity of each line that counts toward the total."""
    for line in offer.prices:
        if line.optional or line.group == "yearly":
            continue
        price, count = exact(line.unit_price_cents) / 100, exact(line.quantity.get(key))
        if line.piece and count % 1:  # The last cores are licensed in 2-core packs.
            yield line.group, price, count // 1
            yield line.group, rounded(price / 8), count % 1 * 8
        else:
            yield line.group, price, count
    units = 8 if offer.labor_unit == "hour" else 1
    for phase in offer.phases:
        yield "services", exact(offer.day_rate_cents) / 100 / units, exact(phase.days[key]) * units


class Bill:
    """The amounts of one option, in currency units."""

    def __init__(self, offer, key="A"):
        self.offer = offer
        self.lines = [
            (group, price, rounded(price * count))
            for group, price, count in billed_lines(offer, key)
        ]
        self.amounts = [amount for _, _, amount in self.lines]
        self.net = self.after_discount(GROUPS)
        self.discount = sum(self.amounts) - self.net
        goods = self.after_discount(("hardware", "licences"))
        entered = (
            (offer.tax_name, offer.vat_percent, offer.tax_on),
            (offer.second_tax_name, offer.second_tax_percent, offer.second_tax_on),
        )
        self.rates = [(name, percent, scope) for name, percent, scope in entered if percent]
        self.taxes = [
            share_of(goods if scope == "goods" else self.net, percent)
            for _, percent, scope in self.rates
        ]
        self.gross = self.net + sum(self.taxes)
        self.names = " and ".join(name for name, _, _ in self.rates)
        self.excluding = f" excluding {self.names}" if self.names else ""
        self.payments = self._payments(self.net, goods)
        tax_on_goods = sum(share_of(goods, percent) for _, percent, _ in self.rates)
        self.gross_payments = self._payments(self.gross, goods + tax_on_goods)
        (patching,) = (line for line in offer.prices if line.period == "month")
        self.monthly = rounded(
            exact(patching.unit_price_cents) / 100 * exact(patching.quantity[key])
        )

    def _payments(self, whole, goods):
        bases = {"total": whole, "hardware and licences": goods, "services": whole - goods}
        earlier = [share_of(bases[due.of], due.percent) for due in self.offer.payments[:-1]]
        return [*earlier, whole - sum(earlier)]

    def after_discount(self, groups):
        reduced = self._discounted_sum(groups)
        if self.offer.discount_cents:
            basis = self._discounted_sum(GROUPS)
            deducted = min(basis, exact(self.offer.discount_cents) / 100)
            return self.sum_of(groups) - rounded(reduced * deducted / basis)
        return self.sum_of(groups) - share_of(reduced, self.offer.discount_percent)

    def _discounted_sum(self, groups):
        return self.sum_of(
            [group for group in groups if self.offer.discount_group in (None, group)]
        )

    def sum_of(self, groups):
        return sum(amount for group, _, amount in self.lines if group in groups)


def evaluate(formulas, address):
    """Calculate a cell from the prices and quantities, ignoring the stored results."""
    value = formulas[address].value
    if formulas[address].data_type != "f":
        return exact(value)

    def sum_if(labels, label, cells):
        rows = zip(formulas[labels], formulas[cells], strict=True)
        return sum(evaluate(formulas, b.coordinate) for (a,), (b,) in rows if a.value == label)

    def as_python(token):
        return f'{token.lastgroup}("{token[0]}")'

    names = {
        "area": str,
        "number": Decimal,
        "cell": lambda address: evaluate(formulas, address),
        "MAX": max,
        "MIN": min,
        "ROUND": rounded,
        "SUM": lambda cells: sum(evaluate(formulas, row[0].coordinate) for row in formulas[cells]),
        "SUMIF": sum_if,
    }
    tokens = r"(?P<area>[A-Z]\d+:[A-Z]\d+)|(?P<cell>[A-Z]\d+)|(?P<number>[\d.]+)"
    return eval(re.sub(tokens, as_python, value[1:]), names)  # noqa: S307 - our own formulas


def assert_workbook_agrees(data, *bills):
    formulas, results = sheet(data)
    for bill, column in zip(bills, list(results.columns)[-len(bills) :], strict=True):
        discount = [-bill.discount] if bill.discount else []
        expected = [*bill.amounts, *discount, bill.net, *bill.taxes]
        expected += [bill.gross] if bill.taxes else []
        cells = column[1 : len(expected) + 1]
        assert [exact(cell.value) for cell in cells] == expected
        assert [evaluate(formulas, cell.coordinate) for cell in cells] == expected
        for (name, percent, _), cell in zip(
            bill.rates, cells[-1 - len(bill.rates) :], strict=False
        ):
            label = formulas.cell(cell.row, 2)
            assert label.data_type == "s"
            assert f"{name} {percent}%".lower() in label.value.lower()


def assert_workbook_omits_vat(data):
    assert "VAT" not in str([list(tab.values) for tab in openpyxl.load_workbook(io.BytesIO(data))])


def text_of(html):
    page = Html(html)
    assert "u" not in page.elements
    return plain(" ".join(page.texts))


def assert_says(text, *phrases):
    assert re.findall(r".{0,40}\bVAT\b.{0,40}", text) == []
    assert [phrase for phrase in phrases if phrase not in text] == []


def price_table(bill):
    """Yield the phrases that a table of the lines, the discount and the total must contain."""
    yield from (f" {price:,.2f} {amount:,} " for _, price, amount in bill.lines)
    if bill.discount:
        percent = bill.offer.discount_percent
        yield f"Discount ({percent}%" if percent else "Discount"
        yield f" \N{MINUS SIGN}{bill.discount:,} "
    yield f"Total{bill.excluding} {bill.net:,} "
    for (_, percent, scope), tax in zip(bill.rates, bill.taxes, strict=True):
        yield f"({percent}%{' on hardware and licenses' if scope == 'goods' else ''}) {tax:,} "
    if bill.taxes:
        yield f"Total including {bill.names} {bill.gross:,} "


def assert_proposal_agrees(text, bill, *, has_order_form=True):
    payments = zip(bill.offer.payments, bill.gross_payments, bill.payments, strict=True)
    assert_says(
        text,
        *price_table(bill),
        *(
            f"{due.when} {gross:,} " + (f"{net:,} before tax" if net != gross else "")
            for due, gross, net in payments
            if net
        ),
        f" per month {bill.monthly:,} ",
    )
    if has_order_form:
        monthly = f"Monthly costs,{bill.excluding}" if bill.taxes else "Monthly costs"
        assert_says(text, f"Total{bill.excluding} USD {bill.net:,} ")
        assert_says(text, f"{monthly} USD {bill.monthly:,} ")
    if has_order_form and bill.taxes:
        assert_says(text, *(f") USD {tax:,} " for tax in bill.taxes))
        assert_says(text, f"Total including {bill.names} USD {bill.gross:,} ")


def migration_proposal(seed, keys="A", **changes):
    plans = dict.fromkeys(keys, small_plan())
    migration = Migration(currency="USD", costs=(RENEWAL,))
    offer = random_offer(seed, plans, migration=migration, **changes)
    return offer, prepare(offer, plans, INFO)


@pytest.mark.parametrize("seed", range(20))
def test_workbook_results_and_formulas_add_up_in_each_option(seed):
    offer, prepared = migration_proposal(seed, "AB")

    assert_workbook_agrees(price_workbook(prepared), Bill(offer, "A"), Bill(offer, "B"))


@pytest.mark.parametrize("seed", range(20))
def test_marked_up_costs_give_the_total_and_the_margin(seed):
    chance = random.Random(seed)  # noqa: S311 - no secret
    offer = random_offer(seed, {"A": small_plan()})
    markups = {group: chance.choice((0, 8, 12.5, 33.333, 1000)) for group in GROUPS}
    costs = {markup_key(group): percent for group, percent in markups.items()}
    sold, expected, paid = [], [], 0
    for line in offer.prices:
        cost = exact(line.unit_price_cents) / 100
        if line.is_extra:
            sold.append(line)
            expected.append(line)
            continue
        costs[cost_key(line)] = line.unit_price_cents
        price = cost + share_of(cost, markups[line.group])
        sold.append(replace(line, unit_price_cents=marked_up(line, costs)))
        expected.append(replace(line, unit_price_cents=int(price * 100)))
        paid += rounded(cost * exact(line.quantity["A"]))
    bill = Bill(replace(offer, prices=tuple(expected), phases=()))
    offer = replace(offer, prices=tuple(sold), phases=())

    assert exact(total(offer, "A")) / 100 == bill.net
    assert exact(margin(offer, "A", costs).cents) / 100 == bill.net - paid


@pytest.mark.parametrize("seed", range(8))
def test_printed_lines_discount_tax_and_payments_add_up(seed):
    offer, prepared = migration_proposal(seed)

    assert_proposal_agrees(text_of(document_html(document(prepared, INFO))), Bill(offer))


def test_cost_comparison_adds_up_to_the_total():
    differences = {}
    for seed in range(20):
        offer, prepared = migration_proposal(seed)
        costs = prepared.proposal.offer.migration.costs
        one_time = sum(cost.amounts_cents[1] for cost in costs if cost.paid_months == (0, 0))
        (recurring,) = (cost for cost in costs if cost.item == YEARLY)
        (annual,) = (line for line in offer.prices if line.name == "Monitoring")
        per_year = rounded(exact(annual.unit_price_cents) / 100 * exact(annual.quantity["A"]))
        years = prepared.proposal.offer.migration.years[0]
        assert exact(recurring.amounts_cents[1]) / 100 == years * (
            per_year + 12 * Bill(offer).monthly
        )
        if difference := exact(one_time) / 100 - Bill(offer).net:
            differences[seed] = difference

    assert differences == {}


@pytest.mark.parametrize(("seed", "name"), [(5, "sales tax"), (2, MARKUP), (3, "GST")])
def test_word_and_excel_agree_and_keep_the_tax_name_as_text(seed, name):
    offer, prepared = migration_proposal(seed, tax_name=name)

    word, workbook = write_word(document(prepared, INFO), no_pictures), price_workbook(prepared)

    assert_proposal_agrees(plain(" ".join(word_text(word))), Bill(offer))
    assert_workbook_agrees(workbook, Bill(offer))
    assert_workbook_omits_vat(workbook)


def test_pdf_agrees_and_keeps_the_tax_name_as_text():
    terms = {"tax_name": MARKUP, "tax_on": "goods", "vat_percent": 8.875, "discount_percent": 7}
    offer, prepared = migration_proposal(3, **terms)

    with pypdfium2.PdfDocument(typesetter().document(document(prepared, INFO))) as pdf:
        text = plain(" ".join(page.get_textpage().get_text_bounded() for page in pdf))

    assert_proposal_agrees(text, Bill(offer))


def test_tax_name_with_braces_can_be_published():
    _, prepared = migration_proposal(0, tax_name="{state} tax")

    published = offer_json.dumps(offer_to_publish(prepared.proposal))

    assert offer_json.loads(published).tax_name == "{state} tax"


@pytest.mark.parametrize("design", DESIGNS)
def test_each_purchase_is_priced_included_or_excluded_in_print(design):
    plans = {"A": DESIGNS[design]()}
    purchases = [line for line in bill_of_materials(plans["A"]) if line.group != OWNED]
    assert purchases
    for seed in (0, 1):  # Only an odd seed prices the cables and the like.
        prepared = prepare(random_offer(seed, plans), plans, INFO)
        offer, text = prepared.proposal.offer, text_of(document_html(document(prepared, INFO)))
        for purchase in purchases:
            assert_says(text, account_for(purchase, purchases, offer))


def account_for(purchase, purchases, offer):
    """Return the price, the note or the exclusion that the proposal must print for a purchase."""
    if purchase.piece:
        (line,) = (line for line in offer.prices if line.piece == purchase.piece)
        ordered = sum(in_price_units(other) for other in purchases if other.piece == line.piece)
        assert line.quantity["A"] == ordered
        return f" {exact(line.unit_price_cents) / 100:,.2f} "
    if "server's price" in purchase.remark:
        servers = [other.piece for other in purchases if purchase.devices[0] in other.devices]
        (note,) = (
            line.includes for line in offer.prices if line.includes and line.piece in servers
        )
        assert ("network" if "Network" in purchase.item else "Fibre Channel") in note
        return plain(f"Includes {note}.")
    name = purchase.item.lower()
    if purchase.group == "Cables":
        name = "cables and optical transceivers"
    elif name == "array replication license":
        name = "replication licen|licen.*replicat"
    texts = (*(line.name for line in offer.prices), *offer.exclusions)
    mentions = [text for text in texts if re.search(name, text.lower())]
    assert len(mentions) == 1, (purchase.item, texts)
    return plain(mentions[0])


def assert_editor_agrees(response, bill):
    page = lxml.html.fromstring(response.text)

    def amounts(prefix):
        cells = page.xpath(f"//td[starts-with(@id, '{prefix}-')]")
        numbers = (re.search(r"[\d,]+\.\d\d", cell.text_content()) for cell in cells)
        return [Decimal(number[0].replace(",", "")) for number in numbers if number]

    assert set(bill.amounts) <= set(amounts("sum"))
    totals = [amounts(name) for name in ("discount", "total", "gross")]
    assert totals == [[bill.discount], [bill.net], [bill.gross]]
    assert [cents for cents in amounts("vat") + amounts("second-tax") if cents] == bill.taxes


@pytest.mark.django_db
@pytest.mark.parametrize(
    ("seed", "name", "scope", "rate"),
    [(10, "sales tax", "goods", 8.875), (5, MARKUP, "everything", 8.875), (4, "GST", "goods", 0)],
)
def test_pages_agree_from_the_editor_to_the_order(
    web, client, team, alice, seed, name, scope, rate
):
    def url(page):
        return reverse(f"plan-{page}", args=[row.code])

    def read(address, reader=web):
        response = reader.get(address)
        assert response.status_code == 200
        return text_of(response.text)

    row = create_plan(team=team, plan=small_plan(), by=alice)
    inventory = read_inventory(rvtools([vm_row("web01")]))
    row = add_export(row=row, by=alice, inventory=inventory, file_name="a.xlsx")
    offer = random_offer(seed, {"A": row.document}, options=options_of(row), tax_name=None)
    offer = replace(offer, offered_on=None, valid_until=None, start_on=None)
    create_offer(row=row, offer=offer, by=alice)
    typed = {"tax_name": name, "tax_on": scope, "vat_percent": rate}
    if not offer.discount_cents:
        typed["discount_percent"] = 2.5
    bill = Bill(replace(offer, **typed))

    editor = web.post(url("proposal"), form_data(web.get(url("proposal"))) | typed, follow=True)

    assert_editor_agrees(editor, bill)
    assert {"tax_name", "start_on", "opening", "liability", "title"} <= form_data(editor).keys()
    text_step = web.get(url("proposal-edit-text"))
    for page in (editor, web.get(url("proposal-edit-dates")), text_step):
        assert "VAT" not in re.findall(r"\w+", page.text)
        assert_says(text_of(page.text), f"Total USD {bill.net:,}")
    assert_proposal_agrees(text_of(text_step.context["pages"]), bill)
    assert_says(read(url("proposal-send")), f"Price{bill.excluding}", f"USD {bill.net:,}")
    assert_workbook_agrees(web.get(url("proposal-prices")).content, bill)
    costs = read(url("proposal-costs"))
    assert_says(costs, f"Total cost in USD,{bill.excluding}" if rate else "Total cost in USD ")
    for group, title in zip(GROUPS, ("Hardware", "Licenses", "Services"), strict=True):
        assert_says(costs, f"{title} 0 {rounded(bill.sum_of([group]), 0):,} ")

    published = offer_to_publish(draft_of(row, alice).prepared.proposal)
    stored = current_offer(row)
    save_offer(stored=stored, offer=published, version=stored.version, by=alice)
    release(row, alice)
    shown = {"shows": "proposal", "follows_releases": True}
    link = f"/s/{sharing.create_link(row=row, by=alice, label='Client', days=30, **shown)[1]}/"
    assert_proposal_agrees(read(link, client), bill, has_order_form=False)

    order = {"reply": "accepted", "is_order": "on", "name": "Jane Doe", "role": "CFO"}
    accepted = client.post(link, order | {"option": "A", "optional_items": "0"}, follow=True)

    assert_says(text_of(accepted.text), "Optional item: Spare")
    assert_says(read(url("proposal")), *price_table(bill), f" per month {bill.monthly:,}")
    for address in (row.get_absolute_url(), url("proposal-send"), url("proposal-costs")):
        assert_says(read(address))
