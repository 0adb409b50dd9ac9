import pytest

from planner.engine.rules import RULES, Problem
from planner.engine.rules.checks.network.uplinks import (
    bound_to_a_team_member,
    shared_uplink,
    vlan_out_of_reach,
)
from planner.engine.schema import NicTeam, VirtualSwitch
from tests.support.builders import a_nic, a_node, a_plan, a_vm, a_vm_nic

V1 = "virtual_switches/V1"
T1 = (NicTeam(name="T1", kind="set"),)


def external(name="V1", via="NIC1", **values):
    return VirtualSwitch(name=name, via=via, **{"type": "external", **values})


def with_switch(switch, **nic):
    nodes = (a_node("HV01", nics=(a_nic("NIC1", **nic),)), a_node("HV02", nics=(a_nic("NIC1"),)))
    return a_plan(*nodes, teams=T1, virtual_switches=(switch,))


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (with_switch(external()), []),
        (with_switch(external(via="T1"), team="T1"), []),
        (with_switch(external(via="NIC2"), team="T1"), []),
        (
            with_switch(external(via="nic1"), team="T1"),
            [
                Problem(
                    V1,
                    "Virtual switch “V1” is bound to nic1, which is a member of a NIC team on "
                    "HV01.",
                )
            ],
        ),
        (with_switch(external(via=None), team="T1"), []),
        (with_switch(external(type=None), team="T1"), []),
    ],
    ids=["free NIC", "the team", "another NIC", "member", "no uplink yet", "no type yet"],
)
def test_virtual_switch_bound_to_team_member_on_any_node_is_reported(plan, expected):
    assert list(bound_to_a_team_member(plan)) == expected


@pytest.mark.parametrize(
    "plan",
    [a_plan(teams=T1), a_plan(virtual_switches=(external(),))],
    ids=["no switch", "no team"],
)
def test_rule_on_switch_bound_to_team_member_applies_only_with_virtual_switch_and_team(plan):
    assert RULES["uplinks.bound-to-a-team-member"].applies(plan) is False


def two_on(via, kind="set"):
    teams = (NicTeam(name="T1", kind=kind),)
    return a_plan(teams=teams, virtual_switches=(external("V1", via), external("V2", via.lower())))


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (
            two_on("NIC1"),
            [
                Problem(
                    "virtual_switches",
                    "Virtual switches V1 and V2 are bound to the same uplink (NIC1), which "
                    "supports only one virtual switch.",
                )
            ],
        ),
        (
            two_on("T1"),
            [
                Problem(
                    "virtual_switches",
                    "Virtual switches V1 and V2 are bound to the same uplink (T1), which "
                    "supports only one virtual switch.",
                )
            ],
        ),
        (two_on("T1", "lbfo"), []),
        (a_plan(virtual_switches=(external("V1"), external("V2", "NIC2"))), []),
        (a_plan(virtual_switches=(external("V1"), external("V2", type="internal"))), []),
        (a_plan(virtual_switches=(external("V1"), external("V2", uplink_vlan=20))), []),
    ],
    ids=["NIC", "SET team", "LBFO team", "a NIC each", "one is internal", "a VLAN adapter each"],
)
def test_external_switches_sharing_nic_or_set_team_are_reported(plan, expected):
    assert list(shared_uplink(plan)) == expected


def test_shared_uplink_rule_does_not_apply_to_single_switch():
    assert RULES["uplinks.shared-uplink"].applies(with_switch(external())) is False


def test_vm_on_vlan_that_uplink_does_not_carry_is_reported():
    vms = tuple(
        a_vm(f"VM{vlan}", nics=(a_vm_nic(virtual_switch="v1", vlan=vlan),)) for vlan in (0, 20, 30)
    )
    plan = a_plan(virtual_switches=(external(uplink_vlan=20),), vms=vms)

    assert list(vlan_out_of_reach(plan)) == [
        Problem(
            V1,
            "Virtual switch V1 is bound to VLAN 20 on uplink NIC1, so it cannot carry traffic "
            "for VM30 (VLAN 30).",
        )
    ]
