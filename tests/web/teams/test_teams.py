"""Tests for teams, member roles and single-use invitation links."""

import re
from datetime import timedelta

import pytest
from django.utils import timezone

from planner.models import Invitation, Membership, Team, User
from planner.services.background.webhooks import create_webhook
from planner.services.links.sharing import create_link
from planner.services.plans.saving import create_plan
from planner.services.teams import members, teams
from planner.services.teams.teams import create_team
from tests.support.builders import a_plan
from tests.support.pages import markup

pytestmark = pytest.mark.everyday

PASSWORD = "a sturdy fence 42"
CAROL = "carol@example.org"


@pytest.fixture
def token(team, alice):
    return teams.invite(team=team, email=CAROL, role="reviewer", by=alice)


def roles(team):
    return {each.user.email: each.role for each in team.memberships.select_related("user")}


def carol_joins(client, token):
    return client.post(f"/join/{token}/", {"name": "Carol", "password": PASSWORD})


# Creating and managing a team


def test_team_creator_becomes_its_owner(sign_in, mallory):
    response = sign_in(mallory).post("/teams/", {"name": "Storage"})

    team = Team.objects.get(name="Storage")
    assert response.headers["Location"] == f"/teams/{team.pk}/"
    assert roles(team) == {"mallory@example.org": "owner"}


def test_team_page_has_no_duplicate_element_ids(sign_in, alice, bob, team):
    """An invitation field once shared its ID with a member's role field and lost its label."""
    page = sign_in(alice).get(f"/teams/{team.pk}/").content.decode()

    ids = re.findall(r' id="([^"]+)"', page)
    assert len(ids) > len(team.memberships.all())
    assert sorted(ids) == sorted(set(ids))


def test_team_list_shows_only_users_own_teams(sign_in, team, mallory):
    response = sign_in(mallory).get("/teams/")

    assert [each.team.name for each in response.context["memberships"]] == ["Elsewhere"]


def test_team_link_opens_only_team_or_else_list_of_teams(web, team, alice):
    link = re.search(r'href="([^"]+)">Team</a>', markup(web.get("/rules/")))[1]
    assert web.get(link).url == f"/teams/{team.pk}/"
    assert 'href="/teams/">Switch or create a team' in markup(web.get(link, follow=True))

    create_team(name="Second", by=alice)
    assert web.get(link).url == "/teams/"


def test_every_page_in_team_menu_shows_menu_with_itself_marked(sign_in, team, bob):
    def menu(url):
        return re.search(r'<nav class="team-menu".*?</nav>', markup(web.get(url)), re.DOTALL)[0]

    web = sign_in(bob)
    urls = re.findall(r'<li><a href="([^"]+)"', menu(f"/teams/{team.pk}/"))

    assert len(urls) == 10
    for url in urls:
        assert re.findall(r'href="([^"]+)" aria-current="page"', menu(url)) == [url]


def test_webhooks_are_in_menu_only_for_owners_once_used(sign_in, team, alice, bob, settings):
    def is_listed(user):
        return ">Webhooks</a>" in markup(sign_in(user).get(f"/teams/{team.pk}/activity/"))

    assert not is_listed(alice)
    assert '"page">Webhooks</a>' in markup(sign_in(alice).get(f"/teams/{team.pk}/webhooks/"))
    assert f"/teams/{team.pk}/webhooks/" in sign_in(alice).get(f"/teams/{team.pk}/").text

    settings.WEBHOOK_HOSTS = {"hooks.example.org"}
    create_webhook(team=team, url="https://hooks.example.org/", by=alice)
    assert (is_listed(alice), is_listed(bob)) == (True, False)


def test_webhooks_page_explains_how_to_enable_them(web, team):
    page = web.get(f"/teams/{team.pk}/webhooks/").text

    assert "WEBHOOK_HOSTS=hooks.example.com" in page
    assert "Create API token" in page


def test_invitation_form_is_not_folded_away(web, team):
    page = re.sub(r"<details.*?</details>", "", web.get(f"/teams/{team.pk}/").text, flags=re.DOTALL)

    assert "Create invitation" in page


def test_only_owner_sees_invite_and_remove_controls(sign_in, team, alice, bob):
    owner = sign_in(alice).get(f"/teams/{team.pk}/").text
    member = sign_in(bob).get(f"/teams/{team.pk}/").text

    assert ("Invite a member" in owner, "Invite a member" in member) == (True, False)
    assert ("Remove Bob" in owner, "Remove Alice" in member) == (True, False)
    assert "alice@example.org" in member


