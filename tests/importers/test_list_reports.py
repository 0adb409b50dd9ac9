"""Tests for what the list readers make of awkward files, and what they say about them."""

import pytest

from planner.engine.importers.application_list import ListedVm, read_applications
from planner.engine.importers.hardware_list import FaultyListError, read_hardware
from planner.engine.importers.server_list import read_servers
from planner.engine.importers.text_tables import parse_pasted_cells, read_text_table
from tests.support.workbooks import sheet, workbook

SERVERS = "Name,Cores,Memory GB,Price\n"


def remarks(read):
    return [str(each) for each in read.report.remarks]


@pytest.mark.parametrize("delimiter", "\t;,|")
@pytest.mark.parametrize("encoding", ["utf-8", "utf-16"])
def test_quoted_cells_are_read_with_any_delimiter(delimiter, encoding):
    rows = [["VM", "Application"], ["web", "Shop, old"], ["sql", "ERP"]]
    text = "".join(delimiter.join(f'"{cell}"' for cell in row) + "\r\n" for row in rows)

    assert read_text_table(text.encode(encoding)).rows == rows


def test_quote_that_is_never_closed_does_not_swallow_the_following_rows():
    rows = [["a", '"big', "1"], ["b", "2.5 inch", "2"]]
    text = "\n".join(map("\t".join, rows))

    assert read_text_table(text.encode()).rows == parse_pasted_cells(text) == rows


def test_merged_cell_applies_to_every_row_and_other_sheets_are_named():
    rows = [[None], [None, "Application", "VM"], [None, "ERP", "a"], [None, None, "b"]]
    merges = '</sheetData><mergeCells><mergeCell ref="B3:B5"/></mergeCells>'
    merged = sheet([*rows, [None, None, "c"], [None, None, "d"]]).replace("</sheetData>", merges)

    read = read_applications(workbook({"Apps": merged, "Contacts": [["Ann"]]}))

    assert read.vms == tuple(ListedVm(vm, "ERP") for vm in "abc")
    assert remarks(read) == [
        "The list has no application for 1 VM: d.",
        "Only the “Apps” sheet was read, and not “Contacts”.",
    ]


@pytest.mark.parametrize("header", ["Business criticality", "Kritikalit\u00e4t", "Importance"])
def test_criticality_is_read_and_conflicts_are_reported(header):
    text = f"VM,App,{header},Owner\na,ERP,Hoch,Ann\nb,ERP,low,\nA,Shop,low,\nc,Shop,Tier 1,\n"

    read = read_applications(text.encode())

    assert read.vms == (ListedVm("a", "ERP", "high"), ListedVm("b", "ERP"), ListedVm("c", "Shop"))
    assert read.report.ignored == ("Owner",)
    assert remarks(read) == [
        "Row 3: The criticality “low” was skipped because row 2 sets “ERP” to high.",
        "Row 4: A was not added to “Shop” because row 2 assigns it to “ERP”. A VM can belong to "
        "only one application.",
        "Row 5: “Tier 1” is not a valid criticality. Enter low, medium or high. The value was "
        "skipped.",
    ]


def test_names_with_line_breaks_are_joined():
    (server,) = read_servers(f'{SERVERS}"Tower\r\n  large",32,512,9000'.encode()).servers
    (model,) = read_hardware(b'hardware,model\nserver,"Tower\nlarge"').models

    assert server.name == model.part.model == "Tower large"


def test_guesses_in_a_price_list_are_reported():
    text = "Name;CPUs;Cores per CPU;RAM;Price\nA;2 x Xeon;16;524288;14.000\nB;Xeon;16;262144;9000"

    read = read_servers(text.encode())

    assert [(e.cores, e.memory_gib, e.price) for e in read.servers] == [
        (32, 512, 14_000),
        (16, 256, 9000),
    ]
    assert remarks(read) == [
        "The “RAM” column does not specify a unit, so its values were interpreted as MiB.",
        "Row 2, column Price: “14.000” was interpreted as 14000.",
        "Row 3, column CPUs: “Xeon” is not a number of sockets, so one socket was assumed.",
    ]


def test_price_that_contradicts_its_currency_column_is_rejected():
    with pytest.raises(FaultyListError, match="is in USD, but the row's currency is EUR"):
        read_servers(b"Name,Cores,RAM,Price,Currency\nA,32,512,9000 USD,EUR")
