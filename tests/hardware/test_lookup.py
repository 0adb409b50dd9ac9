"""Tests for finding processors, servers and adapters by name."""

import pytest

from planner.engine.core.hardware.known_hardware import tables
from planner.engine.core.hardware.known_hardware.adapters import find_adapter
from planner.engine.core.hardware.known_hardware.nodes import is_old, offered_cores
from planner.engine.core.hardware.known_hardware.processors import (
    find_processor,
    generation_of,
    has_features_of,
    is_processor_model,
)
from planner.engine.core.hardware.known_hardware.servers import find_server
from planner.engine.schema import Node, Processor


@pytest.mark.parametrize(
    ("table", "find"),
    [
        (tables.processors, find_processor),
        (tables.servers, find_server),
        (tables.adapters, find_adapter),
    ],
)
def test_every_row_is_found_by_its_name(table, find):
    assert [find(row.name) for row in table()] == list(table())


def test_no_processor_has_more_cores_than_its_generation():
    assert [row.model for row in tables.processors() if row.cores > row.generation.max_cores] == []


@pytest.mark.parametrize(
    ("name", "cores"),
    [
        ("Gold 6226", 12),
        ("Gold 6226R", 16),
        ("Xeon-G 6226 R for DL380", 16),
        ("Xeon 6740P", 48),
        ("Xeon 6740E", 96),
        ("E5640", 4),
        ("L5640", 6),
        ("Intel(R) Xeon(R) CPU E5-2660 0 @ 2.20GHz", 8),
        ("E5-2650v3", 10),
        ("E5 2650 V4", 12),
        ("Intel(R) Xeon(R) CPU E31240 @ 3.30GHz", 4),
        ("Intel(R) Xeon(R) CPU E7- 4870  @ 2.40GHz", 10),
        ("Intel(R) Xeon(R) E E-2436", 6),
        ("INTEL(R) XEON(R) GOLD 6538Y+", 32),
        ("DDR5-5600, 2xXeon Gold 6530", 32),
        ("Gold 6430 x 2", 32),
        ("AMD EPYC™ 9124", 16),
        ("9354P", 32),
    ],
)
def test_processor_is_found_with_its_prefix_suffix_and_version(name, cores):
    assert find_processor(name).cores == cores


@pytest.mark.parametrize(
    "name",
    [
        "Xeon E5320",
        "Intel(R) Xeon(R) CPU 5120 @ 1.86GHz",
        "AMD Opteron 6238",
        "Xeon Gold 6430Z",
        "Xeon E5-2650 v9",
        "Xeon Gold 6430 or Gold 6426Y",
    ],
)
def test_similar_processor_is_an_unknown_model(name):
    assert find_processor(name) is None
    assert is_processor_model(name)


@pytest.mark.parametrize(
    "name", [None, "Xeon Gold", "AMD EPYC 9005", "Xeon 6700P series", "Xeon 2.1GHz DDR5-4800"]
)
def test_series_is_no_model(name):
    assert not is_processor_model(name)


@pytest.mark.parametrize(
    ("name", "model"),
    [
        ("R650", "PowerEdge R650"),
        ("Dell EMC R650 xs", "PowerEdge R650xs"),
        ("Dell R760xs", None),
        ("Dell R760 xs", None),
        ("Gigabyte R240", None),
        ("HP DL380G9", "ProLiant DL380 Gen9"),
        ("HPE DL360 Gen10+", "ProLiant DL360 Gen10 Plus"),
        ("HPE DL380 Gen10 Plus", None),
        ("Lenovo SR650 V9", None),
        ("HPE ProLiant Compute DL380 Gen12", "ProLiant DL380 Gen12"),
        ("UCSC-C240-M4SX", "UCS C240 M4"),
    ],
)
def test_server_is_found_with_its_suffix(name, model):
    server = find_server(name)

    assert (server and server.model) == model


@pytest.mark.parametrize(
    ("name", "family"),
    [
        ("Intel(R) Ethernet Controller X710 for 10GbE SFP+", "X710"),
        ("Intel XXV710-DA2", "XXV710"),
        ("E810-XXVDA2", "E810-XXV"),
        ("Mellanox ConnectX-4 Lx Ethernet Adapter", "ConnectX-4 Lx"),
        ("Broadcom 57414 OCP", "BCM57414"),
        ("FastLinQ QL41262HLCU", "QL41000"),
        ("Chelsio T62100-LP-CR", "T6"),
        ("Intel(R) Ethernet 10G 4P X550/I350 rNDC", None),
        ("Fabrikam T6", None),
    ],
)
def test_adapter_is_found_unless_it_has_two_controllers(name, family):
    adapter = find_adapter(name)

    assert (adapter and adapter.family) == family


@pytest.mark.parametrize(
    ("source", "target", "expected"),
    [
        ("Gold 6326", "Silver 4314", True),
        ("Platinum 8375C", "Gold 6326", True),
        ("Gold 6326", "Gold 6526Y", True),
        ("Gold 6526Y", "Gold 6326", False),
        ("Xeon E-2336", "Xeon E-2436", False),
        ("Gold 6526Y", "Xeon 6740E", False),
    ],
)
def test_newer_generation_has_the_features_only_in_the_main_line(source, target, expected):
    assert has_features_of(generation_of(target), generation_of(source)) is expected


@pytest.mark.parametrize(
    ("model", "processor", "expected"),
    [
        ("System x3650 M5", None, True),
        ("UCS C240 M4", None, True),
        ("PRIMERGY RX2540 M2", None, True),
        ("Dell EMC R730", None, True),
        ("R930", None, True),
        ("DL380G9", None, True),
        (None, "Xeon E7-4850 v4", True),
        (None, "Xeon E3-1230 v5", True),
        (None, "Xeon E-2336", False),
        ("PRIMERGY RX2450 M1", None, False),
        ("UCS C240 M5", None, False),
        ("Fabrikam R730", None, False),
    ],
)
def test_age_follows_the_processor_or_else_the_server(model, processor, expected):
    assert is_old(Node(name="HV01", model=model, processor=Processor(model=processor))) is expected


def test_oem_processor_is_recognized_but_not_offered(monkeypatch):
    oem = find_processor("Xeon E5-2696 v3")
    listed = find_processor("Xeon E5-2620 v3")
    monkeypatch.setattr(tables, "processors", lambda: (oem, listed))

    assert offered_cores(Node(name="HV01", processor=Processor(model=oem.model))) == [listed.cores]
