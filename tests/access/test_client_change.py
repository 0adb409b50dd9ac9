"""Tests of editing a plan's client name, and of undoing that edit.

A new name means either that the same client was renamed or that the plan now belongs to a different
client.
"""

import datetime
import json
from dataclasses import replace
from importlib import import_module

import pytest
from django.apps import apps
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client as Web
from django.urls import reverse

from planner.engine import plan_json
from planner.engine.offers.schema import Offer
from planner.engine.schema import Client
from planner.models import ClientRetention, Guest, Invitation, Plan as PlanRow, Revision, User
from planner.services import comments
from planner.services.accounts.api_tokens import create_token
from planner.services.clients.client_change import former_clients
from planner.services.clients.client_choice import ClientChange
from planner.services.clients.clients import client_named
from planner.services.clients.retention import erase_client
from planner.services.links import sharing
from planner.services.offers.storing import create_offer, current_offer
from planner.services.plans.revisions import revision_text
from planner.services.plans.saving import save_plan
from planner.services.plans.stored_plan import snapshot
from planner.services.releases import release_plan, visible_releases
from planner.services.teams.audit_verification import first_broken_revision
from planner.services.teams.teams import create_team
from tests.access.former_client import as_archive
from tests.support.pages import form_data, markup
from tests.support.projects import a_bare_project, accept, current_status, plans_of, release
from tests.support.world import a_person, undone
from tests.web.design.pages import open_step

pytestmark = pytest.mark.django_db

OLD, NEW = "Nordsee Logistics", "Baltic Freight AG"
QUESTION = "Is this a new name or a different client?"


@pytest.fixture(scope="module")
def shared_plan(django_db_setup, django_db_blocker):
    with django_db_blocker.unblock(), undone():
        alice, mallory = a_person("alice"), a_person("mallory")
        create_team(name="Elsewhere", by=mallory)
        yield accepted_option(create_team(name="Platform", by=alice), alice, mallory)


@pytest.fixture
def row(shared_plan):
    return fresh(shared_plan)


@pytest.fixture
def team(shared_plan):
    return fresh(shared_plan).team


@pytest.fixture
def alice(shared_plan):
    return User.objects.get(name="Alice")


@pytest.fixture
def mallory(shared_plan):
    return User.objects.get(name="Mallory")


def accepted_option(team, alice, mallory):
    """Return the plan for option A, which the client has accepted.

    The options are the alternative plans offered to the client in one project. The returned plan
    has been released and shared by link. It has a guest and a pending invitation.
    """
    first = a_bare_project(team, alice, client=Client(name=OLD))["A"]
    release_plan(row=first, by=alice, status="discussion")
    accept(release(first, alice), alice, "A")
    Guest.objects.create(plan=first, user=mallory, role="editor")
    Invitation.objects.create(
        team=team,
        plan=first,
        email="jane@example.org",
        invited_by=alice,
        expires_at=first.created_at + datetime.timedelta(days=7),
    )
    return fresh(first)


def fresh(row):
    return PlanRow.objects.select_related("team").get(pk=row.pk)


def everything(row):
    """Return the project data that a change of client can hide, for comparison in assertions.

    The data is the proposal, the project stage, the client's acceptance, and the numbers of
    releases, share links, guests and invitations.
    """
    row = fresh(row)
    return {
        "offer": current_offer(row),
        "stage": current_status(row).stage,
        "accepted": row.project.accepted_id,
        "releases": visible_releases(row, for_guest=True).count(),
        "links": row.links.open().count(),
        "guests": row.guests.filter(former_client="").count(),
        "invitations": Invitation.objects.open().count(),
    }


NOTHING = {"offer": None, "stage": "draft", "accepted": None} | dict.fromkeys(
    ("releases", "links", "guests", "invitations"), 0
)


def names(row):
    return {each.client_name for each in plans_of(row).values()}


def plan_url(name, row, *more, **query):
    return reverse(name, args=[row.code, *more], query=query)


def enter(web, row, name):
    """Submit ``name`` as the client name in the Project step of the plan ``row``.

    Return the response and the posted form data.
    """
    address = plan_url("plan-wizard", row, "project")
    data = {**form_data(web.get(address)), "client": name}
    return web.post(address, data), data


def choose(web, row, name, choice):
    _, data = enter(web, row, name)
    sent = {**data, "client-asked": name, "client-change": choice}
    return web.post(plan_url("plan-wizard", row, "project"), sent, follow=True)


def undo(web, row, number=None):
    return web.post(
        plan_url("plan-undo", row), {"version": number or fresh(row).version}, follow=True
    )


def save_name(row, by, name, change=None, **values):
    row = fresh(row)
    plan = replace(snapshot(row), client=Client(name=name), **values)
    return save_plan(row=row, plan=plan, version=row.version, by=by, client_change=change)


def test_new_client_name_prompts_for_choice_before_saving(row, web):
    page, _ = enter(web, row, NEW)

    assert QUESTION in page.text
    assert f'value="{NEW}"' in page.text
    assert names(row) == {OLD}


