"""The single changes that suit a running cluster, for tests that try each of them."""

from collections.abc import Callable
from typing import NamedTuple

from planner.engine.designer.changes import planned_changes as changes


class UsualChange(NamedTuple):
    key: str
    apply: Callable
    obstacle: Callable


USUAL_CHANGES = (
    UsualChange("add-node", changes.add_node, changes.node_obstacle),
    UsualChange("replace-servers", changes.replace_servers, changes.servers_obstacle),
    UsualChange("replace-array", changes.replace_array, changes.array_obstacle),
    UsualChange("upgrade-windows", changes.upgrade_windows, changes.upgrade_obstacle),
)


def available_changes(plan):
    start = changes.begin_change(plan)
    return [change for change in USUAL_CHANGES if not change.obstacle(start)]
