"""Tests for reading Storage Spaces Direct settings from a cluster report."""

import json
from dataclasses import replace

import pytest

from planner.engine.importers.cluster_report import lay_over, new_plan, read_cluster_report
from tests.designs.windows_2025 import converged_direct_2025
from tests.support.cluster_reports import differences, parsed, report_of


@pytest.mark.parametrize(
    ("nodes", "resiliency"), [(2, "nested_two_way_mirror"), (4, "rack_level_nested_mirror")]
)
def test_four_data_copies_mean_nested_mirror_on_two_nodes_and_rack_level_mirror_on_four(
    nodes, resiliency
):
    plan = converged_direct_2025()
    plan = replace(plan, nodes=plan.nodes[:nodes], vms=())
    report = report_of(plan)
    name = plan.storage.volumes[0].name
    report["cluster"]["Get-VirtualDisk"] = [
        {"FriendlyName": name, "ResiliencySettingName": "Mirror", "NumberOfDataCopies": 4}
    ]

    read = lay_over(read_cluster_report(json.dumps(report).encode()), plan).plan

    assert read.storage.volumes[0].resiliency == resiliency


def test_scale_out_file_server_role_does_not_hide_the_cluster_address():
    plan = converged_direct_2025()
    plan = replace(plan, cluster=replace(plan.cluster, addressing="static"), vms=())
    report = report_of(plan)
    report["cluster"]["Get-ClusterResource"].append(
        {"Name": "SOFS01", "ResourceType": "Distributed Network Name", "IsCoreResource": False}
    )

    read = new_plan(read_cluster_report(json.dumps(report).encode()))

    assert read.cluster.addressing == "static"
    assert read.cluster.addresses[0].address == plan.cluster.addresses[0].address


def test_file_system_is_read_from_the_csv_if_no_node_lists_the_volume():
    report = report_of(replace(converged_direct_2025(), vms=()))
    for each in report["cluster"]["Get-ClusterSharedVolume"]:
        each |= {"Partition.Name": "unlisted", "Partition.FileSystem": "CSVFS_ReFS"}

    read = new_plan(read_cluster_report(json.dumps(report).encode()))

    assert {each.file_system for each in read.storage.volumes} == {"refs"}


def report_with_free_space(free_gib):
    report = report_of(converged_direct_2025())
    report["cluster"]["Get-ClusterSharedVolume"][0]["Partition.FreeSpace"] = free_gib * 2**30
    return report


@pytest.mark.parametrize("free_gib", [0, 300])
def test_free_space_of_a_volume_is_read(free_gib):
    first, second, *_ = new_plan(parsed(report_with_free_space(free_gib))).storage.volumes

    assert first.size_gib - first.used_gib == free_gib
    assert second.used_gib is None


def test_other_free_space_in_a_later_report_is_no_drift():
    first_report = report_with_free_space(3000)
    plan = new_plan(parsed(first_report))

    assert differences(plan, report_with_free_space(2000)) == differences(plan, first_report)
