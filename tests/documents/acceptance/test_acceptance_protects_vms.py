"""Tests that failure tests keep the workload VMs safe and promise what the analysis predicts."""

from dataclasses import replace

import pytest

from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.acceptance.numbered import numbered_tests
from planner.engine.documents.acceptance.test_cases import choose_failover_tests
from planner.engine.documents.build_steps.nodes.hosts import QUORUM_BUG
from planner.engine.documents.chapters.work.acceptance import acceptance_tests
from planner.engine.rules import check
from planner.engine.schema import VmNic
from tests.documents.build_steps.plans import by_key, listed, of_version
from tests.documents.conftest import INFO
from tests.documents.corpus import for_every_plan, plan_named, texts_of


def test_loss_of_the_only_uplink_moves_vms_without_a_restart():
    answers = {"windows_server": "2022", "nodes": 5, "storage": "iSCSI, 30 TB", "nics": "2 x 25"}
    plan = quick_start({**answers, "vms": "10 x 4/16/200"})

    test = next(e for e in choose_failover_tests(plan).tests if e.key == "fail-port:HV01/NIC1")

    assert test.expect.startswith("The affected VMs are unreachable until")
    assert "restart" not in test.expect


def test_vlan_test_restores_the_network_settings_of_the_test_vm():
    plan = plan_named("example:iscsi-2node-2025")
    vm = plan.vms[0]
    nics = tuple(
        VmNic(name=f"NIC {vlan}", virtual_switch=plan.virtual_switches[0].name, vlan=vlan)
        for vlan in (230, 240)
    )
    plan = replace(plan, vms=(replace(vm, nics=nics),))
    chapter = acceptance_tests(plan, check(plan), INFO)

    assert "Restore the original settings" in " ".join(texts_of(chapter))


@for_every_plan
def test_failures_are_tested_before_the_cluster_has_a_workload(name):
    plan = plan_named(name)
    if not choose_failover_tests(plan).tests:
        return
    titles = [step.title for step in listed(plan)]
    before = titles[: [step.key for step in listed(plan)].index("run-acceptance-tests")]

    assert "Create a test VM" in before
    assert {"Create the VMs", "Convert the VMs"}.isdisjoint(before)
    assert "Only the test VM" in acceptance_tests(plan, check(plan), INFO)[0].body[0].text


@pytest.mark.parametrize(("version", "is_affected"), [("2022", False), ("2025", True)])
def test_quorum_bug_is_prevented_by_updates_and_tested_once(version, is_affected):
    plan = of_version(plan_named("example:iscsi-2node-2025"), version)
    keys = [test.key for _, tests in numbered_tests(plan) for test in tests]

    assert (by_key(plan)["install-updates"].body[0] == QUORUM_BUG) is is_affected
    assert keys.count("core-owner-shutdown") == is_affected
