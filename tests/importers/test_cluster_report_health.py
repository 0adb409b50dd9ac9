"""Tests for the faults that a cluster report shows, and for healthy states that resemble them."""

from dataclasses import replace
from functools import cache

import pytest

from planner.engine.analysis.failures.current_faults import already_down
from planner.engine.as_built import compare_with_cluster
from planner.engine.as_built.history import with_history
from planner.engine.core.running.baseline import start_change
from planner.engine.importers.cluster_report import lay_over, new_plan
from planner.engine.schema import Observation
from tests.importers.cluster_reports import VM, read_edited
from tests.support.cluster_reports import GIB, parsed
from tests.support.health_reports import EXAMPLES, edited, healthy_report, risks

LATER = "2026-05-27"
WITNESS = "cluster/Get-ClusterResource/Cloud Witness/State"
CSV = "cluster/Get-ClusterSharedVolume/CSV01"
CHECKPOINTS = f"{VM}/Get-VMHardDiskDrive/*/Checkpoints"
PATHS = "1/MPIO_DISK_INFO/*/NumberPaths"
SECOND_PORTS = "*/Get-InitiatorPort/2/OperationalStatus"
PAUSED = {"cluster/Get-ClusterNode/1/State": "Paused"}
VENDOR_DSM = {"*/MPIO_DISK_INFO/*/DsmName": "Vendor DSM"}
# The storage, the state and its faulty value, the kind of fault and the part that is named.
FAULTY_STATES = [
    ("iscsi", WITNESS, "Failed", "witness_offline", "witness"),
    ("iscsi", WITNESS, 3, "witness_offline", "witness"),
    ("iscsi", "cluster/Get-ClusterNode/HV02/State", "Down", "node_down", "HV02"),
    ("iscsi", "cluster/Get-ClusterResource/Clustername/State", 4, "cluster_name_offline", "name"),
    ("iscsi", f"{CSV}/State", "Failed", "volume_offline", "CSV01"),
    ("iscsi", "cluster/Get-ClusterSharedVolumeState/1/StateInfo", 4, "volume_redirected", "CSV01"),
    ("iscsi", "cluster/Get-ClusterNetwork/0/State", "Partitioned", "network_down", "Management"),
    ("iscsi", "cluster/Get-ClusterNetworkInterface/0/State", "Failed", "network_down", "HV01"),
    ("iscsi", "1/Get-NetAdapter/SET-2/Status", "Disconnected", "link_down", "SET-2 on HV02"),
    ("iscsi", "1/Get-IscsiSession", [], "storage_disconnected", "HV02"),
    ("iscsi", "1/Get-IscsiSession/0/IsConnected", False, "path_lost", "HV02"),
    ("iscsi", PATHS, 1, "path_lost", "HV02"),
    ("iscsi", "1/Get-IscsiSession/0/IsPersistent", False, "session_not_persistent", "HV02"),
    ("iscsi", f"{VM}/State", "PausedCritical", "vm_failed", "APP"),
    ("iscsi", "cluster/Get-ClusterGroup/APP/State", "Failed", "vm_failed", "APP"),
    ("iscsi", CHECKPOINTS, 10, "old_checkpoints", "APP"),
    ("iscsi", f"{VM}/ReplicationHealth", "Critical", "replica_unhealthy", "APP"),
    ("iscsi", "1/Get-Volume/0/SizeRemaining", 9 * GIB, "system_drive_full", "HV02"),
    ("iscsi", "1/CurrentVersion/EditionID", "ServerDatacenterEval", "evaluation_edition", "HV02"),
    ("pool", "cluster/Get-StoragePool/0/HealthStatus", "Unknown", "pool_unhealthy", "pool"),
    ("pool", "cluster/Get-VirtualDisk/0/HealthStatus", "Warning", "pool_unhealthy", "Volume01"),
    ("pool", "1/Get-PhysicalDisk/3/HealthStatus", "Unhealthy", "drive_unhealthy", "EHV-S02"),
    ("fc", "1/Get-InitiatorPort/2/OperationalStatus", [7], "link_down", "HBA2 on FHV-A02"),
    ("fc", PATHS, 2, "path_lost", "FHV-A02"),
    ("fc", PATHS, 0, "storage_disconnected", "FHV-A02"),
]
# The storage, the edits and the kinds of fault that are worth a recommendation.
HARMLESS = {
    "paused node": ("iscsi", PAUSED, {"node_paused"}),
    "silent node": ("iscsi", {"1/unreachable": "Access is denied."}, set()),
    "unused disk": ("iscsi", {"cluster/Get-ClusterResource/Validation/State": "Offline"}, set()),
    "address in another subnet": ("iscsi", {"cluster/Get-ClusterResource/0/State": 3}, set()),
    "unused network": ("iscsi", {"cluster/Get-ClusterNetwork/iSCSI-A/State": "Partitioned"}, set()),
    "stopped VM": ("iscsi", {f"{VM}/State": "Off", "cluster/Get-ClusterGroup/APP/State": 1}, set()),
    "running backup": ("iscsi", {CHECKPOINTS: 1}, set()),
    "two checkpoints": ("iscsi", {CHECKPOINTS: 2}, {"old_checkpoints"}),
    "old checkpoint": (
        "iscsi",
        {CHECKPOINTS: 1, f"{VM}/Get-VMSnapshot": [{"CreationTime": "2026-05-13T08:00:00Z"}]},
        {"old_checkpoints"},
    ),
    "recovery points": ("iscsi", {CHECKPOINTS: 24, f"{VM}/ReplicationMode": "Replica"}, set()),
    "standby copy": ("iscsi", {CHECKPOINTS: 24, f"{VM}/State": "Off"}, {"old_checkpoints"}),
    "late replica": ("iscsi", {f"{VM}/ReplicationHealth": "Warning"}, {"replica_unhealthy"}),
    "old updates": ("iscsi", {"0/Get-HotFix/0/InstalledOn": "2026-02-01"}, {"updates_overdue"}),
    "undated update": ("iscsi", {"0/Get-HotFix": [{"InstalledOn": "2020-01-01"}, {}]}, set()),
    "other partition": ("iscsi", {"0/Get-Volume/1/SizeRemaining": 1}, set()),
    "repeated session": ("iscsi", {PATHS: 5}, set()),
    "vendor DSM": (
        "iscsi",
        VENDOR_DSM | {PATHS: 2, "1/Get-IscsiSession/0/IsPersistent": False},
        set(),
    ),
    "replica volume": (
        "iscsi",
        {
            f"{CSV}/State": "Offline",
            f"{CSV}/Partition.FreeSpace": 0,
            "cluster/Get-ClusterResource/Clustername/ResourceType": "Storage Replica",
        },
        set(),
    ),
    "patching": (
        "pool",
        PAUSED
        | {"1/Get-PhysicalDisk/*/HealthStatus": 1, "cluster/Get-VirtualDisk/*/HealthStatus": 1},
        {"node_paused", "pool_unhealthy"},
    ),
    "maintenance mode": (
        "pool",
        {
            "1/Get-PhysicalDisk/3/HealthStatus": "Warning",
            "1/Get-PhysicalDisk/3/OperationalStatus": ["In Maintenance Mode", "OK"],
        },
        set(),
    ),
    "detached disk": (
        "pool",
        {
            "cluster/Get-VirtualDisk/0/HealthStatus": "Warning",
            "cluster/Get-VirtualDisk/0/DetachedReason": "By Policy",
        },
        set(),
    ),
    "boot LUN": ("fc", {"1/MPIO_DISK_INFO/0/SerialNumber": "BOOT", PATHS: 2}, set()),
}


