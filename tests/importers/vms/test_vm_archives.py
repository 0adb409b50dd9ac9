"""Tests for lists in ZIP archives and in the older Excel format."""

import pytest

from planner.engine.importers import error_messages
from planner.engine.importers.sheets import read_tables
from planner.engine.importers.vms import workbook as limits
from planner.engine.importers.vms.archives import MAX_LISTS
from tests.importers.vms.reading import SAMPLES, VDISK, VINFO, read, refusal, sizes
from tests.importers.vms.uploads import LIST, as_csv
from tests.support.workbooks import packed, workbook

XLS = (SAMPLES.parent / "vm-list.xls").read_bytes()  # written with xlwt


def test_xls_workbook_is_read():
    inventory = read(XLS)

    assert sizes(inventory) == [("Büro01", 2, 6), ("ERP01", 12, 96)]
    assert [(vm.row, vm.disk_gib) for vm in inventory.machines] == [(3, 80), (4, 1500.5)]


def test_other_lists_may_be_xls_workbooks():
    assert read_tables(XLS)[0].rows[2] == ["ERP01", "12", "96", "1500.5"]


def test_archive_gives_the_same_vms_as_its_files():
    archive = packed(
        {
            "export\\RVTools_tabvDisk.csv": as_csv(VDISK),
            "export\\RVTools_tabvInfo.csv": as_csv(VINFO),
            "export/empty.csv": "",
            "branch.XLS": XLS,
            "readme.txt": "Exported on Monday",
            "rack.png": b"\x89PNG\0",
            "__MACOSX/._branch.xls": b"\0\5\x16\7",
        }
    )

    inventory = read(archive)

    assert inventory.machines == read(as_csv(VINFO), as_csv(VDISK), XLS).machines
    assert "readme.txt file" in inventory.ignored


@pytest.mark.slow
def test_complete_rvtools_export_gives_the_same_vms_as_an_archive():
    export = (SAMPLES / "example1.xlsx").read_bytes()
    files = {f"RVTools_tab{sheet.name}.csv": as_csv(sheet.rows) for sheet in read_tables(export)}

    assert read(packed(files)).machines == read(export).machines


@pytest.mark.parametrize(("limit", "value"), [("MAX_UNPACKED", 9000), ("MIN_SUSPICIOUS_SIZE", 10)])
def test_archive_has_the_size_limits_of_a_workbook(monkeypatch, limit, value):
    monkeypatch.setattr(limits, limit, value)
    rows = [["Name", "vCPUs", "Note"], ["WEB01", 2, "x" * 200_000]]
    book = workbook({"VMs": rows})

    assert "archive is too large" in refusal(packed({"vms.csv": as_csv(rows)}))
    assert "workbook is too large" in refusal(book)
    assert "vms.xlsx: The workbook is too large" in refusal(packed({"vms.xlsx": book}))


def test_archive_has_a_limited_number_of_lists():
    files = {f"{number}.csv": LIST for number in range(MAX_LISTS + 1)}

    assert "more than 200 lists" in refusal(packed(files))


def test_archive_within_an_archive_is_not_extracted():
    inner = packed({"vms.csv": LIST})

    assert refusal(packed({"vms.zip": inner})) == error_messages.NO_LISTS_IN_ARCHIVE
    assert refusal(packed({"vms.xlsx": inner})) == f"vms.xlsx: {error_messages.NO_WORKBOOK}"


@pytest.mark.parametrize(
    ("offset", "message"),
    [(8, error_messages.PROTECTED_ARCHIVE), (16, error_messages.DAMAGED_ARCHIVE)],
    ids=["encryption flag", "checksum"],
)
def test_unreadable_archive_is_refused_with_its_cause(offset, message):
    archive = bytearray(packed({"vms.csv": LIST}))
    archive[archive.index(b"PK\x01\x02") + offset] ^= 1

    assert refusal(bytes(archive)) == message
