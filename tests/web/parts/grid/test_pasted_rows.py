"""Tests for pasting spreadsheet rows into grids: units, disks, headers and target cells.

Headers are recognized in English, German and French.
"""

import pytest
from django.http import QueryDict

from planner.engine.schema import Storage, VmDisk, Volume
from planner.models import Plan as PlanRow
from planner.services.plans.saving import create_plan
from planner.services.plans.stored_plan import snapshot
from planner.web.parts.grid import lists, storage_lists
from planner.web.parts.grid.matrix_paste import paste_into_matrix
from tests.support.builders import a_node, a_plan, a_vm
from tests.support.pages import form_data, tab_url
from tests.web.parts.grid.pasting import put

ROWS = "Review the changes, then save."


@pytest.mark.parametrize(
    ("spec", "text", "field", "value"),
    [
        (lists.VMS, "VM\tRAM (MB)\nA\t6144", "0-memory_gib", "6"),
        (lists.VMS, "VM\tMemory in MiB\nA\t1.536", "0-memory_gib", "1.5"),
        (lists.VMS, "VM\tMemory [KB]\nA\t4194304", "0-memory_gib", "4"),
        (lists.VMS, "VM\tDisk TB\nA\t1,5", "0-disks-size_gib", "1536"),
        (storage_lists.VOLUMES, "Name\tGr\u00f6\u00dfe (TB)\nCSV1\t12", "0-size_gib", "12288"),
        (lists.NICS, "Node\tNIC\tSpeed Mbit/s\nHV01\tL1\t25000", "0-speed_gbps", "25"),
        (lists.NODES, "Node\tRAM\nHV02\t0.5 TB", "0-memory_gib", "512"),
        (lists.VMS, "VM\tRAM\tDisk\n\tMB\tTB\nA\t8192\t2", "0-disks-size_gib", "2048"),
        (lists.VMS, "VM;RAM (GB);Disk GB\nA;8,5;60", "0-memory_gib", "8.5"),
        (lists.VMS, "VM\tRAM\tDisk GB\nA\t8\t0", "0-disks-size_gib", None),
        (lists.VMS, "VM\tGeneration\nA\tGen 2", "0-generation", "2"),
        (lists.NETWORKS, "Name\tVLAN\nLAN\tVLAN 12", "0-vlan", "12"),
    ],
)
def test_pasted_values_are_converted_using_unit_in_header_or_cell(spec, text, field, value):
    values, said = put(text, spec)

    assert values.get(field) == value
    assert said == [f"1 row was pasted. {ROWS}"]


def test_column_with_incompatible_unit_is_skipped_and_reported():
    values, said = put("VM\tRAM (Mbit/s)\tvCPUs\nA\t8\t2")

    assert "0-memory_gib" not in values
    assert values["0-vcpus"] == "2"
    assert (
        "The “RAM (Mbit/s)” column was skipped because its unit is Mbit/s instead of GiB." in said
    )


@pytest.mark.parametrize(
    "line",
    [
        "Name\tCPU\tRAM\tDisk",
        "VM\tvCPU\tMemory\tHard disk",
        "Rechnername\tKerne\tArbeitsspeicher\tFestplatte",
        "Nom\tC\u0153urs\tM\u00e9moire\tDisque",
        "Server name\tCores\tRAM\tStorage",
    ],
)
def test_english_german_and_french_headers_map_to_correct_columns(line):
    values, said = put(f"{line}\nSQL01\t8\t32\t200")

    fields = ("0-name", "0-count", "0-vcpus", "0-memory_gib", "0-disks-size_gib")
    assert [values[each] for each in fields] == ["SQL01", "1", "8", "32", "200"]
    assert said == [f"1 row was pasted. {ROWS}"]


def test_column_with_unknown_header_is_skipped_and_reported():
    values, said = put("Name\tCost centre\tCPU\nSQL01\t4711\t8")

    assert (values["0-name"], values["0-vcpus"]) == ("SQL01", "8")
    assert "4711" not in values.values()
    assert "Columns ignored: Cost centre" in said


def test_paste_is_rejected_when_no_header_is_recognized():
    text = "Cost centre\tPieces\nA\t3"

    values, said = put(text)

    assert values == {"total": "0", "text": text}
    assert said[0] == "Nothing was pasted because the header row has no “VM” column."


def test_pasted_sockets_and_cores_are_multiplied_into_vcpus():
    values, said = put("Name\tSockets\tCores\tRAM\nA\t2\t4\t8")

    assert values["0-vcpus"] == "8"
    assert any("2 sockets x 4 = 8 vCPUs" in each for each in said)
    assert not any("Columns ignored" in each for each in said)


