"""Selecting and applying the recommended changes, with and without JavaScript."""

import pytest
from django.urls import reverse
from playwright.sync_api import expect

from planner.services.plans.saving import create_plan
from tests.browser.conftest import sign_in
from tests.recommendation.designs import drawn_design
from tests.support.running import running_cluster

pytestmark = [pytest.mark.browser, pytest.mark.very_slow, pytest.mark.django_db(transaction=True)]


def test_selection_updates_the_drawing_and_checks_and_is_applied(page, alice, team):
    row = create_plan(team=team, plan=drawn_design(), by=alice)
    sign_in(page, "alice@example.org", reverse("plan-changes", args=[row.code]))
    drawing, risks = (
        page.locator(".board .drawing:visible").first,
        page.locator(".checks [data-level=risk]:visible"),
    )
    expect(risks).to_have_count(3)
    page.get_by_label("As entered").press("ArrowRight")
    expect(drawing).to_contain_text("LAN-B")
    expect(risks).to_have_count(0)

    page.get_by_label("second switch").press("Space")
    if (button := page.get_by_role("button", name="Check the selection")).is_visible():
        button.press("Enter")

    expect(drawing).not_to_contain_text("LAN-B")
    expect(risks).to_have_count(1)
    page.get_by_label("With the changes", exact=True).press("ArrowLeft")
    expect(risks).to_have_count(3)
    page.get_by_role("button", name="Apply the changes").press("Enter")
    expect(page.get_by_role("checkbox")).to_have_count(1)


def test_change_is_declined_and_reconsidered(page, alice, team):
    row = create_plan(team=team, plan=running_cluster(), by=alice)
    sign_in(page, "alice@example.org", reverse("plan-changes", args=[row.code]))

    page.get_by_role("button", name="can't take this much").press("Enter")

    expect(page.get_by_role("checkbox", name="Add a node")).to_be_checked()
    page.get_by_role("button", name="Reconsider this change").press("Enter")
    expect(page.get_by_role("checkbox", name="of memory to HD-HV2")).to_be_checked()
