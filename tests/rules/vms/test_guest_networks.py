import pytest

from planner.engine.rules import RULES, Problem
from planner.engine.rules.checks.vms.guest_networks import (
    beside_iscsi,
    same_mac_range,
)
from planner.engine.schema import VirtualSwitch
from tests.support.builders import a_network, a_nic, a_node, a_plan, a_vm, a_vm_nic, an_interface


def converged(*purposes, via="V1", guest_on="v1", vlan=10):
    node = a_node(nics=(a_nic("NIC1"),), interfaces=(an_interface("iSCSI", via),))
    return a_plan(
        node,
        networks=(a_network("iSCSI", *purposes, vlan=30),),
        virtual_switches=(
            VirtualSwitch(name="V1", type="external", via="NIC1"),
            VirtualSwitch(name="V2", type="external", via="NIC2"),
        ),
        vms=(a_vm(nics=(a_vm_nic(virtual_switch=guest_on, vlan=vlan),)),),
    )


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (
            converged("iscsi"),
            [Problem("networks/iSCSI", "The iSCSI network shares a virtual switch (V1) with VMs.")],
        ),
        (converged("iscsi", guest_on="V2"), []),
        (converged("iscsi", via="NIC1"), []),
        (converged("iscsi", vlan=30), []),
        (converged("iscsi", "cluster"), []),
        (converged("iscsi", guest_on=None), []),
    ],
    ids=["one switch", "another switch", "plain NIC", "guest iSCSI", "with heartbeat", "open"],
)
def test_iscsi_sharing_virtual_switch_with_vms_is_reported(plan, expected):
    assert list(beside_iscsi(plan)) == expected


def managed_at(first, second, purpose="management"):
    """Return a plan with HV01 and HV02 at the given IP addresses, each on its own network."""
    nodes = [
        a_node(name, interfaces=(an_interface(f"LAN-{name}", address=address),))
        for name, address in (("HV01", first), ("HV02", second))
    ]
    networks = tuple(a_network(f"LAN-{node.name}", purpose) for node in nodes)
    return a_plan(*nodes, networks=networks, vms=(a_vm(),))


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (managed_at("10.1.0.11", "10.1.0.12"), []),
        (managed_at("10.1.0.11", "10.1.1.11"), []),
        (
            managed_at("10.1.0.11", "10.2.0.11"),
            [
                Problem(
                    "nodes",
                    "HV01 and HV02 have the same dynamic MAC address range because their "
                    "management IP addresses end in .0.11.",
                )
            ],
        ),
        (managed_at("10.1.0.11", "10.1.0.11"), []),
        (managed_at("10.1.0.11", "10.2.0.11", "cluster"), []),
        (managed_at("fd00:1::11", "fd00:2::11"), []),
        (managed_at(None, None), []),
    ],
    ids=[
        "last differs",
        "third differs",
        "equal",
        "one address twice: checked elsewhere",
        "other network",
        "IPv6",
        "asked for elsewhere",
    ],
)
def test_nodes_whose_management_ips_end_in_same_two_octets_are_reported_for_same_mac_range(
    plan, expected
):
    assert list(same_mac_range(plan)) == expected


def test_same_mac_range_rule_does_not_apply_without_vms():
    assert RULES["guest_networks.same-mac-range"].applies(a_plan(a_node("A"), a_node("B"))) is False
