"""A consultant's edits reach every document, by keyboard and without JavaScript."""

import re
from datetime import timedelta

import docx
import pypdf
import pytest
from django.urls import reverse
from django.utils import timezone
from playwright.sync_api import expect

from planner.engine.recommendation import recommend
from planner.services.background import worker
from planner.services.plans.today import create_project
from tests.browser.conftest import sign_in
from tests.browser.entering import enter, use
from tests.browser.walk import tab_to
from tests.support.builders import example

pytestmark = [pytest.mark.browser, pytest.mark.very_slow, pytest.mark.django_db(transaction=True)]

OWN_TASK = "Call the practice manager"
OWN_STEP = "Sign the visitor log"
OPENING = "Thank you for showing us your server room."
TASKS = ("Upgrade NW-WEST", OWN_TASK, "Upgrade NW-HV1")


def tick(page, label):
    tab_to(page, page.get_by_label(label))
    page.keyboard.press("Space")


def try_larger_node_first(page):
    use(page, "link", "Upgrade NW-HV1")
    use(page, "button", "Earlier")
    expect(page.locator(".messages")).to_contain_text("must stop during task")
    use(page, "button", "Undo")
    expect(page.locator("h1")).to_contain_text("no VM has to stop")


def add_task_window_and_step(page, sunday):
    use(page, "link", "Upgrade NW-HV2")
    use(page, "link", "Add a task after this")
    enter(page, "Title", OWN_TASK)
    enter(page, "Duration", "15")
    tick(page, "No downtime")
    use(page, "button", "Save task")

    use(page, "link", "Set the dates")
    tick(page, "Sunday")
    enter(page, "Starts at", "06:00")
    enter(page, "Hours", "4")
    enter(page, "Not before", f"{sunday:%m%d%Y}")
    use(page, "button", "Save")

    use(page, "link", re.compile(r"^Build \("))
    use(page, "link", re.compile("^Steps"))
    visit = page.locator("summary", has_text="Upgrade NW-HV2")
    tab_to(page, visit)
    page.keyboard.press("Enter")
    number = visit.locator("+ ol a > span").first.inner_text()
    use(page, "link", re.compile(rf"^{re.escape(number)} "))
    use(page, "link", "Add a step after")
    enter(page, "Title", OWN_STEP)
    use(page, "button", "Save step")


def change_answer(page, row, step, label, value):
    page.goto(reverse("plan-wizard", args=[row.code, step]))
    enter(page, label, value)
    use(page, "button", "Next: ")
    if page.locator("h1").inner_text() == "Review this change":
        use(page, "button", "Apply")


def publish(page, row):
    """Price and publish the proposal, and return the client's link."""
    page.goto(reverse("plan-proposal", args=[row.code]))
    enter(page, page.get_by_label("Currency", exact=True), "EUR")
    for price in page.locator(".prices tbody .unit-price input").all():
        enter(page, price, "1000")
    use(page, "button", "Review and send")
    use(page, "button", "Publish and get link")
    worker.run_batch()
    page.reload()
    return page.get_by_role("textbox", name="Link URL").input_value()


def downloaded_text(page, url, button):
    page.goto(url)
    tab_to(page, page.get_by_role("main").get_by_role("button", name=button))
    with page.expect_download(timeout=120_000) as download:
        with page.expect_navigation():
            page.keyboard.press("Enter")
        worker.run_batch()
    return text_of(download.value)


def text_of(download):
    if download.suggested_filename.endswith(".pdf"):
        return " ".join(sheet.extract_text() for sheet in pypdf.PdfReader(download.path()).pages)
    return " ".join(docx.Document(str(download.path())).element.xpath("//w:t/text()"))


def assert_in_order(text, *phrases):
    rest = " ".join(text.split())
    for phrase in phrases:
        _, found, rest = rest.partition(phrase)
        assert found, f"“{phrase}” is missing or misplaced"


@pytest.mark.parametrize("page", ["no script"], indirect=True)
def test_edits_stay_in_place_through_design_changes_and_publishing(page, team, alice):
    row = create_project(team=team, plan=recommend(example("running-2node-2022")).plan, by=alice)
    last_step = reverse("plan-wizard-result", args=[row.code])
    after_delivery = timezone.localdate() + timedelta(weeks=26)
    sunday = after_delivery + timedelta(days=6 - after_delivery.weekday())
    window = f"Sunday {sunday.day} {sunday:%B %Y}"
    sign_in(page, alice.email, last_step)

    try_larger_node_first(page)
    add_task_window_and_step(page, sunday)
    page.goto(reverse("plan-proposal-edit-text", args=[row.code], fragment="id_opening"))
    enter(page, "Opening paragraph", OPENING)
    use(page, "button", re.compile("^Save$"))
    change_answer(page, row, "nodes", "Server 1 memory", "512")
    change_answer(page, row, "addresses", "Node names", "NW-HV1, NW-WEST")
    page.goto(reverse("plan-proposal-passages", args=[row.code]))
    use(page, "button", "Keep my edit")  # The design has changed the suggested opening.
    page.goto(publish(page, row))

    proposals = [page.get_by_role("main").text_content()]
    tab_to(page, page.get_by_role("link", name="PDF"))
    with page.expect_download() as published:
        page.keyboard.press("Enter")
    proposals.append(text_of(published.value))
    proposals.append(downloaded_text(page, reverse("plan-proposal-send", args=[row.code]), "Word"))
    for text in proposals:
        assert_in_order(text, OPENING, window, *TASKS)

    documents = reverse("plan-documents", args=[row.code])
    change_plans = [downloaded_text(page, documents, name) for name in ("change plan", "Word")]
    page.goto(documents)
    use(page, "button", "View and print")
    for text in (*change_plans, page.locator("body").inner_text()):
        assert_in_order(text, window, *TASKS, "NW-WEST", OWN_STEP, OWN_TASK)
