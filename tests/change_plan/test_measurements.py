"""Tests for the free space and the used slots after a completed change."""

from planner.engine.change_plan.measurements import with_measurements_after
from planner.engine.core.paths import change_part, with_value
from planner.engine.core.running.baseline import start_change
from tests.recommendation.designs import client_cluster


def test_extension_and_memory_upgrade_use_up_what_was_free():
    today = client_cluster(volumes={"CSV01": "4 TiB, 50% free"}, array_free="10 TiB")
    change = start_change(with_value(today, "nodes/*/memory_modules", 8))
    change = change_part(change, "storage/volumes/CSV01", size_gib=6144)
    change = change_part(change, "nodes/HV01", memory_gib=512)

    plan = with_measurements_after(change)

    assert plan.storage.arrays[0].free_gib == 8192
    assert plan.volume_by_name["csv01"].used_gib == 2048
    assert [node.memory_modules for node in plan.nodes] == [None, 8, 8]
