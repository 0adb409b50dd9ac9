"""Remembered prices apply only in their own currency, and typed ones stay with a notice."""

from dataclasses import replace

import pytest

from planner.engine.designer.quick_start import quick_start
from planner.services.offers.first_offer import first_offer
from planner.services.offers.offer_defaults import is_unnamed_device
from planner.services.offers.storing import create_offer, current_offer, read_offer
from planner.services.plans.saving import create_plan
from tests.support.offers import offer_for
from tests.support.pages import form_data

pytestmark = pytest.mark.django_db


@pytest.fixture
def row(team, alice):
    """A plan whose proposal is prefilled in GBP, in a team that has also quoted in CHF."""
    plan = quick_start({})
    for currency, cents in (("CHF", 610_000), ("GBP", 520_000)):
        offer = offer_for({"A": plan}, currency=currency, day_rate_cents=cents // 10)
        lines = tuple(replace(line, unit_price_cents=cents) for line in offer.prices)
        earlier = create_plan(team=team, plan=plan, by=alice)
        create_offer(row=earlier, offer=replace(offer, prices=lines), by=alice)
    row = create_plan(team=team, plan=plan, by=alice)
    create_offer(row=row, offer=first_offer(row=row, by=alice, for_editor=True), by=alice)
    return row


def save(web, url, *, follow=False, **values):
    return web.post(url, form_data(web.get(url)) | values, follow=follow)


def amounts(row):
    offer = read_offer(current_offer(row))
    return {line.unit_price_cents for line in offer.prices}, offer.day_rate_cents


@pytest.mark.parametrize(
    ("currency", "price", "day_rate"),
    [("EUR", None, None), ("CHF", 610_000, 61_000), ("GBP", 520_000, 52_000)],
)
def test_remembered_prices_follow_the_currency(web, row, proposal_url, currency, price, day_rate):
    page = save(web, proposal_url, follow=True, currency=currency)

    assert amounts(row) == ({price, None}, day_rate)
    for line in read_offer(current_offer(row)).prices:
        assert line.unit_price_cents == (None if is_unnamed_device(line.piece) else price)
    assert ("were cleared" in page.text) == (currency != "GBP")
    assert "not converted" not in page.text


def test_typed_prices_stay_with_a_notice(web, row, proposal_url):
    fields = [name for name in form_data(web.get(proposal_url)) if name.startswith("price-")]
    save(web, proposal_url, day_rate="700", **{fields[0]: "4000"})

    page = save(web, proposal_url, follow=True, currency="EUR", **{fields[1]: "3000"})

    assert amounts(row) == ({400_000, 300_000, None}, 70_000)
    assert "not converted from GBP to EUR" in page.text
