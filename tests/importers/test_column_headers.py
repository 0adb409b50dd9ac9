"""Tests for recognizing column headers, units and choice values in imported lists."""

import pytest

from planner.engine.core.field_paths import leaves
from planner.engine.importers.column_headers import (
    join_second_row,
    matching_option,
    plain_header,
    read_headers,
    split_unit,
)
from planner.engine.importers.known_headers import SPELLINGS
from planner.engine.schema import Vm


def asked(line, part="Vm"):
    return [(each.key, each.unit) for each in read_headers(line.split("|"), part)]


NAME, CPUS, MEMORY, DISKS = "name", "vcpus", "memory_gib", "disks.size_gib"
TOGETHER = "disks.together_gib"


@pytest.mark.parametrize(
    ("line", "columns"),
    [
        ("Name|CPU|RAM|Disk", [(NAME, ""), (CPUS, ""), (MEMORY, ""), (DISKS, "")]),
        (
            "Name|NumCpu|MemoryGB|ProvisionedSpaceGB",
            [(NAME, ""), (CPUS, ""), (MEMORY, "GB"), (TOGETHER, "GB")],
        ),
        (
            "*Server name|*Cores|*Memory (In MB)|Disk 1 size (In GB)|Disk 2 size (In GB)",
            [(NAME, ""), (CPUS, ""), (MEMORY, "MB"), (DISKS, "GB"), (DISKS, "GB")],
        ),
        (
            "Rechnername|vCPUs|Arbeitsspeicher in GB|Festplattengr\u00f6\u00dfe [GB]",
            [(NAME, ""), (CPUS, ""), (MEMORY, "GB"), (DISKS, "GB")],
        ),
        (
            "Nom|C\u0153urs|M\u00e9moire (Go)|Taille du disque (To)",
            [(NAME, ""), (CPUS, ""), (MEMORY, "Go"), (DISKS, "To")],
        ),
        ("Name|vCPU|RAM|Speicher", [(NAME, ""), (CPUS, ""), (MEMORY, ""), (TOGETHER, "")]),
        ("Name|vCPU|Speicher GB", [(NAME, ""), (CPUS, ""), (MEMORY, "GB")]),
        ("Hostname|Name|Colour", [("", ""), (NAME, ""), ("", "")]),
        (
            "VM|CPU Anzahl|Configured memory (GB)|Disk C (GB)|Used disk (GB)",
            [(NAME, ""), (CPUS, ""), (MEMORY, "GB"), (DISKS, "GB"), ("used_gib", "GB")],
        ),
    ],
    ids=[
        "short",
        "PowerCLI",
        "Azure Migrate",
        "German",
        "French",
        "storage",
        "memory",
        "unknown",
        "fillers",
    ],
)
def test_vm_headers_map_to_fields_and_units(line, columns):
    assert asked(line) == columns


def test_headers_in_nic_and_volume_lists_map_to_nic_and_volume_fields():
    assert asked("Node|Name|Speed Mbit/s", "Nic") == [
        ("owner", ""),
        ("name", ""),
        ("speed_gbps", "Mbit/s"),
    ]
    assert asked("Name|Gr\u00f6\u00dfe in TB", "Volume") == [("name", ""), ("size_gib", "TB")]


@pytest.mark.parametrize(
    ("line", "part", "keys"),
    [
        ("Server|Name|Speed", "Nic", ["owner", "name", "speed_gbps"]),
        ("Name|LinkSpeed", "Nic", ["name", "speed_gbps"]),
        ("Server|Port|Switch|Switch port", "Nic", ["owner", "name", "switch", "switch_port"]),
        ("Netzwerk|Netz", "Network", ["name", "subnet"]),
        ("Netz|VLAN", "Network", ["name", "vlan"]),
        ("VM|Memory %|RAM", "Vm", [NAME, "", MEMORY]),
        ("VM|Storage 1|Storage 2", "Vm", [NAME, DISKS, DISKS]),
        ("VM|Disk GB|Disk total GB", "Vm", [NAME, DISKS, TOGETHER]),
        ("VM|Nb vCPU|C: (GB)|D:|Log disk", "Vm", [NAME, CPUS, DISKS, DISKS, DISKS]),
        ("VM|C: GB|D:\\ (GB)|E (GB)|F: free GB", "Vm", [NAME, DISKS, DISKS, DISKS, ""]),
        ("VM|Laufwerk C (GB)|Lecteur D: (Go)", "Vm", [NAME, DISKS, DISKS]),
        (
            "Name|Zugewiesene vCPUs|Konfigurierter Arbeitsspeicher|Festplatte bereitgestellt (GB)",
            "Vm",
            [NAME, CPUS, MEMORY, DISKS],
        ),
        (
            "Nom|vCPU allou\u00e9s|M\u00e9moire allou\u00e9e (Go)|Disque provisionn\u00e9 (Go)",
            "Vm",
            [NAME, CPUS, MEMORY, DISKS],
        ),
        ("VM|Bereitgestellter Speicherplatz|Gesamtspeicherplatz", "Vm", [NAME, TOGETHER, ""]),
        (
            "VM|Festplatte belegt (GB)|Espace libre (Go)|RAM genutzt",
            "Vm",
            [NAME, "used_gib", "", ""],
        ),
        ("Name|Sockets|Total cores", "Node", [NAME, "processor_sockets", ""]),
        ("Artikel|Gesamtpreis|Preis pro St\u00fcck", "ServerOffer", [NAME, "", "price"]),
        ("Nom|Prix total|Prix unitaire HT", "ServerOffer", [NAME, "", "price"]),
    ],
)
def test_ambiguous_header_is_mapped_to_field_that_no_other_column_uses(line, part, keys):
    assert [key for key, _ in asked(line, part)] == keys


