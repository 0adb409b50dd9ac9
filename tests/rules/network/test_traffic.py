from dataclasses import replace

import pytest

from planner.engine.rules import RULES, Level, Problem, Unknown, check
from planner.engine.rules.checks.network.traffic import (
    iscsi_with_other_traffic,
    mtu_above_switch,
    two_vlans_on_one_nic,
)
from planner.engine.schema import VirtualSwitch
from tests.support.builders import (
    a_network,
    a_nic,
    a_node,
    a_plan,
    a_switch,
    an_interface,
    example,
)

ISCSI = "networks/iSCSI"


def iscsi_plan(*purposes, heartbeat_via="NIC2", **values):
    """Return a plan with two nodes that have LAN on NIC1, Heartbeat on NIC2 and iSCSI on NIC3."""
    nodes = [
        a_node(
            name,
            nics=(a_nic("NIC1"), a_nic("NIC2"), a_nic("NIC3")),
            interfaces=(
                an_interface("LAN", "NIC1"),
                an_interface("Heartbeat", heartbeat_via),
                an_interface("iSCSI", "NIC3"),
            ),
        )
        for name in ("HV01", "HV02")
    ]
    networks = (
        a_network("LAN", "management", "vm"),
        a_network("Heartbeat", "cluster"),
        a_network("iSCSI", "iscsi", *purposes, **values),
    )
    return a_plan(*nodes, networks=networks)


def test_iscsi_sharing_nic_with_other_network_is_reported():
    plan = iscsi_plan()
    first, second = plan.nodes
    shared = replace(first, interfaces=(an_interface("LAN", "NIC3"), an_interface("iSCSI", "NIC3")))

    found = list(iscsi_with_other_traffic(replace(plan, nodes=(shared, second))))

    assert found == [Problem(ISCSI, "The iSCSI and LAN networks share a NIC on HV01.")]


def test_two_iscsi_networks_may_share_one_nic():
    node = a_node(
        nics=(a_nic("NIC1"),),
        interfaces=(an_interface("iSCSI-A", "NIC1"), an_interface("iSCSI-B", "NIC1")),
    )
    plan = a_plan(node, networks=(a_network("iSCSI-A", "iscsi"), a_network("iSCSI-B", "iscsi")))

    assert list(iscsi_with_other_traffic(plan)) == []


def test_shared_vlan_rule_does_not_apply_to_single_network():
    plan = a_plan(a_node(), networks=(a_network("LAN", "management"),))

    assert RULES["traffic.shared-vlan"].applies(plan) is False


def on_switch(mtu, max_mtu, *purposes, switch="SW1"):
    node = a_node(nics=(a_nic("NIC1", switch=switch),), interfaces=(an_interface("N"),))
    switches = (a_switch("SW1", max_mtu=max_mtu),)
    return a_plan(node, networks=(a_network("N", *purposes, mtu=mtu),), switches=switches)


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (on_switch(9000, 9000, "iscsi"), []),
        (
            on_switch(9001, 9000, "iscsi"),
            [
                Problem(
                    "networks/N",
                    "The N network has an MTU of 9,001 bytes, which exceeds the limit on SW1 "
                    "(9,000 bytes).",
                )
            ],
        ),
        (on_switch(9000, None, "iscsi"), [Unknown("switches/SW1", "max_mtu")]),
        (on_switch(1500, None, "iscsi"), []),
        (on_switch(9000, 9000, "iscsi", switch=None), [Unknown("nodes/HV01/nics/NIC1", "switch")]),
        (on_switch(None, 9000, "iscsi"), [Unknown("networks/N", "mtu")]),
        (on_switch(None, 9000, "smb"), [Unknown("networks/N", "mtu")]),
        (on_switch(None, 9000, "management"), []),
    ],
    ids=[
        "exactly at the limit",
        "just above",
        "limit not decided",
        "usual frames",
        "switch not decided",
        "iSCSI not decided",
        "SMB not decided",
        "question does not arise",
    ],
)
def test_network_mtu_above_switch_maximum_is_reported(plan, expected):
    assert list(mtu_above_switch(plan)) == expected


def levels(plan, rule_id):
    return [finding.level for finding in check(plan).findings if finding.rule.id == rule_id]


def test_jumbo_frames_through_standard_switch_are_blocker():
    assert levels(on_switch(9000, 1500, "iscsi"), "traffic.mtu-above-switch") == [Level.BLOCKER]


@pytest.mark.parametrize(("mtu", "max_mtu"), [(9014, 9000), (1514, 1500), (1514, None)])
def test_ethernet_header_in_network_mtu_does_not_count_against_switch(mtu, max_mtu):
    assert list(mtu_above_switch(on_switch(mtu, max_mtu, "iscsi"))) == []


@pytest.mark.parametrize(
    ("rule_id", "values"),
    [
        ("traffic.iscsi-open-to-cluster", {"cluster_use": "cluster_only"}),
        ("traffic.iscsi-with-other-traffic", {"purposes": ("iscsi", "backup")}),
        ("traffic.live-migration-over-iscsi", {"purposes": ("iscsi", "live_migration")}),
    ],
)
def test_iscsi_network_that_is_not_dedicated_is_risk(rule_id, values):
    plan = example("iscsi-6node-2022")
    first = plan.networks_for("iscsi")[0]
    networks = tuple(replace(n, **values) if n is first else n for n in plan.networks)

    assert levels(replace(plan, networks=networks), rule_id) == [Level.RISK]


def two_on(via, first, second):
    node = a_node(
        nics=(a_nic("NIC1"), a_nic("NIC2")),
        interfaces=(an_interface("A", "NIC1"), an_interface("B", via)),
    )
    networks = (a_network("A", "management", vlan=first), a_network("B", "cluster", vlan=second))
    switches = (VirtualSwitch(name="V1", type="external", via="NIC1"),)
    return a_plan(node, networks=networks, virtual_switches=switches)


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (two_on("NIC2", 10, 20), []),
        (two_on("NIC1", 10, 10), []),
        (
            two_on("NIC1", 10, 0),
            [
                Problem(
                    "nodes/HV01/nics/NIC1",
                    "HV01 uses a single NIC (NIC1) for multiple VLANs: A (VLAN 10) and B "
                    "(untagged).",
                )
            ],
        ),
        (two_on("V1", 10, 20), []),
        (two_on("NIC1", 10, None), [Unknown("networks/B", "vlan")]),
        (two_on("NIC2", 10, None), []),
    ],
    ids=["a NIC each", "one VLAN", "two VLANs", "over a switch", "not decided", "alone"],
)
def test_two_vlans_on_one_nic_without_virtual_switch_are_reported(plan, expected):
    assert list(two_vlans_on_one_nic(plan)) == expected
