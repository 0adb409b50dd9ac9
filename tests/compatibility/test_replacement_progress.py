"""Progress that was recorded while a replacement was printed as a build plan still counts."""

import json
from pathlib import Path

import pytest

from planner.engine import plan_json
from planner.engine.core.paths import with_value
from planner.engine.documents.build_progress import (
    acceptance_progress,
    earlier_attempts,
    step_progress,
)
from planner.engine.documents.content.document_info import Attempt
from tests.change_plan.new_cluster.moves import with_new_array

FILE = Path(__file__).parent.parent / "data" / "replacement-progress.json"
TIME = "2026-12-01T10:00:00"


def test_every_result_counts_unless_its_step_is_gone():
    recorded = json.loads(FILE.read_bytes())
    plan = plan_json.loads(json.dumps(recorded["plan"]))
    attempts = [
        Attempt(number, title, script, place, TIME, TIME, "done", "", "ann", key)
        for number, key, title, script, places in recorded["tasks"]
        for place in places
    ]

    groups = (*step_progress(plan, attempts), *acceptance_progress(plan, attempts))

    done = {task.key for group in groups for task in group.tasks if task.is_done}
    assert {"join-domain", "create-cluster", "live-migrate-source-vms:move_vms.pilot"} <= done
    to_do = {task.key for group in groups for task in group.tasks} - done
    assert "live-migrate-source-vms:move_vms.live-1" in to_do
    # These concerned the running switches, or a method that no wave uses.
    assert {attempt.key for attempt in earlier_attempts(groups, attempts)} == {
        "protect-running-cluster",
        "connect-switches",
        "power-off:lan-a",
        "export-source-vms",
        "import-source-vms",
    }


@pytest.mark.parametrize(
    ("key", "done"),
    [("export-source-vms", []), ("import-source-vms", ["move-stopped-vms:move_vms.pilot"])],
)
def test_stopped_vms_have_moved_once_they_are_imported(key, done):
    plan = with_value(with_new_array(), "nodes/*/processor/vendor", "amd")
    attempt = Attempt("14.5", "A former title", "", "", TIME, TIME, "done", "", "ann", key)

    groups = step_progress(plan, [attempt])

    assert [task.key for group in groups for task in group.tasks if task.is_done] == done
