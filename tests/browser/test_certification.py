"""Tests that the Certification step asks again while another model is typed."""

import pytest
from django.urls import reverse
from playwright.sync_api import expect

from planner.engine.designer.quick_start import quick_start
from planner.services.plans.saving import create_plan
from tests.browser.conftest import sign_in

pytestmark = [pytest.mark.browser, pytest.mark.very_slow, pytest.mark.django_db(transaction=True)]


def test_status_resets_in_place_and_can_be_selected_again(scripted, team, alice):
    plan = quick_start({"switches": 1, "certification": "NIC Intel X710 certified"})
    row = create_plan(team=team, plan=plan, by=alice)
    sign_in(scripted, alice.email, reverse("plan-wizard", args=[row.code, "certification"]))
    status = scripted.get_by_role("group", name="Network adapter: certification")
    certified = status.get_by_role("radio", name="Certified", exact=True)

    scripted.get_by_label("Network adapter: model").fill("Intel E810")
    scripted.keyboard.press("Tab")

    expect(status.get_by_role("radio", name="Not checked")).to_be_checked()
    expect(certified).to_be_focused()
    scripted.keyboard.press("Space")
    expect(scripted.get_by_role("list", name="Checks")).to_contain_text("is certified for")
    expect(certified).to_be_checked()
