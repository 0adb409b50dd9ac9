"""Tests that the build steps and procedures put precautions before the work that needs them."""

from dataclasses import replace

import pytest

from planner.engine.documents.build_steps.step_list import step_data
from planner.engine.documents.chapters.operations.disaster_procedures import disasters, quorum_loss
from planner.engine.documents.chapters.operations.operation import revalidations, validation_duties
from planner.engine.documents.chapters.work.acceptance import acceptance_tests, untested_failures
from planner.engine.rules import check
from tests.build.kits import KITS
from tests.documents.build_steps.plans import all_plans, by_key, of_version, read
from tests.documents.corpus import INFO, plan_named, texts_of


def two_sites(*, automatic=None):
    plan = plan_named("design:two_sites")
    arrays = tuple(replace(each, automatic_failover=automatic) for each in plan.storage.arrays)
    return replace(plan, storage=replace(plan.storage, arrays=arrays))


@pytest.mark.slow
def test_scripts_that_depend_on_manual_work_wait_for_it():
    waiting = {
        step["Script"].partition("-")[2].removesuffix(".ps1")
        for version in ("2008r2", "2025")
        for plan in all_plans(version)
        for step in step_data(plan)
        if "Before" in step
    }

    assert waiting >= {
        *("Validate-cluster", "Check-disks", "Check-RDMA", "Claim-disks"),
        *("Prepare-workgroup", "Set-IP-addresses", "Create-virtual-SANs", "Add-network-intents"),
        *("Add-node", "Test-drain", "Copy-VMs-to-other-site"),
    }


def test_storage_changes_require_all_validation_tests():
    tests = [each.work for each in revalidations(read("article-fc")) if "CERT-15" in each.facts]

    assert tests
    assert all(each.startswith("All, with the storage tests limited to") for each in tests)


def test_cluster_configuration_is_validated_once_the_cluster_exists():
    plan = KITS["storage_spaces_direct"]()
    steps = by_key(plan)

    assert "Cluster Configuration" not in steps["validate-configuration"].commands[-1]
    assert "Cluster Configuration" in steps["validate-cluster"].commands[-1]
    assert "Cluster Configuration" in validation_duties(plan).note


def test_unplanned_adapters_are_disabled_before_validation():
    assert "USB NIC" in by_key(read("article-fc"))["validate-configuration"].how


def test_hotfixes_for_windows_server_2012_r2_follow_the_roles_that_they_update():
    steps = by_key(of_version(read("article-fc"), "2012r2"))

    assert "KB3091057" not in steps["install-updates"].how
    assert "KB3091057" in steps["install-features"].how
    assert not steps["install-features"].automatic


def test_vlan_command_selects_one_nic_if_any_migrated_vm_has_several():
    plan = read("iscsi-2node-2025")
    vm = plan.vms[0]
    nic = replace(vm.nics[0], vlan=102)
    second = replace(vm, name="Two", nics=(nic, replace(nic, name="Second", vlan=103)))
    plan = replace(plan, vms=(replace(vm, nics=(nic,)), second))

    commands = by_key(replace(plan, scenario="vmware_migration"))["configure-migrated-vms"].commands

    assert "Set-VMNetworkAdapterVlan -VMNetworkAdapter $nic -Access -VlanId <VLAN>" in commands


def test_quorum_is_forced_with_the_documented_parameter():
    assert "-ForceQuorum" in quorum_loss(two_sites()).work


@pytest.mark.parametrize("automatic", [None, False])
def test_recovered_array_is_isolated_before_it_is_powered_on(automatic):
    procedures = {each.occasion: each.work for each in disasters(two_sites(automatic=automatic))}
    work = procedures["Recovering a failed room"]

    assert work.index("block") < work.index("Power on")


def test_replication_steps_allow_for_an_open_failover_mode():
    steps = by_key(two_sites())

    assert "agreed limit" in steps["set-up-replication"].expected
    assert "If failover is manual, do not present" in steps["check-luns"].how
    assert "Do not present" in by_key(two_sites(automatic=False))["check-luns"].how


def test_acceptance_tests_of_a_stretched_cluster_warn_that_vms_follow_their_csv():
    plan = two_sites()

    assert "room that owns its CSV" in " ".join(texts_of(acceptance_tests(plan, check(plan), INFO)))


def test_untested_site_failures_are_named():
    assert "site West" in " ".join(untested_failures(two_sites()))
