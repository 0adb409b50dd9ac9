"""Tests that a proposal PDF passes the same PDF/UA structure checks as a build plan."""

import io

import pikepdf
import pytest

from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.proposal.preparation import document, prepare
from tests.documents.pdf import ua
from tests.documents.pdf.tagged import Tagged
from tests.support.builders import example
from tests.support.offers import offer_for

pytestmark = pytest.mark.slow

# A proposal has no table of contents and no attached plan.
OF_BUILD_PLANS = ("attaches_the_plan_alone", "lists_in_its_contents_what_it_bookmarks")


@pytest.fixture(scope="module")
def tagged(setter):
    plan = example("article-fc")
    info = DocumentInfo(made_on="2026-12-22", header="Hamburg office", footer="HRB 12345")
    prepared = prepare(offer_for({"A": plan, "B": plan}), {"A": plan, "B": plan}, info)
    return Tagged(pikepdf.open(io.BytesIO(setter.document(document(prepared, info)))))


@pytest.mark.parametrize(
    "statement", [each for each in ua.STATEMENTS if each not in OF_BUILD_PLANS]
)
def test_proposal_pdf_passes_accessibility_checks(tagged, statement):
    assert ua.STATEMENTS[statement](tagged) == []


def test_team_header_and_footer_appear_on_every_proposal_page(tagged):
    for text in tagged.page_texts:
        assert (text.count("Hamburg office"), text.count("HRB 12345")) == (1, 1)


def test_proposal_pdf_has_no_attachments(tagged):
    assert len(tagged.document.attachments) == 0
