"""Tests for reading clustered roles, their state and cluster disks from a cluster report."""

from dataclasses import replace

import pytest

from planner.engine.importers.cluster_report import lay_over, new_plan
from planner.engine.schema import Vm
from tests.importers.cluster_reports import PLANNED, read
from tests.support.cluster_reports import report_of


def with_role_names(pattern):
    report = report_of(PLANNED)
    cluster = report["cluster"]
    for role in cluster["Get-ClusterGroup"]:
        role |= {"Name": pattern.format(role["Name"]), "VmID": f"{{{role['VmID'].upper()}}}"}
    for command, key in (
        ("Get-ClusterAffinityRule", "Groups"),
        ("Get-ClusterGroupSet", "GroupNames"),
    ):
        for each in cluster[command]:
            each[key] = [pattern.format(name) for name in each[key]]
    return report


@pytest.mark.parametrize("pattern", ["SCVMM {} Resources", "Old name of {}"])
def test_role_with_another_name_than_its_vm_is_matched_by_id(pattern):
    vms = new_plan(read(with_role_names(pattern))).vms

    assert vms == new_plan(read(report_of(PLANNED))).vms
    assert all(vm.highly_available for vm in vms)
    assert any(vm.anti_affinity for vm in vms)
    assert any(vm.depends_on for vm in vms)


def test_vm_that_no_node_lists_is_kept_if_it_has_a_virtual_machine_manager_role():
    report = with_role_names("SCVMM {} Resources")
    report["nodes"][0]["Get-VM"].pop()

    assert len(lay_over(read(report), PLANNED).plan.vms) == len(PLANNED.vms)


def test_vms_split_from_one_entry_lose_only_their_dependency_on_a_removed_vm():
    dc = Vm(name="DC", vcpus=2, memory_gib=4)
    sql = Vm(name="SQL", vcpus=8, memory_gib=32)
    web = Vm(name="WEB", count=3, vcpus=2, memory_gib=8)
    report = report_of(replace(PLANNED, vms=(dc, web)))
    report["cluster"].pop("Get-ClusterGroupSet", None)
    reported_vms = {vm["Name"]: vm for node in report["nodes"] for vm in node["Get-VM"]}
    reported_vms["WEB-3"]["ProcessorCount"] = 4
    plan = replace(PLANNED, vms=(dc, sql, replace(web, depends_on=("DC", "SQL"))))

    vms = lay_over(read(report), plan).plan.vms

    assert {vm.name: vm.depends_on for vm in vms[1:]} == {"WEB": ("DC",), "WEB-3": ("DC",)}


@pytest.mark.parametrize(("rule_type", "is_apart"), [(2, False), (3, True), (4, True)])
def test_affinity_rule_types_are_understood_as_numbers(rule_type, is_apart):
    report = report_of(PLANNED)
    for rule in report["cluster"]["Get-ClusterAffinityRule"]:
        rule["RuleType"] = rule_type

    assert any(vm.anti_affinity for vm in new_plan(read(report)).vms) is is_apart


def test_notes_name_stopped_vms_and_roles_that_are_not_vms():
    report = report_of(PLANNED)
    stopped, running, *_ = report["nodes"][0]["Get-VM"]
    stopped["State"], running["State"] = "Off", "Running"
    report["cluster"]["Get-ClusterGroup"] += [
        {"Name": "Cluster Group", "GroupType": "Cluster"},
        {"Name": "FS01", "GroupType": "ScaleoutFileServer"},
    ]

    assert new_plan(read(report)).notes.splitlines()[1:] == [
        f"{stopped['Name']} was not running.",
        "The cluster also has the clustered role FS01.",
    ]


@pytest.mark.parametrize(
    ("volumes", "expected"),
    [
        ([{"FileSystemLabel": "validation"}], "refs"),
        ([{"FileSystemLabel": "Q", "Size": (10 << 30) - (18 << 20)}], "refs"),
        ([{"FileSystemLabel": "Validation", "Size": 500 << 30}], None),
        ([{"Size": 10 << 30}, {"Size": 10 << 30}], None),
    ],
)
def test_cluster_disk_is_matched_to_its_volume_by_label_or_unique_size(volumes, expected):
    report = report_of(PLANNED)
    report["nodes"][0]["Get-Volume"] += [
        {"Path": f"volume {index}", "FileSystemType": "ReFS", **each}
        for index, each in enumerate(volumes)
    ]

    assert new_plan(read(report)).volume_by_name["validation"].file_system == expected


@pytest.mark.parametrize(
    ("reason", "is_fault"), [("StorageSpaceNotAttached", False), ("NoDiskConnectivity", True)]
)
def test_block_redirection_is_a_fault_only_if_the_node_lost_its_paths(reason, is_fault):
    report = report_of(PLANNED)
    state = {"Name": "CSV01", "Node": "HV02", "StateInfo": "BlockRedirected"}
    report["cluster"]["Get-ClusterSharedVolumeState"] = [
        state | {"BlockRedirectedIOReason": reason}
    ]

    kinds = [fault.kind for fault in new_plan(read(report)).observed]
    assert kinds == (["volume_redirected"] if is_fault else [])
