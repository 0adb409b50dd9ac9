"""Tests that the build plan document is concise and has no empty or repeated content."""

import io
import re
from dataclasses import replace

import pypdf
import pypdfium2
import pytest
from PIL import ImageChops

from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.build_plan import annex, build_plan
from planner.engine.documents.build_progress import Task
from planner.engine.documents.build_steps import steps
from planner.engine.documents.build_steps.command_line import wrap_command
from planner.engine.documents.chapters.reasoning.failures import failure_matrix_blocks
from planner.engine.documents.chapters.work.acceptance import acceptance_tests
from planner.engine.documents.content.blocks import DASH, Figure, Heading, Table, TableCell
from planner.engine.documents.content.boxes import progress_boxes, strip_common_prefix
from planner.engine.documents.content.lean import lean
from planner.engine.documents.html import document_html
from planner.engine.documents.optional_chapters import CHAPTERS
from planner.engine.documents.prerequisites import prerequisites
from planner.engine.rules import check
from planner.engine.schema import Operations, Requirement
from tests.documents.conftest import DESIGNS, INFO, ISSUED, RARELY_PRINTED, example, html_of
from tests.documents.corpus import document_named
from tests.documents.proposal.jobs import ANSWERS
from tests.documents.proposal.reading import Html
from tests.support.builders import EXAMPLES, a_plan
from tests.support.generated import select_cases
from tests.support.large_plans import plan_of

pytestmark = pytest.mark.slow

# A two-node plan and a plan with open questions. The other plans are marked as slow.
QUICK = ("article-3nic-iscsi", "half-done-2019")
NAMES = sorted(file.stem for folder in (EXAMPLES, DESIGNS) for file in folder.glob("*.json"))


def lines_of(page):
    return [line for line in page.get_textpage().get_text_bounded().splitlines() if line.strip()]


def ink_box(page):
    """Return the left, top and right edge of everything that is printed on a page, in mm."""
    picture = ImageChops.invert(page.render(scale=0.5, grayscale=True).to_pil())
    return [edge * 210 / picture.width for edge in picture.getbbox()[:3]]


@pytest.mark.parametrize(
    "name",
    [
        pytest.param(each, marks=() if each in QUICK else pytest.mark.very_slow)
        for each in select_cases(NAMES, exhaustive_only=RARELY_PRINTED)
    ],
)
def test_build_plan_pdf_has_no_orphans_and_stays_within_its_margins(drawn, name):
    reader = pypdf.PdfReader(io.BytesIO(drawn(name)))
    starts = {each.title: reader.get_destination_page_number(each) for each in reader.outline}

    with pypdfium2.PdfDocument(drawn(name)) as document:
        pages = [lines_of(page) for page in document]
        boxes = [ink_box(page) for page in document]

    assert list(starts.values())[:2] == [0, 1]  # the cover takes one page
    assert all(left > 17 and top > 6 and right < 195 for left, top, right in boxes)
    assert min(map(len, pages)) > 3  # the footer and more than two lines
    assert all(
        re.search("By signing|Sign-off", " ".join(e)) for e in pages if "Signature" in " ".join(e)
    )


def test_build_plan_does_not_grow_with_every_node_and_vm():
    small, large = (len(words_of(plan_of(*size))) for size in ((2, 10), (16, 200)))

    assert large < 2 * small


def test_build_plan_for_empty_plan_has_no_empty_sections():
    document = build_plan(a_plan(), check(a_plan()), INFO)

    assert document.sections[0].title == "Summary"
    assert all(section.body for section in document.sections)


def titles_without(plan, *left_out):
    document = build_plan(plan, check(plan), replace(INFO, left_out=left_out))
    return [each.title for each in document.sections]


@pytest.mark.parametrize("key", CHAPTERS)
def test_omitted_chapter_shortens_the_plan_and_is_listed_in_document_control(key):
    plan = example("iscsi-2node-2025")
    info = replace(INFO, left_out=(key,))
    whole, short = (build_plan(plan, check(plan), each, "build").sections for each in (INFO, info))
    design = build_plan(plan, check(plan), info, "design").sections
    control = next(each for each in design if each.title == "Document control")

    assert [e for e in whole if e.body not in [s.body for s in short]]
    assert control.body[0].text == f"{CHAPTERS[key]}."


