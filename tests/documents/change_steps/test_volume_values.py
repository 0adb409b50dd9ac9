"""The steps that extend volumes and move disks use the planned sizes and destinations."""

import re
from dataclasses import replace
from functools import cache

import pytest

from planner.engine.core.paths import change_part
from planner.engine.core.running.baseline import start_change
from planner.engine.documents.content.steps import Checklist
from tests.documents.change_steps.changes import pool, sound
from tests.documents.change_steps.reading import steps_of, text_of


def test_pool_volumes_are_extended_to_their_planned_sizes():
    plan = change_part(start_change(pool()), "storage/volumes/CSV01", size_gib=2000)
    plan = change_part(plan, "storage/volumes/CSV03", size_gib=2100)

    printed = text_of(steps_of(plan, "extend_volumes"))

    assert re.findall(r"Resize-VirtualDisk .*-Size (\w+)", printed) == ["2000GB", "2100GB"]


@cache
def two_disks_on_one_volume():
    today = sound(vms="App: 1 x 2/8/100", volumes={"Old": "1 TiB", "Fast": "1 TiB", "Big": "2 TiB"})
    (disk,) = today.vms[0].disks
    disks = tuple(replace(disk, name=name, volume="Old") for name in ("System", "Data"))
    return start_change(replace(change_part(today, "vms/App", disks=disks), assumed=()))


@pytest.mark.parametrize(
    ("data_volume", "moved_by_hand"),
    [
        ("Fast", []),
        ("Big", [("App", "System", "Fast"), ("App", "Data", "Big")]),
        ("Old", [("App", "System", "Fast")]),
    ],
)
def test_vm_moves_as_a_whole_only_if_all_disks_go_to_one_volume(data_volume, moved_by_hand):
    plan = two_disks_on_one_volume()
    system, data = plan.vms[0].disks
    disks = (replace(system, volume="Fast"), replace(data, volume=data_volume))
    plan = change_part(plan, "vms/App", disks=disks)

    steps = steps_of(plan, "move_storage")

    checklists = [part for step in steps for part in step.body if isinstance(part, Checklist)]
    assert [row for checklist in checklists for row in checklist.rows] == moved_by_hand
    assert ("-DestinationStoragePath" in text_of(steps)) == (not moved_by_hand)
