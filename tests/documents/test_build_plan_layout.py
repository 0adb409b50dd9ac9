"""Tests for the order, completeness and consistency of the build plan's tables and drawings."""

import io
from dataclasses import replace

import pypdf
import pytest
from lxml import html

from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.build_steps.nodes.preparation import rack_and_cables
from planner.engine.documents.chapters.configuration.storage import lun_table
from planner.engine.documents.chapters.work.acceptance import acceptance_tests
from planner.engine.documents.content.blocks import Figure, Table
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.content.steps import Caution
from planner.engine.documents.html import document_html
from planner.engine.documents.printing import build_plan_document
from tests.documents.build_workbook.reading import column
from tests.documents.conftest import INFO
from tests.documents.corpus import document_named, plan_named, texts_of

ROOMS, FABRICS = "example:two-rooms-2025", "example:fc-8node-2025"


def section(name, title):
    return next(section for section in document_named(name).sections if title in section.title)


def text(part):
    return " ".join(texts_of(part))


def test_luns_are_listed_by_id():
    assert column(lun_table(quick_start({})), "LUN ID") == list("01234")


def test_engineer_gets_the_luns_in_order_and_with_their_mirror():
    values = section(ROOMS, "For the storage team").body
    formatting = section(ROOMS, "Stage 4").body[-1]

    assert column(values, "LUN ID") == list("01234")
    assert column(values, "Replicated to") == ["SAN02"] * 5
    assert [part.label.split()[3] for part in formatting.body[-5:]] == list("01234")


@pytest.mark.parametrize(
    "phrase", ["function Connect(", "Each controller can", "one LACP port", "portals are conf"]
)
def test_what_applies_to_both_rooms_is_printed_once(phrase):
    assert text(document_named(ROOMS)).count(phrase) == 1


def test_rooms_are_not_called_sites():
    words = text(document_named(ROOMS)).casefold()

    assert "loss of a room" in words
    assert [phrase for phrase in ("site room", "of a site", "one site") if phrase in words] == []


@pytest.mark.parametrize(("name", "count"), [(ROOMS, 2), (FABRICS, 1)])
def test_loss_of_a_room_has_a_table_only_if_its_figures_differ(name, count):
    assert column(section(name, "Sizing").body, "Item").count("Headroom") == count


@pytest.mark.parametrize("stage", ["Stage 3", "Stage 4"])
def test_stage_in_two_rooms_has_one_drawing(stage):
    assert sum(isinstance(block, Figure) for block in section(FABRICS, stage).body) == 1


def test_stacks_of_one_drawing_are_labeled_alike():
    assert document_named(FABRICS).cover.drawing.svg.count(">3 nodes, ") == 2


def test_fabric_links_have_ports_and_hbas_have_their_own_cable_table():
    cabling = section(FABRICS, "Cabling").body
    tables = (block for block in cabling if isinstance(block, Table))
    headers = [[heading.label for heading in table.headings] for table in tables]

    assert "FC-B-A ports ____ and ____" in column(cabling, "To")
    assert column(section(FABRICS, "storage team").body, "Port").count("____, ____") == 4
    assert ["Node", "FC1", "FC2"] in headers


def test_long_test_spans_both_columns_and_numbers_its_actions():
    page = html.fromstring(document_html(document_named(ROOMS)))
    (cell,) = page.xpath("//td[p='Room failure (Room 1)']")

    assert (cell.get("colspan"), len(cell.xpath("ol/li"))) == ("2", 4)
    assert "Expect: The test VM restarts" in cell.text_content()


def test_offline_vm_is_not_an_expected_result():
    _, table, *_ = acceptance_tests(plan_named(FABRICS), None, INFO)
    test = next(test for test in table.tests if test.title == "Site link failure (A-B)")

    assert "offline" not in test.result
    assert "the test has failed" in test.body[-1]


@pytest.mark.parametrize("owned", [True, False])
def test_only_new_switches_are_mounted_and_the_fabric_warning_comes_first(owned):
    plan = plan_named(FABRICS)
    plan = replace(plan, switches=tuple(replace(switch, owned=owned) for switch in plan.switches))
    step = next(rack_and_cables(plan))
    warning = next(part for part in step.body if isinstance(part, Caution))
    cabling = next(part for part in step.body if str(part).startswith(("Connect", "Link")))

    assert ("Mount" in step.how) is not owned
    assert step.body.index(warning) < step.body.index(cabling)
    assert "different fabrics" in warning.text


def third_page(setter, plan, part, *, last_section):
    """Print a part up to the section with that title, and return the text of its third page."""
    document = build_plan_document(plan, DocumentInfo(made_on=INFO.made_on), part)
    end = [section.title for section in document.sections].index(last_section) + 1
    pdf = setter.document(replace(document, sections=document.sections[:end]))
    return " ".join(pypdf.PdfReader(io.BytesIO(pdf)).pages[2].extract_text().split())


@pytest.mark.slow
def test_second_page_of_a_sheet_names_its_team_and_has_more_than_the_firewall_rules(setter):
    plan = plan_named("example:iscsi-6node-2022")

    page = third_page(setter, plan, "preparation", last_section="For the network team")

    assert "For the network team" in page
    assert page.index("During the build") < page.index("Firewall rule")


@pytest.mark.slow
def test_vm_sizes_include_the_disks_and_share_the_page_of_the_cabling(setter):
    page = third_page(setter, quick_start({}), "build", last_section="Virtual machines")

    assert page.index("Cabling") < page.index("VM sizes") < page.index("500")