@pytest.mark.parametrize("extra", [0, 3])
def test_team_page_query_count_is_constant(sign_in, team, alice, django_assert_num_queries, extra):
    for number in range(extra):
        user = User.objects.create_user(f"u{number}@example.org", name=f"U{number}")
        Membership.objects.create(team=team, user=user)
        teams.invite(team=team, email=f"i{number}@example.org", role="viewer", by=alice)
        create_plan(team=team, plan=a_plan(), by=user)
    client = sign_in(alice)

    with django_assert_num_queries(17):
        client.get(f"/teams/{team.pk}/")


TEAM_POSTS = [
    ("", {"email": CAROL, "role": "owner"}),
    ("members/{member}/", {"role": "owner"}),
    ("members/{member}/remove/", {}),
    ("invitations/{invitation}/withdraw/", {}),
    ("branding/", {"name": "Taken over"}),
    ("logo/remove/", {}),
]


@pytest.mark.sampled(2)
@pytest.mark.parametrize(("path", "data"), TEAM_POSTS)
@pytest.mark.parametrize("who", ["bob", "mallory"])
def test_non_owner_gets_404_on_team_management_routes(
    request, sign_in, team, bob, token, path, data, who
):
    before = roles(team)
    ids = {"member": team.memberships.get(user=bob).pk, "invitation": Invitation.objects.get().pk}
    client = sign_in(request.getfixturevalue(who))

    response = client.post(f"/teams/{team.pk}/" + path.format(**ids), data)

    assert response.status_code == 404
    assert roles(team) == before
    assert Invitation.objects.open().count() == 1


@pytest.mark.parametrize("method", ["get", "post"])
@pytest.mark.parametrize("path", ["", "leave/"])
def test_non_member_gets_404_for_team_pages(sign_in, team, mallory, method, path):
    response = getattr(sign_in(mallory), method)(f"/teams/{team.pk}/{path}")

    assert response.status_code == (405 if (method, path) == ("get", "leave/") else 404)


def test_team_page_redirects_anonymous_visitor_to_sign_in(client, team):
    response = client.get(f"/teams/{team.pk}/")

    assert response.headers["Location"] == f"/account/login/?next=/teams/{team.pk}/"


def test_owner_cannot_remove_member_of_other_team(sign_in, team, bob, mallory):
    hers = mallory.teams.get()
    member = team.memberships.get(user=bob)

    response = sign_in(mallory).post(f"/teams/{hers.pk}/members/{member.pk}/remove/")

    assert response.status_code == 404
    assert roles(team)["bob@example.org"] == "editor"


def test_owner_can_change_member_role(sign_in, team, alice, bob):
    member = team.memberships.get(user=bob)

    sign_in(alice).post(f"/teams/{team.pk}/members/{member.pk}/", {"role": "viewer"})

    assert roles(team) == {"alice@example.org": "owner", "bob@example.org": "viewer"}


def test_unknown_role_leaves_membership_unchanged(sign_in, team, alice, bob):
    member = team.memberships.get(user=bob)

    sign_in(alice).post(f"/teams/{team.pk}/members/{member.pk}/", {"role": "king"})

    assert roles(team)["bob@example.org"] == "editor"


@pytest.mark.parametrize("heir", ["bob", "carol", "mallory"])
def test_member_removal_is_refused_if_user_chosen_to_take_over_projects_is_ineligible(
    request, sign_in, team, alice, bob, heir
):
    carol = User.objects.create_user(CAROL)
    Membership.objects.create(team=team, user=carol, role="reviewer")
    user = carol if heir == "carol" else request.getfixturevalue(heir)

    member = team.memberships.get(user=bob)
    sign_in(alice).post(f"/teams/{team.pk}/members/{member.pk}/remove/", {"heir": user.pk})

    assert "bob@example.org" in roles(team)


def test_owner_can_remove_member(sign_in, team, alice, bob):
    member = team.memberships.get(user=bob)

    sign_in(alice).post(f"/teams/{team.pk}/members/{member.pk}/remove/")

    assert roles(team) == {"alice@example.org": "owner"}


def test_leaving_team_keeps_other_memberships(sign_in, team, alice, bob):
    other = create_team(name="Other", by=bob)

    response = sign_in(bob).post(f"/teams/{team.pk}/leave/")

    assert response.headers["Location"] == "/teams/"
    assert roles(team) == {"alice@example.org": "owner"}
    assert roles(other) == {"bob@example.org": "owner"}


@pytest.mark.parametrize(
    ("path", "data"),
    [("members/{}/", {"role": "viewer"}), ("members/{}/remove/", {}), ("leave/", {})],
)
def test_last_owner_cannot_leave_or_be_demoted_or_removed(sign_in, team, alice, bob, path, data):
    mine = team.memberships.get(user=alice).pk

    response = sign_in(alice).post(f"/teams/{team.pk}/" + path.format(mine), data, follow=True)

    assert roles(team) == {"alice@example.org": "owner", "bob@example.org": "editor"}
    assert [str(each) for each in response.context["messages"]] == [
        "A team must have at least one owner. Assign the Owner role to another member first."
    ]