def test_totals_row_and_disk_count_column_are_ignored():
    text = "Name\tDisks\tDisk GB\nA\t2\t160\nB\t3\t300\nSumme\t5\t460"

    values, said = put(text)

    assert [values[f"{index}-disks-size_gib"] for index in (0, 1)] == ["160", "300"]
    assert "2-name" not in values
    assert "“Summe” was skipped because it is a row of totals." in said


@pytest.mark.parametrize(
    ("spec", "header", "value", "field", "posted"),
    [
        (lists.NODES, "Maker", "Dell", "vendor", "Dell"),
        (lists.NODES, "Processor maker", "Intel", "processor_vendor", "intel"),
        (lists.NODES, "Baseboard controller address", "10.0.0.9", "management_address", "10.0.0.9"),
        (lists.NODES, "DEP on", "Yes", "processor_dep", "yes"),
        (lists.NETWORKS, "Carries", "Management", "purposes", "management"),
        (lists.NETWORKS, "Hosts register in DNS", "No", "dns_registration", "no"),
        (lists.SWITCHES, "Largest MTU, bytes", "9216", "max_mtu", "9216"),
        (lists.SWITCHES, "Data Center Bridging", "Yes", "dcb", "yes"),
        (lists.SITES, "Holds only the witness", "Yes", "witness_only", "on"),
        (lists.TEAMS, "Kind", "Maker's own tool", "kind", "vendor"),
        (lists.TEAMS, "Mode", "LACP", "mode", "lacp"),
        (lists.VMS, "How many alike", "3", "count", "3"),
        (lists.VMS, "Startup priority", "No automatic start", "priority", "no_auto_start"),
        (lists.VMS, "Guest operating system", "Windows 11", "guest_os", "Windows 11"),
        (storage_lists.VOLUMES, "LUN number", "4", "lun_id", "4"),
        (storage_lists.VOLUMES, "Share of the mirror, %", "20", "mirror_percent", "20"),
    ],
)
def test_legacy_headers_and_values_are_still_accepted(spec, header, value, field, posted):
    volume = Volume(name="V", resiliency="mirror_accelerated_parity")
    plan = a_plan(a_node("HV01"), storage=Storage(volumes=(volume,)))

    values, said = put(f"Name\t{header}\nA\t{value}", spec, plan)

    assert values[f"0-{field}"] == posted
    assert said == [f"1 row was pasted. {ROWS}"]


def test_rows_pasted_without_headers_are_mapped_to_columns_in_grid_order():
    values, _ = put("SQL01\t2\t8\t32")

    assert [values[f"0-{key}"] for key in ("name", "count", "vcpus", "memory_gib")] == [
        *("SQL01", "2", "8", "32")
    ]


def test_thousands_separator_is_inferred_from_other_values_in_column():
    values, said = put("Name\tDisk GB\nA\t1.500\nB\t80,5")

    assert [values[f"{index}-disks-size_gib"] for index in (0, 1)] == ["1500", "80.5"]
    assert len(said) == 1


def test_ambiguous_pasted_amount_is_reported_and_left_unconverted():
    values, said = put("Name\tRAM (GB)\nA\t2,048\nB\t8")

    assert values["0-memory_gib"] == "2,048 GB"
    assert (
        "“2,048” in the “RAM (GB)” column could mean 2048 or 2.0480. Enter the value that you "
        "intended."
    ) in said


def test_large_memory_values_without_unit_are_read_as_mib():
    values, said = put("Name\tRAM\nA\t8192\nB\t1024")

    assert [values["0-memory_gib"], values["1-memory_gib"]] == ["8", "1"]
    assert (
        "The “RAM” column does not specify a unit, so its values were interpreted as MiB." in said
    )


@pytest.mark.parametrize(
    ("spec", "text", "field", "value", "unit"),
    [
        (lists.NODES, "Node\tMemory\nHV02\t524288", "memory_gib", "512", "MiB"),
        (lists.NICS, "Node\tNIC\tSpeed\nHV01\tL1\t10000", "speed_gbps", "10", "Mbit/s"),
        (storage_lists.VOLUMES, "Name\tSize\nV1\t4398046511104", "size_gib", "4096", "bytes"),
    ],
)
def test_implausibly_large_pasted_number_without_unit_is_read_as_mib_mbit_or_bytes(
    spec, text, field, value, unit
):
    values, said = put(text, spec)

    assert values[f"0-{field}"] == value
    assert said[1].endswith(f"does not specify a unit, so its values were interpreted as {unit}.")


def test_dot_in_volume_size_is_read_as_thousands_separator():
    values, said = put("Volume\tSize (GB)\nV1\t1.500", storage_lists.VOLUMES)

    assert values["0-size_gib"] == "1500"
    assert "“1.500” in the “Size (GB)” column was interpreted as 1500." in said


