"""Reads cluster reports with faults, roles or replication."""

import json

from planner.engine.importers.cluster_report import read_cluster_report
from tests.support.builders import example
from tests.support.cluster_reports import parsed, report_of
from tests.support.health_reports import edited, healthy_report

VM = "0/Get-VM/APP"
PLANNED = example("iscsi-2node-2025")


def read_edited(edits, storage="iscsi", day="2026-05-20"):
    return parsed(edited(healthy_report(storage, day), edits))


def replicating(mode, health="Normal"):
    report = report_of(PLANNED)
    vm = report["nodes"][0]["Get-VM"][0]
    vm |= {"ReplicationMode": mode, "ReplicationHealth": health}
    return read(report), vm["Name"]


def read(report):
    return read_cluster_report(json.dumps(report).encode())
