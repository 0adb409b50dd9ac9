"""Tests that a client is not given a URL that opens only on the consultant's computer."""

import io

import pypdf
import pytest
from django.template.loader import render_to_string

from planner.engine.documents.pdf.process import Printer
from planner.services.offers.drafts import draft
from planner.services.offers.storing import current_offer, read_offer
from planner.services.releases import release_plan, release_proposal


@pytest.mark.parametrize(
    ("host", "is_local"),
    [
        ("127.0.0.1:8177", True),
        ("localhost", True),
        ("[::1]:80", True),
        ("10.0.0.5", False),
        ("localhost.example.com", False),
    ],
)
def test_local_link_has_a_warning(host, is_local):
    field = render_to_string("parts/_link_field.html", {"address": f"http://{host}/s/token/"})
    invited = {"email": "carol@example.org", "link": f"http://{host}/join/token/"}
    invitation = render_to_string("parts/_invited.html", {"invited": invited})

    assert ("only on this computer" in field) is is_local
    assert ("only on this computer" in invitation) is is_local


@pytest.mark.django_db
@pytest.mark.usefixtures("print_here")
def test_published_documents_omit_a_local_verification_url(project, alice):
    row, site = project["A"], "http://127.0.0.1:8177"
    stored = current_offer(row)

    with Printer() as printer:
        proposal = release_proposal(
            stored=stored,
            draft=draft(row, read_offer(stored), alice),
            by=alice,
            printer=printer,
            site=site,
        )
    plan = release_plan(row=row, by=alice, revision=row.version, status="discussion", site=site)

    text = " ".join(page.extract_text() for page in pypdf.PdfReader(io.BytesIO(proposal.pdf)).pages)
    assert "127.0.0.1" not in text
    assert "authentic" not in text
    assert "127.0.0.1" not in str(plan.frozen)
