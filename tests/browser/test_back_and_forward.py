"""Tests that a form still matches the results beside it after the browser's Back and Forward."""

import pytest
from django.urls import reverse
from playwright.sync_api import expect

from planner.engine.designer.quick_start import quick_start
from planner.services.plans.saving import create_plan
from tests.browser.conftest import in_both_modes, sign_in
from tests.browser.walk import open_more

pytestmark = [pytest.mark.browser, pytest.mark.very_slow, pytest.mark.django_db(transaction=True)]


@pytest.fixture
def plan_url(page, alice, team):
    row = create_plan(team=team, plan=quick_start({"nodes": 2}), by=alice)
    sign_in(page, alice.email)
    page.on("dialog", lambda dialog: dialog.accept())  # Leave without saving.
    return reverse("plan", args=[row.code])


@in_both_modes
def test_step_shows_the_witness_that_its_checks_describe(page, plan_url):
    page.goto(f"{plan_url}wizard/storage/")
    open_more(page)
    page.locator("[name=witness][value=none]").check()

    page.go_back()
    page.go_forward(wait_until="networkidle")

    expect(page.get_by_role("list", name="Checks")).to_contain_text("With a disk witness")
    expect(page.locator("[name=witness][value=disk]")).to_be_checked()


@pytest.mark.parametrize("path", ["servers/nodes/", "servers/nodes/1/"])
@in_both_modes
def test_editor_shows_the_saved_values_that_its_findings_describe(page, plan_url, path):
    page.goto(plan_url + path)
    status = page.locator("select[name$=certification_status]").first
    status.select_option("not_certified", force=True)  # in a collapsed group on a node's page

    page.go_back()
    page.go_forward(wait_until="networkidle")

    expect(status).to_have_value("")
