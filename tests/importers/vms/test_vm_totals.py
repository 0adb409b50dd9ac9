"""Tests that the totals of a VM list are either right or have a warning."""

import pytest

from planner.cli.vms import vm_lines, vms_json
from planner.engine.importers.vms.column_meanings import SIZES, AssignedColumn
from tests.importers.vms.reading import read
from tests.support.workbooks import workbook

HEADERS = "Name,vCPUs,Memory (GB),OS Disk (GB)"
THREE_DISKS = f"{HEADERS},Data (GB),Logs (GB)\nerp,4,16,90,700,30\nweb,2,8,60,,"
ON_TWO_HOSTS = "Host,VM,vCPUs,RAM GB,Disk GB\nA,till,2,8,50\nB,till,2,8,70"
USED_OF_TOTAL = (
    "VM,Cores,Memory,Storage\nerp,4,16 GiB,17.5 GiB / 90 GiB\ndb,2,8 GiB,800 GiB / 2 TiB"
)
PROXMOX = (
    "type,cpu,disk,maxcpu,maxdisk,maxmem,mem,name,diskread\n"
    f"qemu,0.04,0,6,{50 * 2**30},{4 * 2**30},912345678,erp,123456\n"
    f"storage,,{2**39},,{2**40},,,,\n"
    f"qemu,0,0,2,{70 * 2**30},{8 * 2**30},0,web,0"
)


def sizes(inventory):
    return [(vm.vcpus, vm.memory_gib, vm.disk_gib) for vm in inventory.machines if not vm.left_out]


@pytest.mark.parametrize(
    "column",
    [
        *("SSD (GB)=300", "Archive TB=1.5", "tempdb_gb=90", "Tier 2 (GiB)=40", "Scratch=200 GB"),
        *("Extra storage=400", "Zusatzplatte=80", "Additional RAM=32", "Extra cores=2", "Cores=16"),
    ],
)
def test_ignored_size_is_named_in_a_warning(column):
    header, cell = column.split("=")

    (warning,) = read(f"{HEADERS},{header}\nerp,4,16,90,{cell}\nweb,2,8,60,").size_warnings

    assert f"“{header}” column was ignored" in warning


@pytest.mark.parametrize(
    "column",
    [
        *("MemoryMB=16384", "CoresPerSocket=2", "Sockets=1", "Free space (GB)=20", "CPU MHz=2400"),
        *("MemoryMinimum=536870912", "MemoryMaximum=1099511627776", "MemoryDemand=912345678"),
        *("Host memory (GB)=512", "Storage tier=2", "Storage policy=Gold", "Data (GB)=0"),
        *("Cost center=4711", "Disk 1 read throughput (MB per second)=12", "CPU Shares=4000"),
    ],
)
def test_column_that_adds_nothing_gets_no_warning(column):
    header, cell = column.split("=")

    assert read(f"{HEADERS},{header}\nerp,4,16,90,{cell}").size_warnings == ()


def test_assigning_or_ignoring_the_columns_ends_the_warning():
    assigned = [AssignedColumn(SIZES, header="Data (GB)"), AssignedColumn("", header="Logs (GB)")]

    inventory = read(THREE_DISKS, assigned=assigned)

    assert (sizes(inventory), inventory.size_warnings) == ([(4, 16, 790), (2, 8, 60)], ())


def test_command_prints_the_warning_once_below_the_count():
    inventory = read(f"{HEADERS}\ndc,2,4,60", THREE_DISKS)
    (warning,) = inventory.size_warnings
    lines = vm_lines(inventory)

    assert "“Data (GB)” and “Logs (GB)”" in warning
    assert [line for line in lines if warning in line] == [lines[1]]
    assert warning in vms_json(inventory)["notes"]


@pytest.mark.parametrize(
    ("header", "cell", "gib", "has_warning"),
    [
        ("Storage", "17.5 GiB / 90 GiB", 90, True),
        ("Storage", "90 GB / 17.5 GB", 90, True),
        ("Disk", "0.4/2 TiB", 2048, True),
        ("Storage", "18 of 90 GB", 90, False),
        ("Storage", "18 GB used / 90 GB", 90, False),
        ("Storage", "18 GB / 90 GB (20%)", 90, False),
        ("Storage", "60 GB / 90 GB", 150, True),
        ("Disks (GB)", "60 / 90", 150, False),
        ("Disks (GB)", "60.5 / 90", 150.5, True),
        ("Storage", "C: 60.5 GB / D: 90 GB", 150.5, False),
    ],
)
def test_used_space_is_never_added_to_the_total_in_silence(header, cell, gib, has_warning):
    inventory = read(f"Name,vCPUs,RAM GB,{header}\nerp,4,16,{cell}")

    assert sizes(inventory) == [(4, 16, gib)]
    assert any(cell in warning for warning in inventory.size_warnings) == has_warning


@pytest.mark.parametrize("header", ["Host", "ComputerName", "ESXi host", "OwnerNode", "Site"])
def test_rows_of_one_name_are_one_vm_per_host(header):
    rows = "A,till,2,8,50\n,till,2,8,10\nB,till,2,8,70\nB,till,2,8,30"

    assert sizes(read(f"{header},VM,vCPUs,RAM GB,Disk GB\n{rows}")) == [(2, 8, 60), (2, 8, 100)]


