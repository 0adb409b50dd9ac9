"""The keys of tasks, and the consultant's order, values, tasks and omissions."""

from dataclasses import replace

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.change_plan.edits.editing import ForbiddenMoveError, move_task
from planner.engine.change_plan.edits.keys import TaskKeys
from planner.engine.change_plan.edits.optional_tests import SWITCH_TEST
from planner.engine.change_plan.overview import change_overview
from planner.engine.core.editing.rename_detection import apply_renames
from planner.engine.core.paths import with_value
from planner.engine.core.running.baseline import with_renames_recorded
from planner.engine.core.running.corrections import apply_corrections
from planner.engine.designer.changes.planned_changes import add_node
from planner.engine.documents.change_steps import task_steps
from planner.engine.schema import OwnTask, TaskEdit
from tests.change_plan.own_work import LARGE_NODE, SMALL_NODE, improved, with_work
from tests.change_plan.running_clusters import more_memory, new_cluster, sound
from tests.support.kept_hosts import fully_validated

SWITCH, CABLES = "add_switch.new-switch-1", "cable_array.array-1.new-switch-1"
SUGGESTED = ["prepare", SWITCH, CABLES, SMALL_NODE, LARGE_NODE, "validate"]


def keys(plan):
    return [task.key for task in change_plan(plan).tasks]


def earlier(plan, key):
    return move_task(plan, change_plan(plan).find(key), is_earlier=True)


def edited(plan, key, **values):
    return with_work(plan, edits=(TaskEdit(name=key, **values),))


def warnings(plan):
    return change_overview(plan).as_json()["warnings"]


def test_keys_survive_renaming_an_existing_and_a_new_device():
    plan = apply_renames(improved(), ("nodes",), "nodes", {"HD-HV1": "Alpha"})
    plan = apply_renames(plan, ("switches",), "switches", {"LAN-B": "Core"})

    assert keys(improved()) == SUGGESTED
    assert keys(with_renames_recorded(improved(), plan)) == ["prepare", "rename", *SUGGESTED[1:]]


def test_note_stays_with_its_node_when_another_is_removed_from_today():
    plan = edited(more_memory(sound(3)), "visit_node.node-3", note="Riser")
    today = replace(plan.baseline, nodes=plan.baseline.nodes[1:])

    tasks = change_plan(apply_corrections(plan, today).plan).tasks

    assert [task.subject for task in tasks if task.note] == [plan.nodes[2].name]


def test_larger_node_first_stops_vms_until_it_is_moved_back():
    plan = earlier(improved(), LARGE_NODE)

    task = change_plan(plan).find(LARGE_NODE)
    assert (task.number, task.downtime, task.reason) == (4, "some", "")
    assert change_plan(plan).order_adds_downtime
    assert earlier(plan, SMALL_NODE) == improved()


@pytest.mark.parametrize("swapped", [0, 1, 4])
def test_file_with_a_forbidden_order_gets_the_suggested_one(swapped):
    order = ["prepare", SWITCH, CABLES, LARGE_NODE, SMALL_NODE, "validate"]
    order[swapped], order[swapped + 1] = order[swapped + 1], order[swapped]
    plan = with_work(improved(), order=tuple(order))

    assert keys(plan) == SUGGESTED
    assert "must follow" in warnings(plan)[0]


def test_order_for_another_design_is_kept_as_far_as_it_is_permitted():
    plan = with_work(improved(), order=("set_witness", CABLES, SWITCH, LARGE_NODE, SMALL_NODE))

    assert keys(plan)[1:-1] == [SWITCH, CABLES, LARGE_NODE, SMALL_NODE]


def test_stated_downtime_can_only_be_worse_than_the_calculated_one():
    plan = earlier(improved(), LARGE_NODE)
    hidden = edited(plan, LARGE_NODE, downtime="none")
    worse = change_plan(edited(plan, LARGE_NODE, downtime="all"))

    assert change_plan(hidden).stopped_vms == change_plan(plan).stopped_vms != ()
    assert change_plan(hidden).downtime == "some"
    assert "is not used" in warnings(hidden)[-1]
    assert (worse.downtime, len(worse.stopped_vms)) == ("all", sum(vm.count for vm in plan.vms))


@pytest.mark.parametrize(
    ("stated", "statement"),
    [("none", "No VM has to stop."), ("some", "Some VMs must stop during task 2.")],
)
def test_stated_downtime_of_a_manual_task_is_an_estimate(stated, statement):
    plan = edited(with_value(sound(), "cluster/name", "HARBOR"), "manual.cluster", downtime=stated)

    expected = f"{statement} The downtime of task 2 is an estimate."
    assert change_plan(plan).downtime_statement == expected


def test_own_task_renumbers_the_others_but_keeps_their_progress():
    plan = with_work(improved(), additions=(OwnTask(name="Call Dana", after="prepare"),))
    old, new = change_plan(improved()), change_plan(plan)

    assert new.tasks[1].downtime == "unknown"
    assert new.temporary_vlans[0].first_task == old.temporary_vlans[0].first_task + 1
    assert [step.key for step in task_steps(plan, new.find(CABLES))] == [
        step.key for step in task_steps(improved(), old.find(CABLES))
    ]


def test_moving_an_own_task_leaves_the_order_to_the_design():
    plan = with_work(improved(), additions=(OwnTask(name="Call Dana", after="validate"),))

    moved = earlier(plan, keys(plan)[-1])

    assert (moved.work.order, moved.work.additions[0].after) == ((), LARGE_NODE)


def test_omitted_switch_test_still_removes_the_temporary_vlans():
    change = change_plan(edited(improved(), SWITCH_TEST, omitted_because="Phones use LAN-A."))

    task = change.find("validate")
    assert (task.work.tested_switches, task.needs_window) == ((), False)
    assert task.work.removes_vlans
    assert [test.reason for test in change.omissions] == ["Phones use LAN-A."]


def test_task_that_changes_the_cluster_cannot_be_left_out():
    plan = edited(add_node(sound()), "add_node.new-node-1", omitted_because="No time")

    assert keys(plan) == keys(fully_validated(add_node(sound())))
    assert "is not left out" in warnings(plan)[0]


def test_unknown_keys_are_named_by_their_place():
    own = OwnTask(name="Call Dana", after="gone")
    plan = with_work(edited(improved(), "gone", note="Riser"), order=("gone",), additions=(own,))

    places = [warning.partition(":")[0] for warning in warnings(plan)]

    assert places == ["work.edits[0].name", "work.additions[0].after", "work.order[0]"]
    assert change_plan(plan).tasks[-1].title == "Call Dana"


def test_waves_can_change_places_but_never_with_the_pilot():
    plan = new_cluster()
    first, second = change_plan(plan).waves[1:3]

    assert change_plan(earlier(plan, second.key)).waves[2].key == first.key
    with pytest.raises(ForbiddenMoveError, match="The pilot proves"):
        earlier(plan, first.key)


def test_new_node_with_a_slash_in_its_name_gets_a_key():
    plan = add_node(sound())
    work = next(task.work for task in change_plan(plan).tasks if task.kind == "add_node")
    plan = apply_renames(plan, ("nodes",), "nodes", {work.node.name: "HV/3"})

    assert TaskKeys(plan.baseline, plan).take(work, "HV/3") == "add_node"
