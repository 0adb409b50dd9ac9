"""Tests that guests cannot see or change a former client's data after a client change."""

from dataclasses import replace

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse

from planner.engine import plan_json
from planner.engine.core.paths import with_value
from planner.engine.importers.vms.files import read_inventory
from planner.engine.schema import Client
from planner.engine.validation.report_files.reader import report_from_file
from planner.models import Action, Guest, Plan as PlanRow, Role
from planner.services import approval
from planner.services.build import build_records, cluster_reports, validation
from planner.services.clients.client_choice import ClientChange
from planner.services.clients.client_periods import confirm_same_client
from planner.services.permissions import authorize
from planner.services.plans.copying import duplicate_plan
from planner.services.plans.saving import create_plan, save_plan
from planner.services.plans.split import split_plan
from planner.services.workload import moves
from planner.services.workload.import_vms import imported_vms
from planner.web.parts.plan_access import may_see_revision
from tests.support.cluster_reports import report_bytes
from tests.support.validation_reports import DATA, REPORT
from tests.support.vm_imports import add_export
from tests.web.build.logs import NODE, PLAN, a_line, a_record, a_step, upload

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("cluster_reports_here")]


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=replace(PLAN, client=Client(name="Contoso")), by=alice)


@pytest.fixture
def change_client(row, alice, mallory):
    """Return a function that gives the plan to another client and adds Mallory as a guest."""

    def change(role=Role.EDITOR):
        plan = replace(row.document, client=Client(name="Globex"))
        save_plan(row=row, plan=plan, version=row.version, by=alice)
        row.refresh_from_db()
        Guest.objects.create(plan=row, user=mallory, role=role)

    return change


def plan_url(name, row):
    return reverse(name, args=[row.code])


def upload_log(web, row):
    """Upload a build log for the current revision, always with the same file name and step."""
    line = a_line(row, a_step(), Plan=plan_json.fingerprint_of(row.digests))
    return upload(web, row, a_record(line))


def logged_revisions(row):
    return sorted(row.step_records.values_list("plan_version", flat=True))


def test_guest_cannot_remove_former_clients_build_log(row, change_client, sign_in, alice, mallory):
    upload_log(sign_in(alice), row)
    change_client()

    sent = {"remove_file": f"record-{NODE}.csv"}
    page = sign_in(mallory).post(plan_url("plan-steps-tick", row), sent, follow=True)

    assert logged_revisions(row) == [1]
    assert "Nothing was removed" in page.text


def test_new_clients_build_log_is_stored_and_removed_separately(
    row, change_client, sign_in, alice, mallory, monkeypatch
):
    monkeypatch.setattr(build_records, "MAX_LINES", 1)
    upload_log(sign_in(alice), row)
    change_client()
    web = sign_in(mallory)

    upload_log(web, row)
    assert logged_revisions(row) == [1, 2]

    web.post(plan_url("plan-steps-tick", row), {"remove_file": f"record-{NODE}.csv"})
    assert logged_revisions(row) == [1]


def test_new_cluster_reports_do_not_evict_former_clients_reports(
    row, change_client, alice, mallory, monkeypatch
):
    monkeypatch.setattr(cluster_reports, "MAX_REPORTS", 1)

    def send(month, by):
        data = report_bytes(PLAN, at=f"2026-{month}-01T12:00:00Z")
        cluster_reports.store_cluster_report(row=row, data=data, file_name=month, by=by)

    send("01", alice)
    change_client()
    send("02", mallory)
    send("03", mallory)

    assert [each.file_name for each in row.cluster_reports.all()] == ["03", "01"]


@pytest.mark.everyday
def test_former_clients_cluster_report_is_not_returned_to_guest(
    row,
    change_client,
    alice,
    mallory,
    ask,
):
    data = report_bytes(PLAN)
    former, _ = cluster_reports.store_cluster_report(
        row=row, data=data, file_name="a.json", by=alice
    )
    change_client()
    address = f"plans/{row.code}/cluster-reports/"

    refused = ask(mallory, "POST", address, data.decode())

    assert (refused.status_code, refused.json()["detail"]) == (422, validation.ONLY_FOR_TEAM)
    assert ask(alice, "POST", address, data.decode()).json()["code"] == str(former.code)


def test_former_clients_validation_report_is_not_returned_to_guest(
    row, change_client, sign_in, alice, mallory
):
    report = report_from_file(DATA)
    validation.store_validation_report(
        row=row, data=DATA, file_name="a.htm", report=report, by=alice
    )
    change_client()

    sent = {"file": SimpleUploadedFile("b.htm", DATA)}
    page = sign_in(mallory).post(plan_url("plan-validation", row), sent)

    assert validation.ONLY_FOR_TEAM in page.text


@pytest.mark.everyday
def test_former_clients_validation_reports_do_not_count_toward_limit(
    row, change_client, alice, mallory, monkeypatch
):
    monkeypatch.setattr(validation, "MAX_FILES", 1)
    validation.store_validation_report(
        row=row, data=b"1", file_name="a.htm", report=REPORT, by=alice
    )
    change_client()

    validation.store_validation_report(
        row=row, data=b"2", file_name="b.htm", report=REPORT, by=mallory
    )

    assert row.validation_files.count() == 2


