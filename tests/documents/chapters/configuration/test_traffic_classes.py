"""Tests that RoCE priorities and bandwidth shares agree across scripts, texts and tables."""

from dataclasses import replace

from planner.engine.analysis.network_atc import with_network_atc
from planner.engine.core.hardware.traffic_classes import traffic_classes, traffic_classes_text
from planner.engine.documents.acceptance.numbered import numbered_tests
from planner.engine.documents.build_steps.networks.network_atc import intent_data
from planner.engine.documents.build_steps.nodes.node_data import node_data
from planner.engine.documents.build_workbook.network_sheets import roce_ports
from planner.engine.documents.prerequisites import prerequisites
from tests.designs.windows_2025 import converged_direct_2025
from tests.support.builders import example

USUAL = (
    "SMB uses priority 3 with 50% of the bandwidth, and the cluster heartbeat uses priority 7 "
    "with 1%"
)
OWN = {"smb_priority": 4, "smb_bandwidth_percent": 60, "heartbeat_priority": 6}
OWN_TEXT = (
    "SMB uses priority 4 with 60% of the bandwidth, and the cluster heartbeat uses priority 6 "
    "with 1%"
)


def planned(plan, **values):
    return replace(plan, host=replace(plan.host, **values))


def test_roce_traffic_classes_agree_across_scripts_and_documents():
    plan = example("s2d-4node-2022")
    for each, text, numbers in (
        (plan, USUAL, [3, 50, 7, 1, 49]),
        (planned(plan, **OWN), OWN_TEXT, [4, 60, 6, 1, 39]),
    ):
        rdma = node_data(each, each.nodes[0])["Rdma"]
        keys = ("SmbPriority", "SmbPercent", "HeartbeatPriority", "HeartbeatPercent")
        needs = [value for need in prerequisites(each)["network"] for value in need.values]
        tests = [test.expect for _, group in numbered_tests(each) for test in group]

        assert [rdma[key] for key in keys] == numbers[:4]
        assert f"{text}." in needs
        assert any(text in expected for expected in tests)
        assert [cell.value for cell in roce_ports(each).rows[0][3:]] == numbers


def test_heartbeat_gets_larger_bandwidth_share_on_slow_link():
    plan = example("s2d-4node-2022")
    first, *others = plan.nodes
    slow = replace(first, nics=tuple(replace(nic, speed_gbps=10) for nic in first.nics))
    plan = replace(plan, nodes=(slow, *others))

    assert traffic_classes_text(plan).endswith("2% (EHV-S01) or 1% (EHV-S02 to EHV-S04)")
    own = planned(plan, heartbeat_bandwidth_percent=5)
    assert {traffic_classes(own, node).heartbeat.percent for node in own.nodes} == {5}


def test_network_atc_qos_override_is_set_only_for_non_default_values():
    plan = with_network_atc(converged_direct_2025())

    assert [intent.get("Qos") for intent in intent_data(plan)] == [None]
    assert [intent.get("Qos") for intent in intent_data(planned(plan, smb_priority=3))] == [None]
    changed = [intent["Qos"]["SmbPriority"] for intent in intent_data(planned(plan, **OWN))]
    assert changed == [4]
