"""Amounts in a currency without cents can be paid as printed."""

from dataclasses import replace

import pytest

from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.excel import workbook
from planner.engine.documents.proposal.english.prices import price_sheet
from planner.engine.documents.proposal.preparation import prepare
from planner.engine.offers import offer_json
from planner.engine.offers.labor import billed_by
from planner.engine.offers.payments import amounts
from planner.engine.offers.prices import (
    discount,
    discounted_sums,
    price_lines,
    total,
    vat,
    with_tax,
)
from planner.services.offers.offer_defaults import new_offer
from tests.documents.proposal.reading import sheet
from tests.support.offers import TODAY, offer_for

pytestmark = pytest.mark.everyday


@pytest.fixture(scope="module")
def plans():
    return {"A": quick_start({})}


def in_yen(plans, **changes):
    offer = offer_for(plans, currency="JPY", discount_percent=3, vat_percent=10, **changes)
    prices = (replace(line, unit_price_cents=123_456_700) for line in offer.prices)
    return replace(offer, prices=tuple(prices), day_rate_cents=15_000_100)


@pytest.mark.parametrize("changes", [{}, {"discount_cents": 1_234_500}, {"labor_unit": "hour"}])
def test_every_amount_is_whole_and_the_parts_add_up(plans, changes):
    offer = in_yen(plans, rounding="currency", **changes)
    lines = [line.cents("A") for line in price_lines(offer)]
    gross = with_tax(offer, discounted_sums(offer, "A"))
    installments = amounts(offer.payments, gross, offer.smallest_unit)

    printed = [*lines, discount(offer, "A"), vat(offer, "A"), *gross.values(), *installments]

    assert [cents for cents in printed if cents % 100] == []
    assert sum(lines) - discount(offer, "A") == total(offer, "A")
    assert sum(installments) == total(offer, "A") + vat(offer, "A")


def test_offer_from_an_earlier_version_keeps_its_total_and_its_text(plans):
    offer = in_yen(plans)

    assert (total(offer, "A") + vat(offer, "A")) % 100
    assert "rounding" not in offer_json.dumps(offer)


def test_currency_with_cents_keeps_them(plans):
    offer = replace(in_yen(plans), currency="EUR")

    assert total(replace(offer, rounding="currency"), "A") == total(offer, "A")


def test_workbook_rounds_as_the_proposal_does(plans):
    info = DocumentInfo(made_on=TODAY.isoformat())
    proposal = prepare(in_yen(plans, rounding="currency"), plans, info).proposal

    formulas, _ = sheet(workbook(price_sheet(proposal)))

    rounded = [cell for row in formulas.values for cell in row if "ROUND(" in str(cell)]
    assert rounded
    assert all(cell.endswith(",0)") for cell in rounded)


@pytest.mark.django_db
def test_new_offer_rounds_to_its_currency(team, plans):
    assert replace(new_offer(team=team, plans=plans), currency="KRW").smallest_unit == 100


def test_marked_up_unit_price_is_whole_and_makes_its_line_total(plans):
    offer = in_yen(plans, rounding="currency")
    offer = replace(offer, prices=(replace(offer.prices[0], unit_price_cents=13_827_072),))

    line = price_lines(offer)[0]

    assert (line.unit_price_cents, line.cents("A")) == (13_827_100, 13_827_100 * line.quantity("A"))


def test_hourly_rate_is_whole(plans):
    offer = billed_by("hour", in_yen(plans, rounding="currency"))

    assert offer.day_rate_cents == 8 * 1_875_000
