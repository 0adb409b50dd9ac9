"""Browser tests of the prompt that asks whether a new client name is a rename."""

import pytest
from playwright.sync_api import expect

from tests.browser.conftest import barriers, find_message
from tests.browser.entering import ask

pytestmark = pytest.mark.browser


def test_client_rename_can_be_confirmed_by_keyboard(page, team, alice):
    ask(page, team, alice)

    for key in ("Tab", "Space", "Tab", "Enter"):
        page.keyboard.press(key)

    expect(find_message(page, "The client was renamed to Nordsee Logistik AG.")).to_be_visible()


def test_client_rename_question_and_restore_proposal_page_pass_accessibility_checks(
    scripted, team, alice
):
    row = ask(scripted, team, alice)
    assert barriers(scripted) == {}

    scripted.get_by_role("radio", name="A different client").check()
    scripted.get_by_role("button", name="Save changes").click()
    expect(find_message(scripted, "This plan is now for Nordsee Logistik AG.")).to_be_visible()
    scripted.goto(f"/plans/{row.code}/proposal/")

    expect(scripted.get_by_role("button", name="Restore proposal")).to_be_visible()
    assert barriers(scripted) == {}
