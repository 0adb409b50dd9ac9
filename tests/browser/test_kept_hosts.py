"""A standalone host becomes a node, by keyboard and with live checks."""

import pytest
from playwright.sync_api import expect

from planner.engine.designer.quick_start import quick_start
from planner.services.plans.saving import create_plan
from tests.browser.conftest import barriers, sign_in

pytestmark = [pytest.mark.browser, pytest.mark.very_slow, pytest.mark.django_db(transaction=True)]


def test_keeping_a_host_asks_for_its_boot_device_and_the_new_servers(scripted, team, alice):
    page = scripted
    plan = quick_start({"scenario": "hyper_v_migration", "hosts": ["Intel, 512 GB"]})
    row = create_plan(team=team, plan=plan, by=alice)
    sign_in(page, alice.email, f"/plans/{row.code}/wizard/nodes/")
    expect(page.get_by_label("Host 1 boot device")).to_be_hidden()

    page.get_by_role("radio", name="Retired").press("ArrowRight")

    expect(page.get_by_label("Host 1 boot device")).to_be_visible()
    expect(page.get_by_role("group", name="Number of nodes")).to_be_hidden()
    quantity = page.get_by_role("textbox", name="Server 1 quantity")
    expect(quantity).to_have_attribute("placeholder", "1")
    expect(page.locator("#drawing")).to_contain_text("including 1 kept host")
    assert not barriers(page)
