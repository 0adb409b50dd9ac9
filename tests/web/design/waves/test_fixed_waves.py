"""A wave with progress or edits keeps its VMs through every kind of save."""

from dataclasses import replace

import pytest

from planner.engine.analysis.placement.model import vm_instances
from planner.engine.change_plan import change_plan
from planner.engine.change_plan.effects.states import edited
from planner.engine.core.editing.rename_detection import apply_renames
from planner.engine.schema import OwnStep, OwnTask, StepNote, TaskEdit
from planner.models import Plan as PlanRow
from planner.services.plans.merging import ConflictChoices
from planner.services.plans.saving import save_plan
from planner.services.plans.today import create_project, update_option
from planner.services.plans.undo import restore_revision, undo_save
from tests.change_plan.replacements import (
    handover,
    offline_move,
    older_offline_move,
    waves_of,
    with_window,
)
from tests.web.design.tasks.editing import open_form, press, select, stored
from tests.web.design.waves.progress import WAVE, tick, today_of

KEY = f"move_vms.{WAVE}"


@pytest.fixture
def row(team, alice):
    return create_project(team=team, plan=offline_move(), by=alice)


@pytest.fixture
def save(alice):
    def save_change(row, change):
        row = PlanRow.objects.get(pk=row.pk)
        return save_plan(row=row, plan=change(row.document), version=row.version, by=alice)

    return save_change


def with_work(plan, **values):
    return replace(plan, work=replace(plan.work, **values))


def test_unsaved_plan_has_the_waves_of_version_1_4_0():
    """Its progress refers to these names, and nothing else records their VMs."""
    assert waves_of(older_offline_move()) == {
        "pilot": ("Desk-1",),
        "vendor-1": ("Shop-1", "Shop-2", "Shop-3", "Shop-4", "Shop-5"),
        "vendor-2": ("Shop-6", "Shop-7", "Shop-8", "Shop-9", "Shop-10"),
        "vendor-3": ("Desk-2", "Desk-3", "Desk-4", "Shop-11", "Shop-12"),
        "vendor-4": ("Ledger",),
    }


def test_longer_window_regroups_only_the_open_waves(web, row):
    before = waves_of(stored(row))
    tick(row)

    page = press(open_form(web, row, "window"), "Save", hours="12")

    after = waves_of(stored(row))
    assert after[WAVE] == before[WAVE]
    assert len(after) < len(before)
    assert sorted(sum(after.values(), ())) == sorted(vm_instances(stored(row)))
    assert "keep their VMs" in page.texts("//*[@class='messages']")[0]


@pytest.mark.parametrize(
    "edit",
    [
        {"edits": (TaskEdit(name=KEY, note="Close the shop first."),)},
        {"additions": (OwnTask(name="Test the shop", after=KEY),)},
        {"step_notes": (StepNote(name=f"record-wave:{KEY}", note="Ask Kim."),)},
        {"steps": (OwnStep(name="Call Kim", after=f"record-wave:{KEY}"),)},
    ],
    ids=lambda edit: next(iter(edit)),
)
def test_edited_wave_keeps_its_vms_at_another_rate(row, save, edit):
    before = waves_of(stored(row))
    save(row, lambda plan: with_work(plan, **edit))

    save(row, lambda plan: with_work(plan, copy_gb_per_hour=200))

    assert waves_of(stored(row)) != before
    assert waves_of(stored(row))[WAVE] == before[WAVE]


def test_started_waves_follow_their_vms_through_corrections_of_today(row, save, alice):
    before = waves_of(stored(row))
    for wave in before:
        tick(row, wave)

    save(today_of(row), lambda plan: edited(plan, {("vms", "Ledger", "count"): 2}))
    row.refresh_from_db()
    today = today_of(row)
    choices = ConflictChoices(seen=today.version, sides={})
    update_option(row=row, version=row.version, today=today, by=alice, choices=choices)
    save(today_of(row), lambda plan: apply_renames(plan, ("vms",), "vms", {"Shop": "Store"}))

    after = waves_of(stored(row))
    for wave, vms in before.items():
        renamed = {name.replace("Shop", "Store").replace("Ledger", "Ledger-1") for name in vms}
        assert set(after.pop(wave)) == renamed
    assert list(after.values()) == [("Ledger-2",)]


def test_going_back_does_not_regroup_a_wave_that_has_started_since(row, save, alice):
    first_revision = row.version
    row = save(row, lambda plan: with_window(plan, 6))
    started = waves_of(stored(row))[WAVE]
    tick(row)

    row = undo_save(row=row, by=alice, number=row.version).row
    assert waves_of(stored(row))[WAVE] == started

    restore_revision(row=row, number=first_revision, version=row.version, by=alice)
    assert waves_of(stored(row))[WAVE] == started


def test_new_wave_does_not_inherit_the_progress_of_one_that_is_gone(row, save):
    tick(row, "vendor-6")

    save(row, lambda plan: with_window(plan, 2))

    assert waves_of(stored(row)).keys() & {"vendor-6", "vendor-7"} == {"vendor-7"}


def test_regrouping_frees_only_the_waves_without_progress(web, row, save):
    mistake = tick(row, "vendor-1")
    tick(row)
    save(row, lambda plan: with_window(plan, 12))
    mistake.delete()

    page = press(select(web, row, KEY), "Regroup the waves")

    assert not page.tree.xpath("//button[@value='waves']")
    assert [wave.name for wave in stored(row).work.waves] == [WAVE]


def test_started_handover_follows_its_volume_and_gains_no_other(team, alice, save):
    row = create_project(team=team, plan=handover(), by=alice)
    tick(row, "volume-Data1")

    volumes = ("storage", "volumes")
    save(today_of(row), lambda plan: apply_renames(plan, volumes, "volumes", {"Data1": "Fast"}))
    started = change_plan(stored(row)).find("move_vms.volume-Data1")
    assert [old.name for old, _ in started.work.volumes] == ["Fast"]

    save(today_of(row), lambda plan: apply_renames(plan, volumes, "volumes", {"Fast": "Data1"}))
    save(today_of(row), lambda plan: edited(plan, {("vms", "Ledger", "disks"): ()}))
    (joined,) = change_plan(stored(row)).waves
    assert joined.key != started.key
