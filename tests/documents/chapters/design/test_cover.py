"""Tests for the cover of the build plan, in the content model, the PDF and the Word file."""

import io
from dataclasses import replace

import docx
import pypdf
import pytest

from planner.engine.diagrams.cluster import draw_cluster, standalone_svg
from planner.engine.documents.build_plan import build_plan
from planner.engine.documents.chapters.design.cover import subtitle
from planner.engine.documents.content.blocks import Figure
from planner.engine.documents.html import document_html
from planner.engine.documents.word.writer import write_word
from planner.engine.rules import check
from planner.engine.schema import Client
from planner.web.parts.findings.findings import verdict_sentence
from tests.documents.conftest import INFO, ISSUED, example
from tests.documents.proposal.reading import no_pictures
from tests.support.builders import a_plan

pytestmark = pytest.mark.slow

DESIGN = "Two nodes on iSCSI, Windows Server 2025 Datacenter"


@pytest.mark.parametrize(
    ("title", "client", "expected"),
    [
        ("Head office", "Fabrikam", f"Fabrikam\n{DESIGN}"),
        ("Hyper-V cluster for Fabrikam", "Fabrikam", DESIGN),
        ("Hyper-V cluster", None, DESIGN),
        ("Two nodes on Windows Server 2025", "Fabrikam", "Fabrikam"),
    ],
)
def test_subtitle_adds_what_the_title_does_not_say(title, client, expected):
    plan = replace(example("iscsi-2node-2025"), title=title, client=Client(name=client))

    assert subtitle(plan) == expected


def test_cluster_drawing_is_only_on_the_cover():
    plan = example("iscsi-2node-2025")
    svg = standalone_svg(draw_cluster(plan))

    cover, _, chapters = document_html(build_plan(plan, check(plan), INFO)).partition("<h2")

    assert (cover.count(svg), chapters.count(svg)) == (1, 0)


def test_cover_of_a_plan_without_nodes_has_no_drawing():
    assert build_plan(a_plan(), check(a_plan()), INFO).cover.drawing is None


def test_word_file_draws_the_cover_before_the_figures_of_the_chapters():
    plan = example("article-3nic-iscsi")
    made = build_plan(plan, check(plan), INFO)
    section = next(each for each in made.sections if Figure in map(type, each.body))
    figures = [made.cover.drawing, *(each for each in section.body if isinstance(each, Figure))]
    requested = []

    def draw(svgs, width):
        requested.extend(svgs)
        return no_pictures(svgs, width)

    word = docx.Document(io.BytesIO(write_word(replace(made, sections=(section,)), draw)))

    assert requested == [each.svg for each in figures]
    assert word.element.xpath("//wp:docPr/@descr") == [each.description for each in figures]


def test_crowded_cover_of_a_published_two_site_plan_is_one_page(setter):
    client = Client(name="Northwind " * 12, reference="2026-42", contact="Jane Doe " * 12)
    plan = replace(example("two-sites-2019"), title="Datacenter " * 18, client=client)
    made = build_plan(plan, check(plan), ISSUED)

    pdf = setter.document(replace(made, sections=made.sections[:1]))

    cover, summary, *_ = (each.extract_text() for each in pypdf.PdfReader(io.BytesIO(pdf)).pages)
    assert "EAST-HV1" in cover
    assert "Fingerprint" in " ".join(cover.split())
    assert summary.startswith("Summary")


def test_cover_counts_the_risks_as_the_screen_does():
    plan = example("iscsi-2node-2025")
    plan = replace(plan, nodes=tuple(replace(node, ecc_memory=False) for node in plan.nodes))
    report = check(plan)

    text = build_plan(plan, report, INFO).cover.text

    assert text == verdict_sentence(report)
    assert "1 risk." in text


def test_existing_cluster_gets_documentation_without_anything_to_order_or_build():
    plan = replace(example("iscsi-2node-2025"), scenario="existing_cluster")

    document = build_plan(plan, check(plan), INFO)

    titles = {each.title for each in document.sections}
    assert (document.kind, document.footer[:22]) == ("As-built documentation",) * 2
    assert {"Summary", "Storage", "Operations"} <= titles
    assert not titles & {
        "Bill of materials",
        "For the site team",
        "Stage 1: Cable",
        "Acceptance tests",
    }
    assert "can be built" not in document.cover.text
