"""Tests for importing measured VM and host utilization from Live Optics and Azure Migrate."""

import pytest

from planner.engine.importers.vms.inventory import SourceHost, SourceUse
from tests.importers.vms.reading import read, table
from tests.support.workbooks import workbook

LIVE_OPTICS = {
    "Details": table("Project ID,42", "Project Name,Move"),
    "ESX Hosts": table(
        "Host Name,Cluster,Manufacturer,Model,CPU Sockets,CPU Cores,CPU Threads,CPU Description,"
        "CPU Clock Speed (GHz),Memory (KiB),Guest VM Count",
        "esx1,PROD,Dell,R740,2,32,64,Xeon Gold,2.3,268435456,1",
    ),
    "ESX Performance": table(
        "Host,Peak CPU %,Average CPU %,Peak Memory (MiB),Average Memory (MiB),Peak IOPS,95% IOPS",
        "esx1,80.5,35,204800,102400,9000,4200",
    ),
    "VMs": table(
        "MOB ID,VM Name,Power State,VM OS,Virtual CPU,Provisioned Memory (MiB),"
        "Virtual Disk Size (MiB),Virtual Disk Used (MiB),Host,Datacenter",
        "vm-1,sql,poweredOn,Windows Server 2019,4,16384,102400,51200,esx1,DC",
        "vm-2,web,poweredOn,Ubuntu Linux,2,4096,40960,10240,esx1,DC",
    ),
    "VM Performance": table(
        "MOB ID,VM Name,Host,Peak vCPU %,Average vCPU %,Peak Memory (MiB),Avg Memory (MiB),"
        "Peak IOPS,Average IOPS",
        "vm-1,sql,esx1,95,40,12288,8192,2500,300",
    ),
}


def test_live_optics_vms_get_average_and_peak_utilization():
    sql, web = read(workbook(LIVE_OPTICS)).machines

    assert sql.use == SourceUse(
        cpu_percent=40,
        memory_gib=8,
        iops=300,
        peak_cpu_percent=95,
        peak_memory_gib=12,
        peak_iops=2500,
    )
    assert (sql.used_gib, sql.memory_gib) == (50, 16)
    assert (web.use, web.used_gib) == (None, 10)


def test_live_optics_hosts_get_utilization_with_95th_percentile():
    assert read(workbook(LIVE_OPTICS)).hosts == (
        SourceHost(
            "esx1",
            "PROD",
            "Dell",
            "R740",
            "Xeon Gold",
            sockets=2,
            cores=32,
            ghz=2.3,
            memory_gib=256,
            vms=1,
            use=SourceUse(
                cpu_percent=35,
                memory_gib=100,
                peak_cpu_percent=80.5,
                peak_memory_gib=200,
                peak_iops=9000,
                iops_95=4200,
            ),
        ),
    )


def test_live_optics_csv_files_give_same_result_as_workbook():
    texts = ["\n".join(",".join(row) for row in LIVE_OPTICS[name]) for name in LIVE_OPTICS]

    found = read(*texts[1:])

    assert (found.machines, found.hosts) == (
        read(workbook(LIVE_OPTICS)).machines,
        read(workbook(LIVE_OPTICS)).hosts,
    )


def test_live_optics_memory_percentages_are_converted_to_gib():
    performance = table(
        "MOB ID,VM Name,Host,Peak vCPU %,95% vCPU %,Peak Memory %,95% Memory %,Avg Memory %",
        "vm-1,sql,esx1,95,60,75,60,50",
    )

    found = read(workbook({**LIVE_OPTICS, "VM Performance": performance}))

    assert found.machines[0].use == SourceUse(
        peak_cpu_percent=95,
        cpu_95_percent=60,
        peak_memory_gib=12,
        memory_95_gib=9.6,
        memory_gib=8,
    )


@pytest.mark.parametrize(
    ("details", "measured"),
    [
        (["Date,2026-06-04 03:54:24"], "until 4 June 2026"),
        (["Duration,7 days", "Date,46177.59"], "7 days until 4 June 2026"),
        (["Date,03/04/2026 12:00:00"], "until 03/04/2026"),
        ([], ""),
    ],
)
def test_live_optics_measurement_period_is_read_from_details(details, measured):
    found = read(workbook({**LIVE_OPTICS, "Details": table("Project ID,42", *details)}))

    assert found.measured == measured


