"""What a change plan prints before the steps of a task."""

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.designer.changes.planned_changes import replace_servers
from planner.engine.documents.change_chapters.folding.turns import Turn
from planner.engine.documents.change_chapters.task_openings import opening
from planner.engine.documents.content.blocks import Panels
from planner.engine.schema import TaskEdit
from tests.change_plan.own_work import with_work
from tests.change_plan.running_clusters import sound


@pytest.mark.parametrize("is_edited", [False, True])
def test_node_that_a_trial_has_emptied_gets_no_drawing_of_a_drain(is_edited):
    key = "remove_node.node-1"
    edits = (TaskEdit(name=key, note="Keep the rails."),) if is_edited else ()
    change = change_plan(with_work(replace_servers(sound()), edits=edits))
    removal = change.find(key)

    blocks = opening(change, [Turn(removal, ())], rollback="")

    assert removal.drain
    assert not any(isinstance(block, Panels) for block in blocks)