def test_corrected_client_name_is_saved_without_prompt(row, web):
    before = everything(row)

    enter(web, row, f"{OLD} Ltd")

    assert (names(row), everything(row)) == ({f"{OLD} Ltd"}, before)


def test_client_rename_prompt_is_shown_again_if_user_answered_it_for_different_name(row, web):
    _, data = enter(web, row, NEW)
    sent = {**data, "client-asked": "Globex", "client-change": "rename"}

    page = web.post(plan_url("plan-wizard", row, "project"), sent)

    assert (QUESTION in page.text, names(row)) == (True, {OLD})


def test_edit_conflict_stays_resolved_after_answering_client_rename_prompt(row, web, bob):
    page = open_step(web, row, "project")
    save_name(row, bob, f"{OLD} Ltd")
    conflict = page.submit(client=NEW)
    assert conflict.summary

    question = conflict.submit()
    question.submit("Save changes", **{"client-change": "rename"})

    assert names(row) == {NEW}


def test_client_rename_keeps_project_data_and_retention_record(row, web, team):
    before = everything(row)
    ClientRetention.objects.create(team=team, client=OLD.casefold(), note="Keep for ten years")

    choose(web, row, NEW, "rename")

    assert all(before.values())
    assert (names(row), everything(row)) == ({NEW}, before)
    assert team.client_retentions.get(client=NEW.casefold()).note == "Keep for ten years"


@pytest.mark.parametrize("choice", ["rename", "different"])
def test_undo_reverts_client_change_and_redo_repeats_it(row, web, choice):
    before = everything(row)
    choose(web, row, NEW, choice)
    after = everything(row)

    undo(web, row)
    assert (names(row), everything(row)) == ({OLD}, before)

    undo(web, row)
    assert (names(row), everything(row)) == ({NEW}, after)
    assert after == (before if choice == "rename" else NOTHING)
    assert first_broken_revision(fresh(row)) is None


def test_entering_former_client_name_restores_project_data(row, web):
    before = everything(row)
    choose(web, row, NEW, "different")

    asked, _ = enter(web, row, OLD)
    choose(web, row, OLD, "different")

    assert "Return to the former client" in asked.text
    assert everything(row) == before


def test_restoring_revision_from_before_rename_keeps_project_data(row, web, alice):
    before, plan = everything(row), snapshot(row)
    save_name(row, alice, NEW, ClientChange.RENAME)

    web.post(plan_url("plan-history-restore", row, 1), {"version": 2})

    assert (snapshot(fresh(row)), everything(row)) == (plan, before)


def test_client_change_cannot_be_undone_after_comment_is_added_for_new_client(row, web, alice):
    changed = save_name(row, alice, NEW)
    comments.start_thread(row=changed, text="Their budget", by=alice, for_guests=True)

    page = undo(web, row)

    assert "it now contains work for the new client" in page.text
    assert (names(row), everything(row)) == ({NEW}, NOTHING)


def test_undo_of_client_change_requires_undoing_later_edits_first(row, web, alice):
    before = everything(row)
    changed = save_name(row, alice, NEW).version
    save_name(row, alice, NEW, notes="Merger in March")

    assert "Undo any later edits first." in undo(web, row, changed).text
    assert everything(row) == NOTHING

    undo(web, row)
    undo(web, row, changed)
    assert everything(row) == before
    assert "Merger" not in plan_json.dumps(snapshot(fresh(row)))


def test_different_client_with_similar_name_does_not_inherit_former_clients_data(row, alice):
    save_name(row, alice, NEW)

    save_name(row, alice, f"{OLD} GmbH", ClientChange.DIFFERENT)

    assert everything(row) == NOTHING


def test_adding_word_to_client_name_asks_whether_it_is_rename_or_different_client(row, web):
    before = everything(row)

    page, _ = enter(web, row, f"{OLD} Polska")
    assert (QUESTION in page.text, names(row)) == (True, {OLD})

    choose(web, row, f"{OLD} Polska", "different")
    assert everything(row) == NOTHING
    undo(web, row)
    assert everything(row) == before


@pytest.mark.everyday
def test_undoing_client_change_hides_new_client_from_guests_share_links_and_exports(
    row, web, alice, mallory
):
    save_name(row, alice, NEW, title="Baltic cluster")
    undo(web, row)
    guest = Web()
    guest.force_login(mallory)
    _, token = create_token(user=mallory, name="Test", scope="write", days=1)
    bearer = {"Authorization": f"Bearer {token}"}
    paths = ("revisions/", "revisions/2/", "comparison/", "comparison/?before=1&after=2")

    answers = [
        *(guest.get(plan_url(name, row)) for name in ("plan", "plan-history", "plan-access")),
        *(guest.get(plan_url("plan-history-comparison", row, to=number)) for number in (2, 3)),
        *(
            guest.get(plan_url(name, row, 2))
            for name in ("plan-history-restore", "plan-documents-release")
        ),
        guest.post(plan_url("plan-workload-tab", row, "engagement"), {"version": 2}),
        undo(guest, row),
        *(Web().get(f"/api/plans/{row.code}/{path}", headers=bearer) for path in paths),
    ]

    assert [each.request["PATH_INFO"] for each in answers if "Baltic" in each.text] == []
    assert "Revision 1" in answers[1].text
    assert "Baltic" in web.get(plan_url("plan-history", row)).text
    assert "Baltic" not in as_archive(row, web, OLD)
    with pytest.raises(sharing.NotOfThisClientError):
        sharing.create_link(row=fresh(row), by=alice, label="Jane", days=3, revision=2)


