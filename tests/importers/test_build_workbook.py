"""Tests for importing a build workbook after it was exported and filled in on site."""

import io
from dataclasses import replace
from functools import cache

import openpyxl
import pytest

from planner.engine.comparison import changes
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.build_workbook.sheets import editable_registers
from planner.engine.documents.build_workbook.workbook import register_workbook
from planner.engine.importers.build_workbook.about_sheet import (
    Origin,
    read_label_pattern,
    read_origin,
)
from planner.engine.importers.build_workbook.entered_values import (
    NO_MATCHING_SHEET,
    read_entered_values,
)
from planner.engine.importers.build_workbook.plan_fields import put_values
from planner.engine.importers.build_workbook.upload import (
    NotABuildWorkbookError,
    read_workbook,
    sheets_as_json,
)
from planner.engine.schema import Cable
from tests.designs import DESIGNS
from tests.designs.windows_2022 import switchless_2022
from tests.support.builders import a_nic, a_node, a_plan, an_hba, example
from tests.support.in_process import without_subprocess

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def plan():
    return example("half-done-2019")


def read_here(data):
    with without_subprocess(sheets_as_json):
        return read_workbook(data)


@cache
def exported(plan, revision):
    return register_workbook(plan, "2026-12-23", revision)


def edited(plan, change, revision=3):
    """Export the plan's build workbook, edit it, and return its sheets as the importer reads them.

    ``change`` is a function that edits the openpyxl workbook in place.
    """
    book = openpyxl.load_workbook(io.BytesIO(exported(plan, revision)))
    change(book)
    data = io.BytesIO()
    book.save(data)
    return read_here(data.getvalue())


def cell(sheet, row, header):
    """Return the cell under ``header`` in the first row that starts with the values in ``row``."""
    headers = [each.value for each in sheet[1]]
    row_number = next(
        number
        for number, cells in enumerate(sheet.iter_rows(values_only=True), 1)
        if cells[: len(row)] == row
    )
    return sheet.cell(row_number, headers.index(header) + 1)


def cell_row(sheet, text):
    return next(
        row_number
        for row_number, row in enumerate(sheet.iter_rows(values_only=True), 1)
        if row[0] == text
    )


def filled(plan, sheets, before=None):
    old = editable_registers(before) if before else None
    found = read_entered_values(plan, editable_registers(plan), sheets, old)
    return put_values(plan, found.values), found.notes


def changed(before, after):
    return {(each.field, each.after) for each in changes(before, after)}


@pytest.mark.parametrize("name", ["article-fc", "iscsi-6node-2022", "broken-everything"])
def test_importing_unchanged_workbook_changes_nothing(name):
    plan = example(name)

    assert filled(plan, read_here(register_workbook(plan, "2026-12-23"))) == (plan, ())


def test_nic_and_hba_with_same_name_keep_own_values():
    plan = example("article-fc")
    node = plan.nodes[0]
    hba = replace(node.hbas[0], name=node.nics[0].name)
    plan = replace(plan, nodes=(replace(node, hbas=(hba, *node.hbas[1:])), *plan.nodes[1:]))

    assert filled(plan, read_here(register_workbook(plan, "2026-12-23"))) == (plan, ())


def test_values_entered_in_workbook_are_imported_into_plan(plan):
    def fill(book):
        cell(book["Nodes"], ("HV01",), "Serial number").value = "7XK2"
        cell(book["Nodes"], ("HV01",), "Rack unit").value = 12
        cell(book["Cables"], ("HV01", "NIC1"), "Switch port").value = "1/10"
        cell(book["Adapters"], ("HV01", "NIC1"), "Firmware").value = " 4.60 "
        cell(book["IP addresses"], ("HV01", "BMC"), "IP address").value = "192.168.50.201"
        cell(book["Certification"], ("HV01", "server"), "Certification").value = "certified"
        cell(book["Certification"], ("HV01", "server"), "Checked on").value = "24.12.2026"

    now, notes = filled(plan, edited(plan, fill))

    assert notes == ()
    node = now.nodes[0]
    assert (node.serial, node.rack_unit, node.management_address) == ("7XK2", 12, "192.168.50.201")
    assert (node.nics[0].switch_port, node.nics[0].firmware) == ("1/10", "4.60")
    assert (node.certification.status, node.certification.checked_on) == ("certified", "2026-12-24")


