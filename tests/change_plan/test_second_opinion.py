"""Has the independent checker confirm every task that lets VMs keep running."""

from dataclasses import replace

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.core.paths import with_value
from planner.engine.designer.questions.answers import QUESTIONS
from tests.change_plan.random_changes import other_values, random_change
from tests.change_plan.running_clusters import more_memory, sound
from tests.change_plan.second_opinion import objections
from tests.support.clusters import for_any_cluster, seeded


@for_any_cluster(1000, everyday=12)
def test_running_vms_keep_their_host_network_storage_and_quorum(seed):
    plan, edits = random_change(seed)

    assert objections(change_plan(plan)) == [], edits


def test_random_changes_edit_every_answer():
    # An option is always a change to a running cluster, so its scenario is fixed.
    not_for_changes = {"scenario", "hosts"}

    assert other_values(sound(), seeded(0)).keys() == QUESTIONS.keys() - not_for_changes


@pytest.mark.parametrize(
    ("pattern", "value", "lack"),
    [
        ("nodes/*/memory_gib", 128, "host"),
        ("virtual_switches/*/via", None, "network"),
        ("storage/arrays/*/ports/*/switch", None, "storage"),
        ("quorum/witness/type", "none", "quorum"),
    ],
)
def test_checker_objects_to_a_drain_in_a_damaged_cluster(pattern, value, lack):
    change = change_plan(more_memory(sound()))
    preparation, visit, *_ = change.tasks
    damaged = replace(visit, before=with_value(visit.before, pattern, value))

    found = objections(replace(change, tasks=(preparation, damaged)))

    assert objections(change) == []
    assert lack in {kind for _, (kind, _) in found}
