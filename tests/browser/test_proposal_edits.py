"""Browser tests for rewriting the passages of a proposal in its preview."""

import io

import pypdf
import pytest
from django.test import Client

from planner.engine.documents.pdf.process import Printer
from planner.services.background import worker
from planner.services.plans.saving import create_plan
from tests.browser.conftest import barriers, sign_in
from tests.browser.walk import press
from tests.documents.proposal.reading import Html, plain, word_text
from tests.documents.proposal.scheduled_work import moving
from tests.support.projects import save
from tests.web.proposal.changes import create, draft_of, edit
from tests.web.proposal.passages import (
    HOLIDAYS,
    SERVERS,
    WORK,
    select,
    stored,
    submit,
    with_more_memory,
)

pytestmark = [pytest.mark.browser, pytest.mark.very_slow, pytest.mark.django_db(transaction=True)]

MAX_STOPS = 200
OMITTED = "You can place your order before"
REWRITTEN = {
    SERVERS: "The servers match those in Leeds.",
    "We simulated these failures": "=1+1 <b>We</b> tried {every} failure & more.",
}


@pytest.fixture
def editor(alice):
    client = Client()
    client.force_login(alice)
    return client


@pytest.fixture
def row(editor, team, alice):
    row = create_plan(team=team, plan=moving("new_cluster"), by=alice)
    create(editor, row)
    edit(editor, row, WORK)
    return row


def find_passage(page, words):
    return page.frame_locator("#pages").locator("a.passage", has_text=words).first


def activate(page, control):
    """Reach a control with the Tab key, also in the preview, and press Enter."""
    control.wait_for()
    for _ in range(MAX_STOPS):
        if control.locator(":scope:focus").count():
            with page.expect_navigation():
                page.keyboard.press("Enter")
            return
        page.keyboard.press("Tab")
    pytest.fail(f"The Tab key does not reach {control}.")


@pytest.mark.parametrize("page", ["no script"], indirect=True)
def test_edits_made_by_keyboard_reach_every_format(page, editor, row, alice):
    sign_in(page, alice.email, f"/plans/{row.code}/proposal/passages/")
    for words, text in REWRITTEN.items():
        activate(page, find_passage(page, words))
        page.locator("#id_text:focus").wait_for()
        page.keyboard.press("Control+A")
        page.keyboard.insert_text(text)
        activate(page, page.get_by_role("button", name="Save text"))
    activate(page, find_passage(page, OMITTED))
    activate(page, page.get_by_role("button", name="Leave this out"))
    save(row, alice, with_more_memory)
    edit(editor, row)  # The larger servers need a price.

    activate(page, page.get_by_role("link", name="Next: Send"))
    assert not page.get_by_role("button", name="Publish and get link").count()
    activate(page, page.get_by_role("link", name="Review edits").last)
    activate(page, page.get_by_role("button", name="Keep my edit"))
    activate(page, page.get_by_role("link", name="Next: Send"))
    activate(page, page.get_by_role("button", name="Publish and get link"))
    worker.run_batch()
    page.reload()

    url = page.locator("input[value*='/s/']").first.input_value()
    with Printer() as printer:
        word = " ".join(word_text(draft_of(row, alice).file(printer, "docx")))
    submit(editor, row, select(editor, row, "Leeds"), text="A later draft")
    sheets = pypdf.PdfReader(io.BytesIO(Client().get(f"{url}plan.pdf").content)).pages
    pdf = plain(" ".join(sheet.extract_text() for sheet in sheets))
    for printed in (word, pdf, Html(Client().get(url).text).text):
        assert all(text in printed for text in REWRITTEN.values())
        assert not any(words in printed for words in (*REWRITTEN, OMITTED))


def test_selecting_a_passage_keeps_unsaved_input(scripted, row, alice):
    page = scripted
    sign_in(page, alice.email, f"/plans/{row.code}/proposal/text/#id_reference")
    page.fill("#id_reference", "Q-77")
    find_passage(page, "Q-77").wait_for()

    find_passage(page, "We propose").click()
    page.locator("#id_opening:focus").wait_for()
    page.frame_locator("#pages").locator("a[href$='#table-terms']").first.click()
    page.locator("#table-terms :focus").wait_for()
    press(page, find_passage(page, HOLIDAYS))

    assert HOLIDAYS in page.input_value("#id_text")
    assert stored(row).reference == "Q-77"
    assert barriers(page) == {}


@pytest.mark.parametrize("page", ["no script"], indirect=True)
def test_selecting_a_passage_keeps_unsaved_input_without_javascript(page, row, alice):
    sign_in(page, alice.email, f"/plans/{row.code}/proposal/text/#id_reference")
    page.fill("#id_reference", "Q-77")

    with page.context.expect_page() as opened:
        find_passage(page, HOLIDAYS).click()
    press(opened.value, opened.value.get_by_role("button", name="Leave this out"))
    press(page, page.get_by_role("button", name="Save", exact=True))

    assert (stored(row).reference, len(stored(row).edits)) == ("Q-77", 1)
