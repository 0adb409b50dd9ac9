"""Tests that a VM import reports what it read, and that it neither guesses nor drops silently."""

import pytest

from planner.engine.importers.left_out import IS_TOTAL
from tests.importers.cells import formatted
from tests.importers.vms.reading import VDISK, VINFO, disks, read, refusal, remarks, sizes, table
from tests.importers.vms.uploads import SHEETS
from tests.support.workbooks import sheet, workbook

GIB = 1024**3


def test_report_lists_used_columns_ignored_columns_and_remarks():
    report = read("Host name,CPU,RAM MB,Disk GB,Owner,\na,2,8192,x,Ann,spare\nTotal,2,8192").report

    assert [(each.header, each.meaning) for each in report.used] == [
        ("Host name", "Name"),
        ("CPU", "vCPUs"),
        ("RAM MB", "Memory (MiB)"),
        ("Disk GB", "Disks (GiB)"),
    ]
    assert report.ignored == ("Owner", "Column F (no header)")
    assert [(each.row, each.text.partition(" must be")[0]) for each in report.remarks] == [
        (2, 'a: The Disk GB value was not set: "x"'),
        (3, "“Total” was skipped: Row of totals."),
    ]


def test_report_of_an_export_covers_its_other_sheets():
    info = [[*row, "x" if number else "Annotation"] for number, row in enumerate(VINFO)]
    vdisk = [*VDISK, ["gone", "Hard disk 1", "#REF!", "True", "", "vm-9", "A"]]
    found = read(workbook({"vInfo": info, "vDisk": vdisk, "vCD": [["VM"]]}))

    assert found.report.ignored == ("Annotation", "vCD sheet")
    assert found.report.used[-1].header.startswith("vDisk sheet (VM, Disk, Capacity MiB, Thin")
    assert "“#REF!” in row 5 of the vDisk sheet" in remarks(found)
    assert "1 disk that belongs to no VM" in remarks(found)


def test_sheets_and_files_that_were_not_read_are_named():
    rows = [["Name", "vCPUs"], ["a", 2]]

    assert "More sheet" in read(workbook({"One": rows, "More": [["b", 2]]})).report.ignored
    assert "“File 2” was not read" in remarks(read("Name,vCPUs\na,2", "b,2"))


@pytest.mark.parametrize(
    ("text", "vcpus", "has_remark"),
    [
        ("Processors,Cores per processor\na,2,8", 16, False),
        ("CPUs,Cores/CPU\na,4,4", 16, False),
        ("Prozessoren,Kerne pro Prozessor\na,2,8", 16, False),
        ("Number of CPUs,Cores per socket\na,2,8", 16, True),
        ("vCPUs,Cores per vCPU\na,2,2", 4, False),
        ("CPUs,Cores per socket\na,8,4", 8, True),
        ("NumCpu,CoresPerSocket\na,8,4", 8, False),
        ("vCPUs,Cores per CPU\na,8,4", 8, False),
        ("CPUs,Sockets,Cores per socket\na,8,2,4", 8, False),
        ("CPUs,Cores per CPU,Total cores\na,2,8,16", 16, False),
        ("CPUs,Cores\na,2,16", 16, True),
        ("# CPU,CPU model\na,2,Xeon", 2, False),
        ("Total CPU\na,2", 2, False),
        ("Physical CPUs,Cores per CPU\na,2,8", 16, False),
        ("CPU count,Cores each\na,2,8", 16, True),
        ("Cores,Processors\na,16,2", 16, False),
    ],
)
def test_processors_are_multiplied_by_their_cores(text, vcpus, has_remark):
    found = read(f"Name,{text}")

    assert found.machines[0].vcpus == vcpus
    assert ("interpreted" in remarks(found)) == has_remark


def test_get_vm_export_with_all_properties_is_read_without_false_alarms():
    found = read(
        "ParentCheckpointId,VMName,State,Status,MemoryAssigned,MemoryMaximum,MemoryStartup,"
        "ProcessorCount,HardDisks,Name,ComputerName\n"
        f",a,Running,Operating normally,{4 * GIB},{1024 * GIB},{4 * GIB},2,System.Object[],a,HV1"
    )

    assert sizes(found) == [("a", 2, 4)]
    assert (found.machines[0].remarks, found.machines[0].use) == ((), None)
    assert {"MemoryMaximum", "HardDisks"} < {*found.report.ignored}


