"""Tests that the build plan causes only failures that the cluster survives, and restores them."""

import re
from dataclasses import replace

import pytest

from planner.engine.analysis.failures import components_of, simulate_failure
from planner.engine.analysis.failures.components import components_text
from planner.engine.analysis.failures.vm_outcomes import SharedResults
from planner.engine.analysis.placement.drain import drain_node
from planner.engine.documents.acceptance.failure_actions import ALIGN_ARRAYS
from planner.engine.documents.acceptance.numbered import numbered_tests
from planner.engine.documents.acceptance.test_cases import choose_failover_tests
from planner.engine.documents.build_steps import steps
from planner.engine.documents.build_steps.plan_terms import is_rolling_upgrade
from planner.engine.documents.chapters.work.acceptance import untested_failures
from planner.engine.schema import Quorum, Witness
from tests.analysis.failures.designs import with_arrays
from tests.documents.build_steps.plans import printed
from tests.documents.corpus import for_every_plan, plan_named
from tests.support.builders import a_plan, example

# Instructions that take hardware or a cluster resource away.
BREAKS = re.compile(
    r"\b(unplug|disconnect|pull|(power|turn|switch) off|(cut|remove)( the)? power|shut down"
    r"|take [^.]+ offline|fail over|Stop-(Cluster|Computer)\w*)\b[^.]*",
    re.IGNORECASE,
)
# The same verbs are harmless if they apply to a VM, its stop action or the empty validation disk.
HARMLESS = re.compile(
    r"\bVMs?\b|guest OS|the spare disk|-Disk \$disk|automatic updates|“Shut down”"
    r"|^shut down>",  # the end of the placeholder <VMs to shut down>
    re.IGNORECASE,
)
DRAINS = re.compile(r"\bdrain\b|Suspend-ClusterNode|-UpdateNow", re.IGNORECASE)
SHUTDOWN = "core-owner-shutdown"
LOST_CONTACT = "fail-all-routes"  # fails several components; see test_room_promises.py
RESTORES = re.compile(
    r"(reconnect|restore|reinsert|power on|power it|bring) [^.]+\. Wait until [^.]+\.$"
)


def all_tests(plan):
    return [test for _, tests in numbered_tests(plan) for test in tests]


def instructions(plan):
    """Return the text of the steps on cluster members, and of the tests that cause no failure."""
    built, is_member = [], is_rolling_upgrade(plan)
    for step in (step for phase in steps(plan) for step in phase.steps):
        if step.action in ("mask-host", "stop-vms"):  # An empty host or an agreed outage follows.
            is_member = False
        if is_member:
            built.append(" ".join((f"{step.title}.", step.how, *step.commands)))
        if step.action in ("create-cluster", "add-node", "remove-node"):
            is_member = step.action != "remove-node"
    assert built or plan.is_existing
    tests = [test for test in all_tests(plan) if test.key not in (SHUTDOWN, LOST_CONTACT)]
    return [*built, *(printed(test) for test in tests if not test.fails)]


def components_in(plan, test):
    """Return the components that the boxes of a failure test tell the tester to take down."""
    same_kind = [part for part in components_of(plan) if part.kind == test.fails.kind]
    trials = {trial.lower() for trial in test.trials}
    if len(plan.storage.arrays) == 1:  # the labels of its controllers do not name it
        trials |= {f"{trial} on {plan.storage.arrays[0].name.lower()}" for trial in trials}
    named = [
        e for e in same_kind if {" ".join(e.names).lower(), components_text([e]).lower()} & trials
    ]
    if test.fails.kind in ("nic", "hba", "node"):
        assert len(named) == len(test.trials) > 0
    return [test.fails, *named]


@for_every_plan
def test_failure_tests_cause_only_failures_that_the_cluster_is_known_to_survive(name):
    plan = plan_named(name)
    cache = SharedResults(plan)

    for test in filter(lambda each: each.fails, all_tests(plan)):
        parts = components_in(plan, test)
        for part in {*parts[:3], *parts[-3:]}:
            result = simulate_failure(plan, [part], cache=cache)
            assert result.label not in ("outage", "unknown"), (test.do, part)
        first = simulate_failure(plan, [test.fails], cache=cache)
        assert not (first.restarted and "No VM stops" in test.expect), test.expect