def chapter_texts(plan, *left_out):
    """Return the HTML of each build plan chapter, keyed by title.

    ``left_out`` names the chapters to omit from the document.
    """
    document = build_plan(plan, check(plan), replace(INFO, left_out=left_out))
    return {
        each.title: document_html(replace(document, sections=(each,), cover=None))
        for each in document.sections
    }


def test_page_of_values_has_the_ip_addresses_even_if_the_build_steps_are_omitted():
    chapter = chapter_texts(example("iscsi-2node-2025"), "steps")["Values"]

    assert "10.30.5.21" in chapter  # the BMC
    assert "10.30.10.21" in chapter


def test_mandatory_chapters_cannot_be_omitted():
    titles = titles_without(example("article-fc"), *CHAPTERS, "overview", "Approval")

    assert {"Summary", "Sizing", "Bill of materials", "Approval", "For the site team"} <= {*titles}


def words_of(plan):
    return " ".join(Html(html_of(plan)).text.split())


def test_only_requirements_not_verified_by_analysis_get_sign_off_checkbox():
    plan = example("article-3nic-iscsi")
    demands = (
        Requirement(name="All VMs run", measure="node_failure"),
        Requirement(name="Restore in 4 hours"),
    )
    report = check(replace(plan, requirements=demands))

    blocks = acceptance_tests(report.plan, report, INFO)
    (first,) = (e for e in blocks if isinstance(e, Table) and e.caption == "Client requirements")

    assert [(row[0].lead, row[1].text, row[-1].kind) for row in first.rows] == [
        ("R1 All VMs run", "Met", "text"),
        ("R2 Restore in 4 hours", "Open", "check"),
    ]
    assert "Client requirements" not in words_of(plan)


def test_cover_warns_when_windows_support_has_ended():
    plan = example("shared-sas-2012")

    text = build_plan(plan, check(plan), INFO).cover.text

    assert text == (
        "The cluster can be built as planned, but Microsoft support for Windows Server 2012 has "
        "ended. The plan still has open questions."
    )


def test_rack_failure_is_reported_unknown_if_node_has_no_rack():
    plan = example("iscsi-2node-2025")
    nodes = tuple(replace(node, rack=None) for node in plan.nodes)
    notice = re.compile(r"Rack R\d ?Unknown")

    assert not notice.search(words_of(plan))
    assert notice.search(words_of(replace(plan, nodes=nodes)))


def test_build_plan_never_shows_usage_as_n_of_0_when_capacity_is_zero():
    page = Html(document_html(document_named("example:broken-everything")))

    assert " of 0" not in " ".join(page.text.split())


def test_prerequisites_exclude_items_created_by_build_steps():
    plan = example("iscsi-6node-2022")
    ready = prerequisites(plan)
    built = [step.title for phase in steps(plan) for step in phase.steps]

    assert "Prestage the CNO" in built
    assert not any("prestaged" in need.what.lower() for need in ready["directory"])
    assert {"Verify the switch ports", "Present the LUNs to the nodes"} <= {*built}
    assert not any("delivered" in need.what for need in ready["client"])
    assert any("delivered" in need.what for need in ready["order"])


def test_build_plan_uses_correct_plurals_and_no_dangling_phrases():
    plan = quick_start(ANSWERS)
    found = words_of(plan)

    assert "1 days" not in found
    assert "card 1 or Card 2" not in found
    assert "update level is RTM" not in words_of(example("shared-sas-2012"))


def test_build_plan_html_has_no_duplicate_ids():
    ids = re.findall(r' id="([^"]+)"', html_of(example("fc-8node-2025")))

    assert len(ids) == len(set(ids)) > 15


@pytest.mark.parametrize(
    ("name", "info", "status"),
    [
        ("half-done-2019", INFO, "Draft"),
        ("half-done-2019", ISSUED, "For construction, incomplete"),
        ("article-fc", INFO, "Draft"),
        ("article-fc", replace(INFO, revision=None), "For approval"),
        ("article-fc", ISSUED, "For construction"),
    ],
)
def test_document_status_appears_on_cover_and_in_footer(name, info, status):
    plan = example(name)

    document = build_plan(plan, check(plan), info)

    assert dict(document.facts)["Status"] == status
    assert "revision" not in str(document.facts).lower()
    assert status.lower() in document.footer.lower()
    assert (info.stamp is not None) == ("Fingerprint " in document.footer)


