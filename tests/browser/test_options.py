"""Browser test of editing a plan's quick start form and saving the result as a second plan.

The second plan becomes an alternative (option B) for the same client.
"""

import re

import pytest
from playwright.sync_api import expect

from planner.services.plans.saving import create_plan
from planner.sizing.derivation import derive
from tests.browser.conftest import find_message, sign_in, violations
from tests.browser.walk import press
from tests.sizing.answer_sets import THREE_NODES

pytestmark = [pytest.mark.browser, pytest.mark.very_slow, pytest.mark.django_db(transaction=True)]


def test_changing_quick_start_answers_and_saving_as_option_b_needs_only_two_page_visits(
    page, team, alice
):
    row = create_plan(team=team, plan=derive(THREE_NODES), by=alice)
    sign_in(page, "alice@example.org")
    page.goto(f"/plans/{row.code}/")
    pages = []
    page.on("framenavigated", lambda frame: pages.append(frame.url.partition("?")[0]))

    press(page, page.get_by_role("link", name="Edit quick start answers"))
    page.select_option("[name=storage]", "storage_spaces_direct")
    page.fill("[name=vms_0]", "35")
    preview = page.get_by_role("button", name="Preview changes")
    is_scripted = not preview.is_visible()
    if is_scripted:
        page.keyboard.press("Tab")
    else:
        press(page, preview)
    told = page.get_by_role("heading", name="5 more VMs and Storage Spaces Direct instead of iSCSI")
    expect(told).to_be_visible()
    assert not (is_scripted and violations(page))
    press(page, page.get_by_role("button", name="Save as option B"))

    expect(find_message(page, "Saved as option B.", exact=True)).to_be_visible()
    expect(page.get_by_role("region", name="Options").get_by_role("row")).to_have_count(1 + 2)
    assert len(set(pages)) == 2
    assert re.search(r"/plans/[0-9a-f-]{36}/$", page.url)
    assert str(row.code) not in page.url