@pytest.mark.parametrize(
    ("above", "below", "headers"),
    [
        ("Name|RAM|Disk", "-|MB|(TB)", ["Name", "RAM (MB)", "Disk (TB)"]),
        ("VM|Compute||Storage", "|vCPU|RAM|Disk 1", ["VM", "vCPU", "RAM", "Disk 1"]),
        ("Name|RAM (GB)|Disk", "-|GB|TB", ["Name", "RAM (GB)", "Disk (TB)"]),
        ("Name|RAM|Disk", "web|8|60", None),
        ("Name|RAM|Disk|OS", "Server|RAM|Disk", None),
        ("Name|RAM|Disk", "web|8 GB|60 GB", None),
        ("Name|Powerstate", "x|x", None),
    ],
)
def test_second_row_is_merged_into_header_row_only_if_it_holds_headers_or_units(
    above, below, headers
):
    assert join_second_row("Vm", above.split("|"), below.split("|")) == headers


@pytest.mark.parametrize(
    ("text", "value"),
    [
        ("Windows Server 2012 R2 Datacenter", "2012r2"),
        ("WS2012", "2012"),
        ("2012 / 2016", None),
        ("2016.0", "2016"),
        ("Azure", None),
    ],
)
def test_windows_version_is_matched_within_longer_text(text, value):
    assert matching_option(text, {"2012": "2012", "2012r2": "2012 R2", "2016": "2016"}) == value


def test_cell_text_matches_field_choice_when_translated_or_prefixed_as_in_gen_2():
    assert matching_option("Gen 2", {"": "-", "1": "Generation 1", "2": "Generation 2"}) == "2"
    assert matching_option("TPM 2.0", {"none": "None", "1.2": "1.2", "2.0": "2.0"}) == "2.0"
    assert [matching_option(each, {"yes": "Yes", "no": "No"}) for each in ("Oui", "nein")] == [
        "yes",
        "no",
    ]
    assert matching_option("High", {"": "Not decided yet", "high": "High"}) == "high"


def test_imported_header_equal_to_app_column_label_maps_to_that_column_not_to_a_synonym():
    headers = read_headers(["Disk", "System disk"], "Vm", {"disks.name": "Disk"})

    assert [each.key for each in headers] == ["disks.name", "disks.size_gib"]


@pytest.mark.parametrize(
    ("header", "bare", "unit"),
    [
        ("Power, W", "Power", "W"),
        ("Speed (Gigabit/s)", "Speed", "Gigabit/s"),
        ("Size in Terabytes", "Size", "Terabytes"),
        ("memory_gib", "memory", "gib"),
        ("RAM/GB", "RAM", "GB"),
        ("MemoryAssigned(M)", "MemoryAssigned", "M"),
        ("M\u00e9moire en Go", "M\u00e9moire", "Go"),
        ("Presented to", "Presented to", ""),
        ("GB", "GB", ""),
    ],
)
def test_split_unit_separates_header_from_unit(header, bare, unit):
    assert split_unit(header) == (bare, unit)


def test_vm_header_spellings_refer_to_existing_fields():
    keys = {leaf.key for leaf in leaves(Vm)}
    of_sources = {"cluster", "power", "running", "template", "firmware", "used_gib"}
    of_sources |= {"sockets", "cores_per_socket", "application", "kind", "assigned_memory_gib"}
    own = {"name", *of_sources, "datacenter", "instance_uuid", "mob_id"}

    assert {key for key in SPELLINGS["Vm"] if "." not in key} - own <= keys


def test_umlaut_and_transliteration_normalize_to_same_header():
    assert plain_header("Gr\u00f6\u00dfe") == plain_header("GROESSE")
