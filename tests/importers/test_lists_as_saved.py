"""Tests for lists in the shapes that people and spreadsheet applications give them."""

import pytest

from planner.engine.importers import error_messages
from planner.engine.importers.application_list import read_applications
from planner.engine.importers.cluster_report import read_cluster_report
from planner.engine.importers.hardware_list import FaultyListError, read_hardware
from planner.engine.importers.left_out import IS_TOTAL
from planner.engine.importers.server_list import read_servers
from planner.web.parts.grid import lists
from tests.importers.cells import paste_into
from tests.importers.vms.reading import VINFO, disks, read, refusal, remarks, sizes
from tests.support.builders import example
from tests.support.cluster_reports import report_bytes
from tests.support.workbooks import workbook

HEADERS = "Name\tvCPUs\tRAM GB\tDisk GB\n"
paste_vms = paste_into(lists.VMS)


@pytest.mark.parametrize(
    "labels",
    [
        ("Prod Total", "Test Total", "Grand Total"),
        ("Prod Ergebnis", "Test Ergebnis", "Gesamtergebnis"),
        ("Total Prod", "Total Test", "All servers"),
    ],
)
def test_subtotals_are_not_counted_as_vms(labels):
    text = HEADERS + (
        "a\t2\t8\t80\nb\t2\t8 GB\t80\n{}\t4\t16\t160\nc\t4\t16\t100\n{}\t4\t16\t100\n{}\t8\t32\t260"
    ).format(*labels)

    assert [vm.name for vm in read(text).machines if vm.left_out == IS_TOTAL] == [*labels]
    assert [row["name"] for row in paste_vms(text.encode())[0]] == ["a", "b", "c"]


def test_subtotal_is_recognized_despite_averages_and_ambiguous_numbers():
    found = read("Name;vCPUs;Disk GB;CPU avg %\na;2;612,125;10\nb;4;80,5;30\nA Total;6;692,625;20")

    assert [vm.left_out for vm in found.machines] == ["", "", IS_TOTAL]


@pytest.mark.parametrize(
    "rows",
    [
        "a\t2\t8\t80\nTotal Commander\t2\t8\t80",
        "a\t2\t8\t80\nb\t2\t8\t80\nTotal Commander\t4\t16\t80",
        "a\t2\t8\t80\nb\t2\t8\t80\nTOTAL-ERP\t4\t16\t160",
    ],
)
def test_vm_is_no_subtotal_unless_both_its_name_and_its_numbers_say_so(rows):
    assert not any(vm.left_out for vm in read(HEADERS + rows).machines)


@pytest.mark.parametrize("text", ["900+", "900 GB or more", "approx 900", "up to 900", "900 (?)"])
def test_estimate_is_used_with_a_remark(text):
    data = f"{HEADERS}a\t2\t8\t{text}"
    found, (rows, report) = read(data), paste_vms(data.encode())
    remark = f"“{text}” in the “Disk GB” column is not exact, and was interpreted as 900 GiB"

    assert (disks(found), rows[0]["disks.size_gib"]) == ([[900]], "900")
    assert remark in remarks(found)
    assert [each.text for each in report.remarks] == [f"{remark}."]


@pytest.mark.parametrize("text", ["n/a", "TBD", "?", "k. A."])
def test_placeholder_for_a_size_gets_a_remark(text):
    data = f"{HEADERS}a\t2\t{text}\t{text}"
    reports = (read(data).report, paste_vms(data.encode())[1])

    for report in reports:
        assert [text in each.text for each in report.remarks] == [True, True]


def test_estimate_in_a_price_list_gets_a_remark():
    listed = read_servers(b"Name,Cores,Memory GB,Price\na,32,512 GB max,9000")

    assert [*map(str, listed.report.remarks)] == [
        "Row 2, column Memory GB: “512 GB max” is not exact, and was interpreted as 512."
    ]


def test_placeholder_in_an_edited_export_gets_a_remark():
    vdisk = [["VM", "Disk", "Capacity MiB", "Thin"], ["WEB01", "d", "tbd", "x"]]

    assert "“tbd” in row 2" in remarks(read(workbook({"vInfo": VINFO[:2], "vDisk": vdisk})))


