"""Tests for parsing VM exports from RVTools, Live Optics, PowerShell and plain lists.

The tests call the reader directly, with the same request that the subprocess would get.
"""

import pytest

from planner.engine.importers import error_messages
from planner.engine.importers.vms.inventory import SourceDisk, SourceNic
from tests.importers.vms.reading import SAMPLES, VDISK, VINFO, read, refusal, sizes
from tests.support.workbooks import workbook


def test_vinfo_and_vdisk_sheets_are_joined_by_vm_id():
    found = read(workbook({"vInfo": VINFO, "vDisk": VDISK})).machines

    assert [each.key for each in found] == ["A/vm-1", "A/vm-2"]
    assert found[0].disks == (SourceDisk("Hard disk 1", 80, "dynamic"),)
    assert found[1].disks == (
        SourceDisk("Hard disk 1", 40, "dynamic", datastore="ds1"),
        SourceDisk("Hard disk 2", 2, "fixed"),
    )
    assert found[1].remarks == ("Hard disk 2 was rounded up from 1,025 MiB to 2 GiB",)


def test_disks_are_not_set_for_same_named_vms_without_ids():
    info, disks = ([row[:-2] for row in sheet] for sheet in (VINFO, VDISK))

    found = read(workbook({"vInfo": info, "vDisk": disks})).machines

    assert [each.disks for each in found] == [(), ()]
    assert found[0].remarks[0] == "Disks were not imported because another VM has the same name"


def csv(rows, sign=","):
    return "\r\n".join(
        sign.join(f'"{cell}"' if "," in str(cell) else str(cell) for cell in row) for row in rows
    )


NAMED_BY_THE_DATABASE = [
    ["vInfoVMName", "vInfoPowerstate", "vInfoTemplate", "vInfoCPUs", "vInfoMemory", "vInfoCluster"],
    ["WEB01", "poweredOn", "False", "4", "16,384", "PROD"],
]


@pytest.mark.parametrize(
    "data",
    [
        csv([VINFO[0], ["WEB01", "poweredOn", "False", "4", "16,384"]]),
        csv([VINFO[0], ["WEB01", "poweredOn", "False", "4", "16.384"]], ";"),
        csv([VINFO[0], ["WEB01", "poweredOn", "False", "4,0", "16384,00"]], ";"),
        csv([VINFO[0], ["WEB01", "poweredOn", "False", "4", "16\u00a0384"]], "\t"),
        "sep=;\r\n" + csv([VINFO[0], ["WEB01", "poweredOn", "False", 4, 16384]], ";"),
        "\ufeff" + csv([VINFO[0], ["WEB01", "poweredOn", "False", 4, 16384]]),
        csv([VINFO[0], ["WEB01", "poweredOn", "False", 4, 16384]]).encode("utf-16"),
        csv([VINFO[0], ["WEB01", "poweredOn", "False", 4, 16384]]).encode("utf-16-le"),
        csv(NAMED_BY_THE_DATABASE),
        workbook({"tabvInfo": [VINFO[0], ["WEB01", "poweredOn", "False", "4", "16384"]]}),
        workbook({"Merged": [VINFO[0], ["WEB01", "poweredOn", False, 4, 16384]]}),
    ],
    ids=[
        "comma",
        "semicolon",
        "decimal comma",
        "tabs",
        "delimiter said",
        "mark of UTF-8",
        "UTF-16",
        "UTF-16 without a mark",
        "names of the database",
        "sheet of 3.x",
        "another name of the sheet",
    ],
)
def test_rvtools_format_variants_give_same_vm_sizes(data):
    found = read(data)

    assert found.source == "RVTools"
    assert sizes(found) == [("WEB01", 4, 16)]


def test_rvtools_sheets_in_separate_csv_files_are_joined():
    disks = [row.copy() for row in VDISK]
    disks[0][2] = "Capacity MB"

    found = read(csv(disks, ";"), csv(VINFO))

    assert [len(each.disks) for each in found.machines] == [1, 2]


def test_synthetic_rvtools_sample_is_imported_completely():
    found = read((SAMPLES / "rvtools-small-complete.xlsx").read_bytes())

    assert sum(each.vcpus for each in found.machines) == 8
    assert sum(each.memory_gib for each in found.machines) == 28
    assert sum(disk.size_gib for each in found.machines for disk in each.disks) == 520
    assert {(nic.network, nic.vlan) for each in found.machines for nic in each.nics} == {
        ("sample-app-net", 101),
        ("sample-db-net", 102),
        ("sample-backup-net", 103),
    }
    assert [each.generation for each in found.machines] == [1, 2, 1]


def test_real_rvtools_sample_is_read_in_full_regardless_of_declared_sheet_dimensions():
    found = read((SAMPLES / "example1.xlsx").read_bytes())

    by_name = {each.name: each for each in found.machines}
    assert len(by_name) == 9
    assert by_name["vm-2"].disks == ()
    assert [disk.size_gib for disk in by_name["vm-8"].disks] == [100, 100]
    assert (by_name["vm-9"].vcpus, by_name["vm-9"].memory_gib) == (None, None)
    assert by_name["vm-3"].nics == (SourceNic("Network adapter 1", "VM Network"),)


VMWARE = ["VM Name", "Power State", "VM OS", "Virtual CPU", "Disks", "Provisioned Memory (MiB)"]
VMWARE += ["Virtual Disk Size (MiB)", "Template", "InstanceUUID", "Cluster"]
HYPER_V = ["Guest VM Name", "Guest VM OS", "IsRunning", "Virtual CPU", "Provisioned Memory (Bytes)"]


