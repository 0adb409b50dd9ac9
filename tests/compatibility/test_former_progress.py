"""Tests that recorded build progress survives when steps and acceptance tests are reworded."""

from dataclasses import replace

import pytest

from planner import plan_json
from planner.documents.build_progress import ONCE, TaskIndex, all_tasks, step_progress
from planner.documents.released_titles import key_of_released_title
from planner.importers.build_record import read_record
from planner.services import build_records
from planner.services.plans.saving import create_plan
from tests.compatibility.former_wording import former
from tests.designs import DESIGNS
from tests.importers.test_build_record import as_csv
from tests.support.builders import example

PLAN = example("iscsi-2node-2025")
TASKS = former("tasks")


def completed_keys(row):
    phases = step_progress(PLAN, build_records.attempts(row))
    return [task.key for phase in phases for task in phase.tasks if task.last]


@pytest.mark.sampled(3)
@pytest.mark.parametrize("name", TASKS)
def test_former_titles_identify_their_steps_and_acceptance_tests(name):
    index = TaskIndex(all_tasks(DESIGNS[name]() if name in DESIGNS else example(name)))

    found = {
        number: index.task_of(step=number, title=title, script="")
        for number, title in TASKS[name].items()
    }

    assert [TASKS[name][number] for number, task in found.items() if task is None] == []
    assert len({task.number for task in found.values()}) == len(found)


@pytest.mark.parametrize(
    ("title", "key"),
    [
        ("Move Wave 2", "migrate:wave 2"),
        ("Move the volumes between the nodes", "move-csvs"),
        ("Copy Finance to Azure", "replicate-to-azure:finance"),
        ("Switch off one switch at a time.", "switches"),
        ("Switch off power feed A.\nRepeat this with B.", "power-off:a"),
        ("Water the plants", ""),
    ],
)
def test_former_title_maps_to_key_with_its_subject(title, key):
    assert key_of_released_title(title) == key


@pytest.mark.django_db
def test_completed_step_stays_complete_when_its_title_changes(team, alice):
    row = create_plan(team=team, plan=PLAN, by=alice)
    task = next(each for each in all_tasks(PLAN) if each.key == "hand-over")

    build_records.mark_tasks_complete(
        row=row, done=[(replace(task, title="An earlier title"), ONCE)], by=alice
    )

    assert completed_keys(row) == ["hand-over"]
    assert list(build_records.ticks_of(row, all_tasks(PLAN))) == [task.number]


@pytest.mark.django_db
def test_build_log_of_former_build_kit_completes_manual_step(team, alice):
    row = create_plan(team=team, plan=PLAN, by=alice)
    line = {
        "Plan": plan_json.fingerprint(plan_json.document(PLAN)),
        "Node": PLAN.nodes[0].name,
        "Step": "1.1",
        "Title": "Check the IP addresses of the array",
        "Script": "",
    }

    build_records.import_build_record(
        row=row, plan=PLAN, record=read_record(as_csv(line).encode()), file_name="a.csv", by=alice
    )

    assert row.step_records.get().key == "check-array-addresses"
    assert completed_keys(row) == ["check-array-addresses"]
