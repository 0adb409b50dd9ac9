"""Tests that ordinary headers and values are read, however a list was saved."""

import pytest

from planner.engine.importers.column_headers import split_unit
from planner.engine.importers.server_list import read_servers
from tests.importers.vms.reading import read
from tests.importers.vms.uploads import as_csv


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "cp1252"])
@pytest.mark.parametrize("delimiter", ",;\t|")
def test_lists_give_the_same_values_however_they_are_saved(delimiter, encoding):
    vms = [["Name", "NumCPU", "RamInMB", "Disk_in_TB"], ["Büro, 1", 2, 6144, 1.5], ["b", 1, 512, 1]]
    servers = [["Model", "Cores", "RAM", "Price"], ["Größe L", "2 x 12", "8 x 48 GB", "9500 €"]]

    for titles in ([], [["Inventory; Müller, March"], []]):
        vm_file = as_csv(titles + vms, delimiter).encode(encoding)
        server_file = as_csv(titles + servers, delimiter).encode(encoding)

        sizes = [(vm.name, vm.vcpus, vm.memory_gib, vm.disk_gib) for vm in read(vm_file).machines]
        assert sizes == [("Büro, 1", 2, 6, 1536), ("b", 1, 0.5, 1024)]
        (server,) = read_servers(server_file).servers
        assert (server.name, server.cores, server.memory_gib) == ("Größe L", 24, 384)


@pytest.mark.parametrize(
    ("header", "parts"),
    [
        ("SizeInBytes", ("Size", "Bytes")),
        ("RAMINGB", ("RAM", "GB")),
        ("memory_in_mb", ("memory", "mb")),
        ("MemoryMinMB", ("MemoryMin", "MB")),
    ],
)
def test_unit_may_follow_the_word_in(header, parts):
    assert split_unit(header) == parts


@pytest.mark.parametrize(
    ("header", "cells", "states", "is_mentioned"),
    [
        ("Pwr", ("ON", "OFF"), ["on", "off"], True),
        ("Now", ("poweredOn", "poweredOff"), ["on", "off"], True),
        ("Now", ("ON", "OFF"), ["", ""], True),
        ("Agent", ("Running", "Stopped"), ["", ""], True),
        ("Auto power on", ("On", "Off"), ["", ""], True),
        ("Backup", ("On", "On"), ["", ""], False),
    ],
)
def test_power_states_under_an_unknown_header(header, cells, states, is_mentioned):
    inventory = read(f"Name,vCPUs,{header}\na,2,{cells[0]}\nb,2,{cells[1]}")

    assert [vm.power for vm in inventory.machines] == states
    assert any(f"“{header}”" in note for note in inventory.notes) == is_mentioned


@pytest.mark.parametrize(
    ("processor", "cores", "total", "has_remark"),
    [
        ("", "2 x 12 cores", 24, False),
        ("", "24 (2 x 12)", 24, False),
        ("", "12C/24T", 12, False),
        ("2 x Contoso Z9", "2x12", 24, False),
        ("2 x Contoso Z9 12C", "12", 24, False),
        ("2 x Contoso Z9 12C", "24", 24, False),
        ("2 x Contoso Z9", "12 (per CPU)", 24, False),
        ("2 x Contoso Z9", "12", 12, True),
        ("", "12 (per CPU)", 12, True),
        ("", "12 (licensed)", 12, True),
    ],
)
def test_price_list_reads_cores_as_quoted(processor, cores, total, has_remark):
    text = f"Name,Processor,Cores,RAM GB,Price\nR1,{processor},{cores},256,9000"

    (server,), report = read_servers(text.encode())

    assert (server.cores, bool(report.remarks)) == (total, has_remark)


def test_price_list_does_not_multiply_cores_twice():
    text = b"Name,Sockets,Cores per socket,RAM GB,Price\nR1,2,2 x 12,256,9000"

    assert read_servers(text).servers[0].cores == 24


def test_price_list_names_the_words_that_it_does_not_read():
    (server,), report = read_servers(b"Name,Cores,RAM,Price\nR1,24,256 GB (per CPU),9000")

    assert server.memory_gib == 256
    assert ["per CPU" in remark.text for remark in report.remarks] == [True]
