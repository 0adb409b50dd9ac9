"""Tests for the cmdlets that ``Get-ClusterReport.ps1`` uses and how the script is distributed."""

import hashlib
import re

import pytest

from planner.core.plan import VERSIONS
from planner.documents.build_steps.script_folder import script_folder
from planner.documents.cluster_report_script import report_script
from tests.documents.build_steps.commands import commands_of
from tests.documents.build_steps.plans import read
from tests.documents.build_steps.test_scripts import cmdlets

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
def test_a_version_lacks_only_commands_that_a_report_lists_as_absent(version):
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
def test_every_kit_has_the_script_and_names_its_fingerprint(name):
    files = script_folder(read(name))
    script = report_script()

    assert files["Get-ClusterReport.ps1"] == script.data
    assert hashlib.sha256(script.data).hexdigest() in files["README.txt"].decode("utf-8-sig")


def test_the_script_says_its_version_in_each_report():
    assert re.fullmatch(r"\d+\.\d+", report_script().version)
    assert f"$version = '{report_script().version}'" in text()


def test_the_script_is_read_alike_with_any_code_page():
    """ASCII text reads the same in any code page, even if the byte order mark is lost."""
    assert text().isascii()
