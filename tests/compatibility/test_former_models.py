"""Tests that the model names of earlier versions still work."""

from django.apps import apps

from planner import models
from planner.schema import Storage, StorageArray
from planner.services.backup.rows import models_to_back_up
from planner.services.plans.saving import create_plan
from tests.support.builders import a_plan
from tests.support.projects import a_bare_project, accept, release

RENAMED = {
    "CommentLetters": "CommentEmailFrequency",
    "Folder": "ClientRetention",
    "GivenVms": "ImportedVmValues",
    "Intake": "VmImport",
    "Issue": "Release",
    "Letter": "OutgoingEmail",
    "TeamLook": "TeamBranding",
    "VmReading": "VmImportJob",
}


def test_renamed_classes_are_exported_under_former_names():
    assert {name: getattr(models, name).__name__ for name in RENAMED} == RENAMED
    assert {*RENAMED, "StorageArray"} <= set(models.__all__)


def test_plan_has_attributes_that_moved_to_its_project(team, alice):
    row = a_bare_project(team, alice)["A"]
    accept(release(row, alice), alice, "B")

    first, second = models.Plan.objects.of_deal(row).order_by("letter")

    assert (first.option_of, second.option_of, second.option_of_id) == (None, first, first.pk)
    assert (first.owner, first.accepted, first.decided) == (alice, second, second)
    assert (first.options.get(), first.offers.get().plan) == (second, first)
    assert (second.options.count(), second.offers.count()) == (0, 0)


def test_import_job_adds_vms_if_it_leads_to_current_environment():
    assert models.VmImportJob(origin="existing").adds_vms
    assert not models.VmImportJob(origin="vms").adds_vms


def test_storage_arrays_exclude_storage_spaces_direct(team, alice):
    san, pool = (
        create_plan(team=team, plan=a_plan(storage=storage), by=alice)
        for storage in (
            Storage(type="iscsi", arrays=(StorageArray(name="SAN1"),)),
            Storage(type="storage_spaces_direct"),
        )
    )

    (array,) = models.StorageArray.objects.all()

    assert (array.name, array.plan) == ("SAN1", san)
    assert list(san.storage_arrays.all()) == [array]
    assert (pool.storage.count(), pool.storage_arrays.count()) == (1, 0)


def test_backup_includes_each_table_once():
    tables = [model._meta.db_table for model in models_to_back_up(apps)]

    assert len(tables) == len(set(tables))
