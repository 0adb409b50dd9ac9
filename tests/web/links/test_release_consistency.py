"""Tests that a release's PDF, Word file, Excel file and shared page agree with each other.

Figures, dates and names are read back from the generated files, so the test catches a writer that
does its own rounding or formatting.
"""

import io
import re
from dataclasses import replace
from decimal import Decimal

import docx
import openpyxl
import pikepdf
import pytest
from docx.oxml.ns import qn
from docx.table import Table
from lxml import html

from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.pdf.typesetter import Typesetter
from planner.engine.documents.proposal.english.pieces import name_for_client
from planner.engine.documents.proposal.preparation import document, prepare, price_workbook
from planner.engine.documents.word.writer import write_word
from planner.engine.offers.schema import Buyer, Migration, MoveCost, MoveWave, Price
from planner.services.links import sharing
from planner.services.plans.saving import create_plan
from tests.documents.conftest import example
from tests.documents.pdf.tagged import Tagged
from tests.documents.proposal.reading import no_pictures
from tests.support.offers import offer_for
from tests.support.released_proposals import store_release

pytestmark = pytest.mark.django_db

INFO = DocumentInfo(made_on="2026-12-22")
MOVE = Migration(
    currency="EUR",
    costs=(MoveCost(item="VMware", amounts_cents=(16_800_050, 1_800_000, 28_000_050, 1_800_000)),),
    waves=(
        MoveWave(name="Pilot", day="2027-03-23", systems=4, downtime="up to 2 hours"),
        MoveWave(name="Web and SQL", day="2027-04-06", systems=36, downtime="up to 9 hours"),
    ),
)
# These quantities produce fractions of a cent, which all formats must round the same way.
CABLES = Price(
    group="hardware",
    name="Cables",
    unit="metre",
    unit_price_cents=333,
    quantity={"A": 12.5, "B": 30.5},
)
OWN_TERMS = {
    "payment_days": 14,
    "hardware_support_years": 5,
    "support": "{provider} answers calls on weekdays.",
    "liability": "Liability is limited to the order value.",
    "governing_law": "German law applies.",
    "client": Buyer(address="Mill Lane 3, Kiel"),
}
MOVED = {"VMware", "Hardware", "Licenses", "Services", "Total", "1Pilot", "2WebandSQL"}
AMOUNT = r"([\d,]+(?:\.\d+)?)"
DAY = r"(\d+[A-Z][a-z]+\d{4})"


class Reading:
    """The table rows and full text of a document, with all whitespace removed.

    Whitespace is removed because lines can break anywhere.
    """

    def __init__(self, rows, text):
        self.rows = [tuple(map(squeezed, row)) for row in rows]
        self.text = squeezed(text)

    def found(self, pattern):
        return re.search(pattern, self.text).groups()


def squeezed(text):
    return "".join(str(text).split())


def read_pdf(data):
    with pikepdf.open(io.BytesIO(data)) as file:
        tagged = Tagged(file)
        rows = [each for each in tagged.elements if each.kind == "TR"]
        cells = [[tagged.text(cell) for cell in row.elements] for row in rows]
        return Reading(cells, "".join(map(tagged.text, tagged.tops)))


def read_word(data):
    file = docx.Document(io.BytesIO(data))
    body = file.element.body
    tables = [Table(each, file) for each in body.iter(qn("w:tbl"))]
    rows = [  # count merged cells only once
        [cell.text for cell in {id(cell._tc): cell for cell in row.cells}.values()]
        for table in tables
        for row in table.rows
    ]
    return Reading(rows, "".join(each.text or "" for each in body.iter(qn("w:t"))))


def read_page(text):
    """Parse an HTML page into a ``Reading``.

    Text nodes are joined with ``|`` to separate an amount from the note below it.
    """
    page = html.fromstring(text)
    rows = [["|".join(filter(str.strip, cell.itertext())) for cell in r] for r in page.iter("tr")]
    return Reading(rows, "|".join(filter(str.strip, page.find("body").itertext())))


def number(text):
    """Return the leading number of a text such as ``4pieces`` as a ``Decimal``."""
    return Decimal(re.match(AMOUNT, text)[1].replace(",", ""))


def price_lines(reading):
    """Return the name, quantity, unit price and total of each line, option after option."""
    cell = r"([\d,]+\.\d\d)\|?([\d.]+)[a-z]*\u00d7([\d,.]+)"
    return [
        (row[0].replace("|", ""), *map(number, found.group(2, 3, 1)))
        for column in (1, 2)
        for row in reading.rows
        if len(row) == 3 and (found := re.fullmatch(cell, row[column]))
    ]


def steps(reading):
    """Return the end date of each project phase in a parsed document, keyed by phase name.

    An example is ``{"Delivery": "12Mar"}``.
    """
    rows = [row for row in reading.rows if len(row) == 3]
    ends = {name[1:]: re.fullmatch(r"\d+\w{3}to(\d+\w{3})", days) for name, days, _ in rows}
    return {name: day[1] for name, day in ends.items() if day}