@pytest.mark.parametrize("header", ["Snapshot", "Tools version", "Peak CPU %", "Template"])
def test_list_is_not_mistaken_for_a_detail_sheet(header):
    assert sizes(read(f"VM Name,Power state,vCPUs,RAM GB,{header}\na,on,2,8,")) == [("a", 2, 8)]


def test_sizes_may_have_as_many_decimals_as_powercli_writes():
    found = read("Name;UsedSpaceGB;ProvisionedSpaceGB\na;0," + "5" * 28 + ";96,25" + "0" * 25)

    assert (found.machines[0].used_gib, disks(found)) == (0.56, [[96.25]])


NUTANIX = {
    "Metadata": table("Collector Version", "5.1"),
    "vHosts": table("Host Name,CPUs,CPU Cores,Memory Size", "esx,2,32,256"),
    "vCPU": table("VM Name,Power State,vCPUs,Peak %", "a,poweredOn,2,50"),
    "vDisk": table("VM Name,Disk,Capacity (MiB)", "a,Hard disk 1,81920"),
}


def test_nutanix_collector_workbook_is_read_from_its_vm_list():
    listed = table(
        "VM Name,Power State,Template,vCPUs,Memory (MiB),Capacity (MiB),Consumed (MiB)",
        "a,poweredOff,False,2,8192,81920,20480",
    )
    found = read(workbook({**NUTANIX, "vmList": listed}))

    assert (found.source, sizes(found), disks(found)) == (
        "Nutanix Collector",
        [("a", 2, 8)],
        [[80]],
    )
    assert (found.machines[0].power, found.machines[0].used_gib) == ("off", 20)
    assert "Nutanix Collector" in refusal(workbook(NUTANIX))


def test_merged_cell_applies_to_every_vm_that_it_spans():
    rows = [["Name", "vCPUs", "Cluster"], ["a", 2, "PROD"], ["b", 2], ["c", 2]]
    merged = '<mergeCells><mergeCell ref="C2:C3"/></mergeCells></worksheet>'

    found = read(workbook({"List": sheet(rows).replace("</worksheet>", merged)}))

    assert [each.cluster for each in found.machines] == ["PROD", "PROD", ""]


def test_disk_labels_are_not_read_as_sizes():
    assert disks(read("VM Name,Disk,Capacity (MiB)\na,Hard disk 1,81920")) == [[80]]


def test_unreadable_usage_gets_a_remark_in_text_and_in_workbooks():
    rows = [["Name", "Cores", "Disks in use (GiB)", "CPU peak %"], ["a", 4, "#REF!", "high"]]

    for data in (formatted({"List": rows}), "\n".join(",".join(map(str, row)) for row in rows)):
        assert [each.split('"')[1] for each in read(data).machines[0].remarks] == ["high", "#REF!"]


@pytest.mark.parametrize(
    ("cells", "percent", "asks"),
    [
        ("0.6,0.9", None, True),
        ("0.6%,0.9%", 0.6, False),
        ("0.6,12", 0.6, False),
        ("0,0", 0, False),
    ],
)
def test_utilization_that_may_be_a_fraction_is_not_used(cells, percent, asks):
    found = read(f"Name,vCPUs,CPU average %,CPU peak %\na,4,{cells}")

    assert getattr(found.machines[0].use, "cpu_percent", None) == percent
    assert ("could mean 60% or 0.6%" in remarks(found)) == asks


