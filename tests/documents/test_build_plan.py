"""Tests that the build plan document is concise and has no empty or repeated content."""

import io
import re
from dataclasses import replace

import pypdf
import pypdfium2
import pytest
from PIL import ImageChops

from bench.plans import plan_of
from planner.documents.build_plan import annex, build_plan
from planner.documents.build_steps import steps
from planner.documents.chapters.acceptance import acceptance_tests
from planner.documents.content.blocks import DASH, Heading, Section, Table, TableCell
from planner.documents.content.boxes import boxes, shortened
from planner.documents.content.lean import lean
from planner.documents.html import document_html
from planner.documents.optional_chapters import CHAPTERS
from planner.documents.prerequisites import prerequisites
from planner.rules import check
from planner.schema import Operations, Requirement
from planner.sizing import quick_start
from tests.documents.conftest import DESIGNS, INFO, ISSUED, draw_quietly, example, html_of
from tests.documents.proposal.reading import Html
from tests.documents.proposal.test_sentences import ANSWERS
from tests.support.builders import EXAMPLES, a_node, a_plan

MIN_FILLED = 0.55  # fraction of a page; a large diagram may move to the next page
# A two-node plan and a plan with open questions. The other plans are marked as slow.
QUICK = ("article-3nic-iscsi", "half-done-2019")
NAMES = sorted(file.stem for folder in (EXAMPLES, DESIGNS) for file in folder.glob("*.json"))


def filled(pdf):
    """Yield the fraction of each page's height that is filled, except the cover and last page."""
    with pypdfium2.PdfDocument(pdf) as document:
        for page in list(document)[1:-1]:
            picture = ImageChops.invert(page.render(scale=0.5, grayscale=True).to_pil())
            top, bottom = (round(picture.height * mm / 297) for mm in (16, 297 - 17))
            _, _, _, end = picture.crop((0, top, picture.width, bottom)).getbbox()
            yield end / (bottom - top)


@pytest.mark.slow
@pytest.mark.parametrize(
    "name",
    [pytest.param(each, marks=() if each in QUICK else pytest.mark.very_slow) for each in NAMES],
)
def test_a_build_plan_is_short_and_says_only_once_what_is_open(drawn, name):
    nodes = len(example(name).nodes)
    reader = pypdf.PdfReader(io.BytesIO(drawn(name)))
    texts = [" ".join(page.extract_text().split()) for page in reader.pages]
    starts = {each.title[2:]: reader.get_destination_page_number(each) for each in reader.outline}

    assert len(texts) <= (25 if nodes <= 2 else 30)
    assert min(filled(drawn(name))) > MIN_FILLED
    assert starts["The plan on a page"] == 1
    assert "Contents" in texts[1] + texts[2][:100]  # follows the one-page summary
    assert ["Handover" in each for each in texts if "Place and date" in each] == [True]
    open_page = starts.get("Open points")
    for words in ("not set", "not decided", "does not apply"):
        found = [at for at, text in enumerate(texts) if words in text.lower()]
        assert found in ([], [open_page]), words


@pytest.mark.very_slow
def test_sixteen_nodes_take_a_few_pages_more():
    reader = pypdf.PdfReader(io.BytesIO(draw_quietly(plan_of(16, 200))))

    assert len(reader.pages) <= 45


def test_every_section_of_an_empty_plan_says_something():
    document = build_plan(a_plan(), check(a_plan()), INFO)

    assert [each.title for each in document.sections][:2] == ["The plan on a page", "Open points"]
    assert all(section.body for section in document.sections)
    assert "not set" not in html_of(a_plan()).lower()


def titles_without(plan, *left_out):
    document = build_plan(plan, check(plan), replace(INFO, left_out=left_out))
    assert [each.number for each in document.sections] == [
        str(number) for number in range(1, len(document.sections) + 1)
    ]
    return [each.title for each in document.sections]


def test_a_chapter_that_was_left_out_is_named_beside_the_contents():
    plan = example("article-fc")
    whole = titles_without(plan)

    short = build_plan(plan, check(plan), replace(INFO, left_out=("steps", "storage")))
    control = replace(short, sections=(Section("1", "Control", short.cover.control),))

    assert titles_without(plan, "steps", "storage") == [
        each for each in whole if each not in ("Storage", "Build steps")
    ]
    beside = Html(document_html(control)).text
    assert "Left out of this document Storage; Build steps." in " ".join(beside.split())
    assert "Left out of" not in html_of(plan)


