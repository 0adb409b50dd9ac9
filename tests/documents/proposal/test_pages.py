"""Tests for the page count of proposal PDFs and for the comparison of options."""

import re

import pypdfium2
import pytest

from planner.documents.content.document_info import DocumentInfo
from planner.documents.pdf.child import MAX_PAGES
from planner.documents.proposal.preparation import document, prepare
from planner.rules import check
from tests.documents.proposal.reading import plain
from tests.support.builders import EXAMPLES, example
from tests.support.offers import offer_for

INFO = DocumentInfo(made_on="2026-12-22")


BUILDABLE = [
    file.stem
    for file in sorted(EXAMPLES.glob("*.json"))
    if check(example(file.stem), today=INFO.made_on).verdict != "not_buildable"
]


def prepared(keys, *names):
    plans = dict(zip(keys, map(example, names * len(keys)), strict=False))
    found = prepare(offer_for(plans), plans, INFO)
    assert found.obstacles == ()
    return found


def pages(pdf):
    with pypdfium2.PdfDocument(pdf) as printed:
        return [plain(page.get_textpage().get_text_range()) for page in printed]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("keys", "count"),
    [pytest.param("A", 6, marks=pytest.mark.very_slow), ("ABC", 7)],
    ids=["one option", "three"],
)
@pytest.mark.parametrize("name", BUILDABLE)
def test_proposal_has_six_pages_or_seven_with_multiple_options(setter, name, keys, count):
    printed = pages(setter.document(document(prepared(keys, name), INFO), max_pages=MAX_PAGES))

    assert len(printed) == count
    assert all(len(page) > 300 for page in printed)


def test_proposal_points_out_when_an_option_costs_more_and_is_less_resilient():
    found = prepared("AB", "s2d-4node-2022", "iscsi-6node-2022")

    advice = repr(document(found, INFO))

    assert re.search(r"Option B costs EUR\\xa0[\d,.]+ more and offers less protection if", advice)
