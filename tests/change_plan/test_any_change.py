"""Checks the tasks of recommended and planned changes to generated clusters."""

from dataclasses import replace

import pytest

from planner.engine.analysis.connections.storage_paths import array_cables
from planner.engine.change_plan import change_plan
from planner.engine.core.running.baseline import start_change
from planner.engine.recommendation import recommend
from tests.change_plan.invariants import assert_optimal, assert_sound, hardware
from tests.change_plan.second_opinion import objections
from tests.support.clusters import any_cluster, for_any_cluster, seeded
from tests.support.usual_changes import available_changes

pytestmark = pytest.mark.slow


def assert_planned_safely(plan):
    changes = change_plan(plan)
    assert objections(changes) == []
    if changes.is_blocked:
        assert array_cables(plan.baseline), "Only a lack of direct ports may block these changes."
    elif not changes.tasks:
        assert hardware(plan) == hardware(plan.baseline)
    elif not changes.new_cluster:
        assert_sound(plan)
        assert_optimal(plan)


@for_any_cluster(150)
def test_recommended_changes_are_planned_safely(seed):
    today = any_cluster(seed, scenario="existing_cluster")

    assert_planned_safely(start_change(recommend(today).plan))


@for_any_cluster(150)
def test_planned_changes_are_planned_safely(seed):
    plan, random = any_cluster(seed, scenario="existing_cluster"), seeded(seed)

    for _ in range(2):
        if changes := available_changes(plan):
            plan = random.choice(changes).apply(plan)
            assert_planned_safely(plan)


@for_any_cluster(150)
def test_memory_upgrades_of_a_full_cluster_stop_the_fewest_vms(seed):
    random = seeded(seed)
    cluster = any_cluster(seed, scenario="existing_cluster")
    share_gib = sum(vm.count * vm.memory_gib for vm in cluster.vms) // len(cluster.nodes)
    tight = [
        replace(node, memory_gib=share_gib + random.choice([16, 24, 40])) for node in cluster.nodes
    ]
    larger = [replace(node, memory_gib=node.memory_gib + random.choice([8, 256])) for node in tight]
    today = replace(cluster, nodes=tuple(tight))

    assert_planned_safely(replace(start_change(today), nodes=tuple(larger)))
