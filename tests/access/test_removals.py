"""A removal ends all access, and what it suspends stays so until somebody takes it over."""

from datetime import timedelta

import pytest
from django.urls import reverse
from django.utils import timezone

from planner.models import Action, ApiToken, Plan as PlanRow, Webhook, WebhookDelivery
from planner.services.accounts import users
from planner.services.background import worker
from planner.services.links import sharing
from planner.services.plans.saving import create_plan
from planner.services.teams.teams import create_team
from tests.access.office import WEBHOOK_HOST, User, is_announced, works
from tests.support.builders import a_plan

pytestmark = pytest.mark.everyday


@pytest.fixture(autouse=True)
def _with_webhooks(settings):
    settings.WEBHOOK_HOSTS = {WEBHOOK_HOST}


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=a_plan(), by=alice)


@pytest.fixture
def owner(alice):
    return User(alice)


@pytest.fixture
def editor(bob):
    return User(bob)


@pytest.fixture
def outsider(mallory):
    return User(mallory)


def may(user, action, row):
    return PlanRow.objects.allowed(user.account, action).filter(pk=row.pk).exists()


def test_removed_member_keeps_no_earlier_guest_role(row, team, owner, outsider):
    owner.add(outsider, "editor", plan=row)
    owner.add(outsider, "editor", team=team)

    owner.remove(outsider, team=team)

    assert outsider.get("plan", row.code).status_code == 404
    owner.add(outsider, "viewer", plan=row)
    assert outsider.get("plan", row.code).status_code == 200


def test_removed_member_cannot_use_an_earlier_invitation(row, team, owner, outsider):
    link = owner.invite(outsider, "editor", plan=row)
    owner.add(outsider, "editor", team=team)

    owner.remove(outsider, team=team)

    assert not outsider.join(link)


def test_invitation_to_a_members_new_address_gives_no_second_role(row, team, owner, outsider):
    owner.add(outsider, "viewer", team=team)
    outsider.account.email = "new@example.org"
    used, unused = (
        owner.invite(outsider, "editor", plan=row),
        owner.invite(outsider, "owner", team=team),
    )
    outsider.account.save()

    outsider.join(used)
    assert not row.guests.exists()

    owner.remove(outsider, team=team)
    assert not outsider.join(unused)


def test_heir_gets_the_projects_but_links_wait_to_be_taken_over(team, owner, editor):
    row = create_plan(team=team, plan=a_plan(), by=editor.account)
    opened, unopened = editor.create_link(row, "Opened"), editor.create_link(row, "Unused")
    assert works(opened)

    owner.remove(editor, team=team, heir=owner)

    assert PlanRow.objects.get(pk=row.pk).project.owner == owner.account
    assert (works(opened), works(unopened)) == (False, False)
    listed = owner.texts("//*[@id='suspended-links']//tbody/tr", "team", team.pk)
    assert {line.split()[0]: "Never" in line for line in listed} == {
        "Opened": False,
        "Unused": True,
    }

    owner.take_link(opened)

    assert (works(opened), works(unopened)) == (True, False)


def test_joining_the_team_replaces_the_guest_role(row, team, owner, outsider):
    owner.add(outsider, "editor", plan=row)
    link = outsider.create_link(row)
    invitation = owner.invite(outsider, "viewer", team=team)
    assert 'id="lost-editing"' in outsider.browser.get(invitation).text

    outsider.join(invitation)

    assert (may(outsider, Action.READ, row), may(outsider, Action.EDIT, row)) == (True, False)
    assert not works(link)
    roles = owner.texts("//*[@id='links']//li[p/b='Mallory']/span", "plan-access", row.code)
    assert roles == ["Viewer"]


@pytest.mark.parametrize(("as_guest", "as_member"), [("editor", "editor"), ("reviewer", "viewer")])
def test_invitation_warns_only_if_it_takes_away_editing(
    row, team, owner, outsider, as_guest, as_member
):
    owner.add(outsider, as_guest, plan=row)

    invitation = owner.invite(outsider, as_member, team=team)

    assert 'id="lost-editing"' not in outsider.browser.get(invitation).text


def test_team_page_lists_guests_with_their_role(row, team, owner, outsider):
    owner.add(outsider, "reviewer", plan=row)

    (line,) = owner.texts("//*[@id='guests']//tbody/tr", "team", team.pk)

    assert all(word in line for word in ("Mallory", row.title, "Reviewer"))


def test_link_stays_suspended_when_its_guest_returns(row, owner, outsider):
    owner.add(outsider, "editor", plan=row)
    link = outsider.create_link(row)
    owner.remove(outsider, plan=row)

    owner.add(outsider, "editor", plan=row)

    assert not works(link)


