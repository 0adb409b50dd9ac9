"""Tests for migration planning, from importing an RVTools export to scheduling the waves."""

import io
from dataclasses import replace

import openpyxl
import pytest
from django.urls import reverse

from planner.engine.importers.vms.files import read_inventory
from planner.engine.offers.schema import Offer
from planner.engine.schema import Client
from planner.models import ImportedVmValues, Plan as PlanRow, VmImportJob
from planner.services.background.worker import run_batch
from planner.services.offers.migration import migration_for_offer
from planner.services.plans.saving import create_plan, save_plan
from planner.services.plans.stored_plan import snapshot
from planner.services.workload.moves import change_settings
from tests.support.builders import a_plan, a_vm
from tests.support.exports import OLD, rvtools, vm_row
from tests.support.pages import markup
from tests.support.previews import confirm
from tests.support.stored import now
from tests.support.vm_imports import add_export

pytestmark = pytest.mark.django_db
ROWS = (
    *(vm_row(f"web{at:02}") for at in range(12)),
    vm_row("erp", guest=OLD),
    vm_row("vcenter01"),
    vm_row("old", power="poweredOff", mib=16384),
    vm_row("golden", template=True),
)
EXPORT = rvtools(ROWS)


@pytest.fixture
def row(team, alice, vm_lists_here):
    plan = create_plan(team=team, plan=a_plan(), by=alice)
    return add_export(row=plan, by=alice, inventory=read_inventory(EXPORT), file_name="a.xlsx")


@pytest.fixture
def web(sign_in, alice):
    return sign_in(alice)


def address(row, name):
    return reverse(f"plan-{name}", args=[row.code])


def test_build_steps_include_migration_only_after_vm_import(web, row, team, alice):
    """This applies to the progress page, the build workbook and the build plan."""
    typed_vms = tuple(replace(vm, source=None) for vm in snapshot(row).vms)
    new = create_plan(team=team, plan=replace(a_plan(), vms=typed_vms), by=alice)

    for each, moves in ((row, True), (new, False)):
        page = web.get(address(each, "steps"))
        book = web.get(address(each, "build-workbook")).content
        sheets = openpyxl.load_workbook(io.BytesIO(book))
        steps = str([cell.value for line in sheets["Build steps"] for cell in line])
        assert ("Wave 1: pilot" in page.text) is moves
        assert ("Wave 1: pilot" in steps) is moves


def names(row):
    return {vm.name for vm in snapshot(PlanRow.objects.get(pk=row.pk)).vms}


def test_checkboxes_control_whether_powered_off_vms_and_vcenter_vm_are_included_in_plan(
    web, team, alice
):
    older = create_plan(team=team, plan=a_plan(scenario="vmware_migration"), by=alice)
    row = add_export(row=older, by=alice, inventory=read_inventory(EXPORT), file_name="a.xlsx")
    page = web.get(address(row, "workload-existing"))
    assert "14 VMs to migrate (1 blocked)" in markup(page)
    assert {each.why for each in page.context["existing"].left_out} == {"Powered off", "Template"}
    assert [(each.name, each.billed) for each in page.context["clusters"]] == [("Old", 64)]
    counted = names(row)
    assert "old" not in counted

    web.post(address(row, "workload-existing"), {"version": row.version, "off": "on"})

    assert names(row) == counted - {"vcenter01"} | {"old"}
    version = PlanRow.objects.get(pk=row.pk).version
    page = web.post(
        address(row, "workload-existing"), {"version": version, "own": "on"}, follow=True
    )
    assert names(row) == counted
    assert ImportedVmValues.objects.filter(plan=row).count() == 3
    assert "The scope now includes 14 VMs." in page.text


def test_manually_resized_powered_off_vm_stays_in_plan_when_powered_off_vms_are_excluded(
    web, row, alice
):
    web.post(address(row, "workload-existing"), {"version": row.version, "own": "on", "off": "on"})
    held = PlanRow.objects.get(pk=row.pk)
    plan = snapshot(held)
    vms = tuple(replace(vm, memory_gib=24) if vm.name == "old" else vm for vm in plan.vms)
    held = save_plan(row=held, plan=replace(plan, vms=vms), version=held.version, by=alice)

    web.post(address(row, "workload-existing"), {"version": held.version, "own": "on"})

    assert "old" in names(row)


def test_migration_issue_can_be_assigned_to_owner(web, row):
    sent = {"obstacle": "old_guest-2003", "owner": " Server  team "}

    page = web.post(address(row, "workload-existing"), sent, follow=True)

    (blocker,) = [e for e in page.context["obstacles"] if e.level[0] == "blocker"]
    assert (blocker.found.title, blocker.owner) == ("Windows Server 2003", "Server team")


def test_blocked_vms_move_last_and_vcenter_is_in_no_wave(web, row):
    page = web.get(address(row, "waves"))

    waves = [wave.work for wave in page.context["waves"]]
    assert (waves[-1].vms, waves[-1].is_blocked) == (("erp",), True)
    assert not any("vcenter01" in wave.vms for wave in waves)
    assert "1 wave is blocked" in page.text
    book = web.get(address(row, "waves-workbook"))
    assert book["Content-Disposition"] == 'attachment; filename="waves.xlsx"'


