"""Tests for importing VM lists written by users or tools, and for reporting ambiguous values."""

import pytest

from planner.engine import sandbox
from planner.engine.importers.left_out import IS_HEADER_ROW, IS_NAMELESS, IS_ONLY_A_NAME, IS_TOTAL
from planner.engine.importers.vms.merge import merge_inventory
from planner.engine.importers.vms.rvtools_vms import IS_SECONDARY
from planner.engine.importers.vms.selection import ImportChoices
from tests.importers.vms.reading import disks, read, sizes
from tests.support.builders import a_plan
from tests.support.workbooks import sheet, workbook

INFO = "VM,Powerstate,Template,CPUs,Memory,Disks,Provisioned MiB,VM ID\n"


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ('Name,Disk (GB)\nfs1,"1,200"\nfs2,"3,500"', [[1200], [3500]]),
        ('Name,Disk (GB)\nfs1,"1,200.5"\nfs2,"3,500"', [[1200.5], [3500]]),
        ("Name;Platte (GB)\nfs1;1.200\nfs2;80", [[1200], [80]]),
        ("Name;RAM (GB);Platte (GB)\nfs1;8,5;1.200", [[1200]]),
        ("Name\tDisk (GB)\nfs1\t1'200", [[1200]]),
        ("Nom;Disque (Go)\nfs1;1\u202f200", [[1200]]),
        ("Name;Disk (TB)\nfs1;1,5", [[1536]]),
        ('Name,Disks (GB)\nfs1,"40, 250"\nfs2,"40\n250"\nfs3,40/250\nfs4,40 250', [[40, 250]] * 4),
        ("Name,Disk 1 (GB),Disk 2 (GB),Disk 3 (GB)\nfs1,40,250,", [[40, 250]]),
        ("Name,Disk GB,Disk GB\nfs1,40,250", [[40, 250]]),
        ("Name,Disks,Storage GB\nfs1,3,290", [[290]]),
        ("Name,vCPUs,Disks\nfs1,2,3", [[None, None, None]]),
        ("Name,Disks\nfs1,40\nfs2,250", [[40], [250]]),
        ("Name,RAM,Disk\nfs1,8,40\nfs1,8,250\nfs2,8,40", [[40, 250], [40]]),
        ('Name,Disks GB\nfs1,"40,250"', [[40, 250]]),
        ("Name,Disk\nfs1,40960\nfs2,256000", [[40], [250]]),
        ("Name,Data,\n,Disk 1 (GB),RAM (GB)\nfs1,40,8", [[40]]),
        ("Name,RAM,Disk\n,(MB),(TB)\nfs1,8192,2", [[2048]]),
        ("Name,RAM,Disk\nfs1,8,40\nfs1,,250", [[40, 250]]),
        ("Name,Disk 1,Disk 2\nfs1,40,5", [[40, 5]]),
        ("Name,Disks,Disk 1 GB,Total disk GB\nfs1,2,40,290\nfs2,2,40,", [[290], [40]]),
        ("Name,RAM,Disk 1,Disk 2\nfs1,8,40,0\nfs2,8,0,-\nfs3,8,n/a,none", [[40], [], []]),
    ],
    ids=[
        "commas by the delimiter",
        "commas by the column",
        "points by the delimiter",
        "points by another column",
        "apostrophes",
        "narrow blanks",
        "decimal comma",
        "several in a cell",
        "numbered columns",
        "one head twice",
        "count of disks",
        "count alone",
        "sizes without a unit",
        "a row for each disk",
        "commas without blanks",
        "MiB without a unit",
        "groups above the heads",
        "units below the heads",
        "a row with a disk alone",
        "a small second disk",
        "the sum of more disks than are listed",
        "no disk",
    ],
)
def test_disk_sizes_are_parsed_in_every_supported_notation(text, expected):
    assert disks(read(text)) == expected


