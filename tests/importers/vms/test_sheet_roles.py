"""Tests for uploads that have a current VM list beside an older one."""

import pytest

from planner.engine import sandbox
from tests.importers.vms.reading import read
from tests.importers.vms.uploads import (
    DISKS,
    HOSTS,
    OLD,
    UPLOADS,
    VMS,
    WITH_DISKS,
    imported,
)
from tests.support.workbooks import workbook


def totals(inventory):
    vms = [vm for vm in inventory.machines if not (vm.left_out or vm.set_aside)]
    return len(vms), sum(vm.memory_gib for vm in vms)


def read_as(files, *roles):
    keys = [sheet.key for sheet in read(*files).sheets]
    return read(*files, roles=dict(zip(keys, roles, strict=True)))


@pytest.mark.parametrize("state", ["hidden", "veryHidden"])
def test_hidden_sheets_add_neither_vms_nor_disks(state):
    sheets = {"May": OLD, "Old disks": [DISKS[0], ["PRINT01", 70]], "July": VMS, "Disks": DISKS}
    file = workbook(sheets, states={"May": state, "Old disks": state})

    assert imported(file) == WITH_DISKS
    assert any("“May”" in note for note in read(file).notes)
    assert totals(read_as([file], "vms", "skipped", "skipped", "disks")) == (4, 30)


def test_hidden_sheet_is_read_if_it_is_the_only_vm_list():
    file = workbook({"Hosts": HOSTS, "Disks": DISKS, "VMs": VMS}, states={"VMs": "hidden"})

    assert imported(file) == WITH_DISKS


@pytest.mark.parametrize("files", UPLOADS.values(), ids=UPLOADS)
def test_lists_that_disagree_are_reported_and_either_or_both_can_be_used(files):
    inventory = read(*files)

    assert any("16 GiB" in note and "48 GiB" in note for note in inventory.notes)
    assert len({sheet.name for sheet in inventory.sheets}) == 2
    assert [sheet.role for sheet in inventory.sheets] == ["vms", "new_vms"]
    for roles, expected in {
        ("vms", "new_vms"): totals(inventory),
        ("vms", "skipped"): (4, 30),
        ("skipped", "new_vms"): (3, 60),
        ("new_vms", "vms"): (4, 62),
        ("vms", "vms"): (7, 90),
    }.items():
        chosen = read_as(files, *roles)
        assert totals(chosen) == expected
        assert bool(chosen.sheet_warnings) == (set(roles) == {"vms", "new_vms"})


@pytest.mark.parametrize(
    ("sizes", "differs"),
    [("4,16,500", False), ("4,,", False), ("4,16.4,537", False), ("6,16,", True), (",,900", True)],
)
def test_only_a_stated_size_beyond_rounding_is_a_disagreement(sizes, differs):
    start = "Name,vCPUs,RAM GB,Disk GB\nDB01,"

    assert bool(read(f"{start}4,16,500", f"{start}{sizes}").sheet_warnings) == differs


def test_preferred_row_comes_first_so_that_it_updates_an_earlier_import():
    inventory = read_as(UPLOADS["files"], "new_vms", "vms")

    assert [vm.memory_gib for vm in inventory.machines if vm.name == "ERP01"] == [48, 16]


def test_skipping_every_list_is_refused():
    with pytest.raises(sandbox.Refusal):
        read_as(UPLOADS["files"], "skipped", "skipped")