def test_live_optics_servers_sheet_is_imported_as_physical_servers():
    servers = table(
        "Server Name,OS,CPU Sockets,CPU Cores,Net Clock Speed (GHz),Memory (KiB),"
        "Peak Memory Usage (KiB),Local Capacity (GiB),Used Capacity (GiB),Peak CPU Percentage",
        "fs1,Windows Server 2016,2,16,33.6,67108864,33554432,4000,1500,45",
    )
    disks = table("Server Name,Device Name,Capacity (GiB)", "fs1,C:,4000")
    sheets = {"Details": table("Project ID,42"), "Servers": servers, "Server Disks": disks}

    (server,) = read(workbook(sheets)).machines

    assert (server.name, server.vcpus, server.memory_gib) == ("fs1", 16, 64)
    assert (server.together_gib, server.traits) == (1500, ("physical",))
    assert server.use == SourceUse(peak_cpu_percent=45, peak_memory_gib=32)


def test_live_optics_utilization_is_merged_into_rvtools_vms():
    info = table("VM,Powerstate,Template,CPUs,Memory,VM ID", "sql,poweredOn,False,4,16384,vm-1")

    found = read(workbook({"vInfo": info}), workbook(LIVE_OPTICS))

    assert [vm.name for vm in found.machines if not vm.left_out] == ["sql", "web"]
    assert found.machines[0].use.peak_memory_gib == 12


MICROSOFTS_TEMPLATE = (
    "*Server name,IP addresses,*Cores,*Memory (In MB),*OS name,OS version,OS architecture,"
    "Server type,Hypervisor,CPU utilization percentage,Memory utilization percentage,"
    "Network adapters,Network In throughput,Network Out throughput,Boot type,Number of disks,"
    "Storage in use (In GB),Disk 1 size (In GB),Disk 1 read throughput (MB per second),"
    "Disk 1 write throughput (MB per second),Disk 1 read ops (operations per second),"
    "Disk 1 write ops (operations per second)"
)
MICROSOFTS_DOCUMENTATION = (
    "Server name,IP address,Cores,Memory,OS name,OS version,OS architecture,Server type,"
    "Hypervisor,CPU utilization percentage,Memory utilization percentage,Total disks read ops,"
    "Network In throughput,Network Out throughput,Firmware type,Number of disks,Storage in use,"
    "Disk 1 size,Disk 1 read throughput,Disk 1 write throughput,Disk 1 read ops,Disk 1 write ops"
)


@pytest.mark.parametrize(
    "headers",
    [MICROSOFTS_TEMPLATE, MICROSOFTS_TEMPLATE.replace("*", ""), MICROSOFTS_DOCUMENTATION],
    ids=["template", "without stars", "documentation"],
)
def test_azure_migrate_header_variants_are_all_recognized(headers):
    found = read(
        f"{headers}\n"
        "web,10.0.0.1,4,8192,Windows Server 2019,10,x64,Virtual,VMware,35,50,1,2,3,UEFI,1,60,100,"
        "5,6,50,20\n"
        "db,10.0.0.2,16,65536,Windows Server 2016,10,x64,Physical,,55,80,2,3,4,BIOS,1,900,1500,"
        "5,6,50,20\n"
    )
    web, db = found.machines

    assert found.source == "Azure Migrate"
    assert (web.vcpus, web.memory_gib, web.generation, web.used_gib) == (4, 8, 2, 60)
    assert web.use == SourceUse(cpu_percent=35, memory_gib=4, iops=70)
    assert [[disk.size_gib for disk in vm.disks] for vm in (web, db)] == [[100], [1500]]
    assert (web.traits, db.traits, db.generation) == ((), ("physical",), 1)


def test_azure_migrate_vm_gets_all_disks_and_summed_iops():
    (web,) = read(
        "*Server Name,*Cores,*Memory (In MB),*OS name,Boot type,CPU utilization percentage,"
        "Memory utilization percentage,Number of disks,Storage in use (In GB),Disk 1 size (In GB),"
        "Disk 1 read ops (operations per second),Disk 1 write ops (operations per second),"
        "Disk 2 size (In GB),Disk 2 read ops (operations per second)\n"
        "web,4,8192,Windows Server 2019,UEFI,35,50,2,60,100,50,20,200,5\n"
    ).machines

    assert (web.vcpus, web.memory_gib, web.generation) == (4, 8, 2)
    assert [disk.size_gib for disk in web.disks] == [100, 200]
    assert (web.used_gib, web.use) == (60, SourceUse(cpu_percent=35, memory_gib=4, iops=75))
