"""Servers with nested volumes are replaced in Microsoft's order."""

from planner.engine.change_plan import change_plan
from planner.engine.change_plan.schedule.waits import planned_trials, planned_waits
from planner.engine.designer.changes.planned_changes import replace_servers
from planner.engine.documents.change_steps.procedures import procedure, rollback
from tests.change_plan.running_clusters import kinds, pool, titles, work_of


def test_servers_with_nested_volumes_are_replaced_one_at_a_time():
    plan = replace_servers(pool(2))

    assert titles(plan) == ["Add HD-HV3", "Remove HD-HV1", "Add HD-HV4", "Remove HD-HV2"]
    assert change_plan(plan).downtime == "none"
    assert "redundancy" not in work_of(plan)[1].risk
    assert planned_trials(change_plan(plan)) == ()
    assert [wait.task_number for wait in planned_waits(change_plan(plan))] == [3, 5]


def test_drives_are_retired_before_the_successor_joins_and_are_empty_before_the_eviction():
    plan = replace_servers(pool(2))
    _, _, addition, removal = work_of(plan)

    steps = {step.key: step for task in (addition, removal) for step in procedure(plan, task)}

    order = ["retire-drives", "add-node", "empty-drives", "drain-node", "remove-node"]
    assert [key for key in steps if key in order] == order
    assert "HD-HV2" in str(steps["retire-drives"].how)
    assert next(rollback(plan, addition)).key == "restore-drives"


def test_new_servers_of_a_three_way_mirror_all_join_first():
    assert kinds(replace_servers(pool(3))) == ["add_node"] * 3 + ["remove_node"] * 3
