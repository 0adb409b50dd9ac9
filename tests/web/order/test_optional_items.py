"""Tests that the optional items which a client accepts reach the order list."""

from dataclasses import replace
from importlib import import_module

import pytest
from django.apps import apps
from django.urls import reverse

from planner.models import ClientReply
from planner.services.links import sharing
from planner.services.plans.saving import create_plan
from planner.services.projects.stages import enter_stage
from tests.support.offers import offer_for
from tests.support.released_proposals import release_offer
from tests.web.order.optional_items import OPTIONAL, PLANS, UPS, added_items

pytestmark = pytest.mark.django_db

EXCLUDED_SUPPORT = "Hardware support beyond the manufacturer"


@pytest.fixture
def row(team, alice):
    row = create_plan(team=team, plan=PLANS["A"], by=alice)
    not_offered = replace(UPS, name="Tape library", quantity={})
    prices = (not_offered, *offer_for(PLANS).prices, *OPTIONAL)
    release_offer({"A": row}, PLANS, alice, prices=prices)
    return row


@pytest.fixture
def accept(client, row, alice):
    """A function that accepts the proposal with the items at the given indexes of ``OPTIONAL``."""
    _, token = sharing.create_link(
        row=row, by=alice, label="Client", days=30, shows="proposal", follows_releases=True
    )
    order = {"reply": "accepted", "is_order": "on", "name": "Jane Doe", "role": "CFO"}
    return lambda *indexes: client.post(f"/s/{token}/", order | {"optional_items": indexes})


def test_order_list_has_the_support_that_the_prices_include(web, row, alice, accept):
    url = reverse("plan-order", args=[row.code])
    assert EXCLUDED_SUPPORT in web.get(url).text
    release_offer({"A": row}, PLANS, alice, hardware_support_years=5)

    accept()

    assert added_items(web, row) == [("Manufacturer support", 1)]
    page = web.get(url)
    assert "5 years" in page.text
    assert EXCLUDED_SUPPORT not in page.text
    assert "Hardware support contracts" not in page.text


def test_order_list_has_selected_hardware_and_licenses(web, row, accept):
    accept(1, 3, 4)

    assert added_items(web, row) == [("UPS", 3), ("Backup agent", 2)]
    page = web.get(reverse("plan-order", args=[row.code]))
    assert not page.context["differences"]
    assert not page.context["unconfirmed"]


@pytest.mark.parametrize(
    ("selected", "ordered"),
    [
        ((1,), [("UPS", 3)]),
        ((2, 4), [("UPS (rack)", 1)]),
        ((0, 1), [("UPS", 1), ("UPS", 3)]),
    ],
)
def test_acceptance_stored_only_as_text_is_ordered_after_upgrade(
    web, row, accept, selected, ordered
):
    accept(*selected)
    ClientReply.objects.update(optional_items=[])

    import_module("planner.migrations.0089_fill_optional_items").fill(apps, None)

    assert added_items(web, row) == ordered


def test_acceptance_recorded_by_team_asks_to_check_optional_items(web, row, alice):
    enter_stage(row=row, stage="accepted", by=alice)

    page = web.get(reverse("plan-order", args=[row.code]))

    assert "2 \u00d7 Backup agent" in page.text
    assert added_items(web, row) == []