def test_overview_hides_former_clients_report_results_from_guest(
    row, change_client, sign_in, alice, mallory
):
    validation.store_validation_report(
        row=row, data=b"1", file_name="a.htm", report=REPORT, by=alice
    )
    cluster_reports.store_cluster_report(
        row=row, data=report_bytes(PLAN), file_name="a.json", by=alice
    )
    results = ("1 validation test failed", "Running cluster:")
    before = sign_in(alice).get(plan_url("plan", row)).text
    change_client()

    after = sign_in(mallory).get(plan_url("plan", row)).text

    assert [each in before for each in results] == [True, True]
    assert [each in after for each in results] == [False, False]


@pytest.mark.everyday
def test_former_clients_approval_request_is_hidden_from_guest_reviewer(
    row, change_client, sign_in, alice, mallory
):
    approval.request_review(row=row, by=alice, reviewers=[mallory], note="For Contoso")
    change_client(Role.REVIEWER)

    sent = {"answer": "approved", "version": row.version}
    answer = sign_in(mallory).post(plan_url("plan-proposal-send-answer", row), sent)

    assert (answer.status_code, row.reviews.get().answer) == (404, "")
    assert not approval.reviews_waiting_for(mallory).exists()


def test_team_member_but_not_guest_can_replace_approval_request_made_for_former_client(
    row,
    change_client,
    sign_in,
    alice,
    bob,
    mallory,
    ask,
):
    approval.request_review(row=row, by=bob, reviewers=[alice], note="For Contoso")
    change_client()
    request = ("POST", f"plans/{row.code}/reviews/", {"reviewers": [alice.email]})

    page = sign_in(mallory).post(plan_url("plan-proposal-send", row), {"reviewers": [alice.pk]})
    refused = ask(mallory, *request)

    assert row.reviews.get().note == "For Contoso"
    assert "Alice already has a pending approval request" in page.text
    assert "Alice already has a pending approval request" in refused.json()["faults"][0]["message"]
    assert ask(bob, *request).status_code == 201
    assert row.reviews.get().revision.number == 2


@pytest.mark.everyday
def test_former_clients_guest_loses_every_permission(
    row, change_client, mallory, django_user_model
):
    former = django_user_model.objects.create(email="guest@contoso.example")
    Guest.objects.create(plan=row, user=former, role=Role.EDITOR)
    assert row in PlanRow.objects.allowed(former, Action.EDIT)

    change_client()

    assert [action for action in Action if PlanRow.objects.allowed(former, action)] == []
    assert PlanRow.objects.with_roles_of(former).get(pk=row.pk).role is None
    assert row in PlanRow.objects.allowed(mallory, Action.EDIT)


def import_inventory(row, user, name):
    """Import an inventory file with one VM, and return the plan's migration data."""
    inventory = read_inventory(f"VM,CPUs,Memory,Powerstate\n{name},2,4096,poweredOn\n".encode())
    add_export(row=row, by=user, inventory=inventory, file_name=f"{name}.csv")
    row.refresh_from_db()
    return moves.stored_move(row)


def test_guests_import_keeps_former_clients_inventory_file(row, change_client, alice, mallory):
    original = import_inventory(row, alice, "erp")
    change_client()

    current = import_inventory(row, mallory, "shop")
    former = split_plan(row=row, by=alice)

    assert [each.name for each in current.inventory.machines] == ["shop"]
    assert moves.stored_move(former) == original
    assert moves.stored_move(PlanRow.objects.get(pk=row.pk)) == current


def test_saving_migration_settings_keeps_former_clients_inventory_file(row, change_client, alice):
    original = import_inventory(row, alice, "erp")
    change_client()

    moves.change_settings(row, lambda settings: settings)
    assert not moves.has_export(row)

    confirm_same_client(row=row, by=alice)
    row.refresh_from_db()
    assert moves.stored_move(row).inventory == original.inventory
    assert import_inventory(row, alice, "shop").file_name == "shop.csv"


def test_copy_remembers_imported_values_only_for_the_same_client(row, change_client, alice):
    def remembered(**options):
        copy = duplicate_plan(row=row, by=alice, with_vms=True, **options)
        return [each.name for each in imported_vms(copy, copy.document)]

    import_inventory(row, alice, "erp")
    assert remembered(same_client=True) == ["erp"]
    assert remembered(same_client=True, revision=1) == remembered(same_client=False) == []

    change_client()
    assert remembered(same_client=True) == []


@pytest.mark.everyday
def test_renamed_former_client_is_listed_once(row, change_client, sign_in, alice):
    renamed = replace(row.document, client=Client(name="Fabrikam"))
    save_plan(row=row, plan=renamed, version=1, by=alice, client_change=ClientChange.RENAME)
    row.refresh_from_db()
    change_client()

    (names,) = sign_in(alice).get(reverse("team-clients", args=[row.team_id])).context["former"]

    assert [each.name for each in names] == ["Fabrikam", "Contoso"]


@pytest.mark.everyday
def test_guest_sees_exactly_the_revisions_since_the_change(row, change_client, alice, mallory):
    change_client()
    later = with_value(replace(PLAN, client=Client(name="Globex")), "nodes/*/memory_gib", 768)
    save_plan(row=row, plan=later, version=row.version, by=alice)

    for user, expected in ((mallory, [2, 3]), (alice, [1, 2, 3])):
        opened = authorize(user, row.code, Action.READ)
        assert [number for number in range(5) if may_see_revision(opened, number)] == expected