def test_owner_can_leave_when_another_owner_remains(team, alice, bob):
    members.change_role(membership=team.memberships.get(user=bob), role="owner", by=alice)

    members.remove_member(membership=team.memberships.get(user=alice), by=alice)

    assert roles(team) == {"bob@example.org": "owner"}


# Invitations


def test_invitation_link_is_shown_once_and_stored_as_hash(sign_in, team, alice):
    client = sign_in(alice)

    data = {"email": "Carol@Example.org", "role": "viewer"}
    shown = client.post(f"/teams/{team.pk}/", data, follow=True)

    token = shown.context["invited"]["link"].removeprefix("http://testserver/join/").rstrip("/")
    row = Invitation.objects.get()
    assert (row.email, row.role, len(row.token_sha256)) == (CAROL, "viewer", 64)
    assert token not in row.token_sha256
    assert len(token) == 43
    assert token not in client.get(f"/teams/{team.pk}/").text
    assert "no-store" in shown.headers["Cache-Control"]


@pytest.mark.parametrize("mailed", [True, False])
def test_invitation_link_is_emailed_only_on_request(
    sign_in, team, alice, mail_server, django_capture_on_commit_callbacks, mailed
):
    data = {"email": CAROL, "role": "reviewer"} | ({"mailed": "on"} if mailed else {})

    with django_capture_on_commit_callbacks(execute=True):
        shown = sign_in(alice).post(f"/teams/{team.pk}/", data, follow=True)

    link = shown.context["invited"]["link"]
    assert link in shown.text
    assert ("The invitation was also sent by email." in shown.text) is mailed
    assert [(each.to, link in each.body) for each in mail_server] == [([CAROL], True)] * mailed


def test_invitation_without_mail_server_asks_owner_to_copy_link(sign_in, team, alice):
    web, page = sign_in(alice), f"/teams/{team.pk}/"

    form = web.get(page).text
    shown = web.post(page, {"email": CAROL, "role": "reviewer", "mailed": "on"}, follow=True).text

    assert "Send the link by email" not in form
    assert "No email was sent, so copy the link and send it yourself." in shown


def test_member_role_change_and_removal_apply_on_next_request(client, team, alice, bob):
    row = create_plan(team=team, plan=a_plan(), by=alice)
    client.force_login(bob)
    page, delete = f"/plans/{row.code}/", f"/plans/{row.code}/delete/"
    member = team.memberships.get(user=bob)
    seen = [(client.get(page).status_code, client.get(delete).status_code)]

    members.change_role(membership=member, role="viewer", by=alice)
    seen.append((client.get(page).status_code, client.get(delete).status_code))
    members.remove_member(membership=member, by=alice)
    seen.append((client.get(page).status_code, client.get(delete).status_code))

    assert seen == [(200, 200), (200, 404), (404, 404)]
    assert client.get(f"/teams/{team.pk}/").status_code == 404


def test_inviting_existing_member_is_refused(sign_in, team, alice, bob):
    data = {"email": "BOB@example.org", "role": "owner"}

    response = sign_in(alice).post(f"/teams/{team.pk}/", data)

    assert response.context["form"].errors == {
        "email": ["bob@example.org is already a member of this team."]
    }
    assert Invitation.objects.count() == 0


def test_second_invitation_to_same_email_invalidates_first(client, team, alice, token):
    newer = teams.invite(team=team, email=CAROL, role="viewer", by=alice)

    assert client.get(f"/join/{token}/").status_code == 404
    assert client.get(f"/join/{newer}/").status_code == 200


def test_withdrawn_invitation_link_returns_404(sign_in, client, team, alice, token):
    row = Invitation.objects.get()

    sign_in(alice).post(f"/teams/{team.pk}/invitations/{row.pk}/withdraw/")
    client.logout()

    assert client.get(f"/join/{token}/").status_code == 404


def test_invited_new_user_creates_account_and_joins_team(client, team, token):
    response = carol_joins(client, token)

    carol = User.objects.get(email=CAROL)
    assert response.headers["Location"] == "/plans/"
    assert roles(team) == {"alice@example.org": "owner", CAROL: "reviewer"}
    assert (carol.name, carol.check_password(PASSWORD)) == ("Carol", True)
    assert client.session["_auth_user_id"] == str(carol.pk)


def test_invitation_link_works_only_once(client, team, token):
    carol_joins(client, token)
    client.logout()

    again = client.post(f"/join/{token}/", {"name": "Other", "password": PASSWORD})

    assert again.status_code == 404
    assert "This link is no longer valid" in again.text
    assert User.objects.filter(name="Other").count() == 0


