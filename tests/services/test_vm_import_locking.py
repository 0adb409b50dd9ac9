"""Tests that importing thousands of VMs does not block other saves."""

import time
from dataclasses import replace

import pytest
from django.db import connection

from planner.importers.vms.inventory import Inventory
from planner.models import ImportedVmValues, VmImport
from planner.services import import_vms as vm_import
from planner.services.plans.saving import create_plan, save_plan
from planner.services.plans.stored_plan import load_stored_plan, snapshot
from planner.services.vm_uploads import hold_inventory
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
        plan = replace(load_stored_plan(row), vms=machines)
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


class LongestTransaction:
    """A database execute wrapper that records the duration of the longest transaction.

    A lock lasts from the first statement of a transaction to its last, so this measures how long
    another process would wait. Timing a second writer thread instead would also count its wait for
    the interpreter lock.
    """

    def __init__(self):
        self.seconds = 0.0
        self.since = None

    def __call__(self, execute, sql, params, many, context):
        if not connection.in_atomic_block:
            self.since = None
            return execute(sql, params, many, context)
        self.since = self.since or time.perf_counter()
        result = execute(sql, params, many, context)
        self.seconds = max(self.seconds, time.perf_counter() - self.since)
        return result


@pytest.mark.slow
@pytest.mark.parametrize("way", ["import_vms", "upload_plan"])
def test_saving_10000_vms_locks_database_for_less_than_10_percent_of_total_time(request, way):
    work, machines, longest = request.getfixturevalue(way), vms(10_000), LongestTransaction()

    start = time.perf_counter()
    with connection.execute_wrapper(longest):
        made = work(machines)
    seconds = time.perf_counter() - start

    assert len(snapshot(made).vms) == 10_000
    assert 0 < longest.seconds < seconds / 10


def test_vm_import_keeps_changes_saved_concurrently(import_vms, row, alice, monkeypatch):
    pack = vm_import.pack_changed_sections

    def pack_while_somebody_saves(old, new):
        monkeypatch.setattr(vm_import, "pack_changed_sections", pack)
        noted = replace(load_stored_plan(row), notes="Meanwhile")
        save_plan(row=row, plan=noted, version=1, by=alice)
        return pack(old, new)

    monkeypatch.setattr(vm_import, "pack_changed_sections", pack_while_somebody_saves)
    saved = import_vms(vms(3))

    assert (saved.version, ImportedVmValues.objects.get().version) == (3, 3)
    assert (snapshot(saved).notes, len(snapshot(saved).vms)) == ("Meanwhile", 3)
    assert not VmImport.objects.exists()
