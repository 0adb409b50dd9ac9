"""Tests for importing VMs from a file or pasted rows, without JavaScript."""

import datetime
from dataclasses import replace

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.utils import timezone

from planner import models
from planner.engine.core.limits import MAX_VMS
from planner.engine.importers.vms.inventory import Inventory, SourceDisk, SourceNic, SourceVm
from planner.services.plans.saving import create_plan, save_plan
from planner.services.workload.vm_uploads import delete_old_imports, hold_inventory
from tests.support.builders import a_plan, a_vm
from tests.support.commands import ROOT
from tests.support.pages import form_data, markup
from tests.web.design.workload.importing import bring_in, stored, upload

pytestmark = pytest.mark.django_db

SMALL = ROOT / "tests/data/rvtools" / "rvtools-small-complete.xlsx"
DISKS = (SourceDisk("Hard disk 1", 80, "dynamic"), SourceDisk("Hard disk 2", 500, "dynamic"))


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=a_plan(), by=alice)


@pytest.fixture
def web(alice, sign_in):
    return sign_in(alice)


def held(row, user, *machines):
    inventory = Inventory("RVTools", machines)
    return hold_inventory(row=row, by=user, inventory=inventory, file_name="vms.xlsx")


def page_of(web, vm_import, query=""):
    return web.get(f"/plans/{vm_import.plan.code}/requirements/import-vms/{vm_import.code}/{query}")


def test_rvtools_workbook_import_adds_vms_to_plan(web, row):
    file = SimpleUploadedFile(SMALL.name, SMALL.read_bytes())
    page = upload(web, row, file=file)

    done = bring_in(web, page, power=["0", "1"])

    assert "3 VMs imported from rvtools-small-complete.xlsx." in done.text
    assert [(vm.name, vm.vcpus, vm.memory_gib) for vm in stored().vms] == [
        ("sample-web-01", 2, 8),
        ("sample-db-01", 4, 16),
        ("sample-archive-01", 2, 4),
    ]
    assert not models.VmImport.objects.exists()


def test_pasted_rows_update_existing_vms_and_add_new_ones(web, row, alice):
    plan = a_plan(vms=(a_vm("FS01", memory_gib=4),))
    save_plan(row=row, plan=plan, version=1, by=alice)

    bring_in(web, upload(web, row, rows="Name\tMemory (GiB)\nFS01\t8\nFS02\t16"))

    assert [(vm.name, vm.memory_gib) for vm in stored().vms] == [("FS01", 8), ("FS02", 16)]


@pytest.mark.parametrize(
    ("sent", "message"),
    [
        ({}, "Select a file, or paste rows below."),
        ({"rows": "hello"}, "No list of VMs was found in the file."),
        ({"file": SimpleUploadedFile("a.xlsx", b"")}, "The file is empty."),
    ],
    ids=["nothing", "no table", "empty file"],
)
def test_unreadable_import_shows_error_and_stores_nothing(web, row, sent, message):
    page = upload(web, row, **sent)

    assert "<title>Error: " in page.text
    assert message in page.text
    assert not models.VmImport.objects.exists()


def test_update_of_scope_keeps_other_clusters_out(web, row, alice):
    vms = [("A", "X", "on"), ("B", "X", "off"), ("C", "Y", "on")]
    upload = held(row, alice, *(SourceVm(2, n, cluster=c, power=p) for n, c, p in vms))
    bring_in(web, page_of(web, upload), clusters="0")

    web.post(f"/plans/{row.code}/requirements/existing/", {"version": 2, "off": "on"})

    assert [vm.name for vm in stored().vms] == ["A", "B"]


def test_selection_must_be_neither_empty_nor_beyond_the_limit(web, row, alice):
    vms = SourceVm(2, "A", cluster="X", count=MAX_VMS), SourceVm(3, "B", cluster="Y")
    page = page_of(web, held(row, alice, *vms))

    assert f"{MAX_VMS:,}" in bring_in(web, page).context["form"].non_field_errors()[0]
    assert bring_in(web, page, clusters=[]).context["form"].errors
    bring_in(web, page, clusters="1")
    assert bring_in(web, page_of(web, held(row, alice, *vms)), clusters="0").context["fault"]

    assert [vm.name for vm in stored().vms] == ["B"]


def test_preview_accounts_for_every_row_and_counts_incomplete_vms(web, row):
    rows = "Name,vCPUs,RAM GB,Disk GB,State\na,2,lots,80,on\n,,,90,\nb,2,8,70,off\n,,,60,\nTotal,4"

    shown = upload(web, row, rows=rows).context["shown"]

    assert [shown[e] for e in ("vm_rows", "disk_rows", "skipped_rows", "incomplete")] == [
        1,
        1,
        3,
        1,
    ]


