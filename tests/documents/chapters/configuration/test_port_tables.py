"""Tests for the tables of switch ports on the teams' sheets."""

from dataclasses import replace

import pytest

from planner.engine.analysis.connections.cabled_ports import cabled_ports
from planner.engine.core.paths import map_parts
from planner.engine.designer.quick_start import quick_start
from planner.engine.schema import ArrayPort, Storage, Switch, VirtualSwitch
from tests.documents.chapters.configuration.reading import one_row_per_port, rows_of
from tests.documents.corpus import for_every_plan, plan_named
from tests.support.builders import (
    a_network,
    a_nic,
    a_node,
    a_plan,
    a_switch,
    a_vm,
    a_vm_nic,
    an_array,
)


def test_more_nodes_add_no_rows():
    small, large = (rows_of(quick_start({"nodes": count})) for count in (4, 8))

    assert len(small) == len(large)
    assert small[0] == ("LAN-A", "1, 3, 5, 7", "NIC1 of HV01 to HV04", "LAN", "10, 11")


def test_spare_port_gets_no_switch():
    def add_spare_port(_, node):
        return replace(node, nics=(*node.nics, a_nic("Spare", switch=None)))

    plan = quick_start({})

    assert rows_of(map_parts(plan, "nodes/*", add_spare_port)) == rows_of(plan)


def test_default_design_numbers_the_ports_of_the_array_the_link_and_the_uplink():
    assert [row[1:] for row in rows_of(quick_start({})) if row[0] == "LAN-B"][4:] == [
        ("5", "HV03 NIC2", "LAN", "10, 11"),
        ("6", "HV03 NIC4", "13", ""),
        ("7*", "SAN01 A1", "13", ""),
        ("8*", "SAN01 B1", "13", ""),
        ("9, 10*", "LAN-A", "LAN", "10, 11"),
        ("11*", "Uplink", "LAN", ""),
    ]


@for_every_plan
def test_every_cable_has_a_port_that_carries_its_networks(name):
    plan = plan_named(name)
    rows = list(one_row_per_port(plan))
    ends = {end: row for row in rows for end in row[2].split(", ")}
    numbers = [(switch, port.rstrip("*")) for switch, port, *_ in rows]

    assert all(numbers.count((e[0], e[1][:-1])) == 1 for e in rows if e[1].endswith("*"))
    for port in (e for e in cabled_ports(plan) if e.switch and not isinstance(e.device, Switch)):
        assert ends[f"{port.device.name} {port.name}"][0] == port.switch
    for each in plan.connections:
        for nic in (nic for nic in each.nics if nic.switch):
            carried = ", ".join(ends[f"{each.node.name} {nic.name}"][3:]).split(", ")
            assert str(each.network.vlan or each.network.name) in carried


@pytest.mark.parametrize(
    ("rdma", "setup", "is_tagged"),
    [("roce_v2", None, True), ("iwarp", None, False), ("iwarp", "network_atc", True)],
)
def test_storage_vlan_is_tagged_only_if_the_node_tags_it(rdma, setup, is_tagged):
    plan = replace(
        map_parts(plan_named("example:s2d-4node-2022"), "nodes/*/nics/*/rdma", lambda *_: rdma),
        windows_server="2025",
        network_setup=setup,
    )
    vlan = str(plan.networks_for("smb")[0].vlan)

    (row,) = (
        e for e in one_row_per_port(plan) if e[2].startswith(plan.nodes[0].name) and vlan in e[3:]
    )

    assert row[3:] == (("", vlan) if is_tagged else (vlan, ""))


@pytest.mark.parametrize(("count", "tagged"), [(1, ["", "30"]), (0, ["30", "30"])])
def test_vm_vlan_is_on_the_uplinks_that_vms_use_or_may_use(count, tagged):
    plan = a_plan(
        a_node(nics=tuple(a_nic(name, switch="SW1") for name in "AB")),
        networks=(a_network("Guests", "vm", vlan=30),),
        switches=(a_switch("SW1"),),
        virtual_switches=tuple(VirtualSwitch(name=f"V{e}", via=e, type="external") for e in "AB"),
        vms=(a_vm(nics=(a_vm_nic(virtual_switch="VB", vlan=30),)),) * count,
    )

    assert [row[4] for row in rows_of(plan)] == tagged


@pytest.mark.parametrize(("entered", "printed"), [(None, "1/1/2*"), ("1/1/48", "1/1/48")])
def test_suggested_port_follows_the_switchs_naming_and_avoids_the_bmc(entered, printed):
    ports = (ArrayPort(name="P1", switch="SW1", switch_port=entered, network="iSCSI"),)
    plan = a_plan(
        a_node("HV01", nics=(), management_switch="SW1", management_switch_port="1/1/1"),
        networks=(a_network("iSCSI", "iscsi", vlan=30),),
        switches=(a_switch("SW1"),),
        storage=Storage(type="iscsi", arrays=(an_array(ports=ports),)),
    )

    assert [row[1:4] for row in rows_of(plan)] == [
        ("1/1/1", "HV01 BMC", ""),
        (printed, "SAN01 P1", "30"),
    ]