def test_live_optics_vmware_export_yields_vms_and_disk_sizes():
    row = ["DB01", "poweredOn", "Windows", 8, 1, 32768, 102400, "FALSE", "u-1", "PROD"]
    several = ["DB02", "PoweredOff", "Windows", 8, 3, 32768, 102400, "TRUE", "u-2", "PROD"]

    found = read(workbook({"Details": [["Project ID", "1"]], "VMs": [VMWARE, row, several]}))

    one, other = found.machines
    assert (found.source, one.key, one.power, one.memory_gib) == ("Live Optics", "u-1", "on", 32)
    assert one.disks == (SourceDisk("Hard disk 1", 100),)
    assert (other.power, other.template, other.disks, other.together_gib) == ("off", True, (), 100)


def test_live_optics_hyper_v_memory_is_converted_from_bytes():
    found = read(workbook({"VMs": [HYPER_V, ["APP01", "Windows", "TRUE", 2, 4 * 1024**3]]}))

    assert sizes(found) == [("APP01", 2, 4)]
    assert found.machines[0].power == "on"


def test_handwritten_vm_list_is_imported_with_remarks():
    rows = [
        ["Our servers", "", "", ""],
        ["Name", "vCPUs", "RAM", "Disks (GiB)", "VLAN", "Remark"],
        ["FS01", "2", "8 GB", "80; 500", "10", "old"],
        ["FS02", "2", "512 MB", "", "none", ""],
    ]

    found = read(csv(rows, "\t"))

    assert sizes(found) == [("FS01", 2, 8), ("FS02", 2, 0.5)]
    assert [disk.size_gib for disk in found.machines[0].disks] == [80, 500]
    assert found.machines[1].remarks == (
        "The VLAN was not set because “none” is not a number between 0 and 4094",
    )
    assert found.notes == ("Row 1: “Our servers” was skipped because it is above the header row.",)
    assert found.ignored == ("Remark",)
    assert found.machines[0].row == 3


def test_powershell_csv_export_of_hyper_v_vms_is_imported():
    rows = [["Name", "State", "ProcessorCount", "MemoryStartup"], ["A", "Running", 4, 4 * 1024**3]]

    found = read("#TYPE Selected.Microsoft.HyperV.PowerShell.VirtualMachine\r\n" + csv(rows, ";"))

    assert sizes(found) == [("A", 4, 4)]


def test_renamed_vinfo_sheet_is_recognized_by_headers():
    partitions = [["VM", "Disk", "Capacity MiB", "Consumed MiB"], ["WEB01", "C:", 81920, 40960]]
    sums = [["Name", "CPUs", "RAM (GB)"], ["Office", 6, 12]]
    found = read(workbook({"Sums": sums, "vPartition": partitions, "Office": VINFO}))

    assert (found.source, len(found.machines)) == ("RVTools", 2)
    assert sizes(found)[0] == ("WEB01", 4, 8)


def test_disk_sheet_without_vm_sheet_is_rejected():
    assert refusal(csv(VDISK)).startswith("The file lists disks or NICs")


@pytest.mark.parametrize(
    ("data", "complaint"),
    [
        (b"", error_messages.EMPTY),
        (b"%PDF-1.7\n\0\1\2", error_messages.OTHER_FILE),
        (b"<html><body>Hello</body></html>", error_messages.MARKUP),
        (
            csv([["VM", "Powerstate", "Template", "Tools", "Cluster"]]),
            error_messages.OTHER_RVTOOLS_SHEET,
        ),
        (csv(VINFO[:1]), error_messages.NO_ROWS),
    ],
    ids=["empty", "PDF", "HTML", "another sheet", "heads alone"],
)
def test_file_without_vms_is_rejected_with_matching_message(data, complaint):
    assert refusal(data) == complaint


OTHER_SHEETS = {
    "vCPU": "VM, Powerstate, Template, SRM Placeholder, CPUs, Sockets, Cores p/s, Max, Cluster",
    "vMemory": "VM, Powerstate, Template, Size MiB, Overhead, Max, Reservation, Limit, Hot Add",
    "vPartition": "VM, Powerstate, Template, Disk Key, Disk, Capacity MiB, Consumed MiB, Free MiB",
    "vSnapshot": "VM, Powerstate, Name, Description, Date / time, Filename, Size MiB (total)",
    "vHost": "Host, Datacenter, Cluster, CPU Model, Speed, # CPU, # Cores, # Memory, # VMs, vRAM",
    "vCluster": "Name, OverallStatus, NumHosts, TotalCpu, NumCpuCores, TotalMemory, HA enabled",
    "vDatastore": "Name, Config status, Address, Type, # VMs, Capacity MiB, Provisioned MiB",
    "vSource": "Name, OS type, API type, API version, Version, Vendor, VI SDK Server",
}


def test_other_rvtools_csv_files_do_not_disturb_vm_import():
    others = [csv([headers.split(", "), ["x"] * 5]) for headers in OTHER_SHEETS.values()]

    found = read(*others, csv(VDISK), csv(VINFO))

    assert [(each.name, len(each.disks)) for each in found.machines] == [("WEB01", 1), ("web01", 2)]


@pytest.mark.parametrize(
    ("cells", "gib"),
    [(["8192", "2224"], [8, 2.25]), (["8", "512"], [8, 512]), (["4 GB", "2224 MB"], [4, 2.25])],
    ids=["MiB", "GiB", "said"],
)
def test_memory_unit_is_inferred_from_cells_if_header_has_none(cells, gib):
    rows = [["VM", "CPUs", "Memory"], *(["A", 2, cell] for cell in cells)]

    assert [each.memory_gib for each in read(csv(rows)).machines] == gib