@cache
def healthy_plan(storage="iscsi"):
    return new_plan(read_edited({}, storage))


def kinds(plan):
    return {fault.kind for fault in plan.observed}


@pytest.mark.parametrize("storage", EXAMPLES)
def test_healthy_report_is_a_complete_check_without_faults(storage):
    plan = healthy_plan(storage)

    assert (plan.observed, plan.health_checked_on, plan.health_source) == (
        (),
        "2026-05-20",
        "report",
    )


@pytest.mark.sampled(1)
@pytest.mark.parametrize(("storage", "place", "value", "kind", "part"), FAULTY_STATES)
def test_fault_is_a_risk_and_drift_until_it_is_repaired(storage, place, value, kind, part):
    healthy = healthy_plan(storage)
    report = read_edited({place: value}, storage)

    plan = new_plan(report)

    assert kinds(plan) == {kind}
    assert any(part in risk and "20 May 2026" in risk for risk in risks(plan) - risks(healthy))
    assert plan.notes == healthy.notes or value == "PausedCritical"
    first, *_ = compare_with_cluster(healthy, report).deviations
    assert (first.level, part.casefold() in first.text.casefold()) == ("risk", True)
    assert lay_over(read_edited({}, storage, LATER), plan).plan.observed == ()


@pytest.mark.sampled(1)
@pytest.mark.parametrize(("storage", "place", "value"), [case[:3] for case in FAULTY_STATES])
def test_missing_or_malformed_state_is_neither_a_fault_nor_a_pass(storage, place, value):
    sick = new_plan(read_edited({place: value}, storage))
    malformed = "Pending" if place.endswith("Get-IscsiSession") else {"value": [4]}

    for state in (None, malformed):
        report = read_edited({place: state}, storage, LATER)

        plan = new_plan(report)
        assert (plan.observed, plan.health_source) == ((), "partial_report")
        assert lay_over(report, sick).plan.observed == sick.observed


