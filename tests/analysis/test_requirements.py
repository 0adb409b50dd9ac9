from dataclasses import replace

import pytest

from planner.engine.analysis.requirements import Answer, answer_requirement
from planner.engine.schema import RecoveryGroup, Requirement
from tests.support.builders import a_node, a_plan, a_vm, example, storage

SUPPORT = Answer(None, "Two checks are open.")


def answered(plan, **values):
    return answer_requirement(plan, Requirement(name="As agreed", **values), SUPPORT)


def without_feeds(plan):
    return replace(plan, nodes=tuple(replace(each, power_feeds=()) for each in plan.nodes))


def without_cable(plan):
    """Return the plan with no switch set for the first node's NIC ``SET-2``.

    The missing value does not affect redundancy: with that NIC on any switch, the cluster would
    survive a switch failure.
    """
    first, *others = plan.nodes
    nics = tuple(replace(e, switch=None) if e.name == "SET-2" else e for e in first.nics)
    return replace(plan, nodes=(replace(first, nics=nics), *others))


@pytest.mark.parametrize(
    ("name", "measure", "is_met", "figure"),
    [
        (
            "article-3nic-iscsi",
            "node_failure",
            True,
            "all VMs can still run, and 6 of 12 fail over to other nodes",
        ),
        ("article-3nic-iscsi", "maintenance_failure", False, "no node is left"),
        ("iscsi-2node-2025", "component_failure", False, "With PST01 down, no VMs can run."),
        ("article-3nic-iscsi", "redundancy", False, "With SW-LAN down, users cannot reach any VM."),
        ("article-3nic-iscsi", "site_failure", False, "located at a single site"),
        ("article-3nic-iscsi", "growth", True, "and 1 node down, the VMs require 53"),
        ("iscsi-2node-2025", "redundancy", True, "the worst case), all VMs can still run"),
        ("fc-8node-2025", "site_failure", True, "all VMs can still run, and 78 of 150 fail over"),
        ("s2d-4node-2022", "maintenance_failure", True, "21 of 40 fail over to other nodes"),
        ("s2d-4node-2022", "component_failure", True, "the worst case), all VMs can still run"),
        ("half-done-2019", "node_failure", None, "not set: memory for HV03"),
        ("half-done-2019", "redundancy", None, "not set: memory for HV03"),
    ],
)
def test_automatically_checked_requirement_gets_result_and_reason_from_analysis(
    name, measure, is_met, figure
):
    found = answered(example(name), measure=measure)

    assert found.is_met is is_met
    assert figure in found.reason


def test_requirement_is_undecided_while_plan_lacks_value_needed_to_check_it():
    plan = example("iscsi-2node-2025")
    sized = a_plan(a_node(memory_gib=64), a_node("HV02", memory_gib=64), vms=(a_vm(memory_gib=8),))
    unsized = tuple(replace(each, size_gib=None) for each in plan.storage.volumes)

    assert (
        answered(a_plan(), measure="node_failure").reason == "A required value is not set: nodes."
    )
    assert (
        answered(sized, measure="node_failure").reason
        == "A required value is not set: storage type."
    )
    assert answered(sized, measure="growth").is_met is None
    assert "power feeds" in answered(without_feeds(plan), measure="redundancy").reason
    assert answered(without_feeds(plan), measure="redundancy").is_met is None
    assert answered(without_cable(plan), measure="redundancy").reason == (
        "A required value is not set: switch for HV01 / SET-2."
    )
    assert "size" in answered(storage(plan, volumes=unsized), measure="growth").reason
    assert answered(plan, measure="supported") is SUPPORT


def test_growth_requirement_is_met_even_if_growth_uses_volumes_free_space_reserve():
    plan = example("iscsi-2node-2025")
    mostly_free = replace(plan.capacity, volume_free_percent=90)
    grown = replace(plan.capacity, disk_growth_percent=900)

    assert answered(replace(plan, capacity=mostly_free), measure="growth").is_met is True
    found = answered(replace(plan, capacity=grown), measure="growth")
    assert found.is_met is False
    assert found.reason.endswith("there is a shortfall of 31.3\u202fTiB on CSV02.")


@pytest.mark.parametrize(
    ("values", "is_met", "figure"),
    [
        ({}, None, "not set: recovery point objective (RPO) for Orders."),
        ({"lost_minutes": 5, "down_hours": 8}, None, "not set: method for Orders."),
        ({"method": "backup", "lost_minutes": 5, "down_hours": 99}, False, "can lose up to 1 day"),
        ({"method": "array", "lost_minutes": 5, "down_hours": 0.5}, False, "30 minutes"),
        (
            {"method": "array", "lost_minutes": 5, "down_hours": 2},
            None,
            "daily change rate for Orders",
        ),
        ({"method": "application", "lost_minutes": 0, "down_hours": 1}, True, "within 1 hour"),
    ],
)
def test_recovery_requirement_needs_method_that_meets_rpo_and_rto(values, is_met, figure):
    group = RecoveryGroup(name="Orders", **values)
    found = answered(a_plan(a_node(), vms=(a_vm(),), recovery=(group,)), measure="recovery")

    assert found.is_met is is_met
    assert figure in found.reason


def test_recovery_requirement_with_estimated_recovery_time_is_met_only_with_test_evidence():
    line = {"changed_gib_per_day": 10, "line_mbps": 500, "lost_minutes": 5, "method": "array"}
    plan = a_plan(recovery=(RecoveryGroup(name="Orders", down_hours=2, **line),))
    demand = {"measure": "recovery", "evidence": "Test on 3 December: 90 minutes"}

    assert (
        "A recovery test is needed to confirm that the RTO can be met"
        in answered(plan, measure="recovery").reason
    )
    assert answered(plan, met=True, **demand) == Answer(True, demand["evidence"])


def test_marking_requirement_as_met_needs_evidence_and_cannot_override_failed_analysis():
    plan = example("article-3nic-iscsi")

    assert answered(plan).is_met is None
    assert answered(plan, met=True) == Answer(
        None, "No evidence has been entered for this requirement."
    )
    assert answered(plan, met=True, evidence="Test 4") == Answer(True, "Test 4")
    assert answered(plan, met=True, evidence="Test 4", measure="redundancy").is_met is False
    assert answered(plan, met=False, evidence="Failed", measure="node_failure").is_met is False
