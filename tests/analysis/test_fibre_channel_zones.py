"""Tests of Fibre Channel zoning: single-initiator zones, valid names and path counts."""

import re

import pytest
from hypothesis import given, strategies as st

from planner.engine.analysis.connections.fibre_channel_zones import (
    MAX_NAME_LENGTH,
    SwitchNames,
    build_fabric_zones,
    switch_safe_name,
)
from planner.engine.analysis.connections.storage_paths import paths_to
from planner.engine.schema import ArrayPort
from tests.support.builders import (
    a_node,
    a_plan,
    a_switch,
    a_vm,
    an_array,
    an_hba,
    example,
    storage,
)

PORTS = (ArrayPort(name="P1", switch="A", wwpn="w1"), ArrayPort(name="P2", switch="B"))
SWITCHES = (
    a_switch("A", kind="fibre_channel", fabric="Red"),
    a_switch("B", kind="fibre_channel", fabric="Blue"),
)


def on_fc(*nodes, ports=PORTS, switches=SWITCHES, **values):
    plan = a_plan(*nodes, switches=switches, **values)
    return storage(plan, type="fibre_channel", arrays=(an_array(ports=ports),))


def two_hbas(name="HV01"):
    return a_node(name, hbas=(an_hba("FC1", switch="A", wwpn="i1"), an_hba("FC2", switch="B")))


def zones(plan):
    return [
        (
            fabric.name,
            [(z.name, z.initiator.name, [t.name for t in z.targets]) for z in fabric.zones],
        )
        for fabric in build_fabric_zones(plan)
    ]


def test_each_hba_is_zoned_with_array_ports_of_its_fabric():
    plan = on_fc(two_hbas())

    assert zones(plan) == [
        ("Red", [("Z_HV01_FC1_SAN01", "HV01_FC1", ["SAN01_P1"])]),
        ("Blue", [("Z_HV01_FC2_SAN01", "HV01_FC2", ["SAN01_P2"])]),
    ]
    assert [
        (alias.name, alias.wwpn, alias.initiator) for alias in build_fabric_zones(plan)[0].aliases
    ] == [
        ("HV01_FC1", "i1", True),
        ("SAN01_P1", "w1", False),
    ]


@pytest.mark.parametrize("name", ["article-fc", "fc-8node-2025"])
def test_zoned_paths_match_storage_path_count(name):
    plan = example(name)

    for node in plan.nodes:
        for array in plan.storage.arrays:
            zoned = [
                (zone.initiator.port, target.port)
                for fabric in build_fabric_zones(plan)
                for zone in fabric.zones
                for target in zone.targets
                if zone.initiator.owner == node.name and target.owner == array.name
            ]
            assert len(zoned) == len(set(zoned)) == paths_to(plan, node, array) > 0


def test_array_port_uses_same_alias_in_all_zones():
    (red, _) = build_fabric_zones(on_fc(two_hbas("HV01"), two_hbas("HV02")))

    assert [alias.name for alias in red.aliases] == ["HV01_FC1", "HV02_FC1", "SAN01_P1"]
    assert red.zones[0].targets == red.zones[1].targets


def test_unnamed_fabric_is_named_after_its_switches():
    switches = (a_switch("A", kind="fibre_channel"), a_switch("B", kind="fibre_channel"))

    assert [name for name, _ in zones(on_fc(two_hbas(), switches=switches))] == ["A", "B"]


def test_hba_without_switch_is_zoned_in_unnamed_fabric():
    plan = on_fc(a_node(hbas=(an_hba("FC1"),)))

    assert zones(plan) == [("", [("Z_HV01_FC1_SAN01", "HV01_FC1", ["SAN01_P1", "SAN01_P2"])])]


def test_direct_attached_hba_gets_no_zone():
    assert build_fabric_zones(on_fc(a_node(hbas=(an_hba("FC1", switch_port="SAN01 P1"),)))) == ()


@pytest.mark.parametrize("kind", ["sas", "iscsi", None])
def test_non_fibre_channel_hbas_are_not_zoned(kind):
    assert build_fabric_zones(on_fc(a_node(hbas=(an_hba("H", kind=kind, switch="A"),)))) == ()


@pytest.mark.parametrize("kind", ["iscsi", "sas", "smb", "storage_spaces_direct", None])
def test_non_fibre_channel_storage_is_not_zoned(kind):
    assert build_fabric_zones(storage(on_fc(two_hbas()), type=kind)) == ()


def test_vm_with_virtual_fibre_channel_gets_zone_in_each_fabric():
    vms = (a_vm("DB 1", virtual_fibre_channel=True), a_vm("Web", virtual_fibre_channel=False))

    found = [
        (zone.name, zone.vm.name, [t.name for t in zone.targets])
        for fabric in build_fabric_zones(on_fc(two_hbas(), vms=vms))
        for zone in fabric.guests
    ]

    assert found == [
        ("Z_DB_1_vFC_Red", "DB 1", ["SAN01_P1"]),
        ("Z_DB_1_vFC_Blue", "DB 1", ["SAN01_P2"]),
    ]


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("HV-01", "HV_01"),
        ("M\u00fcnchen / 2", "Munchen_2"),
        ("a;b`c$(d)", "a_b_c_d"),
        ("\u670d\u52a1\u5668", ""),
        ("__", ""),
    ],
)
def test_switch_safe_name_keeps_only_letters_digits_and_underscores(text, expected):
    assert switch_safe_name(text) == expected


def test_duplicate_zoning_names_get_numeric_suffix():
    names = SwitchNames()

    made = [
        names.take(*parts) for parts in (("HV", "1"), ("hv-1",), ("HV_1",), ("1",), ("\u5668",))
    ]

    assert made == ["HV_1", "hv_1_2", "HV_1_3", "P_1", "P"]


@pytest.mark.parametrize("length", [MAX_NAME_LENGTH - 1, MAX_NAME_LENGTH, MAX_NAME_LENGTH + 1])
def test_long_zoning_names_are_truncated_and_stay_unique(length):
    names = SwitchNames()

    first, second = names.take("x" * length), names.take("x" * length)

    assert len(first) == min(length, MAX_NAME_LENGTH)
    assert len(second) == min(length + 2, MAX_NAME_LENGTH)
    assert first != second


@given(st.lists(st.text(max_size=90), max_size=12))
def test_generated_zoning_names_are_always_valid_and_unique(texts):
    names = SwitchNames()

    made = [names.take(text) for text in texts]

    assert [name for name in made if not re.fullmatch(r"[A-Za-z][A-Za-z0-9_]{0,63}", name)] == []
    assert len({name.casefold() for name in made}) == len(made)
