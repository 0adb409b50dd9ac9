"""Tests for guests, who are invited to one plan and see nothing else of the team."""

import re

import pytest
from django.urls import reverse

from planner.models import Event, Guest, Invitation, Membership
from planner.services.background import mail
from planner.services.links import sharing
from planner.services.plans import recycle_bin
from planner.services.plans.saving import create_plan
from planner.services.projects.guests import change_guest, remove_guest
from planner.services.teams import teams
from tests.support.builders import a_plan
from tests.support.pages import texts

pytestmark = pytest.mark.everyday

PASSWORD = "a sturdy fence 42"


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=a_plan(title="Heart"), by=alice)


@pytest.fixture
def other(team, alice):
    return create_plan(team=team, plan=a_plan(title="Liver"), by=alice)


@pytest.fixture
def guest(row, mallory):
    return Guest.objects.create(plan=row, user=mallory, role="viewer")


def test_invited_guest_joins_plan_without_joining_team(client, team, alice, mallory, row):
    client.force_login(alice)
    data = {"email": mallory.email, "role": "reviewer"}
    link = client.post(f"/plans/{row.code}/access/", data, follow=True).context["invited"]["link"]
    client.force_login(mallory)

    asked = client.get(link)
    joined = client.post(link)

    assert "Join Heart (Platform)" in asked.text
    assert joined.headers["Location"] == f"/plans/{row.code}/"
    assert row.guests.get().role == "reviewer"
    assert not Membership.objects.filter(team=team, user=mallory).exists()


def test_new_guest_signs_up_without_team_membership(client, alice, row, team):
    token = teams.invite(team=team, plan=row, email="jo@example.org", role="viewer", by=alice)

    answer = client.post(f"/join/{token}/", {"name": "Jo", "password": PASSWORD}, follow=True)

    assert "Heart" in answer.text
    assert not Membership.objects.filter(user__name="Jo").exists()


@pytest.mark.parametrize("role", ["editor", "reviewer", "viewer"])
def test_non_owner_gets_404_when_inviting_guest(sign_in, bob, row, role):
    Membership.objects.filter(user=bob).update(role=role)

    answer = sign_in(bob).post(
        f"/plans/{row.code}/access/", {"email": "x@example.org", "role": "viewer"}
    )

    assert answer.status_code == 404
    assert not Invitation.objects.exists()


def test_guest_cannot_be_given_owner_role(sign_in, alice, row, guest):
    web = sign_in(alice)

    answer = web.post(f"/plans/{row.code}/access/", {"email": "x@example.org", "role": "owner"})
    web.post(f"/plans/{row.code}/access/{guest.pk}/", {"role": "owner"})

    assert list(answer.context["form"].errors) == ["role"]
    assert Guest.objects.get().role == "viewer"


def test_guest_cannot_see_other_plans_or_team_members(sign_in, team, bob, row, other, guest):
    web = sign_in(guest.user)

    plans, people = web.get("/plans/").text, web.get(f"/plans/{row.code}/access/").text

    assert ("Heart" in plans, "Liver" in plans) == (True, False)
    assert web.get(f"/plans/{other.code}/").status_code == 404
    assert web.get(f"/teams/{team.pk}/").status_code == 404
    assert "has shared this plan with you" in people
    assert not re.search(r"\bBob\b", people)  # a random token may contain "Bob"


def test_access_page_lists_members_with_roles_and_guests(sign_in, alice, bob, row, guest):
    page = sign_in(bob).get(f"/plans/{row.code}/access/")
    owners_page = sign_in(alice).get(f"/plans/{row.code}/access/").text
    remove = reverse("plan-access-guest-remove", args=[row.code, guest.pk])

    assert texts(page, "//*[@id='links']//li[p/b='Bob']/span") == ["Editor"]
    assert "mallory@example.org" in page.text
    assert remove not in page.text
    assert remove in owners_page


def test_former_clients_guest_gets_access_again_with_a_role(client, alice, row, guest):
    guest.former_client = "Contoso"
    guest.save()
    client.force_login(guest.user)
    assert client.get(row.get_absolute_url()).status_code == 404

    change_guest(guest=guest, role="viewer", by=alice)

    assert client.get(row.get_absolute_url()).status_code == 200