def chapter_texts(plan, *left_out):
    """Return the HTML of each build plan chapter, keyed by title."""
    document = build_plan(plan, check(plan), replace(INFO, left_out=left_out))
    return {
        each.title: document_html(replace(document, sections=(each,), cover=None))
        for each in document.sections
    }


@pytest.mark.slow
def test_ports_and_addresses_are_beside_the_steps_that_need_them():
    plan = example("iscsi-2node-2025")
    whole = chapter_texts(plan)
    without_steps = chapter_texts(plan, "steps")
    bmc, management = "10.30.5.21", "10.30.10.21/24"

    steps = whole["Build steps"]
    assert steps.index("Rack and cable the servers") < steps.index(bmc)
    assert steps.index(bmc) < steps.index("Rack and cable the storage")
    assert steps.index("Create the virtual switch") < steps.rindex(management)
    assert bmc not in whole[CHAPTERS["nodes"]]
    assert management not in whole[CHAPTERS["nodes"]]
    assert bmc in without_steps[CHAPTERS["nodes"]]
    assert management in without_steps[CHAPTERS["nodes"]]


def test_what_signatures_and_releases_rest_on_is_never_left_out():
    assert titles_without(
        example("article-fc"), *CHAPTERS, "overview", "Operation and handover"
    ) == [
        "The plan on a page",
        "What is open, and what others have ready",
        "Acceptance tests",
        "Operation and handover",
    ]


def test_a_chapter_that_the_plan_does_not_have_was_not_left_out():
    plan = a_plan()
    assert CHAPTERS["failures"] not in titles_without(plan)

    assert "Left out of" not in html_of(plan, replace(INFO, left_out=("failures",)))


def words_of(plan):
    return " ".join(Html(html_of(plan)).text.split())


def test_the_client_signs_off_what_only_a_test_shows():
    plan = example("article-3nic-iscsi")
    demands = (
        Requirement(name="All VMs run", measure="node_failure"),
        Requirement(name="Restore in 4 hours"),
    )
    report = check(replace(plan, requirements=demands))

    first, *_ = acceptance_tests(report.plan, report, INFO)

    assert [(row[0].head, row[1].text, row[-1].kind) for row in first.rows] == [
        ("R1 All VMs run", "Met", "text"),
        ("R2 Restore in 4 hours", "Open", "check"),
    ]
    assert "Client requirements" not in words_of(plan)


def test_the_cover_says_that_support_of_windows_has_ended():
    plan = example("shared-sas-2012")

    text = build_plan(plan, check(plan), INFO).cover.text

    assert text == (
        "Can be built as planned, but Microsoft support of Windows Server 2012 has ended."
    )


@pytest.mark.slow
def test_what_depends_on_racks_is_not_known_without_them():
    plan = example("iscsi-6node-2022")
    first, *others = plan.nodes
    words = "Not known: the loss of a rack"

    assert words not in words_of(plan)
    assert words in words_of(replace(plan, nodes=(replace(first, rack=None), *others)))


def test_memory_of_nodes_that_run_no_vm_is_no_figure():
    assert " of 0" not in words_of(example("broken-everything"))


def test_the_client_delivers_nothing_that_a_build_step_makes():
    plan = example("iscsi-6node-2022")
    ready = prerequisites(plan)
    built = [step.title for phase in steps(plan) for step in phase.steps]

    assert "Prestage the CNO" in built
    assert not any("Prestaged" in need.what for need in ready["directory"])
    assert {"Check VLANs and switch ports", "Check hosts and LUNs"} <= {*built}
    assert not any("delivered" in need.what for need in ready["client"])
    assert any("delivered" in need.what for need in ready["order"])


@pytest.mark.slow
def test_small_words_fit_their_figures():
    plan = quick_start(ANSWERS)
    found = words_of(plan)

    assert "1 day" in found
    assert "1 days" not in found
    assert "card 1 or Card 2" not in found
    assert "in rack for" not in found
    assert "update level RTM" not in words_of(example("shared-sas-2012"))


@pytest.mark.slow
def test_pictures_of_a_plan_share_no_id():
    ids = re.findall(r' id="([^"]+)"', html_of(example("fc-8node-2025")))

    assert len(ids) == len(set(ids)) > 20


@pytest.mark.sampled(3)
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
def test_every_page_says_whether_the_document_is_valid(name, info, status):
    plan = example(name)

    document = build_plan(plan, check(plan), info)

    assert dict(document.facts)["Status"] == status
    assert status.lower() in document.footer.lower()
    assert (info.stamp is not None) == ("Fingerprint " in document.footer)