def test_assigned_memory_counts_if_it_exceeds_the_startup_memory():
    listed = read("Name,MemoryAssigned (MB),MemoryStartup (MB)\na,12288,1024\nb,0,4096")
    info = table(
        "Name,VM Id,Host Name,Cluster Name,Processor Count,Memory Startup (GB),"
        "Memory Assigned (GB)",
        "a,1,hv1,HVC,2,1,12",
        "b,2,hv1,HVC,2,4,0",
    )

    for found in (listed, read(workbook({**SHEETS, "vInfo": info}))):
        assert [each.memory_gib for each in found.machines] == [12, 4]
        assert [each.remarks for each in found.machines] == [
            ("The assigned memory (12 GiB) was used because it exceeds the 1 GiB at startup",),
            (),
        ]


def test_max_cpu_is_a_peak_but_max_memory_is_a_limit():
    vm = read("Name,Assigned RAM (GB),Startup RAM (GB),Max CPU,Max memory\na,24,2,80,64").machines[
        0
    ]

    assert (vm.memory_gib, vm.use.peak_cpu_percent, vm.use.peak_memory_gib) == (24, 80, None)


def test_vms_named_like_totals_are_kept():
    names = ["SUM01", "count1", "Total02", "SUMSERVER", "Summe 01", "AnzahlVM"]
    found = read("\n".join(["Name,vCPUs", *(f"{name},2" for name in names), "Total 6,12"]))

    assert [each.left_out for each in found.machines] == [""] * len(names) + [IS_TOTAL]


def test_rvtools_sheets_with_database_headers_match_those_with_short_ones():
    rows = {
        "vHost": ["esx,2,32,2600,262144,40,50,1"],
        "vDatastore": ["ds1,False,1048576,524288,3"],
        "vCluster": ["PROD,3"],
        "vSnapshot": ["WEB01,100,vm-1"],
        "vTools": ["WEB01,toolsNotRunning,1,vm-1"],
    }
    short = {
        "vHost": "Host,# CPU,# Cores,Speed,# Memory,CPU usage %,Memory usage %,# VMs",
        "vDatastore": "Name,SIOC enabled,Capacity MiB,In Use MiB,# Hosts",
        "vCluster": "Name,NumHosts",
        "vSnapshot": "VM,Size MiB (total),VM ID",
        "vTools": "VM,Tools,Required Version,VM ID",
    }
    long = {
        "vHost": "Name,NumCpu,NumCpuCores,CpuMhz,MemorySize,OverallCpuUsage,OverallMemoryUsage,VMs",
        "vDatastore": "Name,SIOCFlag,Capacity,InUse,NumberofHosts",
        "vCluster": "Name,NumHosts",
        "vSnapshot": "VMName,SizeTotal,ObjectID",
        "vTools": "VMName,Tools,RequiredVersion,ObjectID",
    }
    long = {name: name + text.replace(",", f",{name}") for name, text in long.items()}
    one, other = (
        read(workbook({"vInfo": VINFO} | {name: table(each[name], *rows[name]) for name in rows}))
        for each in (short, long)
    )

    assert other.hosts[0].cores == 32
    for part in ("machines", "hosts", "datastores", "clusters"):
        assert getattr(other, part) == getattr(one, part)


@pytest.mark.parametrize(
    ("text", "cause"),
    [
        ("Name,vCPUs\n,\n", "has headers but no rows"),
        ("\nName ProcessorCount\n---- --------------\na                 4", "aligned with spaces"),
        ("Name      vCPUs   RAM GB\na         4       16", "aligned with spaces"),
        ("Name           : a\nProcessorCount : 4\n", "List Hyper-V VMs with their disks"),
        ("Asset,vCPUs,RAM GB\na,2,8", "VM names was recognized. The headers are “Asset”"),
        ("Name,Owner\na,Ann", "No column for vCPUs, memory or disk size"),
        ("Name,vCPUs\n,2", "column of VM names is empty"),
        ("a,2,8,80\nb,2,8,80", "no header row"),
        ("Name,a,b\nvCPUs,2,4\nRAM GB,8,8", "one column per VM"),
        ("Note,\n" * 12 + "Name,vCPUs\na,2", "header row is row 13"),
        ("VM,Powerstate,Template,CPUs,Sockets\na,poweredOn,False,2,1", "vInfo"),
    ],
)
def test_refusal_names_the_cause(text, cause):
    assert cause in refusal(text)
