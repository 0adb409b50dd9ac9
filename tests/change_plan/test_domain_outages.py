"""A domain controller keeps running wherever a task's steps need one."""

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.core.paths import with_value
from planner.engine.designer.changes.planned_changes import begin_change
from planner.engine.documents.change_steps import task_steps
from tests.change_plan.replacements import handover, offline_move, replacement
from tests.support.running import running_cluster

pytestmark = pytest.mark.slow

UNNAMED = "Shop: 6 x 2/4/200"
ONE_CONTROLLER = f"DC: 1 x 2/4/60; {UNNAMED}"
TWO_CONTROLLERS = f"DC: 2 x 2/4/60; {UNNAMED}"


def safeguards(plan):
    """Return the kinds of task that add a domain controller, or first check that one runs."""
    kinds = set()
    for task in change_plan(plan).tasks:
        if task.kind == "add_domain_controller":
            assert task.number < change_plan(plan).waves[0].number
            assert task_steps(plan, task)
            kinds.add(task.kind)
        elif task.stopped_vms and task_steps(plan, task)[0].key.startswith("keep-domain-"):
            kinds.add(task.kind)
    return kinds


@pytest.mark.parametrize(
    ("volume_count", "vms", "place", "expected"),
    [
        (1, TWO_CONTROLLERS, "inside", {"add_domain_controller"}),
        (1, UNNAMED, "inside", {"add_domain_controller"}),
        (2, ONE_CONTROLLER, "inside", {"add_domain_controller"}),
        (2, TWO_CONTROLLERS, "inside", {"move_vms"}),  # Their volumes are only guessed.
        (1, TWO_CONTROLLERS, None, {"move_vms"}),
        (1, TWO_CONTROLLERS, "outside", set()),
    ],
)
def test_handover_keeps_a_domain_controller(volume_count, vms, place, expected):
    assert safeguards(handover(volume_count, vms=vms, domain_controllers=place)) == expected


@pytest.mark.parametrize(
    ("vms", "expected"),
    [
        (ONE_CONTROLLER, {"add_domain_controller"}),
        (TWO_CONTROLLERS, set()),
        (UNNAMED, {"move_vms"}),
    ],
)
def test_offline_move_keeps_a_domain_controller(vms, expected):
    assert safeguards(offline_move(vms=vms, domain_controllers="inside")) == expected


def test_live_move_needs_no_other_domain_controller():
    plan = replacement("array", vms=ONE_CONTROLLER, domain_controllers="inside")

    assert safeguards(plan) == set()


def test_outage_in_a_running_cluster_keeps_a_domain_controller():
    today = running_cluster(vms=TWO_CONTROLLERS, domain_controllers="inside")
    plan = with_value(begin_change(today), "directory/domain", "pier.example")

    assert safeguards(plan) == {"move_domain"}