def test_import_applies_cluster_selection_from_review_page(web, row, alice):
    vm_import = held(row, alice, SourceVm(2, "A", cluster="X"), SourceVm(3, "B", cluster="Y"))

    page = page_of(web, vm_import, "?chosen=1&clusters=1&leave_out=")
    bring_in(web, page)

    assert "Cluster not selected: X" in page.text
    assert [vm.name for vm in stored().vms] == ["B"]


@pytest.mark.parametrize("name", ["A", "ERP / Berlin"])
def test_reimport_preview_lists_changes_per_vm(web, row, alice, name):
    vm = SourceVm(2, name, key="1", memory_gib=8.0, disks=DISKS[:1])
    bring_in(web, page_of(web, held(row, alice, vm)))
    larger = (replace(DISKS[0], size_gib=100), DISKS[1])

    page = page_of(web, held(row, alice, replace(vm, memory_gib=16.0, disks=larger)))

    (line,) = page.context["shown"]["lines"]
    assert [remark.replace("\u202f", " ") for remark in line.remarks] == [
        "Memory changed from 8 GiB to 16 GiB",
        "Size (Hard disk 1) changed from 80 GiB to 100 GiB",
        "Added: Disk Hard disk 2; Size 500 GiB; Format VHDX; Type Dynamically expanding",
    ]


def test_vm_import_can_be_undone_and_repeated(web, row, alice):
    vm = SourceVm(2, "A", key="1", memory_gib=8.0)
    bring_in(web, page_of(web, held(row, alice, vm)))
    bring_in(web, page_of(web, held(row, alice, replace(vm, memory_gib=16.0))))

    version = models.Plan.objects.get().version
    web.post(f"/plans/{row.code}/undo/", {"version": version})
    undone = stored().vms[0].memory_gib
    bring_in(web, page_of(web, held(row, alice, replace(vm, memory_gib=32.0))))

    assert undone == 8
    assert stored().vms[0].memory_gib == 32


def test_colleague_gets_404_for_other_users_pending_import(row, alice, bob, sign_in):
    vm_import = held(row, alice, SourceVm(2, "A"))

    assert page_of(sign_in(bob), vm_import).status_code == 404


def test_pending_import_expires_after_one_day(web, row, alice):
    vm_import = held(row, alice, SourceVm(2, "A"))
    old = timezone.now() - datetime.timedelta(days=1, minutes=1)
    models.VmImport.objects.update(read_at=old)

    gone = page_of(web, vm_import).status_code
    hold_inventory(row=row, by=alice, inventory=Inventory("RVTools"), file_name="other.xlsx")
    delete_old_imports()

    assert gone == 404
    assert [each.file_name for each in models.VmImport.objects.all()] == ["other.xlsx"]


def test_review_page_for_8000_vms_stays_under_60_kb(web, row, alice):
    remark = "Memory of 8,100 MiB rounded up to 8 GiB"
    vms = (
        SourceVm(
            index,
            f"SRV-{index:05}",
            key=str(index),
            cluster=f"Cluster {index % 20}",
            vcpus=4,
            memory_gib=8.0,
            disks=DISKS,
            nics=(SourceNic("Network adapter 1", vlan=10),),
            remarks=(remark,),
        )
        for index in range(8000)
    )
    page = page_of(web, held(row, alice, *vms))

    assert "Import 8,000 VMs" in markup(page)
    assert len(markup(page).encode()) < 60_000
    assert page.text.count("<") - page.text.count("</") < 1500


def test_submitting_same_import_twice_creates_no_new_revision(web, row, alice):
    first = page_of(web, held(row, alice, SourceVm(2, "A", key="1")))
    bring_in(web, first)
    again = held(row, alice, SourceVm(2, "A", key="1"))

    refreshed = web.post(
        f"/plans/{row.code}/requirements/import-vms/{again.code}/",
        form_data(first, "apply"),
        follow=True,
    )
    done = bring_in(web, refreshed)

    assert (
        "No changes were made because the plan already contains all VMs from vms.xlsx." in done.text
    )
    assert [vm.name for vm in stored().vms] == ["A"]
    assert models.Plan.objects.get().version == 2


def test_vm_with_only_total_disk_size_gets_single_disk(web, row, alice):
    vm_import = held(row, alice, SourceVm(2, "A", together_gib=120.0))

    bring_in(web, page_of(web, vm_import))

    assert [disk.size_gib for disk in stored().vms[0].disks] == [120]


def test_preview_and_message_count_the_quantity_of_each_row(web, row, alice):
    vms = (SourceVm(row=2, name="db", vcpus=4), SourceVm(row=3, name="web", vcpus=2, count=4))
    page = page_of(web, held(row, alice, *vms))

    assert "5 VMs found" in page.text
    assert "Import 5 VMs" in markup(page)
    assert "5 VMs imported from" in bring_in(web, page).text
