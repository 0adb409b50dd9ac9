"""Tests that any uploaded cluster report is either read or rejected with a clear error."""

import json
import random
from dataclasses import replace

import pytest

from planner.engine import plan_json
from planner.engine.as_built import OtherClusterError, compare_with_cluster
from planner.engine.importers.cluster_report import (
    NotAClusterReportError,
    lay_over,
    new_plan,
    read_cluster_report,
)
from planner.engine.importers.cluster_report.report import MAX_BYTES, check_size_and_format
from tests.designs.windows_2019 import set_with_iscsi
from tests.designs.windows_2025 import converged_direct_2025
from tests.support.cluster_reports import report_bytes, report_of

ANYTHING = (None, True, -1, 0, 3, 1.5, 10**30, "", "x", "\x00\u202e", "<b>", [], {}, [None], ["a"])
ANYTHING += ([[[]]], {"Name": []}, [{}], "999.999.999.999", "10.0.0.1", "%n", "a/b", "9" * 5000)


def places(part, path=()):
    """Yield the path of every value in ``part``, a structure of nested dicts and lists.

    Each path is a tuple of keys and indexes that starts with ``path``.
    """
    pairs = part.items() if isinstance(part, dict) else enumerate(part)
    for key, value in pairs:
        yield (*path, key)
        if isinstance(value, dict | list):
            yield from places(value, (*path, key))


@pytest.mark.slow
@pytest.mark.parametrize("seed", [7])
def test_report_with_random_values_is_rejected_or_yields_valid_plan(seed):
    chance = random.Random(seed)  # noqa: S311 - no secret
    for build in (set_with_iscsi, converged_direct_2025):
        plan = build()
        report_json = json.dumps(report_of(plan))
        everywhere = list(places(json.loads(report_json)))
        for _ in range(30):
            report = json.loads(report_json)
            for place in chance.sample(everywhere, 4):
                holder = report
                try:
                    for key in place[:-1]:
                        holder = holder[key]
                    holder[place[-1]] = chance.choice(ANYTHING)
                except KeyError, IndexError, TypeError:
                    continue  # a parent value was already replaced
            try:
                read = read_cluster_report(json.dumps(report).encode())
                compare_with_cluster(plan, read)
                found = (new_plan(read), lay_over(read, plan).plan)
            except NotAClusterReportError, OtherClusterError:
                continue
            for each in found:
                assert plan_json.loads(plan_json.dumps(each)) == each


@pytest.mark.parametrize(
    ("data", "message"),
    [
        (b"", "Run Get-ClusterReport.ps1"),
        (b"\xff\xfe\x00", "Run Get-ClusterReport.ps1"),
        (b"[" * 200_000, "Run Get-ClusterReport.ps1"),
        (b'{"format": "cluster-plan/1"}', "Import it from the New plan page"),
        (b'{"format": "cluster-report/2"}', "supports only cluster-report/1"),
        (b'{"format": "cluster-report/1"}', "does not include a valid creation date"),
        (
            b'{"format": "cluster-report/1", "x": ' + b"9" * 5000 + b"}",
            "a number with too many digits",
        ),
    ],
)
def test_invalid_report_file_is_rejected_with_hint(data, message):
    with pytest.raises(NotAClusterReportError, match=message):
        read_cluster_report(data)


def test_oversized_report_is_rejected_before_parsing():
    with pytest.raises(NotAClusterReportError, match="larger than 50 MiB"):
        check_size_and_format(b" " * (MAX_BYTES + 1))


def test_report_encoded_as_utf16_is_parsed():
    plan = set_with_iscsi()
    text = report_bytes(plan).decode()
    assert read_cluster_report(text.encode("utf-16")).name == plan.cluster.name


def test_report_of_cluster_older_than_2012_r2_is_rejected():
    report = report_of(set_with_iscsi())
    report["cluster"]["Get-ClusterNode"][0]["BuildNumber"] = 9200
    with pytest.raises(NotAClusterReportError, match="earlier than Windows Server 2012 R2"):
        read_cluster_report(json.dumps(report).encode())


def test_numeric_enum_values_are_read_like_enum_names():
    plan, report = set_with_iscsi(), report_of(set_with_iscsi())
    for network in report["cluster"]["Get-ClusterNetwork"]:
        network["Role"] = {"None": 0, "Cluster": 1, "ClusterAndClient": 3}[network["Role"]]
    for node in report["nodes"]:
        for switch in node["Get-VMSwitch"]:
            switch["SwitchType"] = {"Private": 0, "Internal": 1, "External": 2}[
                switch["SwitchType"]
            ]
        for vm in node["Get-VM"]:
            for disk in vm["Get-VMHardDiskDrive"]:
                disk["VhdType"] = {"Fixed": 2, "Dynamic": 3}[disk["VhdType"]]
                disk["VhdFormat"] = str({"VHD": 2, "VHDX": 3}[disk["VhdFormat"]])
    read = read_cluster_report(json.dumps(report).encode())
    assert compare_with_cluster(plan, read).deviations == ()


def test_node_chassis_is_read_from_fault_domains():
    plan = set_with_iscsi()
    first = replace(plan.nodes[0], chassis="Enclosure 2")
    plan, report = replace(plan, nodes=(first, *plan.nodes[1:])), report_of(plan)
    report["cluster"]["Get-ClusterFaultDomain"] = [
        {"Name": first.name, "Type": "Node", "ParentName": "Enclosure 1"},
        {"Name": "Enclosure 1", "Type": "Chassis", "ParentName": ""},
    ]
    read = read_cluster_report(json.dumps(report).encode())

    found = [each.text for each in compare_with_cluster(plan, read).deviations]
    assert found == ["“Chassis” is set to Enclosure 1 for HAM-HV01."]
