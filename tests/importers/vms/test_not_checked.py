"""Tests for the list of migration checks that are skipped because a VM export lacks data.

Each entry in the list names the sheet or column that the check needs.
"""

from planner.engine.importers.vms.inventory import (
    Inventory,
    SourceHost,
    SourceNic,
    SourceUse,
    SourceVm,
)
from planner.engine.importers.vms.not_checked import NotChecked, not_checked
from tests.importers.vms.reading import read

WEB = SourceVm(
    row=2,
    name="WEB01",
    generation=2,
    guest_os="Debian",
    nics=(SourceNic("NIC", vlan=10),),
    use=SourceUse(cpu_percent=10),
)
HOSTS = (SourceHost("esx1"),)


def test_no_migration_check_is_skipped_when_vm_export_is_complete():
    assert not_checked(Inventory("RVTools and Live Optics", (WEB,), hosts=HOSTS)) == ()


def test_skipped_migration_check_names_the_missing_sheet_or_columns():
    disks = ("physical_raw_disk", "virtual_raw_disk", "shared_disk", "independent_disk")
    cut = Inventory(
        "RVTools", (WEB,), hosts=HOSTS, unknown_traits=("snapshots", "shared_disk", "ide_disk")
    )
    without_vdisk = Inventory(
        "RVTools",
        (WEB, SourceVm(row=3, name="DB", together_gib=200)),
        hosts=HOSTS,
        unknown_traits=(*disks, "ide_disk"),
    )

    assert not_checked(cut) == (
        NotChecked("snapshots", "vSnapshot"),
        NotChecked("shared disks and IDE disks", "vDisk (Sharing mode, Controller)"),
    )
    assert [each.needs for each in not_checked(without_vdisk)] == ["vDisk"]


def test_minimal_vinfo_leaves_os_hosts_vlans_and_utilization_unchecked():
    found = not_checked(
        read("VM,Powerstate,Template,CPUs,Memory,VM ID\na,poweredOn,False,2,8192,1")
    )

    needs = {each.needs.partition(" (")[0]: each.what for each in found}
    assert "guest OS and firmware type (BIOS or UEFI)" in needs["vInfo"]
    assert needs["vHost"] == "existing hosts and their billable VMware cores"
    assert needs["vPort and dvPort"] == "VLANs"
    assert needs["Live Optics export or Azure Migrate .csv file"] == "utilization history"


def test_rvtools_and_live_optics_exports_are_suggested_for_plain_vm_list_not_physical_servers():
    vms, servers = (
        not_checked(read(f"Name,vCPUs,RAM GB,OS,Type\na,2,8,Debian,{kind}"))
        for kind in ("Virtual", "Physical")
    )

    assert [each.needs for each in vms] == [
        "RVTools",
        "Live Optics export or Azure Migrate .csv file",
    ]
    assert servers == ()