def test_release_mentions_open_questions_on_cover_and_in_footer():
    plan = replace(example("article-fc"), operations=Operations())
    report = check(plan)
    assert (report.verdict, report.question_count > 0) == ("supported", True)

    document = build_plan(plan, report, replace(ISSUED, stage="handover"))

    assert document.cover.text.endswith("The plan still has open questions.")
    assert "for construction, with open questions" in document.footer


def test_annex_shows_a_storage_failure_on_the_cluster_drawing():
    blocks = failure_matrix_blocks(example("iscsi-6node-2022"))

    (figure,) = (block for block in blocks if isinstance(block, Figure))
    assert figure.description.startswith("Cluster drawing after the failure of PST01")


def test_annex_shows_a_rack_failure_on_the_cluster_drawing():
    plan = example("s2d-4node-2022")
    nodes, switches = (
        tuple(replace(each, rack="R1", rack_unit=None) for each in devices)
        for devices in (plan.nodes, plan.switches)
    )

    blocks = failure_matrix_blocks(replace(plan, nodes=nodes, switches=switches))

    (figure,) = (each for each in blocks if isinstance(each, Figure))
    assert figure.description.startswith("Cluster drawing after the failure of rack R1")


def test_annex_lists_every_finding_with_source_and_rule_id():
    plan = example("half-done-2019")
    report = check(plan)

    findings = annex(plan, report, INFO).sections[0].body[0]

    said = "\n".join(f"{cell.lead}\n{cell.text}" for row in findings.rows for cell in row)
    rules = {each.rule for each in report.findings if each.level != "unknown"}
    assert rules
    for rule in rules:
        for expected_text in (rule.title, rule.why, rule.remedy, rule.source.title, rule.id):
            assert expected_text in said.replace("\u00a0", " ")


def a_table(*rows, headers=("Name", "Same", "Empty", "Own", "Ready")):
    kinds = ("text", "text", "text", "text", "check")
    return Table(
        "Things",
        tuple(Heading(header, 20, kind) for header, kind in zip(headers, kinds, strict=True)),
        tuple(tuple(map(TableCell, row, kinds, strict=False)) for row in rows),
    )


def test_simplified_table_drops_empty_columns_and_keeps_constant_ones():
    found = lean(a_table(("A", "25 GB", "none", "1", ""), ("B", "25 GB", "", "", "")))

    assert [each.label for each in found.headings] == ["Name", "Same", "Own", "Ready"]
    assert [cell.text for cell in found.rows[1]] == ["B", "25 GB", DASH, ""]
    assert found.note == ""


@pytest.mark.parametrize(
    ("names", "headers"),
    [
        (("CHV-N01", "CHV-N02"), ("N01", "N02")),
        (("HV01", "HV02"), ("HV01", "HV02")),
        (("EAST-1", "WEST-1"), ("EAST-1", "WEST-1")),
    ],
)
def test_per_node_checkbox_column_headers_drop_common_prefix_of_node_names(names, headers):
    assert strip_common_prefix(names) == headers


@pytest.mark.parametrize(
    ("nodes", "labels"), [((), [""]), (("HV1", "HV2"), ["HV1", "HV2"]), (tuple("ABCDEFGHI"), [""])]
)
def test_step_has_a_checkbox_for_each_node_unless_it_is_done_once_or_on_many(nodes, labels):
    boxes = progress_boxes(Task("1.1", "key", "Title", "", nodes))

    assert [box.label for box in boxes] == labels


def test_long_command_continues_on_the_next_line_but_not_inside_quotes_or_before_an_argument():
    path = "'" + "a b " * 17 + "'"

    wrapped = wrap_command(f"New-VHD -SizeBytes 100GB -Fixed -Path {path} -Confirm:$false")

    assert wrapped.splitlines() == [
        "New-VHD -SizeBytes 100GB -Fixed `",
        f"    -Path {path} `",
        "    -Confirm:$false",
    ]


def plain_text(name):
    return Html(html_of(example(name))).text


def test_build_plan_avoids_doubled_words_and_keeps_capitalization():
    cards = Html(html_of(quick_start(ANSWERS | {"storage": "FC, 40 TB"}))).text
    assert "HBA card 1" in cards
    assert "card Card" not in cards
    assert "card HBA card" not in cards

    draft = plain_text("half-done-2019")
    assert all(each in draft for each in ("ECC memory", "Secure Boot", "TPM"))
    assert ", Remote Registry service" in draft
