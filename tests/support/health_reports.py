"""Cluster reports in which every state is present and healthy, for tests to break."""

from dataclasses import replace

from planner.engine.rules import check
from planner.engine.rules.report import FAULTS
from tests.support.builders import example
from tests.support.cluster_reports import GIB, guid, report_of

EXAMPLES = {"iscsi": "iscsi-2node-2025", "pool": "s2d-4node-2022", "fc": "fc-8node-2025"}


def healthy_report(storage="iscsi", day="2026-05-20"):
    """Return the report of an example cluster with a single VM, APP."""
    plan = example(EXAMPLES[storage])
    vm = replace(plan.vms[0], name="APP", count=1, depends_on=(), highly_available=True)
    return healthy_report_of(replace(plan, vms=(vm,)), day)


def healthy_report_of(plan, day="2026-05-20"):
    report = report_of(plan, at=f"{day}T12:00:00Z")
    cluster = report["cluster"]
    cluster["Get-ClusterResource"].append(
        {"Name": "Clustername", "ResourceType": "Network Name", "IsCoreResource": True, "State": 2}
    )
    cluster["Get-ClusterNetworkInterface"] = [
        {
            "Node": connection.node.name,
            "Network": connection.network.name,
            "AdapterId": guid(connection.node.name + connection.interface.via),
            "State": "Up",
        }
        for connection in plan.connections
    ]
    volumes = cluster["Get-ClusterSharedVolume"]
    cluster["Get-ClusterSharedVolumeState"] = [
        {"Name": volume["Name"], "Node": node.name, "StateInfo": "Direct"}
        for volume in volumes
        for node in plan.nodes
    ]
    for volume in volumes:
        volume["Partition.FreeSpace"] = volume["Partition.Size"] // 2
    if plan.storage.type == "storage_spaces_direct":
        cluster["Get-StoragePool"] = [{"HealthStatus": "Healthy"}]
        cluster["Get-VirtualDisk"] = [
            {"FriendlyName": volume["Name"], "HealthStatus": "Healthy"} for volume in volumes
        ]
    for node in report["nodes"]:
        node["Get-Volume"].insert(
            0, {"DriveLetter": "C", "Size": 200 * GIB, "SizeRemaining": 90 * GIB}
        )
        node["CurrentVersion"]["UBR"] = 40000
        node["Get-HotFix"] = [{"InstalledOn": day}]
        for vm in node["Get-VM"]:
            vm["ReplicationHealth"] = "NotApplicable"
    return report


def edited(report, edits):
    """Set values by paths such as ``0/Get-VM/APP/State``, which start with a node or the cluster.

    A list item is selected by its position, by its name, or with ``*`` for all of them.
    """
    for place, value in edits.items():
        *steps, field = place.split("/")
        parts = [report if steps[0] == "cluster" else report["nodes"]]
        for step in steps:
            parts = [child for part in parts for child in _children(part, step)]
        assert parts, place
        for part in parts:
            part[field] = value
    return report


def _children(part, step):
    if isinstance(part, dict):
        return [part[step]]
    if step.isdigit():
        return [part[int(step)]]
    return [item for item in part if step in ("*", item.get("Name"))]


def risks(plan):
    """Return the messages of the findings that are risks or worse."""
    return {finding.message for finding in check(plan).findings if finding.level in FAULTS}
