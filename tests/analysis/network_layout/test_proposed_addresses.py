"""Tests that suggested IP addresses are unused and continue the plan's numbering pattern."""

from dataclasses import replace
from ipaddress import ip_address, ip_network

import pytest

from planner.engine.analysis.connections.subnets import addresses_in_use
from planner.engine.analysis.network_layout.proposed_addresses import proposed_addresses
from planner.engine.core.paths import part_at, replace_at
from planner.engine.schema import ClusterAddress
from tests.designs import DESIGNS
from tests.support.builders import a_network, a_node, a_plan, a_vm, a_vm_nic, an_interface


def hosts(*addresses, subnet="10.0.0.0/24", **values):
    """Return a plan with one node in ``subnet`` for each item of ``addresses``.

    Each item is the host part of the node's IP address, such as 21 for 10.0.0.21. ``None`` leaves
    the address unset.
    """
    start = ip_network(subnet).network_address
    nodes = (
        a_node(f"HV{index:02}", interfaces=(an_interface(address=each and str(start + each)),))
        for index, each in enumerate(addresses, start=1)
    )
    return a_plan(*nodes, networks=(a_network(subnet=subnet, **values),))


def last_numbers(plan):
    return [int(ip_address(each)) % 256 for each in proposed_addresses(plan).values()]


@pytest.mark.parametrize(
    ("addresses", "proposed"),
    [
        ((11, 12, None), [13]),
        ((None, 12, 13), [11]),
        ((11, None, 13, None), [12, 14]),
        ((11, 13, None), [14]),  # a single gap is not a pattern
        ((10, 20, None, None), [30, 40]),
        ((11, 13, 15, None), [17]),
        ((253, 254, None), [2]),
        ((None, None), [11, 12]),
    ],
)
def test_suggested_addresses_continue_host_numbering(addresses, proposed):
    assert last_numbers(hosts(*addresses)) == proposed


def test_suggested_addresses_skip_addresses_in_use():
    plan = hosts(11, 12, None, None, gateway="10.0.0.13", dns_servers=("10.0.0.15",))
    guest = a_vm(nics=(a_vm_nic(address="10.0.0.14"),))

    assert last_numbers(replace(plan, vms=(guest,))) == [16, 17]


def test_full_subnet_gets_no_suggested_address():
    assert last_numbers(hosts(2, 3, None, None, subnet="10.0.0.0/29", gateway="10.0.0.4")) == [5, 6]
    assert last_numbers(hosts(2, None, subnet="10.0.0.0/30")) == []


def test_dhcp_network_gets_no_suggested_addresses():
    assert last_numbers(hosts(None, dhcp=True)) == []


def test_node_gets_same_host_number_on_every_network():
    plan = hosts(21, 22, 50)
    nodes = (
        replace(node, interfaces=(*node.interfaces, an_interface("SAN", "NIC2")))
        for node in plan.nodes
    )
    san = a_network("SAN", subnet="10.0.1.0/24")
    plan = replace(plan, nodes=tuple(nodes), networks=(*plan.networks, san))

    assert [*proposed_addresses(plan).values()] == ["10.0.1.21", "10.0.1.22", "10.0.1.50"]


def test_suggested_cluster_ip_address_is_numbered_just_below_node_addresses():
    plan = hosts(None, 22)
    cluster = replace(plan.cluster, addresses=(ClusterAddress(network="LAN"),))

    assert last_numbers(replace(plan, cluster=cluster)) == [21, 20]


def test_suggested_bmc_address_continues_numbering_of_other_nodes_bmc_addresses():
    known = a_node("HV01", management_address="10.9.0.31")

    assert [*proposed_addresses(a_plan(known, a_node("HV02"))).values()] == ["10.9.0.32"]
    assert proposed_addresses(a_plan(a_node("HV01"), a_node("HV02"))) == {}


@pytest.mark.parametrize("name", ["set_with_iscsi", "sixteen_nodes_2022", "file_server_2016"])
def test_suggested_addresses_are_unique_unused_and_in_subnet(name):
    plan = DESIGNS[name]()
    places = [
        *(("nodes", n, "interfaces", i) for n in range(1, len(plan.nodes)) for i in range(9)),
        *(("storage", "arrays", 0, "ports", index) for index in range(9) if plan.storage.arrays),
        *(("cluster", "addresses", index) for index in range(len(plan.cluster.addresses))),
    ]
    missing = [(*each, "address") for each in places if part_at(plan, each)]
    for place in missing:
        plan = replace_at(plan, place, None)

    found = proposed_addresses(plan)

    networks = {each.name: ip_network(each.subnet) for each in plan.networks if each.subnet}
    assert len(found) > len(plan.nodes)
    assert len({*found.values()}) == len(found)
    assert addresses_in_use(plan).isdisjoint(map(ip_address, found.values()))
    for place, address in found.items():
        assert ip_address(address) in networks[part_at(plan, place[:-1]).network]
