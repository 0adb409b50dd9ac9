"""Tests for the rewritten opening and the paragraphs that a user adds to a proposal."""

import io
import json
from dataclasses import replace

import pypdf
import pytest
from django.test import Client

from planner.engine.designer.changes.planned_changes import add_node
from planner.engine.documents.pdf.process import Printer
from planner.engine.documents.proposal.english.chapters import TITLES, chapter_titles
from planner.engine.offers import offer_json
from planner.services.offers.storing import current_offer
from planner.services.plans.saving import create_plan
from tests.documents.proposal.reading import Html, plain, word_text
from tests.support.pages import form_data
from tests.support.projects import a_running_project, reloaded, save
from tests.web.proposal.changes import create, draft_of, edit, publish
from tests.web.proposal.passages import PLAN, stored

pytestmark = pytest.mark.django_db

OPENING = "=1+1 <blink>Dear</blink> {board} & staff"


@pytest.fixture
def row(web, team, alice):
    row = create_plan(team=team, plan=PLAN, by=alice)
    create(web, row)
    return row


def remove_vm(row, by):
    save(row, by, lambda plan: replace(plan, vms=plan.vms[:-1]))


@pytest.mark.usefixtures("print_here")
def test_pdf_word_and_client_page_print_the_same_plain_texts(web, team, alice):
    today, _ = a_running_project(team, alice, add_node)
    create(web, today)
    texts = {chapter: f"<blink>About {chapter}</blink>" for chapter in TITLES}
    paragraphs = {f"paragraph_{chapter}": text for chapter, text in texts.items()}

    review = edit(web, today, {"opening": OPENING, "then": "send", **paragraphs}, follow=True)
    url = publish(today, alice)
    draft = draft_of(today, alice)
    edit(web, today, {"opening": "A later draft"})

    with Printer() as printer:
        word = " ".join(word_text(draft.file(printer, "docx")))
    pages = pypdf.PdfReader(io.BytesIO(Client().get(f"{url}plan.pdf").content)).pages
    pdf = plain(" ".join(page.extract_text() for page in pages))
    chapters = list(chapter_titles(draft.prepared.proposal))
    for printed in (word, pdf, Html(Client().get(url).text).text):
        assert OPENING in printed
        assert "We propose" not in printed
        assert [chapter for chapter, text in texts.items() if text in printed] == chapters
    assert review.text.count("Move the paragraph") == len(texts) - len(chapters) == 3
    assert stored(today).paragraphs == texts


def test_untouched_opening_follows_a_design_that_changed_meanwhile(web, row, proposal_url, alice):
    before = form_data(web.get(proposal_url))
    remove_vm(row, alice)

    after = form_data(web.post(proposal_url, before, follow=True))

    assert stored(row).opening is None
    assert after["opening"] != before["opening"]


@pytest.mark.parametrize(("button", "opening"), [("keep", OPENING), ("reset", None)])
def test_review_shows_both_openings_until_one_is_chosen(web, row, alice, button, opening):
    assert (
        "suggested_opening"
        not in edit(web, row, {"opening": OPENING, "then": "send"}, follow=True).context
    )
    remove_vm(row, alice)

    review = edit(web, row, {"then": "send"}, follow=True)

    assert OPENING in Html(review.text).text
    assert "We propose a two-server" in Html(review.text).text

    review = edit(web, row, {f"{button}-opening": "", "then": "send"}, follow=True)

    assert "suggested_opening" not in review.context
    assert stored(row).opening == opening


@pytest.mark.parametrize("name", ["opening", "paragraph_pricing"])
def test_long_text_is_refused_at_its_field_and_kept(web, row, name):
    page = edit(web, row, {name: "x" * 2_003}, follow=True)

    ((anchor, message),) = page.context["errors"]
    assert (anchor, page.context["open_tabs"]) == (f"id_{name}", {"text"})
    assert "2,000" in message
    assert form_data(page)[name] == ["x" * 2_003]
    assert current_offer(row).version == 1


@pytest.mark.parametrize("paragraphs", [{"price": "Text"}, {"pricing": "x" * 2_001}])
def test_file_with_an_unknown_chapter_or_a_long_paragraph_names_it(paragraphs):
    document = json.dumps({"format": "cluster-offer/1", "paragraphs": paragraphs})

    with pytest.raises(offer_json.InvalidOfferError, match=r"paragraphs\.pric"):
        offer_json.loads(document)


def test_texts_are_not_carried_to_another_client(web, row, alice):
    edit(web, row, {"opening": OPENING, "paragraph_order": OPENING})
    save(row, alice, lambda plan: replace(plan, client=replace(plan.client, name="Wingtip Toys")))

    create(web, row)

    assert "Dear" not in current_offer(reloaded(row)).document


def test_viewer_cannot_edit_the_texts(web, row, proposal_url, sign_in, bob):
    data = form_data(web.get(proposal_url)) | {"opening": OPENING}
    row.team.memberships.update_or_create(user=bob, defaults={"role": "viewer"})
    viewer = sign_in(bob)

    for url in (proposal_url, f"{proposal_url}text/"):
        assert "opening" not in form_data(viewer.get(url))
    assert viewer.post(proposal_url, data).status_code == 404
    assert stored(row).opening is None