def test_import_adds_note_when_it_infers_thousands_separator_from_csv_delimiter():
    assert read('Name,Disk (GB)\nfs1,"1,200"\nfs2,"3,500"').notes[-1] == (
        "“1,200” in the “Disk (GB)” column was interpreted as 1200 GiB, which is the usual "
        "meaning in files that are separated by commas."
    )


def test_ambiguous_memory_value_is_left_unset_with_remark():
    found = read("Name\tMemory (GB)\na\t1,500\nb\t16").machines

    assert [each.memory_gib for each in found] == [None, 16]
    assert found[0].remarks == (
        'The Memory (GB) value was not set: "1,500" could mean 1500 or 1.5. Enter the value that '
        "you intended",
    )


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("Name,CPU,RAM\na,4 vCPU,16384\nb,1,512", [("a", 4, 16), ("b", 1, 0.5)]),
        ("Hostname,Cores,RAM (MB)\na,4,16384", [("a", 4, 16)]),
        ("Rechnername;Kerne;Arbeitsspeicher in GB\na;4;16,5", [("a", 4, 16.5)]),
        (
            '"Name","PowerState","NumCpu","MemoryMB","MemoryGB"\n"a","PoweredOff","4","2048","2"',
            [("a", 4, 2)],
        ),
        ("Name,CPUCount,Memory,TotalSize\na,4,4096,42949672960", [("a", 4, 4)]),
    ],
    ids=["no unit", "Hostname", "German", "PowerCLI", "SCVMM"],
)
def test_vcpus_and_memory_are_read_under_common_headers(text, expected):
    assert sizes(read(text)) == expected


AZURE = "*Server Name,IP addresses,*Cores,*Memory (In MB),*OS name,Number of disks,"
AZURE += "Disk 1 size (In GB),Disk 2 size (In GB)\napp,10.1.0.4/24,8,32768,Windows,2,127,512"


def test_azure_migrate_csv_yields_sizes_disks_and_ip_address():
    found = read(AZURE)

    assert sizes(found) == [("app", 8, 32)]
    assert disks(found) == [[127, 512]]
    assert found.machines[0].nics[0].address == "10.1.0.4"


@pytest.mark.parametrize("name", ["Total", "TOTAL: 2 VMs", "Total (2)", "Summe GB", "\u03a3"])
def test_totals_row_and_nameless_row_are_listed_as_left_out(name):
    found = read(f"Name,vCPUs,Memory GB\na,2,8\nb,2,8\n{name},4,16\n,4,16")

    joined = merge_inventory(a_plan(), found, ImportChoices())

    assert [vm.name for vm in joined.plan.vms] == ["a", "b"]
    assert [line.reason for line in joined.lines] == ["", "", IS_TOTAL, IS_NAMELESS]


def test_totals_row_is_detected_by_label_outside_name_column():
    found = read("No,Name,vCPUs\n1,a,2\n2,b,2\nTotal,2,4")

    assert [(each.name, each.left_out) for each in found.machines][2:] == [("Total", IS_TOTAL)]


def test_ambiguous_comma_in_disk_size_leaves_size_unset_with_remark():
    found = read("Name;Disks GB\na;60,128").machines[0]

    assert [disk.size_gib for disk in found.disks] == [None]
    assert "could mean 60128 or 60.1280 or 60; 128" in found.remarks[0]


def test_implausibly_large_memory_gets_remark_to_check_unit():
    found = read("Name,RAM (GB)\na,8192\nb,1024").machines

    assert found[0].remarks == (
        "8,192 GiB is an unusually large amount of memory. Check the unit of the “RAM (GB)” column",
    )
    assert found[1].remarks == ()


def test_heading_and_footnote_rows_are_listed_as_left_out():
    found = read("Name,vCPUs,Memory GB\nProduction,,\na,2,8\n\n* estimated,,")

    assert [(each.name, each.left_out) for each in found.machines] == [
        ("Production", IS_ONLY_A_NAME),
        ("a", ""),
        ("* estimated", IS_ONLY_A_NAME),
    ]


