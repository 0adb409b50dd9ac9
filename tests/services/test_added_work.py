"""A finished task is open again once an edit gives it more work."""

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.core.paths import change_part, with_value
from planner.engine.documents.build_progress import all_tasks
from planner.services.build.build_records import mark_tasks_complete
from planner.services.build.done_tasks import done_tasks
from planner.services.plans.saving import create_plan, save_plan
from tests.change_plan.storage_changes import VOLUME, extension

EDITS = {
    "more memory": (lambda plan: with_value(plan, "nodes/*/memory_gib", 1536), {"visit_node"}),
    "less memory": (lambda plan: with_value(plan, "nodes/*/memory_gib", 768), set()),
    "more GPUs": (lambda plan: with_value(plan, "nodes/*/gpu_count", 2), {"visit_node"}),
    "other parts": (
        lambda plan: with_value(plan, "nodes/*/processor/cores_per_socket", 48),
        {"visit_node"},
    ),
    "a correction": (lambda plan: with_value(plan, "nodes/*/numa_nodes", 4), set()),
    "larger volume": (lambda plan: change_part(plan, VOLUME, size_gib=7000), {"extend_volumes"}),
}


def open_kinds(row):
    change = change_plan(row.document)
    done = done_tasks(row, row.document, change)
    return {task.kind for task in change.tasks if task.key not in done}


@pytest.mark.parametrize("name", EDITS)
def test_only_the_tasks_with_more_work_are_open_until_the_edit_is_taken_back(team, alice, name):
    edit, reopened = EDITS[name]
    row = create_plan(team=team, plan=with_value(extension(), "nodes/*/gpu_count", 1), by=alice)
    plan = row.document
    steps = [(step, place) for step in all_tasks(plan) for place in step.places]
    mark_tasks_complete(row=row, done=steps, by=alice)

    row = save_plan(row=row, plan=edit(plan), version=row.version, by=alice)
    assert open_kinds(row) == reopened

    assert not open_kinds(save_plan(row=row, plan=plan, version=row.version, by=alice))
