"""Tests for the Excel build workbook: sheets, filters, checkboxes and formula injection."""

import io
import re
from dataclasses import replace

import openpyxl
import pytest
from hypothesis import example, given, settings, strategies as st

from planner.engine.documents.build_workbook.cable_sheet import cables
from planner.engine.documents.build_workbook.workbook import register_workbook
from planner.engine.offers.bill_of_materials import bill_of_materials
from planner.engine.plan_json import loads
from planner.engine.schema.fields import printable_text
from tests.support.builders import EXAMPLES, a_vm, a_vm_disk

pytestmark = pytest.mark.slow

DAY = "2026-12-22"
LISTS = ["Subnets", "iSCSI sessions", "Firewall", "VM names"]
FILLED = ["Nodes", "Racks", "Cables", "IP addresses", "Adapters", "Volumes", "Certification"]


def read(name):
    return loads((EXAMPLES / f"{name}.json").read_bytes())


def opened(data):
    return openpyxl.load_workbook(io.BytesIO(data))


def column(sheet, header):
    """Return the cells of the column with the given header, excluding the header cell."""
    (found,) = (cells for cells in sheet.iter_cols() if cells[0].value == header)
    return found[1:]


@settings(max_examples=15)
@given(st.lists(st.text(min_size=1), min_size=1, max_size=20))
@example(["=1+1", "+1", "-1", "@SUM(A1)", "0012", "1e5", "TRUE", "https://example.com", "{=1}"])
@example(["a\r\nb", " a ", "_x0041_", "mailto:a@example.com", "22/12", "\u2610"])
def test_workbook_stores_user_input_as_text_cells(texts):
    plan = read("article-fc")
    vms = tuple(replace(plan.vms[0], name=text, owners=()) for text in texts)

    book = opened(register_workbook(replace(plan, vms=vms), DAY))

    cells = list(book["VMs"].iter_rows(min_row=2, max_col=1))
    assert [cell.value or "" for (cell,) in cells] == [printable_text(each) for each in texts]
    assert {cell.data_type for (cell,) in cells if cell.value} <= {"s"}


@pytest.mark.parametrize("name", ["half-done-2019", "fc-8node-2025"])
def test_workbook_sheets_have_filters_and_frozen_headers(name):
    book = opened(register_workbook(read(name), DAY))

    found = [name for name in book.sheetnames if name not in LISTS]
    assert found == [
        *FILLED,
        "VMs",
        "Bill of materials",
        "Build steps",
        "Acceptance tests",
        "About",
    ]
    for sheet in book.worksheets[:-1]:
        assert sheet.freeze_panes in ("B2", "C2", "D2")
        assert sheet.auto_filter.ref == sheet.dimensions
        assert sheet.print_title_rows == "$1:$1"
        assert (sheet.page_setup.orientation, sheet.page_setup.fitToHeight) == ("landscape", 0)
        assert sheet.sheet_properties.pageSetUpPr.fitToPage


def test_switch_port_cells_use_text_number_format():
    sheet = opened(register_workbook(read("half-done-2019"), DAY))["Cables"]

    assert {cell.number_format for cell in column(sheet, "Switch port")} == {"@"}


def test_names_in_dropdown_lists_cannot_inject_formulas():
    plan = read("half-done-2019")
    switch = replace(plan.switches[0], name='x"&HYPERLINK("http://x")&"')

    book = opened(register_workbook(replace(plan, switches=(*plan.switches, switch)), DAY))

    lists = [each.formula1 for sheet in book for each in sheet.data_validations.dataValidation]
    assert lists
    assert [each for each in lists if not re.fullmatch('"[^"]*"', each)] == []


def test_build_steps_sheet_has_checkbox_column_per_node():
    sheet = opened(register_workbook(read("fc-8node-2025"), DAY))["Build steps"]

    headers = [cell.value for cell in sheet[1]]
    names = [node.name for node in read("fc-8node-2025").nodes]
    assert headers == ["Step", "What to do", "Expected result", "Script", "Once", *names]
    for row in sheet.iter_rows(min_row=2, min_col=5, values_only=True):
        assert (row[0] is None) is any(row[1:])


