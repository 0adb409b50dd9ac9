"""Tests that run the collector script on a simulated cluster, before and after manual changes."""

import json
import re
from dataclasses import replace

import pytest

from planner.engine.as_built import compare_with_cluster
from planner.engine.documents.cluster_report_script import report_script
from planner.engine.importers.cluster_report import lay_over, new_plan
from planner.engine.rules import check
from tests.build.by_hand import CHANGES, is_command
from tests.build.simulated_cluster import DOMAIN_CONTROLLER, Cluster
from tests.support.builders import example

NODE = "HV02"
SCRIPT = report_script().name
# Every command that the script calls, except for Get-* commands and its own functions.
CALLED = {
    *("ForEach-Object", "Where-Object", "Select-Object", "Sort-Object", "Measure-Object"),
    *("New-Object", "New-PSSessionOption", "ConvertTo-Json", "Confirm-SecureBootUEFI"),
    *("Invoke-Command", "Set-StrictMode", "Write-Progress", "Write-Warning"),
    "",  # one of its own script blocks
}
METHODS = {
    *("Add", "Combine", "Contains", "Exists", "GetCurrent", "GetType"),
    *("GetTypeCode", "GetUnresolvedProviderPathFromPSPath", "IsInRole", "Remove", "Replace"),
    *("SelectSingleNode", "Split", "ToLowerInvariant", "ToString", "ToUniversalTime", "Trim"),
    "WriteAllText",  # writes the report
}


@pytest.fixture(scope="module")
def cluster(simulation, tmp_path_factory):
    plan = example("iscsi-2node-2025")
    few = tuple(vm for vm in plan.vms if vm.name in ("DC01", "SQL01", "SQL02", "APP01"))
    found = Cluster(simulation, replace(plan, vms=few), tmp_path_factory.mktemp("kit"))
    assert found.finish() == []
    return found


def written(cluster, *, node="HV01", **parameters):
    """Run ``Get-ClusterReport.ps1`` on ``node``, and return the run's result and the report text.

    The text is empty if the script wrote no report.
    """
    path = cluster.folder / "report.json"
    path.unlink(missing_ok=True)
    answer = cluster.start(SCRIPT, node, Path=str(path), **parameters)
    return answer, path.read_text("utf-8") if path.exists() else ""


def test_collector_is_read_only_and_compatible_with_powershell_4(simulation):
    found = simulation.ask("parts", script=report_script().data.decode("utf-8-sig"))

    others = {*found["commands"]} - {*found["functions"]}
    assert {name for name in others if not name.startswith("Get-")} == CALLED
    assert {*found["methods"]} == METHODS
    assert found["later"] == []


@pytest.mark.parametrize(
    "text",
    ["$a ? 1 : 2", "$a ?? 1", "a && b", "[Guid]::new()", "class A { }", "${a}?.b", '"`u{41}"'],
)
def test_syntax_check_detects_syntax_newer_than_powershell_4(simulation, text):
    assert simulation.ask("parts", script=text)["later"] == [f"line 1: {text}"]


def test_collector_writes_report_and_changes_nothing_else(cluster):
    before = cluster.ask("state")

    answer = cluster.start(SCRIPT, "HV01")

    (path,) = cluster.folder.glob("CLU-HV01-*.json")
    assert (answer["errors"], answer["changes"]) == ([], 0)
    assert cluster.ask("state") == before
    assert re.fullmatch(r"CLU-HV01-\d{4}-\d\d-\d\d\.json", path.name)
    assert answer["said"][0].startswith("Collected data from 2 of 2 nodes in CLU-HV01 in ")
    assert answer["said"][-1] == f"Review the file before you send it: {path}"
    assert [node["name"] for node in json.loads(path.read_text())["nodes"]] == ["HV01", "HV02"]


def test_collector_reads_cluster_from_remote_computer(cluster):
    answer, text = written(cluster, node=DOMAIN_CONTROLLER, Cluster="CLU-HV01.corp.fabrikam.com")

    assert answer["errors"] == []
    assert len([node for node in json.loads(text)["nodes"] if "Get-VM" in node]) == 2


