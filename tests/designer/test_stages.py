"""Tests what follows when items of a designed plan are added, renamed or replaced."""

from dataclasses import replace

import pytest

from planner.engine.core.editing.renaming import without_broken_references
from planner.engine.core.paths import replace_at, with_value
from planner.engine.core.workload.vms import volumes_of
from planner.engine.designer.design import as_entered, design
from planner.engine.designer.quick_start import quick_start
from planner.engine.schema import Network, Node, Switch, Volume
from tests.designer.answering import changed, faults_of


@pytest.fixture(scope="module")
def plan():
    return quick_start({})


def typed(plan, place, value):
    return design(plan, as_entered(plan, without_broken_references(replace_at(plan, place, value))))


@pytest.mark.parametrize("size_gib", [2000, None])
def test_added_volume_is_completed_and_fits_the_array(plan, size_gib):
    new = typed(
        plan, ("storage", "volumes", 5), Volume(name="SQL", purpose="csv", size_gib=size_gib)
    )

    assert not faults_of(new)
    assert any("SQL" in volumes_of(vm) for vm in new.vms) is (size_gib is None)


def test_replaced_switch_takes_over_the_cables(plan):
    new = typed(plan, ("switches", 1), Switch(name="Core2", kind="ethernet"))

    assert [nic.switch for nic in new.nodes[0].nics] == ["LAN-A", "Core2"] * 2
    assert not faults_of(new)


def test_nic_that_was_renamed_on_one_node_stays_in_its_team(plan):
    new = changed(typed(plan, ("nodes", 0, "nics", 0, "name"), "SLOT1"), storage="fibre_channel")

    assert all(node.nics[0].team and node.nics[0].switch for node in new.nodes)


def test_node_after_one_without_a_number_gets_a_valid_name(plan):
    assert not faults_of(changed(typed(plan, ("nodes", 2, "name"), "Zeus"), nodes=4))


def test_witness_disk_comes_and_goes_with_the_witness_type(plan):
    cloud = typed(plan, ("quorum", "witness", "type"), "cloud")

    assert "witness" not in cloud.volume_by_name
    assert typed(cloud, ("quorum", "witness", "type"), "disk").storage == plan.storage


def test_vms_leave_a_network_that_no_longer_carries_them(plan):
    added = typed(plan, ("networks", 5), Network(name="Servers", purposes=("vm",), vlan=20))

    new = typed(added, ("networks", 0, "purposes"), ("management",))

    assert {nic.vlan for vm in new.vms for nic in vm.nics} == {20}


def test_dns_answer_replaces_the_servers_that_were_typed_on_the_lan(plan):
    new = changed(
        typed(plan, ("networks", 0, "dns_servers"), ("10.0.0.5",)), dns_servers=("10.0.0.6",)
    )

    assert new.networks[0].dns_servers == new.directory.dns_servers == ("10.0.0.6",)


def test_existing_cluster_keeps_its_nics_with_another_version(plan):
    new = typed(replace(plan, scenario="existing_cluster"), ("windows_server",), "2012r2")

    assert new.nodes[0].nics == plan.nodes[0].nics


def test_nodes_make_up_for_a_smaller_one_that_was_entered(plan):
    new = typed(plan, ("nodes", 1, "memory_gib"), 256)

    assert [node.memory_gib for node in new.nodes] == [512, 256, 512]


def test_nodes_that_lack_cores_get_no_more_memory_than_they_need():
    assert quick_start({"server": "1 x 8 cores"}).nodes[0].memory_gib == 384


@pytest.mark.parametrize("nics", ["4 x 10", "6 x 1"])
def test_team_with_entered_lacp_stays_lbfo_in_a_later_version(nics):
    plan = quick_start({"windows_server": "2012 R2", "nics": nics})
    plan = typed(plan, ("teams", 0, "mode"), "lacp")

    team = typed(plan, ("windows_server",), "2019").teams[0]

    assert (team.kind, team.mode) == ("lbfo", "lacp")


def test_entered_direct_cables_stay_on_their_controllers_when_a_node_is_added():
    plan = quick_start({"storage_cabling": "direct", "nodes": 2})
    a0, a1, b0, b1 = plan.storage.arrays[0].ports
    swapped_ports = (
        replace(a0, network=b0.network, address=b0.address),
        a1,
        replace(b0, network=a0.network, address=a0.address),
        b1,
    )
    plan = typed(plan, ("storage", "arrays", 0, "ports"), swapped_ports)

    ports = typed(plan, ("nodes", 2), Node(name="HV03")).storage.arrays[0].ports

    assert ports[:4] == swapped_ports
    assert len({port.network for port in ports}) == len(ports) == 6


def test_entered_rdma_stays_when_a_switchless_pool_gets_another_node():
    plan = quick_start({"storage": "S2D", "nodes": 2, "storage_cabling": "direct"})
    plan = design(plan, as_entered(plan, with_value(plan, "nodes/*/nics/*/rdma", "roce_v2")))

    nodes = typed(plan, ("nodes", 2), Node(name="HV03")).nodes

    assert {nic.rdma for node in nodes for nic in node.nics} == {"roce_v2"}


def test_entered_virtual_switch_stays_in_a_version_without_set():
    traffic = ("management", "management", "VMs", "VMs")
    ports = {f"NIC{number}": [kind] for number, kind in enumerate(traffic, 1)}
    plan = quick_start({"storage": "FC", "cards": {"Slot 1": "4 x 10"}, "ports": ports})
    plan = typed(plan, ("virtual_switches", 1, "sr_iov"), True)

    switches = typed(plan, ("windows_server",), "2012r2").virtual_switches

    assert [switch.sr_iov for switch in switches] == [False, True]


def test_entered_switch_port_holds_the_cable_of_an_array_port(plan):
    position = ("storage", "arrays", 0, "ports", 0)
    first_port, second_port, *_ = plan.storage.arrays[0].ports
    plan = typed(plan, (*position, "switch_port"), "1")

    port = typed(plan, (*position, "network"), second_port.network).storage.arrays[0].ports[0]

    assert (port.switch, port.switch_port) == (first_port.switch, "1")
