"""Tests that importing several VM exports together neither duplicates nor drops a VM."""

import pytest

from tests.importers.vms.reading import VDISK, VINFO, read, refusal
from tests.support.workbooks import workbook

HEADS = VINFO[0]


def rows(inventory):
    """Return ``(name, reason)`` for each VM that was read from the export files.

    The reason says why the VM is left out of the import. It is empty if the VM is included.
    """
    return [(each.name, each.left_out) for each in inventory.machines]


def info(*vms, center="A"):
    """Return an RVTools workbook that lists ``vms``, which are ``(name, VM ID)`` pairs.

    ``center`` identifies the vCenter that the VMs belong to.
    """
    found = [[name, "poweredOn", "False", 4, 8192, 1, "PROD", key, center] for name, key in vms]
    return workbook({"vInfo": [HEADS, *found]})


def test_second_export_of_same_vcenter_adds_only_new_vms():
    found = read(
        info(("WEB", "vm-1"), ("DB", "vm-2")), info(("WEB-renamed", "vm-1"), ("NEW", "vm-3"))
    )

    assert rows(found) == [
        ("WEB", ""),
        ("DB", ""),
        ("WEB-renamed", "Duplicate of row 2 in File 1"),
        ("NEW", ""),
    ]


def test_same_vm_name_in_two_vcenters_counts_as_two_vms():
    found = read(info(("DC01", "vm-1")), info(("DC01", "vm-1"), center="B"))

    assert rows(found) == [("DC01", ""), ("DC01", "")]


def test_two_vcenters_in_one_export_keep_the_disks_of_their_own_vms():
    vms = [
        [f"DC-{center}", "poweredOn", "False", 4, 8192, 1, "PROD", "vm-1", center]
        for center in "AB"
    ]
    disks = [
        ["DC-A", "Hard disk 1", 100 * 1024, "True", "", "vm-1", "A"],
        ["DC-B", "Hard disk 1", 500 * 1024, "True", "", "vm-1", "B"],
    ]

    found = read(workbook({"vInfo": [HEADS, *vms], "vDisk": [VDISK[0], *disks]}))

    assert [[disk.size_gib for disk in vm.disks] for vm in found.machines] == [[100], [500]]


def test_vms_without_ids_are_deduplicated_by_name_across_files_but_not_within_one_file():
    found = read("Name,RAM\nweb,8\nweb,4\ndb,8", "Name,RAM\nWEB,8\nweb,4\nweb,2\nnew,8")

    counted = [(vm.name, vm.memory_gib) for vm in found.machines if not vm.set_aside]
    assert counted == [("db", 8), ("WEB", 8), ("web", 4), ("web", 2), ("new", 8)]


def test_value_missing_in_first_file_is_taken_from_next_file():
    found = read(info(("WEB", "vm-1")), "Name,OS,RAM\nweb,Windows Server 2022,4")
    web = found.machines[0]

    assert (web.memory_gib, web.guest_os) == (8, "Windows Server 2022")
    assert web.remarks == ("Guest OS imported from File 2",)
    assert (found.source, found.by_hand) == ("RVTools and A list", False)


def test_separate_vdisk_file_is_merged_into_the_export_that_contains_its_vms():
    other = workbook(
        {"vInfo": [HEADS, ["APP", "poweredOn", "False", 2, 2048, 1, "X", "vm-1", "B"]]}
    )
    found = read(other, workbook({"vInfo": VINFO}), workbook({"vDisk": VDISK})).machines

    assert [len(each.disks) for each in found] == [0, 1, 2]


@pytest.mark.parametrize(
    "files", [[workbook({"vDisk": VDISK})], ["Name,RAM\na,8", workbook({"vDisk": VDISK})]]
)
def test_vdisk_file_without_vinfo_is_rejected(files):
    assert "Select the RVTools vInfo file" in refusal(*files)
