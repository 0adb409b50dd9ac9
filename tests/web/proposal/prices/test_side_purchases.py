"""Tests for pricing the purchases that a proposal otherwise excludes, such as cables."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine.offers.bill_of_materials import bill_of_materials
from planner.engine.offers.prices import total
from planner.services.offers.corrections import find_corrections
from planner.services.offers.options import options_of
from planner.services.offers.storing import create_offer, current_offer, read_offer
from planner.services.plans.saving import save_plan
from tests.support.offers import offer_for
from tests.support.pages import form_data
from tests.web.proposal.changes import draft_of

pytestmark = pytest.mark.django_db

EXCLUDED = "The price excludes cables"
TO_PREVIEW = {"then": "text"}  # the step that shows the proposal


@pytest.fixture
def save(web, row, alice, proposal_url):
    """Store a complete offer without custom lines, and return a function that saves its editor."""
    offer = offer_for({"A": row.document}, options=options_of(row))
    prices = tuple(line for line in offer.prices if line.piece)
    create_offer(row=row, offer=replace(offer, prices=prices), by=alice)

    def save(values, *, follow=False):
        return web.post(proposal_url, form_data(web.get(proposal_url)) | values, follow=follow)

    return save


def test_purchase_is_excluded_until_it_is_priced_and_can_then_be_renamed(save, row):
    page = save(TO_PREVIEW, follow=True)
    before = total(read_offer(current_offer(row)), "A")
    assert EXCLUDED in page.text
    assert page.context["table"].open_prices == []

    save({"purchase-cables": "25"})
    page = save({"prices-0-name": "Patch leads"} | TO_PREVIEW, follow=True)

    offer = read_offer(current_offer(row))
    (line,) = (line for line in offer.prices if line.name == "Patch leads")
    assert total(offer, "A") == before + 2500 * line.quantity["A"]
    assert EXCLUDED not in page.text
    assert form_data(page)["purchase-cables"] == ["25"]


def ordered_cables(plan):
    return sum(line.quantity for line in bill_of_materials(plan) if line.group == "Cables")


@pytest.mark.everyday
@pytest.mark.parametrize(
    ("typed", "follows"),
    [
        ({"prices-0-name": "Patch leads", "prices-0-cents": "30"}, True),
        ({"prices-0-quantity_A": "99"}, False),
        ({"prices-0-unit": "meter"}, False),
        ({"prices-0-supplies": ""}, False),
    ],
)
def test_only_a_suggested_quantity_follows_the_plan(save, row, alice, typed, follows):
    plan = row.document
    smaller = replace(plan, nodes=plan.nodes[:-1])
    before = int(typed.get("prices-0-quantity_A", ordered_cables(plan)))
    after = ordered_cables(smaller)
    save({"purchase-cables": "25"})
    save(typed)

    row.refresh_from_db()
    save_plan(row=row, plan=smaller, version=row.version, by=alice)
    row.refresh_from_db()

    draft = draft_of(row, alice)
    (line,) = (line for line in draft.prepared.proposal.offer.prices if not line.piece)
    assert line.quantity == {"A": after if follows else before}
    corrections = find_corrections(current_offer(row), draft).items
    assert (f"{line.name}: {after} instead of {before}" in corrections) == follows


def test_custom_line_ends_the_exclusion_that_it_covers(save):
    save({"purchase-cables": "25"})

    unrelated = {"prices-0-name": "Patch leads", "prices-0-supplies": ""}
    assert EXCLUDED in save(unrelated | TO_PREVIEW, follow=True).text
    assert EXCLUDED not in save({"prices-0-supplies": "cables"} | TO_PREVIEW, follow=True).text


@pytest.mark.parametrize("price", ["a lot", "25 CHF"])
def test_invalid_price_is_reported_and_kept(save, price):
    page = save({"purchase-cables": price})

    assert [anchor for anchor, _ in page.context["errors"]] == ["id_purchase-cables"]
    assert form_data(page)["purchase-cables"] == [price]


def test_unsaved_price_stays_in_its_row(web, save, row):
    data = form_data(save({}, follow=True)) | {"purchase-cables": "0"}

    table = web.post(reverse("plan-proposal-preview", args=[row.code]), data).context["table"]

    (cables,) = (line for group in table.groups for line in group.rows if "Cables" in line.name)
    assert (cables.field.name, float(cables.cells[0].amount)) == ("purchase-cables", 0)
