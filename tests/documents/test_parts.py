"""Tests that each part of the build plan gives its reader what they need, and nothing twice."""

import io
from collections import Counter
from dataclasses import replace
from functools import cache

import pypdf
import pypdfium2
import pytest

import clusterwright
from planner.cli import main
from planner.engine import plan_json
from planner.engine.core.paths import map_parts
from planner.engine.core.text.formatting import gib
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.chapters.configuration.values import REPEATED_LUNS, values
from planner.engine.documents.chapters.configuration.wiring import cabling
from planner.engine.documents.chapters.design.bill_of_materials import materials
from planner.engine.documents.chapters.design.summary_failures import failures_by_kind
from planner.engine.documents.chapters.design.summary_tables import purchase_table
from planner.engine.documents.content.blocks import Bullets, Panels, Table
from planner.engine.documents.optional_chapters import PARTS
from planner.engine.documents.printing import build_plan_document
from planner.engine.offers.bill_of_materials import bill_of_materials
from planner.engine.recommendation import recommend
from planner.engine.rules import check
from tests.documents.chapters.reading import blocks_of
from tests.documents.conftest import INFO
from tests.documents.corpus import plan_named, texts_of
from tests.recommendation.designs import drawn_design

pytestmark = pytest.mark.slow

LAB = {
    "environment": "lab",
    "windows_server": "2025",
    "nodes": 2,
    "nics": "2 x 1",
    "storage": "iSCSI",
    "vms": "6 x 2/4/60",
    "certification": "server not certified, NIC not certified, array not certified",
}
POINTS_PER_PIXEL = 0.75
DEFAULT = quick_start({})
RISKY = quick_start(
    {"nodes": 2, "storage": "iSCSI", "switches": 1, "owned": "servers, storage, switches"}
)


@cache
def default_blocks():
    return blocks_of(DEFAULT)


def tables_in(blocks):
    return {each.caption: each for each in blocks if isinstance(each, Table)}


def test_parts_add_up_to_the_whole_apart_from_the_repeated_luns():
    info = replace(INFO, left_out=(REPEATED_LUNS,))
    _, *parts = (build_plan_document(DEFAULT, info, key).sections for key in PARTS)
    whole = build_plan_document(DEFAULT, INFO).sections

    assert sum(parts, ()) == whole


def test_summary_compares_a_risky_design_with_the_recommended_one():
    blocks = blocks_of(RISKY, "summary")
    tables = tables_in(blocks)
    (drawings,) = (each.panels for each in blocks if isinstance(each, Panels))
    switch = next(e for e in tables["What happens when a part fails"].rows if e[0].text == "Switch")

    assert len(tables["Recommended changes"].rows) == len(recommend(RISKY).changes)
    assert drawings[0].body != drawings[1].body
    assert [cell.tone for cell in switch[1:]] == ["bad", "good"]
    to_buy = tables["What to buy with the recommended changes"]
    assert [number.text for _, item, number in to_buy.rows if "switch" in item.text] == ["1"]
    assert not any(each.startswith("Server") for each in texts_of(to_buy))


def test_summary_gives_the_size_of_the_servers_to_buy():
    servers = tables_in(blocks_of(DEFAULT, "summary"))["What to buy for this design"].rows[0]

    assert (
        servers[1].text
        == f"Server with 24 cores, {gib(384)} of memory and 4 network ports at 25\u202fGbit/s"
    )


@pytest.mark.parametrize(
    "name",
    [
        "example:article-fc",
        "example:article-2nic-lab",
        "example:half-done-2019",
        "design:two_sites",
        "existing_cluster:example:iscsi-2node-2025",
    ],
)
def test_summary_fits_one_page_of_the_shorter_paper(setter, name):
    summary = build_plan_document(plan_named(name), replace(INFO, paper="letter"), "summary")

    assert len(pypdf.PdfReader(io.BytesIO(setter.document(summary))).pages) == 1


def test_summary_of_two_rooms_has_its_conditions_on_one_page(setter):
    plan = quick_start({"rooms": 2})
    summary = build_plan_document(plan, replace(INFO, paper="letter"), "summary")

    (page,) = pypdf.PdfReader(io.BytesIO(setter.document(summary))).pages
    assert "separate cable routes" in " ".join(page.extract_text().split())


def test_lab_has_one_line_on_certification_and_nothing_to_buy_or_sign():
    plan = quick_start(LAB)
    remedy = next(e.rule.remedy for e in check(plan).findings if e.level == "unsupported")
    problem, advice = tables_in(blocks_of(plan, "summary"))["Unresolved problems"].rows[0]
    text = " ".join(texts_of(blocks_of(plan, "design") + blocks_of(plan, "preparation")))

    assert (problem.text, advice.text) == (
        "Unsupported: None of the hardware is certified.",
        remedy,
    )
    assert not [
        e for e in ("What to buy", "bill of materials", "Signature", "Rack space") if e in text
    ]