def test_guest_role_change_and_removal_apply_on_next_request(client, alice, row, guest):
    client.force_login(guest.user)
    page = f"/plans/{row.code}/requirements/engagement/"

    change_guest(guest=guest, role="editor", by=alice)
    as_editor = client.post(page, {"version": 1})
    remove_guest(guest=guest, by=alice)

    assert as_editor.url == page
    assert client.get(page).status_code == 404


def test_guest_can_leave_plan_and_event_is_logged(sign_in, alice, row, guest):
    answer = sign_in(guest.user).post(f"/plans/{row.code}/access/leave/")

    assert answer.headers["Location"] == "/plans/"
    assert not Guest.objects.exists()
    assert Event.objects.first().words == "left the plan"


def test_guest_and_invitation_urls_return_404_under_other_plan(sign_in, alice, team, other, guest):
    teams.invite(team=team, plan=guest.plan, email="x@example.org", role="viewer", by=alice)
    web, wrong = sign_in(alice), f"/plans/{other.code}/access"

    answers = [
        web.post(f"{wrong}/{guest.pk}/", {"role": "editor"}),
        web.post(f"{wrong}/{guest.pk}/remove/"),
        web.post(f"{wrong}/invitations/{Invitation.objects.get().pk}/withdraw/"),
    ]

    assert [each.status_code for each in answers] == [404] * 3
    assert Guest.objects.get().role == "viewer"


def test_guest_sees_only_own_share_links(sign_in, alice, row, guest):
    Guest.objects.update(role="editor")
    sharing.create_link(row=row, by=alice, label="Hospital board", days=30)
    sharing.create_link(row=row, by=guest.user, label="Network team", days=30)

    page = sign_in(guest.user).get(f"/plans/{row.code}/access/").text

    assert ("Network team" in page, "Hospital board" in page) == (True, False)


def test_invitation_to_plan_in_recycle_bin_returns_404(client, team, alice, row):
    token = teams.invite(team=team, plan=row, email="jo@example.org", role="viewer", by=alice)

    recycle_bin.move_to_recycle_bin(row=row, by=alice)

    assert client.get(f"/join/{token}/").status_code == 404


@pytest.mark.slow
@pytest.mark.parametrize("more", [0, 3])
def test_access_page_query_count_is_constant(
    sign_in, team, alice, row, guest, django_assert_num_queries, more
):
    for index in range(more):
        user = type(alice).objects.create_user(f"u{index}@example.org")
        Guest.objects.create(plan=row, user=user)
        teams.invite(team=team, plan=row, email=f"i{index}@example.org", role="viewer", by=alice)
        sharing.create_link(row=row, by=alice, label=f"Client {index}", days=30)
    web = sign_in(alice)
    web.get(f"/plans/{row.code}/access/")

    with django_assert_num_queries(13):
        web.get(f"/plans/{row.code}/access/")


def test_access_page_describes_only_what_applies_to_the_plan(sign_in, alice, row):
    page = sign_in(alice).get(f"/plans/{row.code}/access/")

    assert texts(page, "//label[input/@value='editor']") == ["Edit Change, share and publish it"]
    assert "client proposal" not in page.text


def test_guest_is_promised_only_what_a_guest_can_do(sign_in, alice, row, guest, mailoutbox):
    teams.mail_invitation(
        email="jo@example.org", link="", role="editor", by=alice, to="Heart", as_guest=True
    )
    mail.deliver_waiting()

    page = sign_in(guest.user).get(reverse("plan-access", args=[row.code]))

    assert teams.GUEST_ROLE_WORDS["editor"] in mailoutbox[0].body
    assert page.context["may"] == teams.GUEST_ROLE_WORDS["viewer"]


def test_share_page_offers_to_publish_and_to_add_colleagues_to_the_team(sign_in, alice, row):
    web = sign_in(alice)
    team_page = reverse("team", args=[row.team_id])

    page = web.get(reverse("plan-access", args=[row.code])).text

    assert reverse("plan-documents-release", args=[row.code, row.version]) in page
    assert f"{team_page}#invite" in page
    assert 'id="invite"' in web.get(team_page).text
    assert "serial numbers" in page


def test_guest_is_offered_only_people_who_worked_on_the_plan(sign_in, bob, row, guest):
    page = sign_in(guest.user).get(reverse("plan-comments", args=[row.code]))

    assert list(page.context["people"]) == ["Alice"]
