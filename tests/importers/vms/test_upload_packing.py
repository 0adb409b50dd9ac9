"""Tests that tables mean the same however they are packed, and that none is dropped silently."""

import random

import pytest

from planner.engine.importers.vms import uploads
from tests.importers.vms.reading import VDISK, VINFO, read, refusal
from tests.importers.vms.uploads import DISKS, HEADERS, HOSTS, LIST, VMS, as_csv
from tests.support.workbooks import packed, workbook

MODELS = [["Name", "Server model", "Cores", "RAM (GB)"], ["NODE1", "ThinkSystem SR650", 24, 384]]
GUEST_MODELS = [MODELS[0], ["CAD01", "VMware Virtual Platform", 4, 32]]
BRANCH = [HEADERS, ["Büro01", 4, 32]]
UNKNOWN = [["Thing", "Brains", "Room"], ["CAD01", 4, 32]]
ON_NODE = [[*HEADERS, "Owner node"], ["CAD01", 4, 32, "node1.example.com"]]
CHASSIS = [["Host", "CPU Model", "RAM (GB)"], ["NODE1", "EPYC 7313", 384]]

# The tables beside three VMs with 60 GiB, and the resulting VMs, memory and disk space.
OTHER_TABLES = {
    "hosts and disks": ({"Hosts": HOSTS, "Disks": DISKS}, (3, 60, 250)),
    "hosts in a longer name": ({"fabrikam_hosts_2031": HOSTS}, (3, 60, 0)),
    "server models": ({"Rack 4": MODELS}, (3, 60, 0)),
    "processor models": ({"Rack 4": CHASSIS}, (3, 60, 0)),
    "hosts that VMs name": ({"Rack 4": HOSTS, "Ulm": ON_NODE}, (4, 92, 0)),
    "hosts of a platform": ({"ESX": HOSTS}, (3, 60, 0)),
    "VMs of a platform": ({"ESX": BRANCH}, (4, 92, 0)),
    "same columns": ({"ESX": HOSTS, "Ulm": [HOSTS[0], ["CAD01", 4, 32, ""]]}, (5, 476, 0)),
    "virtual models": ({"Ulm": GUEST_MODELS}, (4, 92, 0)),
    "servers to virtualize": ({"Physical servers": MODELS}, (4, 444, 0)),
    "one shared name": ({"Ulm": [*BRANCH, VMS[3]]}, (5, 96, 0)),
    "repeated VM": ({"Critical": [HEADERS, ["ERP01", 8, 16]]}, (3, 60, 0)),
    "unknown headers": ({"Ulm": UNKNOWN}, (3, 60, 0)),
}


def totals(inventory):
    vms = [vm for vm in inventory.machines if not (vm.left_out or vm.set_aside)]
    return len(vms), sum(vm.memory_gib or 0 for vm in vms), sum(vm.disk_gib for vm in vms)


def packings(tables, chance):
    """Yield uploads of the tables, with a random order, separator, encoding and title."""
    sheets, texts = {}, {}
    for name in chance.sample(list(tables), len(tables)):
        sheets[name] = chance.choice([[], [["Inventory for Fabrikam"], []]]) + tables[name]
        text = as_csv(sheets[name], chance.choice(",;\t|"))
        texts[f"{name}.csv"] = text.encode(chance.choice(["utf-8-sig", "utf-16", "cp1252"]))
    books = {f"{name}.xlsx": workbook({"Sheet1": rows}) for name, rows in sheets.items()}
    yield {"all.xlsx": workbook(sheets)}
    for files in (texts, books):
        yield {"all.zip": packed(files)}
        yield files


@pytest.mark.sampled(1)
@pytest.mark.parametrize("case", OTHER_TABLES)
def test_same_tables_give_the_same_totals_however_they_are_packed(case):
    others, expected = OTHER_TABLES[case]
    chance = random.Random(case)  # noqa: S311

    for files in packings({"Bonn": VMS, **others}, chance):
        inventory = read(*files.values(), names=list(files))
        assert totals(inventory) == expected, list(files)
        assert len(inventory.sheets) == len(others) + 1