@pytest.mark.parametrize(
    "topic", ["independent", "can serve every", "single point", "SCSI-3", "domain controller and"]
)
def test_point_to_confirm_is_on_one_list(topic):
    items = [item for each in default_blocks() if isinstance(each, Bullets) for item in each.items]

    assert sum(topic in item for item in items) == 1


def test_owned_hardware_is_not_said_to_be_ordered():
    text = " ".join(texts_of(blocks_of(RISKY)))

    assert not [e for e in ("hardware is ordered", "quoted servers", "power draw") if e in text]


@pytest.mark.parametrize(
    ("label", "field", "value", "printed"),
    [
        ("Management address", "management_address", "10.9.9.9", {("code", "10.9.9.9")}),
        ("WWPN", "hbas/*/wwpn", "50:01:43:80:00:00:00:02", set()),  # the storage sheet has it
    ],
)
def test_value_found_on_site_is_a_blank_until_the_plan_has_it(label, field, value, printed):
    def cells(given):
        plan = map_parts(plan_named("example:article-fc"), f"nodes/*/{field}", lambda *_: given)
        rows = (row for each in values(plan) for row in each.labeled_rows)
        rows = (row for row in rows if row[0][1].text in [node.name for node in plan.nodes])
        return {(cell.kind, cell.text) for row in rows for name, cell in row if label in name}

    assert (cells(None), cells(value)) == ({("blank", "")}, printed)


def test_cabling_shows_the_suggested_ports_and_does_not_call_a_nic_a_nic():
    drawing, *tables = cabling(DEFAULT)

    assert drawing.svg.count(">8</text>") == 2  # the array's second port on each switch
    assert "LAN-B ports 9 and 10" in texts_of(tuple(tables))
    assert "NIC" not in texts_of(tuple(tables))


def test_build_plan_has_no_filler():
    text = " ".join(texts_of(default_blocks()))

    assert not [e for e in ("This chapter", "Maximum MTU", "Enabled by default") if e in text]


def test_command_prints_one_part_without_attaching_the_plan(tmp_path):
    source, target = tmp_path / "plan.json", tmp_path / "summary.pdf"
    source.write_text(plan_json.dumps(DEFAULT))

    main(["pdf", str(source), "-o", str(target), "--part", "summary", "--paper", "letter"])

    pdf = pypdf.PdfReader(target)
    assert ([round(page.mediabox.height) for page in pdf.pages], list(pdf.attachments)) == (
        [792],
        [],
    )


def test_existing_cluster_has_no_preparation_part():
    with pytest.raises(
        clusterwright.ClusterwrightError, match="summary, design, build and handover"
    ):
        clusterwright.pdf(replace(DEFAULT, scenario="existing_cluster"), part="preparation")


def test_findings_state_the_licenses_to_buy_and_all_traffic_on_a_shared_nic():
    plan = replace(quick_start(LAB), assumed=())
    messages = {each.rule.id: each.message for each in check(plan).findings}
    (packs,) = (each.quantity for each in bill_of_materials(plan) if each.group == "Licenses")

    assert (
        f"({packs * 16 // len(plan.nodes)} core licenses)"
        in messages["licensing.more-guests-than-one-licence"]
    )
    assert "Live migration" in messages["traffic.iscsi-with-heartbeat"]


@pytest.mark.parametrize("need", ["remote console", "mirrored boot SSDs", "capacity only"])
def test_bill_of_materials_states_what_the_build_relies_on(need):
    assert need in " ".join(texts_of(materials(DEFAULT)))


def measure(pdf):
    """Return a PDF's number of pages and its most common type size."""
    with pypdfium2.PdfDocument(pdf) as document:
        texts = [page.get_textpage() for page in document]
        sizes = Counter(
            pypdfium2.raw.FPDFText_GetFontSize(text, index)
            for text in texts
            for index in range(text.count_chars())
        )
    return len(texts), round(sizes.most_common(1)[0][0] * POINTS_PER_PIXEL, 1)


@pytest.mark.very_slow
def test_build_plan_is_legible_and_a_lab_is_shorter(drawn):
    pages, points = measure(drawn("article-3nic-iscsi"))
    lab_pages, _ = measure(drawn("article-2nic-lab"))

    assert points >= 9.5
    assert lab_pages <= pages - 5


def test_worst_switch_failure_is_the_one_that_stops_the_vms():
    results = {kinds.text: result.text for kinds, result in failures_by_kind(quick_start(LAB)).rows}

    assert results["Switch or array"] == "All VMs stop."


def test_only_an_owned_switch_must_be_checked_for_ports_in_use():
    assert [
        "No other system uses" in str(blocks_of(e, "preparation")) for e in (DEFAULT, RISKY)
    ] == [False, True]


def test_purchases_name_the_server_that_gets_more_memory():
    plan = recommend(drawn_design()).plan

    (memory,) = (item.text for _, item in purchase_table(plan)[0].rows if "memory" in item.text)

    assert [node.name in memory for node in plan.nodes] == [True, False]
