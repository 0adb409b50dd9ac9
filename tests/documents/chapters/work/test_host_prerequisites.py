"""Tests that the prerequisites and the host steps ask for what the design needs to work."""

from dataclasses import replace

import pytest

from planner.engine.documents.build_steps import steps
from planner.engine.documents.build_workbook.cable_sheet import cables
from planner.engine.documents.chapters.work.prerequisites import firewall_table
from tests.documents.chapters.configuration.reading import one_row_per_port
from tests.documents.chapters.work.reading import ISCSI, asked, step_of
from tests.support.builders import a_vm, a_vm_nic, example

POOL = example("s2d-4node-2022")


def with_nodes(plan, **values):
    return replace(plan, nodes=tuple(replace(node, **values) for node in plan.nodes))


def test_vlan_that_only_vms_name_is_on_the_node_ports_links_and_uplinks():
    nic = a_vm_nic(virtual_switch=ISCSI.virtual_switches[0].name, vlan=3100)
    plan = replace(ISCSI, vms=(a_vm(nics=(nic,)),))

    ends = {end for _, _, end, _, tagged in one_row_per_port(plan) if "3100" in tagged}

    assert ends >= {"SW-LAN-A", "SW-LAN-B", "Uplink", f"{plan.nodes[0].name} SET-1"}
    assert "3100" in str(cables(plan).rows)


@pytest.mark.parametrize(("rdma", "is_needed"), [("iwarp", True), ("roce_v2", False)])
def test_only_iwarp_needs_its_firewall_port(rdma, is_needed):
    nics = tuple(replace(nic, rdma=rdma) for nic in POOL.nodes[0].nics)
    plan = with_nodes(POOL, nics=nics)

    assert ("5445" in str(firewall_table(plan))) is is_needed
    assert ("iWARP-In-TCP" in step_of(plan, "enable-rdma").commands[-1]) is is_needed


def test_cis_benchmark_version_is_named_only_for_windows_server_2025():
    assert "CIS" in str(asked(ISCSI))
    assert "CIS" not in str(asked(POOL))


def test_set_team_ports_are_named_by_their_nics():
    assert "The switch ports for SET-1 and SET-2 are not part of a port channel" in asked(ISCSI)


def test_nvme_drives_need_no_controller_mode():
    drives = tuple(replace(each, media="nvme", bus=None) for each in POOL.nodes[0].drives)
    plan = with_nodes(POOL, drives=drives, controller_mode="pass_through")

    assert "controller" not in step_of(plan, "set-controller-mode").title


def test_nodes_are_compared_remotely_or_on_each_of_them():
    old = step_of(example("article-3nic-iscsi"), "compare-nodes")

    assert (old.where, old.commands[0]) == ("all nodes", "Import-Module -Name ServerManager")
    assert all(node.name in step_of(ISCSI, "compare-nodes").commands[0] for node in ISCSI.nodes)


def test_vms_get_the_bandwidth_weight_that_the_host_leaves():
    networks = tuple(
        replace(each, bandwidth_weight=None if "vm" in each.purposes else 20)
        for each in ISCSI.networks
    )

    commands = step_of(replace(ISCSI, networks=networks), "create-virtual-switches").commands

    assert "Set-VMSwitch -Name VSW-Prod -DefaultFlowMinimumBandwidthWeight 40" in commands


def test_windows_server_2008_r2_is_a_full_installation_with_service_pack_1():
    plan = example("article-3nic-iscsi")
    titles = [step.title for phase in steps(plan) for step in phase.steps]

    assert [title for title in titles if title.endswith(", Full Installation")]
    assert "Service Pack 1" in step_of(plan, "install-updates").how