def test_name_that_counts_in_two_lists_is_pointed_out():
    (warning,) = read(as_csv(VMS), as_csv([*BRANCH, VMS[3]])).warnings

    assert "PRINT01" in warning


def test_renamed_vm_is_recognized_by_its_id_in_plain_lists():
    start = "Name,RAM GB,Instance UUID\n"

    assert read(f"{start}A,1,u1\nB,1,u2\nC,1,u3", f"{start}D,1,u1\nE,1,u4\nF,1,u5").vm_count == 5


def test_hosts_beside_a_tools_export_are_no_vms():
    assert read(as_csv(MODELS), as_csv(VINFO)).vm_count == 2


def test_each_sheet_has_a_role_and_totals():
    sheets = read(workbook({"VMs": VMS, "Hosts": HOSTS, "Disks": DISKS, "Help": [["Hi"]]})).sheets

    assert [(sheet.role, sheet.count, sheet.memory_gib, sheet.disk_gib) for sheet in sheets] == [
        ("vms", 3, 60, 0),
        ("hosts", 1, 384, 0),
        ("disks", 3, 0, 250),
        ("skipped", 0, 0, 0),
    ]


@pytest.mark.parametrize(
    ("rows", "role", "expected"),
    [
        (MODELS, "vms", (4, 444, 0)),
        (BRANCH, "hosts", (3, 60, 0)),
        (DISKS, "skipped", (3, 60, 0)),
        ([DISKS[0], ["NAS01", 900]], "vms", (4, 60, 900)),
        ([[*HEADERS, "Disk (GB)"], [*VMS[1], 70], ["OLD01", 1, 2, 30]], "disks", (3, 60, 70)),
    ],
)
def test_assigned_role_replaces_the_detected_one(rows, role, expected):
    files = as_csv(VMS), as_csv(rows)

    assert totals(read(*files, roles={read(*files).sheets[1].key: role})) == expected


def test_files_with_the_same_name_have_their_own_roles():
    first, second = read(as_csv(VMS), as_csv(BRANCH), names=["vms.csv", "vms.csv"]).sheets

    assert first.key != second.key


def test_each_unread_file_of_an_archive_is_named_in_a_warning():
    unread = {
        "ulm.csv": as_csv(UNKNOWN),
        "kiel.zip": packed({"vms.csv": LIST}),
        "jena.ods": packed({"content.xml": "<a/>"}),
        "jobs.xls": "<html></html>",
        "settings.txt": '{"a": 1}',
        "disks.csv": as_csv(VDISK),
    }

    inventory = read(packed({**unread, "bonn.csv": as_csv(VMS)}))

    assert totals(inventory) == (3, 60, 0)
    assert [name for name in unread if name not in " ".join(inventory.warnings)] == []


def test_two_complete_exports_in_an_archive_keep_their_own_disks():
    files = {}
    for site in ("bonn", "ulm"):
        for name, rows in {"vInfo": VINFO, "vDisk": VDISK}.items():
            files[f"{site}/RVTools_tab{name}.csv"] = as_csv(rows).replace(",A", f",{site}")
        for number in range(25):
            files[f"{site}/RVTools_tabvOther{number}.csv"] = "Key,Value\nA,1"

    inventory = read(packed(files))

    assert [len(vm.disks) for vm in inventory.machines] == [1, 2, 1, 2]
    assert inventory.warnings == ()


def test_row_limit_covers_a_whole_archive(monkeypatch):
    files = {"bonn.csv": as_csv(VMS), "ulm.xlsx": workbook({"VMs": BRANCH})}
    monkeypatch.setattr(uploads, "MAX_ROWS", 6)

    assert read(packed(files)).vm_count == 4
    assert "more than 6 rows" in refusal(packed({**files, "readme.txt": "Hello"}))


@pytest.mark.parametrize("origin", ["configuration file", "VMware Tools"])
def test_guest_os_header_of_rvtools_is_read_in_any_list(origin):
    (vm,) = read(f"Name,RAM GB,OS according to the {origin}\nDB01,8,Debian 12").machines

    assert vm.guest_os == "Debian 12"
