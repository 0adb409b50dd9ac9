"""Plans of version 1.5.0 keep their waves, task keys and dates, which are calculated on reading."""

import gzip
import json
from pathlib import Path

import pytest

from planner import plan_json
from planner.change_plan import ProjectDates, dated_tasks

DATA = Path(__file__).resolve().parent.parent / "data/release-1.5.0/recorded.json.gz"
RECORDED = json.loads(gzip.decompress(DATA.read_bytes()))


@pytest.mark.parametrize("name", RECORDED)
def test_stored_plan_keeps_its_waves_tasks_and_dates(name):
    recorded = RECORDED[name]
    plan = plan_json.loads(recorded["plan"])

    change = dated_tasks(plan, ProjectDates.from_json(recorded["dates"]))

    assert [[wave.key, wave.method, *wave.vms] for wave in change.vm_moves] == recorded["waves"]
    tasks = [[task.key, str(task.starts_on), str(task.ends_on)] for task in change.tasks]
    assert tasks == recorded["tasks"]
