"""Plans of version 1.5.0 keep their waves, task keys and dates, which are calculated on reading."""

import gzip
import json
from pathlib import Path

import pytest

from planner.engine import plan_json
from planner.engine.change_plan import ProjectDates, dated_tasks

DATA = Path(__file__).resolve().parent.parent / "data/release-1.5.0/recorded.json.gz"
RECORDED = json.loads(gzip.decompress(DATA.read_bytes()))
# In each of these plans, a task was in an unsafe place. The following tasks have moved with it.
MOVED = {
    "kept-host-new-guests": {
        "move_vms.pilot": "2027-03-18",
        "move_vms.wave-2": "2027-03-22",
        "change_settings.compatibility": "2027-04-03",
        "add_node.host-1": "2027-03-30",
        "validate": "2027-04-03",
        "full_validation": "2027-04-03",
    },
    "kept-esxi-one-controller": {
        "add_node.host-2": "2027-03-18",
        "add_domain_controller": "2027-03-19",
    },
}


@pytest.mark.parametrize("name", RECORDED)
def test_stored_plan_keeps_its_waves_tasks_and_dates(name):
    recorded = RECORDED[name]
    plan = plan_json.loads(recorded["plan"])

    change = dated_tasks(plan, ProjectDates.from_json(recorded["dates"]))

    assert [[wave.key, wave.method, *wave.vms] for wave in change.vm_moves] == recorded["waves"]
    expected = {key: days for key, *days in recorded["tasks"]}
    expected |= {key: [day, day] for key, day in MOVED.get(name, {}).items()}
    tasks = {task.key: [str(task.starts_on), str(task.ends_on)] for task in change.tasks}
    assert tasks == expected
    assert name in MOVED or list(tasks) == list(expected)
