"""An edit in a grid changes no entered value, whichever fields the user has entered."""

from planner.engine.core.editing.assumptions import assumed_fields, confirm
from planner.engine.core.paths import find_value, values_at
from planner.engine.core.running.baseline import is_other_storage
from planner.engine.designer.design import as_entered, design
from tests.designer.actions import ACTIONS, fewer_nodes, fewer_switches, overwritten, storage
from tests.support.clusters import any_cluster, for_any_cluster, seeded

ENTERED_FIELDS = 10
LOST_WITH_REMOVED_ITEM = {
    fewer_nodes: {"controller"},
    fewer_switches: {"switch_port"},
    storage: {"array", "controller"},
}


def is_canceled_order(value, plan):
    """Return whether a purchase mark went with an HBA or drives that are no longer needed."""
    is_mark = value.field in ("nodes/*/hbas/*/owned", "nodes/*/drives/*/owned")
    return is_mark and value.old is False and find_value(plan, value.names[:-1]) is None


def controllers(plan):
    return {port.controller for array in plan.storage.arrays for port in array.ports}


@for_any_cluster(200)
def test_grid_edit_keeps_entered_values(seed):
    plan = any_cluster(seed)
    random = seeded(seed)
    for field in random.sample(sorted(assumed_fields(plan)), ENTERED_FIELDS):
        plan = confirm(plan, values_at(plan, field))

    for choose_action in ACTIONS:
        if edited_plan := choose_action(plan, random).edited:
            entered_plan = as_entered(plan, edited_plan)
            designed = design(plan, entered_plan)
            lost_values = [
                value
                for value in overwritten(entered_plan, designed)
                if not is_canceled_order(value, designed)
            ]

            if is_other_storage(plan.storage.type, edited_plan.storage.type):
                # The client's array cannot become a file server, so the new device is bought.
                ownership = "storage/arrays/*/owned"
                lost_values = [value for value in lost_values if value.field != ownership]
            lost_fields = {value.names[-1] for value in lost_values}
            assert lost_fields <= LOST_WITH_REMOVED_ITEM.get(choose_action, set()), (
                choose_action.__name__
            )
            if "controller" in lost_fields:  # A port may go, but its controller stays.
                assert controllers(designed) == controllers(entered_plan)
