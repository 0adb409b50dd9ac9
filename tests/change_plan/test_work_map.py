"""Tasks of one kind are told apart by what they change, because their keys only count them."""

import pytest

from planner.engine.change_plan.edits.outline import Outline, TaskOutline
from planner.engine.change_plan.edits.work_map import WorkMap

FIRST, SECOND = "move_storage", "move_storage.2"


def moves_to(targets, volumes="AB"):
    """Return an outline with one storage move for each target. Each letter names a volume."""
    tasks = tuple(
        TaskOutline(key, key, frozenset(target), frozenset())
        for key, target in zip((FIRST, SECOND), targets, strict=False)
    )
    return Outline({}, tasks, frozenset(volumes))


@pytest.mark.parametrize(
    ("old", "new", "keys"),
    [
        pytest.param(moves_to("AB"), moves_to("B"), [None, FIRST], id="finished"),
        pytest.param(moves_to("AA"), moves_to("A"), [None, FIRST], id="finished and alike"),
        pytest.param(moves_to("AA"), moves_to("AA"), [FIRST, SECOND], id="unchanged"),
        pytest.param(moves_to("AB"), moves_to("BA"), [SECOND, FIRST], id="sorted"),
        pytest.param(moves_to("AB"), moves_to("CB", "CB"), [FIRST, SECOND], id="renamed"),
        pytest.param(moves_to("AB"), moves_to("BC", "ABC"), [None, FIRST], id="other work"),
        pytest.param(moves_to("A"), moves_to("AB"), [FIRST, None], id="stray key"),
    ],
)
def test_similar_tasks_follow_what_they_change(old, new, keys):
    work_map = WorkMap(old, new, {})

    assert [work_map.task_key(FIRST), work_map.task_key(SECOND)] == keys
