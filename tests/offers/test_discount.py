"""Tests that a proposal's discount reaches every amount that the client sees."""

from dataclasses import replace

import pytest

from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.html import document_html
from planner.engine.documents.proposal.preparation import document, prepare, price_workbook
from planner.engine.offers import offer_json
from planner.engine.offers.move_costs import move_costs
from planner.engine.offers.prices import annual_total, discount, discounted_sums, total, vat
from planner.engine.offers.schema import Migration, Offer, Payment, Piece, Price
from planner.services.offers.page_content import ProposalContent
from tests.documents.proposal.reading import Html, sheet
from tests.support.builders import example
from tests.support.offers import offer_for

INFO = DocumentInfo(made_on="2026-12-22")
PLANS = {"A": example("iscsi-2node-2025")}


def line(group, cents):
    return Price(group=group, name=group, unit_price_cents=cents, quantity={"A": 1})


LINES = (line("hardware", 10_005), line("licences", 5_005), line("yearly", 900))
OFFER = Offer(prices=LINES, discount_percent=10, vat_percent=20)


def test_discount_reduces_total_and_vat_but_not_annual_costs():
    assert (discount(OFFER, "A"), total(OFFER, "A"), vat(OFFER, "A")) == (1_501, 13_509, 2_702)
    assert discounted_sums(OFFER, "A") == {"hardware": 9_004, "licences": 4_505}
    assert annual_total(OFFER, "A") == 900


def test_discount_is_unknown_while_price_is_missing():
    offer = replace(OFFER, prices=(*LINES, line("services", None)))

    assert (discount(offer, "A"), total(offer, "A")) == (None, None)


def test_servers_that_are_replaced_anyway_get_the_discount_on_both_sides():
    server = replace(line("hardware", 10_000), piece=Piece(kind="server"))
    offer = replace(OFFER, prices=(server,))

    costs = move_costs(offer, Migration(years=(1,), replaces_hosts=True))

    assert [cost.amounts_cents for cost in costs] == [(10_000, 10_000), (-1_000, -1_000)]


def test_discount_is_stored_only_when_set_and_cannot_exceed_price():
    assert "discount" not in offer_json.dumps(Offer())
    assert offer_json.loads(offer_json.dumps(OFFER)) == OFFER
    with pytest.raises(offer_json.InvalidOfferError, match="must not exceed 100"):
        offer_json.loads(offer_json.dumps(replace(OFFER, discount_percent=101)))


def test_document_workbook_and_client_page_show_discount():
    plain = offer_for(PLANS, payments=(Payment(percent=100, when="on delivery"),))
    off = total(plain, "A") / 1000
    rest = total(plain, "A") / 100 - off
    prepared = prepare(replace(plain, discount_percent=10), PLANS, INFO)

    text = Html(document_html(document(prepared, INFO))).text
    _, results = sheet(price_workbook(prepared))
    shown = ProposalContent(prepared.proposal).prices[0].rows[-4]

    amounts = {row[1]: row[-1] for row in results.values}
    assert f"\u2212{off:,.2f}" in text.partition("Discount (10%)")[2]
    assert f"{rest:,.2f} before tax" in text
    assert amounts["Discount (10%)"] == pytest.approx(-off)
    assert amounts["Total excluding VAT"] == pytest.approx(rest)
    assert shown[-1].text == f"\u2212{off:,.2f}"


@pytest.mark.parametrize(
    ("group", "hardware", "licenses"),
    [("hardware", 9_004, 5_005), ("licences", 10_005, 4_504), ("services", 10_005, 5_005)],
)
def test_discount_on_one_group_leaves_the_others(group, hardware, licenses):
    offer = offer_json.loads(offer_json.dumps(replace(OFFER, discount_group=group)))

    compared = [cost.amounts_cents[1] for cost in move_costs(offer, Migration(years=(1,)))]

    assert discounted_sums(offer, "A") == {"hardware": hardware, "licences": licenses}
    assert total(offer, "A") == hardware + licenses == 15_010 - discount(offer, "A")
    assert compared[:2] == [10_005, 5_005]
    assert sum(compared) == hardware + licenses + 900


def test_workbook_calculates_the_discount_from_the_lines_of_its_group():
    offer = offer_for(PLANS, discount_percent=5, discount_group="services")

    formulas, results = sheet(price_workbook(prepare(offer, PLANS, INFO)))

    last = [row[1] for row in results.values].index("Discount (5% on services)")
    formula = f'=-ROUND(SUMIF(A2:A{last},"Services",F2:F{last})*5/100,2)'
    assert (formulas[f"F{last + 1}"].value, results[f"F{last + 1}"].value) == (formula, -775)
    assert sum(row[-1] for row in results.values if row[0] == "Services") == 15_500
