"""Tests of the Network ATC intents and names that are derived from a plan."""

from dataclasses import replace

import pytest

from planner.engine.analysis.network_atc import (
    host_adapter,
    intents,
    uses_network_atc,
    with_network_atc,
)
from planner.engine.analysis.virtualization_mode import conditions
from tests.designs import DESIGNS


@pytest.mark.parametrize(
    ("design", "found"),
    [
        (
            "converged_direct_2025",
            [("ConvergedSwitch(VM_switch)", "Management Compute Storage", [711, 712])],
        ),
        (
            "campus_2025",
            [
                ("ConvergedSwitch(VM_switch)", "Management Compute", []),
                ("ConvergedSwitch(Storage)", "Storage", [711, 712]),
            ],
        ),
        # NICs without RDMA and iSCSI NICs get no storage intent.
        ("workgroup_2025", [("ConvergedSwitch(VM_switch)", "Management Compute", [])]),
    ],
)
def test_network_atc_intents_have_expected_switch_names_traffic_types_and_storage_vlans(
    design, found
):
    plan = DESIGNS[design]()

    assert [
        (each.switch_name, " ".join(each.types), [network.vlan for network in each.storage])
        for each in intents(plan)
    ] == found


def test_virtual_switch_without_management_traffic_gets_atc_name_computeswitch():
    plan = DESIGNS["campus_2025"]()
    nodes = (
        replace(node, interfaces=tuple(i for i in node.interfaces if i.network != "Management"))
        for node in plan.nodes
    )

    (switch,) = with_network_atc(replace(plan, nodes=tuple(nodes))).virtual_switches

    assert switch.name == "ComputeSwitch(VM_switch)"


def test_host_adapters_get_network_atc_names():
    plan = with_network_atc(DESIGNS["converged_direct_2025"]())

    found = [host_adapter(plan, each) for each in plan.connections_by_node["s2d-01"]]

    assert found == ["vManagement(VM_switch)", "vSMB(VM_switch#Port1)", "vSMB(VM_switch#Port2)"]
    assert with_network_atc(plan) == plan


def test_network_atc_is_not_used_for_cluster_upgrade():
    plan = with_network_atc(DESIGNS["campus_2025"]())
    running = replace(plan, cluster=replace(plan.cluster, upgrade_from="2022"))

    assert (uses_network_atc(plan), uses_network_atc(running)) == (True, False)


def test_virtualization_mode_accepts_domain_and_rejects_workgroup():
    refusals = {
        name: [each.refusal for each in conditions(with_network_atc(DESIGNS[name]()))]
        for name in ("campus_2025", "workgroup_2025")
    }

    assert refusals == {
        "campus_2025": ["", "", "", ""],
        "workgroup_2025": ["", "The nodes are in a workgroup.", ""],
    }
