"""Tests that the documentation of an existing cluster states only what was observed."""

import json
import re
from dataclasses import replace

from planner.engine.analysis.failures.prerequisites import failure_prerequisites
from planner.engine.diagrams.cluster import draw_cluster, standalone_svg
from planner.engine.documents.build_plan import build_plan
from planner.engine.documents.chapters.configuration.nodes import nodes
from planner.engine.documents.chapters.configuration.settings import notes, settings
from planner.engine.documents.chapters.configuration.storage_layout import storage_layout
from planner.engine.documents.chapters.configuration.vms import vms
from planner.engine.documents.chapters.configuration.wiring import wiring
from planner.engine.documents.chapters.design.sizing import sizing
from planner.engine.documents.chapters.reasoning.failure_summary import failure_caveats
from planner.engine.importers.cluster_report import lay_over, new_plan, read_cluster_report
from planner.engine.rules import check
from planner.engine.schema import Storage
from tests.documents.conftest import INFO
from tests.documents.corpus import plan_named, texts_of
from tests.support.cluster_reports import report_of

PLANNED = plan_named("example:iscsi-2node-2025")


def read(report):
    return read_cluster_report(json.dumps(report).encode())


def text(blocks):
    return "\n".join(texts_of(blocks))


def test_missing_session_is_a_fault_and_paths_are_called_possible():
    report = report_of(PLANNED)
    report["nodes"][1]["Get-IscsiSession"].pop()
    plan = new_plan(read(report))

    assert [(fault.kind, fault.subject) for fault in plan.observed] == [("path_lost", "nodes/HV02")]
    assert "HV02" not in text(notes(plan))
    storage = text(storage_layout(plan))
    assert "Possible paths" in storage
    assert "iSCSI sessions" not in storage
    assert "presented to" not in storage.lower()


def test_failure_results_of_running_cluster_are_conditional_on_working_paths():
    report = report_of(PLANNED)
    del report["nodes"][1]["Get-IscsiSession"][1:]
    plan = new_plan(read(report))

    condition = "HV02 had lost a storage path"
    assert condition in failure_caveats(plan)
    assert any(condition in prerequisite.text for prerequisite in failure_prerequisites(plan))
    assert condition not in failure_caveats(PLANNED)


def test_date_of_the_report_is_in_the_notes_and_not_in_the_title():
    plan = new_plan(read(report_of(PLANNED)))

    assert plan.title == f"Cluster {PLANNED.cluster.name}"
    assert re.fullmatch(r"The configuration was collected on \d+ \w+ \d{4}\.", plan.notes)


def test_nic_drivers_are_printed_and_the_scope_says_what_is_not_covered():
    report = report_of(PLANNED)
    report["nodes"][0]["Get-NetAdapter"][0]["DriverVersionString"] = "9.8.7.6"
    plan = new_plan(read(report))

    assert "9.8.7.6" in text(wiring(plan))
    assert "which node currently owns" in text(
        build_plan(plan, check(plan), INFO, "design").sections
    )


def test_mtu_that_differs_is_printed_for_each_node_and_reported():
    report = report_of(PLANNED)
    for node, mtu in zip(report["nodes"], (9000, 1500), strict=True):
        node["Get-NetAdapterAdvancedProperty"] = [
            {"Name": "iSCSI-B", "RegistryKeyword": "*JumboPacket", "RegistryValue": [f"{mtu + 14}"]}
        ]
        for each in node["Get-NetIPInterface"]:
            if each["InterfaceAlias"] == "iSCSI-B":
                each["NlMtu"] = mtu
    plan = new_plan(read(report))

    assert "HV01: 9000\nHV02: 1500" in text(nodes(plan))
    assert any("different MTUs" in each.message for each in check(plan).findings)
    compared = lay_over(read(report), PLANNED).plan
    assert compared.nodes[1].nics[-1].mtu == PLANNED.nodes[1].nics[-1].mtu
    assert compared.notes == PLANNED.notes


def test_host_setting_that_differs_is_not_taken_from_one_node():
    report = report_of(PLANNED)
    for node, zone in zip(report["nodes"], ("UTC", "GMT Standard Time"), strict=True):
        node["TimeZoneInformation"]["TimeZoneKeyName"] = zone
    plan = new_plan(read(report))

    assert "Time zone" not in text(settings(plan))
    assert "UTC on HV01, but GMT Standard Time on HV02." in text(notes(plan))


def test_local_disk_is_named_with_its_folder():
    report = report_of(PLANNED)
    report["nodes"][0]["Get-VM"][0]["Get-VMHardDiskDrive"][0]["Path"] = "D:\\VMs\\One\\C.vhdx"
    plan = new_plan(read(report))

    assert "Local disk" in text(vms(plan))
    assert "has disks in D:\\VMs\\One on HV01." in text(notes(plan))


def test_votes_and_vlan_tags_are_not_derived():
    plan = replace(PLANNED, scenario="existing_cluster")

    assert "Total votes" not in text(settings(plan))
    assert "Assigned node votes\n" in text(settings(plan))
    assert "VLAN ID on the adapter" not in text(wiring(plan))


def test_drawing_shows_the_volumes_and_calls_the_placement_an_example():
    plan = new_plan(read(report_of(PLANNED)))
    svg = standalone_svg(draw_cluster(plan))

    assert plan.storage.volumes[1].array is None
    assert "CSV" in svg
    assert "(example placement)" in svg


def test_names_and_defaults_that_the_report_lacks_are_not_printed_as_facts():
    report = report_of(PLANNED)
    for vm in (vm for node in report["nodes"] for vm in node["Get-VM"]):
        vm["Get-VMNetworkAdapter"][0]["Name"] = "Network Adapter"
    plan = new_plan(read(report))

    assert plan.vms[0].nics[0].name == "NIC 1"
    assert "NIC 1" not in text(vms(plan))
    assert "Environment" not in dict(build_plan(plan, check(plan), INFO).facts)
    assert "saved-state files is estimated" in text(sizing(plan))
    assert "free space reserve is assumed" in text(sizing(plan))


def test_cluster_aware_updating_role_is_recorded():
    report = report_of(PLANNED)
    groups = report["cluster"]["Get-ClusterGroup"]
    groups[:] = [each for each in groups if each["GroupType"] != "ClusterAwareUpdating"]
    assert "Cluster-Aware Updating" not in text(settings(new_plan(read(report))))

    groups.append({"Name": "CAU1", "GroupType": "ClusterAwareUpdating"})
    assert "Cluster-Aware Updating" in text(settings(new_plan(read(report))))


def test_smb_network_is_not_reported_missing_because_a_report_cannot_show_it():
    networks = tuple(replace(each, purposes=("management",)) for each in PLANNED.networks)
    planned = replace(PLANNED, networks=networks, storage=Storage(type="smb"))

    for scenario, is_reported in ((None, True), ("existing_cluster", False)):
        findings = check(replace(planned, scenario=scenario)).findings
        assert any("carries SMB storage" in each.message for each in findings) is is_reported