def test_cable_color_length_and_label_are_imported(plan):
    def relabel(book):
        row = cell(book["Cables"], ("HV01", "NIC1"), "Colour").row
        headers = {each.value: each.column for each in book["Cables"][1]}
        book["Cables"].cell(row, headers["Colour"]).value = "green"
        book["Cables"].cell(row, headers["Length m"]).value = "1,5 m"
        book["Cables"].cell(row, headers["Label at the port"]).value = "C-017"

    now, notes = filled(plan, edited(plan, relabel))

    assert notes == ()
    assert now.nodes[0].nics[0].cable == Cable(colour="green", length_metres=1.5, label="C-017")
    assert [each.cable for node in now.nodes for each in node.nics].count(None) == sum(
        len(node.nics) for node in plan.nodes
    ) - 1


def test_bmc_switch_port_and_cable_are_imported():
    plan = example("iscsi-2node-2025")

    def fill(book):
        cell(book["Cables"], ("HV01", "BMC"), "Switch").value = plan.switches[0].name
        cell(book["Cables"], ("HV01", "BMC"), "Switch port").value = "1/1/40"
        cell(book["Cables"], ("HV01", "BMC"), "Length m").value = "3"

    now, notes = filled(plan, edited(plan, fill))

    assert notes == ()
    node = now.nodes[0]
    assert (node.management_switch, node.management_switch_port) == (
        plan.switches[0].name,
        "1/1/40",
    )
    assert node.management_cable == Cable(length_metres=3)


def test_port_entered_for_switch_to_switch_cable_is_reported_but_not_imported():
    plan = example("iscsi-2node-2025")
    first, *others = plan.switches
    plan = replace(plan, switches=(replace(first, connected_to=(others[0].name,)), *others))

    def fill(book):
        cell(book["Cables"], (first.name, None), "Switch port").value = "49"
        cell(book["Cables"], (first.name, None), "Port").value = "50"

    assert filled(plan, edited(plan, lambda book: None)) == (plan, ())
    now, notes = filled(plan, edited(plan, fill))
    assert now == plan
    assert [note.message for note in notes] == [
        (
            "Port “50” was not imported because the plan has no field for it. Keep the workbook "
            "as your record of this value."
        )
    ]


def test_legacy_row_for_second_end_of_direct_cable_is_imported():
    """Older workbooks had one row for each end of a direct cable."""
    nodes = [
        a_node(one, nics=(a_nic("SMB", switch_port=f"{other} SMB"),))
        for one, other in (("HV01", "HV02"), ("HV02", "HV01"))
    ]
    plan = a_plan(*nodes)

    def add(book):
        sheet = book["Cables"]
        assert sheet.max_row == 2
        headers = [each.value for each in sheet[1]]
        row = {"Device": "HV02", "Port": "SMB", "Label at the port": "C-017"}
        sheet.append([row.get(header) for header in headers])

    now, notes = filled(plan, edited(plan, add))

    assert notes == ()
    assert now.nodes[1].nics[0].cable == Cable(label="C-017")


def test_legacy_suggested_cable_label_is_not_imported_as_change():
    """Older workbooks suggested a different label for a direct cable.

    Earlier Clusterwright versions built the label from the text that the user had entered for the
    cable's other end. The current version uses the name of the port at that end.
    """
    plan = switchless_2022()
    label = "EDGE-N1 SMB-1 > EDGE SMB-1"

    def relabel(book):
        cell(book["Cables"], ("EDGE-N1", "SMB-1"), "Label at the port").value = label

    assert filled(plan, edited(plan, relabel)) == (plan, ())


def test_changed_networks_cell_is_reported_unless_workbook_is_from_older_app_version():
    plan = example("iscsi-2node-2025")

    def reword(book):
        cell(book["Cables"], ("HV01", "SET-1"), "Networks").value = "tagged: Management (VLAN 110)"
        cell(book["Cables"], ("HV01", "SET-1"), "Switch port").value = "1/1/7"

    def age(book):
        reword(book)
        book["About"].delete_rows(cell_row(book["About"], "Cable labels"))

    now, notes = filled(plan, edited(plan, age))
    _, told = filled(plan, edited(plan, reword))

    assert (notes, now.nodes[0].nics[0].switch_port) == ((), "1/1/7")
    assert [note.message for note in told] == [
        (
            "Networks “tagged: Management (VLAN 110)” cannot be imported from the workbook. "
            "Change this value directly in the plan."
        )
    ]


