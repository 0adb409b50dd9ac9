"""Tests of the storage paths from nodes to arrays, from which all path counts are derived."""

import pytest

from planner.engine import plan_json
from planner.engine.analysis.connections.storage_paths import (
    independent_ports,
    network_of,
    paths,
    paths_to,
    storage_ports,
)
from planner.engine.schema import ArrayPort, NicTeam
from tests.support.builders import (
    EXAMPLES,
    a_network,
    a_nic,
    a_node,
    a_plan,
    an_array,
    an_hba,
    an_interface,
    storage,
)
from tests.support.large_plans import plan_of

PLANS = {
    **{file.stem: plan_json.loads(file.read_bytes()) for file in sorted(EXAMPLES.glob("*.json"))},
    "64 nodes": plan_of(64, 10),
}
NETWORKS = (
    a_network("A", "iscsi", subnet="10.0.1.0/24"),
    a_network("B", "iscsi", subnet="10.0.2.0/24"),
)


def on_iscsi(node, *ports, **values):
    return storage(
        a_plan(node, networks=NETWORKS, **values), type="iscsi", arrays=(an_array(ports=ports),)
    )


@pytest.mark.parametrize("name", PLANS)
def test_every_storage_path_is_listed_once(name):
    plan = PLANS[name]

    for node in plan.nodes:
        for array in plan.storage.arrays:
            found = paths(plan, node, array)
            ends = {(each.port.team or each.port.name, each.target.name) for each in found}
            assert len(ends) == len(found) == paths_to(plan, node, array)


@pytest.mark.parametrize(
    ("port", "expected"),
    [
        (ArrayPort(name="P", network="b", address="10.0.1.9"), "B"),
        (ArrayPort(name="P", address="10.0.1.255"), "A"),
        (ArrayPort(name="P", address="10.0.2.0"), "B"),
        (ArrayPort(name="P", address="10.0.3.0"), None),
        (ArrayPort(name="P"), None),
    ],
    ids=["named", "last of A", "first of B", "outside", "open"],
)
def test_array_port_network_is_resolved_by_name_then_address(port, expected):
    network = network_of(on_iscsi(a_node(), port), port)

    assert (network and network.name) == expected


def test_array_port_without_network_is_reached_by_every_iscsi_nic():
    nics = (a_nic("N1"), a_nic("N2"))
    meets = (an_interface("A", "N1", "10.0.1.1"), an_interface("B", "N2", "10.0.2.1"))
    node = a_node(nics=nics, interfaces=meets)
    ports = (ArrayPort(name="P1", address="10.0.2.9"), ArrayPort(name="P2"))
    plan = on_iscsi(node, *ports)

    found = paths(plan, node, plan.storage.arrays[0])

    assert [(each.port.name, each.port.address, each.target.name) for each in found] == [
        ("N1", "10.0.1.1", "P2"),
        ("N2", "10.0.2.1", "P1"),
        ("N2", "10.0.2.1", "P2"),
    ]


def test_teamed_nics_count_as_one_storage_path():
    nics = (a_nic("N1", team="T"), a_nic("N2", team="T"))
    node = a_node(nics=nics, interfaces=(an_interface("A", "T", "10.0.1.1"),))
    plan = on_iscsi(node, ArrayPort(name="P1", network="A"), teams=(NicTeam(name="T"),))

    found = paths(plan, node, plan.storage.arrays[0])

    assert [(each.port.name, each.port.team, each.target.name) for each in found] == [
        ("N1", "T", "P1")
    ]


def test_each_array_is_reached_through_ports_of_its_storage_type():
    hbas = (an_hba("FC1", switch="F"), an_hba("SAS1", kind="sas"))
    node = a_node(nics=(a_nic("N1"),), hbas=hbas, interfaces=(an_interface("A", "N1"),))
    port = ArrayPort(name="P")
    arrays = (an_array("FC", ports=(port,)), an_array("I", type="iscsi", ports=(port,)))
    plan = storage(a_plan(node, networks=NETWORKS), type="fibre_channel", arrays=arrays)

    ends = [[path.port.name for path in paths(plan, node, array)] for array in arrays]

    assert plan.storage_types == ("fibre_channel", "iscsi")
    assert ends == [["FC1"], ["N1"]]


def test_untyped_array_in_s2d_plan_has_no_paths():
    arrays = (an_array("OPEN", ports=(ArrayPort(name="P"),)), an_array("FC", type="fibre_channel"))
    node = a_node(hbas=(an_hba(),))
    plan = storage(a_plan(node), type="storage_spaces_direct", arrays=arrays)

    assert [plan.type_of(array) for array in arrays] == [None, "fibre_channel"]
    assert paths(plan, node, arrays[0]) == ()


def test_iscsi_hba_reaches_only_array_ports_on_its_network():
    hba = an_hba("H", kind="iscsi", network="B", address="10.0.2.7")
    ports = (ArrayPort(name="P1", network="A"), ArrayPort(name="P2", network="B"))
    node = a_node(hbas=(hba,))
    plan = on_iscsi(node, *ports)

    found = paths(plan, node, plan.storage.arrays[0])

    assert [(each.port.address, each.target.name) for each in found] == [("10.0.2.7", "P2")]


@pytest.mark.parametrize(
    ("ports", "expected"),
    [(("1", "2"), 2), (("1", "1"), 1), ((None, None), 2)],
    ids=["two ports", "one port", "open"],
)
def test_hbas_on_same_card_port_count_as_one_independent_port(ports, expected):
    hbas = tuple(an_hba(f"H{index}", card="CNA", port=port) for index, port in enumerate(ports))
    node = a_node(hbas=hbas)
    plan = storage(a_plan(node), type="fibre_channel")

    assert independent_ports(storage_ports(plan, node, "fibre_channel")) == expected
