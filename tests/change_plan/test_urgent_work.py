"""Work that is urgent and needs no purchase does not wait for the delivery."""

from dataclasses import replace

import pytest

from planner.change_plan import change_plan
from planner.core.baseline import start_change
from planner.core.paths import change_part, with_value
from planner.schema import OwnWork
from tests.support.faults import cluster_with

VOLUME = "storage/volumes/CSV01"


def extension(used_gib=3800, free_gib=5000, expansion_gib=0):
    """Return a change that adds memory, and 2,000 GiB to a volume of 4,000."""
    today = change_part(cluster_with(), VOLUME, size_gib=4000, used_gib=used_gib)
    today = with_value(today, "storage/arrays/*/usable_gib", 40_000)
    today = with_value(today, "storage/arrays/*/free_gib", free_gib)
    plan = with_value(start_change(today), "nodes/*/memory_gib", 1024)
    plan = with_value(plan, "storage/arrays/*/usable_gib", 40_000 + expansion_gib)
    return change_part(plan, VOLUME, size_gib=6000)


@pytest.mark.parametrize(
    ("values", "is_first"),
    [
        ({}, True),
        ({"free_gib": None}, True),
        ({"expansion_gib": 9000}, True),
        ({"expansion_gib": 9000, "free_gib": 500}, False),
        ({"expansion_gib": 9000, "free_gib": None}, False),
        ({"used_gib": 2000}, False),
    ],
)
def test_full_volume_is_extended_first_unless_the_space_must_be_bought(values, is_first):
    task = change_plan(extension(**values)).find("extend_volumes")

    assert (task.number == 2) == is_first


def test_stored_order_with_a_late_extension_is_kept():
    order = tuple(task.key for task in change_plan(extension(used_gib=2000)).tasks)

    change = change_plan(replace(extension(), work=OwnWork(order=order)))

    assert tuple(task.key for task in change.tasks) == order


def test_tasks_wait_for_the_delivery_from_the_first_one_that_needs_a_purchase():
    tasks = change_plan(extension()).tasks

    assert [task.key for task in tasks if not task.needs_delivery] == ["prepare", "extend_volumes"]
    assert all(task.attended_minutes == task.minutes for task in tasks)
    assert {task.downtime_minutes for task in tasks} == {0}