def test_switch_rack_unit_is_imported_while_invalid_array_wattage_is_reported(plan):
    switch, array = plan.switches[0].name, plan.storage.arrays[0].name

    def place(book):
        cell(book["Racks"], (switch, "switch"), "Rack unit").value = "42"
        cell(book["Racks"], (array, "array"), "Power W").value = "1,050.5"

    now, notes = filled(plan, edited(plan, place))

    assert now.switches[0].rack_unit == 42
    assert now.storage.arrays[0].power_watts is None
    assert [note.message for note in notes] == ["Power W “1,050.5” is not a number."]


def test_entered_cable_label_is_imported_even_if_suggested_label_changed_since_export(plan):
    def fill(book):
        cell(book["Cables"], ("HV01", "NIC1"), "Label at the port").value = "C-017"

    nic = replace(plan.nodes[0].nics[0], switch_port="1/44")
    nodes = (replace(plan.nodes[0], nics=(nic, *plan.nodes[0].nics[1:])), *plan.nodes[1:])

    now, notes = filled(replace(plan, nodes=nodes), edited(plan, fill), before=plan)

    assert notes == ()
    assert now.nodes[0].nics[0].cable.label == "C-017"


def test_cable_labels_generated_from_custom_pattern_are_not_imported_as_changes():
    plan = example("iscsi-2node-2025")
    data = register_workbook(plan, "2026-12-23", labels="{device}-{port}")
    sheets = read_here(data)
    now, before = editable_registers(plan), editable_registers(plan, read_label_pattern(sheets))

    assert read_entered_values(plan, now, sheets, before).values == ()
    assert read_entered_values(plan, now, sheets).values


def test_suggested_cable_length_retyped_in_another_notation_is_not_imported_as_change():
    plan = example("iscsi-2node-2025")

    def rewrite(book):
        cell(book["Cables"], ("HV01", "SET-1"), "Length m").value = "3.0 m"

    assert filled(plan, edited(plan, rewrite)) == (plan, ())


@pytest.mark.parametrize("text", ["-3", "three", "1.5.1"])
def test_invalid_cable_length_is_reported_and_not_imported(plan, text):
    def fill(book):
        cell(book["Cables"], ("HV01", "NIC1"), "Length m").value = text

    now, notes = filled(plan, edited(plan, fill))

    assert now == plan
    assert [note.message for note in notes] == [f"Length m “{text}” is not a number."]


def test_renamed_sheet_with_moved_table_is_still_imported(plan):
    def rearrange(book):
        sheet = book["Nodes"]
        cell(sheet, ("HV01",), "Serial number").value = "7XK2"
        sheet.title = "Server Berlin"
        sheet.move_range(f"A1:{sheet.dimensions.split(':')[1]}", rows=3, cols=2)
        sheet["C1"] = "As built, 24 December"
        for name in book.sheetnames:
            if name != "Server Berlin":
                del book[name]

    now, _ = filled(plan, edited(plan, rearrange))

    assert changed(plan, now) == {("serial", "7XK2")}


def test_values_that_cannot_be_imported_are_reported_with_cell(plan):
    def spoil(book):
        book["Nodes"].append(["HV99", None, "4711"])
        cell(book["IP addresses"], ("HV01", "BMC"), "IP address").value = "192.168.50.300"
        cell(book["Cables"], ("HV01", "NIC1"), "Switch").value = "SW-NEW"
        cell(book["Cables"], ("HV01", "NIC1"), "Gbit/s").value = 40

    now, notes = filled(plan, edited(plan, spoil))

    assert now == plan
    assert [(note.sheet, note.message) for note in notes] == [
        ("Nodes", "“HV99” was not found in the plan."),
        ("Cables", "Switch “SW-NEW” was not found in the plan. Add it to the plan first."),
        (
            "Cables",
            (
                "Gbit/s “40” cannot be imported from the workbook. Change this value directly in "
                "the plan."
            ),
        ),
        ("IP addresses", "IP address “192.168.50.300” is not a valid IPv4 or IPv6 address."),
    ]
    assert notes[0].cell == "A5"


