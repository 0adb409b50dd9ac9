"""An order that the client signed on paper is recorded with everything that its form says."""

import datetime

import pytest
from django.urls import reverse
from django.utils import timezone

from planner.engine.offers.prices import total
from planner.models import Release
from planner.services.offers.accepted import accepted_order
from planner.services.offers.drafts import draft
from planner.services.offers.released import released_offer
from planner.services.plans.saving import create_plan
from planner.services.projects.stages import enter_stage
from tests.services.started_work import on
from tests.support.offers import offer_for
from tests.support.projects import current_status, reloaded
from tests.support.released_proposals import release_offer
from tests.web.order.optional_items import OPTIONAL, PLANS, added_items

pytestmark = pytest.mark.django_db

ORDER = {
    "number": "1",
    "signed_on": "2027-01-08",
    "name": "Dana Roy",
    "role": "CFO",
    "purchase_order": "PO-4471",
    "optional_items": ["1"],
}


@pytest.fixture
def row(team, alice):
    with on("2027-01-04"):
        row = create_plan(team=team, plan=PLANS["A"], by=alice)
        release_offer({"A": row}, PLANS, alice, prices=(*offer_for(PLANS).prices, *OPTIONAL))
    with on("2027-01-11"):
        yield row


@pytest.fixture
def record(row, sign_in, alice):
    web = sign_in(alice)
    url = reverse("plan-proposal-paper-order", args=[row.code])
    return lambda **changes: web.post(url, ORDER | changes)


def test_paper_order_reaches_the_accepted_order_and_the_order_list(row, record, web):
    record()

    assert timezone.localdate(current_status(row).dates["accepted"]) == datetime.date(2027, 1, 8)
    assert Release.objects.get().order.at == current_status(row).dates["accepted"]
    assert added_items(web, row) == [("UPS", 3)]
    assert not web.get(reverse("plan-order", args=[row.code])).context["unconfirmed"]
    page = web.get(reverse("plan-proposal", args=[row.code])).text
    assert all(text in page for text in ("Dana Roy (CFO)", "8 January 2027", "PO-4471", "UPS"))
    totals = web.get(reverse("plan-proposal", args=[row.code])).context["total_with_items"]
    assert total(released_offer(row), "A") == 12_559_850  # Three UPS add 2,700, and the VAT is 19%.
    assert list(totals.values()) == ["EUR 128,298.50", "EUR 152,675.22"]
    revision = draft(reloaded(row), released_offer(row), row.project.owner)
    assert revision.offer.replaces_order.optional_items == ("UPS",)


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"signed_on": "2027-01-12"}, "signed_on"),
        ({"signed_on": "soon"}, "signed_on"),
        ({"optional_items": ["9"]}, "optional_items"),
        ({"number": "2"}, "__all__"),
    ],
)
def test_invalid_order_is_not_recorded_and_keeps_the_entries(row, record, changes, field):
    page = record(**changes)

    assert list(page.context["form"].errors) == [field]
    assert "PO-4471" in page.text
    assert accepted_order(reloaded(row)) is None


def test_order_may_be_signed_today_or_before_it_was_published(row, record, alice):
    for day in (datetime.date(2027, 1, 11), datetime.date(2026, 12, 30)):
        record(signed_on=day.isoformat(), checked_day=day.isoformat())

        assert accepted_order(reloaded(row)).acceptance.day == day
        assert Release.objects.get().order.at == current_status(row).dates["accepted"]
        enter_stage(row=row, stage="accepted", by=alice, undo=True)


def test_undo_forgets_the_details(row, record, alice):
    record()

    enter_stage(row=row, stage="accepted", by=alice, undo=True)
    enter_stage(row=row, stage="accepted", by=alice)

    acceptance = accepted_order(reloaded(row)).acceptance
    assert (acceptance.purchase_order, acceptance.optional_items) == ("", None)


def test_only_a_version_that_was_not_accepted_expires(row, record):
    later = datetime.date(2027, 3, 1)
    assert Release.objects.get().standing_on(later) == "expired"

    record()

    assert Release.objects.get().standing_on(later) == "valid"