def test_wave_workbook_upload_stores_only_changed_applications(web, row):
    """An application is a group of VMs that migrate together.

    The upload moves two VMs from an automatically suggested application to a new one. Only those
    two applications are stored, and the others remain suggestions.
    """
    book = openpyxl.load_workbook(io.BytesIO(web.get(address(row, "waves-workbook")).content))
    headers, *lines = book["VMs"].iter_rows()
    columns = {cell.value: column for column, cell in enumerate(headers)}
    for line in lines:
        if line[columns["VM"]].value in ("web00", "web01"):
            line[columns["Application"]].value = "Intranet"
            line[columns["Criticality"]].value = "high"
    file = io.BytesIO()
    book.save(file)
    file.seek(0)
    file.name = "waves.xlsx"

    page = confirm(web, web.post(address(row, "waves"), {"rows": "", "file": file}))

    assert "list was imported with changes to 2 applications." in page.text
    applications = {entry.name: entry for entry in now(row).migration.applications}
    assert applications.keys() == {"Intranet", "web"}
    assert set(applications["Intranet"].vms) == {"web00", "web01"}
    assert applications["Intranet"].criticality == "high"
    assert len(applications["web"].vms) == 10


def test_pasted_vm_to_application_list_reports_unknown_vms_and_missing_column(web, row):
    sent = {"rows": "VM,Application\nweb02,Shop\nweb99,Shop\n"}

    page = web.post(address(row, "waves"), sent, follow=True)

    assert "not part of the migration: web99." in page.text
    page = web.post(address(row, "waves"), {"rows": "VM,Owner\nweb02,Ann\n"})
    error = (
        "Row 1: the Application column is missing. The list needs columns named “VM” and "
        "“Application”."
    )
    assert page.context["list_form"].errors == {"rows": [error]}


def test_workload_can_be_entered_as_totals_without_vm_list(web, team, alice):
    row = create_plan(team=team, plan=a_plan(), by=alice)
    sent = {"version": 1, "vms": "60", "windows_vms": "54", "vcpus": "180", "memory_gib": "720"}
    wrong = web.post(address(row, "workload-totals"), {**sent, "windows_vms": "61"})
    assert "This value cannot exceed the total for all VMs (60)" in wrong.text

    page = web.post(address(row, "workload-totals"), sent, follow=True)

    work = page.context["overview"].work
    assert (work.vms, work.vcpus, work.memory_gib) == (60, 180, 720)
    assert work.windows_guests == 54


def test_plan_is_created_from_rvtools_export_by_worker(web, team, monkeypatch):
    monkeypatch.setattr("planner.services.workload.vm_uploads.MAX_BYTES_AT_ONCE", 0)
    file = io.BytesIO(EXPORT)
    file.name = "rvtools.xlsx"
    sent = {"client": "Contoso", "file": file, "team": team.pk}

    page = web.post(reverse("plan-from-export"), sent, follow=True)
    assert "The result will open automatically" in page.text
    run_batch()
    page = web.get(page.request["PATH_INFO"], follow=True)
    assert "Columns used" in page.text
    assert page.context["plan"].vms == ()
    page = web.post(page.request["PATH_INFO"], {"version": 1}, follow=True)

    assert "13 VMs to migrate" in markup(page)
    assert page.context["plan"].client.name == "Contoso"
    assert page.context["plan"].is_vmware_migration
    assert page.context["row"].unvisited_steps[:2] == ["nodes", "storage"]
    wizard = reverse("plan-wizard", args=[page.context["row"].code, "nodes"])
    assert page.text.index(f'href="{wizard}"') < page.text.index('class="squares"')
    assert web.get(wizard).status_code == 200


def test_export_upload_takes_client_name_from_address(web, team):
    page = web.get(reverse("plan-from-export", query={"client": "Smith & Sons"}))

    assert 'value="Smith &amp; Sons"' in page.text


def test_truncated_export_shows_reason_and_leaves_plan_unchanged(web, team, alice):
    row = create_plan(team=team, plan=a_plan(), by=alice)
    file = io.BytesIO(EXPORT[:2000])
    file.name = "cut.xlsx"

    page = web.post(address(row, "workload-import") + "?from=existing", {"file": file}, follow=True)
    run_batch()
    page = web.get(page.request["PATH_INFO"])

    assert VmImportJob.objects.get().reason in page.text
    assert address(row, "workload-existing") in page.text
    assert PlanRow.objects.get(pk=row.pk).version == 1


def test_changing_client_hides_previous_clients_vm_import(web, row, alice):
    change_settings(row, lambda settings: settings)
    for name in ("Contoso", "Fabrikam"):
        held = PlanRow.objects.get(pk=row.pk)
        plan = replace(snapshot(held), client=Client(name=name))
        save_plan(row=held, plan=plan, version=held.version, by=alice)

    page = web.get(address(row, "workload-existing"))

    assert page.context["rows"] == 0
    assert migration_for_offer(PlanRow.objects.get(pk=row.pk), Offer()) is None


def test_calendar_without_waves_is_not_downloaded(web, team, alice):
    empty = create_plan(team=team, plan=a_plan(), by=alice)

    page = web.get(address(empty, "waves-calendar"), follow=True)

    assert "There are no tasks to add to a calendar yet." in page.text


@pytest.mark.parametrize("scenario", [None, "existing_cluster"])
def test_downloads_of_a_plan_that_is_no_migration_still_have_waves(web, team, alice, scenario):
    row = create_plan(team=team, plan=a_plan(scenario=scenario, vms=(a_vm("Wiki"),)), by=alice)

    response = web.get(address(row, "waves-calendar"))

    assert response["Content-Type"].startswith("text/calendar")
    assert "Wiki" in response.text