def test_row_without_name_is_skipped_and_reported():
    values, said = put("Name\tRAM\nA\t8\nB\t8\n\t16")

    assert "2-memory_gib" not in values
    assert "The row “16” was skipped because it has no name." in said


def test_node_name_in_merged_spreadsheet_cell_applies_to_pasted_rows_below_it():
    plan = a_plan(a_node("HV01"), a_node("HV02"))

    values, _ = put("Server\tName\nHV01\tL1\n\tL2\nHV02\tL1", lists.NICS, plan)

    assert [values[f"{index}-owner"] for index in range(3)] == ["HV01", "HV01", "HV02"]
    assert [values[f"{index}-name"] for index in range(3)] == ["L1", "L2", "L1"]


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=a_plan(vms=(a_vm("OLD"),)), by=alice)


@pytest.mark.django_db
@pytest.mark.parametrize(
    ("text", "sizes"),
    [
        ('Name\tDisk (GB)\nNEW\t"80\n100"\n', [("System", 80), ("Disk 2", 100)]),
        (
            "Name\tDisks\nNEW\t2 x 60 GB + 1 TB\n",
            [("System", 60), ("Disk 2", 60), ("Disk 3", 1024)],
        ),
        ("Name\tDisk 1 (GB)\tDisk 2 (TB)\nNEW\t60\t2\n", [("System", 60), ("Disk 2", 2048)]),
    ],
)
def test_several_sizes_in_pasted_row_create_several_disks(sign_in, alice, row, text, sizes):
    web = sign_in(alice)
    address = tab_url(row.code, "vms")

    data = {**form_data(web.get(address)), "vms-text": text, "paste-vms": "1"}
    shown = web.post(address, data)
    saved = web.post(address, {**form_data(shown), "stay": "1"})

    assert saved.status_code == 302
    old, new = snapshot(PlanRow.objects.get(pk=row.pk)).vms
    assert old.disks == ()
    assert new.disks == tuple(VmDisk(name=name, size_gib=size) for name, size in sizes)


def test_rows_pasted_without_name_column_update_consecutive_rows_starting_at_selected_row():
    plan = a_plan(vms=(a_vm("A"), a_vm("B")))
    page = {"vms__total": "2", "vms__0__was": "A", "vms__0__name": "A", "vms__1__was": "B"}

    values, _ = put("RAM (MB)\n4096\n8192", plan=plan, vms__at="vms-0-vcpus", **page)

    assert [values["0-memory_gib"], values["1-memory_gib"]] == ["4", "8"]
    assert "0-vcpus" not in values


def test_fixed_size_grid_reports_pasted_rows_that_do_not_fit():
    plan = a_plan(a_node("HV01"), a_node("HV02"), storage=Storage(type="iscsi"))
    names = {"nodes__0__was": "HV01", "nodes__1__was": "HV02", "nodes__total": "2"}

    values, said = put(
        "iqn.a\niqn.b\niqn.c",
        storage_lists.NODE_STORAGE,
        plan,
        nodes__at="nodes-0-iscsi_initiator",
        **names,
    )

    assert [values[f"{index}-iscsi_initiator"] for index in (0, 1)] == ["iqn.a", "iqn.b"]
    assert said[1].startswith("1 row was skipped because this page has no more rows.")


@pytest.mark.parametrize(
    ("text", "start_cell", "addresses"),
    [
        ("10.0.0.1\n10.0.0.2", "meets-0-0-address", ["10.0.0.1", "", "10.0.0.2", ""]),
        ("Node\tB\nHV02\t10.0.0.2", "meets-0-0-address", ["", "", "", "10.0.0.2"]),
        ("HV02\t10.0.0.2\nHV01\t10.0.0.1", "meets-0-0-address", ["10.0.0.1", "", "10.0.0.2", ""]),
    ],
    ids=["in place", "by heads", "by names"],
)
def test_pasted_addresses_fill_matching_cells_of_interface_grid(text, start_cell, addresses):
    pasted, said = paste_addresses(text, start_cell)

    assert (pasted, said[1:]) == (addresses, [])


@pytest.mark.parametrize(
    ("text", "addresses", "skipped"),
    [
        ("v\tw\tx\ny\nz", ["v", "w", "y", ""], "“x” and “z”"),
        ("Node\tB\tC\nHV02\ta\tb", ["", "", "", "a"], "“b”"),
        ("Node\tB\nHV02\ta\tb", ["", "", "", "a"], "“b”"),
        ("Node\tB\nHV09\ta\nHV01\tb", ["", "b", "", ""], "“HV09” and “a”"),
    ],
    ids=["past the edges", "unknown network", "no header", "unknown node"],
)
def test_cells_that_do_not_fit_into_interface_grid_are_named(text, addresses, skipped):
    pasted, said = paste_addresses(text, "meets-0-0-address")

    assert pasted == addresses
    assert said[1].endswith(f"no matching row or column: {skipped}.")


