"""The steps, the scripts and the chapters agree on the DNS servers of the management adapter."""

from dataclasses import replace

import pytest

from planner.engine.documents.build_steps.data_file import network_data
from planner.engine.documents.chapters.configuration.nodes import _ip_settings
from tests.documents.build_steps.plans import by_key, of_version, read

SERVER = "192.0.2.53"


def with_directory_servers(servers, version="2025", **directory):
    plan = of_version(read("iscsi-2node-2025"), version)
    return replace(
        plan,
        networks=tuple(replace(each, dns_servers=()) for each in plan.networks),
        directory=replace(plan.directory, dns_servers=servers, **directory),
    )


def address_steps(plan):
    steps = by_key(plan)
    final = steps.get("assign-host-addresses") or steps["assign-virtual-addresses"]
    return steps["assign-temporary-address"], final


@pytest.mark.parametrize("version", ["2008r2", "2025"])
def test_management_network_falls_back_to_the_directory_servers(version):
    plan = with_directory_servers((SERVER,), version)

    for step in address_steps(plan):
        assert sum(SERVER in line for line in step.commands) == 1
    for network in plan.networks:
        expected = (SERVER,) if "management" in network.purposes else None
        assert network_data(plan, network).get("DnsServers") == expected
    assert SERVER in str(_ip_settings(plan))


@pytest.mark.parametrize("version", ["2008r2", "2025"])
def test_unknown_servers_are_set_manually_wherever_the_address_is_assigned(version):
    for step in address_steps(with_directory_servers((), version)):
        assert sum("dns" in line.lower() and "<" in line for line in step.commands) == 1
        assert "DNS servers" in step.how
        assert "DNS servers" in step.expected
        assert not step.automatic


def test_workgroup_with_hosts_files_needs_no_servers():
    for step in address_steps(with_directory_servers((), mode="workgroup")):
        assert "DNS servers" not in step.how + step.expected
        assert "Set-DnsClientServerAddress" not in str(step.commands)
