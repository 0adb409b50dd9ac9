"""A VM counts as migrated only if its wave held it when the wave was recorded."""

from dataclasses import replace
from io import BytesIO

import pytest
from django.contrib import messages
from django.core.management import call_command
from django.urls import reverse
from openpyxl import load_workbook

from clusterwright import quick_start
from planner.engine import plan_json
from planner.engine.core.paths import change_part, with_value
from planner.engine.schema import FixedWave, MigrationChoices
from planner.models import StepRecord
from planner.services.clients.client_choice import ClientChange
from planner.services.clients.redaction import client_pattern, redact_team
from planner.services.plans.saving import create_plan
from planner.services.plans.today import create_project, is_outdated
from planner.services.plans.undo import restore_revision, undo_save
from tests.change_plan.replacements import offline_move
from tests.second_week.projects import replacement
from tests.support.jobs import main_text, open_page
from tests.support.progress import open_progress
from tests.support.projects import reloaded, save
from tests.support.stages import submit
from tests.support.waves import (
    edit_sizes,
    empty_migration,
    import_export,
    migrated,
    move_to,
    record_wave,
    wave_steps,
    waves,
)
from tests.web.build.progress import complete_waves
from tests.web.design.pages import browser_of
from tests.web.design.waves.progress import today_of

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("module_row")]

NAMES = [f"App{letter}" for letter in "ABCDEFGHIJKL"]


@pytest.fixture(scope="module")
def module_row(module_team):
    team, alice = module_team
    row, web = create_plan(team=team, plan=empty_migration(), by=alice), browser_of(alice)
    import_export(web, row, NAMES)
    record_wave(web, row, "pilot")
    return row


@pytest.fixture
def row(module_row, db):
    """A migration of twelve imported VMs, whose pilot has been recorded."""
    return reloaded(module_row)


def last_task_step(web, row, key="retire-vcenter"):
    return next(step for step in open_progress(web, row).steps if step.key.startswith(key))


def test_second_import_keeps_the_migrated_vms_and_marks_no_other(web, row):
    pilot = waves(row)["pilot"]

    page = import_export(web, row, NAMES, powered_off=pilot)

    assert migrated(row) == pilot == waves(row)["pilot"]
    assert sorted(vm.name for vm in reloaded(row).document.vms) == NAMES
    assert reloaded(row).document.powered_off_vms is None
    assert page.status_code == 200


def test_migrated_vms_stay_although_an_export_lacks_them(web, row):
    pilot = waves(row)["pilot"]

    import_export(web, row, [name for name in NAMES if name not in pilot][:-1])

    assert migrated(row) == pilot
    assert len(reloaded(row).document.vms) == len(NAMES) - 1


def test_vm_that_returns_does_not_join_the_wave_that_moved_without_it(web, row):
    move_to(web, row, min(waves(row)["wave-3"]), "wave-2")
    absent = min(waves(row)["wave-2"])
    import_export(web, row, [name for name in NAMES if name != absent])
    record_wave(web, row, "wave-2")
    moved = migrated(row)

    import_export(web, row, NAMES)

    assert migrated(row) == moved
    assert absent not in moved
    assert set().union(*waves(row).values()) == set(NAMES)


@pytest.mark.parametrize("edit", ["remove", "mark as new"])
def test_no_edit_drops_a_migrated_vm(row, alice, edit):
    pilot = waves(row)["pilot"]

    def change(plan):
        if edit == "remove":
            return replace(plan, vms=tuple(vm for vm in plan.vms if vm.name not in pilot))
        return change_part(plan, f"vms/{min(pilot)}", origin="new")

    save(row, alice, change)

    assert migrated(row) == pilot


def test_renamed_and_resized_vm_is_still_migrated(web, row):
    name, *others = waves(row)["pilot"]
    page = open_page(web, "plan-wizard", row, "workload")

    typed = {page.name_of(f"{name}: name"): "Ledger", page.name_of(f"{name}: memory"): "6"}
    page.apply(**typed)

    assert migrated(row) == {"Ledger", *others}
    assert len(reloaded(row).document.vms) == len(NAMES)


def test_vm_joins_a_finished_wave_only_after_a_yes(web, row):
    pilot, vm = waves(row)["pilot"], min(waves(row)["wave-2"])

    question = move_to(web, row, vm, "pilot")

    assert migrated(row) == pilot
    assert "Wave 1, done" in question.text
    assert 'name="has_moved"' in question.text

    move_to(web, row, vm, "pilot", has_moved="on")
    assert migrated(row) == {*pilot, vm}


@pytest.mark.parametrize("job", ["migration", "replacement"])
def test_sources_are_not_deleted_before_every_wave_is_recorded(web, row, team, alice, job):
    key = "retire-vcenter"
    if job == "replacement":
        row, key = create_project(team=team, plan=replacement(), by=alice), "confirm-empty"
    *earlier, last = waves(row)
    for name in earlier:
        record_wave(web, row, name)
    step = last_task_step(web, row, key)

    refused = open_progress(web, row).tick(step.number)

    assert step.number not in refused.done
    assert "not been recorded" in refused.messages(messages.WARNING)
    assert open_page(web, "plan-steps", row, at=step.number).texts("//*[@id='held']")

    record_wave(web, row, last)
    assert step.number in open_progress(web, row).tick(step.number).done


