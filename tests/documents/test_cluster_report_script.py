"""Tests for the cmdlets that ``Get-ClusterReport.ps1`` uses and how the script is distributed."""

import hashlib
import re

import pytest

from planner.engine.core.plan import VERSIONS
from planner.engine.documents.build_steps.script_folder import script_folder
from planner.engine.documents.cluster_report_script import report_script
from tests.documents.build_steps.commands import commands_of
from tests.documents.build_steps.plans import read
from tests.documents.build_steps.script_calls import cmdlets

# Cmdlets that these versions do not have. The report lists the corresponding sections as absent.
ABSENT = {
    "2012r2": {
        "Get-ClusterAffinityRule",
        "Get-ClusterFaultDomain",
        "Get-ClusterGroupSet",
        "Get-VMHostSupportedVersion",
        "Get-VMSecurity",
        "Get-VMSwitchTeam",
    },
    "2016": {"Get-ClusterAffinityRule"},
    "2019": {"Get-ClusterAffinityRule"},
}
COMMON = {"ErrorAction", "ErrorVariable"}


def text():
    return report_script().data.decode("utf-8-sig").replace("\r\n", "\n")


@pytest.mark.parametrize("version", VERSIONS[2:])
def test_report_script_cmdlets_exist_in_each_windows_version_apart_from_listed_exceptions(version):
    known = commands_of(version)

    lacking = {
        (cmdlet, parameter)
        for cmdlet, parameter in cmdlets(text())
        if parameter not in {"", *known.get(cmdlet, "").split(), *COMMON} or cmdlet not in known
    }

    expected = {(each, "") for each in ABSENT.get(version, ())}
    if version == "2012r2":  # the script tries this parameter and falls back
        expected.add(("Get-PhysicalDisk", "PhysicallyConnected"))
    assert lacking == expected


@pytest.mark.parametrize("name", ["article-3nic-iscsi", "iscsi-2node-2025"])
def test_build_kit_includes_report_script_and_its_sha256(name):
    files = script_folder(read(name))
    script = report_script()

    assert files["Get-ClusterReport.ps1"] == script.data
    assert hashlib.sha256(script.data).hexdigest() in files["README.txt"].decode("utf-8-sig")


def test_report_script_embeds_its_version_number():
    assert re.fullmatch(r"\d+\.\d+", report_script().version)
    assert f"$version = '{report_script().version}'" in text()


def test_report_script_contains_only_ascii_characters():
    """ASCII text reads the same in any code page, even if the byte order mark is lost."""
    assert text().isascii()
