"""Tests that the summary stands alone: a plain verdict, reasons, every outage and purchases."""

import io
from dataclasses import replace
from functools import cache

import docx
import pypdf
import pytest
from lxml import html

from planner.engine.designer.quick_start import quick_start
from planner.engine.diagrams.cluster.labels import SPEC
from planner.engine.documents.chapters.design.overview import advise
from planner.engine.documents.chapters.design.summary_tables import purchase_table
from planner.engine.documents.content.blocks import TEXT_WIDTH_MM, Callout, Figure, Panels, Table
from planner.engine.documents.content.drawn import fitted_drawings
from planner.engine.documents.html import document_html
from planner.engine.documents.printing import build_plan_document
from planner.engine.documents.word.writer import write_word
from tests.documents.conftest import INFO
from tests.documents.corpus import plan_named, texts_of
from tests.documents.proposal.reading import no_pictures
from tests.support.running import running_cluster

pytestmark = pytest.mark.slow

FAILURES = "What happens when a part fails"
TO_BUY = "What to buy with the recommended changes"
SOUND = quick_start({})


@cache
def crowded_summary(paper="letter"):
    plan = running_cluster(
        scenario="new_cluster",
        owned="servers, storage, switches",
        witness="none",
        domain_controllers="inside",
    )
    return build_plan_document(plan, replace(INFO, paper=paper, team="Fabrikam IT"), "summary")


def blocks(document, kind):
    return [block for block in document.sections[0].body if isinstance(block, kind)]


def rows(document, caption):
    (table,) = (table for table in blocks(document, Table) if table.caption == caption)
    return [[" ".join(cell.text.split()) for cell in row] for row in table.rows]


def verdict(plan):
    (box,) = blocks(build_plan_document(plan, INFO, "summary"), Callout)
    return " ".join(texts_of(box))


def test_sound_design_gets_a_plain_verdict_with_figures():
    assert verdict(SOUND).startswith(
        "This design survives the failure of any one part except a whole array. With one node "
        "down, 689 GiB of memory remains, and the VMs need 617 GiB, including growth."
    )


@pytest.mark.parametrize(
    ("answers", "words"),
    [
        ({"rooms": 2}, "on the conditions below. With one room down, 689 GiB"),
        ({"rooms": 2, "arrays": 1}, "room can cause an outage"),
        ({"switches": 1}, "works, but one failed switch can cause an outage"),
    ],
)
def test_verdict_follows_the_failure_analysis(answers, words):
    assert words in verdict(quick_start(answers))


def test_open_failure_results_are_not_called_survived():
    assert "any one part" not in verdict(plan_named("design:switchless_2022"))


def test_crowded_page_keeps_every_outage_and_refers_to_no_annex():
    failures = {part: results for part, *results in rows(crowded_summary(), FAILURES)}

    assert failures["Switch"] == ["All VMs stop.", "All VMs keep running."]
    assert failures["Node"] == ["All VMs can stop.", "Its VMs restart on the other node."]
    assert failures["Whole array"] == ["All VMs stop.", "This outage remains possible."]
    assert "appendix" not in " ".join(texts_of(crowded_summary()))


def test_reasons_give_causes_and_figures():
    reasons = {title: reason for _, title, reason in rows(crowded_summary(), "Recommended changes")}

    assert "depend on LAN-A" in reasons["Add a second switch"]
    assert "114 GiB for VMs" in reasons["Add 256 GiB of memory to HD-HV2"]
    assert "can stop both" in reasons["Use a disk witness"]
    assert "sign in" in reasons["Run a domain controller outside the cluster"]


@pytest.mark.parametrize("paper", ["a4", "letter"])
def test_crowded_summary_is_one_page(setter, paper):
    assert len(pypdf.PdfReader(io.BytesIO(setter.document(crowded_summary(paper)))).pages) == 1


def test_crowded_summary_keeps_its_drawings_and_purchases_on_us_letter():
    text = " ".join(texts_of(crowded_summary()))

    assert len(blocks(crowded_summary(), Panels)) == 1
    for quantity, item, _ in rows(crowded_summary("a4"), TO_BUY):
        assert f"{quantity} \u00d7 {item}" in text


def test_only_the_key_words_of_a_result_are_colored():
    summary = build_plan_document(SOUND, INFO, "summary")
    word = docx.Document(io.BytesIO(write_word(summary, no_pictures)))
    table = next(table for table in word.tables if table.cell(0, 0).text == "Part")

    assert [e.text for e in html.fromstring(document_html(summary)).find_class("bad")] == ["stop"]
    assert [e.text for e in table.cell(1, 1).paragraphs[0].runs if e.font.color.rgb] == ["stop"]


@pytest.mark.parametrize("free_mm", [45, 70, 130])
def test_drawing_loses_details_instead_of_shrinking_its_labels(free_mm):
    (figure,) = fitted_drawings({"": SOUND}, free_mm)
    width_points = TEXT_WIDTH_MM * figure.width_percent / 100 * 72 / 25.4

    assert SPEC.size * width_points / figure.size[0] >= 6
    assert (">CSV01<" in figure.svg) == (free_mm == 130)


def test_drawing_that_would_be_illegible_is_left_out():
    assert fitted_drawings({"Before": SOUND, "After": SOUND}, 30) == ()


def test_first_chapter_repeats_neither_the_drawing_nor_the_verdict_of_the_cover():
    document = build_plan_document(SOUND, INFO, "design")

    assert "Microsoft supports" in document.cover.text
    assert "Microsoft supports" not in " ".join(texts_of(document.sections[0]))
    assert blocks(document, Figure | Panels) == []


def test_assessment_with_many_changes_names_every_change_and_purchase(setter):
    plan = running_cluster(
        windows_server="2019",
        servers=[f"Fabrikam R{size}, Intel, 2 x 16 cores, {size} GB" for size in (64, 96, 128)],
        vms="42 x 2/16/120",
        storage="iSCSI, 3 TB, 1 controller",
        witness="none",
        domain_controllers="inside",
    )
    info = replace(INFO, paper="letter")
    advice = advise(plan, info)
    summary = build_plan_document(plan, info, "summary")

    text = " ".join(" ".join(texts_of(summary)).split())
    (purchases,) = purchase_table(plan, advice)
    titles = [change.title for change in advice.changes]
    for name in (*titles, *(row[1].text for row in purchases.rows)):
        assert " ".join(name.split()) in text
    assert len(pypdf.PdfReader(io.BytesIO(setter.document(summary))).pages) == 1
