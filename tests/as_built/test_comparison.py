"""Tests that comparing a running cluster with its plan finds exactly the configuration drift."""

import json
from dataclasses import replace

import pytest

from planner.engine.as_built import OtherClusterError, compare_with_cluster, take_over, with_history
from planner.engine.core.plan import at_least
from planner.engine.importers.cluster_report import new_plan, read_cluster_report
from planner.engine.plan_json import dumps, loads
from tests.as_built.drift import half_of_the_memory, more_processors, without_witness
from tests.designs import DESIGNS
from tests.designs.windows_2019 import set_with_iscsi
from tests.designs.windows_2025 import converged_direct_2025
from tests.support.cluster_reports import report_bytes, report_of

pytestmark = pytest.mark.slow

READABLE = [name for name, build in DESIGNS.items() if at_least(build().oldest_version, "2012r2")]


def compare(plan, report):
    return compare_with_cluster(plan, read_cluster_report(json.dumps(report).encode()))


@pytest.mark.parametrize("name", READABLE)
def test_cluster_built_as_planned_has_no_deviations(name):
    plan = DESIGNS[name]()
    result = compare(plan, report_of(plan))
    assert [each.text for each in (*result.deviations, *result.found, *result.not_read)] == []
    assert sum(result.equal.values()) > 100


@pytest.mark.parametrize("name", READABLE)
def test_plan_created_from_cluster_report_matches_cluster(name):
    plan = DESIGNS[name]()
    report = read_cluster_report(report_bytes(plan))
    made = new_plan(report)
    assert loads(dumps(made)) == made
    assert [node.name for node in made.nodes] == [node.name for node in plan.nodes]
    assert compare_with_cluster(made, report).deviations == ()


def without_vote(report):
    report["cluster"]["Get-ClusterNode"][0]["NodeWeight"] = 0


def without_mpio(report):
    for node in report["nodes"]:
        node["Get-WindowsFeature"].remove("Multipath-IO")


def small_frames(report):
    for each in report["nodes"][1]["Get-NetIPInterface"]:
        each["NlMtu"] = min(each["NlMtu"], 1500)


def lost_session(report):
    report["nodes"][0]["Get-IscsiSession"].pop()


def no_link(report):
    report["nodes"][0]["Get-NetAdapter"][0]["Status"] = "Disconnected"


def missing_nic(report):
    report["nodes"][0]["Get-NetAdapter"].pop(0)


def missing_switch(report):
    report["nodes"][1]["Get-VMSwitch"].pop()


def local_disk(report):
    disk = report["nodes"][0]["Get-VM"][0]["Get-VMHardDiskDrive"][0]
    disk["Path"] = "D:\\VMs\\disk.vhdx"


def not_clustered(report):
    group = report["nodes"][0]["Get-VM"][0]["Name"]
    groups = report["cluster"]["Get-ClusterGroup"]
    groups[:] = [each for each in groups if each["Name"] != group]


def other_vlan(report):
    adapter = report["nodes"][0]["Get-VM"][0]["Get-VMNetworkAdapter"][0]
    adapter |= {"VlanSetting.OperationMode": "Access", "VlanSetting.AccessVlanId": 999}


def closed_network(report):
    report["cluster"]["Get-ClusterNetwork"][0]["Role"] = "None"


def new_vm(report):
    first = report["nodes"][0]["Get-VM"][0]
    name = {"Name": "TEST01", "Id": "99", "ProcessorCount": 7}
    report["nodes"][0]["Get-VM"].append({**first, **name, "Get-VMHardDiskDrive": []})


def new_volume(report):
    volume = report["cluster"]["Get-ClusterSharedVolume"][0]
    new = {"Name": "CSV99", "FriendlyVolumeName": "C:\\ClusterStorage\\CSV99", "Partition.Size": 9}
    report["cluster"]["Get-ClusterSharedVolume"].append({**volume, **new})


def other_server(report):
    report["nodes"][0]["Win32_BIOS"]["SerialNumber"] = "ANOTHER"


def unlike_updates(report):
    report["nodes"][0]["CurrentVersion"]["UBR"] = 1


def balanced(report):
    plan = "Microsoft:PowerPlan\\{381b4222-f694-41f0-9685-ff5bb260df2e}"
    for node in report["nodes"]:
        node["Win32_PowerPlan"] = plan


def evicted(report):
    name = report["nodes"].pop()["name"]
    nodes = report["cluster"]["Get-ClusterNode"]
    nodes[:] = [each for each in nodes if each["Name"] != name]


