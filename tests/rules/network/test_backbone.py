import pytest

from planner.engine.rules import Problem, Unknown
from planner.engine.rules.checks.network.backbone import (
    no_rdma,
    single_nic,
    slow_for_its_servers,
)
from planner.engine.schema import Drive
from tests.support.builders import a_network, a_nic, a_node, a_plan, an_interface, storage


def a_server(*nics, name="HV01", network=None, media="hdd"):
    """Return a node that has ``nics``, each connected to a separate storage network.

    If ``network`` is given, all NICs connect to that network instead. ``media`` is the media type
    of the node's drive.
    """
    rows = tuple(an_interface(network or f"S-{nic.name}", nic.name) for nic in nics)
    return a_node(name, nics=nics, interfaces=rows, drives=(Drive(name="D", media=media),))


def on_pool(*nodes):
    names = {row.network for node in nodes for row in node.interfaces}
    networks = tuple(a_network(name, "smb") for name in sorted(names))
    return storage(a_plan(*nodes, networks=networks), type="storage_spaces_direct")


def test_single_storage_nic_is_reported_unless_cluster_has_one_node():
    two = a_server(a_nic("S1"), a_nic("S2"))
    one = a_server(a_nic("S1"), name="HV02")

    assert list(single_nic(on_pool(two, one))) == [
        Problem("nodes/HV02", "HV02 has only one NIC for storage traffic (S1).")
    ]
    assert list(single_nic(on_pool(one))) == []


@pytest.mark.parametrize(
    ("rdma", "expected"),
    [
        (("roce_v2", "iwarp"), []),
        (
            ("roce_v2", "none"),
            [
                Problem(
                    "nodes", "Storage traffic does not use RDMA on the following NIC: S1 on HV01."
                )
            ],
        ),
        (
            ("none", "none"),
            [
                Problem(
                    "nodes",
                    "Storage traffic does not use RDMA on the following NICs: S0 on HV01 and S1 "
                    "on HV01.",
                )
            ],
        ),
        (("roce_v2", None), [Unknown("nodes/HV01/nics/S1", "rdma")]),
    ],
)
def test_storage_nics_without_rdma_are_reported(rdma, expected):
    nics = (a_nic(f"S{index}", rdma=each) for index, each in enumerate(rdma))

    assert list(no_rdma(on_pool(a_server(*nics)))) == expected


@pytest.mark.parametrize(
    ("nodes", "media", "speed", "found"),
    [
        (4, "hdd", 10, True),
        (4, "hdd", 24.9, True),
        (4, "hdd", 25, False),
        (4, "hdd", 9.9, False),
        (4, "hdd", None, False),
        (3, "hdd", 10, False),
        (3, "nvme", 10, True),
        (3, None, 10, False),
    ],
)
def test_storage_nic_below_25_gbps_is_reported_with_four_nodes_or_nvme(nodes, media, speed, found):
    names = [f"HV0{index}" for index in range(nodes)]
    fast = [a_server(a_nic("S1", speed_gbps=100), name=name, media=media) for name in names[1:]]
    slow = a_server(a_nic("S1", speed_gbps=speed), name=names[0], media=media)

    expected = [Problem("nodes", "The following storage NIC is slower than 25 Gbit/s: S1 on HV00.")]
    assert list(slow_for_its_servers(on_pool(slow, *fast))) == (expected if found else [])
