"""Browser test for creating, releasing and sharing a proposal with only the keyboard."""

import pytest
from django.urls import reverse
from playwright.sync_api import expect

from planner.services.background import worker
from planner.services.plans.saving import create_plan
from tests.browser.conftest import sign_in
from tests.browser.walk import tab_to
from tests.support.builders import example

pytestmark = [pytest.mark.browser, pytest.mark.very_slow, pytest.mark.django_db(transaction=True)]


def follow(page, role, name):
    """Tab to a link or button in the main content, press Enter and wait for the next page."""
    tab_to(page, page.get_by_role("main").get_by_role(role, name=name, exact=True))
    with page.expect_navigation():
        page.keyboard.press("Enter")


def enter(page, field, text):
    tab_to(page, field)
    page.keyboard.press("Control+A")
    page.keyboard.type(text)


@pytest.mark.usefixtures("stub_proposal_pdf")
def test_proposal_can_be_sent_using_only_keyboard(page, team, alice):
    plan = example("iscsi-2node-2025")
    row = create_plan(team=team, plan=plan, by=alice)
    sign_in(page, alice.email, reverse("plan", args=[row.code]))

    follow(page, "link", "Open proposal")
    enter(page, page.get_by_label("Currency", exact=True), "EUR")
    unpriced = page.get_by_role("row").filter(has_text="Not priced")
    # A row stops matching once the preview has its price, so the fields are looked up by name.
    fields = unpriced.get_by_role("textbox", name="Price for").all()
    for name in [field.get_attribute("name") for field in fields]:
        enter(page, page.locator(f'[name="{name}"]'), "9,000")
    enter(page, page.get_by_label("Day rate"), "1,200")
    enter(page, page.get_by_label("Days of work for Build and test"), "4")
    follow(page, "button", "Review and send")
    follow(page, "button", "Publish and get link")
    expect(page.get_by_role("progressbar")).to_be_visible()
    worker.run_batch()
    page.reload()

    page.goto(page.get_by_role("textbox", name="Link URL").input_value())
    expect(page.get_by_role("button", name="Accept proposal")).to_be_visible()
