"""No Passed line or badge contradicts the failure analysis."""

from itertools import combinations

import pytest

from planner.engine.analysis.failures import Component, simulate_failure
from planner.engine.analysis.failures.effects import Symptom
from planner.engine.designer.quick_start import quick_start
from planner.engine.rules import check
from planner.engine.rules.report import FAULTS
from planner.web.parts.wizard_steps.finding_steps import step_of
from planner.web.parts.wizard_steps.steps import STEPS
from tests.support.clusters import any_cluster, for_any_cluster
from tests.support.single_failures import single_failures, unavailable_vms

pytestmark = pytest.mark.everyday

NETWORK_PARTS = ("nic", "hba", "card", "switch", "fabric")
REDUNDANT_PARTS = (*NETWORK_PARTS, "node", "controller", "drive", "feed", "witness")


def tolerated_node_failures(plan):
    nodes = [Component("node", (node.name,)) for node in plan.nodes]
    for failed in combinations(nodes, plan.capacity.node_failures_to_tolerate):
        yield simulate_failure(plan, failed)


def verify_memory(plan, line):
    for failure in tolerated_node_failures(plan):
        if failure.keeps_quorum and not failure.loses_data_volumes:
            assert not failure.stopped, failure.why


def verify_quorum(plan, line):
    for failure in tolerated_node_failures(plan):
        assert failure.keeps_quorum, failure.why


def verify_cables(plan, line):
    for failure in single_failures(plan, "nic", "hba", "switch").values():
        assert len(failure.nodes_up) == len(plan.nodes), failure.why
        assert set(failure.symptoms) <= {Symptom.NO_LIVE_MIGRATION}, failure.why


def verify_heartbeat(plan, line):
    for failure in single_failures(plan, "nic").values():
        assert len(failure.nodes_up) == len(plan.nodes), failure.why


def verify_components(plan, line):
    for component, failure in single_failures(plan).items():
        if component.kind in line.lower():
            assert not unavailable_vms(failure), failure.why


CLAIMS = {
    "the VMs need": verify_memory,
    "keeps quorum": verify_quorum,
    "can cut off a node": verify_cables,
    "more than one network": verify_heartbeat,
    "keep running or restart": verify_components,
}


def claims_about(plan):
    """Return the Passed lines that make a claim about failures, by the function that tests it."""
    report = check(plan, stage="proposal")
    lines = [line for step in STEPS if step.passed for line in step.passed(report)]
    return {verify: line for words, verify in CLAIMS.items() for line in lines if words in line}


def test_each_claim_is_made_about_some_plan():
    sound, single_path = quick_start({}), quick_start({"storage": "FC, 1 HBA port"})

    assert {*claims_about(sound), *claims_about(single_path)} == set(CLAIMS.values())


@for_any_cluster(600, sample=15)
def test_passed_lines_agree_with_the_failure_analysis(seed):
    plan = any_cluster(seed)

    for verify, line in claims_about(plan).items():
        verify(plan, line)


@for_any_cluster(600)
def test_failure_that_takes_vms_away_is_at_least_a_risk(seed):
    """A risk keeps the badge from being green. One about the version or the domain is no excuse."""
    plan = any_cluster(seed)
    findings = check(plan, stage="proposal").findings
    steps = {step_of(finding.rule, plan) for finding in findings if finding.level in FAULTS}

    for component, failure in single_failures(plan, *REDUNDANT_PARTS).items():
        if failure.is_undecided:
            continue
        if failure.cut_off and component.kind in NETWORK_PARTS:
            assert "networking" in steps, failure.why
        if unavailable_vms(failure):
            assert steps & {"nodes", "storage", "networking"}, failure.why


def test_node_with_one_working_hba_port_is_not_called_redundant():
    plan = quick_start({"nodes": 4, "storage": "SAS, 1 controller"})

    assert any(failure.far for failure in single_failures(plan, "hba").values())
    assert verify_cables not in claims_about(plan)
