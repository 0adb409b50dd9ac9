"""Tests that every format of the build plan uses the chosen paper size."""

import io
from dataclasses import replace

import docx
import pypdf
import pytest
from django.urls import reverse

from planner.engine.documents.printing import build_plan_document
from planner.engine.documents.word.writer import write_word
from planner.services.plans.saving import create_plan
from tests.documents.conftest import INFO
from tests.documents.proposal.reading import no_pictures
from tests.support.builders import a_plan


@pytest.mark.parametrize(("paper", "points"), [("a4", (595, 842)), ("letter", (612, 792))])
def test_pdf_and_word_file_have_the_paper_size(setter, paper, points):
    document = build_plan_document(a_plan(), replace(INFO, paper=paper))
    document = replace(document, sections=document.sections[:1])

    pages = pypdf.PdfReader(io.BytesIO(setter.document(document))).pages
    (word,) = docx.Document(io.BytesIO(write_word(document, no_pictures))).sections

    assert {(round(e.mediabox.width), round(e.mediabox.height)) for e in pages} == {points}
    assert (round(word.page_width.pt), round(word.page_height.pt)) == points


@pytest.mark.django_db
def test_team_setting_reaches_the_print_view(sign_in, team, alice):
    web, row = sign_in(alice), create_plan(team=team, plan=a_plan(), by=alice)
    web.post(reverse("team-branding", args=[team.pk]), {"name": team.name, "paper": "letter"})

    page = web.get(reverse("plan-documents-print", args=[row.code]))

    assert "size: 215.9mm 279.4mm" in web.get(page.context["style"]).text
