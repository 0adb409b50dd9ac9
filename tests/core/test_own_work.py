"""Tests how the consultant's own tasks, steps and notes are stored, compared and copied."""

import json
from dataclasses import replace

import pytest

from planner.engine import plan_json
from planner.engine.change_plan.operations.differences import differences
from planner.engine.comparison.summary import changes_summary
from planner.engine.core.editing.merge import merge
from planner.engine.core.editing.plan_templates import for_other_clients
from planner.engine.core.running.baseline import start_change, with_baseline
from planner.engine.core.sections import section_content
from planner.engine.schema import MaintenanceWindow, OwnStep, OwnTask, OwnWork, StepNote, TaskEdit
from planner.engine.schema.work import MAX_ADDITIONS, MAX_TEXT_LENGTH
from tests.support.builders import a_plan

WORK = OwnWork(
    window=MaintenanceWindow(days=("sunday",), starts="06:00", hours=4, first_day="2027-03-07"),
    order=("second", "first"),
    edits=(TaskEdit(name="first", title="Upgrade HV01", note="Bring the spare riser."),),
    additions=(OwnTask(name="Update the monitoring", after="first", minutes=60),),
    step_notes=(StepNote(name="install-drivers", note="Use the March bundle."),),
    steps=(OwnStep(name="agent", title="Install the agent", after="install-drivers"),),
)


def with_work(**values):
    return replace(a_plan(), work=OwnWork(**values))


def test_work_survives_export_and_import():
    plan = replace(a_plan(), work=WORK)

    assert plan_json.loads(plan_json.dumps(plan)).work == WORK


def test_empty_work_is_not_stored():
    assert "work" not in plan_json.document(a_plan())
    assert "work" not in section_content(a_plan(), "operation")


def test_work_is_no_difference_from_today():
    assert not list(differences(a_plan(), replace(a_plan(), work=WORK)))


def test_work_stays_out_of_baselines_and_copies_for_other_clients():
    plan = replace(a_plan(), work=WORK)

    assert with_baseline(plan, plan).baseline.work == OwnWork()
    assert start_change(plan).work == OwnWork()
    assert for_other_clients(plan, "Contoso").work == OwnWork()


def test_edits_of_different_tasks_merge():
    mine, theirs = TaskEdit(name="first", note="Mine"), TaskEdit(name="second", minutes=5)

    merged = merge(a_plan(), with_work(edits=(mine,)), with_work(edits=(theirs,)))

    assert set(merged.plan.work.edits) == {mine, theirs}
    assert not merged.clashes


def test_history_names_tasks_by_their_titles():
    summary = changes_summary(a_plan(), with_work(order=WORK.order, edits=WORK.edits))

    assert summary == "Order of tasks changed; Task edit added: Upgrade HV01"


@pytest.mark.parametrize(
    ("work", "place"),
    [
        ({"window": {"days": ["sunday"], "hours": 4, "starts": "25:00"}}, "work.window.starts"),
        ({"edits": [{"name": "a", "note": "x" * (MAX_TEXT_LENGTH + 1)}]}, "work.edits[0].note"),
        (
            {"steps": [{"name": str(number)} for number in range(MAX_ADDITIONS + 1)]},
            f"work.steps[{MAX_ADDITIONS}]",
        ),
    ],
)
def test_invalid_work_is_refused_with_its_place(work, place):
    with pytest.raises(plan_json.InvalidPlanError) as raised:
        plan_json.loads(json.dumps({**plan_json.document(a_plan()), "work": work}))

    assert [error.place for error in raised.value.errors] == [place]