@pytest.fixture
def files(client, team, alice):
    """The parsed PDF, Word file, workbook and shared page of one release, and its price lines.

    The release has two options and a migration from VMware.
    """
    plans = {"A": example("s2d-4node-2022"), "B": example("iscsi-6node-2022")}
    rows = {key: create_plan(team=team, plan=plan, by=alice) for key, plan in plans.items()}
    offer = offer_for(plans, migration=MOVE, vat_percent=8.1, **OWN_TERMS)
    found = prepare(replace(offer, prices=(*offer.prices, CABLES)), plans, INFO)
    store_release(rows, found.proposal.offer, alice)
    options = {"label": "Client", "days": 30, "shows": "proposal", "follows_releases": True}
    address = f"/s/{sharing.create_link(row=rows['A'], by=alice, **options)[1]}/"
    made = document(found, INFO)
    return (
        read_pdf(Typesetter().document(made, max_pages=len(made.sections))),
        read_word(write_word(made, no_pictures)),
        openpyxl.load_workbook(io.BytesIO(price_workbook(found)), data_only=True),
        read_page(client.get(address).text),
        found.proposal.offer.prices,
    )


def test_pdf_word_excel_and_shared_page_show_same_figures(files):
    pdf, word, workbook, page, prices = files
    printed = {e.name: name_for_client(e.name, e.piece) for e in prices if e.piece}
    sheet = {squeezed(row[1]): row for row in workbook.active.iter_rows(values_only=True)}
    cells = {
        name: [Decimal(str(each)) for each in row[3:] if each is not None]
        for name, row in sheet.items()
        if name != "Item"
    }

    # Each price line of both options. The workbook has the price, both quantities and both totals.
    sheet_rows = [row for name, row in sheet.items() if name != "Item" and row[3] is not None]
    lines = [
        (
            squeezed(printed.get(row[1], row[1])),
            *(Decimal(str(row[column])) for column in (4 + option, 3, 6 + option)),
        )
        for option in (0, 1)
        for row in sheet_rows
        if row[4 + option]
    ]
    assert len(lines) > 18
    assert price_lines(pdf) == price_lines(word) == price_lines(page)
    # The workbook has only the name of a server, without the sentence about its adapters.
    named = [(name.partition("Includes")[0], *rest) for name, *rest in price_lines(pdf)]
    assert sorted(named) == sorted(lines)

    # Payments, terms and scope.
    due = [
        ["".join(row).replace("|", "") for row in each.rows if "%of" in row[0]]
        for each in (pdf, word, page)
    ]
    assert len(due[0]) == 3
    assert due[0] == due[1] == due[2]
    for text in (
        "Invoices are payable within 14 days of the invoice date.",
        "The hardware prices include five years of manufacturer support.",
        "Fabrikam IT answers calls on weekdays.",
        *(OWN_TERMS["liability"], OWN_TERMS["governing_law"], OWN_TERMS["client"].address),
        *("client access licenses", "Azure subscription", "Purchase order number"),
    ):
        assert [squeezed(text) in each.text for each in (pdf, word, page)] == [True] * 3, text

    # The totals of both options in the comparison, the prices and the order form.
    net, gross = cells["TotalexcludingVAT"], cells["TotalincludingVAT"]
    for each, order_forms in ((pdf, 1), (word, 1), (page, 0)):
        for label, amounts, count in (("excluding", net, 2), ("including", gross, 1)):
            told = [row[1:] for row in each.rows if row[0] == f"Total{label}VAT"]
            told = [[number(cell.removeprefix("EUR")) for cell in row] for row in told]
            assert told == [amounts] * (count + order_forms)

    # The PDF, Word file and page have the same tables of migration costs and waves.
    moves = [
        [r for r in each.rows if r[0] in MOVED and len(r) > 3 and r[1]]
        for each in (pdf, word, page)
    ]
    assert len(moves[0]) == len(MOVED)
    assert moves[0] == moves[1] == moves[2]

    # Dates: phases, completion, and the last day to order.
    assert len(steps(pdf)) == 5
    assert steps(pdf) == steps(word)
    assert [f"{name}|by{day}" in page.text for name, day in steps(pdf).items()] == [True] * 5
    days = [each.found(rf"Validuntil\|?{DAY}") for each in (pdf, word, page)]
    ends = [each.found(rf"{DAY}Plannedcompletion") for each in (pdf, word)]
    assert len({*days}) == len({*ends, page.found(rf"Completiondate\|{DAY}")}) == 1

    # Names of the client, the provider and the contact.
    names = workbook.properties.title.removeprefix("Prices for "), workbook.properties.creator
    client, provider = map(squeezed, names)
    for each in (pdf, word):
        assert each.found(r"ordernumber(\w+?)herebyorders\w+?from(\w+),") == (client, provider)
    assert page.found(r"Proposalfor(\w+)") == (client,)
    assert f"|{provider}|Suppliesandinstalls" in page.text
    assert {each.found(r"anyquestions,contact(\w+)") for each in (pdf, word, page)} == {
        ("MartaLind",)
    }
