"""A list's hosts are recognized, and a row that may stand for several VMs gets a warning."""

import re

import pytest

from tests.importers.vms.reading import read
from tests.support.commands import ROOT
from tests.support.workbooks import workbook

COMMAND = ROOT / "templates/design/workload/list_vms.ps1"


def test_import_pages_command_names_the_host_of_a_single_vm():
    properties = re.findall(r"\w+", re.search(r"Select-Object ([^@]+)", COMMAND.read_text())[1])
    values = {"Name": "Mail", "ComputerName": "OAK", "ProcessorCount": "2"}
    row = ",".join(values.get(name, "") for name in properties)

    (vm,) = read(f"{','.join(properties)}\n{row}").machines

    assert (vm.name, vm.host) == ("Mail", "OAK")


def test_output_of_the_former_command_gets_a_note_about_its_hosts():
    inventory = read("Name,ProcessorCount,MemoryStartup,Disks (GiB)\nMail,2,4294967296,80")

    assert any("ComputerName" in note for note in inventory.notes)


@pytest.mark.parametrize(
    ("header", "cells", "hosts"),
    [
        ("Host", ["OAK", "OAK", "ELM"], ["OAK", "OAK", "ELM"]),
        ("Host", ["OAK", "ASH", "ELM"], ["OAK", "ASH", "ELM"]),
        ("Host", ["mail.example.com", "WEB", "fs01"], ["", "", ""]),
        ("Host name", ["EX01", "IIS01", "FS01"], ["", "", ""]),
    ],
)
def test_host_column_counts_unless_it_names_the_guests(header, cells, hosts):
    rows = [f"{vm},{cell},2" for vm, cell in zip(("Mail", "Web", "Files"), cells, strict=True)]

    inventory = read("\n".join((f"VM,{header},vCPUs", *rows)))

    assert [vm.host for vm in inventory.machines] == hosts


@pytest.mark.parametrize(
    "name",
    [
        "TS01-TS06",
        "Web1 to Web4",
        "TS01 - 06",
        "Workers (x10)",
        "3 x App server",
        "Kiosk (4 VMs)",
        "WEB01/02",
        "DC01 & DC02",
        "Citrix 10x",
        "Workers (X10)",
    ],
)
def test_name_for_several_vms_gets_a_warning_unless_the_row_has_a_quantity(name):
    (warning,) = read(f"Name,vCPUs\nMail,2\n{name},4").size_warnings

    assert name in warning
    assert "Mail" not in warning
    assert not read(f"Name,vCPUs,Quantity\n{name},4,1").size_warnings


def test_ordinary_names_get_no_warning():
    names = ["APP2022-02", "Win11 x64", "Win7 (x86)", "DC1-SQL2", "ESX10", "WEB01-02", "3xLogic"]
    names += ["Sage X3", "Web (2)", "SQL2016 to SQL2019"]

    assert not read("Name,vCPUs\n" + "".join(f"{name},2\n" for name in names)).size_warnings


@pytest.mark.parametrize("title", ["Hosts", "Sheet2"])
def test_sheet_whose_rows_are_named_as_hosts_is_a_list_of_hosts(title):
    vms = [["VM", "Host", "vCPU", "RAM (GB)"], ["Mail", "OAK", 2, 8], ["Web", "ELM", 2, 8]]
    hosts = [["Host", "Sockets", "Cores", "RAM (GB)"], ["OAK", 2, 32, 256], ["ELM", 2, 32, 256]]

    inventory = read(workbook({"VMs": vms, title: hosts}))

    assert [(sheet.role, sheet.count) for sheet in inventory.sheets] == [("vms", 2), ("hosts", 2)]
    assert not inventory.sheet_warnings


def test_unread_vms_under_a_host_header_still_get_their_warning():
    more = [["Host", "vCPU", "RAM (GB)"], ["Files", 2, 8]]

    assert read(workbook({"VMs": [["VM", "vCPU"], ["Mail", 2]], "More": more})).sheet_warnings


@pytest.mark.parametrize(
    ("name", "count"),
    [("3 x Web", 3), ("RDS01-RDS04", 4), ("Web2 to Web4", 3), ("App (x5)", 5), ("SQL1 & SQL3", 2)],
)
def test_name_for_several_vms_counts_them(name, count):
    assert read(f"Name,vCPUs\n{name},4").vm_count == count
    assert read(f"Name,vCPUs,Quantity\n{name},4,1").vm_count == 1
    assert read(f"Name,vCPUs,Instance UUID\n{name},4,5000-1").vm_count == 1
