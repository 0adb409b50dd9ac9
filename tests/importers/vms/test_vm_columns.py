"""Tests for the meanings of a VM list's columns, whether recognized or assigned."""

import pytest

from planner.engine.importers.vms.column_meanings import SIZES, AssignedColumn
from planner.engine.importers.vms.files import MissingColumnsError
from tests.importers.vms.reading import read, sizes
from tests.support.workbooks import workbook


@pytest.mark.parametrize(
    ("headers", "off"),
    [
        ("VMName,VM_vCPU,VM_RAM,VHDMaxGB,VMStatus", "PowerOff"),
        ("name_label,CPUs,memory_GB,disk_size_GB,power_state", "Halted"),
        ("vm_name,VMCPUCount,VMMemoryGB,MaxVHDSizeGB,VM_PowerState", "shut off"),
        ("DisplayName,num_vcpus,AllocatedRamGB,TotalVhdSizeGB,State", "Deallocated"),
    ],
)
def test_headers_from_scripts_are_recognized(headers, off):
    (vm,) = read(f"{headers}\nerp,4,32,90,{off}").machines

    assert (vm.name, vm.vcpus, vm.memory_gib, vm.disk_gib, vm.power) == ("erp", 4, 32, 90, "off")


def test_usage_columns_are_read_only_as_percentages():
    text = "Machine,Cores,Memory(MB),CPU usage{0},Memory usage{0}\nerp,4,8192,15,50"

    with_sign, without = (read(text.format(each)).machines[0].use for each in ("(%)", ""))

    assert (with_sign.cpu_percent, with_sign.memory_gib, without) == (15, 4, None)


@pytest.mark.parametrize(
    "file",
    [
        "Kone,Ytimet,Muisti\nvm1,4,512",
        "Lista;2026\n\nKone;Ytimet;Muisti;Levy\nvm1;4;512;Disk 1",
        "Kone,Ytimet,Muisti\n,,GB\nvm1,4,512",
        "X,X,X\nvm1,4,512",
        "VM,Ytimet,Muisti,Snapshot\nvm1,4,512,no",
        workbook({"Kansi": [["Lista"]], "Koneet": [["Kone", "Ytimet", "Muisti"], ["vm1", 4, 512]]}),
    ],
    ids=["plain", "title", "row of units", "equal headers", "like RVTools", "workbook"],
)
def test_list_with_unknown_headers_is_read_once_its_columns_are_assigned(file):
    with pytest.raises(MissingColumnsError) as refused:
        read(file)
    (preview,) = refused.value.inventory.lists
    assigned = [
        AssignedColumn(*choice, fingerprint=preview.fingerprint, index=index)
        for index, choice in enumerate([("name",), ("vcpus",), ("memory_gib", "MiB")])
    ]

    assert [each.cells for each in preview.columns[:3]] == [("vm1",), ("4",), ("512",)]
    assert sizes(read(file, assigned=assigned)) == [("vm1", 4, 0.5)]
    assert sizes(read("Name,RAM,CPU\nerp,8,2", assigned=assigned)) == [("erp", 2, 8)]


@pytest.mark.parametrize(
    ("header", "key", "expected"),
    [
        ("alias", "name", ("b", 8, 16, 0)),
        ("Cores", "vcpus", ("a", 4, 16, 0)),
        ("Wanted", "sockets", ("a", 12, 16, 0)),
        ("Wanted", "memory_gib", ("a", 8, 3, 0)),
        ("RAM", "", ("a", 8, None, 0)),
        ("Disks", SIZES, ("a", 8, 16, 5)),
    ],
)
def test_assigned_column_overrules_what_was_detected(header, key, expected):
    text = "Name,Alias,Sockets,Cores,RAM,Wanted,Disks\na,b,2,4,16,3,5"

    (vm,) = read(text, assigned=[AssignedColumn(key, header=header)]).machines

    assert (vm.name, vm.vcpus, vm.memory_gib, vm.disk_gib) == expected
