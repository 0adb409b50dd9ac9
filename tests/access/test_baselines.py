"""An option's baseline gives away neither what was written in Today nor another client's data."""

import io
import zipfile
import zlib
from dataclasses import replace
from functools import cache

import pytest
from django.urls import reverse
from django.utils import timezone

from planner.engine import plan_json
from planner.engine.core.running.baseline import start_change
from planner.engine.documents.build_zip import build_zip
from planner.engine.importers.plan_pdf import plan_from_pdf
from planner.engine.schema import AcceptedFinding, Client
from planner.models import Guest, LibraryEntry, Plan as PlanRow, Role, SectionDocument
from planner.services.accounts.api_tokens import create_token
from planner.services.clients import clients, retention
from planner.services.clients.client_choice import ClientChange
from planner.services.documents.metadata import draft_info
from planner.services.links import sharing
from planner.services.offers.options import add_option, save_as_option
from planner.services.plans.revisions import revision_text
from planner.services.plans.split import split_plan
from planner.services.plans.stored_plan import snapshot
from planner.services.plans.undo import restore_plan, restore_revision, undo_save
from tests.support.pages import markup
from tests.support.projects import a_running_project, reloaded, save, with_node
from tests.support.running import running_cluster
from tests.web.teams.forms import keep

SECRET = "Zebrafinch"


@cache
def described():
    plan = with_node("HD-HV2", serial="HARBORDENTAL-OLD")(running_cluster())
    client = replace(plan.client, contact="Jane Doe")
    return replace(plan, client=client, notes=f"{SECRET} has the rack key")


def with_private_remarks(plan):
    finding = AcceptedFinding(rule="NET-01", subject="nodes/HD-HV1", reason=SECRET, by=SECRET)
    plan = with_node("HD-HV1", serial="CZ1")(plan)
    return replace(plan, notes=f"Call {SECRET}", accepted=(finding,))


def change_client(row, by):
    def edit(plan):
        return replace(plan, client=Client(name="Contoso"))

    return save(row, by, edit, client_change=ClientChange.DIFFERENT)


def everything_stored():
    return "".join(zlib.decompress(each.data).decode() for each in SectionDocument.objects.all())


@pytest.fixture
def project(team, alice):
    replaced = with_node("HD-HV2", serial=None, replacement=True)
    return a_running_project(team, alice, replaced, today=described())


def test_no_revision_of_any_option_stores_todays_remarks(project, alice):
    today, option = project
    add_option(row=today, by=alice)
    save_as_option(row=today, plan=today.document, version=1, by=alice, summary="")
    today = save(today, alice, with_private_remarks)
    uploaded = replace(option.document, baseline=today.document)
    restore_plan(row=option, plan=uploaded, version=2, by=alice, source="a file")

    for row in today.other_plans:
        assert row.document.baseline.nodes[0].serial == "CZ1"
        assert row.document.baseline.client.contact is None
        for revision in row.revisions.all():
            assert SECRET not in revision_text(revision) + revision.summary


def test_guest_and_link_get_baseline_but_not_today(project, alice, mallory, client):
    today, option = project
    save(today, alice, with_private_remarks)
    Guest.objects.create(plan=option, user=mallory, role=Role.EDITOR)
    _, link = sharing.create_link(row=option, by=alice, label="Client", days=1, shows="all")
    _, token = create_token(user=mallory, name="Test", scope="write", days=1)
    client.force_login(mallory)

    def get(address):
        return client.get(address, headers={"Authorization": f"Bearer {token}"})

    pages = ("", "today/", "history/", "history/comparison/", "access/", "documents/build-plan/")
    resources = ("", "revisions/", "revisions/1/", "options/", "recommendation/")
    download = f"/plans/{option.code}/documents/plan.json"
    for address in (
        *(f"/plans/{option.code}/{page}" for page in pages),
        *(f"/api/plans/{option.code}/{resource}" for resource in resources),
        *(download, "/plans/", "/api/plans/", reverse("shared", args=[link])),
    ):
        response = get(address)
        assert response.status_code == 200, address
        assert SECRET not in response.text, address
        assert str(today.code) not in response.text, address
    assert "HARBORDENTAL-OLD" in get(download).text
    assert get(f"/plans/{today.code}/").status_code == 404
    assert get(f"/api/plans/{today.code}/").status_code == 404


def test_build_kit_and_its_pdf_carry_baseline_without_remarks(project):
    _, option = project
    data = build_zip(option.document, draft_info(option, option.revisions.get()))

    with zipfile.ZipFile(io.BytesIO(data)) as kit:
        pdf = next(name for name in kit.namelist() if name.endswith(".pdf"))
        texts = (kit.read("plan.json"), plan_from_pdf(kit.read(pdf)))
    for plan in map(plan_json.loads, texts):
        assert plan.baseline.nodes == described().nodes
        assert (plan.notes, plan.baseline.notes, plan.baseline.client.contact) == (None,) * 3


