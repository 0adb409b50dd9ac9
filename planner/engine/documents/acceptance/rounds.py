"""Divides the acceptance tests among the steps of a cluster that gets its nodes in turns.

Whatever the first nodes allow is tested before any VM arrives. A later node's cables and power are
tested when it has joined, and whatever concerns the whole cluster when the last node has.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from planner.engine.change_plan import change_plan
from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.documents.acceptance.model import AcceptanceTest
from planner.engine.documents.acceptance.numbered import FUNCTIONAL_TESTS, numbered_tests
from planner.engine.documents.acceptance.test_cases import choose_failover_tests
from planner.engine.documents.acceptance.vms import node_maintenance, updating_run
from planner.engine.documents.build_steps import steps
from planner.engine.documents.build_steps.handover import ACCEPTANCE

# These prove how all nodes are cabled or placed, so an earlier result is not enough.
SHARED_KINDS = ("switch", "feed", "link", "site")
NEED_ALL_NODES = (node_maintenance.key, updating_run.key)


class Round(NamedTuple):
    """The tests of one step, with only its trials. ``nodes`` have joined since the last round."""

    tests: tuple[AcceptanceTest, ...]
    nodes: tuple[str, ...]
    has_vms: bool
    is_last: bool


@once_per_plan
def acceptance_rounds(plan: Plan) -> dict[str, Round]:
    """Return the rounds by the key of their step, or none if all tests are run together."""
    places = [
        (step, stage.cluster)
        for stage in (steps(plan) if kept_hosts(plan) else ())
        for step in stage.steps
        if step.action == ACCEPTANCE and stage.cluster
    ]
    if len(places) < 2:
        return {}
    clusters = [replace(cluster, vms=()) for _, cluster in places]
    tasks = [change_plan(plan).find(step.task_key) for step, _ in places]
    have_vms = [bool(task and task.sides and task.sides.cluster.vms) for task in tasks]
    due: list[list[AcceptanceTest]] = [[] for _ in places]
    for _, tests in numbered_tests(plan):
        for test in tests:
            if test.fails:
                parts = _failures(test, clusters, ends_with_vms=have_vms[-1])
            else:
                parts = _checks(plan, test, clusters)
            for index, part in parts:
                due[index].append(part)
    rounds = {}
    node_count = 0
    for (step, cluster), round_tests, has_vms in zip(places, due, have_vms, strict=True):
        rounds[step.key] = Round(
            tests=tuple(round_tests),
            nodes=tuple(node.name for node in cluster.nodes[node_count:]),
            has_vms=has_vms,
            is_last=len(cluster.nodes) == len(plan.nodes),
        )
        node_count = len(cluster.nodes)
    return rounds


def rounds_of(plan: Plan, number: str) -> dict[str, Round]:
    """Return the rounds in which a test is due, each with only that test."""
    rounds = {}
    for key, due in acceptance_rounds(plan).items():
        if tests := tuple(test for test in due.tests if test.number == number):
            rounds[key] = due._replace(tests=tests)
    return rounds


def _checks(
    plan: Plan, test: AcceptanceTest, clusters: Sequence[Plan]
) -> Iterator[tuple[int, AcceptanceTest]]:
    """Yield a test that causes no failure with the index of each round in which it is due."""
    definition = next((known for known in FUNCTIONAL_TESTS if known.key == test.key), None)
    if definition is None or test.key in NEED_ALL_NODES:
        yield len(clusters) - 1, test
        return
    for index, cluster in enumerate(clusters[:-1]):
        # A test on each node covers the VLANs of all VMs, but no other depends on their fitting.
        if written := definition.for_plan(
            replace(cluster, vms=plan.vms) if test.each_node else cluster
        ):
            yield index, replace(written, number=test.number)
            if not test.each_node:
                return
    yield len(clusters) - 1, test


def _failures(
    test: AcceptanceTest, clusters: Sequence[Plan], *, ends_with_vms: bool
) -> Iterator[tuple[int, AcceptanceTest]]:
    """Yield a failure test for each round in which it is due, with the trials of that round."""
    last = len(clusters) - 1
    kind = test.fails.kind if test.fails else ""
    # No switch is turned off again under production VMs. The cable tests cover the later nodes.
    is_shared = kind in SHARED_KINDS and not (kind == "switch" and ends_with_vms)
    first_tests = choose_failover_tests(clusters[0]).tests
    if not test.trials:
        is_early = any(early.key == test.key for early in first_tests)
        yield (last if is_shared else 0 if is_early else 1), test
        return
    pending = dict(zip(test.trials, test.trial_nodes or [""] * len(test.trials), strict=True))
    for early in first_tests:
        if trials := tuple(trial for trial in early.trials if trial in pending):
            yield 0, replace(early, key=test.key, number=test.number, trials=trials)
            pending = {trial: node for trial, node in pending.items() if trial not in trials}
    if is_shared:
        yield last, test
        return
    for index, cluster in enumerate(clusters[1:], start=1):
        names = {"", *(node.name for node in cluster.nodes)}
        if trials := tuple(trial for trial, node in pending.items() if node in names):
            yield index, replace(test, trials=trials)
            pending = {trial: node for trial, node in pending.items() if trial not in trials}
