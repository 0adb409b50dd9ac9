"""Tests for proposal downloads, including the PDF that is pre-rendered when the page opens."""

import pytest
from django.urls import reverse

from planner.models import Guest, OfferDocument
from planner.services.background import jobs
from planner.services.documents import exports
from tests.support.jobs import job_at, open_page
from tests.support.pages import form_data, markup
from tests.web.proposal.pricing import price_proposal, priced

pytestmark = pytest.mark.django_db


def finish(document):
    exports.store_document(jobs.claim_job(document), b"%PDF-")


def test_pdf_is_prerendered_on_page_open_but_not_after_save(web, row, proposal_url):
    opened = priced(web, proposal_url)

    saved = web.post(
        proposal_url, form_data(opened), follow=True, headers={"Referer": f"http://x{proposal_url}"}
    )

    assert f'hx-post="{proposal_url}prepare/"' in web.get(proposal_url).text
    assert 'value="proposal" hx-post=' in markup(web.get(f"{proposal_url}send/"))
    assert f"{proposal_url}prepare/" not in saved.text


def test_download_serves_prerendered_pdf(web, row, proposal_url):
    price_proposal(web, proposal_url)
    web.post(f"{proposal_url}prepare/")
    finish(OfferDocument.objects.get(kind="proposal", is_requested=False))
    assert web.get(f"{proposal_url}proposal.pdf").status_code == 302

    file = web.post(f"{proposal_url}files/", {"kind": "proposal"}, follow=True)

    assert file.content == web.get(f"{proposal_url}proposal.pdf").content == b"%PDF-"
    assert "-proposal-draft-" in file["Content-Disposition"]


@pytest.mark.usefixtures("stub_proposal_pdf")
@pytest.mark.parametrize(
    ("stage", "label"), [("sent", "Download proposal"), ("accepted", "Download draft")]
)
def test_header_does_not_offer_the_draft_as_the_accepted_proposal(web, team, alice, stage, label):
    page = open_page(web, "plan-proposal-send", job_at(stage, team, alice))

    assert page.texts("//header//form[@class='download-pdf']/button") == [label]


def test_incomplete_proposal_is_not_prerendered(web, row, proposal_url):
    web.post(f"{proposal_url}new/")

    assert web.post(f"{proposal_url}prepare/").status_code == 204

    assert not OfferDocument.objects.exists()


def test_download_creates_only_requested_file_type(web, row, proposal_url):
    price_proposal(web, proposal_url)

    web.post(f"{proposal_url}files/", {"kind": "proposal_word"})

    assert [each.kind for each in OfferDocument.objects.all()] == ["proposal_word"]


def test_guest_gets_404_for_proposal_download_and_its_status(
    sign_in, alice, mallory, row, proposal_url
):
    price_proposal(sign_in(alice), proposal_url)
    sign_in(alice).post(f"{proposal_url}files/")
    document = OfferDocument.objects.get()
    finish(document)
    Guest.objects.create(plan=row, user=mallory, role="editor")

    for route in ("plan-documents-download", "plan-export"):
        address = reverse(route, args=[row.code, document.code])
        assert sign_in(alice).get(address).status_code == 200
        assert sign_in(mallory).get(address).status_code == 404