def as_recorded_by_version_1_9(row):
    row.step_records.update(vms=None)
    version = reloaded(row).version
    call_command("migrate", verbosity=0)
    assert reloaded(row).version == version


def test_upgrade_stores_the_vms_of_earlier_waves_under_their_current_names(row, alice):
    name, *others = waves(row)["pilot"]
    save(row, alice, lambda plan: change_part(plan, f"vms/{name}", name="Ledger"))

    as_recorded_by_version_1_9(row)

    assert set(StepRecord.objects.get(key="migrate:the pilot").vms) == {"Ledger", *others}
    assert migrated(row) == {"Ledger", *others}


@pytest.mark.parametrize("has_moved", [True, False])
def test_wave_that_differs_from_its_record_must_be_confirmed(
    web, row, alice, monkeypatch, has_moved
):
    pilot = waves(row)["pilot"]
    with monkeypatch.context() as earlier_version:
        for module in ("saving", "revision_storage"):
            name = f"planner.services.plans.{module}.with_started_waves"
            earlier_version.setattr(name, lambda row, old, new, **_: new)
        save(row, alice, lambda plan: replace(plan, migration=MigrationChoices(max_vms_per_wave=1)))
        added = min(set(NAMES) - pilot)
        fixed = [{"name": "pilot", "vms": (*sorted(pilot), added)}]
        save(row, alice, lambda plan: with_fixed(plan, fixed))
    as_recorded_by_version_1_9(row)

    assert migrated(row) == set()
    page = open_page(web, "plan-steps", row, at=last_task_step(web, row, "migrate:").number)
    assert added in page.texts("//*[@id='other-vms']")[0]

    if not has_moved:
        move_to(web, row, added, "wave-2")
    else:
        submit(page, "Done")
    assert migrated(row) == ({*pilot, added} if has_moved else pilot)
    assert "recorded with other VMs" not in main_text(open_page(web, "plan-steps", row))


def with_fixed(plan, fixed):
    return replace(plan, work=replace(plan.work, waves=tuple(FixedWave(**wave) for wave in fixed)))


def test_workbook_shows_which_vms_are_done(web, row):
    response = web.get(reverse("plan-waves-workbook", args=[row.code]))

    header, *lines = load_workbook(BytesIO(response.content))["VMs"].values
    done = {line[header.index("VM")] for line in lines if line[header.index("Done")]}
    assert done == waves(row)["pilot"]


def test_next_import_starts_from_the_clusters_that_were_chosen(web, team, alice):
    row = create_plan(team=team, plan=empty_migration(), by=alice)
    clusters = dict.fromkeys(NAMES[:4], "DMZ")
    import_export(web, row, NAMES, clusters=clusters, choices={"clusters": ["0"]})
    chosen = {vm.name for vm in reloaded(row).document.vms}

    import_export(web, row, NAMES, clusters=clusters)

    assert {vm.name for vm in reloaded(row).document.vms} == chosen != set(NAMES)


def test_edit_after_a_wave_keeps_rows_of_several_vms_whole(web, team, alice):
    row = with_sizes(team, alice, "Web: 6 x 2/8/100; DB: 2 x 8/32/500")
    complete_waves(row, alice, "pilot")
    web_row, _ = reloaded(row).document.vms

    edit_sizes(web, row, {"DB: vCPUs": "4"})

    assert reloaded(row).document.vms[0] == web_row


def with_sizes(team, user, vms):
    plan = quick_start({"scenario": "vmware_migration", "nodes": 2, "vms": vms})
    return create_plan(team=team, plan=plan, by=user)


def test_added_vm_does_not_take_the_place_of_a_migrated_one_of_its_size(web, team, alice):
    row = with_sizes(team, alice, "Big: 3 x 4/16/400; Old: 1 x 2/8/100")
    complete_waves(row, alice, "pilot")

    edit_sizes(web, row, {"Old: quantity": "0"}, {"name": "Other", "count": "1"})

    assert migrated(row) == {"Old"}
    assert {vm.name for vm in reloaded(row).document.vms} == {"Big", "Old", "Other"}


@pytest.fixture
def option(team, alice):
    change = offline_move(vms="Web: 6 x 2/8/100; DB: 2 x 8/96/500")
    return create_project(team=team, plan=change, by=alice)


def test_second_rename_of_migrated_vms_adds_no_row(web, option, alice):
    edit_sizes(web, option, {"DB: name": "SQL"})
    record_all(option, alice)

    edit_sizes(web, option, {"SQL: name": "Data", "SQL: vCPUs": "4"})

    assert [(vm.name, vm.count) for vm in reloaded(option).document.vms] == [
        ("Web", 6),
        ("Data", 2),
    ]
    assert len(migrated(option)) == 8


