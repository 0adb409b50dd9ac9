"""Browser test that follows a sale through every stage, from the first plan to a built cluster."""

import re

import pytest
from playwright.sync_api import expect

from planner.services.background import worker
from tests.browser.conftest import TIMEOUT_MS, barriers, sign_in
from tests.browser.consultant import (
    FIRST,
    Hand,
    add_option,
    create_plan,
    create_proposal,
    enter_prices,
    send,
)
from tests.browser.walk import open_stage, press
from tests.support.validation_reports import DATA

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True)]

NODES = ("HV01", "HV02", "HV03")


@pytest.fixture
def phone(browser, live_server):
    """Yield a phone-sized page for visitors who have no account."""
    size = {"width": 390, "height": 844}
    context = browser.new_context(base_url=live_server.url, viewport=size, has_touch=True)
    context.set_default_timeout(TIMEOUT_MS)
    yield context.new_page()
    context.close()


def expect_step(page, mark, step, waiting_on=None):
    """Assert the next step and who must act on Plans and the home page, and a stage's mark.

    ``mark`` is a text such as "Order: done". The browser is left on the home page.
    """
    page.get_by_role("link", name="Plans", exact=True).first.click()
    line = page.get_by_role("row", name="Contoso")
    expect(line).to_contain_text(step)
    group = page.get_by_role("rowgroup").filter(has=line)
    expect(group).to_contain_text("Waiting on others" if waiting_on else "Action required")
    line.get_by_role("link").click()
    expect(page.locator("h1")).to_contain_text(step)
    stage, state = mark.split(": ")
    expect(page.get_by_role("banner").get_by_role("link", name=stage).first).to_contain_text(state)
    if waiting_on:
        expect(page.get_by_role("main")).to_contain_text(f"Waiting on {waiting_on} since")
    else:
        expect(page.get_by_role("main")).not_to_contain_text("Waiting on")


def expect_no_barriers(phone, *widths_px):
    for width_px in widths_px:
        phone.set_viewport_size({"width": width_px, "height": 844})
        assert barriers(phone) == {}


def ask(phone):
    phone.get_by_text("Ask a question", exact=True).click()
    asking = phone.locator("form", has=phone.get_by_role("button", name="Send question"))
    asking.get_by_label("Your question").fill("Do you take our old servers away?")
    asking.get_by_label("Your name").fill("Jane Doe")
    asking.get_by_role("button", name="Send question").click()
    expect(phone.get_by_text("has received your question.")).to_be_visible()


def accept_option_b(phone):
    """Accept option B, after first submitting an incomplete form and following its error link."""
    accepting = phone.locator("form", has=phone.get_by_role("button", name="Accept proposal"))
    accepting.get_by_label("Your name").fill("Jane Doe")
    accepting.get_by_label("I am placing this order").check()
    press(phone, accepting.get_by_role("button", name="Accept proposal"))
    expect(phone.get_by_role("link", name="Your role: Enter your role")).to_be_visible()
    phone.get_by_role("link", name="Option: Select an option").click()
    expect(accepting.get_by_role("radio", name=re.compile("^A"))).to_be_focused()
    accepting.get_by_role("radio", name=re.compile("^B")).check()
    accepting.get_by_label("Your role").fill("CFO")
    accepting.get_by_role("button", name="Accept proposal").click()
    expect(phone.get_by_role("heading", name="You have accepted option B")).to_be_visible()


def read_labels(phone):
    """Enter the servers' serial numbers on the ``phone`` page, as on-site staff would.

    The page shows a question link, through which people without an account supply missing plan
    values.
    """
    serials = phone.get_by_role("group", name="Serial or asset number")
    for node in NODES:
        serials.get_by_label(node).fill(f"7QX-{node}")
    phone.get_by_label("Your name").fill("Sam")
    phone.get_by_role("button", name="Save and continue").click()
    expect(phone.get_by_role("status")).to_contain_text("Saved")


@pytest.mark.very_slow
@pytest.mark.usefixtures("team", "stub_proposal_pdf")
def test_project_shows_correct_next_step_at_every_stage(scripted, phone, alice):
    page, hand = scripted, Hand(scripted)
    sign_in(page, alice.email)
    create_plan(hand, FIRST)
    create_proposal(hand)
    add_option(hand, {"Number of nodes": "3 nodes"})
    enter_prices(hand)
    expect_step(page, "Proposal: in progress", "Send the proposal to Contoso")

    open_stage(page, "Proposal")
    phone.goto(send(hand, worker.run_batch))
    expect_no_barriers(phone, 1440, 390)  # some clients read the page at a desk
    expect_step(page, "Proposal: in progress", "Decision from Contoso due by", "Contoso")

    ask(phone)
    expect_step(page, "Proposal: needs attention", "Reply to Jane Doe")
    page.get_by_label("Your reply").fill("Yes, after the move.")
    hand.press("Send reply")
    expect_step(page, "Proposal: in progress", "Decision from Contoso due by", "Contoso")

    open_stage(page, "Proposal")
    hand.enter({"Day rate": "1,100"})
    assert send(hand, worker.run_batch) == phone.url.partition("?")[0].partition("#")[0]
    phone.reload()
    expect(phone.get_by_text("Yes, after the move.")).to_be_visible()
    news = phone.get_by_role("region", name="Changes since you viewed version 1")
    expect(news).to_contain_text("from EUR 67,800 to EUR 67,400")
    accept_option_b(phone)
    expect_no_barriers(phone, 390)
    expect_step(page, "Proposal: done", "Answer the open questions, then order the hardware")

    hand.press("Open the order")
    page.get_by_role("button", name="Mark as ordered").click()
    expect_no_barriers(page, 1440)
    hand.press("Yes, it is ordered")
    overdue = "Answer the questions that were due before the order"
    expect_step(page, "Order: done", overdue)
    open_stage(page, "Checks")
    press(page, page.locator("#stop-open-questions"))
    page.get_by_text("Hardware details", exact=True).click()
    with page.expect_navigation():
        page.get_by_role("link", name="serial").click()
    hand.press("Ask someone else")
    hand.enter({"Recipient": "On site"})
    hand.press("Create question link")
    phone.goto(page.get_by_role("textbox", name="Link URL").input_value())
    read_labels(phone)
    expect_step(page, "Order: done", "Review 3 answers to your questions")
    hand.press("Review answers")
    hand.press("Review")
    hand.press("Save and continue")
    expect_step(page, "Order: done", overdue)

    open_stage(page, "Build")
    press(page, page.locator("#stop-validation"))
    report = {"name": "report.htm", "mimeType": "text/html", "buffer": DATA}
    page.get_by_label("Test-Cluster report").set_input_files(report)
    hand.press("Upload report")
    expect(page.get_by_role("heading", name="This report is for other nodes")).to_be_visible()
    expect_step(page, "Order: done", overdue)
