"""Tests that a migration's build leaves alone the hardware that the existing hosts still use."""

from dataclasses import replace

import pytest

import clusterwright
from planner.engine.documents.acceptance.test_cases import choose_failover_tests
from planner.engine.documents.build_steps.nodes.preparation import paper_check, rack_and_cables
from planner.engine.documents.prerequisites.network import network
from planner.engine.documents.prerequisites.storage import storage
from planner.engine.documents.shared_hardware import new_ports


def design(owned, scenario="vmware_migration", storage_type="iscsi"):
    answers = {"scenario": scenario, "vms": "6 x 2/8/100", "storage": storage_type, "owned": owned}
    return clusterwright.quick_start(answers)


@pytest.mark.parametrize(
    ("scenario", "owned", "tested"),
    [
        ("vmware_migration", ["storage"], {"node", "switch"}),
        ("vmware_migration", ["switches"], {"node", "controller"}),
        ("hyper_v_migration", ["storage", "switches"], {"node"}),
        ("hyper_v_migration", ["servers"], {"node", "switch", "controller"}),
        ("new_cluster", ["storage", "switches"], {"node", "switch", "controller"}),
    ],
)
def test_no_test_turns_off_hardware_in_use(scenario, owned, tested):
    confirmed = replace(design(owned, scenario), assumed=())

    kinds = choose_failover_tests(confirmed).kinds

    assert kinds & {"node", "switch", "controller"} == tested


@pytest.mark.parametrize("storage_type", ["iscsi", "fibre_channel"])
def test_only_the_nodes_are_cabled_to_switches_and_storage_in_use(storage_type):
    plan = design(["storage", "switches"], storage_type=storage_type)

    ports = [port for switch in plan.switches for port in new_ports(plan, switch.name)]

    assert {port.ends[0].device.name for port in ports} == {node.name for node in plan.nodes}
    assert {"rack-storage", "connect-switches"}.isdisjoint(
        step.key for step in rack_and_cables(plan)
    )


def test_storage_in_use_keeps_its_addresses():
    plan = design(["storage", "switches"])

    assert not any("portals are configured" in need.what for need in storage(plan))
    assert "check-storage-networks" in [step.key for step in paper_check(plan)]


def test_links_in_use_get_the_vlans_of_the_new_cluster():
    needs = [need.what for need in network(design(["switches"]))]

    assert any("link from LAN-A to LAN-B also carries" in need for need in needs)


def test_new_switches_connect_to_unused_ports_of_the_storage():
    plan = design(["storage"])

    before_build = [need.what for need in storage(plan) if not need.during_build]
    step = next(step for step in rack_and_cables(plan) if step.key == "rack-storage")

    assert "SAN01 has 4 unused ports for LAN-A and LAN-B" in before_build
    assert "only unused ports" in step.how
