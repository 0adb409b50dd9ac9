"""Tests for importing hosts, clusters, datastores and migration issues from RVTools."""

from dataclasses import replace

import pytest

from planner.engine.importers.vms.inventory import (
    SourceCluster,
    SourceDatastore,
    SourceHost,
    SourceUse,
)
from tests.importers.vms.reading import read, table
from tests.support.workbooks import workbook

VINFO = [
    *table("VM,Powerstate,CPUs,Memory,In Use MiB,CBT,Application,Datacenter,Folder,VM ID"),
    ["sql", "poweredOn", 4, 8192, 51200, "False", "", "DC", "/DC/vm/ERP", "vm-1"],
    ["web", "poweredOn", 2, 4096, 10240, "True", "Shop", "DC", "/DC/vm", "vm-2"],
]
SHEETS = {
    "vInfo": VINFO,
    "vHost": table(
        "Host,Cluster,CPU Model,Speed,# CPU,Cores per CPU,# Cores,CPU usage %,# Memory,"
        "Memory usage %,# VMs,Vendor,Model",
        "esx1,PROD,Xeon Gold,2300,2,12,24,40,261797,50,2,HPE,DL380",
    ),
    "vCluster": [
        ["Name", "NumHosts", "AdmissionControlEnabled", "Failover Level"],
        ["PROD", 4, "True", 1],
        ["TEST", 2, "False", 1],
    ],
    "vDatastore": [
        ["Name", "Type", "Capacity MiB", "In Use MiB", "# Hosts", "SIOC enabled"],
        ["ds1", "vsan", 1048576, 524288, 4, "False"],
    ],
    "vDisk": table(
        "VM,Disk,Capacity MiB,Raw,Raw Comp. Mode,Disk Mode,Sharing mode,Shared Bus,Controller,Thin,"
        "Path,VM ID",
        "sql,Hard disk 1,40960,False,,persistent,sharingNone,noSharing,SCSI controller 0,True,"
        "[ds1] sql/a.vmdk,vm-1",
        "sql,Hard disk 2,40960,True,physicalMode,independent_persistent,sharingMultiWriter,"
        "physicalSharing,IDE 0,False,,vm-1",
    ),
    "vNetwork": [
        ["VM", "NIC label", "Adapter", "Network", "Type", "Direct Path IO", "VM ID"],
        ["sql", "Network adapter 1", "Vmxnet3", "LAN", "Manual", "True", "vm-1"],
    ],
    "vSnapshot": [["VM", "Name", "Size MiB (total)", "VM ID"], ["sql", "before", 512, "vm-1"]],
    "vTools": [
        ["VM", "Tools", "Tools Version", "VM ID"],
        ["sql", "toolsNotRunning", 1, "vm-1"],
        ["web", "toolsOk", 1, "vm-2"],
    ],
}


def test_hosts_clusters_and_datastores_are_imported():
    found = read(workbook(SHEETS))

    assert found.hosts == (
        SourceHost(
            name="esx1",
            cluster="PROD",
            vendor="HPE",
            model="DL380",
            processor="Xeon Gold",
            sockets=2,
            cores=24,
            ghz=2.3,
            memory_gib=256,
            vms=2,
            use=SourceUse(cpu_percent=40, memory_gib=128),
        ),
    )
    assert found.clusters == (SourceCluster("PROD", 1), SourceCluster("TEST", 0))
    assert found.datastores == (SourceDatastore("ds1", "vsan", 1024, 512, 4),)


def test_vm_migration_issues_are_detected_from_rvtools_sheets():
    sql, web = read(workbook(SHEETS)).machines

    assert set(sql.traits) == {
        "no_change_tracking",
        "physical_raw_disk",
        "independent_disk",
        "shared_disk",
        "ide_disk",
        "static_mac",
        "snapshots",
        "tools_not_running",
        "vsan",
    }
    assert (sql.used_gib, sql.group, sql.site) == (42, "ERP", "DC")
    assert (web.traits, web.group) == ((), "Shop")


@pytest.mark.parametrize(
    ("bus", "shared"),
    [("0", False), ("noSharing", False), ("None", False), ("2", True), ("physicalSharing", True)],
)
def test_disk_is_shared_only_if_bus_sharing_is_enabled(bus, shared):
    disks = [["VM", "Disk", "Capacity MiB", "Raw", "Shared Bus"], ["web", "D", 1024, "False", bus]]
    web = read(workbook({"vInfo": VINFO, "vDisk": disks})).machines[1]

    assert web.traits == (("shared_disk",) if shared else ())
    assert any("is shared" in each for each in web.remarks) == shared


def test_usb_device_is_a_host_device_but_direct_path_io_on_vmxnet3_is_not():
    usb = [["VM", "Device Node", "Connected", "EHCI enabled"], ["web", "USB 1", "True", "True"]]
    machines = read(workbook(SHEETS | {"vUSB": usb})).machines

    assert [vm.name for vm in machines if "host_device" in vm.traits] == ["web"]


def test_value_0_for_fault_tolerance_or_connection_state_is_not_a_migration_issue():
    headers = ["VM", "Powerstate", "CPUs", "Memory", "FT State", "Connection state"]
    info = [headers, ["web", "poweredOn", 2, 4096, 0, "0"], ["db", "poweredOn", 2, 4096, 4, "1"]]
    web, db = read(workbook({"vInfo": info})).machines

    assert (web.traits, web.remarks) == ((), ())
    assert db.traits == ("fault_tolerance", "not_connected")


def test_migration_issues_are_marked_unknown_when_their_sheet_or_column_is_missing():
    complete, alone = read(workbook(SHEETS)), read(workbook({"vInfo": VINFO}))

    assert set(complete.unknown_traits) == {
        "secure_boot",
        "consolidation_needed",
        "fault_tolerance",
        "not_connected",
        "large_partition",
        "host_device",
    }
    assert {"snapshots", "shared_disk", "tools_not_running", "vsan"} <= set(alone.unknown_traits)
    assert "no_change_tracking" not in alone.unknown_traits


def test_large_partition_is_flagged_when_vdisk_sheet_is_missing():
    partitions = [["VM", "Disk", "Capacity MB", "Free MB"], ["web", "D:", "2,097,153", 5]]
    sql, web = read(workbook({"vInfo": VINFO, "vPartition": partitions})).machines

    assert (sql.traits, web.traits) == (("no_change_tracking",), ("large_partition",))


@pytest.mark.parametrize("sheet", [*SHEETS][1:])
def test_sheet_in_separate_csv_file_gives_same_inventory(sheet):
    rest = {name: rows for name, rows in SHEETS.items() if name != sheet}
    text = "\n".join(",".join(map(str, row)) for row in SHEETS[sheet])

    apart, together = read(workbook(rest), text), read(workbook(SHEETS))

    apart = replace(apart, sheets=together.sheets)
    assert replace(apart, used=together.used, ignored=together.ignored) == together


def test_vm_count_mismatch_between_vhost_and_vinfo_is_reported():
    hosts = [["Host", "# Cores", "# VMs"], ["esx1", 16, 45], ["esx2", 16, 5]]
    notes = read(workbook({"vInfo": VINFO, "vHost": hosts})).notes

    assert notes[-1] == (
        "The hosts report 50 running VMs, but the vInfo sheet lists 2 as powered on. The "
        "import uses the VMs in the vInfo sheet."
    )
