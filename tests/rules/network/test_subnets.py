from ipaddress import ip_network

import pytest

from planner.engine.rules import RULES, Problem, Unknown
from planner.engine.rules.checks.network.subnets import (
    cluster_address_outside,
    fixed_cluster_address_beside_dhcp,
    overlapping_subnets,
    too_few_addresses,
    usable_addresses,
)
from planner.engine.schema import ArrayPort, Cluster, ClusterAddress, Storage, StorageArray
from tests.support.builders import a_network, a_node, a_plan, an_interface


def with_subnets(*subnets, purposes=("cluster",)):
    names = "ABCDEF"
    networks = tuple(
        a_network(name, *purposes, subnet=subnet)
        for name, subnet in zip(names, subnets, strict=False)
    )
    return a_plan(networks=networks)


@pytest.mark.parametrize(
    ("subnets", "expected"),
    [
        (("10.0.0.0/24", "10.0.1.0/24"), []),
        (("10.0.0.0/25", "10.0.0.128/25"), []),
        (("10.0.0.0/32", "10.0.0.1/32"), []),
        (("10.0.0.0/24", None), []),
        (("0.0.0.0/0", "::/0"), []),
        (
            ("10.0.0.0/24", "10.0.0.0/24"),
            ["The A subnet (10.0.0.0/24) overlaps the B subnet (10.0.0.0/24)."],
        ),
        (
            ("10.0.1.0/24", "10.0.0.0/16", "10.0.2.0/24", "10.1.0.0/16"),
            [
                (
                    "The B subnet (10.0.0.0/16) overlaps the A subnet (10.0.1.0/24) and the C "
                    "subnet (10.0.2.0/24)."
                )
            ],
        ),
        (
            ("10.0.0.0/24", "10.0.0.128/25", "10.1.0.0/24", "10.1.0.0/31"),
            [
                "The A subnet (10.0.0.0/24) overlaps the B subnet (10.0.0.128/25).",
                "The C subnet (10.1.0.0/24) overlaps the D subnet (10.1.0.0/31).",
            ],
        ),
        (
            ("2001:db8::/32", "2001:db8:1::/64"),
            ["The A subnet (2001:db8::/32) overlaps the B subnet (2001:db8:1::/64)."],
        ),
        (
            ("2001:db8::/127", "2001:db8::1/128"),
            ["The A subnet (2001:db8::/127) overlaps the B subnet (2001:db8::1/128)."],
        ),
    ],
)
def test_subnet_contained_in_another_subnet_is_reported(subnets, expected):
    found = list(overlapping_subnets(with_subnets(*subnets)))

    assert found == [Problem("networks", message) for message in expected]


def test_overlapping_subnets_rule_does_not_apply_to_plan_with_one_network():
    assert RULES["subnets.overlapping-subnets"].applies(with_subnets("10.0.0.0/24")) is False


def twice(first, second, *networks):
    interfaces = (an_interface(first, "NIC1"), an_interface(second, "NIC2"))
    return a_plan(a_node(interfaces=interfaces), networks=networks)


APART = twice(
    "A",
    "B",
    a_network("A", "cluster", subnet="10.0.0.0/24"),
    a_network("B", "live_migration", subnet="10.0.1.0/24"),
)


def test_iscsi_nics_in_one_subnet_rule_does_not_apply_without_iscsi():
    assert RULES["subnets.iscsi-nics-in-one-subnet"].applies(APART) is False


def with_cluster(*addresses, addressing="static", **values):
    entries = tuple(ClusterAddress(network="LAN", address=each) for each in addresses)
    cluster = Cluster(addressing=addressing, addresses=entries)
    return a_plan(cluster=cluster, networks=(a_network("LAN", "management", **values),))


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (with_cluster("10.0.0.20", subnet="10.0.0.0/24"), []),
        (
            with_cluster("10.0.1.20", subnet="10.0.0.0/24"),
            [
                Problem(
                    "cluster",
                    "Cluster IP address 10.0.1.20 is outside the LAN subnet (10.0.0.0/24).",
                )
            ],
        ),
        (
            with_cluster("2001:db8::20", subnet="10.0.0.0/24"),
            [
                Problem(
                    "cluster",
                    "Cluster IP address 2001:db8::20 is outside the LAN subnet (10.0.0.0/24).",
                )
            ],
        ),
        (with_cluster("10.0.0.20"), [Unknown("networks/LAN", "subnet")]),
        (with_cluster(None), [Unknown("cluster", "addresses/LAN/address")]),
        (with_cluster(), [Unknown("cluster", "addresses")]),
    ],
    ids=["inside", "outside", "other IP version", "no subnet", "no address", "none named"],
)
def test_cluster_address_outside_subnet_is_reported(plan, expected):
    assert list(cluster_address_outside(plan)) == expected


