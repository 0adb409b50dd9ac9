"""A started wave keeps its method, and a finished one the date from which the others count."""

from dataclasses import replace
from datetime import date
from functools import partial

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.change_plan.new_cluster.fixed_waves import wave_contents
from planner.engine.change_plan.new_cluster.wave_editing import with_earliest_date
from planner.engine.core.paths import with_value
from planner.engine.documents.build_progress import all_tasks
from planner.engine.schema import MaintenanceWindow, OwnWork, StepNote
from planner.services.build.build_records import mark_tasks_complete
from planner.services.plans.saving import create_plan
from planner.services.plans.today import create_project
from tests.change_plan.replacements import offline_move
from tests.services.started_work import migration, tick
from tests.support.projects import save
from tests.support.stored import now

PILOT = "migrate:the pilot"
WINDOW = MaintenanceWindow(
    days=("tuesday", "wednesday"), starts="20:00", hours=8, first_day="2027-04-07"
)


@pytest.fixture
def row(team, alice):
    plan = with_value(migration(), "migration/method", "instant_recovery")
    work = OwnWork(window=WINDOW, step_notes=(StepNote(name=PILOT, note="Call the testers."),))
    return create_plan(team=team, plan=replace(plan, work=work), by=alice)


def setting(path, value):
    return lambda plan: with_value(plan, path, value)


def on_tuesdays(plan):
    return with_value(plan, "work/window/days", ("tuesday",))


def days(row):
    return [f"{wave.starts_on:%m-%d}" for wave in change_plan(now(row)).waves]


def methods(row):
    return [wave.method for wave in change_plan(now(row)).vm_moves]


def test_finished_wave_keeps_its_planned_date_until_another_is_entered(row, alice):
    tick(row, PILOT)

    save(row, alice, on_tuesdays)
    assert days(row) == ["04-07", "04-13", "04-20"]
    assert not change_plan(now(row)).timetable.warnings

    save(row, alice, partial(with_earliest_date, name="pilot", day=date(2027, 4, 13)))
    assert days(row)[0] == "04-13"


def test_later_first_window_postpones_only_the_open_waves(row, alice):
    tick(row, PILOT)

    save(row, alice, setting("work/window/first_day", "2027-06-01"))

    assert days(row)[:2] == ["04-07", "06-01"]


def test_failed_wave_with_a_note_can_be_postponed(row, alice):
    tick(row, PILOT)
    row.step_records.update(result="failed")

    save(row, alice, on_tuesdays)

    assert days(row)[0] == "04-13"


def test_unrelated_edit_fixes_no_wave(row, alice):
    tick(row, PILOT)

    save(row, alice, setting("migration/rollback_days", 3))

    assert not now(row).work.waves


@pytest.mark.parametrize(("first_done", "day"), [(0, "04-07"), (1, "04-13")])
def test_wave_of_a_replacement_is_finished_with_all_its_steps(team, alice, first_done, day):
    plan = replace(offline_move(), work=OwnWork(window=WINDOW))
    row = create_project(team=team, plan=plan, by=alice)
    steps = [step for step in all_tasks(now(row)) if step.key.endswith(":move_vms.pilot")]
    done = [(step, place) for step in steps[first_done:] for place in step.places]
    mark_tasks_complete(row=row, done=done, by=alice)

    save(row, alice, on_tuesdays)

    assert days(row)[0] == day


def test_wave_keeps_its_method_until_it_is_regrouped_without_progress(row, alice):
    tick(row, PILOT)
    pilot = wave_contents(now(row))["pilot"]

    save(row, alice, setting("migration/method", "scvmm"))
    save(row, alice, setting("migration/method", "starwind"))
    save(row, alice, setting("work/waves", ()))
    assert methods(row) == ["instant_recovery", "starwind", "starwind"]
    assert wave_contents(now(row))["pilot"] == pilot

    row.step_records.all().delete()
    save(row, alice, setting("work/waves", ()))
    assert set(methods(row)) == {"starwind"}


@pytest.mark.parametrize(
    ("first", "later"), [("wac", "starwind"), ("guest", "backup"), ("backup", "guest")]
)
def test_steps_keep_their_keys_beside_those_of_a_later_method(row, alice, first, later):
    save(row, alice, setting("migration/method", first))
    before = {step.key: step.title for step in all_tasks(now(row))}
    tick(row, PILOT)

    save(row, alice, setting("migration/method", later))

    steps = all_tasks(now(row))
    after = {step.key: step.title for step in steps}
    assert len(after) == len(steps) > len(before)
    assert before.items() <= after.items()