def test_vms_from_several_sheets_get_sheet_name_as_cluster():
    headers = ["Name", "Memory (GB)"]
    found = read(
        workbook({"Berlin": [headers, ["a", 8]], "Bonn": [headers, ["b", 4], ["c", 2.125]]})
    )

    assert [(each.name, each.cluster, each.memory_gib) for each in found.machines] == [
        ("a", "Berlin", 8),
        ("b", "Bonn", 4),
        ("c", "Bonn", 2.125),
    ]
    assert found.notes[0] == "VMs were found on several sheets: Berlin (1), Bonn (2)."


def test_workbook_with_two_vinfo_sheets_is_rejected_naming_both():
    info = [line.split(",") for line in f"{INFO}a,poweredOn,False,2,8192,1,20480,1".split("\n")]

    with pytest.raises(sandbox.Refusal, match="on the East and West sheets"):
        read(workbook({"East": info, "West": info}))


def test_other_sheets_are_still_imported_when_one_sheet_is_named_vms():
    rows = [["Name", "RAM (GB)"], ["a", 8]]

    assert len(read(workbook({"VMs": rows, "More": rows})).machines) == 2


def test_missing_live_optics_columns_are_named_in_note():
    found = read("VM Name,VM OS,Virtual Disk Size (MiB),Power State,Template\na,Linux,81920,,False")

    assert (found.source, disks(found)) == ("Live Optics", [[80]])
    assert found.notes == (
        (
            "Some values were not set because these columns are missing: Virtual CPU, Provisioned "
            "Memory (MiB)."
        ),
        "Live Optics exports do not include individual disks, NICs or VLANs.",
    )


@pytest.mark.parametrize(
    "text",
    [
        "Name,vCPUs,RAM,VLAN\n,-,GB,\na,\uff14,16.5,10.0",
        "Name,vCPUs,RAM\uff08GB\uff09,VLAN\na,4,16.5,10",
        "Report of May\n\nName,vCPUs,RAM (GB),VLAN\na,4.0,16.50,10",
    ],
    ids=["units below the heads", "full-width signs", "a title"],
)
def test_unit_rows_titles_and_full_width_characters_are_tolerated(text):
    found = read(text)

    assert sizes(found) == [("a", 4, 16.5)]
    assert found.machines[0].nics[0].vlan == 10


def test_non_numeric_vcpu_count_in_vinfo_gets_remark():
    found = read(f"{INFO}a,poweredOn,False,n/a,8192,1,20480,1")

    assert found.machines[0].remarks == ('The vCPUs value was not set: "n/a" is not a number',)


def test_totals_and_note_rows_below_vinfo_are_left_out():
    found = read(f"{INFO}a,poweredOn,False,2,8192,1,20480,1\nTotal,,,2,8192,1,20480,\nMay\n,,,,,1")

    assert [each.left_out for each in found.machines] == ["", IS_TOTAL, IS_ONLY_A_NAME, IS_NAMELESS]


@pytest.mark.parametrize(
    ("headers", "row"),
    [
        ("Name,vCPUs,RAM GB", "a,2,8"),
        (INFO.strip(), "a,poweredOn,False,2,8192,1,20480,1"),
        ("Name,VM Id,Host Name,Cluster Name,Processor Count,State", "a,1,h,c,2,Running"),
    ],
    ids=["list", "RVTools", "HyperVToolsX"],
)
def test_repeated_header_row_is_not_imported_as_vm(headers, row):
    found = read("\n".join([headers, row, headers, row.replace("a", "b", 1)]))

    assert [each.left_out for each in found.machines] == ["", IS_HEADER_ROW, ""]


def test_vm_called_name_is_not_mistaken_for_header_row():
    assert read("Name,vCPUs\nName,2").machines[0].left_out == ""


def test_hidden_rows_are_imported_and_counted_in_note():
    rows = [["Name", "RAM (GB)"], ["a", 8], ["b", 8], ["c", 8]]
    found = read(workbook({"VMs": sheet(rows, hidden=(1, 3, 4, 9))}))

    assert len(found.machines) == 3
    assert found.notes[0].startswith(
        "The import includes 2 hidden rows from the “VMs” sheet, possibly hidden by a filter"
    )