@pytest.mark.parametrize(
    ("subnet", "usable"),
    [
        ("10.0.0.0/24", 254),
        ("10.0.0.0/30", 2),
        ("10.0.0.0/31", 2),
        ("10.0.0.0/32", 1),
        ("fd00::/126", 4),
    ],
)
def test_usable_addresses_exclude_ipv4_network_and_broadcast_address(subnet, usable):
    assert usable_addresses(ip_network(subnet)) == usable


def crowded(subnet, nodes=2, gateway=None, **values):
    hosts = [a_node(f"HV{index}", interfaces=(an_interface("LAN"),)) for index in range(nodes)]
    network = a_network("LAN", "management", subnet=subnet, gateway=gateway)
    return a_plan(*hosts, networks=(network,), **values)


def short(number):
    message = (
        f"The LAN network needs {number} IP addresses, but subnet 10.0.0.0/30 provides only 2."
    )
    return [Problem("networks/LAN", message)]


ADDRESSED = Cluster(addresses=(ClusterAddress(network="lan"),))
ARRAY = Storage(arrays=(StorageArray(name="SAN01", ports=(ArrayPort(name="A1", network="lan"),)),))


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (crowded("10.0.0.0/30"), []),
        (crowded("10.0.0.0/30", nodes=3), short(3)),
        (crowded("10.0.0.0/30", gateway="10.0.0.1"), short(3)),
        (crowded("10.0.0.0/30", gateway="10.9.0.1"), []),
        (crowded("10.0.0.0/30", cluster=ADDRESSED, storage=ARRAY), short(4)),
        (crowded(None, nodes=3), []),
        (crowded("10.0.0.0/30", nodes=0, storage=ARRAY), []),
    ],
    ids=["full", "nodes", "gateway", "gateway outside", "cluster and array", "open", "unused"],
)
def test_subnet_too_small_for_nodes_gateway_cluster_and_array_is_reported(plan, expected):
    assert list(too_few_addresses(plan)) == expected


def with_cluster_addresses(*dhcp, addressing="static", address="10.0.{}.9"):
    """Return a plan with management networks that each have a cluster IP address.

    Each value in ``dhcp`` adds one network and says whether it uses DHCP. ``address`` is a template
    for the cluster IP address, in which ``{}`` stands for the network's index.
    """
    networks = tuple(
        a_network(f"N{index}", "management", subnet=f"10.0.{index}.0/24", dhcp=each)
        for index, each in enumerate(dhcp)
    )
    addresses = tuple(
        ClusterAddress(network=each.name, address=address and address.format(index))
        for index, each in enumerate(networks)
    )
    return a_plan(networks=networks, cluster=Cluster(addressing=addressing, addresses=addresses))


def test_missing_cluster_address_on_dhcp_network_is_open_question():
    plan = with_cluster_addresses(False, True, address=None)

    assert list(fixed_cluster_address_beside_dhcp(plan)) == [
        Unknown("cluster", "addresses/N1/address")
    ]


@pytest.mark.parametrize(("address", "expected"), [("10.0.0.1", []), ("10.0.0.3", short(3))])
def test_array_port_that_uses_address_of_node_needs_no_address_of_its_own(address, expected):
    nodes = (a_node(f"HV0{n}", interfaces=(an_interface(address=f"10.0.0.{n}"),)) for n in (1, 2))
    array = StorageArray(name="VSAN", ports=(ArrayPort(name="A1", network="LAN", address=address),))
    networks = (a_network("LAN", "iscsi", subnet="10.0.0.0/30"),)
    plan = a_plan(*nodes, networks=networks, storage=Storage(arrays=(array,)))

    assert list(too_few_addresses(plan)) == expected
