"""Tests for the build steps that prepare the hardware, Windows, the network and the directory."""

from dataclasses import replace

import pytest

from planner.engine.analysis.network_atc import with_network_atc
from planner.engine.documents.build_steps import steps
from planner.engine.documents.build_steps.networks.switch_ports import port_networks
from planner.engine.documents.build_steps.step_list import step_data
from tests.designs import DESIGNS
from tests.documents.build_steps.plans import by_key, of_version, read
from tests.documents.corpus import for_every_plan, plan_named
from tests.support.edits import edited


def text_of(step):
    return " ".join((step.how, step.expected, *step.commands))


@for_every_plan
def test_drivers_precede_addresses_and_updates_follow_them(name):
    keys = [step.key for phase in steps(plan_named(name)) for step in phase.steps]
    is_teamed = "assign-temporary-address" in keys
    first_address = "assign-temporary-address" if is_teamed else "assign-nic-addresses"
    order = (
        *("install-drivers", "rename-nics", first_address),
        *("join-domain", "install-updates", "activate-windows", "install-features"),
        *("create-cluster", "protect-cno", "configure-delegation"),
    )

    assert [key for key in keys if key in order] == [key for key in order if key in keys]


@pytest.mark.parametrize(
    ("name", "present", "absent"),
    [
        (
            "example:iscsi-2node-2025",
            "protect-cno configure-delegation install-management-tools activate-windows",
            "",
        ),
        ("example:article-fc", "protect-cno", "configure-delegation install-management-tools"),
        ("example:broken-everything", "protect-cno", "configure-delegation"),
        ("design:workgroup_2025", "prepare-workgroup", "protect-cno configure-delegation"),
        ("design:free_hypervisor_2019", "install-management-tools", "activate-windows"),
    ],
)
def test_step_is_present_only_if_the_plan_needs_it(name, present, absent):
    keys = by_key(plan_named(name)).keys()

    assert keys >= set(present.split())
    assert keys.isdisjoint(absent.split())


@pytest.mark.parametrize(
    ("design", "is_switched"), [("switchless_2022", False), ("converged_direct_2025", True)]
)
def test_switch_ports_need_dcb_only_if_roce_passes_through_them(design, is_switched):
    plan = of_version(DESIGNS[design](), "2025")
    nodes = tuple(
        replace(
            node,
            nics=tuple(
                replace(nic, rdma="roce_v2") if nic.rdma not in (None, "none") else nic
                for nic in node.nics
            ),
        )
        for node in plan.nodes
    )
    plan = replace(plan, nodes=nodes)

    assert ("DCB" in text_of(by_key(plan)["check-vlans"])) is is_switched
    assert ("switch ports" in by_key(plan)["enable-rdma"].how) is is_switched
    assert ("DCB" in by_key(with_network_atc(plan))["set-up-network-atc"].how) is is_switched


def test_certification_step_names_only_the_hardware_in_the_plan():
    how = by_key(DESIGNS["switchless_2022"]())["check-certifications"].how

    assert "the servers, NICs and drives." in how


def test_port_channel_is_enabled_after_an_lacp_team_but_never_for_set():
    lbfo = by_key(read("broken-everything"))
    plan = read("iscsi-2node-2025")
    embedded = by_key(edited(plan, f"teams/{plan.teams[0].name}", mode="lacp"))

    assert "enable the port channel" in lbfo["create-virtual-switches"].how
    assert [key for key, step in embedded.items() if "port channel" in step.how] == []


def test_server_core_node_gets_its_address_before_hyper_v_manager_connects():
    keys = list(by_key(DESIGNS["vendor_team_2008r2"]()))

    assert keys.index("assign-virtual-addresses") < keys.index("create-virtual-network:VM Network")


def test_networks_on_team_interfaces_are_tagged_on_the_switch_port():
    plan = DESIGNS["vendor_team_2008r2"]()
    node = plan.nodes[0]

    untagged, tagged = port_networks(plan, node, next(nic for nic in node.nics if nic.team))

    assert untagged == ()
    assert {"Management", "Cluster", "LiveMigration"} <= {each.name for each in tagged}


def test_build_node_asks_for_confirmation_only_if_the_script_leaves_work():
    entries = {each["Title"].text: each for each in step_data(read("article-3nic-iscsi"))}

    assert "How" not in entries["Rename the computers"]
    assert "unbind" in entries["Assign IP addresses to the NICs"]["How"].text