def test_edit_to_nic_row_leaves_hba_with_same_name_unchanged():
    node = a_node(
        nics=(a_nic("Port 1", switch_port="1/1"),), hbas=(an_hba("Port 1", switch_port="7"),)
    )
    plan = a_plan(node)

    def fill(book):
        cell(book["Cables"], ("HV01", "Port 1"), "Switch port").value = "1/2"

    assert filled(plan, edited(plan, lambda book: None)) == (plan, ())
    now, notes = filled(plan, edited(plan, fill))
    assert notes == ()
    assert (now.nodes[0].nics[0].switch_port, now.nodes[0].hbas) == ("1/2", node.hbas)


@pytest.mark.parametrize("value", [2.10000245e18, "2026-10-01"])
def test_value_mangled_by_excel_is_reported_and_not_imported(plan, value):
    def type_it(book):
        cell(book["Cables"], ("HV01", "NIC1"), "Switch port").value = value

    now, notes = filled(plan, edited(plan, type_it))

    assert now == plan
    assert "was reformatted by Excel" in notes[0].message


def test_value_changed_in_plan_after_export_is_not_overwritten_by_workbook_value(plan):
    def fill(book):
        cell(book["Nodes"], ("HV01",), "Serial number").value = "on site"
        cell(book["Nodes"], ("HV01",), "Firmware").value = "2.6"

    newer = replace(plan, nodes=(replace(plan.nodes[0], serial="from the order"), *plan.nodes[1:]))

    now, notes = filled(newer, edited(plan, fill), before=plan)

    assert (now.nodes[0].serial, now.nodes[0].firmware) == ("from the order", "2.6")
    assert [note.message for note in notes] == [
        (
            "Serial number “on site” was skipped because this value was changed to “from the "
            "order” in the plan after the workbook was created."
        )
    ]


def test_when_two_sheets_disagree_first_value_is_imported_and_second_is_reported(plan):
    def fill(book):
        cell(book["Nodes"], ("HV01",), "BMC address").value = "10.0.0.1"
        cell(book["IP addresses"], ("HV01", "BMC"), "IP address").value = "10.0.0.2"

    now, notes = filled(plan, edited(plan, fill))

    assert now.nodes[0].management_address == "10.0.0.1"
    (note,) = notes
    assert note.message == (
        "IP address “10.0.0.2” was skipped because it conflicts with “10.0.0.1” in cell F2 on the "
        "Nodes sheet, which is imported instead."
    )


def test_workbook_records_plan_and_revision_it_was_exported_from(plan):
    sheets = read_workbook(register_workbook(plan, "2026-12-23", 14))

    assert read_origin(sheets) == Origin(plan.title, plan.client.name or "", "", 14)


def test_file_that_is_not_build_workbook_is_rejected_with_hint():
    book = openpyxl.Workbook()
    book.active.append(["Name", "Price"])
    data = io.BytesIO()
    book.save(data)
    plan = example("article-fc")

    with pytest.raises(
        NotABuildWorkbookError, match=r"Select the build workbook \(registers\.xlsx\)"
    ):
        read_workbook(b"Node;Serial number")
    with pytest.raises(NotABuildWorkbookError) as refused:
        filled(plan, read_here(data.getvalue()))
    assert str(refused.value) == NO_MATCHING_SHEET


def test_suggested_cable_color_in_its_former_spelling_is_not_imported_as_a_change():
    plan = DESIGNS["three_nodes_2008r2"]()

    def spell_as_before(book):
        gray = [each for row in book["Cables"].iter_rows() for each in row if each.value == "Gray"]
        assert gray
        for each in gray:
            each.value = "Grey"

    assert filled(plan, edited(plan, spell_as_before)) == (plan, ())


def test_added_column_and_sheet_are_listed_as_ignored(plan):
    def add(book):
        book["Nodes"]["Z1"] = "Asset tag"
        book.create_sheet("Contacts")["A1"] = "Ann"

    report = read_entered_values(plan, editable_registers(plan), edited(plan, add)).report

    assert [each for each in report.ignored if " on the " in each] == [
        "Asset tag on the Nodes sheet"
    ]
    assert "Entire Contacts sheet" in report.ignored
    assert "Serial number" in [each.header for each in report.used]


def test_suggested_ports_that_changed_since_the_download_are_not_taken_for_input():
    original = quick_start({"nodes": 2})

    def fill(book):
        cell(book["Cables"], ("HV01", "NIC1"), "Switch port").value = "40"

    sheets = edited(original, fill)
    now, _ = filled(original, sheets)

    assert now.nodes[0].nics[0].switch_port == "40"
    assert filled(now, sheets, before=original) == (now, ())
