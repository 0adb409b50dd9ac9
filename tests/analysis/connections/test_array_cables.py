"""Direct cables from nodes to arrays: one assignment for paths, rules and cable lists."""

import pytest

from planner.engine.analysis.connections.direct_cables import direct_partners
from planner.engine.analysis.connections.storage_paths import paths
from planner.engine.documents.build_workbook.cable_sheet import cables
from planner.engine.rules.checks.storage.array_ports import too_many_cables
from planner.engine.schema import ArrayPort
from tests.support.builders import (
    a_network,
    a_nic,
    a_node,
    a_plan,
    an_array,
    an_hba,
    an_interface,
    storage,
)

SPREAD = {"HV1": [("H1", "A1"), ("H2", "B1")], "HV2": [("H1", "A2"), ("H2", "B2")]}


def array_with(names="A1 A2 B1 B2", name="SAN01", **values):
    ports = tuple(ArrayPort(name=each, controller=each[0]) for each in names.split())
    return an_array(name, ports=ports, **values)


def cabled(name, *other_ends, kind="fibre_channel", direct=True, **values):
    hbas = tuple(
        an_hba(f"H{number}", kind=kind, direct_cable=direct, switch_port=end)
        for number, end in enumerate(other_ends or (None, None), start=1)
    )
    return a_node(name, hbas=hbas, **values)


def plan_of(*nodes, arrays=None, kind="fibre_channel", **values):
    return storage(a_plan(*nodes, **values), type=kind, arrays=arrays or (array_with(),))


def ends(plan, array=0):
    return {
        node.name: [
            (each.port.name, each.target.name)
            for each in paths(plan, node, plan.storage.arrays[array])
        ]
        for node in plan.nodes
    }


def messages(plan):
    return [each.message for each in too_many_cables(plan)]


@pytest.mark.parametrize(("kind", "direct"), [("fibre_channel", True), ("sas", None)])
@pytest.mark.parametrize("step", [1, -1])
def test_each_node_gets_one_cable_to_each_controller(kind, direct, step):
    nodes = [cabled(name, kind=kind, direct=direct) for name in SPREAD]
    plan = plan_of(*nodes[::step], kind=kind)

    assert ends(plan) == SPREAD
    assert messages(plan) == []


def test_iscsi_cables_stay_on_their_network_and_use_both_controllers():
    nics = tuple(a_nic(name, direct_cable=True) for name in ("H1", "H2"))
    interfaces = (an_interface("1", "H1"), an_interface("2", "H2"))
    ports = tuple(ArrayPort(name=c + n, controller=c, network=n) for c in "AB" for n in "12")
    plan = plan_of(
        *(a_node(name, nics=nics, interfaces=interfaces) for name in SPREAD),
        arrays=(an_array(ports=ports),),
        kind="iscsi",
        networks=(a_network("1", "iscsi"), a_network("2", "iscsi")),
    )

    assert ends(plan) == {"HV1": [("H1", "A1"), ("H2", "B2")], "HV2": [("H1", "B1"), ("H2", "A2")]}


@pytest.mark.parametrize("text", ["SAN01 B2", "san b2", "B2"])
def test_named_array_port_takes_precedence(text):
    plan = plan_of(cabled("HV1"), cabled("HV2", text, None))

    assert ends(plan) == {"HV1": [("H1", "A1"), ("H2", "B1")], "HV2": [("H1", "B2"), ("H2", "A2")]}


def test_nodes_are_cabled_to_the_array_in_their_site():
    arrays = (array_with(site="East"), array_with(name="SAN02", site="West"))
    plan = plan_of(cabled("HV1", site="West"), cabled("HV2", site="East"), arrays=arrays)

    assert ends(plan, 1) == {"HV1": SPREAD["HV1"], "HV2": []}


def test_cable_sheet_lists_the_cables_of_the_paths_and_no_spare_port():
    plan = plan_of(*map(cabled, SPREAD), arrays=(array_with("A1 A2 A3 B1 B2 B3"),))

    assert [(row[0].value, row[1].value, row[5].value) for row in cables(plan).rows] == [
        (node, port, f"SAN01 {target}") for node, own in SPREAD.items() for port, target in own
    ]


def test_more_cables_than_array_ports_are_reported():
    plan = plan_of(cabled("HV1"), cabled("HV2"), cabled("HV3"))

    assert messages(plan) == [
        "The nodes have 6 direct cables to SAN01, but no array port is available for H2 on HV2 "
        "and H2 on HV3."
    ]


def test_array_port_with_two_cables_is_reported():
    plan = plan_of(cabled("HV1", "SAN01 A1", None), cabled("HV2", "SAN01 A1", None))

    assert messages(plan) == [
        "Port A1 on SAN01 is assigned to more than one direct cable: H1 on HV1 and H1 on HV2."
    ]


def test_array_without_ports_gets_no_finding_and_no_cable():
    plan = plan_of(*map(cabled, SPREAD), arrays=(array_with(""),))

    assert messages(plan) == []
    assert direct_partners(plan) == {}


def test_switch_port_numbers_without_a_switch_are_not_counted_as_cables():
    nodes = (cabled(name, "1", "2", direct=None) for name in ("HV1", "HV2", "HV3"))

    assert messages(plan_of(*nodes)) == []
