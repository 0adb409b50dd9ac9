"""Tests for the printed table of expected iSCSI paths and sessions per node."""

import pytest

from planner.engine.documents.chapters.configuration.iscsi_sessions import expected_paths
from planner.engine.schema import ArrayPort, Mpio
from tests.support.builders import (
    a_network,
    a_nic,
    a_node,
    a_plan,
    a_volume,
    an_array,
    an_interface,
    storage,
)

NETWORKS = (
    a_network("A", "iscsi", subnet="10.0.1.0/24"),
    a_network("B", "iscsi", subnet="10.0.2.0/24"),
)
PORTS = (
    ArrayPort(name="P1", controller="0", network="A", address="10.0.1.9"),
    ArrayPort(name="P2", controller="1", network="B", address="10.0.2.9"),
)


def texts(table):
    return [tuple(cell.text for cell in row) for row in table.rows]


def node(name, number):
    meets = (
        an_interface("A", "N1", f"10.0.1.{number}"),
        an_interface("B", "N2", f"10.0.2.{number}"),
    )
    return a_node(
        name, nics=(a_nic("N1"), a_nic("N2")), interfaces=meets, iscsi_initiator=f"iqn.{number}"
    )


def on_iscsi(*nodes, **values):
    values = {"arrays": (an_array(ports=PORTS),), "mpio": Mpio(enabled=True), **values}
    return storage(a_plan(*nodes, networks=NETWORKS), type="iscsi", **values)


def test_nodes_with_same_iscsi_paths_share_one_table_row():
    volumes = (
        a_volume("V1", array="SAN01"),
        a_volume("V2", array="san01", presented_to=("hv03",)),
        a_volume("V3", array="SAN02"),
    )
    nodes = [node(f"HV0{number}", number) for number in (1, 2, 3)]
    single = a_node("HV04", nics=(a_nic("N1"),), interfaces=(an_interface("A", "N1", "10.0.1.4"),))

    table = expected_paths(on_iscsi(*nodes, single, volumes=volumes))

    assert texts(table) == [
        ("HV01 and HV02", "SAN01", "N1, N2", "P1, P2", "1", "2"),
        ("HV03", "SAN01", "N1, N2", "P1, P2", "2", "2"),
        ("HV04", "SAN01", "N1", "P1", "1", "1"),
    ]
    assert "In total, the nodes open 7 iSCSI sessions to SAN01." in table.note


def test_array_without_luns_has_no_row_of_paths():
    arrays = (an_array(ports=PORTS), an_array("SAN02", ports=PORTS))
    plan = on_iscsi(node("HV01", 1), arrays=arrays, volumes=(a_volume(array="SAN02"),))

    assert [row[1] for row in texts(expected_paths(plan))] == ["SAN02"]


@pytest.mark.parametrize(
    ("mpio", "text"),
    [
        (Mpio(), "In total, the nodes open 2 iSCSI sessions to SAN01."),
        (Mpio(enabled=False), "MPIO is not used"),
    ],
)
def test_expected_paths_note_describes_mpio_setting(mpio, text):
    assert text in expected_paths(on_iscsi(node("HV01", 1), mpio=mpio)).note


@pytest.mark.parametrize(("ports", "count"), [((), "not set"), (PORTS, "0")])
def test_iscsi_path_count_is_not_set_if_array_has_no_ports_and_0_if_none_is_reachable(ports, count):
    plan = on_iscsi(a_node(), arrays=(an_array(ports=ports),))

    assert texts(expected_paths(plan))[0][-1] == count


def test_lun_with_an_empty_node_list_is_presented_to_all_nodes():
    volumes = (a_volume("V1", array="SAN01", presented_to=()),)

    table = expected_paths(on_iscsi(node("HV01", 1), volumes=volumes))

    assert texts(table) == [("HV01", "SAN01", "N1, N2", "P1, P2", "1", "2")]
