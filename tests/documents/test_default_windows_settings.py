"""Tests that the build steps and acceptance tests succeed with the default settings of Windows."""

from dataclasses import replace

import pytest

from planner.engine.documents.acceptance.test_cases import choose_failover_tests
from planner.engine.documents.build_steps import steps
from tests.documents.build_steps.plans import remedy
from tests.support.builders import example

PLAN = example("iscsi-6node-2022")


def instructions(plan, key):
    (how,) = (step.how for phase in steps(plan) for step in phase.steps if step.key == key)
    return how


@pytest.mark.parametrize("version", ["2008r2", "2022"])
@pytest.mark.parametrize("chap", ["one_way", None])
def test_discovery_credentials_are_mentioned_only_with_chap(version, chap):
    arrays = tuple(replace(each, chap=chap) for each in PLAN.storage.arrays)
    plan = replace(PLAN, windows_server=version, storage=replace(PLAN.storage, arrays=arrays))

    assert (
        "CHAP for discovery" in instructions(plan, "connect-iscsi") + remedy(plan, "connect-iscsi")
    ) is bool(chap)


def test_domain_account_becomes_a_local_administrator():
    assert "net localgroup Administrators" in remedy(PLAN, "join-domain")


def test_firewall_of_the_test_vm_allows_pings():
    assert "allow pings" in instructions(PLAN, "create-test-vm")


def test_cable_tests_run_the_test_vm_on_the_affected_node():
    cables = [each for each in choose_failover_tests(PLAN).tests if each.fails.kind == "nic"]

    assert cables
    assert all("test VM to the node" in each.do for each in cables)


def test_failure_tests_say_what_to_do_when_the_failover_limit_is_reached():
    assert "online manually" in remedy(PLAN, "run-acceptance-tests")