def test_link_stays_suspended_when_its_owner_may_edit_again(row, team, owner, editor):
    link = editor.create_link(row)
    owner.change_role(editor, "viewer", team=team)
    assert "suspended 1 link " in owner.messages[1]

    owner.change_role(editor, "editor", team=team)

    assert len(owner.messages) == 1
    assert not works(link)


def test_link_keeps_working_while_its_owner_may_share(row, team, owner, editor):
    link = editor.create_link(row)

    owner.change_role(editor, "owner", team=team)

    assert works(link)


def test_links_and_webhooks_stay_suspended_when_an_account_is_readmitted(row, team, owner, editor):
    owner.change_role(editor, "owner", team=team)
    link, webhook = editor.create_link(row), editor.add_webhook(team)

    users.suspend(editor.account)
    users.readmit(editor.account)

    assert (works(link), is_announced(webhook, row, owner)) == (False, False)


def test_extending_an_expired_link_does_not_take_it_over(row, team, owner, editor):
    link = editor.create_link(row)
    row.links.update(expires_at=timezone.now() - timedelta(days=1))
    owner.remove(editor, team=team)

    owner.post("plan-access-link-extend", row.code, link.pk)
    assert not works(link)

    owner.take_link(link)
    assert works(link)


def test_link_that_is_saved_just_after_the_removal_is_suspended(row, team, owner, editor):
    owner.remove(editor, team=team)

    link, _ = sharing.create_link(row=row, by=editor.account, label="Late", days=9)

    assert not works(link)


def test_webhook_of_a_removed_owner_waits_to_be_taken_over(row, team, owner, editor):
    owner.change_role(editor, "owner", team=team)
    webhook, kept = editor.add_webhook(team), owner.add_webhook(team)
    assert is_announced(webhook, row, owner)
    kept.deliveries.all().delete()

    owner.remove(editor, team=team, heir=owner)

    worker.run_batch()
    assert webhook.deliveries.get().state == WebhookDelivery.State.FAILED
    assert (is_announced(webhook, row, owner), is_announced(kept, row, owner)) == (False, True)

    owner.take_webhook(webhook)
    assert is_announced(webhook, row, owner)


def test_move_suspends_the_links_of_those_who_stay_behind(row, owner, editor):
    other_team = create_team(name="Operations", by=owner.account)
    own, others = owner.create_link(row), editor.create_link(row)

    owner.move(row, other_team)

    assert (works(own), works(others)) == (True, False)
    assert "1 link " in owner.messages[1]


def test_move_replaces_the_guest_roles_of_the_new_teams_members(row, owner, outsider):
    other_team = create_team(name="Operations", by=owner.account)
    owner.add(outsider, "editor", plan=row)
    owner.add(outsider, "viewer", team=other_team)

    owner.move(row, other_team)

    assert not may(outsider, Action.EDIT, row)
    assert not row.guests.exists()


@pytest.mark.parametrize("place", ["team", "plan"])
def test_reloading_keeps_a_new_invitation(row, team, owner, outsider, place):
    url = (
        reverse("team", args=[team.pk])
        if place == "team"
        else reverse("plan-access", args=[row.code])
    )
    data = {"email": outsider.account.email, "role": "viewer"}

    page = owner.browser.post(url, data, follow=True)
    link = page.context["invited"]["link"] if page.redirect_chain else ""

    assert page.request["REQUEST_METHOD"] == "GET"
    assert link.rstrip("/").rpartition("/")[2] not in str(dict(owner.browser.session))
    assert link not in owner.browser.get(url).text
    assert outsider.join(link)


def test_reloading_creates_no_second_webhook_or_token(team, owner):
    owner.account.set_password("a sturdy fence 42")
    owner.account.save()
    browser = User(owner.account).browser
    browser.post(browser.get(reverse("account-api-tokens")).url, {"password": "a sturdy fence 42"})
    forms = {
        reverse("team-webhooks", args=[team.pk]): {"url": f"https://{WEBHOOK_HOST}/"},
        reverse("account-api-tokens"): {"name": "Nightly", "scope": "read", "days": 30},
    }

    for url, data in forms.items():
        page = browser.post(url, data, follow=True)
        assert page.request["REQUEST_METHOD"] == "GET"
        assert 'class="once"' in page.text
        assert 'class="once"' not in browser.get(url).text

    assert (Webhook.objects.count(), ApiToken.objects.count()) == (1, 1)


def test_removal_names_the_guests_whom_the_member_invited(row, team, owner, editor, outsider):
    owner.change_role(editor, "owner", team=team)
    editor.add(outsider, "editor", plan=row)

    (line,) = owner.texts("//*[@id='guests']//tbody/tr", "team", team.pk)
    (warning,) = owner.texts("//*[@class='invited-guests']", "team", team.pk)

    assert "Bob" in line
    assert "1 guest" in warning
