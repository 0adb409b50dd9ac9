"""Tests that procedures and acceptance tests suit the plan's backup method, storage and sizes."""

from dataclasses import replace

import pytest

from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.acceptance.vms import MAINTENANCE
from planner.engine.documents.chapters.work.acceptance import untested_failures
from planner.engine.schema import Quorum, Witness
from tests.documents.chapters.reading import acceptance, procedure
from tests.documents.corpus import plan_named

ANSWERS = {"windows_server": "2022", "nics": "4 x 25", "vms": "6 x 2/8/100, 1 x 4/16/200"}


def a_design(nodes=3, storage="S2D"):
    return quick_start({**ANSWERS, "nodes": nodes, "storage": storage})


def without_a_vm_size(plan):
    return replace(plan, vms=(*plan.vms[:-1], replace(plan.vms[-1], memory_gib=None, vcpus=None)))


@pytest.mark.parametrize(
    ("product", "is_host_level"), [("Veeam", True), ("Proxmox Backup agent in the guests", False)]
)
def test_only_host_level_backups_need_csv_support_and_restore_a_whole_vm(product, is_host_level):
    plan = a_design()
    plan = replace(plan, operations=replace(plan.operations, backup_product=product))

    assert ("CSV" in procedure(plan, "Backup")) is is_host_level
    assert (".avhdx" in procedure(plan, "Backup")) is is_host_level
    assert ("restore the VM" in acceptance(plan)["Backup and restore"].do) is is_host_level


@pytest.mark.parametrize(("storage", "has_pool"), [("S2D", True), ("iSCSI, 20 TB", False)])
def test_forcing_quorum_does_not_promise_to_start_a_pool(storage, has_pool):
    assert ("pool quorum" in procedure(a_design(3, storage), "Loss of quorum")) is has_pool


def test_starting_the_cluster_brings_all_virtual_disks_online():
    assert "all of its virtual disks online" in procedure(a_design(), "Starting the cluster")


@pytest.mark.parametrize(("nodes", "warns"), [(3, True), (5, False)])
def test_maintenance_warns_if_a_second_node_failure_causes_an_outage(nodes, warns):
    assert ("another node fails" in procedure(a_design(nodes), MAINTENANCE)) is warns


@pytest.mark.parametrize("scenario", ["new_cluster", "vmware_migration"])
def test_node_failure_is_tested_although_a_vm_has_no_size(scenario):
    plan = without_a_vm_size(a_design())
    if scenario == "vmware_migration":
        plan = replace(plan, scenario=scenario)
    tests = acceptance(plan)

    assert tests["Node failure"].expect.startswith("The test VM restarts on another node.")
    assert "Node maintenance" in tests
    assert "any node" not in " ".join(untested_failures(plan))


def test_missing_vm_size_does_not_allow_a_node_failure_that_costs_quorum():
    plan = without_a_vm_size(plan_named("example:article-3nic-iscsi"))
    plan = replace(plan, quorum=Quorum(witness=Witness(type="none")))

    assert "Node failure" not in acceptance(plan)


def test_file_share_test_fails_without_a_connection_on_the_storage_networks():
    test = acceptance(a_design(storage="SMB, 20 TB"))["File shares"]

    assert "FS01 are listed on each of the Storage-1 and Storage-2 networks" in test.expect


def test_csvs_on_2008_r2_are_not_in_use_while_the_nodes_have_no_domain_controller():
    answers = {"windows_server": "2008r2", "nics": "6 x 1", "storage": "iSCSI, 12 TB"}
    tests = acceptance(quick_start({**ANSWERS, **answers, "nodes": 3})).values()
    cut_off = [each for each in tests if "unreachable on the management network" in each.expect]

    assert cut_off
    assert all("domain controller" in each.do for each in cut_off)
