"""Browser test of a proposal that is priced, released and then replaced by a newer release."""

import io

import docx
import pypdf
import pytest

from planner.engine.designer.answering import derive
from planner.models import Plan as PlanRow
from planner.services.background import worker
from planner.services.plans.saving import create_plan
from tests.browser.conftest import barriers, sign_in, violations
from tests.browser.walk import open_stage, press
from tests.sizing.answer_sets import THREE_NODES

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True)]


def create_and_download(page, landmark, button):
    """Click a download button, run the worker, and return the downloaded file's content."""
    with page.expect_download(timeout=120_000) as caught:
        page.get_by_role(landmark).get_by_role("button", name=button).click()
        page.get_by_text("The background service is not responding.").wait_for()
        worker.run_batch()
    return io.BytesIO(caught.value.path().read_bytes())


def open_step(page, title):
    steps = page.get_by_role("navigation", name="Proposal steps")
    press(page, steps.get_by_role("link", name=title))


def enter_prices(page):
    """Fill in the empty fields of the proposal's price table.

    The day rate is entered last, so that the preview shows no complete total until all prices are
    in.
    """
    filled = {"[name=currency]": "EUR", "[name='days-2-A']": "4", "[name=day_rate]": "1,000"}
    required = page.locator(".prices > tbody", has_not_text="Excluded unless you enter a price")
    for field in required.locator(".unit-price input[name^=price]").all():
        if not field.input_value():
            field.fill("1,000")
    for name, text in filled.items():
        page.fill(name, text)


@pytest.mark.very_slow
def test_proposal_can_be_priced_released_and_superseded(scripted, request, alice, team):
    page = scripted
    row = create_plan(team=team, plan=derive(THREE_NODES), by=alice)
    sign_in(page, alice.email, f"/plans/{row.code}/")
    open_stage(page, "Proposal")

    enter_prices(page)
    page.locator("#total-A .sum", has_not_text="Not priced").wait_for()  # updates live
    total = page.locator("#total-A .sum").inner_text()
    open_step(page, "Text and terms")
    pages = page.frame_locator("#pages")
    pages.get_by_text("Price excluding VAT").wait_for()
    open_step(page, "Prices")
    assert page.locator("#total-A .sum").inner_text() == total
    assert violations(page) == []

    press(page, page.get_by_role("button", name="Add option"))
    open_stage(page, "Proposal")
    open_step(page, "Text and terms")
    page.locator("#options > summary").click()
    page.fill("#id_name_B", "Second way")
    pages.get_by_text("Second way").first.wait_for()
    assert barriers(page) == {}
    open_step(page, "Dates")  # Leaving a step saves it.
    assert page.url.endswith("/proposal/dates/")
    assert barriers(page) == {}

    open_step(page, "Text and terms")
    page.locator("#cover > summary").click()
    page.fill("#id_reference", "Q-77")  # The download saves it first.
    pdf = pypdf.PdfReader(create_and_download(page, "banner", "Download proposal"))
    press(page, page.get_by_role("button", name="Next: Send"))
    word = docx.Document(create_and_download(page, "main", "Download Word file"))
    assert "Q-77" in pdf.pages[0].extract_text()
    assert f"EUR {total}" in pdf.pages[0].extract_text().replace("\u00a0", " ")
    assert len(pdf.pages) == 7
    assert "Second way" in "".join(node.text or "" for node in word.element.body.iter())

    request.getfixturevalue("stub_proposal_pdf")  # The published PDFs are not opened.
    for number in (1, 2):
        if number == 2:
            page.get_by_text("Publish a new version").click()
        press(page, page.get_by_role("button", name="Publish and get link"))
        page.get_by_role("progressbar").wait_for()
        worker.run_batch()
        page.get_by_role("link", name=f"Proposal version {number}", exact=True).wait_for()
    newer, older = page.locator("#releases + ul").get_by_role("listitem").all_inner_texts()
    assert "Valid until" in newer
    assert "Superseded" in older
    assert PlanRow.objects.count() == 2
