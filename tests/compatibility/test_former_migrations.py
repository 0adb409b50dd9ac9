"""Tests that the migrations of version 1.4.0 keep their waves, dates, progress and totals.

``tests/data/release-1.4.0/README.md`` describes the data.
"""

import gzip
import json
from dataclasses import replace
from importlib import import_module
from pathlib import Path

import pytest
import time_machine
from django.apps import apps
from django.core import serializers
from django.core.management import call_command
from django.core.management.color import no_style
from django.db import connection
from django.test import override_settings

from planner.engine import plan_json
from planner.engine.change_plan import dated_tasks
from planner.engine.change_plan.new_cluster.wave_editing import with_vms_moved
from planner.engine.core.paths import change_part
from planner.engine.designer.quick_start import quick_start
from planner.engine.offers.prices import total
from planner.engine.offers.schedule import calendar
from planner.engine.schema import Application, Client, MaintenanceWindow, MigrationChoices
from planner.models import ConvertedMove, Move, Plan as PlanRow, Revision, StepRecord, User
from planner.models.build_records import IS_FOR_WAVE
from planner.services.clients.client_choice import ClientChange
from planner.services.documents.production import revision_content
from planner.services.former_moves.conversion import convert_former_moves
from planner.services.offers.drafts import draft
from planner.services.offers.options import add_option
from planner.services.offers.released import released_offer
from planner.services.offers.storing import current_offer, read_offer
from planner.services.plans.comparison import compare_revisions
from planner.services.plans.copying import duplicate_plan
from planner.services.plans.saving import create_plan, save_plan
from planner.services.plans.searchable import write_searchable
from planner.services.plans.split import split_plan
from planner.services.plans.stored_plan import plan_with
from planner.services.plans.undo import restore_plan, restore_revision, revision_like, undo_save
from planner.services.plans.verdicts import report_of
from planner.services.projects.project_dates import project_dates
from planner.services.workload.moves import change_settings, stored_move
from tests.second_week.person import Person
from tests.support.progress import open_progress
from tests.support.projects import release, reloaded, save
from tests.support.stored import now
from tests.support.vm_imports import add_export

DATA = Path(__file__).resolve().parent.parent / "data/release-1.4.0/recorded.json.gz"
RECORDED = json.loads(gzip.decompress(DATA.read_bytes()))
PLANS = RECORDED["plans"]


@pytest.fixture
def rows(db):
    """Load and upgrade the recorded plans, and return them by title and option."""
    recorded_rows = RECORDED["rows"].replace('"issued_', '"released_')  # renamed in 2.0.0
    for record in serializers.deserialize("json", recorded_rows, ignorenonexistent=True):
        record.save()
    with connection.cursor() as cursor:
        for statement in connection.ops.sequence_reset_sql(no_style(), apps.get_models()):
            cursor.execute(statement)
    import_module("planner.migrations.0097_mark_separate_moves").mark_plans(apps, None)
    with time_machine.travel(RECORDED["time"]):
        convert_former_moves(PlanRow.objects.all())
        yield {f"{row.title} {row.letter or 'A'}": row for row in PlanRow.objects.all()}


@pytest.fixture
def ann(rows):
    return User.objects.get()


def waves_of(row):
    """Return the dated waves as they were recorded, with one name for a row of identical VMs."""
    waves = []
    dates = project_dates(reloaded(row))
    finished = [task.key for task in dates.finished] if dates else []
    for task in dated_tasks(now(row), dates).tasks:
        if task.kind == "move_vms":
            wave = task.work
            names = sorted({name.rsplit("-", 1)[0] for name in wave.vms})
            name = "Pilot" if wave.name == "pilot" else wave.name
            day = task.planned_on if task.key in finished else task.starts_on
            waves.append([name, str(day), len(wave.vms), names])
    return waves


def draft_of(row, user):
    return draft(reloaded(row).proposal_plan, read_offer(current_offer(row)), user)


def edit(row, user, plan):
    return save_plan(row=row, plan=plan, version=row.version, by=user)


def test_waves_that_somebody_relies_on_are_kept_without_a_revision(rows):
    revision_count = Revision.objects.count()

    for name in sorted(PLANS.keys() - {"Draft A"}):
        assert waves_of(rows[name]) == PLANS[name]["waves"], name

    assert Revision.objects.count() == revision_count


@pytest.mark.parametrize("name", [name for name in PLANS if PLANS[name]["total"]])
def test_totals_and_published_phases_are_kept(rows, ann, name):
    offer = draft_of(rows[name], ann).prepared.proposal.offer
    released = released_offer(rows[name])

    phases = released and [[str(each.start), str(each.end)] for each in calendar(released).phases]
    assert (total(offer, name[-1]), phases) == (PLANS[name]["total"], PLANS[name]["phases"])


