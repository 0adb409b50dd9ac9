"""Tests for a team's recycle bin: permissions, retention and permanent deletion."""

from datetime import timedelta

import pytest
from django.utils import timezone

from planner.models import (
    Event,
    Export,
    Guest,
    Membership,
    Plan as PlanRow,
    Revision,
    SectionDocument,
    Team,
)
from planner.services.background import jobs, worker
from planner.services.documents import exports
from planner.services.plans import recycle_bin
from planner.services.plans.saving import create_plan
from planner.services.releases import release_plan
from tests.support.builders import a_plan
from tests.support.pages import markup
from tests.support.projects import a_bare_project, accept, release

pytestmark = pytest.mark.everyday


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=a_plan(title="Heart"), by=alice)


@pytest.fixture
def binned(row, alice):
    recycle_bin.move_to_recycle_bin(row=row, by=alice)
    return row


def test_deleted_plan_is_visible_only_in_recycle_bin(sign_in, team, alice, binned):
    web = sign_in(alice)

    assert web.get(f"/plans/{binned.code}/").status_code == 404
    assert "Heart" not in web.get("/plans/").text
    assert "Heart" not in web.get(f"/teams/{team.pk}/").text
    assert "Heart" in web.get(f"/teams/{team.pk}/recycle-bin/").text


def test_recycle_bin_lists_only_own_teams_deleted_plans(sign_in, team, alice, binned):
    create_plan(team=team, plan=a_plan(title="In use"), by=alice)
    other = Team.objects.create(name="Other")
    Membership.objects.create(team=other, user=alice, role="owner")
    elsewhere = create_plan(team=other, plan=a_plan(title="Of others"), by=alice)
    recycle_bin.move_to_recycle_bin(row=elsewhere, by=alice)

    listed = sign_in(alice).get(f"/teams/{team.pk}/recycle-bin/").context["plans"]

    assert [row.title for row, _ in listed] == ["Heart"]


def test_restored_plan_is_accessible_to_its_guests(sign_in, team, bob, mallory, binned):
    Guest.objects.create(plan=binned, user=mallory)

    answer = sign_in(bob).post(f"/teams/{team.pk}/recycle-bin/{binned.code}/restore/")

    assert answer.headers["Location"] == f"/plans/{binned.code}/"
    assert sign_in(mallory).get(f"/plans/{binned.code}/").status_code == 200
    assert Event.objects.first().kind == "plan.restored"


ROLES = {"owner": (302, 302), "editor": (302, 404), "reviewer": (404, 404), "viewer": (404, 404)}


def test_permanent_deletion_under_other_team_returns_404(sign_in, alice, binned):
    other = Team.objects.create(name="Other")
    Membership.objects.create(team=other, user=alice, role="owner")

    answer = sign_in(alice).post(f"/teams/{other.pk}/recycle-bin/{binned.code}/delete/")

    assert answer.status_code == 404
    assert PlanRow.objects.filter(pk=binned.pk).exists()


@pytest.mark.parametrize("role", ROLES)
def test_editors_can_restore_but_only_owners_delete_permanently(
    sign_in, team, bob, alice, binned, role
):
    Membership.objects.filter(user=bob).update(role=role)
    web, place = sign_in(bob), f"/teams/{team.pk}/recycle-bin/{binned.code}"

    taken_out = web.post(f"{place}/restore/").status_code
    recycle_bin.move_to_recycle_bin(row=binned, by=alice)
    deleted = web.post(f"{place}/delete/").status_code

    assert (taken_out, deleted) == ROLES[role]
    assert PlanRow.objects.exists() is (role != "owner")


def test_guest_cannot_delete_plan_or_open_recycle_bin(sign_in, team, row, mallory):
    Guest.objects.create(plan=row, user=mallory, role="editor")
    web = sign_in(mallory)

    assert web.post(f"/plans/{row.code}/delete/").status_code == 404
    assert web.get(f"/teams/{team.pk}/recycle-bin/").status_code == 404
    assert not PlanRow.objects.get().deleted_at


def test_permanent_deletion_of_active_plan_returns_404(sign_in, team, alice, row):
    answer = sign_in(alice).post(f"/teams/{team.pk}/recycle-bin/{row.code}/delete/")

    assert answer.status_code == 404


@pytest.mark.parametrize(("minutes", "left"), [(1, 1), (0, 0)])
def test_worker_purges_deleted_plans_after_30_days(binned, minutes, left):
    since = timezone.now() - timedelta(days=30) + timedelta(minutes=minutes)
    PlanRow.objects.update(deleted_at=since)

    worker.delete_old_data()

    assert PlanRow.objects.count() == left


def test_permanent_deletion_removes_revisions_and_files(
    binned, alice, django_capture_on_commit_callbacks
):
    export = exports.request_document(row=binned, by=alice)
    exports.store_document(jobs.claim_job(export), b"%PDF-")
    file = Export.objects.get().file

    with django_capture_on_commit_callbacks(execute=True):
        recycle_bin.delete_permanently(row=binned, by=alice)

    assert not Revision.objects.exists()
    assert not SectionDocument.objects.exists()
    assert not file.storage.exists(file.name)
    assert Event.objects.first().plan_title == "Heart"


def test_delete_and_permanent_delete_confirmation_pages_mention_that_plan_has_release(
    sign_in, team, alice, row
):
    release_plan(row=row, by=alice, status="construction")
    web = sign_in(alice)

    asked = web.get(f"/plans/{row.code}/delete/").text
    recycle_bin.move_to_recycle_bin(row=row, by=alice)
    for_good = web.get(f"/teams/{team.pk}/recycle-bin/{row.code}/delete/").text

    assert "Build plan version 1 (for implementation) was published on" in asked
    assert "Build plan version 1 (for implementation) was published on" in for_good


@pytest.mark.parametrize("more", [0, 3])
def test_recycle_bin_query_count_is_constant(
    sign_in, team, alice, binned, django_assert_num_queries, more
):
    for _ in range(more):
        recycle_bin.move_to_recycle_bin(
            row=create_plan(team=team, plan=a_plan(), by=alice), by=alice
        )
    web = sign_in(alice)

    with django_assert_num_queries(6):
        web.get(f"/teams/{team.pk}/recycle-bin/")


def test_confirmation_lists_every_option_and_the_acceptance(sign_in, team, alice):
    rows = a_bare_project(team, alice)
    web, url = sign_in(alice), f"/plans/{rows['B'].code}/delete/"
    assert "has accepted" not in web.get(url).text
    accept(release(rows["A"], alice), alice, "B")

    page = web.get(url)

    assert "restore them with their 2 revisions" in page.text
    assert "Option A: Harbour (1 revision)" in markup(page)
    assert "The client has accepted this project." in page.text