def test_vm_row_number_matches_row_in_workbook():
    rows = [[None], [None], [None, "Name", "RAM (GB)"], [None, "a", 8]]

    assert read(workbook({"VMs": rows})).machines[0].row == 4


def test_vm_missing_from_vdisk_gets_disk_size_from_vinfo():
    info = f"{INFO}on,poweredOn,False,2,8192,1,110592,1\noff,poweredOff,False,2,8192,1,102400,2"
    vdisk = "VM,VM ID,Disk,Capacity MiB,Raw,Thin\non,1,Hard disk 1,102400,False,True"
    found = read(f"{info}\nbare,poweredOff,False,2,8192,0,4332,3", vdisk)

    assert disks(found) == [[100], [100], []]
    assert found.machines[1].remarks == (
        (
            "The disk size from the vInfo sheet was used because the vDisk sheet lists no disks "
            "for this VM"
        ),
    )


def test_fault_tolerance_secondary_vm_is_left_out():
    rows = "erp,poweredOn,False,4,16384,1,1\nerp,poweredOn,False,4,16384,2,2\na,poweredOn,,2,1,3,0"
    found = read(f"VM,Powerstate,Template,CPUs,Memory,VM ID,FT Role\n{rows}")

    assert [each.left_out for each in found.machines] == ["", IS_SECONDARY, ""]


@pytest.mark.parametrize("header", ["Guest OS", "Betriebssystem", "OS"])
def test_guest_os_is_read_from_vinfo_under_alternative_headers(header):
    text = f"VM,Powerstate,Template,CPUs,Memory,{header},VM ID\na,poweredOn,False,2,8192,Debian,1"

    assert read(text).machines[0].guest_os == "Debian"


@pytest.mark.parametrize(
    ("text", "state"), [("Ein", "on"), ("\u00c9teint", "off"), ("ausgeschaltet", "off")]
)
def test_german_and_french_power_states_are_recognized(text, state):
    assert read(f"Name,CPU,Status\na,2,{text}").machines[0].power == state


@pytest.mark.parametrize(
    ("headers", "vcpus"),
    [
        ("Sockets,Cores", 8),
        ("Sockets,Cores per socket", 8),
        ("Sockel,Kerne je Sockel", 8),
        ("Sockets,vCPUs", 4),
        ("Sockets,vCores", 4),
        ("Sockets,Total cores", 4),
        ("CoresPerSocket,NumCpu", 4),
        ("Colour,Cores per socket", None),
    ],
)
def test_vcpus_are_sockets_times_cores_unless_total_is_given(headers, vcpus):
    found = read(f"VM,{headers},RAM GB\nDC01,2,4,8")

    assert found.machines[0].vcpus == vcpus
    assert any("2 sockets x 4 = 8 vCPUs" in note for note in found.notes) == (
        headers == "Sockets,Cores"
    )


def test_decimal_commas_are_not_treated_as_delimiters():
    found = read("Name;RAM GB;Disk GB\na;8,5;40,5\nb;16,5;80,5")

    assert sizes(found) == [("a", None, 8.5), ("b", None, 16.5)]


@pytest.mark.parametrize(
    ("power", "used_mib", "used_gib"),
    [("poweredOn", 30720, 14), ("poweredOff", 30720, 30), ("poweredOn", 10240, 10)],
)
def test_used_space_excludes_the_swap_file_if_it_can_contain_one(power, used_mib, used_gib):
    headers = "VM,Powerstate,CPUs,Memory,Provisioned MiB,In Use MiB"

    (vm,) = read(f"{headers}\na,{power},2,16384,36864,{used_mib}").machines

    assert vm.used_gib == used_gib


def test_disk_size_without_vdisk_is_the_provisioned_space():
    found = read(
        f'{INFO}a,poweredOn,False,2,8192,2,"110,592",1\nb,poweredOff,False,2,8192,2,40960,2'
    )

    assert disks(found) == [[108], [40]]
    assert "snapshots and swap files" in found.notes[0]
