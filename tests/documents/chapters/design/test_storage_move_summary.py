"""Tests for what the approver learns about the time that storage moves take."""

from planner.engine.designer.changes.planned_changes import add_node, replace_array
from tests.change_plan.storage_changes import nested_pool, on_array, without_disks
from tests.documents.change_steps.reading import first_page


def test_approver_sees_the_wait_for_rebalancing():
    assert "Task 3 must wait for the storage pool" in first_page(add_node(nested_pool()))


def test_approver_sees_no_time_for_copying_disks_of_unknown_size():
    page = first_page(replace_array(without_disks(on_array())))

    assert "Downtime unknown Unknown" in page
    assert "excludes copying disks of unknown size in task 4" in page