@pytest.mark.sampled(1)
@pytest.mark.parametrize("name", HARMLESS)
def test_unusual_but_healthy_state_is_no_risk(name):
    storage, edits, minor_kinds = HARMLESS[name]

    plan = new_plan(read_edited(edits, storage))

    assert kinds(plan) == minor_kinds
    assert risks(plan) <= risks(healthy_plan(storage))


def test_full_volume_is_a_risk_and_appears_once_in_drift():
    report = read_edited({f"{CSV}/Partition.FreeSpace": 5 * GIB})

    result = compare_with_cluster(healthy_plan(), report)

    assert ["CSV01" in risk for risk in risks(new_plan(report)) - risks(healthy_plan())] == [True]
    assert [deviation.subject for deviation in result.deviations] == ["storage/volumes/CSV01"]
    assert not any("CSV01" in note.text for note in result.found)


def test_failed_volume_without_a_mount_point_is_still_listed():
    plan = new_plan(
        read_edited({"cluster/Get-ClusterSharedVolume": [{"Name": "CSV01", "State": "Failed"}]})
    )

    assert [fault.subject for fault in plan.observed] == ["storage/volumes/CSV01"]


def test_failed_role_is_a_fault_even_if_no_node_lists_its_vm():
    plan = new_plan(read_edited({"0/Get-VM": [], "cluster/Get-ClusterGroup/APP/State": "Failed"}))
    deleted = read_edited({"0/Get-VM": [], "cluster/Get-ClusterGroup": []}, day=LATER)

    assert any("APP" in risk for risk in risks(plan))
    assert lay_over(deleted, plan).plan.observed == ()


def test_spare_port_with_an_old_address_needs_no_link():
    report = healthy_report()
    node = report["nodes"][0]
    node["Get-NetAdapter"].append(
        {"Name": "LOM", "HardwareInterface": True, "Status": "Disconnected"}
    )
    node["Get-NetIPAddress"].append({"InterfaceAlias": "LOM", "IPAddress": "192.0.2.9"})

    assert new_plan(parsed(report)).observed == ()


def test_direct_cable_to_a_down_node_is_no_second_fault():
    report = healthy_report("pool")
    interfaces = report["cluster"]["Get-ClusterNetworkInterface"]
    interfaces[:] = [row for row in interfaces if row["Node"] in ("EHV-S01", "EHV-S02")]
    unplugged = {
        "0/Get-NetAdapter/SMB1/Status": "Disconnected",
        "cluster/Get-ClusterNetwork/Storage-1/State": "Down",
    }
    assert kinds(new_plan(parsed(edited(report, unplugged)))) == {"link_down", "network_down"}

    edited(report, {"cluster/Get-ClusterNode/1/State": "Down"})

    assert kinds(new_plan(parsed(report))) == {"node_down"}


def test_fibre_channel_node_that_lists_no_shared_disk_is_disconnected():
    report = read_edited({"1/MPIO_DISK_INFO": [], "1/Get-Disk": [{"IsClustered": False}]}, "fc")

    (fault,) = new_plan(report).observed

    assert (fault.kind, fault.subject) == ("storage_disconnected", "nodes/FHV-A02")


def test_fibre_channel_node_with_more_ports_does_not_make_the_others_faulty():
    report = edited(healthy_report("fc"), {PATHS: 8})
    for digit in "12":
        report["nodes"][1]["Get-InitiatorPort"].append(
            {"ConnectionType": 1, "PortAddress": digit * 16}
        )

    assert new_plan(parsed(report)).observed == ()


def test_single_fibre_channel_path_on_every_node_is_no_pass():
    plan = new_plan(read_edited({"*/MPIO_DISK_INFO/*/NumberPaths": 1}, "fc"))

    assert plan.health_source == "partial_report"


def with_dark_port(report):
    for number, node in enumerate(report["nodes"], 1):
        port = {"ConnectionType": 1, "PortAddress": f"{number:016}", "OperationalStatus": 6}
        node["Get-InitiatorPort"].insert(0, port)
    return report


def test_ports_of_a_failed_fabric_count_as_down_on_every_node():
    plan = new_plan(
        read_edited({SECOND_PORTS: "Link Down", "*/MPIO_DISK_INFO/*/NumberPaths": 2}, "fc")
    )

    assert {part.names for part in already_down(plan)} == {
        (node.name, "HBA2") for node in plan.nodes
    }


def test_report_without_port_states_is_no_pass():
    report = healthy_report("fc")
    del report["nodes"][0]["Get-InitiatorPort"][1]["OperationalStatus"]

    plan = new_plan(parsed(report))

    assert (plan.nodes, plan.health_source) == (healthy_plan("fc").nodes, "partial_report")


