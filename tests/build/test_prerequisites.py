"""Tests for the check with which Build-node.ps1 begins."""

import subprocess

from planner.engine.documents.build_steps.script_files import BUILD_NODE
from tests.build.kits import KITS
from tests.build.simulated_cluster import powershell


def check(cluster, *, node=0, **parameters):
    """Return the problems that the check lists on a node."""
    name = cluster.plan.nodes[node].name
    errors = cluster.start(BUILD_NODE, name, WhatIf=True, SkipCheck=False, **parameters)["errors"]
    assert all(each.startswith(f"{name} is not ready") for each in errors), errors
    return [line[2:] for each in errors for line in each.splitlines() if line.startswith("- ")]


def number(cluster, script):
    return next(step.number for step in cluster.steps if step.script.endswith(script))


def act(cluster, what):
    """Change the first server, which does not have its planned name yet."""
    what = f"$server = $World.Nodes[0]; {what}"
    cluster.ask("by hand", act={"do": "fail", "on": "", "what": what})


def record_until(cluster, key):
    """Record every step on the first node as done, up to and including the one with a key."""
    last = next(at for at, step in enumerate(cluster.steps) if step.key == key)
    lines = [f'{step.number},"{step.title}",done' for step in cluster.steps[: last + 1]]
    path = cluster.folder / f"record-{cluster.plan.nodes[0].name}.csv"
    path.write_text("\n".join(["Step,Title,Result", *lines, ""]), "utf-8")


def test_check_lists_all_problems_before_any_change_and_can_be_skipped(delivered):
    cluster = delivered(KITS["iscsi"]())
    cluster.ask("set", name="IsElevated", value=False)
    cluster.remove("Connect-IscsiTarget")
    cluster.remove("Format-Volume", "NewFileSystemLabel")  # splatted
    cluster.remove("New-NetIPAddress", "PrefixLength")  # called in Common.ps1
    cluster.file("Set-quorum.ps1").unlink()

    answer = cluster.start(BUILD_NODE, "HV01", SkipCheck=False)

    (error,) = answer["errors"]
    assert error.count("\n- ") == 5
    for expected in (
        "- This session is not elevated.",
        "Missing: Connect-IscsiTarget",
        f"- Step {number(cluster, 'Format-disks.ps1')}: Format-Volume has no -NewFileSystemLabel",
        "- New-NetIPAddress has no -PrefixLength parameter.",
        "Set-quorum.ps1 is missing.",
    ):
        assert expected in error
    assert (answer["changes"], [*cluster.folder.glob("record-*")]) == (0, [])
    (error,) = cluster.start(BUILD_NODE, "HV01", SkipCheck=True)["errors"]
    assert "failed: Run Windows PowerShell as an administrator." in error


def test_check_ignores_what_the_plan_or_the_node_does_not_need(delivered):
    cluster = delivered(KITS["iscsi"]())
    act(cluster, "$server.Features += 'Hyper-V-PowerShell', 'RSAT-Clustering-PowerShell'")
    act(cluster, "$server.Features += 'Multipath-IO'")
    installed = number(cluster, "Install-features.ps1")
    cluster.remove("New-WorkgroupCluster")  # only for a workgroup
    cluster.remove("Set-SmbBandwidthLimit")  # its feature is not in the plan
    cluster.remove("New-Cluster", "ManagementPointNetworkType")  # splatted under a condition
    cluster.remove("Add-ClusterDisk")
    cluster.remove("Set-VMProcessor", "Count")

    disks, processor = check(cluster, Skip=installed)

    assert disks.startswith(f"Step {number(cluster, 'Add-cluster-disks.ps1')}: ")
    assert disks.endswith("Missing: Add-ClusterDisk")
    assert "Set-VMProcessor has no -Count parameter" in processor
    assert check(cluster, node=1) == []  # Those steps run on the first node only.


def test_check_accepts_aliases_and_abbreviations_of_parameters(delivered):
    cluster = delivered(KITS["smb"]())
    (cluster.folder / "Try.ps1").write_text(
        "function global:Rename-Computer { param([Alias('NewName')] $To, [switch] $ForceIt) }",
        "utf-8",
    )
    cluster.start("Try.ps1", cluster.plan.nodes[0].name)

    assert check(cluster) == []


def test_check_reports_parameters_and_features_on_2008r2(delivered):
    cluster = delivered(KITS["vendor_team_2008r2"]())
    cluster.remove("Add-Computer", "DomainName")

    problems = check(cluster, Skip=number(cluster, "Install-features.ps1"))

    assert [each for each in problems if "Add-Computer has no -DomainName parameter" in each]
    assert len([each for each in problems if "the feature Failover-Clustering" in each]) == 1


def test_check_requires_nics_once_their_drivers_are_installed(delivered):
    cluster = delivered(KITS["iscsi"]())
    act(cluster, "$server.Nics = @($server.Nics | Select-Object -First 1)")
    assert check(cluster) == []

    answer = cluster.start(BUILD_NODE, "HV01", SkipCheck=False)

    assert "Windows shows too few NICs" in answer["errors"][0]
    assert answer["changes"] == 0
    record_until(cluster, "rename-nics")
    assert "These NICs were not found" in check(cluster)[0]


def test_check_requires_domain_account_once_the_node_has_joined(delivered):
    cluster = delivered(KITS["smb"]())
    act(cluster, "$server.Domain = 'contoso.com'; $server.IsJoined = $true")

    (problem,) = check(cluster)

    assert "is a local account. Sign in with a domain account" in problem


def test_check_announces_translated_validation_tests(delivered):
    cluster = delivered(KITS["workgroup_2025"](), language="de-DE")

    answer = cluster.start(BUILD_NODE, cluster.plan.nodes[0].name, WhatIf=True, SkipCheck=False)

    assert answer["errors"] == []
    assert len([line for line in answer["said"] if "display language is de-DE" in line]) == 1


def test_build_explains_constrained_language_mode(delivered):
    script = delivered(KITS["smb"]()).file(BUILD_NODE)
    constrain = "$ExecutionContext.SessionState.LanguageMode = 'ConstrainedLanguage'"
    command = f"{constrain}; try {{ & '{script}' }} catch {{ \"$_\" }}"

    found = subprocess.run(
        [*powershell(), "-Command", command], capture_output=True, text=True, check=False
    )

    assert found.stdout.startswith("PowerShell is in ConstrainedLanguage mode")
