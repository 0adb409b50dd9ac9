"""Tests for the pages of proposal PDFs and for the comparison of options."""

import re
from dataclasses import replace
from functools import cache
from itertools import product

import pypdfium2
import pytest

from planner.engine.designer.changes.planned_changes import replace_servers
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.content.blocks import Text
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.proposal.preparation import document, prepare
from planner.engine.offers.schema import Price
from planner.engine.recommendation import recommend
from planner.engine.rules import check
from tests.documents.proposal.texts import pages
from tests.support.builders import EXAMPLES, example
from tests.support.generated import EXHAUSTIVE
from tests.support.offers import offer_for
from tests.support.running import running_cluster

pytestmark = pytest.mark.slow

INFO = DocumentInfo(made_on="2026-12-22")


BUILDABLE = [
    file.stem
    for file in sorted(EXAMPLES.glob("*.json"))
    if check(example(file.stem), today=INFO.made_on).verdict != "not_buildable"
]
OPTION_KEYS = {"one option": "A", "three": "ABC"}
PROPOSALS = list(product(BUILDABLE, OPTION_KEYS))
DISTINCT_PROPOSALS = [
    ("fc-8node-2025", "one option"),
    ("half-done-2019", "one option"),
    ("running-2node-2022", "one option"),
    ("s2d-4node-2022", "one option"),
    ("two-rooms-2025", "one option"),
    ("article-2nic-lab", "three"),
    ("kept-host-2025", "three"),
]


def prepared(keys, *names):
    plans = dict(zip(keys, map(example, names * len(keys)), strict=False))
    found = prepare(offer_for(plans), plans, INFO)
    assert found.obstacles == ()
    return found


def assert_no_orphan_page(setter, found):
    made = document(found, INFO)

    *before, last = pages(setter.document(made, max_pages=len(made.sections)))

    # The capacity chart has little text, but with its heading and caption it can stand alone.
    assert [
        each for each in before if len(each) <= 400 and "Capacity utilization" not in each
    ] == []
    assert re.match(r"\d+ Order form", last)
    assert "Name and signature" in last


@pytest.mark.very_slow
@pytest.mark.parametrize(("name", "options"), PROPOSALS if EXHAUSTIVE else DISTINCT_PROPOSALS)
def test_proposal_has_no_orphan_page_and_ends_with_whole_order_form(setter, name, options):
    assert_no_orphan_page(setter, prepared(OPTION_KEYS[options], name))


def test_price_table_that_fills_its_page_leaves_no_orphan_page(setter):
    plans = {"A": example("iscsi-2node-2025")}
    offer = offer_for(plans)
    more = (
        Price(group="hardware", name=f"Item {n}", unit_price_cents=100, quantity={"A": 1})
        for n in range(10)
    )

    assert_no_orphan_page(
        setter, prepare(replace(offer, prices=(*offer.prices, *more)), plans, INFO)
    )


@pytest.mark.parametrize(("paper", "height", "pages"), [("a4", 842, 7), ("letter", 792, 7)])
def test_proposal_with_two_options_stays_short(setter, paper, height, pages):
    plans = {"A": quick_start({}), "B": quick_start({"nodes": 3, "storage": "S2D"})}
    info = replace(INFO, paper=paper)
    made = document(prepare(offer_for(plans, recommended="B"), plans, info), info)

    with pypdfium2.PdfDocument(setter.document(made, max_pages=len(made.sections))) as pdf:
        assert [round(page.get_height()) for page in pdf] == [height] * pages


def test_comparison_that_is_longer_than_a_page_starts_below_its_heading(setter):
    assert_no_orphan_page(
        setter, prepared("ABC", "s2d-4node-2022", "fc-8node-2025", "article-2nic-lab")
    )


@cache
def nearly_full_proposal():
    improved = recommend(running_cluster()).plan
    plans = {"A": improved, "B": replace_servers(improved)}
    info = replace(INFO, paper="letter")
    return document(prepare(offer_for(plans, recommended="B"), plans, info), info)


def pages_with_added_lines(setter, added_lines, *, before):
    """Print a proposal whose pages are nearly full, with more lines before the named section."""
    proposal = nearly_full_proposal()
    sections = list(proposal.sections)
    index = [section.title for section in sections].index(before) - 1
    lines = [Text(f"Added line {number + 1}.") for number in range(added_lines)]
    # A chapter gets only the lines, so that its page break does not depend on the wording.
    kept = () if sections[index].title else sections[index].body
    sections[index] = replace(sections[index], body=(*kept, *lines), starts_page=True)
    longer = replace(proposal, sections=tuple(sections))
    return pages(setter.document(longer, max_pages=len(sections)))


def test_opening_that_is_slightly_too_long_stays_on_one_page(setter):
    first, second, *_ = pages_with_added_lines(setter, 0, before="Comparison of options")

    assert "contact Marta Lind" in first
    assert second.startswith("1 Comparison of options")


def test_first_section_follows_an_opening_that_needs_a_second_page(setter):
    _, second, *_ = pages_with_added_lines(setter, 12, before="Comparison of options")

    assert "Added line 12." in second
    assert "1 Comparison of options" in second


@pytest.mark.parametrize("added_lines", [28, 30])
def test_prices_share_a_page_with_the_last_lines_of_the_previous_section(setter, added_lines):
    texts = pages_with_added_lines(setter, added_lines, before="Pricing")

    (page,) = (text for text in texts if f"Added line {added_lines}." in text)
    assert "Pricing" in page
    assert "Total excluding VAT" in page


def test_proposal_points_out_when_an_option_costs_more_and_is_less_resilient():
    found = prepared("AB", "s2d-4node-2022", "iscsi-6node-2022")

    advice = repr(document(found, INFO))

    assert re.search(r"Option B costs EUR\\xa0[\d,.]+ more than option A and offers less", advice)