def test_guest_cannot_request_document_for_revision_whose_client_change_was_undone(
    row, web, alice, mallory
):
    save_name(row, alice, NEW)
    undo(web, row)
    _, token = create_token(user=mallory, name="Test", scope="write", days=1)

    response = Web().post(
        f"/api/plans/{row.code}/documents/",
        {"revision": 2},
        content_type="application/json",
        headers={"Authorization": f"Bearer {token}"},
    )

    assert response.status_code == 422
    assert not row.exports.exists()


def test_erasing_client_whose_assignment_to_plan_was_undone_removes_its_text_from_revisions(
    row, web, alice, team
):
    before = everything(row)
    save_name(row, alice, NEW, notes="Kaulquappe")
    undo(web, row)
    assert [each.name for each in former_clients(team).values()] == [NEW]

    erase_client(team=team, client=client_named(NEW), by=alice, keep_mentions=True)

    assert not any("Kaulquappe" in revision_text(each) for each in Revision.objects.all())
    assert (everything(row), first_broken_revision(fresh(row))) == (before, None)


@pytest.mark.parametrize(
    ("query", "name", "keeps"),
    [
        ("", NEW, False),
        ("?client_change=rename", NEW, True),
        ("", f"{OLD} AG", True),
        ("?client_change=different", f"{OLD} AG", False),
    ],
)
def test_api_tells_rename_from_new_client_by_query_parameter_or_name_similarity(
    row, alice, query, name, keeps
):
    before = everything(row)
    _, token = create_token(user=alice, name="Test", scope="write", days=1)

    Web().patch(
        f"/api/plans/{row.code}/{query}",
        json.dumps({"client": {"name": name}}),
        content_type="application/json",
        headers={"Authorization": f"Bearer {token}", "If-Match": '"1"'},
    )

    assert (names(row), everything(row)) == ({name}, before if keeps else NOTHING)


@pytest.mark.parametrize(
    ("choice", "name", "keeps"), [("", OLD, True), ("rename", NEW, True), ("different", NEW, False)]
)
def test_plan_import_applies_selected_client_change(row, web, choice, name, keeps):
    before, address = everything(row), plan_url("plan-history-document", row)
    text = plan_json.dumps(replace(snapshot(row), client=Client(name=NEW)))
    page = web.post(address, {"file": SimpleUploadedFile("plan.json", text.encode())})

    web.post(address, {"version": 1, "held": page.context["held"], "client-change": choice})

    assert f'name="client-change" value="{choice}"' in markup(page)
    assert (names(row), everything(row)) == ({name}, before if keeps else NOTHING)


def restore_proposal(web, row):
    sent = {"back": "proposal", "since": fresh(row).client_since}
    return web.post(plan_url("plan-access-same-client", row), sent, follow=True)


def test_owner_can_restore_proposal_hidden_by_client_changes_made_before_db_migration_0062(
    row, alice, bob, sign_in
):
    before = everything(row)
    for name in (NEW, "Globex", NEW):
        save_name(row, alice, name)
        comments.start_thread(row=fresh(row), text="Where is the proposal?", by=alice)
    Revision.objects.update(starts_client=False)
    migration = import_module("planner.migrations.0062_client_changes_of_revisions")
    migration.mark_client_changes(apps, None)
    for_editor = sign_in(bob).get(plan_url("plan-proposal", row)).text
    web = sign_in(alice)
    assert "Restore proposal" in web.get(plan_url("plan-proposal", row)).text

    restore_proposal(web, row)
    page = restore_proposal(web, row)

    assert "ask an owner of Platform" in for_editor
    assert "An earlier proposal is hidden" not in page.text
    assert everything(row) == before


def test_restoring_hidden_proposal_keeps_newer_draft_in_proposal_history(row, web, alice):
    before = everything(row)
    create_offer(row=save_name(row, alice, NEW), offer=Offer(title="Second try"), by=alice)

    restore_proposal(web, row)

    assert everything(row) == before
    documents = current_offer(fresh(row)).revisions.values_list("document", flat=True)
    assert ["Second try" in each for each in documents] == [False, True, False]


def test_submitting_restore_form_twice_restores_data_of_most_recent_former_client_only(
    row, web, alice
):
    offer = create_offer(row=save_name(row, alice, "Globex"), offer=Offer(title="Theirs"), by=alice)
    sent = {"since": save_name(row, alice, NEW).client_since}

    for _ in range(2):  # as a double click sends it
        web.post(plan_url("plan-access-same-client", row), sent)

    assert everything(row) == NOTHING | {"offer": offer}
    assert fresh(row).client_since == 2
