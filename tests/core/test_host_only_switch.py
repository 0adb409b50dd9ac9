"""A second SET team, whose virtual switch carries only the hosts' own traffic."""

from dataclasses import replace

import pytest

from planner.engine.core.hardware.host_ports import guest_networks, vm_switches
from planner.engine.schema import NicTeam, VirtualSwitch
from planner.services.plans.hardware_rows import hardware_rows, may_change_rows
from tests.support.builders import a_network, a_nic, a_node, a_plan, a_vm, a_vm_nic, an_interface


def two_teams(purpose, *used):
    """Return a plan with one network on the Host switch, and a VM on the ``used`` switches."""
    names = ("Host", "Guests")
    node = a_node(
        "HV01",
        nics=tuple(a_nic(f"{name} NIC", team=f"{name} team") for name in names),
        interfaces=(an_interface("Own", "Host"),),
    )
    nics = tuple(replace(a_vm_nic(), name=name, virtual_switch=name) for name in used)
    return a_plan(
        node,
        networks=(a_network("Own", purpose), a_network("VMs", "vm")),
        teams=tuple(NicTeam(name=f"{name} team", kind="set") for name in names),
        virtual_switches=tuple(VirtualSwitch(name=name, via=f"{name} team") for name in names),
        vms=(a_vm("WEB", nics=nics),),
    )


@pytest.mark.parametrize(
    ("purpose", "used", "expected"),
    [
        ("management", ["Guests"], ["Guests"]),
        ("management", ["Host"], ["Host", "Guests"]),
        ("management", [], ["Host", "Guests"]),
        ("live_migration", [], ["Guests"]),
    ],
)
def test_switch_is_for_vms_unless_only_the_hosts_use_it(purpose, used, expected):
    assert [each.name for each in vm_switches(two_teams(purpose, *used))] == expected


def test_host_only_switch_carries_no_vm_traffic():
    plan = two_teams("management", "Guests")

    assert [len(guest_networks(plan, each)) for each in plan.virtual_switches] == [0, 1]
    assert [nic.roles for nic in hardware_rows(plan).nodes[0].nics] == [("management",), ("vm",)]


def test_moving_a_vm_to_the_host_switch_updates_the_hardware_rows():
    assert may_change_rows(two_teams("management", "Guests"), two_teams("management", "Host"))
