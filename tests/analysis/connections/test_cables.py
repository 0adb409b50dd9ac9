"""Tests of suggested and manually entered cable colors, lengths and labels."""

from dataclasses import replace

import pytest

from planner.engine.analysis.connections.cables import cables
from planner.engine.analysis.connections.direct_cables import second_ends
from planner.engine.schema import ArrayPort, Cable, Site, Storage
from tests.designs import DESIGNS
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
)


def cabled(rack="R1", **switch):
    """Return a plan with one node in rack R1 whose NIC is cabled to a switch in ``rack``."""
    node = a_node(rack="R1", nics=(a_nic(switch="SW-A", switch_port="1/10"),))
    return a_plan(node, switches=(a_switch("SW-A", rack=rack, **switch),))


def test_cable_labels_name_both_ends_in_each_direction():
    (cable,) = cables(cabled()).values()

    assert (cable.label, cable.far_label) == ("HV01 NIC1 > SW-A 1/10", "SW-A 1/10 > HV01 NIC1")


def test_uncabled_port_has_no_cable_label():
    (cable,) = cables(a_plan(a_node(nics=(a_nic(),)))).values()

    assert cable == Cable()


@pytest.mark.parametrize(
    ("rack", "metres"),
    [("r1", 3), ("R2", 5), ("R3", 10), ("S2", 10), ("Middle", 10), (None, None)],
)
def test_cable_length_depends_on_distance_between_racks(rack, metres):
    (cable,) = cables(cabled(rack)).values()

    assert cable.length_metres == metres


@pytest.mark.parametrize(
    ("unit", "metres"), [(10, 1), (11, 1.5), (21, 1.5), (22, 2), (42, 3), (None, 3)]
)
def test_cable_length_within_rack_depends_on_rack_units(unit, metres):
    plan = cabled(rack_unit=unit)
    plan = replace(plan, nodes=(replace(plan.nodes[0], rack_unit=10),))

    (cable,) = cables(plan).values()

    assert cable.length_metres == metres


def test_cable_between_sites_gets_no_suggested_length():
    plan = replace(cabled(site="North"), sites=(Site(name="North"), Site(name="South")))
    plan = replace(plan, nodes=(replace(plan.nodes[0], site="South"),))

    assert [each.length_metres for each in cables(plan).values()] == [None]


def test_direct_cable_ends_at_device_named_in_switch_port():
    nodes = [
        a_node("HV01", rack="R1", nics=(a_nic(switch_port="HV02 NIC1"),)),
        a_node("HV02", rack="R2", nics=(a_nic(switch_port="HV01 NIC1"),)),
    ]

    first, second = cables(a_plan(*nodes)).values()

    assert (first.length_metres, first.label) == (5, "HV01 NIC1 > HV02 NIC1")
    assert second.label == first.far_label


@pytest.mark.parametrize("there", ["HV01 NIC1", "", None])
def test_direct_cable_has_same_length_and_labels_from_both_ends(there):
    cable = Cable(length_metres=7, far_label="C2")
    nodes = (
        a_node("HV01", nics=(a_nic(switch_port="HV02 NIC1", cable=cable),)),
        a_node("HV02", nics=(a_nic(switch_port=there, direct_cable=True),)),
    )
    plan = a_plan(*nodes)

    first, second = cables(plan).values()

    assert second_ends(plan) == {"nodes/HV02/nics/NIC1"}
    assert (second.length_metres, second.label, second.far_label) == (
        7,
        "C2",
        "HV01 NIC1 > HV02 NIC1",
    )
    assert (first.label, first.far_label) == (second.far_label, second.label)


@pytest.mark.parametrize(
    ("design", "number"),
    [
        ("switchless_2022", 2),
        ("switchless_three_2022", 6),
        ("direct_iscsi_2022", 4),
        ("two_sites", 0),
    ],
)
def test_direct_cable_is_counted_once_although_it_connects_two_ports(design, number):
    assert len(second_ends(DESIGNS[design]())) == number


def test_directly_cabled_nics_on_same_network_are_paired_by_nic_name():
    nics = tuple(a_nic(name, direct_cable=True) for name in ("SMB1", "SMB2"))
    uses = tuple(an_interface("SMB", name) for name in ("SMB1", "SMB2"))
    nodes = [a_node(name, nics=nics, interfaces=uses) for name in ("HV01", "HV02")]

    found = second_ends(a_plan(*nodes, networks=(a_network("SMB"),)))

    assert found == {"nodes/HV02/nics/SMB1", "nodes/HV02/nics/SMB2"}


def test_port_number_without_switch_is_not_direct_cable():
    nodes = [
        a_node(name, nics=(a_nic(switch_port="12"),), interfaces=(an_interface("LAN", "NIC1"),))
        for name in ("HV01", "HV02")
    ]

    assert second_ends(a_plan(*nodes, networks=(a_network("LAN"),))) == set()


