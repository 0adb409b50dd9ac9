"""Tests that every row of a VM list becomes a VM, becomes a disk or is skipped for a reason."""

import random

import pytest

from planner.engine.importers.left_out import IS_NAMELESS, IS_TOTAL
from planner.engine.importers.vms.row_groups import IS_EMPTY_DRIVE
from planner.engine.sizing.vms import imported_plan
from tests.importers.vms.reading import disks, read

LAYOUTS = ("row per VM", "repeated values", "repeated name", "continuation", "disks below")


def some_vms(seed):
    """Return VMs whose disks often have the same size. The first has two different ones."""
    rng = random.Random(seed)  # noqa: S311 - test data
    sizes = [[60, 75], *(rng.choices((40, 100, 200), k=rng.randint(1, 4)) for _ in range(4))]
    return [(f"vm{n}", rng.choice((2, 8)), rng.choice((4, 64)), e) for n, e in enumerate(sizes)]


def rows_of(vm, layout):
    *values, sizes = vm
    labels = [f"Hard disk {number}" for number in range(1, len(sizes) + 1)]
    if layout == "row per VM":
        return [[*values, "; ".join(labels), "; ".join(map(str, sizes))]]
    again = {"repeated values": values, "repeated name": [values[0], "", ""]}.get(layout, [""] * 3)
    rows = [[*again, *disk] for disk in zip(labels, sizes, strict=True)]
    if layout == "disks below":
        return [[*values, "", ""], *rows]
    return [[*values, *rows[0][3:]], *rows[1:]]


def written(vms, layout, totals, *, has_labels):
    rows = [["Name", "vCPUs", "Memory (GB)", "Disk name", "Disk (GB)"]]
    for vm in vms:
        rows += rows_of(vm, layout)
        if totals == "per VM":
            rows.append([f"{vm[0]} Total", "", "", "", sum(vm[3])])
    if totals:
        rows.append(["" if totals == "bare" else "Total", "", "", "", sum(sum(e[3]) for e in vms)])
    return [",".join(map(str, row if has_labels else [*row[:3], row[4]])) for row in rows]


@pytest.mark.sampled(1)
@pytest.mark.parametrize("has_labels", [True, False])
@pytest.mark.parametrize("totals", ["", "labeled", "bare", "per VM"])
@pytest.mark.parametrize("layout", LAYOUTS)
def test_every_layout_gives_the_same_vms_and_accounts_for_each_row(layout, totals, has_labels):
    for seed in range(5):
        vms = some_vms(seed)
        lines = written(vms, layout, totals, has_labels=has_labels)

        found = read("\n".join(lines))

        assert [
            (vm.name, vm.vcpus, vm.memory_gib, [disk.size_gib for disk in vm.disks])
            for vm in imported_plan(found, "2025").vms
        ] == vms
        numbers = [row for vm in found.machines for row in (vm.row, *vm.disk_rows)]
        assert sorted(numbers) == [*range(2, len(lines) + 1)]


@pytest.mark.parametrize("has_labels", [True, False])
@pytest.mark.parametrize("layout", LAYOUTS)
def test_different_vms_with_one_name_stay_apart_or_are_named_in_a_note(layout, has_labels):
    for seed in range(12):
        vms = [("twin", *vm[1:]) for vm in some_vms(seed)[:2]]

        found = read("\n".join(written(vms, layout, "", has_labels=has_labels)))

        assert any("twin" in note for note in found.notes)
        if has_labels or vms[0][1:3] != vms[1][1:3]:
            assert disks(found) == [vm[3] for vm in vms]


