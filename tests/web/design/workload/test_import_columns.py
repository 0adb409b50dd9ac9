"""Tests for assigning the columns of a VM list in the importer, without JavaScript."""

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from planner.models import Membership, Team, VmImport, VmImportJob, VmListColumns
from planner.services.plans.saving import create_plan
from planner.services.workload.moves import stored_move
from tests.importers.vms.uploads import UPLOADS
from tests.support.builders import a_plan
from tests.support.pages import form_data
from tests.web.design.workload.importing import bring_in, stored, upload

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("vm_lists_here")]

ROWS = "Kone;Ytimet;Muisti;Levy;Salasana\nerp;4;512;90;secret"
COLUMNS = {
    "meaning_0_0": "name",
    "meaning_0_1": "vcpus",
    "meaning_0_2": "memory_gib",
    "unit_0_2": "MiB",
    "meaning_0_3": "disks.together_gib",
}


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=a_plan(), by=alice)


@pytest.fixture
def web(alice, sign_in):
    return sign_in(alice)


def memory(page):
    return [vm.memory_gib for vm in page.context["inventory"].machines]


def test_list_with_unknown_headers_is_imported_and_its_file_is_deleted(web, row):
    bring_in(web, bring_in(web, upload(web, row, rows=ROWS), **COLUMNS))

    (vm,) = stored().vms
    assert (vm.name, vm.vcpus, vm.memory_gib, vm.disks[0].size_gib) == ("erp", 4, 0.5, 90)
    assert "secret" not in repr(stored_move(row).inventory)
    assert not VmImport.objects.exists()
    assert not any(job.content for job in VmImportJob.objects.all())


def test_columns_are_remembered_only_for_the_team_until_reset(web, row, bob, sign_in):
    bring_in(web, upload(web, row, rows=ROWS), **COLUMNS)
    other = Team.objects.create(name="Other")
    Membership.objects.create(team=other, user=bob, role="owner")
    bobs = sign_in(bob)

    page = upload(bobs, row, rows=ROWS.replace("512", "256"))

    assert memory(page) == [0.25]
    assert memory(upload(bobs, create_plan(team=other, plan=a_plan(), by=bob), rows=ROWS)) == []
    assert memory(bring_in(bobs, page, detect="")) == []
    assert not VmListColumns.objects.exists()


def test_guest_neither_uses_nor_changes_the_columns_of_the_team(web, row, bob, sign_in):
    bring_in(web, upload(web, row, rows=ROWS), **COLUMNS)
    remembered = VmListColumns.objects.get().columns
    Membership.objects.filter(user=bob).delete()
    row.guests.create(user=bob, role="editor")
    guest = sign_in(bob)

    page = upload(guest, row, rows=ROWS)

    assert memory(page) == []
    assert memory(bring_in(guest, page, **COLUMNS | {"unit_0_2": "GiB"})) == [512]
    assert VmListColumns.objects.get().columns == remembered


def test_changed_unit_is_previewed_with_the_same_clusters_before_the_import(web, row):
    page = upload(web, row, rows="Name,RAM GB,Cluster\na,512,X\nb,256,Y")

    page = bring_in(web, page, unit_0_1="MiB", clusters="1")

    assert (memory(page), stored().vms) == ([0.5, 0.25], ())
    assert form_data(page, "apply")["clusters"] == ["1"]


def test_unusable_columns_are_refused_and_stay_on_the_page(web, row):
    page = upload(web, row, rows=ROWS)

    for wrong in ({"meaning_0_0": ""}, *({"meaning_0_1": e} for e in ("name", "sockets", "x"))):
        refused = bring_in(web, page, **COLUMNS | wrong)

        assert refused.context["columns"].errors
        assert form_data(refused, "apply")["unit_0_2"] == ["MiB"]
    assert not VmListColumns.objects.exists()


def test_ignored_size_has_a_warning_beside_the_totals_until_it_is_assigned(web, row):
    warning = "“Archive GB” column was ignored"
    page = upload(web, row, rows="Name,vCPUs,RAM GB,Disk GB,Archive GB\nerp,4,16,90,700")
    totals, rest = page.text.split('id="choices"')

    assert warning in totals
    assert warning not in rest
    assert warning not in bring_in(web, page, meaning_0_4="disks.size_gib").text


@pytest.mark.parametrize("kind", ["sheets", "exports"])
def test_skipped_list_is_previewed_first_and_reaches_neither_plan_nor_migration(web, row, kind):
    page = upload(web, row, file=[SimpleUploadedFile("vms.xlsx", file) for file in UPLOADS[kind]])
    old, current = page.context["sheets"].fields
    assert "disagree" in page.text
    for wrong in ("skipped", "other"):
        assert bring_in(web, page, **{old: "skipped", current: wrong}).context["sheets"].errors

    page = bring_in(web, page, **{old: "skipped"})
    assert (page.context["found"], stored().vms) == (3, ())
    bring_in(web, bring_in(web, page, detect=""))

    assert [vm.memory_gib for vm in stored().vms] == [8, 48, 4]
    assert stored_move(row).inventory.vm_count == 3


def test_unread_file_is_imported_once_it_has_a_role_and_columns(web, row):
    files = {
        "bonn.csv": b"Name,vCPUs,RAM GB\nWEB01,2,8",
        "hosts.csv": b"Name,Cores,RAM GB\nNODE1,24,384",
        "ulm.csv": b"Thing,Brains,Room\nCAD01,4,32",
    }
    page = upload(web, row, file=[SimpleUploadedFile(*file) for file in files.items()])
    bonn, _, ulm = page.context["sheets"].fields
    assert page.context["found"] == 1
    assert "“ulm.csv” was not read" in page.text
    assert bring_in(web, page, **{bonn: "hosts"}).context["sheets"].errors

    page = bring_in(web, page, **{bonn: "skipped", ulm: "vms"})
    page = bring_in(web, page, meaning_2_0="name", meaning_2_1="vcpus", meaning_2_2="memory_gib")
    assert page.context["inventory"].warnings == ()
    bring_in(web, page)

    assert [(vm.name, vm.memory_gib) for vm in stored().vms] == [("CAD01", 32)]
