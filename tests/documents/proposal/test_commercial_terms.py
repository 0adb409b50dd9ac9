"""Tests for what a buyer signs: itemized options, scope, complete totals and the order form."""

import io
from dataclasses import replace

import openpyxl
import pytest

from planner.engine.documents.content.blocks import Definitions, Table
from planner.engine.documents.proposal.english.order import terms
from planner.engine.documents.proposal.english.pieces import name_for_client
from planner.engine.documents.proposal.english.standard_texts import TEXTS
from planner.engine.documents.proposal.english.words import amount
from planner.engine.documents.proposal.preparation import document, prepare, price_workbook
from planner.engine.offers import offer_json
from planner.engine.offers.bill_of_materials import bill_of_materials
from planner.engine.offers.payments import amounts
from planner.engine.offers.prices import lines_of, sums, total
from planner.engine.offers.schema import Buyer, Duties, Offer, Provider, Term
from planner.engine.schema import Quorum, Vm, Witness
from tests.documents.proposal.terms import INFO, ONE, TWO, line, prepared, scope
from tests.support.builders import a_node, a_plan

WINDOWS = Vm(name="app01", guest_os="Windows Server 2022")
CLOUD = Quorum(witness=Witness(type="cloud"))
EVERYTHING = a_plan(
    a_node("HV01", site="North"),
    a_node("HV02", site="South"),
    vms=(
        replace(WINDOWS, roles=("sql_server", "remote_desktop", "exchange")),
        Vm(name="web01", guest_os="Red Hat Enterprise Linux 9"),
    ),
    quorum=CLOUD,
)
# The name of a price line, and a phrase from the assumption or exclusion that it replaces.
COVERED = {
    "Windows Server 2025 User CAL": "Windows Server client access",
    "RDS User CAL": "Remote Desktop",
    "SQL Server 2022 Standard, 2 cores": "SQL Server",
    "Exchange Server SE": "Exchange",
    "RHEL subscription": "Linux",
    "DAC 25 Gbit/s, 3 m": "Cables",
    "ProSupport, 5 years": "Hardware support",
    "Azure storage account": "Azure subscription",
    "Dark fiber": "links between your sites",
    "Veeam Data Platform": "Backup software",
    "Managed service": "Ongoing operations",
}


def section(found, start):
    (body,) = (e.body for e in document(found, INFO).sections if e.title.startswith(start))
    return body


def rows(body):
    tables = (each for each in body if isinstance(each, Table))
    return [[cell.text.replace("\xa0", " ") for cell in row] for e in tables for row in e.rows]


def phrases_in(texts):
    return {phrase for phrase in COVERED.values() if any(phrase in text for text in texts)}


def test_every_option_is_itemized_with_its_own_total_and_payments():
    found = prepared(TWO)
    offer = found.proposal.offer

    items, *_, payments = section(found, "Pricing")

    for column, key in enumerate(TWO, start=1):
        assert [
            row[0].text.rpartition(": ")[2].replace("\xa0", " ")
            for row in items.rows
            if row[column].note
        ] == [
            name_for_client(each.name, each.piece) if each.piece else each.name
            for each in lines_of(offer, key)
        ]
        assert items.rows[-3][column].text == amount(total(offer, key), exact=True)
        assert [row[column].note for row in payments.rows] == [
            f"{amount(each, exact=True)} before tax"
            for each in amounts(offer.payments, sums(offer, key))
        ]


@pytest.mark.parametrize("name", COVERED)
def test_side_cost_is_assumed_or_excluded_unless_a_price_line_covers_it(name):
    texts = scope({"A": EVERYTHING}, line(name))

    assert phrases_in(texts) == {*COVERED.values()} - {COVERED[name]}


def test_optional_item_stays_excluded_unless_it_is_ordered():
    extras = (line(name, optional=True) for name in ("Managed service", "User CALs"))

    texts = scope({"A": EVERYTHING}, *extras)

    unless = "unless you order the optional item"
    assert f"Ongoing operations after acceptance, {unless} “Managed service”" in texts
    assert f"Windows Server client access licenses, {unless} “User CALs”" in texts


def test_optional_item_removes_no_assumption():
    texts = scope({"A": EVERYTHING}, line("Backup setup", "services", optional=True))

    assert (
        "You will set up backups on the new platform before the acceptance tests, "
        "unless you order the optional "
        "item “Backup setup”."
    ) in texts


@pytest.mark.parametrize(
    ("name", "group"),
    [
        ("Backup server", "hardware"),
        ("Power cables", "hardware"),
        ("Monitoring software", "yearly"),
        ("Azure Backup", "yearly"),
        ("Operations training", "services"),
        ("SQL Server and Linux health check", "services"),
    ],
)
def test_unrelated_item_leaves_the_scope_unchanged(name, group):
    assert scope({"A": EVERYTHING}, line(name, group)) == scope({"A": EVERYTHING})


