"""Tests that a repeated VM import knows which VMs came in earlier, after undo, redo or restore."""

from dataclasses import replace
from importlib import import_module

import pytest
from django.apps import apps

from planner.engine.importers.vms.inventory import Inventory, SourceVm
from planner.engine.importers.vms.merge import merge_inventory
from planner.engine.importers.vms.selection import ImportChoices
from planner.models import Revision
from planner.services.plans.saving import create_plan, save_plan
from planner.services.plans.undo import restore_revision, undo_save
from planner.services.workload import import_vms
from planner.services.workload.vm_uploads import hold_inventory
from tests.support.builders import a_plan

pytestmark = pytest.mark.django_db
FILES = SourceVm(2, "FILES", key="1", vcpus=2)
MAIL = SourceVm(3, "MAIL", key="2", vcpus=2)


def names(row):
    return [vm.name for vm in row.document.vms]


def noted(row, by, notes):
    plan = replace(row.document, notes=notes)
    return save_plan(row=row, plan=plan, version=row.version, by=by)


def without(row, by, name):
    plan = row.document
    left = tuple(vm for vm in plan.vms if vm.name != name)
    return save_plan(row=row, plan=replace(plan, vms=left), version=row.version, by=by)


@pytest.fixture
def imported(team, alice):
    """Return a function that imports VMs into a plan the way the import page does."""

    def bring(row, *machines):
        inventory = Inventory("RVTools", machines)
        held = hold_inventory(row=row, by=alice, inventory=inventory, file_name="vms.xlsx")
        plan = row.document
        joined = merge_inventory(
            plan, inventory, ImportChoices(), import_vms.imported_vms(row, plan)
        )
        row = save_plan(
            row=row, plan=joined.plan, version=row.version, by=alice, summary="VMs imported"
        )
        import_vms.finish_import(row=row, vm_import=held, import_history=joined.import_history)
        return row

    return bring


@pytest.fixture
def row(team, alice, imported):
    """Create a plan in which revision 2 adds a note and revision 3 imports two VMs."""
    row = noted(create_plan(team=team, plan=a_plan(), by=alice), alice, "First")
    return imported(row, FILES, MAIL)


@pytest.mark.parametrize("undone", [(), (2,), (2, 4)], ids=["nothing", "a note", "note and redone"])
def test_removed_vm_is_not_reimported_after_unrelated_undo(row, alice, imported, undone):
    for number in undone:
        row = undo_save(row=row, by=alice, number=number).row

    row = imported(without(row, alice, "MAIL"), FILES, MAIL)

    assert names(row) == ["FILES"]


def test_reimport_after_undone_import_adds_all_vms_again(row, alice, imported):
    row = noted(row, alice, "Second")
    row = undo_save(row=row, by=alice, number=3).row
    undone = names(row)

    row = imported(row, FILES, MAIL)

    assert (undone, names(row)) == ([], ["FILES", "MAIL"])


def test_removed_vm_is_not_reimported_after_import_is_redone(row, alice, imported):
    row = undo_save(row=row, by=alice, number=3).row
    row = undo_save(row=row, by=alice, number=4).row

    row = imported(without(row, alice, "MAIL"), FILES, MAIL)

    assert names(row) == ["FILES"]


@pytest.mark.parametrize(
    ("number", "expected"), [(2, ["FILES", "MAIL"]), (4, ["FILES"])], ids=["before", "after"]
)
def test_reimport_after_restore_uses_import_history_of_that_revision(
    row, alice, imported, number, expected
):
    row = without(row, alice, "MAIL")  # revision 4
    row = noted(row, alice, "Second")
    row = restore_revision(row=row, number=number, version=row.version, by=alice)

    row = imported(row, FILES, MAIL)

    assert names(row) == expected


def test_data_migration_derives_undone_and_restored_revision_numbers_from_summaries(row, alice):
    row = undo_save(row=row, by=alice, number=2).row
    row = undo_save(row=row, by=alice, number=4).row
    row = undo_save(row=row, by=alice, number=3).row
    restore_revision(row=row, number=3, version=row.version, by=alice)
    columns = ("number", "undoes", "restores")
    known = list(Revision.objects.order_by("number").values_list(*columns))
    Revision.objects.update(undoes=None, restores=None)

    import_module("planner.migrations.0029_fill_undone_revisions").fill(apps, None)

    assert known[3:] == [(4, 2, None), (5, 4, None), (6, 3, None), (7, None, 3)]
    assert list(Revision.objects.order_by("number").values_list(*columns)) == known
