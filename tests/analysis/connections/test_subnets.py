"""Tests of how a subnet's host addresses are divided into used addresses and free ranges."""

from dataclasses import replace
from ipaddress import ip_address, ip_network

import pytest

from planner.engine.analysis.connections.subnets import addresses_in_use, subnet_uses
from tests.designs import DESIGNS
from tests.support.builders import a_network, a_plan


@pytest.mark.parametrize("name", ["set_with_iscsi", "sixteen_nodes_2022", "blades_2012r2"])
def test_every_host_address_of_subnet_is_either_used_or_free(name):
    plan = DESIGNS[name]()
    taken = addresses_in_use(plan)
    for use in subnet_uses(plan):
        free = {each for span in use.free for each in _all(span)}
        assert not free & taken
        hosts = {*ip_network(use.network.subnet).hosts()}
        assert free | (taken & hosts) == hosts
        assert use.used == len(taken & hosts)


def _all(span):
    return {ip_address(number) for number in range(int(span.first), int(span.last) + 1)}


@pytest.mark.parametrize(
    ("subnet", "free"),
    [
        ("10.0.0.0/29", ["10.0.0.1 to 10.0.0.6"]),
        ("10.0.0.0/31", ["10.0.0.0 to 10.0.0.1"]),
        ("10.0.0.7/32", ["10.0.0.7"]),
        ("fd00::/126", ["fd00::1 to fd00::3"]),
    ],
)
def test_free_ranges_exclude_network_and_broadcast_addresses(subnet, free):
    plan = a_plan(networks=(a_network(subnet=subnet),))
    assert [str(each) for use in subnet_uses(plan) for each in use.free] == free


def test_nested_subnet_is_excluded_from_free_ranges():
    outer, inner = a_network(subnet="10.0.0.0/28"), a_network(subnet="10.0.0.4/30")
    plan = a_plan(networks=(outer, replace(inner, name="Inner")))
    uses = {use.network.name: [str(each) for each in use.free] for use in subnet_uses(plan)}
    assert uses == {
        outer.name: ["10.0.0.1 to 10.0.0.3", "10.0.0.8 to 10.0.0.14"],
        "Inner": ["10.0.0.5 to 10.0.0.6"],
    }