def test_bmc_gets_own_cable_with_distinct_color():
    node = a_node(
        rack="R1",
        nics=(a_nic(switch="SW-A", switch_port="1"),),
        interfaces=(an_interface("LAN", "NIC1"),),
        management_switch="SW-M",
        management_switch_port="7",
    )
    switches = (a_switch("SW-A"), a_switch("SW-M", rack="R2"))

    nic, bmc = cables(a_plan(node, switches=switches, networks=(a_network("LAN"),))).values()

    assert (bmc.label, bmc.length_metres) == ("HV01 BMC > SW-M 7", 5)
    assert bmc.colour not in (None, nic.colour)


def test_bmc_on_same_switch_port_shares_nic_cable():
    node = a_node(
        nics=(a_nic(switch="SW-A", switch_port="1"),),
        management_switch="SW-A",
        management_switch_port="1",
    )

    nic, bmc = cables(a_plan(node, switches=(a_switch("SW-A"),))).values()

    assert nic == bmc


def test_each_link_between_switches_is_one_cable():
    plan = a_plan(
        switches=(
            a_switch("A", rack="R1", stacked_with="B"),
            a_switch("B", rack="R1", stacked_with="A", connected_to=("C",)),
            a_switch("C", rack="R2", connected_to=("B",)),
        )
    )

    found = cables(plan)

    assert {subject: (each.label, each.length_metres) for subject, each in found.items()} == {
        "switches/A/connected_to/B": ("A > B", 3),
        "switches/B/connected_to/C": ("B > C", 5),
    }


def colours(plan):
    """Return the cable color of each port, keyed by the last segment of the port's path."""
    return {subject.split("/")[-1]: cable.colour for subject, cable in cables(plan).items()}


def test_network_has_same_cable_color_on_nodes_and_arrays():
    found = colours(example("iscsi-2node-2025"))

    assert found["SET-1"] == found["SET-2"]
    assert found["iSCSI-A"] == found["A-P0"] == found["B-P0"]
    assert len({found["SET-1"], found["iSCSI-A"], found["iSCSI-B"]}) == 3


def test_fabric_has_same_cable_color_in_every_room():
    plan = example("fc-8node-2025")
    fabrics = {switch.name: switch.fabric for switch in plan.switches}

    found = {
        (fabrics[hba.switch], cables(plan)[f"nodes/{node.name}/hbas/{hba.name}"].colour)
        for node in plan.nodes
        for hba in node.hbas
    }

    assert len(found) == 2


def test_color_entered_for_one_cable_applies_to_all_cables_of_its_network():
    nodes = [
        a_node(name, nics=(a_nic("A"), a_nic("B")), interfaces=(an_interface("LAN", "A"),))
        for name in ("HV01", "HV02")
    ]
    plan = a_plan(*nodes, networks=(a_network("LAN"), a_network("SAN")))
    entered = replace(nodes[1].nics[0], cable=Cable(colour="green"))
    plan = replace(plan, nodes=(nodes[0], replace(nodes[1], nics=(entered, nodes[1].nics[1]))))

    found = cables(plan)

    assert {found[f"nodes/{name}/nics/A"].colour for name in ("HV01", "HV02")} == {"green"}
    assert found["nodes/HV01/nics/B"].colour is None  # NIC B has no network


def test_nic_and_hba_of_converged_adapter_share_cable():
    ports = {"card": "Slot 1", "port": "1", "switch": "SW-A", "switch_port": "7"}
    node = a_node(nics=(a_nic("LAN", **ports),), hbas=(an_hba("FCoE", kind="fcoe", **ports),))

    nic, hba = cables(a_plan(node, switches=(a_switch("SW-A"),))).values()

    assert nic == hba
    assert nic.label == "HV01 LAN > SW-A 7"


def test_networks_beyond_tenth_get_no_cable_color():
    names = [f"N{index}" for index in range(12)]
    node = a_node(
        nics=tuple(map(a_nic, names)), interfaces=tuple(an_interface(name, name) for name in names)
    )

    found = [
        each.colour for each in cables(a_plan(node, networks=tuple(map(a_network, names)))).values()
    ]

    assert len(set(found[:10])) == 10
    assert found[10:] == [None, None]


@pytest.mark.parametrize("name", DESIGNS)
def test_every_cable_in_valid_design_has_color(name):
    plan = DESIGNS[name]()

    assert [s for s, cable in cables(plan).items() if cable.label and not cable.colour] == []


def test_array_cable_label_includes_switch_port():
    array = an_array(ports=(ArrayPort(name="P1", switch="SW-A", switch_port="48"),))
    plan = a_plan(storage=Storage(arrays=(array,)), switches=(a_switch("SW-A"),))

    (cable,) = cables(plan).values()

    assert cable.label == "SAN01 P1 > SW-A 48"