def test_unplanned_port_beside_two_links_is_a_question_and_no_path():
    report = parsed(with_dark_port(healthy_report("fc")))

    plan = new_plan(report)

    assert plan.nodes == healthy_plan("fc").nodes
    assert (plan.observed, plan.health_source) == ((), "partial_report")
    assert "no link" in plan.notes
    assert not compare_with_cluster(plan, report).deviations


def test_third_port_is_faulty_if_it_has_a_link_on_another_node():
    report = with_dark_port(healthy_report("fc"))

    plan = new_plan(parsed(edited(report, {"0/Get-InitiatorPort/0/OperationalStatus": 2})))

    assert len(already_down(plan)) == len(plan.nodes) - 1


def test_idle_fibre_channel_port_in_an_iscsi_cluster_is_healthy():
    plan = new_plan(parsed(with_dark_port(healthy_report())))

    assert (plan.observed, plan.health_source) == ((), "report")


@pytest.mark.parametrize(("usage", "other_edits"), [("Retired", {}), (4, PAUSED)])
def test_retired_drive_is_a_fault_and_adds_no_capacity(usage, other_edits):
    healthy = healthy_plan("pool")
    report = read_edited({"1/Get-PhysicalDisk/3/Usage": usage} | other_edits, "pool")

    plan = new_plan(report)

    counts = [sum(drive.count for drive in node.drives) for node in plan.nodes]
    assert counts[1] == counts[0] - 1
    assert any("retired" in risk for risk in risks(plan))
    assert any("retired" in item.text for item in compare_with_cluster(healthy, report).deviations)
    repaired = lay_over(read_edited({}, "pool", LATER), plan).plan
    assert (repaired.observed, repaired.nodes) == ((), healthy.nodes)


def test_node_whose_drives_are_all_retired_has_no_capacity():
    report = read_edited({"1/Get-PhysicalDisk/*/Usage": "Retired"}, "pool")

    node = lay_over(report, healthy_plan("pool")).plan.nodes[1]

    assert sum(drive.count for drive in node.drives) == 0


def test_report_of_an_earlier_script_is_a_complete_check():
    report = edited(healthy_report(), {"*/Get-HotFix": [{"HotFixID": "KB1"}]})
    del report["nodes"][0]["Get-VM"][0]["ReplicationHealth"]

    assert new_plan(parsed(report)).health_source == "report"


def test_older_report_neither_ends_nor_revives_a_fault():
    plan = new_plan(read_edited({WITNESS: "Failed"}, day=LATER))

    updated = lay_over(read_edited({PATHS: 1}), plan).plan

    assert (updated.observed, updated.health_checked_on) == (plan.observed, LATER)


def test_report_keeps_typed_faults_and_those_of_unread_nodes():
    plan = new_plan(read_edited({PATHS: 1, WITNESS: "Failed"}))
    typed = Observation(kind="other", subject="cluster", on="2026-05-20", detail="A fan is loud.")
    plan = replace(plan, observed=(*plan.observed, typed))

    updated = lay_over(read_edited({"1/unreachable": "Denied."}, day=LATER), plan).plan

    assert kinds(updated) == {"path_lost", "other"}
    assert kinds(lay_over(read_edited({}, day=LATER), plan).plan) == {"other"}


def test_planned_change_and_new_cluster_store_no_faults():
    for plan in (start_change(healthy_plan()), replace(healthy_plan(), scenario=None)):
        assert lay_over(read_edited({WITNESS: "Failed"}), plan).plan.observed == ()


def test_drift_lists_a_known_fault_once_and_first():
    plan = new_plan(read_edited({WITNESS: "Failed"}))
    report = read_edited({WITNESS: "Failed", "cluster/Get-ClusterNode/0/NodeWeight": 0}, day=LATER)

    texts = [deviation.text for deviation in compare_with_cluster(plan, report).deviations]

    assert texts == ["The witness is offline.", "HV01 has no quorum vote."]


def test_drift_does_not_call_a_fault_resolved_while_its_state_is_pending():
    before = compare_with_cluster(healthy_plan(), read_edited({WITNESS: "Failed"}))
    after = compare_with_cluster(healthy_plan(), read_edited({WITNESS: "OnlinePending"}, day=LATER))

    result = with_history(after, before)

    assert (result.deviations, result.solved, len(result.not_read)) == ((), (), 1)


@pytest.mark.parametrize(("state", "expected"), [("Online", True), ("Failed", None), (None, None)])
def test_online_volume_proves_persistent_reservations(state, expected):
    (array,) = new_plan(
        read_edited({"cluster/Get-ClusterSharedVolume/*/State": state})
    ).storage.arrays

    assert array.persistent_reservations is expected
