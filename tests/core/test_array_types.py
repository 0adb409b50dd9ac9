"""Tests for inferring the storage type of a second array from its ports."""

from dataclasses import replace

import pytest

from planner.engine.rules import check
from planner.engine.rules.checks.storage.fabrics import wrong_kind_of_switch
from planner.engine.schema import ArrayPort
from tests.designs import DESIGNS
from tests.support.builders import a_network, a_plan, a_switch, an_array, storage

SWITCHES = (
    a_switch("LAN"),
    a_switch("DCB", dcb=True),
    a_switch("FC", kind="fibre_channel"),
    a_switch("OPEN", kind=None),
)
NETWORKS = (
    a_network("iSCSI", "iscsi", subnet="10.0.1.0/24"),
    a_network("Files", "smb", subnet="10.0.2.0/24"),
    a_network("LAN", "management", subnet="10.0.3.0/24"),
)
WWPN = "50:01:43:80:12:34:56:78"


def beside(main, *ports):
    """Return a plan with the storage type ``main`` and two arrays.

    The second array has the given ``ports`` and no storage type of its own.
    """
    arrays = (an_array("SAN01"), an_array("SAN02", ports=ports))
    plan = a_plan(switches=SWITCHES, networks=NETWORKS)
    return storage(plan, type=main, arrays=arrays)


def port(name="P1", **values):
    return ArrayPort(name=name, **values)


@pytest.mark.parametrize(
    ("main", "ports", "expected"),
    [
        ("iscsi", (port(switch="FC"),), "fibre_channel"),
        ("iscsi", (port(wwpn=WWPN),), "fibre_channel"),
        ("smb", (port(switch="FC"), port("P2", switch="FC")), "fibre_channel"),
        ("fibre_channel", (port(network="iSCSI"),), "iscsi"),
        ("fibre_channel", (port(address="10.0.1.9"),), "iscsi"),
        ("fibre_channel", (port(address="10.0.2.9"),), "smb"),
        ("fibre_channel", (port(switch="LAN"),), "iscsi"),
        ("sas", (port(switch="LAN"),), "iscsi"),
        ("iscsi", (port(network="Files"),), "smb"),
        ("fibre_channel", (port(switch="DCB"),), "fibre_channel"),
        ("fibre_channel", (port(address="10.0.3.9"),), "fibre_channel"),
        ("iscsi", (port(network="iSCSI", switch="FC"),), "iscsi"),
        ("iscsi", (port(switch="FC"), port("P2", switch="LAN")), "iscsi"),
        ("iscsi", (port(switch="OPEN"),), "iscsi"),
        ("iscsi", (port(switch="FC"), port("P2")), "fibre_channel"),
        ("fibre_channel", (port(), port("P2", switch="LAN")), "iscsi"),
        ("iscsi", (), "iscsi"),
        ("storage_spaces_direct", (port(switch="FC"),), None),
    ],
)
def test_second_array_type_is_inferred_from_its_ports(main, ports, expected):
    plan = beside(main, *ports)

    assert plan.type_of(plan.storage.arrays[1]) == expected


@pytest.mark.parametrize("main", ["fibre_channel", "smb", "sas"])
def test_array_with_target_name_is_detected_as_iscsi(main):
    plan = beside(main, port(), port("P2", switch="DCB"))
    first, second = plan.storage.arrays
    named = replace(second, target="iqn.2001-05.com.example:san02")

    assert storage(plan, arrays=(first, named)).storage_types == (main, "iscsi")


def test_single_array_uses_storage_type_of_plan():
    plan = storage(
        a_plan(switches=SWITCHES),
        type="iscsi",
        arrays=(an_array(ports=(port(switch="FC"),)),),
    )

    assert plan.type_of(plan.storage.arrays[0]) == "iscsi"
    assert [each.message for each in wrong_kind_of_switch(plan)] == [
        "P1 on SAN01 is an iSCSI port, but it is connected to FC, which is a Fibre Channel switch."
    ]


@pytest.mark.parametrize(
    ("design", "main"),
    [
        ("fibre_channel_beside_iscsi_2022", "fibre_channel"),
        ("fibre_channel_beside_iscsi_2022", "iscsi"),
        ("fibre_channel_beside_smb_2022", "fibre_channel"),
        ("fibre_channel_beside_smb_2022", "smb"),
    ],
)
def test_valid_two_array_design_stays_supported_without_array_types(design, main):
    plan = DESIGNS[design]()
    arrays = tuple(replace(each, type=None) for each in plan.storage.arrays)

    assert check(storage(plan, type=main, arrays=arrays)).verdict == "supported"