@pytest.mark.parametrize(
    ("headers", "rows", "expected"),
    [
        ("Disk name,Capacity (GB)", "a,2,8,OS,90|a,2,8,Data,400|b,2,8,OS,70", [[90, 400], [70]]),
        ("Disk name,Capacity (GB)", "a,2,8,OS,90|a,2,8,Data,90", [[90, 90]]),
        ("Hard disk,Size (GB)", "a,2,8,Hard disk 1,90|a,2,8,Hard disk 2,90", [[90, 90]]),
        ("Drive,Size GB", "a,2,8,OS,90|a,2,8,Data,90", [[90, 90]]),
        ("Disk #,Capacity GB", "a,2,8,1,90|a,2,8,2,90|b,2,8,1,70", [[90, 90], [70]]),
        ("Size,Disk", "a,2,8,Large,90", [[90]]),
        ("OS disk GB,Data disk GB,Max size GB", "a,2,8,90,400,999", [[90, 400]]),
        ("Device,Disk (GB)", "a,2,8,scsi0,90|a,2,8,scsi1,90", [[90, 90]]),
        ("Disk name,Total storage (GB)", "a,2,8,OS,490|a,2,8,Data,490", [[490]]),
        ("Storage (GB)", "a,2,8,90|b,2,8,70|A,2,8,400", [[90, 400], [70]]),
        ("Cluster,Disk (GB)", "a,2,8,East,90|a,2,8,West,400", [[90], [400]]),
        ("VHDName,VHDSize,VHDTotalSize", "a,2,8,a_1,90,490|,,,a_2,400,", [[90, 400]]),
        ("VHDSizeGB,VHDMaxGB", "a,2,8,31,90|,,,120,400", [[90, 400]]),
        ("Disks", "a,2,8,ide2: N/A; scsi0: 90G; scsi1: 400G; ", [[90, 400]]),
        ("Disks", 'a,2,8,"virtio0: 90G, sata1: none,media=cdrom, virtio1: 1T"', [[90, 1024]]),
        ("Disks", "a,2,8,90; DVD; D: ; ide0: setup-22.iso; 400", [[90, 400]]),
        ("Disks", "a,2,8,C: 90; D: ?", [[None]]),
        ("Disk name,Disk GB", "a,2,8,ide2,N/A|a,2,8,scsi0,90", [[90]]),
        ("Disk name,Disk GB", "a,2,8,OS,90|a,2,8,Data,tbd", [[90, None]]),
    ],
)
def test_disks_are_found_across_rows_and_beside_empty_drives(headers, rows, expected):
    assert disks(read("\n".join([f"Name,vCPUs,RAM GB,{headers}", *rows.split("|")]))) == expected


def test_get_vhd_list_gives_maximum_sizes_and_used_space():
    (vm,) = read(
        "VM Name,vCPU,vMem (GB),Path,VhdFormat,VhdType,Size On Physical Disk (GB),"
        "Max Disk Size (GB)\n"
        "erp,4,32,D:\\erp.vhdx,VHDX,Dynamic,25,90\nerp,4,32,E:\\erp.vhdx,VHDX,Dynamic,110,400"
    ).machines

    assert (vm.vcpus, vm.memory_gib, vm.used_gib) == (4, 32, 135)
    assert [(e.name, e.size_gib) for e in vm.disks] == [("erp.vhdx", 90), ("erp.vhdx (2)", 400)]


def test_get_vhd_list_with_its_own_headers_is_read_in_bytes():
    headers = "VMName,Path,VhdFormat,VhdType,FileSize,Size"

    (vm,) = read(f"{headers}\nerp,D:\\a.vhdx,VHDX,Dynamic,{25 << 30},{90 << 30}").machines

    assert (vm.disk_gib, vm.used_gib) == (90, 25)


def test_rows_that_are_no_disks_are_skipped_with_their_reasons():
    rows = ["a,2,90,", ",,n/a,", ",,40,", ",4,70,", ",,50,", ",,,See above", "Total,6,250,"]

    found = read("\n".join(["Name,vCPUs,Disk GB,Comment", *rows]))

    assert disks(found) == [[90, 40]]
    assert [e.left_out for e in found.machines] == [
        "",
        IS_EMPTY_DRIVE,
        *[IS_NAMELESS] * 3,
        IS_TOTAL,
    ]


def test_list_of_disks_with_headers_from_rvtools_is_read_as_a_list():
    rows = [f"a,poweredOn,2,4096,Hard disk {number},10240" for number in (1, 2)]

    found = read("\n".join(["VM,Powerstate,CPUs,Memory,Disk,Capacity MiB", *rows]))

    assert (found.machines[0].memory_gib, disks(found)) == (4, [[10, 10]])


def test_disk_that_could_be_a_subtotal_is_kept_and_pointed_out():
    found = read("Name,vCPUs,RAM GB,Disk GB\nerp,2,8,40\n,,,60\n,,,100\nweb,2,8,70")

    assert disks(found) == [[40, 60, 100], [70]]
    assert ["erp" in note for note in found.notes] == [True]
