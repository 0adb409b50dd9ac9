"""Tests for how a migration's data reaches a project's other options and clusters."""

from dataclasses import replace

import pytest

from planner.engine.importers.vms.inventory import Inventory, SourceHost, SourceVm
from planner.engine.schema import (
    Application,
    ClosedDates,
    FixedWave,
    MaintenanceWindow,
    MigrationChoices,
    OwnWork,
)
from planner.services.plans.saving import create_plan
from planner.services.workload.clusters import create_clusters
from tests.support.builders import a_plan
from tests.support.projects import a_bare_project, save
from tests.support.stored import now
from tests.support.vm_imports import add_export

pytestmark = pytest.mark.django_db

CALENDAR = OwnWork(
    window=MaintenanceWindow(days=("saturday",), starts="08:00", hours=10),
    closed=(ClosedDates(name="Stocktaking", first_day="2027-03-01"),),
    holidays="DE-BY",
)


def import_vms(row, by, used_gib=10):
    places = {"ERP1": "North", "ERP2": "North", "WEB1": "South"}
    sizes = {"vcpus": 2, "memory_gib": 4, "used_gib": used_gib}
    vms = tuple(
        SourceVm(number, name, cluster=place, host=f"{place}-1", **sizes)
        for number, (name, place) in enumerate(places.items(), 2)
    )
    hosts = tuple(SourceHost(name, name[:5]) for name in ("North-1", "South-1", "South-2"))
    inventory = Inventory("RVTools", vms, hosts=hosts)
    return add_export(row=row, by=by, inventory=inventory, file_name="vms.xlsx")


def test_imports_reach_the_other_option(team, alice):
    rows = a_bare_project(team, alice)

    import_vms(import_vms(rows["A"], alice), alice, used_gib=25)

    other = now(rows["B"])
    assert [vm.source.used_gib for vm in other.vms] == [25, 25, 25]
    assert len(other.migration.hosts) == 3


def test_choices_and_calendar_are_shared_but_not_what_depends_on_the_hardware(team, alice):
    rows = a_bare_project(team, alice, scenario="vmware_migration")
    own = MigrationChoices(rollback_days=30)
    save(rows["B"], alice, lambda plan: replace(plan, migration=own), all_options=False)
    work = replace(CALENDAR, copy_gb_per_hour=90, waves=(FixedWave(name="pilot"),))
    choices = MigrationChoices(method="wac")

    save(rows["A"], alice, lambda plan: replace(plan, migration=choices, work=work))

    other = now(rows["B"])
    assert (other.work, other.migration) == (CALENDAR, replace(own, method="wac"))


def test_split_divides_hosts_applications_and_waves(team, alice):
    pilot = FixedWave(name="pilot", vms=("ERP1", "web1"), not_before="2027-04-03")
    second = FixedWave(name="wave-2", vms=("ERP2",))
    erp = Application(name="ERP", vms=("erp*",))
    row = import_vms(create_plan(team=team, plan=a_plan(), by=alice), alice)
    choices = replace(now(row).migration, method="wac", applications=(erp,))
    work = replace(CALENDAR, waves=(pilot, second))
    row = save(row, alice, lambda plan: replace(plan, migration=choices, work=work))

    north, south = map(now, create_clusters(row=row, plan=now(row), by=alice))

    assert north.work == replace(CALENDAR, waves=(replace(pilot, vms=("ERP1",)), second))
    assert south.work == replace(CALENDAR, waves=(replace(pilot, vms=("web1",)),))
    assert north.migration == replace(choices, hosts=choices.hosts[:1])
    assert south.migration == replace(choices, hosts=choices.hosts[1:], applications=())