@pytest.mark.parametrize("name", ["Published A", "List A"])
def test_progress_is_kept(rows, ann, sign_in, name):
    steps = open_progress(sign_in(ann), rows[name]).steps

    assert sorted(task.step.key for task in steps if task.is_done) == PLANS[name]["done"]


@pytest.mark.parametrize("name", ["Confirmed A", "Published A"])
def test_confirmation_lasts_until_the_waves_change(rows, ann, name):
    row = edit(rows[name], ann, replace(now(rows[name]), notes="Use the loading dock."))
    assert draft_of(row, ann).prepared.proposal.has_confirmed_waves

    edit(row, ann, with_vms_moved(now(row), {"WEB1": "Veeam"}))

    assert not draft_of(row, ann).prepared.proposal.has_confirmed_waves


def test_lapsed_confirmation_stays_lapsed(rows, ann):
    rows["Confirmed A"].moves.update(settings={"waves": {"first_day": "2027-05-06"}})
    ConvertedMove.objects.all().delete()
    convert_former_moves(PlanRow.objects.all())

    assert not draft_of(rows["Confirmed A"], ann).prepared.proposal.has_confirmed_waves


def test_settings_and_export_fill_in_the_plan(rows):
    plan = now(rows["Settings A"])

    office = Application(name="Office", vms=("Files", "Pr*"), criticality="medium", pilot=True)
    assert replace(plan.migration, hosts=()) == MigrationChoices(
        method="wac",
        applications=(office,),
        max_vms_per_wave=4,
        rollback_days=21,
        vmware_ends_on="2027-09-30",
    )
    assert plan.work.window == MaintenanceWindow(
        days=("saturday",), starts="07:00", hours=12, first_day="2027-02-06"
    )
    assert plan.work.copy_gb_per_hour == 755
    assert [host.name for host in plan.migration.hosts] == ["old1", "old2"]
    assert (plan.vms[4].source.used_gib, plan.vms[4].source.together) == (360, ("disk quorum",))


def test_saving_other_settings_keeps_the_converted_ones(rows):
    change_settings(rows["Settings A"], lambda settings: replace(settings, owners={"vsan": "Ann"}))

    assert now(rows["Settings A"]).migration.method == "wac"


def test_publishing_does_not_bring_the_former_waves_back(rows, ann):
    row = rows["Draft A"]
    assert now(row).moves_from_hosts
    assert now(row).work == plan_with(row.digests).work

    release(row, ann)

    assert now(row).work == plan_with(row.digests).work


def test_pages_documents_and_new_options_get_the_same_plan(rows, ann):
    row = rows["Confirmed A"]
    plan = now(row)
    text, _ = revision_content(row, row.version)

    assert plan != plan_with(row.digests)
    assert row.document == row.run_rules().plan == plan
    copy = duplicate_plan(row=row, by=ann, revision=row.version, same_client=True)
    assert copy.document.work == plan.work
    assert plan_json.loads(text) == report_of(row, plan).plan == plan
    assert revision_like(row, plan_json.fingerprint(json.loads(text))) == row.version
    assert now(add_option(row=row, by=ann)).work == plan.work


def test_first_edit_stores_the_waves_but_shows_only_itself(rows, ann):
    row = rows["Published A"]
    edited = replace(now(row), notes="Use the loading dock.")

    saved = edit(row, ann, edited)

    assert reloaded(saved).document == edited
    assert len(compare_revisions(saved, row.version, saved.version).lines) == 1
    assert reloaded(rows["Published B"]).version == rows["Published B"].version


def test_waves_survive_an_outdated_page_an_undo_and_a_restore(rows, ann):
    row = rows["Confirmed A"]
    plan = now(row)
    edit(row, ann, replace(plan, migration=replace(plan.migration, rollback_days=5)))
    saved = edit(row, ann, change_part(plan, "vms/Files", memory_gib=12))
    assert now(row).migration.rollback_days == 5

    saved = undo_save(row=saved, by=ann, number=row.version + 1).row
    assert (now(row).work, now(row).migration) == (plan.work, plan.migration)
    saved = restore_revision(row=saved, number=row.version, version=saved.version, by=ann)
    assert saved.document == plan
    restore_plan(
        row=saved, plan=plan_with(row.digests), version=saved.version, by=ann, source="a PDF"
    )
    assert now(row) == plan


