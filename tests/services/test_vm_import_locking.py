"""Tests that importing thousands of VMs does not block other saves."""

from dataclasses import replace
from itertools import groupby

import pytest
from django.db import connection

from planner.engine.importers.vms.inventory import Inventory
from planner.models import ImportedVmValues, VmImport
from planner.services.plans import revision_storage, revisions, saving, searchable
from planner.services.plans.saving import create_plan, save_plan
from planner.services.plans.stored_plan import snapshot
from planner.services.workload import import_vms as vm_import
from planner.services.workload.vm_uploads import hold_inventory
from tests.support.builders import a_plan, a_vm, a_vm_disk

pytestmark = pytest.mark.django_db(transaction=True)


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=a_plan(), by=alice)


def vms(count):
    disks = (a_vm_disk("System", size_gib=60.0), a_vm_disk("Data", size_gib=100.0))
    return tuple(a_vm(f"VM{index:05}", memory_gib=8.0, disks=disks) for index in range(count))


@pytest.fixture
def import_vms(row, alice):
    """Return a function that imports the given VMs into the plan."""
    inventory = Inventory("RVTools", ())
    held = hold_inventory(row=row, by=alice, inventory=inventory, file_name="vms.xlsx")

    def work(machines):
        plan = replace(row.document, vms=machines)
        return vm_import.save_import(
            row=row,
            plan=plan,
            version=1,
            by=alice,
            summary="Imported",
            vm_import=held,
            import_history=(),
        ).row

    return work


@pytest.fixture
def upload_plan(team, alice):
    """Return a function that creates a plan with the given VMs."""
    return lambda machines: create_plan(team=team, plan=a_plan(vms=machines), by=alice)


@pytest.fixture
def events(monkeypatch):
    """Return a list that records the work that grows with the VMs, and whether it held a lock."""
    recorded = []

    def watch(module, name, event):
        function = getattr(module, name)

        def record(*args, **kwargs):
            recorded.append(f"{event} under lock" if connection.in_atomic_block else event)
            return function(*args, **kwargs)

        monkeypatch.setattr(module, name, record)

    watch(saving, "validate_and_normalize", "validate")
    watch(vm_import, "plan_to_store", "validate")
    watch(vm_import, "design_for_saving", "design")
    watch(revisions, "section_document", "serialize")
    watch(revision_storage, "store_section_documents", "write")
    watch(saving, "report_of", "check")
    return recorded


@pytest.mark.parametrize(
    ("way", "expected"),
    [
        ("import_vms", ["validate", "design", "serialize", "write under lock"]),
        ("upload_plan", ["validate", "serialize", "write under lock", "check"]),
    ],
)
def test_saving_many_vms_locks_database_only_to_write(request, monkeypatch, events, way, expected):
    monkeypatch.setattr(searchable, "MAX_INLINE_VMS", 2)
    save = request.getfixturevalue(way)
    events.clear()

    saved = save(vms(3))

    assert [event for event, _ in groupby(events)] == expected
    assert len(snapshot(saved).vms) == 3
    assert not saved.has_search_terms  # The worker writes them later.


def test_vm_import_keeps_changes_saved_concurrently(import_vms, row, alice, monkeypatch):
    pack = vm_import.pack_changed_sections

    def pack_while_somebody_saves(old, new):
        monkeypatch.setattr(vm_import, "pack_changed_sections", pack)
        noted = replace(row.document, notes="Meanwhile")
        save_plan(row=row, plan=noted, version=1, by=alice)
        return pack(old, new)

    monkeypatch.setattr(vm_import, "pack_changed_sections", pack_while_somebody_saves)
    saved = import_vms(vms(3))

    assert (saved.version, ImportedVmValues.objects.get().version) == (3, 3)
    assert (snapshot(saved).notes, len(snapshot(saved).vms)) == ("Meanwhile", 3)
    assert not VmImport.objects.exists()
