"""Tests for deviations on parts whose names contain the separator of plan paths."""

from dataclasses import replace

from planner.engine import plan_json
from planner.engine.as_built import compare_with_cluster
from planner.engine.core.paths import find_part
from planner.engine.importers.cluster_report import new_plan
from tests.support.builders import example
from tests.support.cluster_reports import parsed, report_of

NETWORK = "LAN 10.0.0.0/24"


def plan_with_name(old_name, new_name):
    text = plan_json.dumps(replace(example("iscsi-2node-2025"), vms=()))
    return plan_json.loads(text.replace(f'"{old_name}"', f'"{new_name}"'))


def report_with_uneven_mtu(plan):
    report = report_of(plan)
    for interface in report["nodes"][1]["Get-NetIPInterface"]:
        if NETWORK in interface["InterfaceAlias"]:
            interface["NlMtu"] = 1400
    return parsed(report)


def test_uneven_setting_names_the_whole_network_and_keeps_its_stored_key():
    plan = plan_with_name("Management", NETWORK)

    (deviation,) = compare_with_cluster(plan, report_with_uneven_mtu(plan)).deviations

    assert NETWORK in deviation.text
    assert find_part(plan, deviation.subject).name == NETWORK
    assert deviation.key == "network.mtu:networks/lan 10.0.0.0/24:uneven"


def test_notes_of_a_new_plan_name_the_whole_network():
    report = report_with_uneven_mtu(plan_with_name("Management", NETWORK))

    assert f"setting of {NETWORK} is" in new_plan(report).notes


def test_fault_points_to_the_nic_and_keeps_its_stored_key():
    plan = plan_with_name(example("iscsi-2node-2025").nodes[0].nics[0].name, "Slot 1/1")
    report = report_of(plan)
    for adapter in report["nodes"][0]["Get-NetAdapter"]:
        if adapter["Name"] == "Slot 1/1":
            adapter["Status"] = "Disconnected"

    (deviation,) = compare_with_cluster(plan, parsed(report)).deviations

    assert deviation.key == "nodes/hv01/nics/slot 1/1:link"
    assert find_part(plan, deviation.subject) == plan.nodes[0].nics[0]