def test_report_omits_witness_key_and_hides_vm_names_on_request(cluster):
    """VM names must also be hidden in the error for a missing disk and in cluster group names."""
    witness = "$World.Cluster.Resources | Where-Object Name -eq 'Cloud Witness'"
    do(cluster, f"$World.Secret = 'right'; ({witness}).Parameters.PrimaryToken = 'hunter2'")
    do(cluster, "$Here.VMs[0].HardDrives[0].Path += '.gone'")

    _, named = written(cluster)
    _, text = written(cluster, NoVMNames=True)

    do(
        cluster,
        "$Here.VMs[0].HardDrives[0].Path = $Here.VMs[0].HardDrives[0].Path -replace '.gone'",
    )
    names = ("DC01", "SQL01", "SQL02", "APP01", "sql", ".gone", "10.30.128.")
    assert [name for name in names[:-1] if name not in named] == []
    assert '"Cloud Witness"' in named
    assert "hunter2" not in named
    assert [name for name in names if name in text] == []
    report = json.loads(text)
    (problem,) = report["nodes"][1]["problems"]
    assert problem["reading"] == "Get-VM"
    groups = {group["Name"] for group in report["cluster"]["Get-ClusterGroup"]}
    assert groups >= {vm["Name"] for node in report["nodes"] for vm in node["Get-VM"]}


def test_report_lists_offline_node_as_unreachable_with_reason(cluster):
    do(cluster, "$Here.Up = $false")

    answer, text = written(cluster)

    do(cluster, "$Here.Up = $true")
    assert answer["errors"] == []
    assert "HV02 could not be read: HV02 does not answer." in answer["said"]
    assert json.loads(text)["nodes"][1] == {
        "name": "HV02",
        "unreachable": "HV02 does not answer.",
    }


def test_interrupted_collector_still_writes_partial_report(cluster):
    path = cluster.file(SCRIPT)
    original = path.read_text("utf-8-sig")
    last = "if ($own) { Add-Answer"
    assert last in original
    path.write_text(original.replace(last, f"throw 'Ctrl+C'\n{last}"), "utf-8-sig")

    answer, text = written(cluster)

    path.write_text(original, "utf-8-sig")
    assert answer["errors"] == ["Ctrl+C"]
    first, second = json.loads(text)["nodes"]
    assert "had not answered" in first["unreachable"]
    assert second["Get-VM"]


def test_collector_run_on_computer_outside_cluster_tells_user_to_pass_cluster_name(cluster):
    answer, text = written(cluster, node=DOMAIN_CONTROLLER)

    assert answer["errors"] == [
        "DC is not a member of a cluster that you can access. Specify the cluster with -Cluster."
    ]
    assert text == ""


def test_collector_reads_effective_firewall_guest_versions_drives_and_soft_rules(cluster):
    guest = "@{ OSName = 'Ubuntu'; OSMajorVersion = '24.04'; FullyQualifiedDomainName = 'secret' }"
    rule = "@{ Name = 'sql'; RuleType = 'DifferentNode'; SoftAntiAffinity = 1; Groups = @() }"
    drive = "@{ Id = 'D1'; Media = 'SSD'; Bus = 'SAS'; Size = 1TB }"
    do(
        cluster,
        f"$Here.Hardware.Guest = {guest}; $Here.Hardware.Firewall = $false; "
        f"$World.Cluster.Rules = @([pscustomobject] {rule}); $Here.Drives = @({drive})",
    )

    _, text = written(cluster)

    do(
        cluster,
        "$Here.Hardware.Remove('Guest'); $Here.Hardware.Firewall = $true; "
        "$World.Cluster.Rules = @(); $Here.Drives = @()",
    )
    report = json.loads(text)
    node = report["nodes"][1]
    assert {
        "firewall": {each["Enabled"] for each in node["Get-NetFirewallProfile"]},
        "guest": {(vm["OSName"], vm.get("OSMajorVersion")) for vm in node["Get-VM"]},
        "drives": [each["SerialNumber"] for each in node["Get-PhysicalDisk"]],
        "memory": node.get("Win32_PhysicalMemoryArray"),
        "slots": [slot["CurrentUsage"] for slot in node["Win32_SystemSlot"]],
        "soft": report["cluster"]["Get-ClusterAffinityRule"][0].get("SoftAntiAffinity"),
    } == {
        "firewall": {"False"},
        "guest": {("Ubuntu", "24.04")},
        "drives": ["D1"],
        "memory": [{"MemoryErrorCorrection": 6, "MemoryDevices": 32, "MaxCapacityEx": 2**33}],
        "slots": [3, 4, 4],
        "soft": 1,
    }
    assert "secret" not in text