def test_a_release_says_how_many_questions_are_open():
    plan = replace(example("article-fc"), operations=Operations())
    report = check(plan)
    assert (report.verdict, report.question_count > 0) == ("supported", True)

    document = build_plan(plan, report, ISSUED)

    told = f"{report.question_count} open question"
    assert told in document.cover.text
    assert told in document.footer


def test_the_annex_has_every_finding_with_its_source_and_rule():
    plan = example("half-done-2019")
    report = check(plan)

    findings = annex(plan, report, INFO).sections[0].body[0]

    said = "\n".join(f"{cell.head}\n{cell.text}" for row in findings.rows for cell in row)
    rules = {each.rule for each in report.findings if each.level != "unknown"}
    assert rules
    for rule in rules:
        for words in (rule.title, rule.why, rule.remedy, rule.source.title, rule.id):
            assert words in said.replace("\u00a0", " ")


def a_table(*rows, heads=("Name", "Same", "Empty", "Own", "Ready")):
    kinds = ("text", "text", "text", "text", "check")
    return Table(
        "Things",
        tuple(Heading(head, 20, kind) for head, kind in zip(heads, kinds, strict=True)),
        tuple(tuple(map(TableCell, row, kinds)) for row in rows),
    )


def test_columns_that_do_not_tell_rows_apart_go():
    found = lean(a_table(("A", "25 GB", "none", "1", ""), ("B", "25 GB", "", "", "")))

    assert [(each.label, each.width) for each in found.headings] == [
        ("Name", 34),
        ("Own", 33),
        ("Ready", 33),
    ]
    assert [[cell.text for cell in row] for row in found.rows] == [["A", "1", ""], ["B", DASH, ""]]
    assert found.note == "The same for all: Same: 25 GB."


@pytest.mark.parametrize(
    ("names", "heads"),
    [
        (("CHV-N01", "CHV-N02"), ("N01", "N02")),
        (("HV01", "HV02"), ("HV01", "HV02")),
        (("EAST-1", "WEST-1"), ("EAST-1", "WEST-1")),
    ],
)
def test_names_above_boxes_are_short(names, heads):
    assert shortened(names) == heads


def test_long_names_are_numbered_above_their_boxes():
    found = boxes(a_plan(a_node("BERLIN01"), a_node("HAMBURG01")))

    assert (found.heads, found.legend) == (("1", "2"), "The boxes: 1 BERLIN01, 2 HAMBURG01.")
    assert boxes(a_plan(*(a_node(f"HV{at}") for at in range(9)))).heads == ("Done",)


def plain_text(name):
    return Html(html_of(example(name))).text


@pytest.mark.slow
def test_a_failure_that_is_not_tested_has_no_general_test_either():
    """Losing the lab's only switch or its only power feed would stop the cluster."""
    lab, draft = plain_text("article-2nic-lab"), plain_text("half-done-2019")

    assert "Not tested, because the cluster would stop: LAB-SW, controller single of" in lab
    assert "Not tested before the open points are answered: NIC1 of HV01, SW1, HV01" in draft
    for said in ("Switch off one switch", "Fail over one array", "Unplug one power feed"):
        assert said not in lab
    assert "Cut the power of each node" not in draft
    assert "Unplug one power feed of every node" in plain_text("iscsi-2node-2025")


@pytest.mark.slow
def test_what_a_failure_test_waits_for_is_an_open_point():
    found = plain_text("two-sites-2019")

    assert "Not tested before the open points are answered: power feed A" in found
    assert "power feeds (DX-East, DX-West; East-FC-A, East-FC-B," in found


@pytest.mark.slow
def test_words_are_not_said_twice_and_names_keep_their_capital():
    cards = Html(html_of(quick_start(ANSWERS | {"storage": "FC, 40 TB"}))).text
    assert "Card 1, Card 2, HBA card 1 or HBA card 2 of any node" in cards
    assert "card Card" not in cards
    assert "card HBA card" not in cards

    draft = plain_text("half-done-2019")
    assert "ECC memory, Secure Boot, TPM (HV01 to HV03)" in draft
    assert "Remote Registry service running" in draft


@pytest.mark.slow
def test_a_few_open_points_have_no_page_of_their_own():
    titles = {
        name: [
            each.title for each in build_plan(example(name), check(example(name)), INFO).sections
        ]
        for name in ("two-sites-2019", "half-done-2019", "iscsi-2node-2025")
    }

    assert "What is open, and what others have ready" in titles["two-sites-2019"]
    assert titles["half-done-2019"][1:3] == ["Open points", "What others have ready"]
    assert titles["iscsi-2node-2025"][1] == "What others have ready"