def test_today_keeps_the_vms_that_an_option_has_moved(option, alice):
    record_all(option, alice)

    save(today_of(option), alice, lambda plan: replace(plan, vms=plan.vms[:1]))

    assert [vm.name for vm in today_of(option).document.vms] == ["Web", "DB"]
    assert not is_outdated(reloaded(option), today_of(option))


@pytest.mark.parametrize("meaning", [ClientChange.DIFFERENT, ClientChange.RENAME])
def test_migrated_vms_do_not_pass_to_another_client(row, alice, meaning):
    save(row, alice, lambda plan: with_value(plan, "client/name", "Zebrafish"))
    emptied = with_value(empty_migration(), "client/name", "Contoso")

    save(row, alice, lambda _: emptied, client_change=meaning)

    assert ("AppA" in plan_json.dumps(reloaded(row).document)) is (meaning is ClientChange.RENAME)


def test_erasing_a_client_removes_its_name_from_recorded_vms(web, team, alice):
    row = create_plan(team=team, plan=empty_migration(), by=alice)
    import_export(web, row, [f"Zebrafish-{name}" for name in NAMES])
    complete_waves(row, alice, "pilot")

    list(redact_team(team, client_pattern(["Zebrafish"])))

    assert migrated(row) == waves(row)["pilot"] == {"XXX-AppA"}


def test_vms_that_are_off_for_their_cutover_stay_in_a_started_migration(web, row):
    before = waves(row)

    import_export(web, row, NAMES, powered_off=before["wave-3"])

    assert waves(row) == before


def test_old_cluster_is_not_retired_while_the_option_lacks_a_vm_of_today(web, option, alice):
    record_all(option, alice)
    today = today_of(option)
    added = replace(today.document.vms[0], name="Payroll", count=1)
    save(today, alice, lambda plan: replace(plan, vms=(*plan.vms, added)), all_options=False)
    step = last_task_step(web, option, "confirm-empty")

    refused = open_progress(web, option).tick(step.number)

    assert step.number not in refused.done
    assert "1 VM that only Today" in refused.messages(messages.WARNING)


def counts(row):
    return {vm.name: vm.count for vm in reloaded(row).document.vms}


def record_all(row, user):
    complete_waves(row, user, *waves(row))


def undo_last(row, user):
    row = reloaded(row)
    undo_save(row=row, number=row.version, by=user)


def test_row_that_is_renamed_and_resized_in_today_stays_one_row(web, option, alice):
    record_all(option, alice)

    edit_sizes(web, today_of(option), {"DB: name": "SQL", "DB: vCPUs": "4"})

    assert counts(today_of(option)) == counts(option) == {"Web": 6, "SQL": 2}
    assert len(migrated(option)) == 8


def test_restore_across_two_renames_adds_no_vm(web, team, alice):
    row = with_sizes(team, alice, "Big: 3 x 4/16/400; Old: 1 x 2/8/100")
    complete_waves(row, alice, "pilot")
    edit_sizes(web, row, {"Old: name": "Second"})
    edit_sizes(web, row, {"Second: name": "Third"})

    restore_revision(row=reloaded(row), number=1, version=reloaded(row).version, by=alice)

    assert (counts(row), migrated(row)) == ({"Big": 3, "Old": 1}, {"Old"})


def test_undoing_a_split_of_migrated_vms_adds_none(web, option, alice):
    record_all(option, alice)
    edit_sizes(web, option, {"Web: quantity": "4"}, {"name": "Shop", "count": "2", "origin": "Web"})

    undo_last(option, alice)

    assert counts(option) == {"Web": 6, "DB": 2}


def test_undo_in_today_drops_no_migrated_vm(web, option, alice):
    edit_sizes(web, today_of(option), {}, {"name": "Payroll", "count": "1"})
    record_all(option, alice)

    undo_last(today_of(option), alice)

    assert counts(today_of(option)) == counts(option) == {"Web": 6, "DB": 2, "Payroll": 1}
    assert "Payroll" in migrated(option)


@pytest.mark.parametrize("way", ["restore", "undo"])
def test_going_back_takes_no_vm_for_a_migrated_one_of_its_size(web, team, alice, way):
    row = create_plan(team=team, plan=empty_migration(), by=alice)
    import_export(web, row, ["Gone"])
    earlier = reloaded(row).version
    import_export(web, row, ["Moved"])
    complete_waves(row, alice, "pilot")

    if way == "undo":
        undo_last(row, alice)
    else:
        restore_revision(row=reloaded(row), number=earlier, version=earlier + 1, by=alice)

    assert (counts(row), migrated(row)) == ({"Gone": 1, "Moved": 1}, {"Moved"})


def test_wave_stays_recorded_while_the_deletion_of_its_sources_does(web, row, alice):
    complete_waves(row, alice, *list(waves(row))[1:])
    deletion = last_task_step(web, row).number
    progress = open_progress(web, row).tick(deletion)
    (wave,) = wave_steps(progress, "pilot")

    refused = progress.untick(wave)

    assert wave in refused.done
    assert deletion in refused.messages(messages.WARNING)
    assert wave not in refused.untick(deletion).untick(wave).done
