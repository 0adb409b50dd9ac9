"""Tests for importing HyperVToolsX 1.0 workbooks, using the headers from that tool's code."""

import pytest

from planner.engine.importers.vms.inventory import SourceDisk, SourceHost, SourceNic, SourceUse
from tests.importers.vms.reading import read, table
from tests.importers.vms.uploads import SHEETS, VOLUME
from tests.support.workbooks import workbook


def test_vms_are_imported_with_disks_nics_and_checkpoints():
    found = read(workbook(SHEETS))
    sql, web, old = found.machines

    assert found.source == "HyperVToolsX"
    assert (sql.vcpus, sql.memory_gib, sql.generation, sql.power) == (4, 4, 2, "on")
    assert (sql.key, sql.cluster, sql.used_gib) == ("11-22", "HVC", 41.5)
    assert sql.disks == (
        SourceDisk("Hard disk 1", 100, "dynamic", "vhdx", datastore="Volume1"),
        SourceDisk(
            "Hard disk 2",
            1,
            "fixed",
            datastore="Volume1",
            shared=rf"/hvc/{VOLUME}\quorum.vhds".lower(),
        ),
    )
    assert sql.nics == (SourceNic("Network Adapter", "LAN", 20, "10.0.0.5"),)
    assert (web.power, web.traits) == ("suspended", ("snapshots",))
    assert web.remarks == (
        "Dynamic Memory is enabled, with 0.5 GiB at startup and a maximum of 16 GiB",
    )
    assert (old.power, old.disks) == ("off", (SourceDisk("Hard disk 1", raw=True),))


def test_hosts_are_imported_with_memory_but_without_cores():
    assert read(workbook(SHEETS)).hosts == (
        SourceHost("hv1", "HVC", memory_gib=511.5, vms=1, use=SourceUse(memory_gib=300)),
    )


@pytest.mark.parametrize(
    ("unit", "startup"), [("Bytes", "4294967296"), ("MB", "4096"), ("TB", "0.00390625")]
)
def test_memory_unit_is_taken_from_column_header(unit, startup):
    info = table(
        f"Name,VM Id,Host Name,Cluster Name,State,Memory Startup ({unit}),Processor Count",
        f"sql,11-22,hv1,HVC,Running,{startup},4",
    )
    found = read(workbook({"vInfo": info, "vVHD": SHEETS["vVHD"]}))

    assert found.machines[0].memory_gib == 4


def test_separate_csv_files_are_joined_into_one_inventory():
    texts = [
        "\n".join(",".join(row) for row in SHEETS[name]) for name in ("vDisk", "vInfo", "vVHD")
    ]

    assert [len(each.disks) for each in read(*texts).machines] == [2, 1, 1]


def test_repeated_rows_add_no_vm_or_disk():
    doubled = {name: [*rows, *rows[1:]] for name, rows in SHEETS.items()}

    once, twice = (read(workbook(sheets)).machines for sheets in (SHEETS, doubled))

    assert [vm.disks for vm in twice if not vm.left_out] == [vm.disks for vm in once]
