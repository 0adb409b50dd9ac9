"""Tests for the values and blanks that let a team work from its sheet alone."""

import pypdfium2
import pytest

from planner.engine.core.editing.assumptions import confirm
from planner.engine.core.paths import path
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.change_chapters.team_sheets import team_sheets as change_sheets
from planner.engine.documents.chapters.work.prerequisites import team_sheets
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.open_questions.placeholders import ADDRESSES
from planner.engine.documents.printing import build_plan_document
from planner.engine.offers.bill_of_materials import bill_of_materials
from planner.engine.offers.materials import OWNED
from tests.documents.build_workbook.reading import column
from tests.documents.proposal.texts import INFO
from tests.support.purchases import answered, client_hardware


def sheet(team, **answers):
    plan = quick_start(answers)
    sections = team_sheets(plan, DocumentInfo(made_on="2026-12-28"))
    return next(section.body for section in sections if team in section.title)


def test_network_sheet_has_every_mtu_vlan_and_speed_or_a_blank():
    blocks = sheet("network")

    assert column(blocks, "MTU") == ["1500"] * 5
    assert column(blocks, "VLAN") == ["____ untagged", "10", "11", "12", "13"]
    assert column(blocks, "Gbit/s") == ["25"] * 9 + ["____"]


@pytest.mark.parametrize("team", ["network", "storage"])
@pytest.mark.parametrize("storage", ["iSCSI", "FC"])
def test_flow_control_is_asked_for_only_with_iscsi(team, storage):
    assert ("802.3x" in str(sheet(team, storage=storage))) is (storage == "iSCSI")


def test_luns_in_two_rooms_have_a_mirror_and_a_blank_for_the_serial_number():
    blocks = sheet("storage", rooms=2, nodes=4)

    assert set(column(blocks, "Replicated to")) == {"SAN02"}
    assert set(column(blocks, "Serial number")) == {"blank"}


def test_unknown_wwpns_are_blanks():
    blocks = sheet("storage", storage="FC", nodes=2)

    assert column(blocks, "Initiator WWPN") == column(blocks, "WWPN") == ["blank"] * 4


def test_directory_sheet_has_the_addresses_of_the_dns_records():
    assert "HV01 to HV03 are 10.0.0.11 to 10.0.0.13" in str(sheet("directory"))


def test_sheets_of_a_change_have_the_values_of_the_order_list():
    plan = answered(client_hardware(True), nodes=4)
    network, *_, site = change_sheets(plan, INFO, own_pages=True)

    lines = [line.specification for line in bill_of_materials(plan) if line.group != OWNED]
    assert column(site.body, "Specification") == lines
    assert sum("25\u202fGbit/s" in text for text in column(network.body, "Speed")) == 4


@pytest.mark.slow
def test_each_sheet_of_the_default_plan_fits_on_us_letter(setter):
    """A sheet that still warns of placeholders may be longer, since it is to be printed again."""
    plan = quick_start({"domain": "ad.fabrikam.com"})
    plan = confirm(plan, {path(*names) for names in ADDRESSES.open_places(plan)})
    info = DocumentInfo(made_on=INFO.made_on, paper="letter")
    pdf = setter.document(build_plan_document(plan, info, "preparation"))

    with pypdfium2.PdfDocument(pdf) as document:
        assert len(document) == 1 + 4  # with the cover
