"""Tests for updating object paths, used by comments and accepted findings, after a rename."""

from dataclasses import replace

import pytest

from planner.engine.core.editing.rename_detection import follow_path, moved_paths
from tests.support.builders import a_network, a_nic, a_node, a_plan

LAN = a_network("LAN", "management", vlan=10, subnet="10.0.0.0/24")
SAN = a_network("SAN", "iscsi", vlan=20, subnet="10.0.1.0/24")
HV01 = a_node("HV01", nics=(a_nic("NIC1", speed_gbps=10),), memory_gib=256, model="R760")
PLAN = a_plan(HV01, networks=(LAN, SAN))


def after(**values):
    return moved_paths(PLAN, replace(PLAN, **values))


@pytest.mark.parametrize(
    ("networks", "expected"),
    [
        ((LAN, SAN), "networks/LAN"),
        ((replace(LAN, name="Office"), SAN), "networks/Office"),
        ((replace(LAN, name="Office", vlan=11), SAN, a_network("New")), "networks/Office"),
        ((replace(LAN, name="Office/1"), SAN), "networks/Office%2F1"),
        ((SAN, a_network("DMZ", "vm", vlan=30)), "networks/LAN"),
        ((a_network("DMZ", "vm", vlan=30, subnet="10.9.0.0/24"), SAN), "networks/LAN"),
    ],
    ids=["same", "renamed", "renamed and changed", "slash", "removed", "another in its place"],
)
def test_object_path_is_updated_when_network_is_renamed_but_not_when_it_is_replaced(
    networks, expected
):
    assert follow_path("networks/LAN", after(networks=networks)) == expected


def test_object_path_is_updated_when_both_node_and_its_nic_are_renamed():
    nic = replace(HV01.nics[0], name="Slot 2")

    found = after(nodes=(replace(HV01, name="HOST1", nics=(nic,)),))

    assert follow_path("nodes/hv01/nics/NIC1", found) == "nodes/HOST1/nics/Slot 2"
    assert follow_path("nodes/HV01", found) == "nodes/HOST1"
    assert follow_path("networks/LAN", found) == "networks/LAN"
