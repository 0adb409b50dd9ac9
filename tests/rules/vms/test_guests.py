import pytest

from planner.engine.rules import RULES, Problem, Unknown
from planner.engine.rules.checks.vms.guests import (
    dedicated_nic_missing,
    dedicated_nic_without_switch,
    unknown_vlan,
    virtual_fibre_channel_without_hba,
)
from planner.engine.schema import VirtualSwitch
from tests.support.builders import (
    a_network,
    a_nic,
    a_node,
    a_plan,
    a_vm,
    a_vm_nic,
    an_hba,
)

VM01 = "vms/VM01"


@pytest.mark.parametrize(
    ("vlan", "networks", "expected"),
    [
        (10, (a_network(vlan=10),), []),
        (0, (a_network(vlan=10),), []),
        (
            11,
            (a_network(vlan=10),),
            [Problem(VM01, "VM01 is on VLAN 11, which is not a defined network.")],
        ),
        (11, (a_network(vlan=10), a_network("X")), []),
        (None, (a_network(vlan=10),), [Unknown(f"{VM01}/nics/NIC 1", "vlan")]),
    ],
    ids=["known", "untagged", "unknown", "a network is open", "not decided"],
)
def test_vm_on_vlan_that_no_network_uses_is_reported(vlan, networks, expected):
    plan = a_plan(networks=networks, vms=(a_vm(nics=(a_vm_nic(vlan=vlan),)),))

    assert list(unknown_vlan(plan)) == expected
    assert RULES["guests.unknown-vlan"].applies(a_plan()) is False


def fitted(name="HV01", **hba):
    return a_node(name, hbas=(an_hba(**hba),) if hba else ())


@pytest.mark.parametrize(
    ("nodes", "expected"),
    [
        ((fitted(npiv=True),), []),
        (
            (fitted(),),
            [
                Problem(
                    VM01,
                    "VM01 uses virtual Fibre Channel, but HV01 does not have an NPIV-enabled HBA.",
                )
            ],
        ),
        (
            (fitted(npiv=True), fitted("HV02", npiv=False)),
            [
                Problem(
                    VM01,
                    "VM01 uses virtual Fibre Channel, but HV02 does not have an NPIV-enabled HBA.",
                )
            ],
        ),
        (
            (fitted(kind="sas", npiv=True),),
            [
                Problem(
                    VM01,
                    "VM01 uses virtual Fibre Channel, but HV01 does not have an NPIV-enabled HBA.",
                )
            ],
        ),
        ((fitted(kind="fibre_channel"),), [Unknown("nodes/HV01/hbas/HBA1", "npiv")]),
    ],
    ids=["fitted", "no HBA", "one node without NPIV", "another kind", "NPIV open"],
)
def test_virtual_fibre_channel_requires_npiv_hba_in_every_node(nodes, expected):
    plan = a_plan(*nodes, vms=(a_vm(virtual_fibre_channel=True),))

    assert list(virtual_fibre_channel_without_hba(plan)) == expected


def dedicated(nic="Extra", second=("LAN", "extra"), **values):
    """Return a two-node plan with a VM that has the host NIC named ``nic`` dedicated to it.

    HV01 has the NICs LAN and Extra, and HV02 has the NICs named in ``second``.
    """
    nodes = (
        a_node("HV01", nics=(a_nic("LAN"), a_nic("Extra"))),
        a_node("HV02", nics=tuple(map(a_nic, second))),
    )
    return a_plan(*nodes, vms=(a_vm(dedicated_nic=nic, **values),))


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (dedicated(), []),
        (
            dedicated(second=("LAN",)),
            [Problem(VM01, "VM01's dedicated NIC (Extra) is missing from HV02.")],
        ),
        (dedicated(second=("LAN",), owners=("HV01",)), []),
        (dedicated(second=("LAN",), highly_available=False), []),
        (dedicated(second=()), [Unknown("nodes/HV02", "nics")]),
    ],
    ids=["everywhere", "missing", "owner has it", "stays", "no NICs yet"],
)
def test_dedicated_nic_missing_on_possible_owner_is_reported(plan, expected):
    assert list(dedicated_nic_missing(plan)) == expected


def connected(*switches, via="extra"):
    uplinks = (
        VirtualSwitch(name="V1", type="external", via=via),
        VirtualSwitch(name="V2", type="external", via="LAN"),
        VirtualSwitch(name="V3", type="external"),
    )
    nics = tuple(
        a_vm_nic(f"NIC {index}", virtual_switch=name) for index, name in enumerate(switches)
    )
    vms = (a_vm(dedicated_nic="Extra", nics=nics),)
    return a_plan(virtual_switches=uplinks, vms=vms)


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (connected("V2", "V1"), []),
        (
            connected("v2"),
            [Problem(VM01, "VM01 is not connected to its dedicated NIC (Extra).")],
        ),
        (connected("V2", "V3"), []),
        (connected("V2", None), []),
        (connected(), []),
    ],
    ids=["leads there", "leads elsewhere", "open uplink", "open switch", "no NIC yet"],
)
def test_vm_not_connected_to_its_dedicated_nic_is_reported(plan, expected):
    assert list(dedicated_nic_without_switch(plan)) == expected


@pytest.mark.parametrize(
    "rule_id", ["guests.dedicated-nic-missing", "guests.dedicated-nic-without-switch"]
)
def test_dedicated_nic_rules_do_not_apply_without_dedicated_nic(rule_id):
    assert RULES[rule_id].applies(dedicated(nic=None)) is False
