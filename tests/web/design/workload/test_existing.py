"""Tests for the current environment: its imported VMs, and physical servers that are added."""

from dataclasses import replace

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from planner.engine.importers.vms.inventory import Inventory, SourceVm
from planner.engine.vmware.existing_vms import CountRules
from planner.models import Plan as PlanRow
from planner.services.plans.merging import FaultyPlanError
from planner.services.plans.saving import ClosedOptionError, create_plan
from planner.services.plans.stored_plan import snapshot
from planner.services.workload.import_vms import add_physical_servers
from planner.services.workload.moves import change_settings, stored_move
from tests.support.builders import a_plan, a_vm
from tests.support.previews import confirm
from tests.support.projects import a_bare_project, accept, plans_of, release
from tests.support.vm_imports import add_export

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("vm_lists_here")]
EXPORT = Inventory("RVTools", (SourceVm(row=2, name="web", vcpus=2, memory_gib=8),))
ROWS = (
    "Name,Cores,Memory (GiB),Disks in use (GiB),OS,CPU peak %\nfs1,16,64,900,Windows Server 2016,40"
)


@pytest.fixture
def row(team, alice):
    row = create_plan(team=team, plan=a_plan(), by=alice)
    return add_export(row=row, by=alice, inventory=EXPORT, file_name="a.csv")


def enter(web, row, rows):
    sent = {"rows": rows, "version": row.version}
    return web.post(f"/plans/{row.code}/requirements/existing/physical/", sent, follow=True)


def test_physical_server_is_added_as_vm_with_disk2vhd_hint(web, row, alice):
    page = confirm(web, enter(web, row, ROWS))

    server = snapshot(PlanRow.objects.get()).vms[-1]
    assert (server.name, server.vcpus, server.memory_gib) == ("fs1", 16, 64)
    assert sum(disk.size_gib for disk in server.disks) == 900
    assert "1 physical server added as a VM." in page.text
    assert "restore it to a new VM" in page.text
    assert "Information missing from the export" in page.text

    add_export(row=PlanRow.objects.get(), by=alice, inventory=EXPORT, file_name="b.csv")
    kept = stored_move(row).inventory.machines
    assert [(vm.row, vm.name, vm.traits) for vm in kept] == [
        (2, "web", ()),
        (3, "fs1", ("physical",)),
    ]


def test_physical_servers_are_not_stored_when_plan_save_fails(row, alice):
    server = SourceVm(row=1, name="fs1", vcpus=16, memory_gib=64)
    faulty = replace(snapshot(row), vms=(a_vm("web", owners=("HV99",)),))
    given = {"version": row.version, "by": alice, "summary": "", "servers": (server,)}

    with pytest.raises(FaultyPlanError):
        add_physical_servers(row=row, plan=faulty, **given)

    assert stored_move(row).inventory.machines == EXPORT.machines


def test_vm_export_is_not_stored_when_plan_save_fails(team, alice):
    """The stored export must remain the one that the plan's VMs came from."""
    project = a_bare_project(team, alice)
    add_export(row=project["A"], by=alice, inventory=EXPORT, file_name="a.csv")
    accept(release(project["A"], alice), alice, "B")
    more = Inventory("RVTools", (SourceVm(row=2, name="db", vcpus=4, memory_gib=16),))

    with pytest.raises(ClosedOptionError):
        add_export(row=plans_of(project["A"])["A"], by=alice, inventory=more, file_name="b.csv")

    stored = stored_move(project["A"])
    assert (stored.file_name, stored.inventory.machines) == ("a.csv", EXPORT.machines)


@pytest.mark.parametrize(
    ("rows", "said"),
    [
        (
            "Name,Cores,Memory (GiB)\n",
            "Enter at least one server below the header row, or select a file.",
        ),
        ("fs1,16,64\nfs2,8,32", "The list has no header row."),
    ],
)
def test_unreadable_server_rows_show_error_and_add_no_vm(web, row, rows, said):
    page = enter(web, row, rows)

    assert said in page.text
    assert len(snapshot(PlanRow.objects.get()).vms) == 1


def test_migration_readiness_is_not_reported_as_clear_without_an_import(web, team, alice):
    vm = a_vm("web", guest_os="Windows Server 2022", generation=2)
    row = create_plan(team=team, plan=a_plan(vms=(vm,)), by=alice)

    page = web.get(f"/plans/{row.code}/requirements/existing/").text

    assert "Migration readiness has not been checked" in page
    assert "No migration issues" not in page
    assert "No known issues" not in page
    assert "sq-ready" not in page
    assert "to migrate" not in page
    assert "Import an inventory file" in page.partition('id="obstacles"')[2]


def test_physical_servers_are_previewed_with_remarks_before_saving(web, row):
    rows = b"Name,CPUs,Cores,RAM GB,Disk GB,Owner\nnas,2,24,lots,500,Ann\n"
    sent = {"file": SimpleUploadedFile("racks.csv", rows), "version": row.version}

    preview = web.post(f"/plans/{row.code}/requirements/existing/physical/", sent)

    report = preview.context["preview"].report
    assert report.ignored == ("CPUs", "Owner")
    assert any(each.row == 2 and "lots" in each.text for each in report.remarks)
    assert PlanRow.objects.get().version == row.version
    confirm(web, preview)
    server = snapshot(PlanRow.objects.get()).vms[-1]
    assert (server.name, server.vcpus) == ("nas", 24)


def test_only_appliances_in_the_imported_clusters_are_offered(web, team, alice):
    row = create_plan(team=team, plan=a_plan(scenario="vmware_migration"), by=alice)
    vms = tuple(replace(EXPORT.machines[0], name=f"vcenter-{e}", cluster=e) for e in "12")
    row = add_export(row=row, by=alice, inventory=Inventory("RVTools", vms), file_name="b.csv")
    change_settings(row, lambda now: replace(now, count=CountRules(other_clusters=("2",))))

    page = web.get(f"/plans/{row.code}/requirements/existing/")

    assert [vm.name for vm in page.context["own"]] == ["vcenter-1"]
