"""Tests for handwritten workbooks that have other sheets beside their VM list."""

from itertools import permutations

import pytest

from tests.importers.vms.reading import read
from tests.importers.vms.uploads import DISKS, HEADERS, HOSTS, VMS, WITH_DISKS, as_csv, imported
from tests.support.workbooks import packed, workbook


def test_each_vm_counts_once_in_any_order_of_the_sheets():
    sheets = {"All": VMS, "ESXi hosts": HOSTS, "Disks": DISKS, "Critical": [HEADERS, VMS[2]]}

    for order in list(permutations(sheets))[::5]:
        assert imported(workbook({name: sheets[name] for name in order})) == WITH_DISKS


def test_lists_in_an_archive_are_combined_like_sheets():
    files = {"hosts.csv": as_csv(HOSTS), "disks.csv": as_csv(DISKS), "vms.csv": as_csv(VMS)}

    assert imported(packed(files)) == WITH_DISKS


def test_other_sheets_are_named_but_cause_no_warnings():
    inventory = read(workbook({"Hosts": HOSTS, "VMs": VMS, "Disks": DISKS}))

    assert (inventory.vm_count, inventory.lists[0].sheet) == (3, "VMs")
    assert len(inventory.notes) == 2
    assert all(sheet in " ".join(inventory.notes) for sheet in ("“Hosts”", "“Disks”"))
    assert inventory.size_warnings == ()


def test_rows_that_were_set_aside_can_be_included():
    file = workbook({"Hosts": HOSTS, "Copy": [HEADERS, VMS[1]], "VMs": VMS})

    assert set(imported(file, "other_sheets=on")) == {*WITH_DISKS, "NODE1", "WEB01 (2)"}


def test_hosts_are_recognized_by_the_column_that_names_them():
    vms = [[*HEADERS, "Host"], ["WEB01", 2, 8, "node1.example.com"]]

    assert set(imported(workbook({"Sheet1": HOSTS, "Sheet2": vms}))) == {"WEB01"}


def test_hosts_do_not_stand_in_for_an_empty_vm_list():
    assert imported(workbook({"Hosts": HOSTS, "VMs": [HEADERS]})) == {}


def test_sheet_of_datastores_adds_no_vms():
    datastores = [["Name", "Capacity (GB)"], ["LUN1", 8000]]

    assert set(imported(workbook({"Storage": datastores, "VMs": VMS}))) == set(WITH_DISKS)


@pytest.mark.parametrize(
    ("sheets", "count"),
    [
        ({"Hosts": VMS}, 3),
        ({"Hosts": VMS, "Disks": DISKS}, 3),
        ({"Host 1": VMS, "Host 2": [HEADERS, ["DB01", 4, 32]]}, 4),
        ({"Bonn": VMS, "Ulm": [HEADERS, VMS[3], ["CAD01", 4, 32]]}, 5),
        ({site: [[*HEADERS, "Cluster"], [*VMS[1], site]] for site in ("Bonn", "Ulm")}, 2),
        ({"All": VMS, "New": [*VMS[:3], ["CAD01", 4, 32]]}, 4),
    ],
)
def test_no_real_vm_is_set_aside(sheets, count):
    assert len(imported(workbook(sheets))) == count


@pytest.mark.parametrize(("total", "sizes"), [(200, [100, 100]), (900, [900])])
def test_disks_replace_only_a_total_that_they_add_up_to(total, sizes):
    vms = [[*HEADERS, "Storage (GB)"], [*VMS[2], total]]
    file = workbook({"VMs": vms, "Disks": DISKS})

    assert imported(file) == {"ERP01": (8, 48, sizes)}
    assert bool(read(file).machines[0].remarks) == (total == 900)
