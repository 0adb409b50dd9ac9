"""Tests for the Ethernet cabling diagram and the storage path diagram."""

from dataclasses import replace

import pytest

from planner.engine.diagrams.ethernet import ethernet_diagram, ethernet_topology
from planner.engine.diagrams.storage import storage_diagram, storage_topology
from planner.engine.schema import ArrayPort, Drive, Storage
from tests.support.builders import (
    a_network,
    a_nic,
    a_node,
    a_plan,
    a_switch,
    an_array,
    an_hba,
    an_interface,
    example,
    storage,
)

BUILDERS = {"ethernet": ethernet_diagram, "storage": storage_diagram}


def two_fabrics():
    switches = [a_switch(f"FC-{each}", kind="fibre_channel", fabric=each) for each in "AB"]
    hbas = tuple(an_hba(f"FC{number}", switch=f"FC-{each}") for number, each in enumerate("AB", 1))
    ports = tuple(
        ArrayPort(name=f"{controller}-{each}", controller=controller, switch=f"FC-{each}")
        for controller in "12"
        for each in "AB"
    )
    plan = a_plan(a_node("HV01", hbas=hbas), a_node("HV02", hbas=hbas), switches=tuple(switches))
    return storage(plan, type="fibre_channel", arrays=(an_array(ports=ports),))


def names(rails):
    return [rail.name for rail in rails]


def test_two_fabrics_are_drawn_above_and_below_nodes():
    topology = storage_topology(two_fabrics())

    assert (names(topology.above), names(topology.below)) == (["FC-A"], ["FC-B"])
    assert [(device.name, device.notes) for device in topology.devices] == [
        ("HV01", ("4 paths",)),
        ("HV02", ("4 paths",)),
        ("SAN01", ()),
    ]
    assert [group.name for group in topology.devices[-1].port_groups] == [
        "Controller 1",
        "Controller 2",
    ]


def test_storage_description_groups_identically_cabled_nodes():
    assert storage_diagram(two_fabrics()).description == (
        "HV01, HV02: FC1 connected to FC-A, FC2 connected to FC-B, 4 paths. SAN01: 1-A connected "
        "to FC-A, 1-B connected to FC-B, 2-A connected to FC-A, 2-B connected to FC-B."
    )


def test_stacked_switches_are_joined_by_one_stack_link():
    nics = (a_nic("A", switch="SW1"), a_nic("B", switch="SW2"))
    switches = (a_switch("SW1", stacked_with="SW2"), a_switch("SW2", stacked_with="SW1"))

    topology = ethernet_topology(a_plan(a_node(nics=nics), switches=switches))

    assert [(link.ends, link.stack) for link in topology.links] == [
        (("switch sw1", "switch sw2"), True)
    ]


def test_switch_linked_to_switch_in_another_site_gets_connected_to_note_in_diagram():
    switches = (a_switch("A", site="East", connected_to=("B",)), a_switch("B", site="West"))
    nodes = [a_node(f"HV{each}", nics=(a_nic(switch=each),)) for each in "AB"]

    topology = ethernet_topology(a_plan(*nodes, switches=switches))

    assert [rail.note for rail in topology.rails] == ["connected to B", "connected to A"]


def test_cabling_diagram_shows_whether_nic_is_cabled_to_switch_directly_or_has_no_switch_set():
    nics = (
        a_nic("A", switch="SW1", switch_port="7"),
        a_nic("B", switch_port="HV02 B"),
        a_nic("C"),
    )

    topology = ethernet_topology(a_plan(a_node(nics=nics), switches=(a_switch(),)))

    rails = {rail.key: rail for rail in topology.rails}
    (node,) = topology.devices
    assert [(rails[p.rail].name, rails[p.rail].dashed, p.mark) for p in node.ports] == [
        ("SW1", False, "7"),
        ("Direct cables", True, "HV02 B"),
        ("Switch not set", True, ""),
    ]


def test_array_port_is_labeled_with_its_switch_port():
    array = an_array(ports=(ArrayPort(name="P1", switch="SW1", switch_port="48"),))
    plan = a_plan(switches=(a_switch(),), storage=Storage(type="iscsi", arrays=(array,)))

    (device,) = ethernet_topology(plan).devices

    assert [(port.name, port.mark) for port in device.ports] == [("P1", "48")]


def test_switch_port_labels_of_two_controllers_are_not_truncated():
    ports = tuple(
        ArrayPort(name="P", controller=each, switch="SW1", switch_port=f"1/1/2{each}")
        for each in "34"
    )
    array = an_array(ports=ports)
    plan = a_plan(switches=(a_switch(),), storage=Storage(type="iscsi", arrays=(array,)))

    texts = [label.text for label in ethernet_diagram(plan).labels]

    assert [text for text in texts if text.startswith("1/")] == ["1/1/23", "1/1/24"]


def test_seventeen_identical_nodes_collapse_into_one_box():
    first = two_fabrics().nodes[0]
    many = tuple(replace(first, name=f"HV{number:02}") for number in range(1, 18))

    topology = storage_topology(replace(two_fabrics(), nodes=many))

    assert [device.name for device in topology.devices] == ["HV01 to HV17", "SAN01"]


def test_s2d_diagram_shows_switches_above_nodes_and_pool_below():
    drives = (Drive(name="D", media="nvme", count=4, size_gib=1024.0),)
    nics = (a_nic("SMB1", switch="SW1"), a_nic("SMB2", switch="SW2"))
    meets = (an_interface("S1", "SMB1"), an_interface("S2", "SMB2"))
    nodes = [a_node(f"HV{number}", drives=drives, nics=nics, interfaces=meets) for number in (1, 2)]
    plan = a_plan(
        *nodes,
        networks=(a_network("S1", "smb"), a_network("S2", "smb")),
        switches=(a_switch("SW1"), a_switch("SW2")),
    )

    topology = storage_topology(storage(plan, type="storage_spaces_direct"))

    assert (names(topology.above), topology.below) == (["SW1", "SW2"], ())
    assert topology.pool_texts[1] == "8 drives, 8.8\u202fTB raw"


@pytest.mark.parametrize("kind", BUILDERS)
def test_plan_without_ports_has_no_cabling_diagram(kind):
    assert BUILDERS[kind](a_plan(a_node())) is None


def test_each_switch_is_a_box_at_the_start_of_its_line():
    plan = example("iscsi-2node-2025")

    rails = [each for each in ethernet_diagram(plan).groups if each.kind == "bus"]

    assert rails
    for rail in rails:
        (box,), (line,) = rail.boxes, rail.lines
        assert (box.kind, box.x + box.width) == ("switch", line.x1)