def test_exact_sizes_and_absent_disks_get_no_remark():
    found = read("Name,vCPUs,RAM GB,Disk 1 GB,Disk 2 GB\na,2,8,60+40,n/a\nb,2,8,C: 60,-")

    assert (disks(found), remarks(found)) == ([[60, 40], [60]], "")


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("Name,RAM GB,Disk (bytes)\na,8,1.07374E+11", [[100]]),
        ("Name;MemoryGB;ProvisionedSpaceGB\na;0,5;1864,440", [[1864.44]]),
        ('"Name,RAM GB,Disk GB"\n"a,8,""60; 40"""', [[60, 40]]),
        ("Name,RAM,Disks (TB),\n,,System,Data\na,8,1,2", [[1024, 2048]]),
    ],
    ids=["exponent", "padded decimals", "lines saved as one cell", "unit above subheaders"],
)
def test_disk_sizes_survive_saving_in_excel(text, expected):
    assert disks(read(text)) == expected


def test_subheaders_below_group_headers_are_read():
    found = read(
        "Name,CPU,,Memory,Disk (GB),\n,Sockets,Cores per socket,MB,C:,D:\na,2,4,512,80,500"
    )

    assert (sizes(found), disks(found), remarks(found)) == ([("a", 8, 0.5)], [[80, 500]], "")


def test_headers_for_used_space_utilization_and_power_state_are_recognized():
    (vm,) = read(
        "Name,RAM GB,Used disk (GB),CPU Mittelwert %,CPU Spitze %,VirtualMachineState\n"
        "a,8,90,20,70,PowerOff"
    ).machines

    assert (vm.used_gib, vm.power) == (90, "off")
    assert (vm.use.cpu_percent, vm.use.peak_cpu_percent) == (20, 70)


def test_rvtools_disks_are_read_from_a_database_header_without_a_unit():
    vdisk = [["vDiskVMName", "vDiskDisk", "vDiskCapacity", "vDiskThin"], ["WEB01", "d", 7168, "x"]]

    assert disks(read(workbook({"vInfo": VINFO[:2], "vDisk": vdisk}))) == [[7]]


@pytest.mark.parametrize(
    ("data", "cause"),
    [
        (b"Name,Cores\na,4\nb\0,2\n", "Line 3 contains a NUL character"),
        (b"<html><table><tr><td>Name</td></tr></table>", error_messages.MARKUP),
        ('[\r\n  {"Name": "a"}]'.encode("utf-16"), error_messages.JSON),
    ],
    ids=["NUL", "HTML", "JSON"],
)
def test_every_reader_names_why_a_text_file_is_no_list(data, cause):
    assert refusal(data).startswith(cause)
    for reader in (read_applications, read_hardware, read_servers):
        with pytest.raises(FaultyListError) as raised:
            reader(data)
        assert str(raised.value).startswith(cause)


@pytest.mark.parametrize(
    ("start", "expected"),
    [
        ("Draft,,\n\nName,vCPUs,Disk GB,RAM GB", "Row 1: “Draft” was skipped"),
        ("\nDraft\nName,vCPUs,Disk,RAM\n,,GB,GB", "Row 2: “Draft” was skipped"),
        ("Client:,Contoso\nName,vCPUs,Disk GB,RAM GB", "Row 1: “Client:; Contoso” was skipped"),
        ("#TYPE Selected.VirtualMachine\nName,vCPUs,Disk GB,RAM GB", ""),
    ],
    ids=["title", "two header rows", "title in two cells", "type line of Export-Csv"],
)
def test_vm_list_names_the_rows_above_its_headers(start, expected):
    said = remarks(read(f"{start}\na,2,80,8"))

    assert said.removesuffix(" because it is above the header row.") == expected


def test_unknown_headers_are_quoted():
    message = refusal("VMs 2026\nEquipo;Procesadores;Memoria (GB)\na;4;16")

    assert "“Equipo”, “Procesadores” and “Memoria (GB)”" in message


def test_application_list_may_name_several_vms_in_a_cell():
    listed = read_applications(b'Application,Servers\nERP,"a, b"\nShop,"c;d\ne"').vms

    assert [(each.vm, each.application) for each in listed] == [
        *((vm, "ERP") for vm in "ab"),
        *((vm, "Shop") for vm in "cde"),
    ]
    assert read_applications(b'VM name,Application\n"a,\nold",ERP').vms[0].vm == "a, old"


def test_hardware_type_may_be_in_a_column_named_type():
    models, report = read_hardware(b"Type;Manufacturer;Model;Price\nServer;Dell;R660;100")

    assert ([each.part.model for each in models], report.ignored) == (["R660"], ("Price",))


def test_cluster_report_may_be_wrapped_in_an_array():
    plan = example("iscsi-2node-2025")

    assert len(read_cluster_report(b"[%s]" % report_bytes(plan)).nodes) == len(plan.nodes)