def health_findings(plan):
    findings = [
        finding for finding in check(plan).findings if finding.rule.id.startswith("health.")
    ]
    return {(finding.rule.id, finding.subject, finding.level) for finding in findings}


def test_failed_witness_and_lost_path_are_findings_until_a_report_shows_the_repair(cluster):
    witness = "($World.Cluster.Resources | Where-Object Name -eq 'Cloud Witness')"
    do(cluster, f"$Here.Sessions[0].IsConnected = $false; {witness}.State = 'Failed'")
    sick = cluster.report()
    do(cluster, f"$Here.Sessions[0].IsConnected = $true; {witness}.State = 'Online'")

    plan = new_plan(sick)
    repaired = lay_over(cluster.report(), plan).plan

    assert health_findings(plan) == {
        ("health.witness-offline", "quorum/witness", "risk"),
        ("health.path-lost", "nodes/HV02", "risk"),
    }
    assert health_findings(repaired) == set()


def test_collector_reads_replication_health_and_the_dates_of_checkpoints_and_updates(cluster):
    checkpoint = (
        "[pscustomobject] @{ Name = 'secret'; CreationTime = [datetime] '2020-03-04T12:00Z' }"
    )
    values = (
        f"@{{ ReplicationHealth = 'Critical'; ParentSnapshotId = 1; Snapshots = {checkpoint} }}"
    )
    do(cluster, f"$Here.VMs[0] | Add-Member -NotePropertyMembers {values}")
    do(cluster, "$Here.Hardware.UpdatedOn = [datetime] '2020-01-02'")

    _, text = written(cluster)

    do(cluster, "$Here.VMs[0].ReplicationHealth = 'Normal'; $Here.VMs[0].ParentSnapshotId = $null")
    do(cluster, "$Here.Hardware.Remove('UpdatedOn')")
    node = json.loads(text)["nodes"][1]
    assert node["Get-HotFix"][0]["InstalledOn"] == "2020-01-02"
    assert node["Get-VM"][0]["ReplicationHealth"] == "Critical"
    assert node["Get-VM"][0]["Get-VMSnapshot"] == [{"CreationTime": "2020-03-04T12:00:00Z"}]


def do(cluster, text):
    if is_command(text):
        (cluster.folder / "Change.ps1").write_text(text, "utf-8")
        assert cluster.start("Change.ps1", NODE)["errors"] == []
    else:
        cluster.ask("by hand", act={"do": "fail", "on": NODE, "what": text})


def put_right(cluster, deviation):
    if deviation.command:
        do(cluster, deviation.command)
    else:
        wanted = [each for each in cluster.scripts() if each[0].endswith(f"-{deviation.script}")]
        assert wanted
        assert [cluster.start(*each)["errors"] for each in wanted] == [[]] * len(wanted)


def test_collector_rejects_cluster_older_than_2012_r2(cluster):
    do(cluster, "$World.Cluster.Nodes[0].BuildNumber = 9200")

    answer, text = written(cluster)

    do(cluster, "$World.Cluster.Nodes[0].BuildNumber = 26100")
    assert answer["errors"] == [
        "CLU-HV01 cannot be read because the script requires nodes that run "
        "Windows Server 2012 R2 or later."
    ]
    assert text == ""


@pytest.mark.parametrize(
    "name",
    [
        pytest.param(name, marks=[pytest.mark.very_slow] * (at % 8 > 0))
        for at, name in enumerate(CHANGES)
    ],
)
def test_manual_change_is_reported_as_drift_and_can_be_reverted(cluster, name):
    change = CHANGES[name]
    do(cluster, change.does)

    found = compare_with_cluster(cluster.plan, cluster.report()).deviations
    if change.back:
        do(cluster, change.back)
    else:
        put_right(cluster, found[0])

    told = [(" ".join(each.text.split()), each.level) for each in found]  # units use thin spaces
    assert told == [(change.says, change.level)]


def test_cluster_has_no_drift_after_changes_are_reverted(cluster):
    assert compare_with_cluster(cluster.plan, cluster.report()).deviations == ()