def test_workbook_has_row_for_every_vm_and_ip_address():
    plan = read("s2d-4node-2022")
    vms = tuple(replace(plan.vms[0], name=f"VM{index}") for index in range(130))

    book = opened(register_workbook(replace(plan, vms=vms), DAY))

    assert [cell.value for cell in column(book["VMs"], "VM")] == [vm.name for vm in vms]
    listed = {cell.value for cell in column(book["IP addresses"], "IP address")}
    gateways = {network.gateway for network in plan.networks}
    assert {placed.address for placed in plan.addresses} - gateways <= listed


def test_workbook_omits_sheets_without_rows():
    book = opened(register_workbook(replace(read("article-2nic-lab"), vms=()), DAY))

    assert "VMs" not in book.sheetnames


def test_workbook_is_byte_identical_for_equal_plans():
    plan = read("half-done-2019")

    assert register_workbook(plan, DAY) == register_workbook(plan, DAY)


def test_workbook_lists_free_ips_iscsi_sessions_and_firewall_ports():
    plan = read("iscsi-2node-2025")
    book = opened(register_workbook(plan, DAY))

    subnet = {row[0]: row for row in book["Subnets"].iter_rows(values_only=True)}["Management"]
    assert subnet[-1] == "10.30.10.2 to 10.30.10.19\n10.30.10.23 to 10.30.10.254"
    sessions = [row[:6] for row in book["iSCSI sessions"].iter_rows(min_row=2, values_only=True)]
    assert len(sessions) == 8
    assert sessions[0] == ("HV01", "iSCSI-A", "10.30.21.21", "PST01", "A-P0", "10.30.21.101")
    ports = {row[5]: row for row in book["Firewall"].iter_rows(min_row=2, values_only=True)}
    assert ports["3260"][1] == "10.30.21.21, 10.30.21.22\n10.30.22.21, 10.30.22.22"
    assert ports["3260"][3].startswith("10.30.21.101")


def test_bill_of_materials_sheet_has_numeric_quantities():
    plan = read("half-done-2019")
    sheet = opened(register_workbook(plan, DAY))["Bill of materials"]

    expected = [line.quantity for line in bill_of_materials(plan)]
    quantities = [cell.value or None for cell in column(sheet, "Quantity")]
    assert quantities[: len(expected)] == expected
    assert None in expected


def test_vms_are_listed_by_name_with_disk_sizes_that_can_be_summed():
    disks = (a_vm_disk(name="OS", size_gib=100), a_vm_disk(name="Data", size_gib=50))
    plan = replace(read("article-2nic-lab"), vms=(a_vm("APP", count=2, disks=disks),))

    book = opened(register_workbook(plan, DAY))

    assert [cell.value for cell in column(book["VMs"], "Disk GiB in total")] == [300]
    assert [cell.value for cell in column(book["VM names"], "VM")] == ["APP-1", "APP-2"]
    assert [cell.value for cell in column(book["VM names"], "Disk GiB")] == [150, 150]


def test_cable_of_array_without_rack_is_not_placed_in_the_rack_of_its_switch():
    plan = read("iscsi-2node-2025")
    arrays = tuple(replace(array, rack=None) for array in plan.storage.arrays)
    switches = tuple(replace(each, rack="R9", rack_unit=None) for each in plan.switches)

    sheet = cables(replace(plan, switches=switches, storage=replace(plan.storage, arrays=arrays)))

    assert {row[2].value for row in sheet.rows if row[0].value == "PST01"} == {"not set > R9"}


def test_workbook_of_existing_cluster_has_print_titles_and_nothing_to_order_or_build():
    plan = replace(read("article-2nic-lab"), title="Lab", scenario="existing_cluster")

    book = opened(register_workbook(plan, DAY))

    assert not {"Bill of materials", "Build steps", "Acceptance tests"} & {*book.sheetnames}
    assert {sheet.oddHeader.right.text for sheet in book} == {"Build workbook for Lab"}
    assert all("&A" in sheet.oddHeader.left.text for sheet in book)