@for_every_plan
def test_every_failure_test_restores_the_component_and_waits(name):
    plan = plan_named(name)

    for test in filter(lambda each: each.fails, all_tests(plan)):
        action = test.do
        assert BREAKS.search(action)
        assert RESTORES.search(action.removesuffix(f" {ALIGN_ARRAYS}")), action
        if plan.storage.type == "storage_spaces_direct" and test.fails.kind in ("node", "drive"):
            assert "no running repair jobs" in action


@for_every_plan
def test_no_other_step_or_test_causes_a_failure(name):
    plan = plan_named(name)
    vms = [vm.name for vm in plan.vms]

    found = [match[0] for text in instructions(plan) for match in BREAKS.finditer(text)]

    assert [e for e in found if not HARMLESS.search(e) and not any(vm in e for vm in vms)] == []


@for_every_plan
def test_nodes_are_drained_only_if_all_vms_keep_running(name):
    plan = plan_named(name)
    if is_rolling_upgrade(plan) or not any(map(DRAINS.search, instructions(plan))):
        return
    node = components_of(plan)[len(plan.nodes) - 1]

    assert drain_node(plan, plan.nodes[-1]).possible
    assert simulate_failure(plan, [node]).label not in ("outage", "unknown")


def failover_test(plan, title):
    (found,) = [
        each
        for each in choose_failover_tests(plan).tests
        if each.title.startswith(title.rstrip(")"))
    ]
    return found


def test_two_nodes_without_a_witness_are_never_powered_off_or_drained():
    plan = replace(example("article-3nic-iscsi"), quorum=Quorum(witness=Witness(type="none")))

    assert "node" not in choose_failover_tests(plan).kinds
    assert not any(map(DRAINS.search, instructions(plan)))
    assert next(untested_failures(plan)).startswith("Do not test the failure of any node, ")


def test_storage_cable_test_names_the_port_and_the_remaining_paths():
    found = failover_test(example("iscsi-6node-2022"), "Cable failure (iSCSI-A)")

    assert found.trials == tuple(f"CHV-N0{n} iSCSI-{e}" for n in range(1, 7) for e in "AB")
    assert "all storage paths are back" in found.do
    assert found.expect == "No VM stops. The node still has two paths to PST01."


@for_every_plan
def test_result_of_a_repeated_test_does_not_name_the_node_of_the_first_run(name):
    tests = choose_failover_tests(plan_named(name)).tests

    for test in (each for each in tests if each.fails.kind in ("nic", "hba", "node")):
        assert test.fails.names[0] not in test.expect


def test_switch_test_names_the_network_of_each_run_and_a_minimum_of_paths():
    found = failover_test(example("iscsi-2node-2025"), "Switch failure (SW-SAN-A)")

    assert found.expect == ("No VM stops. Every node still has at least two paths to PST01.")


def test_node_failure_test_expects_a_restart_and_names_the_votes():
    found = failover_test(example("article-3nic-iscsi"), "Node failure")

    assert found.expect == (
        "The test VM restarts on the other node. The cluster keeps quorum with 2 of 3 votes."
    )


def test_site_link_test_expects_majority_side_to_keep_running():
    found = failover_test(example("fc-8node-2025"), "Site link failure (A-B)")

    assert "The side that has the majority of votes keeps running" in found.expect
    assert "chose different sides, the test has failed" in found.do


def test_failure_with_an_unknown_result_is_not_tested():
    plan = with_arrays(example("fc-8node-2025"), automatic_failover=None)

    assert not any("Site link A-B" in each.trials for each in choose_failover_tests(plan).tests)
    assert any("site link A-B" in each and "depends" in each for each in untested_failures(plan))


@pytest.mark.parametrize("name", ["design:upgrading_2019", "existing_cluster:design:two_sites"])
def test_cluster_in_production_has_no_failure_tests(name):
    assert choose_failover_tests(plan_named(name)).tests == ()


def test_empty_plan_has_no_failure_tests():
    assert choose_failover_tests(a_plan()).tests == ()


@for_every_plan
def test_node_is_restarted_or_shut_down_only_if_the_cluster_survives_it(name):
    plan = plan_named(name)

    if {SHUTDOWN, "node-maintenance"} & {test.key for test in all_tests(plan)}:
        assert "node" in choose_failover_tests(plan).kinds
