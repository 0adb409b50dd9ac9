"""Arrays that run on the nodes or fail over automatically, in rules and documents."""

from dataclasses import replace

import pytest

from planner.engine.analysis.connections.cabled_ports import cabled_ports
from planner.engine.analysis.connections.racks import racks
from planner.engine.core.hardware.hosted_arrays import host_of, is_hosted, mirror_networks
from planner.engine.documents.build_steps import steps
from planner.engine.documents.chapters.configuration.storage import array_table
from planner.engine.documents.chapters.operations.procedures import procedures
from planner.engine.rules.base import Unknown
from planner.engine.rules.checks.network.addresses import duplicate_address
from planner.engine.rules.checks.quorum.sites import replica_too_far_away
from planner.engine.rules.checks.storage.array_ports import too_many_cables
from planner.engine.rules.checks.storage.paths import single_path
from planner.engine.rules.checks.storage.reach import array_missing_on_a_network
from planner.engine.rules.checks.storage.replication import no_copy_in_another_site
from tests.documents.chapters.array_designs import on_nodes
from tests.support.builders import (
    a_node,
    a_volume,
    example,
    storage,
)


@pytest.mark.parametrize("plan", [on_nodes(), on_nodes("10.0.1.12", runs_on_nodes=True)])
def test_array_on_the_nodes_raises_no_false_alarm(plan):
    array = plan.storage.arrays[0]
    rules = (duplicate_address, array_missing_on_a_network, single_path, too_many_cables)

    assert [host_of(plan, array, port) for port in array.ports] == list(plan.nodes)
    assert [network.name for network in mirror_networks(plan)] == ["Sync"]
    assert [finding for rule in rules for finding in rule(plan)] == []


@pytest.mark.parametrize(
    "plan",
    [
        on_nodes("10.0.1.12"),
        on_nodes("10.0.1.1"),
        on_nodes(runs_on_nodes=False),
        on_nodes(port={"switch": "SW1", "switch_port": "23"}),
    ],
)
def test_physical_array_with_a_node_address_is_a_duplicate(plan):
    assert not is_hosted(plan, plan.storage.arrays[0])
    assert list(duplicate_address(plan))


@pytest.mark.parametrize(("vendor", "expected"), [("StarWind", True), ("Dell", False)])
def test_addresses_of_only_some_nodes_need_further_evidence(vendor, expected):
    plan = on_nodes(vendor=vendor)
    nodes = (*(replace(node, name=f"Host{i}") for i, node in enumerate(plan.nodes)), a_node())

    assert is_hosted(replace(plan, nodes=nodes), plan.storage.arrays[0]) == expected


def test_hardware_array_at_the_addresses_of_all_nodes_is_a_duplicate():
    plan = on_nodes(vendor="Dell", model="PowerStore 1200T")
    array = plan.storage.arrays[0]
    ports = tuple(replace(p, name=c, controller=c) for p, c in zip(array.ports, "AB", strict=True))

    assert len(list(duplicate_address(storage(plan, arrays=(replace(array, ports=ports),))))) == 2


def test_array_on_the_nodes_may_not_use_another_nodes_address():
    [finding] = duplicate_address(on_nodes("10.0.1.1", runs_on_nodes=True))

    assert finding.subject == "storage/arrays/SAN01/ports/HV2"


def test_array_on_the_nodes_is_installed_instead_of_racked_and_cabled():
    plan = on_nodes()
    keys = {step.key for phase in steps(plan) for step in phase.steps}

    assert "set-up-storage-software" in keys
    assert keys.isdisjoint({"rack-storage", "check-array-addresses", "test-controller-failover"})
    assert racks(plan) == ()
    assert {port.device.name for port in cabled_ports(plan)} == {"HV1", "HV2"}
    assert "SAN01 is assumed to be software that runs on HV1 and HV2" in array_table(plan).note


@pytest.mark.parametrize(("hosted", "is_reported"), [(True, False), (False, True)])
def test_array_on_the_nodes_of_two_sites_needs_no_replica(hosted, is_reported):
    plan = storage(on_nodes(runs_on_nodes=hosted), volumes=(a_volume(array="SAN01"),))
    plan = replace(plan, nodes=tuple(replace(node, site=node.name) for node in plan.nodes))

    assert bool(list(no_copy_in_another_site(plan))) == is_reported


def replicated(**values):
    plan = example("fc-8node-2025")
    return storage(plan, arrays=tuple(replace(each, **values) for each in plan.storage.arrays))


@pytest.mark.parametrize(("automatic", "by_hand"), [(True, False), (False, True), (None, True)])
def test_only_a_manual_replica_is_promoted_by_hand(automatic, by_hand):
    plan = replicated(automatic_failover=automatic)

    assert any("writable" in duty.work for duty in procedures(plan)) == by_hand


@pytest.mark.parametrize(("method", "asked"), [("array", []), (None, ["ALT-A", "ALT-B"])])
def test_storage_replica_limit_is_not_applied_to_other_replication(method, asked):
    plan = replicated(replicated_by=method)
    plan = replace(plan, site_links=tuple(replace(e, round_trip_ms=7) for e in plan.site_links))

    assert list(replica_too_far_away(plan)) == [
        Unknown(f"storage/arrays/{name}", "replicated_by") for name in asked
    ]
