"""Tests that the build kit builds the first nodes, and leaves hosts with VMs alone."""

import pytest

from planner.engine.documents.build_steps.script_files import BUILD_NODE
from tests.build.kits import ANSWERS
from tests.build.planned import planned
from tests.support.kept_hosts import one_kept_host

pytestmark = pytest.mark.everyday

SITE = {key: ANSWERS[key] for key in ("domain", "lan", "vms")}
NOT_FOR_NODES = ("Check-free-names.ps1", "Prestage-cluster-name.ps1")


def rename(cluster, node, name):
    server = f"$World.Nodes.Values.Where({{ $_.Planned -eq '{node}' }})[0]"
    cluster.alter(f"$server = {server}; $server.NewName = '{name}'; Restart-Server $server")


def add_vm(cluster, computer, state="Running"):
    cluster.alter(f"Add-ExistingVM '{computer}' 'ERP'; $Here.VMs[0].State = '{state}'", computer)


def assert_refused(answer, reason):
    assert (answer["changes"], answer["restarted"]) == (0, False)
    assert [reason in error for error in answer["errors"]] == [True]


@pytest.mark.sampled(1)
@pytest.mark.parametrize(("name", "state"), [("HV01", "Off"), ("HOST1", "Running")])
def test_no_script_changes_a_host_with_vms(delivered, name, state):
    cluster = delivered(one_kept_host(**SITE))
    rename(cluster, "HV02", name)
    add_vm(cluster, name, state)
    scripts = [step.script for step in cluster.steps if step.script]

    assert len(scripts) > 10
    for script in (BUILD_NODE, *scripts):
        if not script.endswith(NOT_FOR_NODES):
            assert_refused(cluster.start(script, "HV02"), f"{name} still has VMs")
    assert_refused(cluster.start("Install-features.ps1", "HV02", Undo=True), "still has VMs")


def test_running_vms_are_found_without_the_management_service(delivered):
    cluster = delivered(one_kept_host(**SITE))
    rename(cluster, "HV02", "HV01")
    add_vm(cluster, "HV01")
    cluster.alter("Stop-Service 'vmms'", "HV01")

    assert_refused(cluster.start("Install-features.ps1", "HV02"), "HV01 still has VMs")


def test_node_that_joins_later_cannot_format_the_clusters_disks(delivered):
    cluster = delivered(one_kept_host(**SITE))
    rename(cluster, "HV02", "HV02")

    assert_refused(cluster.start("Format-disks.ps1", "HV02"), "HV02 joins the cluster in task")


def test_host_may_have_the_address_of_its_own_node_only(delivered):
    cluster = delivered(one_kept_host(**SITE))

    for address, error_count in (("10.20.10.12", 0), ("10.20.10.11", 1)):
        cluster.ask("set", name="Records", value={"HOST1": address})
        cluster.ask("set", name="Alive", value={address: ""})
        assert len(cluster.start("Check-free-names.ps1", "DC")["errors"]) == error_count


def test_cluster_is_not_created_with_another_server_that_has_vms(delivered):
    cluster = delivered(one_kept_host(**SITE, nodes=3))
    for node in ("HV01", "HV02"):
        rename(cluster, node, node)
    cluster.alter("$Here.HasDomainAccount = $true", "HV01")
    add_vm(cluster, "HV02")

    for script in ("Validate-cluster.ps1", "Create-cluster.ps1"):
        assert_refused(cluster.start(script, "HV01"), "HV02 still has VMs")


@pytest.mark.parametrize("first_count", [1, pytest.param(2, marks=pytest.mark.very_slow)])
def test_kit_builds_the_first_nodes_and_includes_a_host_once_it_has_joined(delivered, first_count):
    plan = one_kept_host(**SITE, nodes=first_count + 1)
    cluster, kept = delivered(plan), plan.nodes[-1].name
    rename(cluster, kept, kept)
    add_vm(cluster, kept)
    earlier_count = len(cluster.ask("log"))
    assert cluster.start(BUILD_NODE, "HV01", WhatIf=True, SkipCheck=False)["errors"] == []

    errors = cluster.finish()

    assert [error for error in errors if "local account" not in error] == []
    assert [line for line in cluster.ask("log")[earlier_count:] if kept in line] == []
    assert len(cluster.report().nodes) == first_count
    cluster.alter("$Here.VMs = @()", kept)
    assert cluster.built()["nodes"]["HV01"] == planned(plan)["nodes"]["HV01"]
    assert bool(cluster.built()["witness"]) is (first_count > 1)

    cluster.alter(f"Add-ClusterNode '{kept}'; $Here.Up = $false", kept)
    assert cluster.start("Validate-cluster.ps1", "HV01")["errors"] == [f"{kept} does not answer."]
    cluster.start("Set-quorum.ps1", "HV01")
    assert cluster.built()["witness"] == planned(plan)["witness"]


@pytest.mark.very_slow
def test_first_node_does_not_miss_the_direct_networks_of_a_later_one(delivered):
    cluster = delivered(one_kept_host(**SITE, storage="iSCSI, direct"))
    cluster.build(until="Set-cluster-networks.ps1")

    answer = cluster.start("Set-cluster-networks.ps1", "HV01")

    assert answer["errors"] == []
    assert [line for line in answer["said"] if "No cluster network" in line] == []