def paste_addresses(text, start_cell):
    """Paste into a matrix of two nodes and two networks, and return its cells and the messages."""
    data = QueryDict(mutable=True)
    data.update(
        {"meets-0-was": "HV01", "meets-1-was": "HV02", "meets-text": text, "meets-at": start_cell}
    )
    data.update({"meets-network-0": "A", "meets-network-1": "B"})
    cells = [f"meets-{node}-{network}-address" for node in (0, 1) for network in (0, 1)]
    data.update(dict.fromkeys(cells, ""))
    new, said = paste_into_matrix(data)
    return [new[each] for each in cells], said


@pytest.mark.parametrize(
    "text",
    [
        "prefix,status,vlan,description\n10.20.10.0/24,active,110,Management",
        "VID,Name,Site,Prefixes,Status,Description\n110,Management,HQ,10.20.10.0/24,,110 of HQ",
        "Prefix,Status,VRF,Site,VLAN,Role,Description\n10.20.10.0/24,,,,LAN (110),,Management",
    ],
    ids=["for import", "exported VLANs", "exported prefixes"],
)
def test_pasted_netbox_vlans_and_prefixes_become_networks(text):
    values, _ = put(text, lists.NETWORKS)

    assert (values["0-name"], values["0-vlan"], values["0-subnet"]) == (
        "Management",
        "110",
        "10.20.10.0/24",
    )


def test_title_above_the_headers_is_skipped_and_reported():
    values, said = put("Our servers\t\nVM\tRAM GB\nA\t8")

    assert values["0-memory_gib"] == "8"
    assert said[1:] == ["“Our servers” was skipped because it is above the header row."]


@pytest.mark.parametrize(("header", "vcpus"), [("Cores", "12"), ("Cores per processor", "24")])
def test_cores_count_rather_than_processors(header, vcpus):
    assert put(f"VM\tCPUs\t{header}\nA\t2\t12")[0]["0-vcpus"] == vcpus


def test_repeated_name_is_reported():
    values, said = put("VM\tRAM GB\nA\t8\nA\t16")

    assert values["0-memory_gib"] == "16"
    assert said[1:] == ["“A” is listed more than once, so its last row was used."]


@pytest.mark.parametrize(
    ("dates", "first"),
    [
        (["5.3.2027"], "2027-03-05"),
        (["03/05/2027", "03/25/2027"], "2027-03-05"),
        (["05/03/2027", "25/03/2027"], "2027-03-05"),
        (["March 5, 2027"], "2027-03-05"),
        (["5-Mar-27"], "2027-03-05"),
    ],
)
def test_requirement_dates_are_read_in_common_formats(dates, first):
    rows = "".join(f"\nGoal {'AB'[index]}\t{each}" for index, each in enumerate(dates))

    values, said = put(f"Requirement\tDate requested{rows}", lists.REQUIREMENTS)

    assert values["0-said_on"] == first
    assert said[1:] == []


def test_ambiguous_requirement_date_is_not_guessed():
    values, said = put("Encrypt backups\tAnn\t3/5/2027", lists.REQUIREMENTS)

    assert values["0-said_on"] == "3/5/2027"
    assert "could mean 5 March 2027 or 3 May 2027" in said[1]


@pytest.mark.parametrize(
    "text",
    [
        "ID\tRequirement\tPriority\nA-1\tEncrypt backups\tMust",
        "#\tDescription\tMoSCoW\tWorkstream\tLead\nA\tEncrypt backups\tMust\tOps\tAnn",
        "Nr.;Anforderung;Priorit\u00e4t\nA-1;Encrypt backups;Muss",
        "Tender\nRef\tCustomer requirement\tCategory\nA-1\tEncrypt backups\tSecurity",
        "Requirements\nEncrypt backups",
    ],
)
def test_common_requirement_headers_are_not_pasted_as_a_requirement(text):
    values, _ = put(text, lists.REQUIREMENTS)

    assert (values["total"], values["0-name"]) == ("1", "Encrypt backups")


@pytest.mark.parametrize(
    ("spec", "text"),
    [
        (lists.REQUIREMENTS, "Requirement 1\nRequirement 2"),
        (lists.REQUIREMENTS, "Encrypt backups\tOwner\nPatch monthly\tAnn"),
        (lists.VMS, "Server1\nServer2"),
    ],
)
def test_first_row_that_resembles_a_header_is_kept(spec, text):
    assert put(text, spec)[0]["total"] == "2"
