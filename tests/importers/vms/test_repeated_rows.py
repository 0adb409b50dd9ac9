"""An RVTools export counts each VM and each disk once."""

import pytest

from tests.importers.vms.reading import read
from tests.support.workbooks import workbook

VINFO = ["VM", "Powerstate", "CPUs", "Memory", "Disks", "In Use MiB", "VM ID", "VI SDK UUID"]
VDISK = ["VM", "Disk", "Capacity MiB", "Disk Mode", "Path", "VM ID", "VI SDK UUID"]
BORROWED = "independent_nonpersistent"


def export(vms, disks):
    """``vms`` have a name and a vCenter, and ``disks`` also a size in GiB, a file and a mode."""
    info = []
    for name, center in vms:
        count = len({disk for disk in disks if disk[:2] == (name, center)})
        info.append([name, "poweredOn", 2, 4096, count, 999_000, f"vm-{name}", center])
    rows = [
        [name, file, gib * 1024, mode, f"[ds1] {file}.vmdk", f"vm-{name}", center]
        for name, center, gib, file, mode in disks
    ]
    return read(workbook({"vInfo": [VINFO, *info], "vDisk": [VDISK, *rows]})).machines


def sizes(machines):
    counted = (vm for vm in machines if not vm.left_out)
    return sorted((vm.name, sum(disk.size_gib for disk in vm.disks)) for vm in counted)


@pytest.mark.parametrize("file", ["FS1", "FS1-000001"], ids=["idle", "during a backup"])
@pytest.mark.parametrize("order", [1, -1])
def test_disks_that_a_backup_proxy_has_attached_belong_to_their_vm(order, file):
    disks = [
        ("FS1", "A", 2000, file, "persistent"),
        ("Proxy", "A", 80, "Proxy", "persistent"),
        ("Proxy", "A", 2000, "FS1", BORROWED),
        ("Proxy", "A", 5, "Scratch", BORROWED),
    ]

    machines = export([("FS1", "A"), ("Proxy", "A")][::order], disks[::order])

    assert sizes(machines) == [("FS1", 2000), ("Proxy", 85)]
    proxy = next(vm for vm in machines if vm.name == "Proxy")
    assert (len(proxy.remarks), proxy.used_gib) == (1, None)


def test_equal_paths_in_two_vcenters_are_two_disks():
    disks = [("FS1", "A", 100, "Data", "persistent"), ("Kiosk", "B", 100, "Data", BORROWED)]

    assert sizes(export([("FS1", "A"), ("Kiosk", "B")], disks)) == [("FS1", 100), ("Kiosk", 100)]


def test_overlapping_exports_in_one_workbook_repeat_no_vm_or_disk():
    vms = [("FS1", "A"), ("FS1", "B")]
    disks = [("FS1", "A", 100, "FS1", "persistent"), ("FS1", "B", 60, "FS1", "persistent")]

    machines = export(vms * 2, disks * 2)

    assert sizes(machines) == [("FS1", 60), ("FS1", 100)]
    assert [vm.left_out for vm in machines[2:]] == ["Duplicate of row 2", "Duplicate of row 3"]
    assert [vm.remarks for vm in machines[:2]] == [(), ()]


def test_disks_with_anonymized_paths_all_count():
    info = [VINFO, ["FS1", "poweredOn", 2, 4096, 2, 0, "vm-1", "A"]]
    disks = [["FS1", f"Disk {n}", n * 1024, "persistent", "xxx", "vm-1", "A"] for n in (1, 9)]

    assert sizes(read(workbook({"vInfo": info, "vDisk": [VDISK, *disks]})).machines) == [
        ("FS1", 10)
    ]
