"""Tests for transferring a plan to another team that the same user owns."""

import pytest

from planner.models import Event, Guest, Membership, Plan as PlanRow, Team
from planner.services.links.sharing import create_link
from planner.services.plans.saving import create_plan
from planner.services.teams import teams
from tests.support.builders import a_plan


@pytest.fixture
def row(team, alice, bob):
    return create_plan(team=team, plan=a_plan(title="Heart"), by=bob)


@pytest.fixture
def hers(alice):
    return teams.create_team(name="Storage", by=alice)


def test_transferred_plan_keeps_history_and_logs_event_in_both_teams(
    sign_in, alice, bob, row, hers
):
    answer = sign_in(alice).post(f"/plans/{row.code}/access/move/", {"to": hers.pk})

    moved = PlanRow.objects.get()
    assert answer.headers["Location"] == f"/plans/{row.code}/"
    assert (moved.team, moved.revisions.get().author) == (hers, bob)
    assert sign_in(bob).get(f"/plans/{row.code}/").status_code == 404
    told = Event.objects.filter(kind="plan.moved").order_by("team")
    assert [(each.team, each.words) for each in told] == [
        (row.team, "moved the plan to Storage"),
        (hers, "moved the plan to this team from Platform"),
    ]


@pytest.mark.parametrize("kept", [True, False])
def test_transfer_revokes_guest_access_unless_keep_guests_is_set(
    sign_in, team, alice, mallory, row, hers, kept
):
    Guest.objects.create(plan=row, user=mallory)
    token = teams.invite(team=team, plan=row, email="jo@example.org", role="viewer", by=alice)
    web = sign_in(alice)

    web.post(
        f"/plans/{row.code}/access/move/",
        {"to": hers.pk, **({"keep_guests": "on"} if kept else {})},
    )

    assert sign_in(mallory).get(f"/plans/{row.code}/").status_code == (200 if kept else 404)
    assert web.get(f"/join/{token}/").status_code == (200 if kept else 404)


@pytest.mark.parametrize("kept", [True, False])
def test_transfer_revokes_share_links_unless_keep_links_is_set(client, sign_in, row, hers, kept):
    _, token = create_link(row=row, by=hers.members.get(), label="Client", days=30)

    data = {"to": hers.pk, **({"keep_links": "on"} if kept else {})}
    sign_in(hers.members.get()).post(f"/plans/{row.code}/access/move/", data)

    assert client.get(f"/s/{token}/").status_code == (200 if kept else 404)
    assert bool(row.links.get().sealed) is kept


@pytest.mark.parametrize("role", ["editor", "reviewer", "viewer", None])
def test_transfer_is_refused_unless_user_owns_target_team(sign_in, alice, mallory, row, role):
    theirs = mallory.teams.get()
    if role:
        Membership.objects.create(team=theirs, user=alice, role=role)

    answer = sign_in(alice).post(f"/plans/{row.code}/access/move/", {"to": theirs.pk})

    assert answer.status_code == 200
    assert PlanRow.objects.get().team == row.team


def test_transfer_by_non_owner_of_source_team_gets_404(sign_in, bob, row):
    to = teams.create_team(name="Bob's", by=bob)

    assert sign_in(bob).post(f"/plans/{row.code}/access/move/", {"to": to.pk}).status_code == 404
    assert Team.objects.get(plans=row).name == "Platform"