def test_second_import_keeps_the_waves_of_every_option(rows, ann):
    inventory = stored_move(rows["Published A"]).inventory
    grown = replace(
        inventory, machines=tuple(replace(vm, used_gib=190) for vm in inventory.machines)
    )

    add_export(row=rows["Published A"], by=ann, inventory=grown, file_name="new.xlsx")

    for name in ("Published A", "Published B"):
        vms = reloaded(rows[name]).document.vms
        assert {vm.source.used_gib for vm in vms if not vm.shares_disks} == {190}
        assert waves_of(rows[name]) == PLANS[name]["waves"]


def test_saving_a_model_changes_nothing_else(rows):
    row = rows["Settings A"]
    before = now(row)
    write_searchable(row=row, old=None, new=before)
    node = row.nodes.first()

    node.serial = "CZ1234"
    node.save()

    assert now(row) == change_part(before, f"nodes/{node.name}", serial="CZ1234")


def test_program_that_knows_no_migration_never_removes_it(rows, ann):
    row = rows["Settings A"]
    own_file = plan_json.document(plan_with(row.digests))
    plan = replace(now(row), migration=replace(now(row).migration, rollback_days=5))
    edit(row, ann, plan)

    for method, body in (("PUT", own_file), ("PUT", own_file), ("PATCH", {"vms": own_file["vms"]})):
        version = reloaded(row).version
        body = json.dumps(body | {"notes": f"Edit {version}"})
        response = Person(ann).call(method, f"plans/{row.code}/", body, f'"{version}"')

        assert now(row) == replace(plan, notes=f"Edit {version}")
        assert "Warning" not in response

    body = json.dumps({"vms": {vm.name: {"source": None} for vm in plan.vms}})
    assert "Warning" in Person(ann).call("PATCH", f"plans/{row.code}/", body, response["ETag"])
    assert not any(vm.source for vm in now(row).vms)


def test_live_waves_stay_in_the_window_that_was_entered_for_them(team, alice):
    plan = quick_start({"scenario": "hyper_v_migration", "vms": "12 x 2/8/100"})
    plan = replace(plan, migration=None)  # Version 1.4.0 had no such section.
    row = create_plan(team=team, plan=plan, by=alice)
    row.moves.create(settings={"waves": {"first_day": "2040-04-07", "start_hour": 18}})
    PlanRow.objects.update(separate_move_until=1)
    convert_former_moves(PlanRow.objects.all())

    starts = [wave.starts_at for wave in dated_tasks(now(row), None).waves]

    assert str(starts[0]) == "2040-04-07 18:00:00"
    assert {f"{start:%A %H}" for start in starts} == {"Saturday 18"}


def test_plan_that_is_split_off_for_a_former_client_gets_its_own_migration(team, alice):
    plan = quick_start({"scenario": "hyper_v_migration", "vms": "12 x 2/8/100"})
    plan = replace(plan, migration=None, client=Client(name="Fabrikam"))
    row = create_plan(team=team, plan=plan, by=alice)
    row.moves.create(settings={"waves": {"days_to_return": 30}})
    for_contoso = replace(plan, client=Client(name="Contoso"))
    row = save(row, alice, lambda _: for_contoso, client_change=ClientChange.DIFFERENT)
    PlanRow.objects.update(separate_move_until=row.version)
    convert_former_moves(PlanRow.objects.all())

    former = split_plan(row=reloaded(row), by=alice)

    assert now(former).migration.rollback_days == 30
    assert now(row).migration is None


def test_damaged_plan_stops_no_upgrade_and_does_not_open_without_its_migration(rows, caplog):
    ConvertedMove.objects.all().delete()
    damaged = rows["Settings A"]
    damaged.moves.update(export=b"damaged")

    convert_former_moves(PlanRow.objects.all())

    assert str(damaged.code) in caplog.text
    assert now(rows["Draft A"]).moves_from_hosts
    with pytest.raises(ConvertedMove.DoesNotExist):
        now(damaged)


def test_migrating_only_our_app_converts_too(rows):
    ConvertedMove.objects.all().delete()

    with override_settings(MIGRATION_MODULES={}):
        call_command("migrate", "planner", verbosity=0)

    assert now(rows["Settings A"]).migration.method == "wac"
    assert not StepRecord.objects.filter(IS_FOR_WAVE, vms__isnull=True).exists()


def test_damaged_plan_with_recorded_waves_stops_no_upgrade(rows):
    ConvertedMove.objects.all().delete()
    Move.objects.update(export=b"damaged")
    unfilled = StepRecord.objects.filter(IS_FOR_WAVE, vms__isnull=True)
    count = unfilled.count()

    with override_settings(MIGRATION_MODULES={}):
        call_command("migrate", verbosity=0)

    assert unfilled.count() == count > 0