def test_scope_names_nothing_that_the_plan_lacks():
    plan = a_plan(a_node("HV01"), vms=(Vm(name="mysql01", guest_os="Debian 12"),))

    assert phrases_in(scope({"A": plan}, exclusions=())) == {"Cables", "Hardware support"}


def test_scope_names_the_options_that_a_cost_applies_to():
    plain = a_plan(a_node("HV01"), vms=(WINDOWS,))

    texts = scope({"A": plain, "B": replace(plain, quorum=CLOUD)}, line("User CALs", keys="B"))

    assert "Windows Server client access licenses (option A)" in texts
    assert "SQL Server licenses" in scope({"A": plain, "B": EVERYTHING})
    assert texts[0].endswith("that the cloud witness requires (option B).")


def test_own_text_about_a_cost_replaces_the_standard_one():
    own = "New cabling, because you will reuse yours"

    texts = scope({"A": EVERYTHING}, exclusions=(*TEXTS.exclusions, own), hardware_support_years=5)

    assert {*COVERED.values()} - phrases_in(texts) == {"Cables", "Hardware support"}


def test_excluded_cables_are_counted_from_the_bill_of_materials():
    a, b = (
        sum(each.quantity or 0 for each in bill_of_materials(plan) if each.group == "Cables")
        for plan in TWO.values()
    )

    assert f"order separately (at least {a} cables)" in " ".join(scope(ONE))
    assert f"{a} cables for option A and {b} cables for option B)" in " ".join(scope(TWO))


def test_preparing_a_published_offer_again_adds_nothing():
    offer = prepared(TWO, line("Managed service", "yearly")).proposal.offer

    assert prepare(offer, TWO, INFO).proposal.offer == offer


@pytest.mark.parametrize("phases", [None, ()], ids=["default phases", "only responsibilities"])
def test_total_is_incomplete_if_promised_work_is_not_priced(phases):
    found = prepared(ONE, line("Training", "services", optional=True), phases=phases)

    assert found.proposal.totals == {"A": None}
    assert ["Project services", "1 lump sum", "not priced", "not priced"] in rows(
        section(found, "Pricing")
    )
    assert "once all of its items have been priced" in repr(section(found, "Order form"))


def test_total_is_complete_if_work_is_free_or_not_promised():
    free = prepared(ONE, line("Installation", "services", cents=0), phases=None).proposal
    supply_only = prepared(ONE, phases=(), duties=Duties()).proposal

    assert free.open == supply_only.open == ()
    assert free.totals["A"] == supply_only.totals["A"] > 0


def test_order_form_has_address_purchase_order_and_a_checkbox_per_choice():
    extras = line("Training", "services", keys="B", optional=True), line("Care", "yearly", keys="A")
    found = prepared(TWO, *extras, client=Buyer(address="Mill Lane 3, Kiel"))

    body = section(found, "Order form")

    details = dict(next(each for each in body if isinstance(each, Definitions)).items)
    assert (details["Client address"], details["Purchase order number"]) == (
        "Mill Lane 3, Kiel",
        "",
    )
    tables = [each for each in body if isinstance(each, Table)]
    options, totals, extras = tables
    assert [row[0].kind for row in (*options.rows, *extras.rows)] == ["check"] * 3
    assert rows([totals])[-1] == ["Annual costs, excluding VAT", "EUR 1,000.00", "EUR 0.00"]
    assert rows([extras]) == [["", "Training", "\u2013", "EUR 1,000.00"]]


def test_days_to_pay_default_only_with_the_sample_terms():
    own = (Term(title="Payment", text="Net 14."),)

    def listed(**changes):
        return terms(prepared(ONE, **changes).proposal.offer)

    assert listed()[-1] == ("Payment", "Invoices are payable within 30 days of the invoice date.")
    assert listed(terms=own) == (("Payment", "Net 14."),)
    assert listed(terms=(), payment_days=0) == (("Payment", "Invoices are payable on receipt."),)


def test_offer_without_the_new_terms_is_written_as_before():
    text = offer_json.dumps(Offer())

    assert [name for name in offer_json.OPTIONAL_OFFER_FIELDS if name in text] == []
    assert offer_json.loads(offer_json.dumps(Offer(payment_days=0))).payment_days == 0


def test_price_workbook_prints_its_title_in_the_page_header():
    found = prepared(ONE, provider=Provider(name="Lind & Co"))

    sheet = openpyxl.load_workbook(io.BytesIO(price_workbook(found))).active

    assert sheet.oddHeader.left.text == f"Prices for {found.proposal.client}"
    assert sheet.oddHeader.right.text == "Lind && Co"
    assert sheet["A1"].value == "Group"