@pytest.mark.parametrize(
    ("left", "status"), [(timedelta(seconds=-1), 404), (timedelta(minutes=1), 200)], ids=str
)
def test_invitation_link_returns_404_after_expiry(client, token, left, status):
    Invitation.objects.update(expires_at=timezone.now() + left)

    assert client.get(f"/join/{token}/").status_code == status


def test_invitation_expires_after_seven_days(token):
    row = Invitation.objects.get()

    assert row.expires_at - row.created_at == pytest.approx(
        timedelta(days=7), abs=timedelta(seconds=5)
    )


def test_invitee_cannot_sign_up_with_different_email(client, team, token):
    data = {"name": "Eve", "password": PASSWORD, "email": "eve@example.org"}

    client.post(f"/join/{token}/", data)

    assert CAROL in roles(team)
    assert not User.objects.filter(email="eve@example.org").exists()


def test_other_user_gets_403_when_accepting_invitation(sign_in, team, mallory, token):
    client = sign_in(mallory)

    seen = client.get(f"/join/{token}/")
    tried = client.post(f"/join/{token}/")

    assert (seen.status_code, tried.status_code) == (200, 403)
    assert roles(team) == {"alice@example.org": "owner"}
    assert Invitation.objects.open().count() == 1


def test_accept_invitation_raises_for_wrong_user(mallory, token):
    with pytest.raises(teams.WrongPersonError):
        teams.accept_invitation(token=token, user=mallory)


def test_existing_user_must_sign_in_to_accept_invitation(client, team, alice, mallory):
    token = teams.invite(team=team, email="Mallory@example.org", role="viewer", by=alice)

    asked = client.get(f"/join/{token}/")
    forged = client.post(f"/join/{token}/", {"name": "Eve", "password": "eve takes it over"})
    client.force_login(mallory)
    joined = client.post(f"/join/{token}/")

    mallory.refresh_from_db()
    assert f"/account/login/?next=/join/{token}/" in asked.text
    assert "_auth_user_id" not in forged.wsgi_request.session
    assert (mallory.name, mallory.check_password(PASSWORD)) == ("Mallory", True)
    assert joined.headers["Location"] == f"/teams/{team.pk}/"
    assert roles(team)["mallory@example.org"] == "viewer"


def test_accepting_invitation_does_not_lower_existing_role(team, alice, mallory):
    token = teams.invite(team=team, email=mallory.email, role="viewer", by=alice)
    Membership.objects.create(team=team, user=mallory, role="editor")

    teams.accept_invitation(token=token, user=mallory)

    assert roles(team)["mallory@example.org"] == "editor"


def test_weak_password_is_rejected_and_invitation_stays_open(client, token):
    response = client.post(f"/join/{token}/", {"name": "Carol", "password": "carol@example.org"})

    assert list(response.context["form"].errors) == ["password"]
    assert Invitation.objects.open().count() == 1


def test_concurrent_sign_up_with_same_email_is_asked_to_sign_in(client, team, token, monkeypatch):
    """Two requests both checked for an account before either of them had created it."""
    User.objects.create_user(CAROL, PASSWORD, name="Carol")
    with monkeypatch.context() as patched:
        patched.setattr(teams, "user_by_address", lambda email: None)

        answer = carol_joins(client, token)

    assert answer.headers["Location"] == f"/join/{token}/"
    assert "Already have an account?" in client.get(answer.headers["Location"]).text
    assert CAROL not in roles(team)
    assert Invitation.objects.open().count() == 1


def test_team_page_warns_about_share_links_of_departing_member(sign_in, team, alice, bob):
    carol = User.objects.create_user(CAROL, name="Carol")
    Membership.objects.create(team=team, user=carol, role="editor")
    row = create_plan(team=team, plan=a_plan(), by=bob)
    for label in ("Client", "Builder"):
        create_link(row=row, by=bob, label=label, days=30)
    member, web = team.memberships.get(user=bob), sign_in(alice)

    page = web.get(f"/teams/{team.pk}/").text
    removing = page.partition(f"/members/{member.pk}/remove/")[2].partition("</form>")[0]
    changed = web.post(f"/teams/{team.pk}/members/{member.pk}/", {"role": "viewer"}, follow=True)

    assert "This suspends 2 links created by Bob" in " ".join(removing.split())
    first = removing.partition("<option")[2].partition("</option>")[0]
    assert first == f' value="{alice.pk}">Alice'
    assert "suspended 2 links" in changed.text
    assert "/remove/" in page
    assert page.count("This suspends") == 1


def test_team_page_says_when_nobody_else_can_give_the_required_approval(web, team, bob):
    def is_optional():
        return "approval is optional for you" in web.get(f"/teams/{team.pk}/").text

    assert is_optional()
    Membership.objects.filter(team=team, user=bob).update(role=Membership.Role.REVIEWER)
    assert not is_optional()