def test_max_cpu_outside_proxmox_is_the_peak_utilization():
    (vm,) = read("Name,CPU,RAM GB,MaxCPU\nerp,4,16,80").machines

    assert (vm.vcpus, vm.use.peak_cpu_percent) == (4, 80)


@pytest.mark.parametrize(
    ("separator", "encoding", "title"),
    [(",", "utf-8", ""), (";", "cp1252", "Übersicht\n\n"), ("\t", "utf-16", "Our estate\n")],
)
@pytest.mark.parametrize(
    ("text", "expected", "warnings"),
    [
        (THREE_DISKS, [(4, 16, 90), (2, 8, 60)], 1),
        (ON_TWO_HOSTS, [(2, 8, 50), (2, 8, 70)], 0),
        (USED_OF_TOTAL, [(4, 16, 90), (2, 8, 2048)], 1),
        (PROXMOX, [(6, 4, 50), (2, 8, 70)], 0),
        ("name,num_vcpus,num_cores_per_vcpu,memory_mb,disk_gb\na,3,2,4096,50", [(6, 4, 50)], 0),
    ],
    ids=["three disks", "two hosts", "used of total", "Proxmox", "Nutanix"],
)
def test_sizes_do_not_depend_on_how_a_list_is_saved(
    text, expected, warnings, separator, encoding, title
):
    inventory = read((title + text.replace(",", separator)).encode(encoding))

    assert (sizes(inventory), len(inventory.size_warnings)) == (expected, warnings)


@pytest.mark.parametrize(
    ("column", "is_reported"),
    [
        ("VHD Current Size GB=81", False),
        ("VHDActualGB=120", False),
        ("Remaining GB=39", False),
        ("File size (GB)=81", False),
        ("Actual size (GB)=400", True),
        ("Actual size (MB)=4000", False),
        ("Actual RAM (GB)=32", True),
    ],
)
def test_column_about_the_disks_that_were_read_gets_no_warning(column, is_reported):
    header, cell = column.split("=")

    inventory = read(f"VM,vCPU,Memory GB,VHD Size GB,{header}\nerp,4,16,120,{cell}")

    assert sizes(inventory) == [(4, 16, 120)]
    assert bool(inventory.size_warnings) == is_reported


def test_actual_size_of_a_vm_with_a_blank_disk_is_compared_too():
    headers = "Name,vCPUs,Memory (GiB),Disk 1 (GiB),Disk 2 (GiB),Actual size (GiB)"

    assert read(f"{headers}\nA,2,8,100,,900\nB,2,8,100,20,50").size_warnings


def from_rvtools(guest_os, guest_mib):
    info = ("VM", "Powerstate", "CPUs", "Memory", "Disks", "Provisioned MiB", "OS")
    partitions = ("VM", "Disk", "Capacity MiB", "Free MiB")
    sheets = {
        "vInfo": [info, ("erp", "poweredOn", 4, 98304, 1, 102400, guest_os)],
        "vPartition": [partitions, ("erp", "C:", 10240, 1), ("erp", "D:", guest_mib - 10240, 1)],
    }
    return read(workbook(sheets))


def from_live_optics(guest_os, guest_mib):
    return read(
        "MOB ID,VM Name,IsRunning,VM OS,Virtual CPU,Provisioned Memory (MiB),"
        "Guest VM Disk Capacity (MiB),Virtual Disk Size (MiB)\n"
        f"vm-1,erp,TRUE,{guest_os},4,98304,{guest_mib},102400"
    )


@pytest.mark.parametrize("export", [from_rvtools, from_live_optics])
@pytest.mark.parametrize(
    ("guest_os", "guest_gib", "is_reported"),
    [
        ("Windows Server 2019", 111, True),
        ("Windows Server 2019", 110, False),
        ("RHEL 9", 900, False),
    ],
)
def test_windows_guest_with_more_than_its_disks_gets_a_remark(
    export, guest_os, guest_gib, is_reported
):
    (vm,) = export(guest_os, guest_gib * 1024).machines

    assert vm.disk_gib == 100
    has_both_sizes = [f"{guest_gib} GiB" in text and "100 GiB" in text for text in vm.remarks]
    assert has_both_sizes == [True] * is_reported


@pytest.mark.parametrize("headers", ["VHD Size GB,VHD Current Size GB", "VHDMaxGB,VHDActualGB"])
@pytest.mark.parametrize(("file_size", "is_reported"), [(810, False), (1300, True)])
def test_ignored_column_is_compared_with_the_imported_size(headers, file_size, is_reported):
    rows = f'LEDGER,8,96,"1,200",{file_size}\nPRINT,2,4,60,30'

    inventory = read(f"VM,vCPU,Memory GB,{headers}\n{rows}")

    assert sizes(inventory) == [(8, 96, 1200), (2, 4, 60)]
    assert bool(inventory.size_warnings) == is_reported