CHANGES = {
    without_witness: ("no quorum witness", None),
    without_vote: ("no quorum vote", "risk"),
    half_of_the_memory: ("of memory", "risk"),
    without_mpio: ("MPIO", None),
    small_frames: ("MTU", "risk"),
    lost_session: ("no iSCSI session", "risk"),
    no_link: ("is disconnected", "risk"),
    missing_nic: ("is missing", None),
    missing_switch: ("virtual switch VM switch is missing", "risk"),
    more_processors: ("vCPUs", "advice"),
    local_disk: ("drive D:", "risk"),
    not_clustered: ("not highly available", "risk"),
    other_vlan: ("VLAN 999", None),
    closed_network: ("Cluster use", None),
    new_vm: ("TEST01 was found on the cluster but is not in the plan", "advice"),
    new_volume: ("CSV99 was found on the cluster but is not in the plan", "advice"),
    other_server: ("a different server than planned (serial number ANOTHER)", "advice"),
    unlike_updates: ("different update levels", "risk"),
    balanced: ("Balanced", None),
    evicted: ("node HAM-HV04 was not found", "risk"),
}


@pytest.mark.parametrize("change", CHANGES, ids=lambda each: each.__name__)
def test_manual_cluster_change_is_reported_as_deviation(change):
    plan = loads(dumps(set_with_iscsi()))
    report = report_of(plan)
    change(report)
    result = compare(plan, report)
    text, level = CHANGES[change]
    found = [each for each in result.deviations if text in each.text]
    assert len(found) == 1, [each.text for each in result.deviations]
    assert level in (None, found[0].level)


@pytest.mark.parametrize(
    ("planned", "found", "texts"),
    [
        (None, (3, 50), []),
        (None, (4, 50), ["“SMB priority (DCB)” is set to 4. Planned: 3"]),
        (4, (4, 50), []),
        (4, (3, 50), ["“SMB priority (DCB)” is set to 3. Planned: 4"]),
        (None, (3, 60), ["“SMB bandwidth (DCB)” is set to 60%. Planned: 50"]),
    ],
)
def test_dcb_settings_are_compared_with_planned_or_default_values(planned, found, texts):
    plan = converged_direct_2025()
    plan = replace(plan, host=replace(plan.host, smb_priority=planned))
    report = report_of(plan)
    priority, percent = found
    policies = [
        {"Name": "SMB_DIRECT", "NetDirectPortMatchCondition": 445},
        {"Name": "CLUSTER", "NetDirectPortMatchCondition": 0, "PriorityValue8021Action": 7},
    ]
    policies[0]["PriorityValue8021Action"] = priority
    for node in report["nodes"]:
        node["Get-NetQosPolicy"] = policies
        node["Get-NetQosTrafficClass"] = [
            {"Name": "SMB_DIRECT", "Priority": [priority], "BandwidthPercentage": percent},
            {"Name": "CLUSTER", "Priority": [7], "BandwidthPercentage": 1},
        ]
    deviations = compare(plan, report).deviations
    assert [f"{each.text} Planned: {each.planned}" for each in deviations] == texts


def teams_that_windows_does_not_name(report):
    for node in report["nodes"]:
        node |= {"Get-NetLbfoTeam": [], "Get-NetLbfoTeamNic": []}
        for switch in node["Get-VMSwitch"]:
            switch["NetAdapterInterfaceGuid"] = []
            switch["NetAdapterInterfaceDescription"] = "Teamed-Interface"


def disks_of_another_bus(report):
    for node in report["nodes"]:
        for disk in node["Get-Disk"]:
            disk["BusType"] = "iSCSI"


def cables_that_are_no_network(report):
    networks = report["cluster"]["Get-ClusterNetwork"]
    networks[:] = [each for each in networks if not each["Name"].startswith("N2")]


@pytest.mark.parametrize(
    ("name", "change"),
    [
        ("one_iscsi_subnet_2012r2", teams_that_windows_does_not_name),
        ("fibre_channel_2016", disks_of_another_bus),
        ("switchless_three_2022", cables_that_are_no_network),
    ],
)
def test_inconclusive_data_in_cluster_report_is_not_reported_as_deviation_from_plan(name, change):
    plan = DESIGNS[name]()
    report = report_of(plan)
    before = json.dumps(report)
    change(report)
    assert json.dumps(report) != before
    assert [each.text for each in compare(plan, report).deviations] == []


