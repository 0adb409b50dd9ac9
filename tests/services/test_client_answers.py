"""Tests that a client's decision on a release is appended to that release's PDF."""

import re
from io import BytesIO

import pytest
from pypdf import PdfReader

from planner.engine.documents.client_answer import ClientAnswer
from planner.engine.documents.pdf.process import Printer
from planner.services.documents.client_answers import print_next_answer, with_answer
from planner.services.documents.signature import read_signature, sign_pdf
from planner.services.links import sharing
from planner.services.links.client_replies import NewReply, save_reply
from planner.services.plans.saving import create_plan
from planner.services.releases import release_plan
from tests.support.builders import a_node, a_plan

pytestmark = pytest.mark.django_db

TEXTS = dict.fromkeys(("title", "release", "name", "role", "option", "reason", "at", "team"), "x")


def test_client_decision_is_appended_to_pdf_and_signature_is_kept(team, alice):
    row = create_plan(team=team, plan=a_plan(a_node("HV01"), title="Harbour"), by=alice)
    release = release_plan(row=row, by=alice, status="approval")
    link, _ = sharing.create_link(row=row, by=alice, label="Client", days=30, release=release)
    about = {"accepted": True, "on": "2026-12-23", "address": "", "accent": "#0e5a60", "logo": ""}
    with Printer() as printer:
        released = sign_pdf(printer.render_answer(ClientAnswer(**TEXTS, **about)), release)
    assert with_answer(release, released) == released

    new = NewReply(kind="accepted", name="Jane Doe", role="CFO", text="Two power circuits: No")
    save_reply(link=link, release=release, new=new, page="")
    assert print_next_answer()
    assert not print_next_answer()
    found = with_answer(release, released)

    pages = PdfReader(BytesIO(found)).pages
    assert len(pages) == 2
    assert pages[0].extract_text() == PdfReader(BytesIO(released)).pages[0].extract_text()
    assert "Jane Doe" in pages[1].extract_text()
    assert re.search(r"Answers\s+Two power circuits: No", pages[1].extract_text())
    assert read_signature(found) == read_signature(released)
