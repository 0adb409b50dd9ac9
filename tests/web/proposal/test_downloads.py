"""Tests for proposal downloads, including the PDF that is pre-rendered when the page opens."""

import pytest
from django.urls import reverse

from planner.models import Guest, OfferDocument
from planner.services import jobs
from planner.services.documents import exports
from tests.support.pages import form_data
from tests.web.proposal.test_proposal import priced

pytestmark = pytest.mark.django_db


def finish(document):
    exports.store_document(jobs.claim_job(document), b"%PDF-")


@pytest.mark.slow
def test_opening_the_page_prints_ahead_but_saving_does_not(web, row, at):
    opened = priced(web, at)

    saved = web.post(at, form_data(opened), follow=True, headers={"Referer": f"http://x{at}"})

    assert f'hx-post="{at}prepare/"' in web.get(at).text
    assert "Download PDF" in saved.text
    assert f"{at}prepare/" not in saved.text


@pytest.mark.slow
def test_click_finds_the_pdf_that_was_printed_ahead(web, row, at):
    priced(web, at)
    web.post(f"{at}prepare/")
    finish(OfferDocument.objects.get(kind="proposal", is_requested=False))
    assert web.get(f"{at}proposal.pdf").status_code == 302

    file = web.post(f"{at}files/", {"kind": "proposal"}, follow=True)

    assert file.content == web.get(f"{at}proposal.pdf").content == b"%PDF-"
    assert "-proposal-draft-" in file["Content-Disposition"]


def test_incomplete_proposal_is_not_printed_ahead(web, row, at):
    web.post(at)

    assert web.post(f"{at}prepare/").status_code == 204

    assert not OfferDocument.objects.exists()


@pytest.mark.slow
def test_click_creates_only_the_chosen_file(web, row, at):
    priced(web, at)

    web.post(f"{at}files/", {"kind": "proposal_word"})

    assert [each.kind for each in OfferDocument.objects.all()] == ["proposal_word"]


@pytest.mark.slow
def test_guest_gets_neither_the_status_nor_the_file(sign_in, alice, mallory, row, at):
    priced(sign_in(alice), at)
    sign_in(alice).post(f"{at}files/")
    document = OfferDocument.objects.get()
    finish(document)
    Guest.objects.create(plan=row, user=mallory, role="editor")

    for route in ("plan-documents-download", "plan-export"):
        address = reverse(route, args=[row.code, document.code])
        assert sign_in(alice).get(address).status_code == 200
        assert sign_in(mallory).get(address).status_code == 404