def test_windows_version_deviation_names_actual_and_planned_version():
    plan = set_with_iscsi()
    report = report_of(plan)
    report["cluster"]["Get-ClusterNode"][0]["BuildNumber"] = 14393
    sentence = f"{plan.nodes[0].name} runs Windows Server 2016."
    found = {each.text: each.planned for each in compare(plan, report).deviations}
    assert found.get(sentence) == "Windows Server 2019", found


def test_unreachable_node_is_reported_as_not_responding_instead_of_as_deviation():
    plan = converged_direct_2025()
    report = report_of(plan)
    name = report["nodes"][1]["name"]
    report["nodes"][1] = {"name": name, "unreachable": "The client cannot connect."}
    result = compare(plan, report)
    assert result.deviations == ()
    assert [each.text for each in result.not_read] == [
        f"{name} did not respond: The client cannot connect."
    ]


def test_command_that_failed_while_collecting_cluster_report_causes_no_deviation():
    plan = set_with_iscsi()
    for command in report_of(plan)["nodes"][0]:
        if command in ("name", "problems", "absent"):
            continue
        report = report_of(plan)
        for node in report["nodes"]:
            node[command] = None
            node["problems"] = [{"reading": command, "message": "Access is denied."}]
        result = compare(plan, report)
        assert [each.text for each in result.deviations] == [], command
        assert len(result.not_read) == len(plan.nodes)


def test_updating_plan_from_cluster_clears_deviations():
    plan = loads(dumps(set_with_iscsi()))
    report = report_of(plan)
    for change in (without_witness, more_processors, new_vm, half_of_the_memory):
        change(report)
    read = read_cluster_report(json.dumps(report).encode())
    deviations = compare_with_cluster(plan, read).deviations
    assert len(deviations) == 4
    values = [value for each in deviations for value in each.values]
    assert compare_with_cluster(take_over(plan, read, values), read).deviations == ()
    assert compare_with_cluster(take_over(plan, read), read).deviations == ()


def test_renamed_vm_is_reported_as_single_rename():
    plan = set_with_iscsi()
    vm = replace(plan.vms[0], count=1)
    plan, name = replace(plan, vms=(vm, *plan.vms[1:])), vm.name
    text = report_bytes(plan).decode().replace(f'"{name}"', '"RENAMED"')
    read = read_cluster_report(text.encode())
    found = compare_with_cluster(plan, read).deviations
    assert [each.text for each in found] == [f"{name} has been renamed to RENAMED."]
    taken = take_over(plan, read, found[0].values)
    assert taken.vms[0].name == "RENAMED"


def test_second_cluster_report_marks_deviations_as_new_or_resolved_since_first_report():
    plan = set_with_iscsi()
    first, second = report_of(plan), report_of(plan, at="2026-06-20T14:00:00Z")
    without_witness(first)
    more_processors(first)
    more_processors(second)
    no_link(second)
    before = with_history(compare(plan, first), None)
    after = with_history(compare(plan, second), before)
    assert {each.text: after.is_new(each) for each in after.deviations} == {
        f"{plan.nodes[0].nics[0].name} on {plan.nodes[0].name} is disconnected.": True,
        next(each.text for each in after.deviations if "vCPUs" in each.text): False,
    }
    assert [each.text for each in after.solved] == ["The cluster has no quorum witness."]


def test_deviation_on_unreachable_node_is_not_marked_resolved():
    plan = set_with_iscsi()
    first, second = report_of(plan), report_of(plan, at="2026-06-20T14:00:00Z")
    half_of_the_memory(first)
    second["nodes"][1] = {"name": plan.nodes[1].name, "unreachable": "Off."}
    after = with_history(compare(plan, second), with_history(compare(plan, first), None))
    assert after.solved == ()
    assert any("of memory" in each.text for each in after.not_read)


def test_report_from_another_cluster_is_rejected():
    plan, other = set_with_iscsi(), converged_direct_2025()
    with pytest.raises(OtherClusterError, match=other.nodes[0].name):
        compare(plan, report_of(other))


def test_values_unset_in_plan_cause_no_deviation():
    plan = set_with_iscsi()
    open_plan = replace(
        plan, nodes=tuple(replace(n, serial=None, firmware=None) for n in plan.nodes)
    )
    result = compare(open_plan, report_of(plan))
    assert result.deviations == ()
    assert result.new_values >= 2 * len(plan.nodes)