def test_guest_of_option_can_neither_change_nor_fetch_today(project, alice, mallory, client):
    today, option = project
    Guest.objects.create(plan=option, user=mallory, role=Role.EDITOR)
    save(today, alice, with_node("HD-HV1", serial="CZ1"))
    undo_save(row=reloaded(option), by=mallory, number=2)
    client.force_login(mallory)

    assert "Ask the team to update it" in client.get(option.get_absolute_url()).text
    update = reverse("plan-today-update", args=[option.code])
    assert client.get(update).url == option.get_absolute_url()
    client.post(update, {"version": 3, "seen": 2})
    signed = {"version": 3, "day": timezone.localdate(), "confirmed": "yes"}
    assert client.post(reverse("plan-handover", args=[option.code]), signed).status_code == 404
    assert (reloaded(today).version, reloaded(option).version) == (2, 3)


def test_guest_of_today_learns_nothing_about_options(project, mallory, client):
    today, option = project
    Guest.objects.create(plan=today, user=mallory, role=Role.EDITOR)
    save(today, mallory, with_node("HD-HV1", serial="CZ1"))
    client.force_login(mallory)

    for address in ("/plans/", f"/plans/{today.code}/", f"/plans/{today.code}/history/"):
        text = markup(client.get(address))
        assert str(option.code) not in text
        assert "ption A" not in text


def test_template_and_copy_for_another_client_drop_baseline(project, alice, web):
    _, option = project
    keep(alice, option, "plan", "Small office")
    web.post(reverse("plan-duplicate", args=[option.code]), {"whom": "other", "title": "Next"})

    copy = PlanRow.objects.exclude(project=option.project).get()
    assert not copy.is_today
    for text in (plan_json.dumps(copy.document), str(LibraryEntry.objects.get().content)):
        assert not [word for word in ("baseline", "replacement", "-OLD", "Harbor") if word in text]


def test_copy_for_same_client_gets_its_own_today(project, web):
    _, option = project
    web.post(reverse("plan-duplicate", args=[option.code]), {"whom": "same"})

    today, copy = PlanRow.objects.exclude(project=option.project).in_project_order()
    assert today.is_today
    assert today.document.nodes == copy.document.baseline.nodes == described().nodes


@pytest.mark.parametrize("changed_in", [0, 1], ids=["Today", "option"])
def test_client_change_covers_baseline_and_can_be_undone(project, alice, changed_in):
    row = change_client(project[changed_in], alice)
    for each in project:
        assert "Harbor Dental" not in plan_json.dumps(snapshot(each))
        assert reloaded(each).client_since == 2

    undo_save(row=row, by=alice, number=2)
    assert [snapshot(each) for each in project] == [each.document for each in project]


def test_former_clients_leftovers_in_baseline_stay_hidden_once_removed(project, alice):
    today, option = project
    change_client(today, alice)
    save(today, alice, with_node("HD-HV2", serial=None))
    assert reloaded(option).client_since == 3

    restored = restore_revision(row=reloaded(option), number=1, version=3, by=alice)
    assert restored.document.is_change
    assert "-OLD" not in plan_json.dumps(restored.document)


def test_split_gives_former_client_both_states(project, alice):
    former = split_plan(row=change_client(project[1], alice), by=alice)
    assert reloaded(former).project.first_plan.is_today


@pytest.mark.everyday
@pytest.mark.sampled(1)
@pytest.mark.parametrize("is_former", [False, True])
def test_erasure_covers_baseline(project, alice, team, is_former):
    if is_former:
        change_client(project[0], alice)
    assert "HARBORDENTAL" in everything_stored()

    retention.erase_client(team=team, client=clients.client_named("Harbor Dental"), by=alice)

    assert "harbordental" not in everything_stored().casefold().replace(" ", "")
    assert PlanRow.objects.count() == (2 if is_former else 0)


@pytest.mark.parametrize("notes", [described().notes, "Order by March"], ids=["Today's", "own"])
@pytest.mark.parametrize("way", ["PUT", "PUT without baseline", "POST", "upload"])
def test_plan_made_from_today_does_not_bring_its_notes(project, alice, client, way, notes):
    today, option = project
    plan = replace(with_node("HD-HV2", memory_gib=512)(start_change(today.document)), notes=notes)
    if way == "upload":
        restore_plan(row=option, plan=plan, version=1, by=alice, source="a file")
    else:
        _, token = create_token(user=alice, name="Test", scope="write", days=1)
        send = client.post if way == "POST" else client.put
        response = send(
            f"/api/plans/?team={today.team_id}" if way == "POST" else f"/api/plans/{option.code}/",
            plan_json.dumps(replace(plan, baseline=None) if "without" in way else plan),
            content_type="application/json",
            headers={"Authorization": f"Bearer {token}", "If-Match": '"1"'},
        )
        option = PlanRow.objects.get(code=response.json()["code"])

    assert snapshot(option).nodes[1].memory_gib == 512
    assert snapshot(option).notes == (None if SECRET in notes else notes)
    assert SECRET in snapshot(option.project.first_plan).notes


@pytest.mark.everyday
def test_share_page_names_what_the_option_took_over_from_today(team, alice, web):
    today = with_private_remarks(described())
    _, option = a_running_project(team, alice, start_change, today=today)

    page = " ".join(web.get(f"/plans/{option.code}/access/").text.split())

    assert (option.document.client, option.document.accepted) == (today.client, today.accepted)
    assert "contact and the accepted findings are shared" in page
