"""Switching between Today and an option, and updating an outdated option."""

import pytest
from playwright.sync_api import expect

import clusterwright
from planner.engine.core.running.baseline import start_change
from tests.browser.conftest import barriers, find_message, sign_in
from tests.browser.walk import press
from tests.support.projects import a_running_project, save, with_node

pytestmark = [pytest.mark.browser, pytest.mark.very_slow, pytest.mark.django_db(transaction=True)]


def test_outdated_option_is_updated_and_becomes_today(scripted, team, alice):
    page = scripted
    today, *_ = a_running_project(
        team, alice, lambda plan: clusterwright.recommend(plan).plan, start_change
    )
    save(today, alice, with_node("HD-HV2", memory_gib=192))
    sign_in(page, alice.email, today.get_absolute_url())
    page.get_by_role("link", name="Planned", exact=True).click()
    page.get_by_role("link", name="Review update").click()
    assert not barriers(page)

    page.get_by_label("As planned").check()
    page.get_by_role("button", name="Update option A").click()
    page.get_by_role("link", name="Show differences from Today").click()
    assert not barriers(page)

    press(page, page.get_by_role("link", name="mark the change as in operation"))
    for _ in range(2):  # The page asks once, because no step is recorded.
        press(page, page.get_by_role("button", name="Mark as in operation"))
    expect(find_message(page, "Today now has the design of option A.")).to_be_visible()
